import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { LOOK_MS, longestFirst, runQueue } from './queue.ts';

test('the longest parts come first, after those that were never measured', () => {
  const parts = ['short', 'new', 'long'].map((name) => ({ name, args: [], inputs: [] }));
  const figures = new Map([
    ['short', { seconds: 5, cpuSeconds: 5 }],
    ['long', { seconds: 90, cpuSeconds: 1 }],
  ]);
  assert.deepEqual(
    longestFirst(parts, figures).map(({ name }) => name),
    ['new', 'long', 'short'],
  );
});

test('further parts start only while processors are idle, up to a limit', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const running: (() => void)[] = [];
  const started: number[] = [];
  const items = Array.from({ length: 12 }, (_, index) => index);
  let idleShare = 0;
  const done = runQueue(
    items,
    (item) => {
      started.push(item);
      return new Promise((resolve) => running.push(resolve));
    },
    { coreCount: 2, idleShare: () => idleShare },
  );
  const endOne = (): Promise<unknown> => settle(running.shift()?.());

  t.mock.timers.tick(10 * LOOK_MS);
  assert.equal(running.length, 3);
  idleShare = 0.5;
  t.mock.timers.tick(LOOK_MS);
  assert.equal(running.length, 4);
  t.mock.timers.tick(10 * LOOK_MS);
  assert.equal(running.length, 8);
  idleShare = 0;
  for (let count = 0; count < 6; count++) await endOne();
  assert.equal(running.length, 3, 'parts that end are replaced only below the usual number');
  while (running.length > 0) await endOne();
  await done;
  assert.deepEqual(started, items);
});
