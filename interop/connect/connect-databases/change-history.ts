/** Random changes of rows, columns and the source's list of tables, copied in JSON and in Avro. */
import assert from 'node:assert/strict';
import type { Properties } from '@odradek/connect';
import { askWorker } from '@odradek/connect/remote';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { qualified } from './capture-scenes.ts';
import { type History, type Parts, putConnector, STEPS } from './copy-stage.ts';
import { captureOf, example, jdbcOf } from './examples.ts';

const formats = ['json', 'avro'] as const;
const removals = ['delete', 'move', 'truncate'] as const;
const changes = ['insert', 'insert', 'update', 'update', 'add', 'drop', 'widen'] as const;
const step = fc.record({
  kind: fc.constantFrom(...removals, ...changes, 'list', 'restart'),
  table: fc.constantFrom('always', 'later', 'toggled'),
  id: fc.integer({ min: 1, max: 30 }),
});

type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;
type Format = (typeof formats)[number];

export class ChangeHistory implements History {
  readonly #parts: Parts;
  readonly #seed: number;
  readonly #steps: Promise<readonly Step[]>;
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
    for (const format of formats)
      await putConnector(this.#parts, `${this.#name(format)}_sink`, this.#sink(format));
  }

  async take(count: number): Promise<void> {
    const { kind, table, id } = (await this.#steps)[count] ?? assert.fail();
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
      await putConnector(this.#parts, this.#name(format), {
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
      ...example('jdbc', 0, server.port),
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
}
