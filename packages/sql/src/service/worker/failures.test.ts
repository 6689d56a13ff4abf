import assert from 'node:assert/strict';
import test from 'node:test';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { viewProblemOf } from '../../model/view-problems.ts';
import { badRecordError } from '../../views/runtime/rejection.ts';
import { findingOf } from './failures.ts';

test('failures with the same message have the codes of their causes', () => {
  const message = 'the same words';
  const place = { topic: 'orders', partition: 0, offset: 7 };
  const bad = { reason: 'bad', message } as const;
  const cases = [
    [
      badRecordError({ ...bad, ...place }, 'price'),
      'failed',
      'view.value-misfit',
      { ...place, column: 'price' },
    ],
    [badRecordError({ ...bad, ...place }), 'failed', 'view.bad-record', place],
    [badRecordError(bad), 'failed', 'view.bad-row', undefined],
    [new SqlError(sqlStates.limitExceeded, message), 'failed', 'view.failed', undefined],
    [new Error(message), 'retrying', 'view.interrupted', undefined],
  ] as const;
  for (const [error, ...expected] of cases) {
    const { type, code, details } = findingOf(error);
    assert.deepEqual([type, code, details], expected);
  }
});

test('a stored problem of another release is still a problem', () => {
  for (const code of [undefined, 'view.of-later-times'])
    assert.equal(viewProblemOf({ code }).code, 'view.unclassified');
});
