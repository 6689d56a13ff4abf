/**
 * Every service under load, on a pair of sites: a producer of events; a Streams application, a view, an Iceberg
 * table and a gateway cursor that read them; and a PostgreSQL table with its capture and its copy. Nothing is
 * restarted or created again for a takeover.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client, serdes } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
import { eventually } from '@odradek/world/testing';
import { type SqlServer, startSqlServer } from '../../connect/connect-databases/sql-servers.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { addConnector, type Pair, WAIT } from './pair.ts';

export const EVENTS = 'events';
export const TOTALS = 'totals';

export interface Event {
  readonly id: number;
  readonly account: string;
  readonly amount: number;
}

const EVERY_MS = 50;
const ROW_COUNT = 40;

export class Platform {
  readonly client: Client;
  readonly database: SqlServer;
  readonly lake: string = temporaryFolder('lake');
  /** When each event was acknowledged, by its id. */
  readonly acknowledgedMs: Map<number, number> = new Map();
  /** The ids that the gateway has returned. */
  readonly polled: number[] = [];
  readonly #pair: Pair;
  readonly #random: () => number;
  readonly #writing: Promise<unknown>[] = [];
  readonly #ending = new AbortController();
  #isPolling = true;

  static async start(
    stack: AsyncDisposableStack,
    pair: Pair,
    random: () => number,
  ): Promise<Platform> {
    const database = stack.use(await startSqlServer('postgresql'));
    const client = stack.use(new Client({ bootstrapServers: pair.bootstrap, logLevel: 'error' }));
    const platform = new Platform(pair, client, database, random);
    stack.defer(() => platform.#stop());
    await client.admin().createTopics([EVENTS, TOTALS].map((name) => ({ name, partitions: 2 })));
    await database.sql(
      'CREATE TABLE items (id int PRIMARY KEY, version int); INSERT INTO items VALUES (0, 0)',
    );
    platform.#writing.push(platform.#produce(), platform.#changeRows());
    void platform.#poll();
    startTotals(stack, 'totals', pair.bootstrap);
    await platform.#addConnectors();
    const view = `CREATE MATERIALIZED VIEW balances AS SELECT account, count(*) AS n, sum(amount) AS total FROM ${EVENTS} GROUP BY account`;
    await eventually(() => new SqlClient({ url: pair.east.urls.sql }).query(view), WAIT);
    return platform;
  }

  private constructor(pair: Pair, client: Client, database: SqlServer, random: () => number) {
    this.#pair = pair;
    this.client = client;
    this.database = database;
    this.#random = random;
  }

  async stopWriting(): Promise<void> {
    this.#ending.abort();
    await Promise.all(this.#writing);
  }

  #stop(): void {
    this.#ending.abort();
    this.#isPolling = false;
    for (const writing of this.#writing) writing.catch(() => undefined);
  }

  async #addConnectors(): Promise<void> {
    const { east } = this.#pair;
    const { port } = this.database;
    await addConnector(east, 'capture', {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      ...{
        'database.hostname': '127.0.0.1',
        'database.port': String(port),
        'database.dbname': 'shop',
      },
      ...{ 'database.user': 'postgres', 'database.password': 'secret' },
      ...{ 'topic.prefix': 'shop', 'table.include.list': 'public.items' },
    });
    await addConnector(east, 'copy', {
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      ...{
        'connection.url': `jdbc:postgresql://127.0.0.1:${port}/shop`,
        'connection.username': 'postgres',
        'connection.password': 'secret',
      },
      ...{
        topics: 'shop.public.items',
        'collection.name.format': 'copied_items',
        'schema.evolution': 'basic',
      },
      ...{ 'insert.mode': 'upsert', 'primary.key.mode': 'record_key', 'delete.enabled': 'true' },
    });
    await addConnector(east, 'lake', {
      'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
      ...{
        topics: EVENTS,
        'iceberg.catalog.warehouse': this.lake,
        'iceberg.control.commit.interval-ms': '1000',
      },
    });
  }

  async #produce(): Promise<void> {
    await using producer = this.client.producer({ createTopics: false });
    const sending: Promise<unknown>[] = [];
    for (let id = 0; !this.#ending.signal.aborted; id++) {
      const event: Event = {
        id,
        account: `account-${this.#integer(5)}`,
        amount: this.#integer(100),
      };
      const sent = producer.send({
        topic: EVENTS,
        key: event.account,
        value: JSON.stringify(event),
      });
      // Without an acknowledgement, the event may or may not be there.
      sending.push(
        sent.then(
          () => this.acknowledgedMs.set(id, Date.now()),
          () => undefined,
        ),
      );
      await delay(EVERY_MS);
    }
    await Promise.all(sending);
  }

  async #changeRows(): Promise<void> {
    for (let version = 1; !this.#ending.signal.aborted; version++) {
      const [changed, deleted] = [this.#integer(ROW_COUNT), this.#integer(ROW_COUNT)];
      // Some rows are written only once, so that no later change would hide their loss.
      await this.database.sql(
        `INSERT INTO items VALUES (${changed}, ${version}), (${ROW_COUNT + version}, 0) ON CONFLICT (id) DO UPDATE SET version = ${version};
         DELETE FROM items WHERE id IN (${deleted}, ${ROW_COUNT + Math.ceil(version / 2)})`,
      );
      await delay(10 * EVERY_MS);
    }
  }

  /** As a reader behind a load balancer would: it keeps its cursor, and asks whichever site responds. */
  async #poll(): Promise<void> {
    const { east, west } = this.#pair;
    let [from, turn] = ['from=earliest', 0];
    while (this.#isPolling) {
      const { urls } = turn % 2 === 0 ? east : west;
      try {
        const response = await fetch(
          `${urls.gateway}/topics/${EVENTS}/records?limit=1000&timeout=1000&${from}`,
          { signal: AbortSignal.timeout(3000) },
        );
        assert.ok(response.ok);
        const { records, cursor } = (await response.json()) as {
          records: { value: Event }[];
          cursor: string;
        };
        this.polled.push(...records.map(({ value }) => value.id));
        from = `cursor=${encodeURIComponent(cursor)}`;
      } catch {
        turn++;
      }
      await delay(500);
    }
  }

  #integer(below: number): number {
    return Math.floor(this.#random() * below);
  }
}

/** Sums the amounts of each account, through a repartition topic, into the topic of its name. */
export function startTotals(
  stack: AsyncDisposableStack,
  name: string,
  bootstrapServers: string,
): void {
  const builder = new StreamsBuilder();
  builder
    .stream(EVENTS, { key: serdes.string, value: serdes.json<Event>() })
    .groupBy((event) => event?.account, { key: serdes.string, value: serdes.json<Event>() })
    .aggregate(
      () => 0,
      (total, { amount }) => total + amount,
      { store: 'totals', value: serdes.json<number>() },
    )
    .toStream()
    .to(name, { value: serdes.json() });
  const stateDir = join(temporaryFolder('streams'), 'state');
  const application = new KafkaStreams(builder.build(), {
    applicationId: name,
    bootstrapServers,
    stateDir,
    processingGuarantee: 'exactly_once_v2',
    logLevel: 'error',
  });
  // Its results show whether it has failed.
  application
    .run()
    .catch((error: unknown) => console.error(`the application ${name} has ended: ${error}`));
  stack.defer(() =>
    Promise.race([
      application.close().catch(() => undefined),
      delay(3000, undefined, { ref: false }),
    ]),
  );
}
