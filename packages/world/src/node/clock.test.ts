// Runs in a process of its own, since it changes all timers of its process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { alignTimers, NodeClock } from './clock.ts';

test('aligned timers end at the next step, and so never early', async () => {
  alignTimers(20);
  const clock = new NodeClock();
  const waits = [40, 43, 51, 59].map(async (delayMs) => {
    const stepMs = Math.ceil((clock.monotonicMs() + delayMs) / 20) * 20;
    await clock.sleep(delayMs);
    assert.ok(clock.monotonicMs() >= stepMs);
  });
  await Promise.all(waits);
});
