/** How an expression is refused when a view is created, and how it fails for a row. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { EvaluationError } from '../values/value.ts';

/** DuckDB may have a result for this value, so `TRY` and `TRY_CAST` must not turn it into null. */
export class UnsupportedValue extends EvaluationError {
  constructor(what: string) {
    super(`A continuous query cannot compute ${what}.`);
  }
}

export function refusal(what: string, advice = ''): SqlError {
  const message = `${what} is not supported in a continuous query. ${advice}`;
  return new SqlError(sqlStates.notSupported, message.trim());
}

export function fail(message: string): never {
  throw new EvaluationError(message);
}

export function unsupported(what: string): never {
  throw new UnsupportedValue(what);
}
