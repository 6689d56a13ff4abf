import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type Column, columnsText, type ScalarKind } from '../model/types.ts';
import { plannedReads } from '../scan/bounds.ts';
import { Database } from './database.ts';
import { keysOf } from './keys.ts';
import { parsePlanJson } from './planner/bound-expression.ts';
import { Text } from './text.ts';

const kinds: ScalarKind[] = [
  'bigint',
  'hugeint',
  'varchar',
  'blob',
  'uuid',
  'date',
  'timestamptz',
  'double',
  'interval',
];
const columns: Column[] = [
  ...kinds.map((kind) => ({ name: `a_${kind}`, type: { kind } })),
  { name: 'a_decimal', type: { kind: 'decimal', precision: 12, scale: 2 } },
];
const database = await Database.open();
after(() => database[Symbol.dispose]());
await database.run(`CREATE TABLE t (${columnsText(columns)})`);

async function keysIn(condition: string, ...key: string[]) {
  const query = Text.own(`FROM t WHERE ${condition}`);
  const plan = await database.serializedText('json_serialize_plan(?, optimize := true)', query);
  const keyColumns = key.flatMap((name) => columns.filter((each) => each.name === name));
  return keysOf(plannedReads(parsePlanJson(plan)) ?? [], keyColumns);
}

test('a constant becomes exactly the value that a view has', async () => {
  const uuid = 'f1111111-2222-3333-4444-555555555555';
  for (const [column, constant, value] of [
    ['a_bigint', '9007199254740993', 9007199254740993n],
    ['a_hugeint', '-5', -5],
    ['a_decimal', '1.5', 150],
    ['a_varchar', "'é'", '\xc3\xa9'],
    ['a_blob', String.raw`'\xFF'::BLOB`, '\xff'],
    ['a_uuid', `'${uuid}'`, uuid],
    ['a_date', "'1970-01-03'", 2],
    ['a_timestamptz', "'1970-01-01 00:00:01Z'", 1_000_000],
  ] as const)
    assert.deepEqual(await keysIn(`${column} = ${constant}`, column), [[value]], column);
});

test('lists of values are combined, and each key comes once', async () => {
  assert.deepEqual(await keysIn('a_bigint IN (0, 1, 2)', 'a_bigint'), [[0], [1], [2]]);
  assert.deepEqual(await keysIn('a_bigint IN (7, 1, 7)', 'a_bigint').then((keys) => keys?.sort()), [
    [1],
    [7],
  ]);
  assert.deepEqual(
    await keysIn("(a_varchar = 'a' OR a_varchar = 'b') AND a_bigint = 1", 'a_bigint', 'a_varchar'),
    [
      [1, 'a'],
      [1, 'b'],
    ],
  );
});

test('a condition that may pass other keys gives none', async () => {
  for (const [condition, ...key] of [
    ['a_bigint = 1', 'a_bigint', 'a_varchar'],
    ['a_bigint = 1 OR a_bigint > 5', 'a_bigint'],
    ['a_bigint = 1 OR a_bigint IS NULL', 'a_bigint'],
    ["a_bigint = 1 OR a_varchar = 'a'", 'a_bigint'],
    ['a_bigint BETWEEN 1 AND 1000', 'a_bigint'],
    ["a_varchar COLLATE nocase = 'a'", 'a_varchar'],
    ['a_double = 0', 'a_double'],
    ['a_interval = INTERVAL 1 DAY', 'a_interval'],
    ['a_bigint = 1 UNION ALL FROM t', 'a_bigint'],
  ] as const)
    assert.equal(await keysIn(condition, ...key), undefined, condition);
});
