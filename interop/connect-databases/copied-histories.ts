/**
 * Random histories go through a worker, a broker, the registry and the JDBC sink, in JSON and in Avro,
 * while all of them crash. Ten histories share the servers, and take their steps together.
 */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Properties } from '@odradek/connect';
import { askWorker } from '@odradek/connect/remote';
import { eventually } from '@odradek/world/testing';
import fc from 'fast-check';
import { startNode } from '../harness/brokers/nodes.ts';
import { freePort } from '../harness/programs/ports.ts';
import { qualified } from './capture-scenes.ts';
import type { Score } from './checks.ts';
import { captureOf, example, jdbcOf } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';
import { type DatabaseWorker, startDatabaseWorker } from './workers.ts';

const SEEDS = 50;
const TOGETHER = 10;
const STEPS = 40;
const formats = ['json', 'avro'] as const;
const removals = ['delete', 'move', 'truncate'] as const;
const changes = ['insert', 'insert', 'update', 'update', 'add', 'drop', 'widen'] as const;
const step = fc.record({
  kind: fc.constantFrom(...removals, ...changes, 'list', 'restart'),
  table: fc.constantFrom('always', 'later', 'toggled'),
  id: fc.integer({ min: 1, max: 30 }),
});
const workerProperties = {
  'group.id': 'histories',
  'offset.flush.interval.ms': '1000',
  'session.timeout.ms': '6000',
  'consumer.session.timeout.ms': '6000',
  'scheduled.rebalance.max.delay.ms': '0',
  'task.restart.backoff.max.ms': '3000',
};

type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;
type Format = (typeof formats)[number];

interface Parts {
  readonly server: SqlServer;
  readonly worker: DatabaseWorker;
  readonly registryUrl: string;
}

export async function checkCopiedHistories(score: Score): Promise<void> {
  for (const kind of ['mysql', 'postgresql'] as const)
    for (let first = 1; first <= SEEDS; first += TOGETHER) {
      await using server = await startSqlServer(kind, ['--max-connections=500']);
      await score.check(
        `${kind}: the copies of the histories ${first} to ${first + TOGETHER - 1} are equal`,
        () => followTogether(server, first),
      );
    }
}

async function followTogether(server: SqlServer, first: number): Promise<void> {
  const registryUrl = `http://127.0.0.1:${await freePort()}`;
  await using node = await startNode({
    kind: 'odradek',
    properties: {
      'schema.registry.listener': registryUrl,
      'group.initial.rebalance.delay.ms': 0,
      'group.consumer.min.session.timeout.ms': 6000,
      'group.consumer.session.timeout.ms': 6000,
      'group.consumer.min.heartbeat.interval.ms': 1000,
      'group.consumer.heartbeat.interval.ms': 1000,
    },
  });
  await using worker = await startDatabaseWorker('odradek', node.bootstrap, workerProperties);
  const histories = Array.from(
    { length: TOGETHER },
    (_, index) => new History({ server, worker, registryUrl }, first + index),
  );
  for (const history of histories) await history.start();
  const crashes = [worker.crash, server.crash, () => node.kill9().then(() => node.start())];
  const moments = fc.sample(fc.nat(STEPS - 1), { seed: first, numRuns: 2 * crashes.length });
  for (let count = 0; count < STEPS; count++) {
    await Promise.all(histories.map((history) => history.take(count)));
    await delay(300);
    for (const [index, moment] of moments.entries())
      if (moment === count) await crashes[index % crashes.length]?.();
  }
  await Promise.all(histories.map((history) => history.end()));
  for (const history of histories) await history.compare();
}

class History {
  readonly #parts: Parts;
  readonly #seed: number;
  readonly #steps: readonly Step[];
  readonly #listed = new Set<Step['table']>(['always']);
  /** The columns that can be dropped. */
  readonly #added: Record<Step['table'], string[]> = { always: [], later: [], toggled: [] };

  constructor(parts: Parts, seed: number) {
    this.#parts = parts;
    this.#seed = seed;
    this.#steps = fc.sample(step, { seed, numRuns: STEPS });
  }

