/** The ways to match that are not compared with Flink give the same results as the one that is. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isLongRun } from '@odradek/world/testing/run-length';
import { caseOf } from './cases.ts';
import { runOurs } from './twin.ts';

const COUNT = isLongRun ? 1000 : 200;

test('with the state on disk', () => {
  for (let seed = 1; seed <= COUNT; seed++) {
    const testCase = caseOf(seed);
    assert.deepEqual(
      runOurs(testCase, { options: { isOnDisk: true } }).toSorted(),
      runOurs(testCase).toSorted(),
      `seed ${seed}`,
    );
  }
});

test('with keys that are hot from their first few events on', () => {
  for (let seed = 1; seed <= COUNT; seed++) {
    const testCase = { ...caseOf(seed), skip: 'skipPastLastEvent' };
    const steps = testCase.calls.join(' ').split(/ (?=not|next|followedBy)/);
    if (steps.findLast((step) => !step.includes('optional'))?.startsWith('not')) continue;
    const expected = runOurs(testCase).filter((line) => !line.startsWith('timeout'));
    const options = { eventsMax: 1 + (seed % 5), isOnDisk: seed % 2 === 0 };
    assert.deepEqual(
      runOurs(testCase, { options, ignoresTimeouts: true }).toSorted(),
      expected.toSorted(),
      `seed ${seed}`,
    );
  }
});
