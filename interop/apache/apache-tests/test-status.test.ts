/** What a run leaves of what was known. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { TestCase } from './test-reports.ts';
import { mergedStatuses, type Status } from './test-status.ts';

const failed: TestCase = {
  method: 'm',
  invocation: '',
  outcome: 'failed',
  reason: 'x',
  seconds: 1,
};
const passed: TestCase = { ...failed, outcome: 'passed', reason: '' };

function after(known: Status, ...cases: readonly TestCase[]): Status | undefined {
  return mergedStatuses(new Map([['m', known]]), cases).get('m');
}

test('a reason that was written by hand is kept until the method passes', () => {
  const needs: Status = { kind: 'later', reason: 'needs a second broker' };
  const never: Status = { kind: 'cannot-apply', reason: 'plug-ins' };
  for (const known of [needs, never]) {
    assert.deepEqual(after(known, failed), known);
    assert.deepEqual(after(known, passed), { kind: 'pass', reason: '' });
  }
});

test('other reasons come from the last failure', () => {
  const known: Status = { kind: 'later', reason: 'y' };
  assert.deepEqual(after(known, passed, failed), { kind: 'later', reason: 'x' });
  assert.deepEqual(after({ kind: 'pass', reason: '' }, failed), { kind: 'later', reason: 'x' });
});
