/** When a leader takes a follower for caught up (KIP-16). */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FollowerState } from './follower-state.ts';

type Fetch = readonly [nowMs: number, fetchOffset: number, leaderEndOffset: number];

/** A follower that was in sync when the leader epoch began, at time 10. */
function after(...fetches: readonly Fetch[]): FollowerState {
  const follower = new FollowerState(2);
  follower.reset({ isInSync: true, nowMs: 10 });
  for (const [nowMs, fetchOffset, leaderEndOffset] of fetches) {
    follower.fetched({ nowMs, fetchOffset, leaderEndOffset, logStartOffset: 0, brokerEpoch: 20 });
  }
  return follower;
}

test('a first fetch that is behind leaves a follower the time that it had', () => {
  assert.equal(after([20, 0, 5]).lastCaughtUpMs, 10);
});

test('a follower was caught up at its last fetch only if it has reached the end of then', () => {
  assert.equal(after([20, 0, 5], [30, 5, 9]).lastCaughtUpMs, 20);
  assert.equal(after([20, 0, 5], [30, 4, 9]).lastCaughtUpMs, 10);
  assert.equal(after([20, 0, 5], [30, 4, 9], [40, 8, 12]).lastCaughtUpMs, 10);
});

test('a follower that has all records stays caught up without fetching', () => {
  const follower = after([20, 5, 5]);
  assert.equal(follower.isCaughtUp(5, 9000, 100), true);
  assert.equal(follower.isCaughtUp(6, 9000, 100), false);
});
