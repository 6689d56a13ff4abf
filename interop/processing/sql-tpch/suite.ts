/** The suite "sql-tpch": TPC-H's tables in topics, and its queries as they are written. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { loadFormat } from '@odradek/schemas';
import { type Cell, type Column, SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { pythonWith } from '../../harness/programs/toolchains.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { avro, type Format, protobuf, type Table } from './formats.ts';

interface Query {
  readonly number: number;
  readonly text: string;
  /** A line of names, then one for each row, with `|` between the values. */
  readonly answer: string;
}

interface Benchmark {
  readonly tables: readonly Table[];
  readonly queries: readonly Query[];
}

const QUERY_COUNT = 22;
const PARTITION_COUNT = 3;
/** Averages are doubles, whose last digits depend on the order of the rows. */
const TOLERANCE = 1e-12;

/** JSON has no schema: its columns are declared. */
const formats = { json: undefined, avro, protobuf };

export const sqlTpch: Suite = {
  name: 'sql-tpch',
  proves: 'TPC-H’s 22 queries over topics in JSON, Avro and Protobuf give the published answers',
  inputs: ['packages/sql'],
  ciParts: ['avro'],
  hasLongRun: true,
  async run(score, { only, all }) {
    const chosen = Object.entries(formats).filter(([name]) => only.has(name));
    const python = await pythonWith([join(import.meta.dirname, 'requirements.txt')]);
    if (!python.ok) return score.skip('TPC-H', python.missing);
    const folder = temporaryFolder('sql-tpch');
    mkdirSync(folder, { recursive: true });
    const args = [join(import.meta.dirname, 'generate.py'), all ? '0.1' : '0.01', folder];
    await runOrThrow(python.value, args, { timeoutMs: 300_000 });
    for (const [name, format] of chosen) await runFormat(score, folder, name, format);
  },
};

async function runFormat(
  score: Score,
  folder: string,
  name: string,
  format: Format | undefined,
): Promise<void> {
  const benchmark = JSON.parse(readFileSync(join(folder, 'benchmark.json'), 'utf8')) as Benchmark;
  assert.equal(benchmark.queries.length, QUERY_COUNT);
  const url = `http://127.0.0.1:${await freePort()}`;
  const registryUrl = `http://127.0.0.1:${await freePort()}`;
  const properties = { 'sql.listener': url, 'schema.registry.listener': registryUrl };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const registry = new RegistryClient({ url: registryUrl });
  const sql = new SqlClient({ url });
  // The services listen a little later than the broker.
  await eventually(() => Promise.all([sql.tables(), format && registry.subjects()]));
  const producer = client.producer();
  for (const table of benchmark.tables) {
    const topic = table.name;
    await client.admin().createTopics([{ name: topic, partitions: PARTITION_COUNT }]);
    const encode = format && (await encoderOf(registry, format, table));
    const lines = readFileSync(join(folder, `${topic}.jsonl`), 'utf8')
      .trimEnd()
      .split('\n');
    await producer.sendAll(
      lines.values().map((line, index) => {
        return { topic, partition: index % PARTITION_COUNT, value: encode?.(line) ?? line };
      }),
    );
    const columns = table.columns.map((column) => `${column.name} ${column.type}`);
    if (format === undefined) await sql.query(`CREATE TABLE ${topic} (${columns.join(', ')})`);
  }
  await score.check(`${name}: the columns have TPC-H’s types`, async () => {
    for (const table of benchmark.tables) {
      const rows = await sql.query(`DESCRIBE ${table.name}`);
      const found = rows.map((row) => ({ name: row['column_name'], type: row['column_type'] }));
      assert.deepEqual(found.slice(0, table.columns.length), table.columns);
    }
  });
  for (const query of benchmark.queries)
    await score.check(`${name}: query ${query.number}`, () => checkAnswer(sql, query));
}

async function encoderOf(
  registry: RegistryClient,
  format: Format,
  table: Table,
): Promise<(line: string) => Buffer> {
  const { id, schema, schemaType } = await registry.register(
    `${table.name}-value`,
    format.schemaOf(table),
  );
  const codec = (await loadFormat(schemaType ?? 'AVRO')).parse(schema).codec();
  const prefix = Buffer.concat([Buffer.alloc(5), codec.messageIndexes]);
  prefix.writeInt32BE(id, 1);
  const columns = table.columns.map((column) => ({ ...column, key: format.keyOf(column.name) }));
  return (line) => {
    const row = JSON.parse(line) as Record<string, unknown>;
    const value: Record<string, unknown> = {};
    for (const { name, type, key } of columns)
      value[key] = format.values[type]?.(row[name]) ?? row[name];
    return codec.encode(value, prefix);
  };
}

async function checkAnswer(sql: SqlClient, { text, answer }: Query): Promise<void> {
  const { columns, batches } = await sql.run(text);
  const rows = (await Array.fromAsync(batches)).flat();
  const expected = answer.replace(/\n$/, '').split('\n').slice(1);
  assert.equal(rows.length, expected.length, `${rows.length} rows, not ${expected.length}`);
  for (const [index, row] of rows.entries()) {
    const values = expected[index]?.split('|') ?? [];
    const isEqual = columns.every((column, at) => isSame(column, row[at], values[at] ?? ''));
    const message = `row ${index + 1} is ${row.join('|')}, not ${expected[index]}`;
    assert.ok(isEqual && values.length === columns.length, message);
  }
}

function isSame({ type }: Column, cell: Cell | undefined, expected: string): boolean {
  if (cell === null) return expected === '' || expected === 'NULL';
  if (type.kind === 'double')
    return Math.abs(Number(cell) - Number(expected)) <= TOLERANCE * Math.abs(Number(expected));
  // The answers have some decimals without the zeros at their end.
  const trimmed = (digits: string): string => digits.replace(/\.0*$|(\.\d*[1-9])0+$/, '$1');
  if (type.kind === 'decimal') return trimmed(String(cell)) === trimmed(expected);
  return String(cell) === expected;
}
