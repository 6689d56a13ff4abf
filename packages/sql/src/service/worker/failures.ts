/** Tells the failures that would come again with the same record from those that may pass. */
import { Misfit } from '@odradek/records';
import { SqlError, type SqlState, sqlStates } from '../../model/sql-error.ts';
import { type KnownCause, ViewFailure } from '../../model/view-problems.ts';
import { EvaluationError } from '../../views/values/value.ts';
import type { Finding } from './checks.ts';

const lastingStates: readonly SqlState[] = [
  sqlStates.badRecord,
  sqlStates.dataException,
  sqlStates.notSupported,
  sqlStates.limitExceeded,
];
const MESSAGE_LENGTH_MAX = 2000;

export function findingOf(error: unknown): Finding {
  const message = error instanceof Error ? error.message : String(error);
  return {
    type: isLasting(error) ? 'failed' : 'retrying',
    message: message.slice(0, MESSAGE_LENGTH_MAX),
    ...causeOf(error),
  };
}

function causeOf(error: unknown): KnownCause {
  if (error instanceof ViewFailure) return error.problem;
  return { code: isLasting(error) ? 'view.failed' : 'view.interrupted' };
}

function isLasting(error: unknown): boolean {
  if (error instanceof SqlError) return lastingStates.includes(error.code);
  if (error instanceof EvaluationError || error instanceof Misfit) return true;
  return error instanceof Error && isLasting(error.cause);
}
