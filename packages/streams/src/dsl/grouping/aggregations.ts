/** Expresses `count`, `reduce` and `aggregate` in one form, for all kinds of windows. */
import type { SessionAggregation } from '../../operators/aggregations/session-aggregate.ts';

/** Null removes the key. */
export type Reducer<Value> = (sum: Value, value: Value) => Value | null;

export function counting<Key, Value>(): SessionAggregation<Key, Value, number> {
  return {
    initial: () => 0,
    add: (sum) => (sum ?? 0) + 1,
    merge: (first, second) => (first ?? 0) + second,
  };
}

/** The first value is the initial aggregate. */
export function reducing<Key, Value>(
  reducer: Reducer<Value>,
): SessionAggregation<Key, Value, NonNullable<Value>> {
  const join = (sum: NonNullable<Value> | null, value: Value): NonNullable<Value> | null =>
    (sum === null ? value : reducer(sum, value)) ?? null;
  return { initial: () => null, add: join, merge: join };
}

export function aggregating<Key, Value, Aggregate>(
  initializer: () => Aggregate,
  aggregator: (aggregate: Aggregate, value: Value, key: Key) => Aggregate | null,
  merger?: (first: Aggregate, second: Aggregate, key: Key) => Aggregate,
): SessionAggregation<Key, Value, Aggregate> {
  return {
    initial: initializer,
    add: (aggregate, value, key) => aggregator(aggregate ?? initializer(), value, key),
    merge: (first, second, key) => merger?.(first ?? initializer(), second, key) ?? second,
  };
}
