import assert from 'node:assert/strict';
import test from 'node:test';
import {
  completed,
  emptied,
  newTransaction,
  PRODUCER_EPOCH_MAX,
  prepared,
  withPartitions,
} from './transaction.ts';

const empty = { ...newTransaction(7, 1000, 0), producerEpoch: 0 };
const open = withPartitions(empty, new Map([['orders', [0]]]), 2, 0);
const commit = { outcome: 'commit', clientVersion: 2, nextProducerId: -1, isEmpty: false } as const;

test('steps that would break atomicity fail an assertion', () => {
  const committing = prepared(open, commit, 0);
  assert.throws(
    () => prepared(committing, { ...commit, outcome: 'abort' }, 0),
    /PrepareCommit, PrepareAbort/,
  );
  assert.throws(() => withPartitions(committing, open.partitions, 2, 0), /PrepareCommit, Ongoing/);
  assert.throws(() => completed(open, 0), /Ongoing, CompleteAbort/);
  assert.throws(() => emptied(open, empty, 0), /Ongoing, Empty/);
  assert.throws(() => prepared(empty, commit, 0), /Empty, PrepareCommit/);
});

test('a new producer never gets the last epoch', () => {
  assert.throws(
    () => emptied(empty, { ...empty, producerEpoch: PRODUCER_EPOCH_MAX }, 0),
    /can be fenced/,
  );
});

test('only a transaction of version 2 moves to the next producer id that its entry names', () => {
  for (const clientVersion of [0, 1, 2] as const) {
    const committing = prepared(open, { ...commit, clientVersion, nextProducerId: 8 }, 0);
    assert.equal(completed(committing, 0).producerId, clientVersion === 2 ? 8 : 7);
  }
});
