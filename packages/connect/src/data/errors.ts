/** The errors by which a plugin tells the worker what to do. Any other one restarts the task. */
export { ConfigError } from '@odradek/world';

/** One record is wrong. With `errors.tolerance=all`, it is skipped. */
export class DataError extends Error {
  override readonly name = 'DataError';
}

/** Neither a retry nor a restart would help. The task fails, and stays so until it is restarted. */
export class PermanentError extends Error {
  override readonly name = 'PermanentError';
}

/** The same call may succeed later. */
export class RetriableError extends Error {
  override readonly name = 'RetriableError';
}

/** A record that is larger than its topic or the producer allows. */
export class TooLargeError extends DataError {}

/** A converter can write no record with this schema, so skipping would lose all of them. */
export class SchemaRefusedError extends DataError {
  /** What has happened, as a clause and without the advice. */
  readonly reason: string;

  constructor(reason: string, advice: string) {
    super(`${reason}. ${advice}`);
    this.reason = reason;
  }
}