  async start(): Promise<void> {
    const { server } = this.#parts;
    const rows = Array.from(
      { length: 20 },
      (_, id) => `(${id + 1}, 0, 'größe ${id}', ${id}.50, '2026-03-${id + 10}')`,
    );
    for (const table of this.#tables)
      await server.sql(
        `CREATE TABLE ${table} (id int PRIMARY KEY, n int, note varchar(50), price decimal(9, 2), day date);
         INSERT INTO ${table} VALUES ${rows}`,
      );
    if (server.kind === 'postgresql') await server.sql('GRANT CREATE ON SCHEMA public TO shop');
    await this.#putSources();
    for (const format of formats) await this.#put(`${this.#name(format)}_sink`, this.#sink(format));
  }

  async take(count: number): Promise<void> {
    const { kind, table, id } = this.#steps[count] ?? assert.fail();
    if (kind === 'restart') {
      const name = `${this.#name(id % 2 === 0 ? 'json' : 'avro')}${id % 4 < 2 ? '' : '_sink'}`;
      const line = `POST /connectors/${name}/restart?includeTasks=true`;
      await eventually(() => askWorker(this.#parts.worker.url, line));
    } else if (kind === 'list') {
      if (table !== 'toggled' || !this.#listed.delete(table)) this.#listed.add(table);
      await this.#putSources();
      // A row that is removed while its table is not listed gets no event.
    } else if (table !== 'toggled' || !removals.some((each) => each === kind))
      await this.#parts.server.sql(this.#statement(kind, table, id, count));
  }

  /** A column reaches a copy with the next event of its table. */
  async end(): Promise<void> {
    this.#listed.add('later').add('toggled');
    await this.#putSources();
    for (const table of this.#tables)
      await this.#parts.server.sql(`INSERT INTO ${table} (id, n) VALUES (0, 0)`);
  }

  async compare(): Promise<void> {
    const { server, worker } = this.#parts;
    for (const [table, added] of Object.entries(this.#added)) {
      const columns = ['id', 'n', 'note', 'price', 'day', ...added];
      const rowsOf = (name: string) => server.sql(`SELECT ${columns} FROM ${name} ORDER BY id`);
      const original = `h${this.#seed}_${table}`;
      const expected = await rowsOf(original);
      for (const format of formats) {
        const isEqual = async () =>
          assert.deepEqual(await rowsOf(`${format}_${original}`), expected);
        await eventually(isEqual, { pauseMs: 500 }).catch(async (cause: unknown) => {
          const statuses = await Promise.all(
            ['', '_sink'].map((end) =>
              askWorker(worker.url, `GET /connectors/${this.#name(format)}${end}/status`),
            ),
          );
          assert.fail(`${format}_${original}: ${JSON.stringify(statuses)}\n${String(cause)}`);
        });
      }
    }
  }

  get #tables(): readonly string[] {
    return Object.keys(this.#added).map((table) => `h${this.#seed}_${table}`);
  }

  #name(format: Format): string {
    return `h${this.#seed}_${format}`;
  }

  #statement(
    kind: Exclude<Step['kind'], 'list' | 'restart'>,
    table: Step['table'],
    id: number,
    count: number,
  ): string {
    const name = `h${this.#seed}_${table}`;
    const dropped = kind === 'drop' ? this.#added[table].shift() : undefined;
    const add = (): string => {
      this.#added[table].push(`c${count}`);
      return `ALTER TABLE ${name} ADD c${count} int ${id % 2 === 0 ? `NOT NULL DEFAULT ${id}` : ''}`;
    };
    const retype = this.#parts.server.kind === 'postgresql' ? 'ALTER n TYPE' : 'MODIFY n';
    if (dropped !== undefined) return `ALTER TABLE ${name} DROP ${dropped}`;
    if (kind === 'add' || kind === 'drop') return add();
    const set = [
      `n = ${count}`,
      `price = price + 0.01`,
      ...this.#added[table].map((each) => `${each} = ${count}`),
    ];
    return {
      insert: `INSERT INTO ${name} (id, n) VALUES (${100 + count}, ${id})`,
      update: `UPDATE ${name} SET ${set} WHERE id % 5 = ${id % 5}`,
      delete: `DELETE FROM ${name} WHERE id = ${id}`,
      move: `UPDATE ${name} SET id = ${100 + count} WHERE id = ${id}`,
      truncate: id < 8 ? `TRUNCATE ${name}` : `DELETE FROM ${name} WHERE id % 7 = ${id % 7}`,
      widen: `ALTER TABLE ${name} ${retype} bigint`,
    }[kind];
  }

  async #putSources(): Promise<void> {
    const { server } = this.#parts;
    const tables = [...this.#listed].map((table) => qualified(server, `h${this.#seed}_${table}`));
    for (const [index, format] of formats.entries())
      await this.#put(this.#name(format), {
        ...captureOf(server, this.#name(format)),
        ...(server.kind === 'mysql' && { 'database.server.id': `${10 * this.#seed + index}` }),
        ...this.#converters(format),
        'topic.prefix': this.#name(format),
        'table.include.list': tables.join(),
        'skipped.operations': 'none',
        'incremental.snapshot.chunk.size': '3',
        'max.batch.size': '4',
      });
  }

  #sink(format: Format): Properties {
    const { server } = this.#parts;
    return {
      ...example('jdbc', 2, server.port),
      ...this.#converters(format),
      'connection.url': jdbcOf(server, 'sink')['connection.url'] ?? '',
      'topics.regex': `${this.#name(format)}\\..*`,
      'collection.name.format': `${format}_\${source.table}`,
    };
  }

  #converters(format: Format): Properties {
    const avro = ['key', 'value'].flatMap((part) => [
      [`${part}.converter`, 'io.confluent.connect.avro.AvroConverter'],
      [`${part}.converter.schema.registry.url`, this.#parts.registryUrl],
    ]);
    return format === 'avro' ? Object.fromEntries(avro) : {};
  }

  /** A worker that has just lost its broker refuses changes for a moment. */
  #put(name: string, config: Properties): Promise<void> {
    return eventually(() => this.#parts.worker.put(name, config), { pauseMs: 500 });
  }
}
