import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Changes } from './changes.ts';

const taken = (changes: Changes): string[] =>
  Array.from(changes.take(), ({ row, weight }) => `${weight} ${row.join('')}`);

test('changes are netted, and each removal is followed by its update', () => {
  const changes = new Changes([0]);
  const added = [
    ['c', 1, 1],
    ['a', 2, 1],
    ['b', 1, -1],
    ['a', 1, -1],
    ['b', 2, 1],
    ['b', 2, -1],
    ['b', 3, 1],
    ['c', 1, 1],
  ] as const;
  for (const [key, value, weight] of added) changes.add([key, value], weight);
  assert.deepEqual(taken(changes), ['-1 b1', '1 b3', '-1 a1', '1 a2', '2 c1']);
  assert.deepEqual(taken(changes), []);
});

test('only the rows that wait count against the limit', () => {
  const changes = new Changes([0], 1000);
  const add = (count: number, ...weights: number[]): void => {
    for (let key = 0; key < count; key++) for (const weight of weights) changes.add([key], weight);
  };
  add(100, 1, -1);
  for (let round = 0; round < 5; round++) {
    add(10, 1);
    assert.equal(taken(changes).length, 10);
  }
  assert.throws(() => add(100, 1), { code: '54000' });
});
