/** The errors that handlers throw and get. */
import { ClientError } from '../errors/errors.ts';

/** Thrown by a handler, it fails the job without further attempts. */
export class PermanentError extends Error {
  override readonly name = 'PermanentError';
}

/** The reason of a job's aborted signal. */
export class JobAbortedError extends ClientError {
  /** After `timeout` the attempt has failed. Otherwise the job runs again without using an attempt. */
  readonly reason: 'timeout' | 'lock-lost' | 'stopped';

  constructor(reason: JobAbortedError['reason'], message: string, cause?: unknown) {
    super(message, { cause });
    this.name = 'JobAbortedError';
    this.reason = reason;
  }
}

/** Handlers may throw anything, also values that cannot be converted to text. */
export function errorOf(thrown: unknown): Error {
  if (thrown instanceof Error) return thrown;
  try {
    const text = typeof thrown === 'object' ? JSON.stringify(thrown) : String(thrown);
    return new Error(text, { cause: thrown });
  } catch {
    return new Error('the handler threw a value that is no Error', { cause: thrown });
  }
}
