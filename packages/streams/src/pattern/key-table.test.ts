import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { KeyState } from './key-state.ts';
import { KeyTable } from './key-table.ts';

test('the table agrees with a Map while it grows and shrinks, also if hashes collide', async () => {
  const keys = fc.array(fc.nat(150).map(String), { maxLength: 300, size: 'max' });
  const property = fc.property(keys, fc.boolean(), (toggled, collides) => {
    const table = new KeyTable();
    // These fill the last slots, so that entries wrap around.
    if (collides) table.hashOf = (key) => 1023 - (Number(key) % 5);
    const model = new Map<string, KeyState>();
    for (const key of [...toggled, ...toggled]) {
      assert.equal(table.get(key, table.hashOf(key)), model.get(key));
      if (model.delete(key)) table.delete(key);
      else {
        const state = new KeyState(key, key);
        model.set(key, state);
        table.add(state);
      }
    }
  });
  await fc.assert(property, { seed: 1 });
});
