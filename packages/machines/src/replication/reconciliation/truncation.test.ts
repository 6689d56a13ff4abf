/** Where a diverging follower cuts its log, and whether it keeps a copy of what it cuts. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { DrivenFollower, FETCH } from '../testing/driven-follower.ts';
import { applyChange, confirmLog } from './state.ts';

/** The effects after `stopFetching`. */
function divergeAt(follower: DrivenFollower, endOffset: number): unknown[] {
  return follower.send({ type: 'diverged', end: { epoch: 2, endOffset } }).slice(1);
}

function restarted(): DrivenFollower {
  const follower = new DrivenFollower();
  applyChange(follower.state, { type: 'opened', endOffset: 8, isUnverified: false });
  follower.begin();
  return follower;
}

const truncated = (offset: number) => [
  ['truncated', { from: 10, to: offset }],
  { type: 'truncate', offset },
];

test('records from the high watermark on are deleted, and those below are set aside', () => {
  assert.deepEqual(divergeAt(DrivenFollower.fetching(), 4), truncated(4));
  assert.deepEqual(divergeAt(DrivenFollower.fetching(), 3), [
    'committed records set aside',
    { type: 'setAside', offset: 3, highWatermark: 4 },
  ]);
});

test('a truncation at the end of the log loses nothing, and is not reported', () => {
  assert.deepEqual(divergeAt(DrivenFollower.fetching(), 10), [{ type: 'truncate', offset: 10 }]);
});

test('a batch is removed as a whole', () => {
  const follower = DrivenFollower.fetching({ batchStartOf: () => 5 });
  assert.deepEqual(divergeAt(follower, 7), ['truncated to the start of a batch', ...truncated(5)]);
});

test('a compacted log loses its basis only if it is cut below it', () => {
  const compacted = { isCompacted: true, basisOffset: 7 };
  assert.deepEqual(divergeAt(DrivenFollower.fetching(compacted), 7), truncated(7));
  assert.deepEqual(divergeAt(DrivenFollower.fetching(compacted), 6), [
    'truncated below what its gaps rely on',
    { type: 'loseBasis', offset: 7 },
    ...truncated(6),
  ]);
  assert.deepEqual(divergeAt(DrivenFollower.fetching({ basisOffset: 7 }), 6), truncated(6));
});

test('records found at a start are set aside until a leader has committed them all', () => {
  const follower = restarted();
  confirmLog(follower.state, 7);
  assert.deepEqual(divergeAt(follower, 4), [
    'unconfirmed records set aside',
    { type: 'setAside', offset: 4, highWatermark: 4 },
  ]);
  const confirmed = restarted();
  confirmLog(confirmed.state, 8);
  assert.deepEqual(divergeAt(confirmed, 4), truncated(4));
});

test('what is fetched in place of records that were set aside is not kept again', () => {
  const follower = restarted();
  divergeAt(follower, 2);
  applyChange(follower.state, { type: 'recordsSetAside', offset: 2 });
  follower.set({ highWatermark: 2 });
  assert.deepEqual(follower.end({ type: 'done' }), [FETCH]);
  assert.deepEqual(divergeAt(follower, 3), truncated(3));
});

test('a log without epochs is cut to its high watermark, but not below its basis', () => {
  const old = { latestEpoch: -1, lastRecordEpoch: undefined };
  assert.deepEqual(new DrivenFollower(old).begin(), ['log has no epochs', ...truncated(4)]);
  assert.deepEqual(new DrivenFollower({ ...old, basisOffset: 6 }).begin().slice(1), truncated(6));
  assert.deepEqual(new DrivenFollower({ ...old, highWatermark: 10 }).begin(), [FETCH]);
});
