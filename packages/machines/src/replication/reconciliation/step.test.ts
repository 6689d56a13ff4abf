import assert from 'node:assert/strict';
import test from 'node:test';
import { ModelReplica } from '../testing/model-replica.ts';
import type { Event, Result } from './events.ts';
import { applyChange, newReconciliation } from './state.ts';
import { step } from './step.ts';

/** A follower that fetches, with the offsets 0 to 2 of epoch 0. */
function fetching({ isCompacted }: { readonly isCompacted: boolean }) {
  const replica = new ModelReplica(isCompacted);
  const record = { key: 0, isTombstone: false, epoch: 0, isEmptied: false };
  for (const id of [0, 1, 2]) replica.log.append({ ...record, id, base: id, end: id + 1 });
  const state = newReconciliation();
  /** The effects without notes; of a `run`, its task. */
  const send = (event: Event) =>
    step(state, event, replica)
      .filter(({ type }) => type !== 'note')
      .map((effect) => (effect.type === 'run' ? effect.task : effect));
  const end = (result: Result) => send({ type: 'ended', taskId: state.taskId, result });
  send({ type: 'follow', continuesFill: false });
  assert.deepEqual(end({ type: 'done' }), [{ type: 'fetch', when: 'now' }]);
  return { replica, state, send, end };
}

const gaps = { type: 'compactedRecords', hasGaps: true, wasCaughtUp: false, refusals: 0 } as const;

test('a log stays as it is if the leader has its end offset after all', () => {
  const { send, end } = fetching({ isCompacted: false });
  send({ type: 'outOfRange' });
  const effects = end({ type: 'range', startOffset: 0, endOffset: 3 });
  assert.deepEqual(effects, [{ type: 'fetch', when: 'now' }]);
});

test('gaps among uncommitted records are no reason for a refill', () => {
  const { replica, send } = fetching({ isCompacted: true });
  replica.nowMs += replica.deleteRetentionMs;
  const effects = send({ ...gaps, highWatermark: 3 });
  assert.deepEqual(effects, [{ type: 'extendBasis', offset: 3, epoch: 0 }]);
});

test('a replica that has become electable during the check of its leader keeps its log', () => {
  for (const isElectable of [false, true]) {
    const { replica, send, end } = fetching({ isCompacted: true });
    replica.nowMs += replica.deleteRetentionMs;
    assert.deepEqual(send({ ...gaps, highWatermark: 9 }).at(-1), { type: 'readLeader', offset: 0 });
    replica.isElectable = isElectable;
    assert.deepEqual(end({ type: 'offset', offset: 3 }), [
      isElectable ? { type: 'fetch', when: 'now' } : { type: 'refill', cause: 'overdue' },
    ]);
  }
});

test('a compacted last batch means a refill only for a replica that is not electable', () => {
  for (const isElectable of [false, true]) {
    const { replica, state, send, end } = fetching({ isCompacted: true });
    replica.isElectable = isElectable;
    applyChange(state, { type: 'unfollowed' });
    applyChange(state, { type: 'recoveryBegan' });
    send({ type: 'follow', continuesFill: false });
    assert.deepEqual(end({ type: 'done' }), [{ type: 'compareLastBatch' }]);
    end({ type: 'compacted' });
    assert.equal(state.phase.type, isElectable ? 'fetching' : 'checkingLeader');
  }
});

test('a log without epochs keeps only committed records, also if it must be compared', () => {
  const { replica, state, send, end } = fetching({ isCompacted: false });
  replica.log.history = [];
  replica.highWatermark = 1;
  applyChange(state, { type: 'unfollowed' });
  applyChange(state, { type: 'opened', endOffset: 3, isUnverified: true });
  send({ type: 'follow', continuesFill: false });
  assert.deepEqual(end({ type: 'done' }), [{ type: 'setAside', offset: 1, highWatermark: 1 }]);
});

test('committed records that could not be set aside are set aside under the next leader', () => {
  const { replica, state, send, end } = fetching({ isCompacted: false });
  const diverged = { type: 'diverged', end: { epoch: 0, endOffset: 1 } } as const;
  const setAside = { type: 'setAside', offset: 1, highWatermark: 3 };
  replica.highWatermark = 3;
  assert.deepEqual(send(diverged).at(-1), setAside);
  // The high watermark is lowered when the truncation begins.
  replica.highWatermark = 1;
  send({ type: 'diskFailed', isShortage: true });
  applyChange(state, { type: 'unfollowed' });
  send({ type: 'follow', continuesFill: false });
  end({ type: 'done' });
  assert.deepEqual(send(diverged).at(-1), setAside);
});

test('a log that is nothing but a gap still knows what the gap relies on', () => {
  const { replica, send } = fetching({ isCompacted: true });
  const records = { ...gaps, hasGaps: false, highWatermark: 9 };
  replica.log.batches = [];
  assert.deepEqual(send(records), []);
  replica.log.restart(3);
  assert.deepEqual(send(records), [{ type: 'clearBasis' }]);
});
