/** Operators whose function returns a promise. `task/async-calls.ts` schedules the calls. */
import { TopologyError } from '../errors.ts';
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

function awaiting<Key, Value, Result>(
  resultsOf: AsyncFunction<Key, Value, readonly Result[]>,
  { concurrency = 16, timeoutMs = 30_000 }: Partial<AsyncLimits>,
): OperatorSupplier<Key, Value, Key, Result> {
  const limits = { concurrency, timeoutMs };
  for (const [name, limit] of Object.entries(limits)) {
    if (Number.isSafeInteger(limit) && limit >= 1) continue;
    throw new TopologyError(`${name} is ${limit}; it must be an integer of at least 1`);
  }
  return (context) => {
    const call = context.openAsync(limits);
    return {
      process(key, value, timestamp, headers) {
        call(key, async (signal) => {
          const results = await resultsOf(value, key, signal);
          return () => {
            for (const result of results) context.forward(key, result, timestamp, headers, null);
          };
        });
      },
    };
  };
}
