import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Cached } from './cached.ts';

/** The answers are 1, 2, 3 and so on, and each takes its time on a simulated clock. */
function counter(
  context: TestContext,
  loadsMs: readonly number[],
  method: 'get' | 'getForOrder' = 'get',
) {
  let [nowMs, count] = [0, 0];
  context.mock.method(performance, 'now', () => nowMs);
  const cached = new Cached(async () => {
    nowMs += loadsMs[count] ?? 0;
    return ++count;
  });
  return (waitMs: number) => {
    nowMs += waitMs;
    return cached[method]();
  };
}

test('a cheap answer is reused for a second, and never given when it is older', async (context) => {
  const after = counter(context, []);
  assert.deepEqual([await after(0), await after(900), await after(2000)], [1, 1, 2]);
});

test('an expensive answer is reused for long, and given while the next one loads', async (context) => {
  const after = counter(context, [500, 500, 500]);
  await after(0);
  assert.deepEqual([await after(2000), await after(19_000), await after(2000)], [2, 2, 2]);
  assert.equal(await after(0), 3);
});

test('one slow answer among cheap ones is replaced soon', async (context) => {
  const after = counter(context, [0, 3000, 0]);
  assert.deepEqual([await after(0), await after(2000), await after(2000)], [1, 2, 3]);
});

test('so is a slow first answer', async (context) => {
  const after = counter(context, [300, 0]);
  assert.deepEqual([await after(0), await after(2000)], [1, 2]);
});

test('paging through a sorted list does not repeat a slow first answer', async (context) => {
  const after = counter(context, [300, 300], 'getForOrder');
  assert.deepEqual([await after(0), await after(2000), await after(30_000)], [1, 1, 2]);
});
