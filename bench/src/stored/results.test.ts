import assert from 'node:assert/strict';
import test from 'node:test';
import { Measurements, type Median } from '../measuring/measurements.ts';
import { continuesRun, currentOrigin, hasProductOf } from '../measuring/origin.ts';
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

test('a run goes on at a later time, but not with other code or on another machine', () => {
  const origin = { ...currentOrigin(), at: '2000-01-01T00:00:00Z' };
  assert.equal(continuesRun(origin), hasProductOf('HEAD'));
  assert.ok(!continuesRun({ ...origin, commit: 'ffe6ecd' }));
  assert.ok(!continuesRun({ ...origin, java: '17' }));
  assert.ok(!continuesRun({ ...origin, peers: { ...origin.peers, KafkaJS: '1.0.0' } }));
  assert.ok(!continuesRun({ ...origin, machine: { ...origin.machine, cpu: 'other' } }));
});
