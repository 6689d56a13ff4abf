import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { SortedKeys } from './sorted-keys.ts';

const key = fc.integer({ min: 0, max: 3_000 }).map((number) => number.toString(3));

test('keys come in their order, whatever was added and removed', async () => {
  const changes = fc.array(key, { minLength: 200, maxLength: 3_000 });
  await fc.assert(
    fc.property(fc.uniqueArray(key), changes, key, (first, changed, asked) => {
      const keys = new SortedKeys(first);
      const model = new Set(first);
      for (const each of changed) {
        if (model.delete(each)) keys.remove(each);
        else {
          model.add(each);
          keys.add(each);
        }
      }
      const sorted = Array.from(model).sort();
      const found: string[] = [];
      for (let at = keys.from(''); at !== undefined; at = keys.after(at)) found.push(at);
      assert.deepEqual(found, sorted);
      assert.equal(
        keys.from(asked),
        sorted.find((each) => each >= asked),
      );
      assert.equal(
        keys.after(asked),
        sorted.find((each) => each > asked),
      );
      assert.equal(
        keys.before(asked),
        sorted.findLast((each) => each < asked),
      );
      assert.equal(keys.before(undefined), sorted.at(-1));
    }),
    { seed: 7, numRuns: 60 },
  );
});
