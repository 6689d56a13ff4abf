import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { KeyMap } from './key-map.ts';

test('it has what a Map has, in the same order, however it grows and shrinks', async () => {
  const keys = fc.array(fc.nat(3000).map(String), { maxLength: 2000, size: 'max' });
  const property = fc.property(fc.array(fc.oneof(keys, fc.constant(['1', '1', '']))), (rounds) => {
    const map = new KeyMap<number>();
    for (const round of rounds) {
      const model = new Map<string, number>();
      for (const [index, key] of round.entries()) {
        assert.equal(map.get(key), model.get(key));
        if (!model.has(key)) model.set(key, map.add(key, index));
      }
      const drained: [string, number][] = [];
      map.drain((key, item) => drained.push([key, item]));
      assert.deepEqual(drained, [...model]);
    }
  });
  await fc.assert(property, { numRuns: 30 });
});
