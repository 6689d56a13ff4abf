/**
 * Random histories of writes, migrations, crashes and changed table lists end with equal tables. No problem
 * is left, and a schema registry with its default compatibility would take each new field.
 */
import assert from 'node:assert/strict';
import type { Schema, SourceRecord, Struct } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { crash, qualified, restart } from './capture-scenes.ts';
import type { Score } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

const SEEDS = 50;
const STEPS = 30;
const writes = ['insert', 'update', 'delete', 'move'] as const;
const migrations = ['add', 'fill', 'require', 'drop', 'rename', 'rewrite', 'swap'] as const;
const step = fc.noBias(
  fc.record({
    kind: fc.constantFrom(...writes, ...writes, ...migrations, 'take', 'take', 'crash', 'list'),
    index: fc.nat(1),
    id: fc.integer({ min: 1, max: 30 }),
  }),
);
/** Few, so that names come back. */
const columnNames = ['a', 'b', 'c'];

export async function checkHistories(score: Score): Promise<void> {
  for (const kind of ['postgresql', 'mysql'] as const) {
    await using server = await startSqlServer(kind);
    await score.check(`${kind}: ${SEEDS} random histories end with equal tables`, async () => {
      for (let seed = 1; seed <= SEEDS; seed++)
        await followHistory(server, seed).catch((error: unknown) =>
          assert.fail(`seed ${seed}: ${error}`),
        );
    });
  }
}

/** As a sink writes it: a column that an event lacks keeps its value. */
class Copy {
  readonly rows = new Map<unknown, Struct>();
  /** Each lists whether its fields are required. A registry takes one that it has already. */
  readonly #schemas = new Set<string>();
  #latest: ReadonlyMap<string, Schema> | undefined;

  apply({ key, value, valueSchema }: SourceRecord): void {
    const row = (value as Struct | null)?.['after'] as Struct | null | undefined;
    const { id } = key as Struct;
    if (row) this.rows.set(id, { ...this.rows.get(id), ...row });
    else this.rows.delete(id);
    const fields = valueSchema?.fields?.find(({ name }) => name === 'after')?.schema.fields;
    const text = String(fields?.map(({ name, schema }) => [name, schema.optional, schema.default]));
    if (fields === undefined || this.#schemas.has(text)) return;
    for (const { name, schema } of this.#latest === undefined ? [] : fields) {
      const before = this.#latest?.get(name);
      const canRead = before === undefined ? schema.default !== undefined : !before.optional;
      assert.ok(schema.optional || canRead, `the field ${name} has become required`);
    }
    this.#schemas.add(text);
    this.#latest = new Map(fields.map(({ name, schema }) => [name, schema]));
  }
}

async function followHistory(server: SqlServer, seed: number): Promise<void> {
  const [fixed, optional] = [`h${seed}_a`, `h${seed}_b`];
  const tables = [fixed, optional].map((name) => new Table(server, name));
  for (const table of tables) await server.sql(table.creation);
  await using source = await openSource({
    ...captureOf(server, fixed),
    'incremental.snapshot.chunk.size': '3',
    'max.batch.size': '4',
  });
  const copyOf = (name: string | undefined): Copy =>
    tables.find((each) => each.name === name)?.copy ?? assert.fail(name);
  const take = async (count: number, timeoutMs = 50): Promise<void> => {
    for (const record of await source.takeUpTo(count, { timeoutMs }))
      copyOf(record.topic.split('.')[2]).apply(record);
  };
  const until = async (isDone: () => boolean): Promise<void> => {
    const failure = await eventually(() =>
      take(1000).then(
        () => assert.ok(isDone()),
        (error: unknown) => ({ error }),
      ),
    );
    if (failure) throw failure.error;
  };
  const isStored = (pattern: string): boolean => {
    source.commit();
    return JSON.stringify(source.offsets).includes(pattern);
  };
  let isListed = false;
  let mark = 0;
  const catchUp = async (): Promise<void> => {
    await server.sql(tables[0]?.insertion(--mark) ?? '');
    await until(() => copyOf(fixed).rows.has(mark));
  };
  const toggleList = async (): Promise<void> => {
    isListed = !isListed;
    // An older event could bring back a row that was deleted while its table was not published.
    if (isListed) await catchUp();
    const list = (isListed ? [fixed, optional] : [fixed]).map((name) => qualified(server, name));
    await restart(server, source, { 'table.include.list': list.join() });
    // Rows that are deleted while a table is not listed get no event.
    copyOf(optional).rows.clear();
    await until(() => isStored(`\\"${list.join()}\\"`));
  };
  await take(20, 30_000);
  source.commit();
  for (const [count, { kind, index, id }] of (
    await fc.sample(step, { seed, numRuns: STEPS })
  ).entries()) {
    if (kind === 'take') await take(id).then(() => id % 2 === 0 && source.commit());
    else if (kind === 'crash') await crash(server, source);
    else if (kind === 'list') await toggleList();
    else await server.sql(tables[index]?.statementOf(kind, id, count) ?? '');
  }
  if (!isListed) await toggleList();
  // A start brings the next look at the tables forward.
  await restart(server, source);
  await catchUp();
  await until(() => !isStored('"pending"'));
  for (const table of tables) await table.compare();
  source.problems.delete(`capture.surplus-rows ${qualified(server, optional)}`);
  assert.deepEqual([...source.problems], [], `seed ${seed}`);
  await source.stop();
  if (server.kind === 'postgresql')
    await eventually(() => server.sql(`SELECT pg_drop_replication_slot('${fixed}')`));
}

class Table {
  readonly name: string;
  readonly copy = new Copy();
  readonly #server: SqlServer;
  /** Besides `id` and `n`. */
  #columns: string[] = [];
  readonly #statements: string[] = [];

