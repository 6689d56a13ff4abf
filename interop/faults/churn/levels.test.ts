import assert from 'node:assert/strict';
import test from 'node:test';
import { levelsOf } from './levels.ts';

function isLevel(bytesAt: (minute: number) => number, figure = 'heapBytes'): boolean {
  const samples = Array.from({ length: 120 }, (_, minute) => ({
    atMs: minute,
    source: 'main',
    figures: { [figure]: 30e6 + bytesAt(minute) },
  }));
  const [level] = levelsOf(samples, 0, 120);
  return level!.later <= level!.allowed;
}

test('a heap may grow in the first hour and have peaks, but not go on growing', () => {
  assert.ok(isLevel((minute) => 1e6 * Math.min(minute, 65)));
  assert.ok(isLevel((minute) => (minute > 115 ? 50e6 : 0)));
  assert.ok(!isLevel((minute) => 30_000 * minute));
});

test('a heap may take one step, but a step does not hide steady growth', () => {
  const step = (minute: number) => (minute > 85 ? 2e6 : 0);
  assert.ok(isLevel(step));
  assert.ok(!isLevel((minute) => step(minute) + 30_000 * minute));
});

test('a topic may grow between its cleanings, but not go on growing', () => {
  assert.ok(isLevel((minute) => 5e6 * (minute % 30), 'topicBytes'));
  assert.ok(!isLevel((minute) => 5e6 * minute, 'topicBytes'));
});
