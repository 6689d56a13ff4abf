/** The checks that `step.ts` makes before a follower fetches. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ASK_AGAIN, DrivenFollower, emptyAt, FETCH } from '../testing/driven-follower.ts';
import type { ReplicaView } from './view.ts';

const PAUSED = { type: 'paused' } as const;
const UNANSWERED = { type: 'unanswered' } as const;
/** Its gaps rely on two records that it lacks. */
const SHORT = { isCompacted: true, basis: { offset: 12, epoch: 0 } };
const READ_LEADER = ['leader is checked', { type: 'readLeader', offset: 0 }];

const refilled = (cause: string) => ['refilled', { type: 'refill', cause }];

suite('the comparison of the last batch', () => {
  const lastEpoch = { lastRecordEpoch: { epoch: 2, startOffset: 6 } };
  const truncated = (offset: number) => [
    ['truncated', { from: 10, to: offset }],
    { type: 'truncate', offset },
  ];

  test('passes if the batch is the same, or if no record is left', () => {
    const passed = ['last batch is the same', FETCH];
    assert.deepEqual(DrivenFollower.comparing().end({ type: 'same' }), passed);
    assert.deepEqual(DrivenFollower.comparing(emptyAt(0)).end({ type: 'different' }), passed);
  });

  test('removes the last epoch if the batch differs, and compares again', () => {
    const follower = DrivenFollower.comparing(lastEpoch);
    assert.deepEqual(follower.end({ type: 'different' }), ['last batch differs', ...truncated(6)]);
    assert.deepEqual(follower.end({ type: 'done' }), [{ type: 'compareLastBatch' }]);
  });

  test('truncates where the leader says that the epochs diverge', () => {
    const end = { epoch: 2, endOffset: 8 };
    assert.deepEqual(DrivenFollower.comparing().end({ type: 'diverged', end }), [
      'last batch diverges by its epoch',
      ...truncated(8),
    ]);
  });

  test('removes an epoch that is out of range only if it is newer than the leader', () => {
    const outOfRange = (leaderEpoch: number) =>
      DrivenFollower.comparing({ ...lastEpoch, leaderEpoch }).end({ type: 'outOfRange' });
    const lacks = 'last batch is in an epoch that the leader lacks';
    assert.deepEqual(outOfRange(1), [lacks, ...truncated(6)]);
    assert.deepEqual(outOfRange(2), ['last batch is before the start of the leader', FETCH]);
  });

  test('starts after the remote records if the batch is among them', () => {
    const remote = { endOffset: 30 };
    assert.deepEqual(DrivenFollower.comparing().end({ type: 'moved', remote }), [
      'last batch is in remote storage',
      { type: 'startAfterRemote', remote },
    ]);
  });

  test('trusts a compacted batch of an electable replica, and refills another', () => {
    assert.deepEqual(DrivenFollower.comparing({ electable: 'yes' }).end({ type: 'compacted' }), [
      'last batch is compacted, and the replica electable',
      FETCH,
    ]);
    for (const [view, cause] of [
      [{ isCompacted: true }, 'incomparable'],
      [SHORT, 'basisLost'],
    ] as const) {
      const follower = DrivenFollower.comparing(view);
      const effects = follower.end({ type: 'compacted' });
      assert.deepEqual(effects, ['last batch is compacted', ...READ_LEADER]);
      assert.deepEqual(follower.end({ type: 'offset', offset: 10 }), refilled(cause));
    }
  });

  test('is repeated without a response, and while the metadata cannot decide', () => {
    const follower = DrivenFollower.comparing({ electable: 'unknown' });
    for (const result of [UNANSWERED, { type: 'compacted' } as const]) {
      assert.deepEqual(follower.end(result), ['comparison is repeated', ASK_AGAIN]);
      assert.deepEqual(follower.end(PAUSED), [{ type: 'compareLastBatch' }]);
    }
  });
});

