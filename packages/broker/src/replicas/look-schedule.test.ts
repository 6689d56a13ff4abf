import assert from 'node:assert/strict';
import test from 'node:test';
import { LookSchedule } from './look-schedule.ts';

const MINUTE_MS = 60_000;

/** The times of the looks in a minute with a fetch every 5 ms. */
function looksOf(size: number, lagMsMax: number, offsetAt = (_nowMs: number) => 0): number[] {
  const schedule = new LookSchedule(lagMsMax);
  const fetches = Array.from({ length: MINUTE_MS / 5 }, (_, index) => 5 * index);
  return fetches.filter((nowMs) => schedule.takeLookAtAll(size, nowMs, offsetAt(nowMs)));
}

test('ten times the partitions cost no more looks at a partition, also while the metadata changes', () => {
  for (const offsetAt of [() => 0, (nowMs: number) => nowMs]) {
    const work = (size: number): number => size * looksOf(size, 30_000, offsetAt).length;
    assert.ok(work(3000) <= 1.05 * work(300));
  }
});

test('an idle follower is seen ten times within the lag that it may have', () => {
  for (const lagMsMax of [2500, 10_000, 30_000])
    assert.equal(looksOf(1_000_000, lagMsMax)[1], lagMsMax / 10);
});

test('a change of the metadata is seen at once by a small session, and soon by a large one', () => {
  const offsetAt = (nowMs: number): number => (nowMs < 10 ? 0 : 1);
  assert.deepEqual(looksOf(250, 30_000, offsetAt).slice(0, 3), [0, 10, 260]);
  assert.deepEqual(looksOf(1_000_000, 30_000, offsetAt).slice(0, 3), [0, 690, 3690]);
});
