/** What a follower remembers across leaders and roles, and which events it accepts when. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { DrivenFollower, emptyAt, FETCH, STOP } from '../testing/driven-follower.ts';
import { applyChange } from './state.ts';

const COMPARE = { type: 'compareLastBatch' };

test('after a recovery, a log with records is compared with the next leader only', () => {
  const follower = new DrivenFollower();
  applyChange(follower.state, { type: 'recoveryBegan' });
  assert.deepEqual(follower.begin(), ['log is compared after a recovery', COMPARE]);
  follower.end({ type: 'same' });
  assert.deepEqual(follower.begin(), [FETCH]);

  const empty = new DrivenFollower(emptyAt(0));
  applyChange(empty.state, { type: 'recoveryBegan' });
  assert.deepEqual(empty.begin(), [FETCH]);
});

test('a log is compared if it has records of an epoch that the metadata has not reached', () => {
  const ahead = new DrivenFollower({ leaderEpoch: 1 });
  assert.deepEqual(ahead.begin(), ['log is ahead of the metadata', COMPARE]);
  assert.deepEqual(new DrivenFollower({ leaderEpoch: 2 }).begin(), [FETCH]);
  assert.deepEqual(new DrivenFollower({ ...emptyAt(0), leaderEpoch: 0 }).begin(), [FETCH]);
});

test('a log that has led needs no comparison, unless it led in the name of the last process', () => {
  for (const isRegistered of [true, false]) {
    const follower = new DrivenFollower();
    applyChange(follower.state, { type: 'opened', endOffset: 10, isUnverified: true });
    applyChange(follower.state, { type: 'recoveryBegan' });
    applyChange(follower.state, { type: 'leads', isRegistered });
    assert.deepEqual(follower.begin(), [isRegistered ? FETCH : COMPARE]);
    assert.equal(follower.state.unconfirmedEndOffset, 10);
  }
});

test('the result of a task for an earlier leader is ignored', () => {
  const follower = DrivenFollower.comparing();
  const late = { type: 'ended', taskId: follower.state.taskId, result: { type: 'same' } } as const;
  applyChange(follower.state, { type: 'unfollowed' });
  assert.deepEqual(follower.send(late), ['stale result ignored']);
  follower.begin();
  assert.deepEqual(follower.send(late), ['stale result ignored']);
});

test('a follower begins again after a shortage, and not after another failure of its disk', () => {
  const follower = DrivenFollower.fetching();
  const shortage = follower.send({ type: 'diskFailed', isShortage: true });
  assert.deepEqual(shortage, [{ type: 'pause', ms: 10_000 }]);
  const retry = follower.end({ type: 'paused' });
  assert.deepEqual(retry, ['tries again after a shortage', STOP, { type: 'settle' }]);
  assert.deepEqual(follower.send({ type: 'diskFailed', isShortage: false }), []);
  assert.equal(follower.state.phase.type, 'failed');
});

test('an event that cannot happen in a phase fails an assertion', () => {
  const idle = new DrivenFollower();
  assert.throws(() => idle.send({ type: 'diskFailed', isShortage: true }), /only a follower/);
  assert.throws(() => idle.send({ type: 'outOfRange' }), /only a fetching replica/);
  assert.throws(() => idle.end({ type: 'done' }), /no task is under way \(idle, done\)/);

  const follower = DrivenFollower.fetching();
  const opened = { type: 'opened', endOffset: 0, isUnverified: false } as const;
  const leads = { type: 'leads', isRegistered: true } as const;
  assert.throws(() => follower.send({ type: 'follow', continuesFill: false }), /one leader/);
  assert.throws(() => follower.end({ type: 'done' }), /no task is under way/);
  assert.throws(() => applyChange(follower.state, opened), /opened before it follows/);
  assert.throws(() => applyChange(follower.state, leads), /does not follow/);
});

test('the result of another kind of task fails an assertion', () => {
  assert.throws(() => DrivenFollower.comparing().end({ type: 'done' }), /that of a comparison/);
  const asking = new DrivenFollower(emptyAt(5));
  asking.begin();
  assert.throws(() => asking.end({ type: 'same' }), /is an offset/);
});