  constructor(server: SqlServer, name: string) {
    this.#server = server;
    this.name = name;
  }

  get creation(): string {
    const rows = Array.from({ length: 20 }, (_, index) => `(${index + 1}, 0)`);
    return `CREATE TABLE ${this.name} (id int PRIMARY KEY, n bigint); INSERT INTO ${this.name} VALUES ${rows}`;
  }

  insertion(id: number): string {
    const names = ['id', 'n', ...this.#columns];
    return `INSERT INTO ${this.name} (${names}) VALUES (${names.map(() => id)})`;
  }

  statementOf(
    kind: (typeof writes | typeof migrations)[number],
    id: number,
    count: number,
  ): string {
    const { name } = this;
    const set = ['n', ...this.#columns].map((column) => `${column} = ${count * 9}`);
    const written: Partial<Record<typeof kind, string>> = {
      insert: this.insertion(100 + count),
      update: `UPDATE ${name} SET ${set} WHERE id % 5 = ${id % 5}`,
      delete: `DELETE FROM ${name} WHERE id = ${id}`,
      move: `UPDATE ${name} SET id = ${100 + count} WHERE id = ${id}`,
    };
    const statement = written[kind] ?? this.#migration(kind, id);
    this.#statements.push(statement);
    return statement;
  }

  async compare(): Promise<void> {
    const names = ['id', 'n', ...this.#columns];
    const copied = [...this.copy.rows.values()].sort((a, b) => Number(a['id']) - Number(b['id']));
    assert.deepEqual(
      copied.map((row) =>
        names.map((name) => ((row[name] ?? null) === null ? null : String(row[name]))),
      ),
      await this.#server.sql(`SELECT ${names} FROM ${this.name} ORDER BY id`),
      `${this.name} differs from its copy after\n${this.#statements.join(';\n')}`,
    );
  }

  #migration(kind: string, id: number): string {
    const { name } = this;
    const isPostgres = this.#server.kind === 'postgresql';
    const alter = (...clauses: string[]): string =>
      clauses.map((clause) => `ALTER TABLE ${name} ${clause}`).join(';');
    const used = this.#columns[id % this.#columns.length];
    const free = columnNames.find((each) => !this.#columns.includes(each));
    const others = this.#columns.filter((each) => each !== used);
    if (kind === 'rewrite')
      return isPostgres
        ? alter(`ALTER n TYPE bigint USING n + ${id}`)
        : alter('MODIFY n tinyint', 'MODIFY n bigint');
    if (kind === 'require' && used !== undefined)
      return `UPDATE ${name} SET ${used} = 0 WHERE ${used} IS NULL;
        ${alter(isPostgres ? `ALTER ${used} SET NOT NULL` : `MODIFY ${used} int NOT NULL`)}`;
    if (used !== undefined && (kind === 'drop' || free === undefined)) {
      this.#columns = others;
      return alter(`DROP ${used}`);
    }
    if (kind === 'rename' && used !== undefined) {
      this.#columns = [...others, String(free)];
      return alter(`RENAME COLUMN ${used} TO ${free}`);
    }
    const shared = ['id', 'n', ...this.#columns];
    this.#columns.push(String(free));
    const add = `ADD ${free} int ${id % 2 === 0 ? 'NOT NULL' : ''} DEFAULT ${id}`;
    if (kind === 'swap' && !isPostgres)
      return `CREATE TABLE _${name}_gho LIKE ${name}; ALTER TABLE _${name}_gho ${add};
        INSERT INTO _${name}_gho (${shared}) SELECT ${shared} FROM ${name};
        RENAME TABLE ${name} TO _${name}_del, _${name}_gho TO ${name}; DROP TABLE _${name}_del`;
    if (kind === 'add') return alter(`ADD ${free} int`);
    return id % 3 === 0 ? alter(add) : alter(add, `ALTER ${free} DROP DEFAULT`);
  }
}
