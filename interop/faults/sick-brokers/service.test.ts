import assert from 'node:assert/strict';
import test from 'node:test';
import { EVERY_MS, type Journey, servedSinceMs } from './service.ts';

const times = { usualMs: 10, sinceMs: 0, nowMs: 20_000 };

function partition(latencyAt: (dueMs: number) => number, untilMs = times.nowMs): Journey[] {
  return Array.from({ length: untilMs / EVERY_MS }, (_, index) => {
    const dueMs = index * EVERY_MS;
    const readMs = dueMs + latencyAt(dueMs);
    const written = { partition: 0, dueMs, acknowledgedMs: dueMs + 5 };
    return readMs > times.nowMs ? written : { ...written, readMs };
  });
}

test('single late records are no disturbance', () => {
  assert.equal(servedSinceMs([partition((ms) => (ms % 2000 === 0 ? 500 : 10))], times), 0);
});

test('the last disturbance of any partition counts, also if it begins late', () => {
  const early = partition((ms) => (ms < 3000 ? 250 : 10));
  const late = partition((ms) => (ms >= 9000 && ms < 12_000 ? 250 : 10));
  assert.equal(servedSinceMs([early, late], times), 12_000);
});

test('a client that does not read, or does not send, is not served', () => {
  assert.equal(servedSinceMs([partition(() => Infinity)], times), times.nowMs);
  assert.equal(servedSinceMs([partition(() => 10, 5000)], times), times.nowMs);
});