suite('the check of the gaps', () => {
  const ASK = [{ type: 'askEpochEnd', epoch: 0 }];
  const LACKS = 'leader lacks what the gaps rely on';

  function asking(view: Partial<ReplicaView> = {}): DrivenFollower {
    const follower = new DrivenFollower({ ...SHORT, ...view });
    assert.deepEqual(follower.begin(), ASK);
    return follower;
  }

  test('concerns only a compacted log that has offsets and ends before its basis', () => {
    for (const view of [{ isCompacted: false }, { endOffset: 12 }, emptyAt(0)]) {
      assert.deepEqual(new DrivenFollower({ ...SHORT, ...view }).begin(), [FETCH]);
    }
  });

  test('passes if the epoch of the basis reaches it on the leader, and refills if not', () => {
    const passed = asking().end({ type: 'offset', offset: 12 });
    assert.deepEqual(passed, ['leader has what the gaps rely on', FETCH]);
    const follower = asking();
    assert.deepEqual(follower.end({ type: 'offset', offset: 11 }), [LACKS, ...READ_LEADER]);
    assert.deepEqual(follower.end({ type: 'offset', offset: 10 }), refilled('basisLost'));
  });

  test('fails without a question if the epoch of the basis is lost', () => {
    const basis = { offset: 12, epoch: -1 };
    assert.deepEqual(new DrivenFollower({ ...SHORT, basis }).begin(), [LACKS, ...READ_LEADER]);
  });

  test('is repeated without a response', () => {
    const follower = asking();
    assert.deepEqual(follower.end(UNANSWERED), [ASK_AGAIN]);
    assert.deepEqual(follower.end(PAUSED), ASK);
  });

  test('is repeated while the replica is electable, with a warning after eight refusals', () => {
    const follower = asking({ electable: 'yes' });
    for (let refusals = 0; refusals < 10; refusals++) {
      const note = refusals === 8 ? 'refill has waited long' : 'refill waits';
      assert.deepEqual(follower.end({ type: 'offset', offset: -1 }), [LACKS, note, ASK_AGAIN]);
      assert.deepEqual(follower.end(PAUSED), ASK);
    }
  });
});

suite('the check of the start', () => {
  const ASK = [{ type: 'askStart', isUrgent: true }];

  function asking(view: Partial<ReplicaView> = {}): DrivenFollower {
    const follower = new DrivenFollower({ ...emptyAt(5), ...view });
    assert.deepEqual(follower.begin(), ASK);
    return follower;
  }

  test('concerns a log whose records are deleted, even if bytes or a gap are left', () => {
    for (const left of [{}, { isEmpty: false }, { endOffset: 7, highWatermark: 7 }]) {
      assert.deepEqual(new DrivenFollower({ ...emptyAt(5), ...left }).begin(), ASK);
    }
  });

  test('does not concern a new log, a tiered or electable one, or one with records', () => {
    for (const view of [
      emptyAt(0),
      { ...emptyAt(5), hasRemotePart: true },
      { ...emptyAt(5), electable: 'yes' as const },
      { logStartOffset: 3, localStartOffset: 3 },
    ]) {
      assert.deepEqual(new DrivenFollower(view).begin(), [FETCH]);
    }
  });

  test('passes if the leader has deleted as much', () => {
    assert.deepEqual(asking().end({ type: 'offset', offset: 5 }), [FETCH]);
  });

  test('moves the log back to an earlier start of the leader, and does not ask again', () => {
    const follower = asking();
    assert.deepEqual(follower.end({ type: 'offset', offset: 4 }), [
      ['deleted offsets are copied again', { from: 5, to: 4 }],
      { type: 'restart', offset: 4, leaderStart: 4 },
    ]);
    follower.set(emptyAt(4));
    assert.deepEqual(follower.end({ type: 'done' }), [FETCH]);
  });

  test('is repeated without a response, and while the replica may be electable', () => {
    assert.deepEqual(asking().end(UNANSWERED), [ASK_AGAIN]);
    const follower = asking({ electable: 'unknown' });
    assert.deepEqual(follower.end({ type: 'offset', offset: 4 }), [ASK_AGAIN]);
    assert.deepEqual(follower.end(PAUSED), ASK);
  });
});

test('a replica that will be the only copy syncs its log before its first fetch', () => {
  const follower = new DrivenFollower({ mustSyncFirst: true });
  const effects = follower.begin();
  assert.deepEqual(effects, ['syncs before it fetches', { type: 'sync', isCaughtUp: false }]);
  assert.deepEqual(follower.end({ type: 'done' }), [FETCH]);
});
