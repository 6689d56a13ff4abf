import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Properties, TableMetadata } from '../format/metadata.ts';
import { emptyTable, reachedBy } from '../testing/memory-lake.ts';
import { progressIn, progressOf } from './progress.ts';

function progressAt(sequence: number, more: object = {}) {
  return { ...reachedBy('sink'), version: 1, epoch: 1, sequence, timeMs: 0, ...more };
}

function storedAt(sequence: number, more: object = {}): Properties {
  return { 'odradek.progress': JSON.stringify(progressAt(sequence, more)) };
}

/** Snapshot N has the Nth summary, and the last one is the current one. */
function tableWith(
  summaries: (Properties | undefined)[],
  more: Partial<TableMetadata> = {},
): TableMetadata {
  const snapshots = summaries.map((summary, index) => ({
    'snapshot-id': index + 1,
    'parent-snapshot-id': index,
    'sequence-number': index + 1,
    'timestamp-ms': 0,
    'manifest-list': '',
    ...(summary && { summary }),
  }));
  return { ...emptyTable, snapshots, 'current-snapshot-id': snapshots.length, ...more };
}

test('a table that the sink has never written has no progress', () => {
  assert.equal(progressOf(emptyTable), undefined);
  assert.equal(progressOf(tableWith([{}], { properties: {} })), undefined);
});

test("the progress is that of the sink's newest snapshot before the current one, also after a rollback", () => {
  const table = tableWith([storedAt(1), storedAt(2), {}, undefined], { properties: storedAt(2) });
  assert.deepEqual(progressOf(table), progressAt(2));
  assert.deepEqual(progressOf({ ...table, 'current-snapshot-id': 1 }), progressAt(1));
});

test('the property stands in for expired snapshots, unless the table was rolled back before it', () => {
  const table = tableWith([{}, {}], { properties: storedAt(2) });
  assert.deepEqual(progressOf(table), progressAt(2));
  for (const id of [1, null])
    assert.throws(
      () => progressOf({ ...table, 'current-snapshot-id': id }),
      /rolled back .* remove the table's property odradek\.progress/,
    );
});

test('each mode is read, with the last records and the last truncation', () => {
  for (const mode of ['append', 'latest', 'changes']) {
    const positions = [{ next: 5, last: [4, 1000] }, { next: 0 }];
    const more = { mode, positions, truncation: { partition: 1, timeMs: 900 } };
    assert.deepEqual(progressOf(tableWith([storedAt(1, more)])), progressAt(1, more));
  }
});

test('the progress of a later release is refused', () => {
  for (const more of [{ version: 2 }, { mode: 'other' }])
    assert.throws(() => progressOf(tableWith([storedAt(1, more)])), /later release/);
});

test('the last purge is read, with or without a request to erase', () => {
  const plain = { timeMs: 900, sequence: 1, droppedCount: 2 };
  for (const purge of [plain, { ...plain, request: { id: 'r', sequence: 1 } }])
    assert.deepEqual(progressOf(tableWith([storedAt(1, { purge })])), progressAt(1, { purge }));
});

test("only the sink's own snapshots have a progress", () => {
  const { snapshots } = tableWith([storedAt(1), {}, undefined]);
  assert.deepEqual(snapshots?.map(progressIn), [progressAt(1), undefined, undefined]);
});
