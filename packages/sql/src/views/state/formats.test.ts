/** Running views have these bytes in their topics and on their disks, so they must never change. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { SqlType } from '../../model/types.ts';
import { KeyFormat } from './key-format.ts';
import { decodeRow, encodeRow } from './row-format.ts';

const hexOf = (bytes: string) => Buffer.from(bytes, 'latin1').toString('hex');

test('a row has the bytes of version 1', () => {
  const row = [null, true, 7, -300, -0, Number.NaN, 2n ** 60n, 'a\xff', [false, []]];
  assert.equal(
    hexOf(encodeRow(row)),
    '1900021703fffffed404800000000000000005062331313532393231353034363036383436393736071261ff0812010810',
  );
  assert.deepEqual(decodeRow(encodeRow(row)), row);
});

test('a key has the bytes and the partition of version 1', () => {
  const types: SqlType[] = [
    { kind: 'bigint' },
    { kind: 'varchar' },
    { kind: 'interval' },
    { kind: 'double' },
  ];
  const format = new KeyFormat(
    [0, { index: 1, isDescending: true, hasNullsFirst: true }, 2, 3],
    types,
  );
  const row = [2n ** 53n + 1n, 'a\0', [1, 0, -5], null];
  assert.equal(
    hexOf(format.keyOf(row)),
    '02c34000000000000080000000000000000001029eff00ffff02c282dbf9e9ffd8000003',
  );
  assert.equal(format.partitionOf(row, 1000), 931);
  assert.equal(format.keyOf(row.with(2, [0, 30, -5])), format.keyOf(row));
});
