import assert from 'node:assert/strict';
import { test } from 'node:test';
import { column } from '../plan/expression.ts';
import type { Plan } from '../plan/plan.ts';
import { PartitionClock } from './partition-clock.ts';

const HOUR_MS = 3_600_000;

function clockAfter(hours: readonly number[]): PartitionClock {
  const plan = { timeZone: 'UTC', graceMs: 0, relation: { op: 'values', rows: [], types: [] } };
  const clock = new PartitionClock(plan as unknown as Plan, column(0, { kind: 'timestamp' }));
  for (const hour of hours) clock.take([hour * HOUR_MS * 1000], 100 * HOUR_MS);
  return clock;
}

test('a quiet partition goes on from its last record, however many have jumped before it', () => {
  const steady = Array.from({ length: 16 }, () => 1);
  for (let count = 1; count <= 40; count++) {
    const jumps = Array.from({ length: count }, (_, index) => 2 + index);
    assert.equal(clockAfter([...steady, ...jumps]).lastTimeMs, (1 + count) * HOUR_MS);
  }
  assert.equal(clockAfter([...steady, 50, 1]).lastTimeMs, HOUR_MS);
});
