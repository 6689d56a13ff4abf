/** The errors by which a plugin tells the worker what to do. Any other one fails the task. */

/** One record is wrong. With `errors.tolerance=all`, it is skipped. */
export class DataError extends Error {
  override readonly name = 'DataError';
}

/** The same call may succeed later. */
export class RetriableError extends Error {
  override readonly name = 'RetriableError';
}

/** A restart does not help: somebody has to change the configuration. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}
