import assert from 'node:assert/strict';
import test from 'node:test';
import { BrokerError, ClientError } from '@odradek/client/any-world';
import { errorCode } from '@odradek/wire';
import { InfrastructureError, ProcessingError } from '../errors.ts';
import { recoverableCause } from './recoverable.ts';

const place = { node: 'sink' };
const missing = new BrokerError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, 'finding a topic');
const fenced = new BrokerError(errorCode.PRODUCER_FENCED, 'committing');
const late = new ClientError('no response', { isRetriable: true });

/** The forms in which the failure of a request reaches the main loop. */
function formsOf(cause: Error): Error[] {
  const ofOutput = new InfrastructureError('cannot write', cause);
  return [cause, ofOutput, new ProcessingError(place, ofOutput)];
}

test('the same failure is recoverable or final, wherever in the runtime it happened', () => {
  const cases = [
    { cause: late, before: true, after: true },
    { cause: fenced, before: true, after: true },
    { cause: missing, before: false, after: true },
    { cause: new TypeError('not of a client'), before: false, after: false },
  ];
  for (const { cause, before, after } of cases) {
    for (const error of formsOf(cause)) {
      const recovers = (isAfterTakeover: boolean): boolean =>
        recoverableCause(error, { isAfterTakeover }) === cause;
      assert.deepEqual([recovers(false), recovers(true)], [before, after], error.message);
    }
  }
});

test("what the application's own function throws is final, also after a takeover", () => {
  const error = new ProcessingError(place, late);
  assert.equal(recoverableCause(error, { isAfterTakeover: true }), undefined);
});
