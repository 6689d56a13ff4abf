import assert from 'node:assert/strict';
import test from 'node:test';
import { WriteStalls } from './write-stalls.ts';

/** The share of a minute that is spent in writes, if one is wanted each millisecond. */
function blockedShare(writeMs: number): number {
  let [nowMs, blockedMs] = [0, 0];
  const stalls = new WriteStalls(() => nowMs);
  for (; nowMs < 60_000; nowMs += 1) {
    stalls.runUnlessStalled(() => {
      nowMs += writeMs;
      blockedMs += writeMs;
    });
  }
  return blockedMs / nowMs;
}

test('quick writes are all done at once', () => {
  assert.equal(blockedShare(1), 0.5);
});

test('a slow disk blocks the event loop for a twentieth of the time', () => {
  assert.equal(blockedShare(20), 0.05);
  assert.equal(blockedShare(200), 0.05);
});
