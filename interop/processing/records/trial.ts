/** One seed: its topic, the view and the Iceberg table that follow it, and the comparison of their rows with the model. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { ViewStatus } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { creationOf, migrationOf, statementOf } from './database.ts';
import { JdbcCopy } from './jdbc-copy.ts';
import { AMOUNT, canonical, History, LABEL, REF, refOf, type Value } from './model.ts';
import { ask, type Platform } from './platform.ts';
import { S3Copy } from './s3-copy.ts';
import { Serializers } from './serializers.ts';

/** Each attempt is a query. */
const patience = { pauseMs: 1000 };

export class Trial {
  readonly history: History;
  readonly topic: string;
  readonly serializers: Serializers;
  /** The changes, and the remedies that were carried out. */
  readonly events: string[] = [];
  readonly #platform: Platform;
  readonly #name: string;
  /** That of the view, without its options. */
  #statement = '';
  readonly #copies: readonly (JdbcCopy | S3Copy)[];
  #timeMs = Date.now() - 60_000;

  constructor(platform: Platform, seed: number) {
    this.#platform = platform;
    this.history = new History(seed);
    this.#name = `seed${seed}`;
    this.topic = this.history.isCaptured ? `${this.#name}.public.${this.#name}` : this.#name;
    this.serializers = new Serializers(this.history, platform.urls['schema.registry'], this.topic);
    this.#copies = [
      new JdbcCopy(platform, this.history, this.topic, this.#name, this.events),
      new S3Copy(platform, this.history, this.topic, this.#name),
    ];
  }

  async begin(): Promise<void> {
    const { client, database, urls, warehouse } = this.#platform;
    const configs = { 'cleanup.policy': 'compact' };
    await client.admin().createTopics([{ name: this.topic, partitions: 2, configs }]);
    if (this.history.isCaptured) await database.sql(creationOf(this.#name, this.history));
    await this.#write();
    if (this.history.isCaptured) await this.#startCapture();
    await this.#compareLatest();
    await this.#run((this.#statement = this.#viewStatement()));
    for (const copy of this.#copies) await copy.begin();
    await ask(
      `${urls.connect}/connectors/table-${this.#name}/config`,
      {
        'connector.class': 'IcebergSink',
        topics: this.topic,
        'iceberg.tables': `topics.${this.#name}`,
        'iceberg.catalog.warehouse': warehouse,
        'iceberg.control.commit.interval-ms': '1000',
        'schema.registry.url': urls['schema.registry'],
      },
      'PUT',
    );
  }

  async change(): Promise<void> {
    const change = this.history.change();
    this.events.push(change.type);
    if (this.history.isCaptured) await this.#platform.database.sql(migrationOf(this.#name, change));
    await this.#write();
  }

  async compare(): Promise<void> {
    await this.#compareLatest();
    await eventually(() => this.#compareView(), patience);
    await eventually(() => this.#compareTable(), patience);
    for (const copy of this.#copies) await copy.compare();
  }

  async end(): Promise<void> {
    const { urls, sql, database } = this.#platform;
    await ask(`${urls.connect}/connectors/table-${this.#name}`, undefined, 'DELETE');
    for (const copy of this.#copies) await copy.end();
    await sql.query(`DROP MATERIALIZED VIEW view_${this.#name}`);
    if (!this.history.isCaptured) return;
    await ask(`${urls.connect}/connectors/${this.#name}`, undefined, 'DELETE');
    await eventually(() => database.sql(`SELECT pg_drop_replication_slot('${this.#name}')`));
  }

  async #write(): Promise<void> {
    const { database, producer } = this.#platform;
    const { topic, serializers } = this;
    const writes = this.history.write();
    if (this.history.isCaptured)
      return void (await database.sql(
        writes.map((write) => statementOf(this.#name, write)).join(';'),
      ));
    for (const write of writes) {
      const [key, value] = [await serializers.key(write), await serializers.value(write)];
      await producer.send({ topic, key, value, timestamp: this.#timeMs++ });
    }
  }

  async #startCapture(): Promise<void> {
    const { database, urls } = this.#platform;
    const converters = ['key', 'value'].flatMap((part) => [
      [`${part}.converter`, 'io.confluent.connect.avro.AvroConverter'],
      [`${part}.converter.schema.registry.url`, urls['schema.registry']],
    ]);
    const config = {
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      ...{ 'database.hostname': '127.0.0.1', 'database.port': `${database.port}` },
      ...{ 'database.user': 'postgres', 'database.password': 'secret', 'database.dbname': 'shop' },
      ...{ 'topic.prefix': this.#name, 'slot.name': this.#name, 'publication.name': this.#name },
      'table.include.list': `public.${this.#name}`,
      'publication.autocreate.mode': 'filtered',
      ...(this.history.format === 'captured as Avro' && Object.fromEntries(converters)),
    };
    await ask(`${urls.connect}/connectors/${this.#name}/config`, config, 'PUT');
  }

  /** Each view warns that its state grows. */
  async #run(statement: string): Promise<void> {
    await this.#platform.sql.query(statement, [], { onWarning: () => undefined });
  }

  #viewStatement(options = ''): string {
    const [amount, label] = [AMOUNT, LABEL].map((id) => this.history.field(id).names[0]);
    return `CREATE OR REPLACE MATERIALIZED VIEW view_${this.#name} ${options} AS
      SELECT ref, ${amount} AS a, ${label} AS b, count(*) AS copies FROM latest("${this.topic}") GROUP BY ALL`;
  }

  #expected(ids: readonly number[]): Value[][] {
    const { history } = this;
    return sorted(history.rows.map((row) => ids.map((id) => history.valueOf(row, id))));
  }

  /** `ids` are those of the fields in the first columns. */
  async #rowsOf(query: string, ids: readonly number[]): Promise<Value[][]> {
    // A view warns if it has just failed, which its status then says.
    const rows = await this.#platform.sql.query(query, [], { onWarning: () => undefined });
    const fieldAt = (index: number) => this.history.field(ids[index] ?? REF);
    return sorted(
      rows.map((row) => Object.values(row).map((value, index) => canonical(fieldAt(index), value))),
    );
  }

  async #compareLatest(): Promise<void> {
    const { fields } = this.history.newest;
    const query = `SELECT ${fields.map(({ names }) => names[0]).join()} FROM latest("${this.topic}")`;
    const ids = fields.map(({ id }) => id);
    const compare = async () =>
      assert.deepEqual(await this.#rowsOf(query, ids), this.#expected(ids), 'latest()');
    await (this.history.isCaptured ? eventually(compare, patience) : compare());
  }

  async #compareView(): Promise<void> {
    const { history } = this;
    const name = `view_${this.#name}`;
    const status = (await this.#platform.sql.views()).find((view) => view.name === name);
    if (status?.state === 'failed') await this.#carryOutRemedy(status);
    assert.equal(status?.state, 'running', status?.error ?? 'the view runs');
    // A database does not say for which rows it has sent the loss of a column.
    const hasLabel = !history.isCaptured || history.isPresent(LABEL);
    const ids = [REF, AMOUNT, ...(hasLabel ? [LABEL] : [])];
    const rows = await this.#rowsOf(
      `SELECT ref, a, ${hasLabel ? 'b,' : ''} copies FROM ${name}`,
      ids,
    );
    const expected = this.#expected(ids);
    assert.deepEqual(
      rows,
      expected.map((row) => [...row, '1']),
      'the view',
    );
    assert.ok(
      history.isPresent(LABEL) || this.events.includes('missing_fields'),
      'the view has null for a lost field, unasked',
    );
  }

  /** Only a refusal that the history explains has one. */
  async #carryOutRemedy({ error = '', problem }: ViewStatus): Promise<void> {
    const { history } = this;
    const isLost = !history.isPresent(LABEL);
    // If a captured table has renamed one column and dropped the next, the view may name either.
    if (problem?.code === 'view.field-missing') assert.ok(isLost, error);
    else {
      assert.ok(
        problem?.code === 'view.value-misfit' && history.field(AMOUNT).type === 'long',
        error,
      );
      const isOutdated =
        this.#statement !== this.#viewStatement() ||
        (isLost && !this.events.includes('missing_fields'));
      assert.ok(isOutdated, 'a view whose statement still holds takes a wider type by itself');
    }
    const lost = history
      .field(LABEL)
      .names.map((name) => (history.isCaptured ? `after.${name}` : name));
    const statement = this.#viewStatement(isLost ? `WITH (missing_fields = '${lost.join()}')` : '');
    const [plan] = await this.#platform.sql.query(`EXPLAIN ${statement}`);
    // If a new field has taken the name of a lost one, the two plans alone do not show which field is which.
    const isNameReused =
      isLost && history.newest.fields.some(({ names }) => lost.includes(names[0]));
    assert.match(
      String(plan?.['QUERY PLAN']),
      isNameReused ? /^The state is/ : /^The state is kept/,
    );
    await this.#run(statement);
    this.#statement = this.#viewStatement();
    this.events.push(isLost ? 'missing_fields' : 'wider type');
  }

  async #compareTable(): Promise<void> {
    const { history } = this;
    const { readers, warehouse } = this.#platform;
    const table = { name: this.#name, location: join(warehouse, 'topics', this.#name) };
    const found = (await readers.pyiceberg.ask({ table })) as Record<string, string | null>[];
    const { fields } = history.newest;
    const byRef = new Map(history.rows.map((row) => [refOf(row), row]));
    const rows = found.map((row) =>
      fields.map((field) => {
        const { id, names, fallback } = field;
        // A row that was stored before its table had the column has null, and not the default.
        const isAbsent = byRef.get(row['ref']?.slice(1) ?? '')?.values?.has(id) === false;
        return canonical(field, row[names[0]]?.slice(1)) ?? (isAbsent ? fallback : null);
      }),
    );
    assert.deepEqual(sorted(rows), this.#expected(fields.map(({ id }) => id)), 'the Iceberg table');
  }
}

function sorted(rows: Value[][]): Value[][] {
  return rows.toSorted((one, other) => (String(one) < String(other) ? -1 : 1));
}
