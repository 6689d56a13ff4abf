import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { valueAt } from './packed-entry.ts';
import { ABSENT, PackedMap } from './packed-map.ts';

test('a packed map acts like a Map while it grows and is compacted', async () => {
  const sizes = fc.option(fc.nat(400), { nil: undefined });
  const writes = fc.array(fc.tuple(fc.nat(100), sizes), { minLength: 500, maxLength: 1000 });
  let compactions = 0;
  const property = fc.property(writes, (all) => {
    const map = new PackedMap();
    const model = new Map<string, string>();
    for (const [number, size] of all) {
      const key = '\xff\0'.repeat(number % 20) + 'k'.repeat(number % 7);
      const at = map.find(key);
      assert.equal(at === ABSENT ? undefined : valueAt(map.buffer, at), model.get(key));
      if (size === undefined) model.delete(key);
      else model.set(key, String.fromCharCode(size % 256).repeat(size));
      map.set(key, model.get(key));
      assert.equal(map.size, model.size);
      if (!map.isSparse) continue;
      map.compact();
      compactions++;
    }
    assert.deepEqual(new Set(map.keys()), new Set(model.keys()));
  });
  await fc.assert(property, { seed: 1, numRuns: 10 });
  assert.ok(compactions > 0);
});
