/** Operators whose function returns a promise. `task/async-calls.ts` schedules the calls. */

import { shown, TopologyError } from '../errors.ts';
import { copyOf } from '../records/copy.ts';
import type { AsyncLimits, OperatorSupplier } from '../topology/operator.ts';

/** `signal` is aborted after the timeout, and when the task is closed without a commit. */
export type AsyncFunction<Key, Value, Result> = (
  value: Value,
  key: Key,
  signal: AbortSignal,
) => Result | PromiseLike<Result>;

export function mappedAsync<Key, Value, Result>(
  mapper: AsyncFunction<Key, Value, Result>,
  options: Partial<AsyncLimits> = {},
): OperatorSupplier<Key, Value, Key, Result> {
  return awaiting(async (value, key, signal) => [await mapper(value, key, signal)], options);
}

export function filteredAsync<Key, Value>(
  predicate: AsyncFunction<Key, Value, boolean>,
  options: Partial<AsyncLimits> = {},
): OperatorSupplier<Key, Value, Key, Value> {
  return awaiting(
    async (value, key, signal) => ((await predicate(value, key, signal)) ? [value] : []),
    options,
  );
}

export function consumedAsync<Key, Value>(
  action: AsyncFunction<Key, Value, unknown>,
  options: Partial<AsyncLimits> = {},
): OperatorSupplier<Key, Value, Key, never> {
  return awaiting(async (value, key, signal) => {
    await action(value, key, signal);
    return [];
  }, options);
}

function awaiting<Key, Value, Result>(
  resultsOf: AsyncFunction<Key, Value, readonly Result[]>,
  { concurrency = 16, timeoutMs = 30_000, retries = 0, retryDelayMs = 100 }: Partial<AsyncLimits>,
): OperatorSupplier<Key, Value, Key, Result> {
  const limits = { concurrency, timeoutMs, retries, retryDelayMs };
  for (const [name, limit] of Object.entries(limits)) {
    const least = name.startsWith('retr') ? 0 : 1;
    if (Number.isSafeInteger(limit) && limit >= least) continue;
    throw new TopologyError(
      `${name} is ${shown(limit)}; it must be an integer of at least ${least}`,
    );
  }
  return (context) => {
    const call = context.openAsync(limits);
    return {
      process(key, value, timestamp, headers) {
        call(key, async (signal) => {
          // A failed attempt may have changed the value in place.
          const results = await resultsOf(retries > 0 ? copyOf(value) : value, key, signal);
          return () => {
            for (const result of results) context.forward(key, result, timestamp, headers, null);
          };
        });
      },
    };
  };
}
