import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { Cache } from './cache.ts';

test('the oldest entry is evicted, and failures are not kept', async () => {
  const cache = new Cache<number, number>(2);
  for (const key of [1, 2, 3]) await cache.add(key, async () => key);
  assert.deepEqual(
    [1, 2, 3].map((key) => cache.get(key)),
    [undefined, 2, 3],
  );
  await assert.rejects(cache.add(4, () => Promise.reject(new Error('down'))));
  assert.equal(cache.get(4), undefined);
});

test('a stale value is used until a refresh succeeds', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const cache = new Cache<string, number>(1, 1000);
  let loads = 0;
  await cache.add('a', async () => (++loads === 2 ? Promise.reject(new Error('down')) : loads));
  for (const expected of [1, 1, 3]) {
    t.mock.timers.tick(1000);
    assert.equal(cache.get('a'), expected);
    await settled();
  }
});
