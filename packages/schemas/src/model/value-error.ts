/** A value or a payload that does not match its schema. */
import { exceededLimit } from './limits.ts';

const PLACE_LENGTH_MAX = 200;

export class ValueError extends Error {
  readonly #reason: string;
  #place = '';

  constructor(reason: string) {
    super(reason);
    this.name = 'ValueError';
    this.#reason = reason;
  }

  /** Prepends a field or an index while the stack unwinds, so that valid values track no path. */
  static within(step: string | number, error: unknown): unknown {
    if (!(error instanceof ValueError)) return error;
    const prefix = typeof step === 'number' ? `[${step}]` : `.${step}`;
    error.#place = `${prefix}${error.#place}`.slice(0, PLACE_LENGTH_MAX);
    error.message = `${error.#place.replace(/^\./, '')}: ${error.#reason}`;
    return error;
  }
}

/** What `checkPayload` returns for an error. Throws errors that are not the payload's fault. */
export function payloadFault(error: unknown): string {
  if (error instanceof ValueError) return error.message;
  return `the record cannot be checked: ${exceededLimit(error)}`;
}
