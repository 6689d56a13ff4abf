/** What `step.ts` does with a response to a fetch that cannot simply be appended. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { DrivenFollower, emptyAt, FETCH, STOP } from '../testing/driven-follower.ts';
import type { ReplicaView } from './view.ts';

const outside = (from: number, to: number) => ['outside of the range of the leader', { from, to }];

suite('a fetch offset that is out of range', () => {
  function realigning(view: Partial<ReplicaView> = {}): DrivenFollower {
    const follower = DrivenFollower.fetching(view);
    assert.deepEqual(follower.send({ type: 'outOfRange' }), [STOP, { type: 'askRange' }]);
    return follower;
  }

  test('truncates a log that is longer than the leader’s', () => {
    assert.deepEqual(realigning().end({ type: 'range', startOffset: 0, endOffset: 7 }), [
      outside(10, 7),
      ['truncated', { from: 10, to: 7 }],
      { type: 'truncate', offset: 7 },
    ]);
  });

  test('restarts a log that ends before the leader’s, which is usual only for a new one', () => {
    const range = { type: 'range', startOffset: 20, endOffset: 30 } as const;
    const restart = { type: 'restart', offset: 20, leaderStart: 20 };
    assert.deepEqual(realigning().end(range), [outside(10, 20), restart]);
    assert.deepEqual(realigning(emptyAt(10)).end(range), [outside(10, 20), restart]);
    assert.deepEqual(realigning(emptyAt(0)).end(range), [
      ['new replica starts with the leader', { from: 0, to: 20 }],
      restart,
    ]);
  });

  test('is fetched again: at once if it is in range after all, later if that is unknown', () => {
    const range = { type: 'range', startOffset: 0, endOffset: 10 } as const;
    assert.deepEqual(realigning().end(range), ['within the range of the leader after all', FETCH]);
    assert.deepEqual(realigning().end({ type: 'unanswered' }), [
      'range of the leader is unknown',
      { type: 'fetch', when: 'afterBackoff' },
    ]);
  });
});

test('a log restarts at a batch that overlaps the leader’s start, and keeps the response', () => {
  const overlaps = { type: 'batchOverlaps', baseOffset: 8, leaderStart: 10 } as const;
  const restart = { type: 'restart', offset: 8, leaderStart: 10 };
  assert.deepEqual(DrivenFollower.fetching().send(overlaps), [outside(10, 8), restart]);
  const follower = DrivenFollower.fetching(emptyAt(10));
  assert.deepEqual(follower.send(overlaps), ['starts within a batch', restart]);
  assert.deepEqual(follower.end({ type: 'done' }), []);
  assert.equal(follower.state.phase.type, 'fetching');
});

test('a log starts after the records that are only in remote storage', () => {
  const remote = { endOffset: 30 };
  assert.deepEqual(DrivenFollower.fetching().send({ type: 'moved', remote }), [
    STOP,
    ['starts after remote records', { from: 10, to: 30 }],
    { type: 'startAfterRemote', remote },
  ]);
});

test('a replica that will be the only copy syncs its log when it has caught up', () => {
  const follower = DrivenFollower.fetching({ mustSyncFirst: true });
  assert.deepEqual(follower.send({ type: 'caughtUp' }), [
    STOP,
    'syncs after catching up',
    { type: 'sync', isCaughtUp: true },
  ]);
  assert.deepEqual(follower.end({ type: 'done' }), [FETCH]);
});

suite('a follower with a full disk', () => {
  const FULL = { hasRoom: false, hasRoomAgain: false };
  const REPORT = { type: 'reportFull' };
  const PAUSE = { type: 'pause', ms: 1000 };

  function askingForStart(): DrivenFollower {
    const follower = DrivenFollower.fetching(FULL);
    assert.deepEqual(follower.send({ type: 'noRoom' }), [STOP, 'waits for room', REPORT, PAUSE]);
    const effects = follower.end({ type: 'paused' });
    assert.deepEqual(effects, [REPORT, { type: 'askStart', isUrgent: false }]);
    return follower;
  }

  test('does not begin to fetch, and makes its checks again when there is room', () => {
    const follower = new DrivenFollower(FULL);
    assert.deepEqual(follower.begin(), ['waits for room', REPORT, PAUSE]);
    follower.set({ hasRoom: true, hasRoomAgain: true });
    assert.deepEqual(follower.end({ type: 'paused' }), ['has room again', { type: 'settle' }]);
  });

  test('deletes what its leader has deleted, up to its own high watermark', () => {
    for (const [leaderStart, offset] of [
      [3, 3],
      [9, 4],
    ] as const) {
      assert.deepEqual(askingForStart().end({ type: 'offset', offset: leaderStart }), [
        'deletes with the leader while it waits for room',
        { type: 'deleteBefore', offset },
        PAUSE,
      ]);
    }
  });

  test('deletes all its records once its leader has, also those above its high watermark', () => {
    assert.deepEqual(askingForStart().end({ type: 'offset', offset: 10 }), [
      'deletes with the leader while it waits for room',
      { type: 'restart', offset: 10, leaderStart: 10 },
    ]);
    const confirmed = askingForStart();
    confirmed.set({ highWatermark: 10, logStartOffset: 10 });
    assert.deepEqual(confirmed.end({ type: 'offset', offset: 10 }), [PAUSE]);
  });

  test('deletes nothing if its leader has not, or does not respond', () => {
    assert.deepEqual(askingForStart().end({ type: 'offset', offset: 0 }), [PAUSE]);
    assert.deepEqual(askingForStart().end({ type: 'unanswered' }), [PAUSE]);
  });

  test('realigns when its leader has deleted more than it has', () => {
    assert.deepEqual(askingForStart().end({ type: 'offset', offset: 11 }), [{ type: 'askRange' }]);
  });
});
