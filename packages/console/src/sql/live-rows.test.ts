import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LiveRows } from './live-rows.ts';

const columns = ['name', 'note'].map((name) => ({ name, type: { kind: 'varchar' } }) as const);

test('a new row comes first, an update keeps its place, and copies are counted', () => {
  const live = new LiveRows(columns);
  live.apply([
    [1, 'a', 'x'],
    [1, 'b', null],
    [1, 'c', 'x'],
    [1, 'c', 'x'],
  ]);
  live.apply([
    [-1, 'b', null],
    [1, 'b', 'y'],
    [1, 'd', 'x'],
  ]);
  live.apply([[-1, 'c', 'x']]);
  assert.deepEqual([live.rows.join(' '), live.totalCount], ['d,x c,x b,y a,x', 4]);
});

test('of too many rows it keeps those that changed last, and still counts all', () => {
  const live = new LiveRows(columns);
  live.apply(Array.from({ length: 2000 }, (_, index) => [1, String(index), 'x']));
  live.apply([
    [-1, '0', 'x'],
    [1, '0', 'y'],
    [-1, '1', 'x'],
  ]);
  const { rows, totalCount } = live;
  assert.deepEqual(
    [rows.length, rows[0], rows.at(-1), totalCount],
    [500, ['0', 'y'], ['1501', 'x'], 1999],
  );
});

test('long values are cut, but told apart by all of their text, and bound the rows', () => {
  const live = new LiveRows(columns);
  const rowOf = (diff: number, index: number) => [
    diff,
    'n'.repeat(3000),
    `${'x'.repeat(3000)}${index}`,
  ];
  live.apply(Array.from({ length: 400 }, (_, index) => rowOf(1, index)));
  assert.equal(live.rows.length, 131);
  live.apply([rowOf(-1, 0), rowOf(-1, 399)]);
  assert.deepEqual([live.rows.length, live.totalCount], [130, 398]);
});
