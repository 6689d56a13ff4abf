import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  keptMsOf,
  type PartitionLag,
  type TableReport,
  tableConditionOf,
  tableReportOf,
  tableReportText,
} from './table-report.ts';

const MINUTE = 60_000;
const NOW = 1000 * MINUTE;
const behind = { start: 0, offset: 90, end: 100 };

/** The times are minutes ago. The interval allows three and a half. */
function conditionOf(
  ago: { complete?: number; progress: number; kept?: number },
  ...partitions: PartitionLag[]
) {
  const report: TableReport = {
    table: 'topics.orders',
    intervalMs: MINUTE,
    progressMs: NOW - ago.progress * MINUTE,
    completeMs: ago.complete === undefined ? undefined : NOW - ago.complete * MINUTE,
  };
  return tableConditionOf(report, { partitions, keptMs: (ago.kept ?? Infinity) * MINUTE }, NOW);
}

test('a table that lacks nothing is current, however old its report is', () => {
  const whole = { start: 0, offset: 5, end: 5 };
  const emptied = { start: 9, offset: 9, end: 9 };
  assert.deepEqual(conditionOf({ progress: 500, kept: 1 }, whole, emptied), {
    state: 'current',
    lagRecords: 0,
    lagMs: 0,
    isRetentionNear: false,
  });
});

test('a table that is behind is judged by its last progress', () => {
  const stateOf = (complete: number, progress: number) =>
    conditionOf({ complete, progress }, behind).state;
  assert.equal(stateOf(3.5, 500), 'current');
  assert.equal(stateOf(3.6, 3.5), 'catching-up');
  assert.equal(stateOf(3.6, 3.6), 'stalled');
});

test('the lag counts records that were deleted first, and its time is unknown at first', () => {
  assert.deepEqual(conditionOf({ progress: 0, kept: 1 }, behind, { start: 5, offset: 0, end: 7 }), {
    state: 'catching-up',
    lagRecords: 17,
    lagMs: undefined,
    isRetentionNear: false,
  });
  assert.equal(conditionOf({ complete: -1, progress: -1 }, behind).lagMs, 0);
});

test('retention is near after half of its time, or close to the start of the log', () => {
  const isNear = (...args: Parameters<typeof conditionOf>) => conditionOf(...args).isRetentionNear;
  assert.equal(isNear({ complete: 30, progress: 0, kept: 60 }, behind), false);
  assert.equal(isNear({ complete: 31, progress: 0, kept: 60 }, behind), true);
  assert.equal(isNear({ progress: 31, kept: 60 }, behind), true);
  const stalled = { complete: 9, progress: 9 };
  assert.equal(isNear(stalled, { start: 10, offset: 15, end: 200 }), true);
  assert.equal(isNear(stalled, { start: 10, offset: 50, end: 200 }), false);
  assert.equal(isNear(stalled, { start: 0, offset: 0, end: 200 }), false);
});

test('a topic keeps all records for the shortest time that its policy has', () => {
  const keptMs = (policy: string, retention: string) => {
    const settings = new Map([
      ['cleanup.policy', policy],
      ['retention.ms', retention],
      ['delete.retention.ms', '7'],
    ]);
    return keptMsOf((name) => settings.get(name));
  };
  assert.equal(keptMs('delete', '9'), 9);
  assert.equal(keptMs('delete', '-1'), Infinity);
  assert.equal(keptMs('compact', '5'), 7);
  assert.equal(keptMs('compact,delete', '5'), 5);
});

test('only the metadata of a sink is a report', () => {
  const report = { table: 'a.b', progressMs: 1, intervalMs: 2 };
  assert.deepEqual(tableReportOf(tableReportText(report)), report);
  for (const other of [null, '', 'iceberg:', 'iceberg:null', 'iceberg:{"table":"a.b"}'])
    assert.equal(tableReportOf(other), undefined);
});
