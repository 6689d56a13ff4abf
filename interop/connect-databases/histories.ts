/** Random histories of writes, DDL, crashes and changed table lists end with equal tables. */
import assert from 'node:assert/strict';
import type { Struct } from '@odradek/connect';
import { eventually } from '@odradek/world/testing';
import fc from 'fast-check';
import { applyTo, crash, qualified, restart } from './capture-scenes.ts';
import type { Score } from './checks.ts';
import { captureOf, openSource } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

const SEEDS = 50;
const STEPS = 30;
const kinds = [
  'insert',
  'update',
  'delete',
  'move',
  'add',
  'rewrite',
  'take',
  'crash',
  'list',
] as const;
const step = fc.record({
  kind: fc.constantFrom(...kinds),
  index: fc.nat(1),
  id: fc.integer({ min: 1, max: 30 }),
});

export async function checkHistories(score: Score): Promise<void> {
  for (const kind of ['postgresql', 'mysql'] as const) {
    await using server = await startSqlServer(kind);
    await score.check(`${kind}: ${SEEDS} random histories end with equal tables`, async () => {
      for (let seed = 1; seed <= SEEDS; seed++) await followHistory(server, seed);
    });
  }
}

async function followHistory(server: SqlServer, seed: number): Promise<void> {
  const [fixed, optional] = [`h${seed}_a`, `h${seed}_b`];
  const tables = [fixed, optional];
  const rows = Array.from({ length: 20 }, (_, index) => `(${index + 1}, 0)`);
  for (const table of tables)
    await server.sql(
      `CREATE TABLE ${table} (id int PRIMARY KEY, n int); INSERT INTO ${table} VALUES ${rows}`,
    );
  await using source = await openSource({
    ...captureOf(server, fixed),
    'incremental.snapshot.chunk.size': '3',
    'max.batch.size': '4',
  });
  const copies = new Map(tables.map((table) => [table, new Map<unknown, Struct>()]));
  const take = async (count: number, timeoutMs = 50): Promise<void> => {
    for (const record of await source.takeUpTo(count, { timeoutMs }))
      applyTo(copies.get(record.topic.split('.')[2] ?? '') ?? assert.fail(), [record]);
  };
  let isListed = false;
  let mark = 0;
  const catchUp = async (): Promise<void> => {
    await server.sql(`INSERT INTO ${fixed} (id, n) VALUES (${--mark}, 0)`);
    await eventually(() => take(1000).then(() => assert.ok(copies.get(fixed)?.has(mark))));
  };
  const toggleList = async (): Promise<void> => {
    isListed = !isListed;
    // An older event could bring back a row that was deleted while its table was not published.
    if (isListed) await catchUp();
    const list = (isListed ? tables : [fixed]).map((table) => qualified(server, table));
    await restart(server, source, { 'table.include.list': list.join() });
    // Rows that are deleted while a table is not listed get no event.
    copies.get(optional)?.clear();
    await eventually(async () => {
      await take(1);
      source.commit();
      const scope = source.offsets.find(({ partition }) => partition['part'] === 'scope');
      assert.equal(String(scope?.offset['lists']).includes(optional), isListed);
    });
  };
  await take(20, 30_000);
  source.commit();
  for (const [count, { kind, index, id }] of fc.sample(step, { seed, numRuns: STEPS }).entries()) {
    if (kind === 'take') await take(id).then(() => id % 2 === 0 && source.commit());
    else if (kind === 'crash') await crash(server, source);
    else if (kind === 'list') await toggleList();
    else await server.sql(statementOf(server, kind, tables[index] ?? '', id, count));
  }
  if (!isListed) await toggleList();
  await catchUp();
  await eventually(async () => {
    await take(1000);
    source.commit();
    assert.doesNotMatch(JSON.stringify(source.offsets), /pending/);
  });
  for (const [table, copy] of copies) {
    const copied = [...copy.values()].sort((a, b) => Number(a['id']) - Number(b['id']));
    assert.deepEqual(
      copied.map(({ id, n }) => [`${id}`, `${n}`]),
      await server.sql(`SELECT id, n FROM ${table} ORDER BY id`),
      `${table} differs from its copy`,
    );
  }
  await source.stop();
  if (server.kind === 'postgresql')
    await eventually(() => server.sql(`SELECT pg_drop_replication_slot('${fixed}')`));
}

function statementOf(
  server: SqlServer,
  kind: Exclude<(typeof kinds)[number], 'take' | 'crash' | 'list'>,
  table: string,
  id: number,
  count: number,
): string {
  const fresh = 100 + count;
  return {
    insert: `INSERT INTO ${table} (id, n) VALUES (${fresh}, ${id})`,
    update: `UPDATE ${table} SET n = ${count} WHERE id % 5 = ${id % 5}`,
    delete: `DELETE FROM ${table} WHERE id = ${id}`,
    move: `UPDATE ${table} SET id = ${fresh} WHERE id = ${id}`,
    add: `ALTER TABLE ${table} ADD c${count} int NOT NULL DEFAULT ${id}`,
    rewrite: `ALTER TABLE ${table} ${server.kind === 'postgresql' ? 'ALTER n TYPE' : 'MODIFY n'} ${id % 2 === 0 ? 'int' : 'bigint'}`,
  }[kind];
}
