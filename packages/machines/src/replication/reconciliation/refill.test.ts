/** When a follower may continue a compacted log, and what it checks before it gives it up. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ASK_AGAIN, DrivenFollower, emptyAt, STOP, VIEW } from '../testing/driven-follower.ts';
import type { CompactedRecords, Result } from './events.ts';
import type { ReplicaView } from './view.ts';

const GAPS: CompactedRecords = {
  type: 'compactedRecords',
  hasGaps: true,
  highWatermark: 20,
  wasCaughtUp: false,
  refusals: 0,
};
const EXTEND = { type: 'extendBasis', offset: 20, epoch: 3 };
const BACK_OFF = { type: 'backOff' };
const REFILL = [
  'may have missed deletions',
  STOP,
  'leader is checked',
  { type: 'readLeader', offset: 0 },
];

function overdue(view: Partial<ReplicaView> = {}): DrivenFollower {
  return DrivenFollower.fetching({ isCompacted: true, isOverdue: true, ...view });
}

suite('records with gaps', () => {
  test('are appended by a replica that was in sync recently, and move its basis', () => {
    assert.deepEqual(overdue({ isOverdue: false }).send(GAPS), [EXTEND]);
  });

  test('wait until the metadata can tell when the replica was last in sync', () => {
    const follower = overdue({ isMetadataCurrent: false });
    assert.deepEqual(follower.send(GAPS), ['gaps wait for the metadata', BACK_OFF]);
  });

  test('make an overdue replica refill, as records without gaps do not', () => {
    const follower = overdue();
    assert.deepEqual(follower.send({ ...GAPS, hasGaps: false }), []);
    assert.deepEqual(follower.send(GAPS), REFILL);
  });

  test('are refused by an overdue replica that may be electable, which warns once', () => {
    for (const electable of ['yes', 'unknown'] as const) {
      const follower = overdue({ electable });
      for (const refusals of [7, 8, 9]) {
        const note = refusals === 8 ? 'refill has waited long' : 'refill waits';
        const effects = follower.send({ ...GAPS, refusals });
        assert.deepEqual(effects, ['may have missed deletions', note, BACK_OFF]);
      }
    }
  });

  test('are harmless above the high watermark only if the replica is known to be complete', () => {
    const appended = ['gaps are among uncommitted records', EXTEND];
    assert.deepEqual(overdue({ endOffset: 20, electable: 'yes' }).send(GAPS), appended);
    assert.deepEqual(overdue({ endOffset: 20, latestEpoch: 3 }).send(GAPS), appended);
    assert.deepEqual(overdue({ endOffset: 20 }).send(GAPS), REFILL);
    assert.deepEqual(overdue({ endOffset: 19, latestEpoch: 3 }).send(GAPS), REFILL);
  });
});

suite('a log that is filled from empty', () => {
  function filling(): DrivenFollower {
    const follower = overdue(emptyAt(0));
    assert.deepEqual(follower.send(GAPS), [{ type: 'clearBasis' }, EXTEND]);
    follower.set({ ...VIEW, isCompacted: true, isOverdue: true });
    return follower;
  }

  test('takes gaps until it has caught up', () => {
    const follower = filling();
    assert.deepEqual(follower.send(GAPS), [EXTEND]);
    assert.deepEqual(follower.send({ ...GAPS, wasCaughtUp: true }), REFILL);
  });

  test('takes gaps only from the leader that it began with', () => {
    const follower = filling();
    follower.begin({ continuesFill: true });
    assert.deepEqual(follower.send(GAPS), [EXTEND]);
    follower.begin({ continuesFill: false });
    assert.deepEqual(follower.send(GAPS), REFILL);
  });

  test('warns once when that has taken as long as tombstones are kept', () => {
    const follower = filling();
    follower.set({ nowMs: VIEW.nowMs + 999 });
    assert.deepEqual(follower.send(GAPS), [EXTEND]);
    follower.set({ nowMs: VIEW.nowMs + 1000 });
    assert.deepEqual(follower.send(GAPS), [['fill is slow', { deleteRetentionMs: 1000 }], EXTEND]);
    assert.deepEqual(follower.send(GAPS), [EXTEND]);
  });

  test('does not warn before it has a record, even if tombstones are not kept at all', () => {
    const follower = overdue({ ...emptyAt(0), deleteRetentionMs: 0 });
    assert.deepEqual(follower.send(GAPS), [{ type: 'clearBasis' }, EXTEND]);
  });
});

suite('the check of the leader before a refill', () => {
  const damaged: Result = { type: 'damaged', error: 'bad checksum' };
  const unanswered: Result = { type: 'unanswered' };

  function checking(): DrivenFollower {
    const follower = overdue();
    follower.send(GAPS);
    return follower;
  }

  /** The notes of so many failed reads. */
  function fail(follower: DrivenFollower, result: Result, count: number): unknown[] {
    return Array.from({ length: count }).flatMap(() => {
      const effects = follower.end(result);
      assert.deepEqual(effects.at(-1), ASK_AGAIN);
      follower.end({ type: 'paused' });
      return effects.slice(0, -1);
    });
  }

  test('reads all offsets of the follower, and repeats a read that has failed', () => {
    const follower = checking();
    const readOn = [{ type: 'readLeader', offset: 9 }];
    assert.deepEqual(follower.end({ type: 'offset', offset: 9 }), readOn);
    assert.deepEqual(follower.end(damaged), ['leader is damaged', ASK_AGAIN]);
    assert.deepEqual(follower.end({ type: 'paused' }), readOn);
    const last = follower.end({ type: 'offset', offset: 10 });
    assert.deepEqual(last, ['refilled', { type: 'refill', cause: 'overdue' }]);
  });

  test('warns at the 25th failure in a row of one kind', () => {
    const follower = checking();
    assert.deepEqual(fail(follower, unanswered, 24), []);
    assert.deepEqual(fail(follower, unanswered, 1), [['leader stays unreadable', { offset: 0 }]]);
    assert.deepEqual(fail(follower, unanswered, 1), []);
    assert.deepEqual(new Set(fail(follower, damaged, 24)), new Set(['leader is damaged']));
    assert.deepEqual(fail(follower, damaged, 1), [
      'leader is damaged',
      ['leader stays damaged', { offset: 0, error: 'bad checksum' }],
    ]);
  });

  test('is given up if the replica may have become electable', () => {
    const follower = checking();
    follower.set({ electable: 'unknown' });
    const [note] = follower.end({ type: 'offset', offset: 10 });
    assert.equal(note, 'electable again before the refill');
  });

  test('fails an assertion if a read does not advance', () => {
    assert.throws(() => checking().end({ type: 'offset', offset: 0 }), /advances/);
  });
});
