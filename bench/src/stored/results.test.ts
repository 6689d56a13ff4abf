import assert from 'node:assert/strict';
import test from 'node:test';
import { Measurements, type Median } from '../measuring/measurements.ts';
import { currentOrigin, isSameRun } from '../measuring/origin.ts';
import { mediansOf, parseResults, resultsText, withPart } from './results.ts';

function measured(name: string, ...values: number[]): readonly Median[] {
  const all = new Measurements();
  for (const value of values) all.add('odradek', { name, unit: 's', better: 'lower' }, value);
  all.add('apache', { name, unit: 's', better: 'lower' }, 9);
  return all.medians();
}

test('a part that is measured again replaces its own figures, and keeps those of the others', () => {
  const empty = { origin: currentOrigin(), figures: [] };
  const first = withPart(empty, 'start', measured('former name', 7));
  const both = withPart(first, 'raw', measured('produce', 1, 2, 6));
  const again = parseResults(resultsText(withPart(both, 'start', measured('start', 0.25))));
  assert.deepEqual(again.origin, empty.origin);
  assert.deepEqual(mediansOf(again), [...measured('produce', 1, 2, 6), ...measured('start', 0.25)]);
});

test('figures of another commit or host are not part of the same run', () => {
  const origin = currentOrigin();
  assert.ok(isSameRun(origin, { ...origin, at: '2000-01-01T00:00:00Z' }));
  assert.ok(!isSameRun(origin, { ...origin, commit: 'other' }));
  assert.ok(!isSameRun(origin, { ...origin, machine: { ...origin.machine, cpu: 'other' } }));
});
