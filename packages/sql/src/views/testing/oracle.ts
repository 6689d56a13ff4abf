/** Plans queries, and has DuckDB answer them once. Both go through the real binder, over topics that are empty. */
import { tmpdir } from 'node:os';
import type { Client } from '@odradek/client';
import { Binder, type BoundQuery, type Mode, SCHEMA } from '../../engine/binder.ts';
import { Database } from '../../engine/database.ts';
import type { Task } from '../../engine/messages.ts';
import { planQuery } from '../../engine/planner/plan-query.ts';
import { cellOf, readableType } from '../../engine/result-types.ts';
import { Text } from '../../engine/text.ts';
import { type Cell, columnsText, quotedText, typeText } from '../../model/types.ts';
import { testLimits } from '../../testing/test-cluster.ts';
import type { Plan, PlanOptions } from '../plan/plan.ts';
import {
  columnsOfTopic,
  jsonOf,
  partitionCounts,
  type TestRecord,
  type TopicName,
  topicNames,
} from './random-records.ts';

export class Oracle implements Disposable {
  /** By time zone. Opening one takes longer than most queries. */
  readonly #databases = new Map<string, Database>();
  readonly #client: Client;

  static async open(client: Client): Promise<Oracle> {
    await client
      .admin()
      .createTopics(topicNames.map((name) => ({ name, partitions: partitionCounts[name] })));
    return new Oracle(client);
  }

  private constructor(client: Client) {
    this.#client = client;
  }

  plan(text: string, options: PlanOptions): Promise<Plan> {
    const { timeZone } = options;
    return this.#withDatabase(timeZone, async (database) =>
      planQuery(database, await this.#bind(database, text, timeZone, 'continuous'), options),
    );
  }

  answer(text: string, timeZone: string, records: readonly TestRecord[]): Promise<Cell[][]> {
    return this.#withDatabase(timeZone, (database) =>
      this.#answerIn(database, text, timeZone, records),
    );
  }

  async #withDatabase<Result>(
    timeZone: string,
    use: (database: Database) => Promise<Result>,
  ): Promise<Result> {
    try {
      await using transaction = await this.#begin(timeZone);
      return await use(transaction.database);
    } catch (error) {
      // DuckDB's optimizer loses a column of some rare queries, such as that of seed 2922. A translated
      // query is then bound again, which hides that error behind the aborted transaction of this class.
      if (!/Failed to bind column reference|transaction is aborted/.test(String(error)))
        throw error;
      using database = await Database.open();
      await database.run('PRAGMA disable_optimizer');
      await database.restrict({ directory: tmpdir(), timeZone, limits: testLimits });
      return await use(database);
    }
  }

  async #answerIn(
    database: Database,
    text: string,
    timeZone: string,
    records: readonly TestRecord[],
  ): Promise<Cell[][]> {
    const { text: bound, columns, topics } = await this.#bind(database, text, timeZone, 'once');
    for (const { name, table } of topics) {
      const own = records.filter(({ topic }) => topic === table.topic);
      if (own.length > 0)
        await database.run(insertion(`${SCHEMA}.${name}`, table.topic as TopicName, own));
    }
    const list = columns.map(({ type }, index) => `#${index + 1}::${typeText(readableType(type))}`);
    const chunks = await Array.fromAsync(
      database.stream(bound.within(`SELECT ${list.join()} FROM (`, ')')),
    );
    return chunks
      .flat()
      .map((row) => columns.map(({ type }, index) => cellOf(row[index] ?? null, type)));
  }

  [Symbol.dispose](): void {
    for (const database of this.#databases.values()) database[Symbol.dispose]();
  }

  async #begin(timeZone: string) {
    const database = this.#databases.get(timeZone) ?? (await Database.open());
    if (!this.#databases.has(timeZone))
      await database.restrict({ directory: tmpdir(), timeZone, limits: testLimits });
    this.#databases.set(timeZone, database);
    await database.run('BEGIN');
    return { database, [Symbol.asyncDispose]: () => database.run('ROLLBACK') };
  }

  async #bind(database: Database, text: string, timeZone: string, mode: Mode): Promise<BoundQuery> {
    const key = { name: '_key', type: { kind: 'varchar' } } as const;
    const declared = new Map(topicNames.map((name) => [name, [key, ...columnsOfTopic(name)]]));
    const sources = {
      client: this.#client,
      registry: undefined,
      declared,
      views: new Map(),
      maskRules: [],
    };
    const task = {
      goal: 'rows',
      parameters: [],
      user: 'test',
      timeZone,
      plainViews: new Map(),
    } as unknown as Task;
    return new Binder(database, sources, task, () => undefined).bind(Text.of(text), mode);
  }
}

function insertion(table: string, topic: TopicName, records: readonly TestRecord[]): string {
  const textOf = (text: string | null) => (text === null ? 'NULL' : quotedText(text));
  const rows = records.map(
    (record) =>
      `(${record.partition}, ${record.offset}, ${record.timestampMs}, ${textOf(record.key)}, ${textOf(jsonOf(record))})`,
  );
  return `INSERT INTO ${table} BY NAME
    SELECT _partition, _offset, make_timestamptz(ms * 1000) AS _timestamp, key AS _key, encode(key::VARCHAR) AS _key_bytes,
      _key_bytes AS _identity, _key_bytes AS _identity_or_null, value IS NOT NULL AS _has_value, unnest(value::JSON::STRUCT(${columnsText(columnsOfTopic(topic))}))
    FROM (VALUES ${rows.join()}) AS record(_partition, _offset, ms, key, value)`;
}

/** For comparing rows in any order. SQL does not tell -0 from 0, and sums of doubles may differ in their last digits. */
export function sortedTexts(rows: readonly (readonly Cell[])[]): string[] {
  const rounded = (_: string, value: unknown) =>
    typeof value === 'number' ? Number(value.toPrecision(12)) : value;
  return rows.map((row) => JSON.stringify(row, rounded)).sort();
}
