/** Running views have these bytes in their topics and on their disks, so they must never change. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import type { SqlType } from '../../model/types.ts';
import { rowComparatorOf } from '../expressions/order.ts';
import { intOf, type Value } from '../values/value.ts';
import { AFTER, KeyFormat } from './key-format.ts';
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
  assert.equal(hexOf(format.keyOf(row)), '87200000000000017f9eff00ffff8086025b7f3d3ffb00fe');
  assert.equal(format.partitionOf(row, 1000), 417);
  assert.equal(format.keyOf(row.with(2, [0, 30, -5])), format.keyOf(row));
});

test('keys sort as their rows do, and none is the beginning of another', async () => {
  // Around the powers of two, where an integer gets another byte.
  const integer = fc
    .tuple(fc.bigInt(0n, 126n), fc.bigInt(-2n, 2n), fc.constantFrom(1n, -1n))
    .map(([power, step, sign]) => intOf(sign * 2n ** power + step));
  const text = fc.string({ unit: fc.constantFrom('\0', '\x01', 'a', '\xff'), maxLength: 3 });
  const small = fc.integer({ min: -40, max: 40 });
  const kinds: readonly (readonly [SqlType, fc.Arbitrary<Value>])[] = [
    [{ kind: 'hugeint' }, integer],
    [{ kind: 'double' }, fc.oneof(fc.double(), fc.constantFrom(0, -0, 1, Number.NaN))],
    [{ kind: 'blob' }, text],
    [{ kind: 'interval' }, fc.tuple(small, small, small)],
    [{ kind: 'list', items: { kind: 'hugeint' } }, fc.array(fc.option(integer), { maxLength: 2 })],
  ];
  for (const [type, value] of kinds) {
    const row = fc.tuple(fc.option(value), fc.option(text));
    const property = fc.property(
      row,
      row,
      fc.boolean(),
      fc.boolean(),
      (a, b, isDescending, hasNullsFirst) => {
        const order = [0, 1].map((index) => ({ index, isDescending, hasNullsFirst }));
        const types: SqlType[] = [type, { kind: 'blob' }];
        const format = new KeyFormat(order, types);
        const [first, second] = [format.keyOf(a), format.keyOf(b)];
        const sign = Math.sign(rowComparatorOf(order, types)(a, b)) + 0;
        assert.equal(Number(first > second) - Number(first < second), sign);
        assert.equal(second.startsWith(first), sign === 0);
        assert.ok(first < AFTER);
      },
    );
    await fc.assert(property, { numRuns: 2000 });
  }
});
