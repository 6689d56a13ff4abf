/**
 * Bounds on work. Schemas and records come from strangers and are handled in the broker's process,
 * and a few lines of schema can describe an exponential amount of work.
 */
import { type Incompatibility, wholeSchemaFault } from './incompatibility.ts';
import { SchemaError } from './schema-error.ts';

/** How deeply the values in a record may be nested. */
export const VALUE_DEPTH_MAX = 500;

/** A namespace is repeated in the full name of each of its types. */
export const NAME_LENGTH_MAX = 1000;

const SCHEMA_STEPS_MAX = 1_000_000;

export class LimitError extends RangeError {}

/** Counts the steps of one task. */
export class Budget {
  readonly #stepsMax: number;
  #steps = 0;

  constructor(stepsMax: number = SCHEMA_STEPS_MAX) {
    this.#stepsMax = stepsMax;
  }

  spend(steps = 1): void {
    this.#steps += steps;
    if (this.#steps > this.#stepsMax) {
      throw new LimitError(`it takes more than ${this.#stepsMax} steps`);
    }
  }
}

/** The limit that an error reports. Throws any other error again. */
export function exceededLimit(error: unknown): string {
  if (error instanceof LimitError) return error.message;
  // A chain of references can exhaust the stack although each of its types is shallow.
  if (error instanceof RangeError) return 'it is too large or nested too deeply';
  throw error;
}

/** Runs a task on a schema, and reports an exceeded limit as a `SchemaError`. */
export function withinLimits<Result>(task: () => Result): Result {
  try {
    return task();
  } catch (error) {
    throw new SchemaError('', `the schema is too complex: ${exceededLimit(error)}`);
  }
}

/** Schemas that cannot be compared within the limits count as incompatible. */
export function compareWithinLimits(
  compare: () => readonly Incompatibility[],
): readonly Incompatibility[] {
  try {
    return compare();
  } catch (error) {
    const message = `the comparison was stopped: ${exceededLimit(error)}`;
    const advice = 'Simplify the schema, or set the compatibility level to NONE.';
    return [wholeSchemaFault('TOO_COMPLEX', message, advice)];
  }
}
