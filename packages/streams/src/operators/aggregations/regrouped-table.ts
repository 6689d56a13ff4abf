/**
 * A regrouped table: an update is subtracted from its old group and added to its new one. Both go
 * through a repartition topic, as one record if the group is the same.
 */

import { type Content, readVarint, varintSize, writeVarint } from '@odradek/wire/records';
import { contentBytes } from '../../records/bytes.ts';
import { isObject } from '../../records/copy.ts';
import type { Headers } from '../../records/headers.ts';
import { wrapping } from '../../records/preparable.ts';
import { immediate, isAbsent, shown } from '../../records/results.ts';
import { type Serde, serdeOf } from '../../records/serde.ts';
import type { TableValues } from '../../stores/table-values.ts';
import type { Operator, OperatorContext, OperatorSupplier } from '../../topology/operator.ts';
import { forNewRow, forOldRow } from '../tables/skipped-rows.ts';
import type { TableSource } from '../tables/table.ts';
import type { StoredTable } from '../tables/table-store.ts';

/** An update in the repartition topic. At least one of the two values is present. */
interface Change<Value> {
  readonly value: Value | null;
  readonly old: Value | null;
}

/** Java's format (`ChangedSerializer`): the last byte says which values are present. */
const ONLY_OLD = 0;
const ONLY_NEW = 1;
const BOTH = 2;

export function changeSerde<Value>(given: Serde<Value>): Serde<Change<Value>> {
  const value = serdeOf(given);
  return {
    ...wrapping(value),
    serialize: (change, where) => {
      const now = change.value === null ? null : value.serialize(change.value, where);
      const old = change.old === null ? null : value.serialize(change.old, where);
      if (!(now instanceof Promise || old instanceof Promise)) return encodeChange(now, old);
      return Promise.all([now, old]).then((ready) => encodeChange(...ready));
    },
    deserialize: (bytes, where, record) => {
      const parts = decodeChange(bytes);
      const now = parts.value && value.deserialize(parts.value, where, record);
      const old = parts.old && value.deserialize(parts.old, where, record);
      if (!(now instanceof Promise || old instanceof Promise)) return { value: now, old };
      return Promise.all([now, old]).then((ready) => ({ value: ready[0], old: ready[1] }));
    },
  };
}

function encodeChange(value: Content | null, old: Content | null): Buffer {
  if (value === null) return Buffer.concat([contentBytes(old ?? ''), Buffer.of(ONLY_OLD)]);
  const written = contentBytes(value);
  if (old === null) return Buffer.concat([written, Buffer.of(ONLY_NEW)]);
  const size = Buffer.alloc(varintSize(written.length));
  writeVarint(size, 0, written.length);
  return Buffer.concat([size, written, contentBytes(old), Buffer.of(BOTH)]);
}

function decodeChange(bytes: Buffer): Change<Buffer> {
  const end = bytes.length - 1;
  switch (bytes[end]) {
    case ONLY_OLD:
      return { value: null, old: bytes.subarray(0, end) };
    case ONLY_NEW:
      return { value: bytes.subarray(0, end), old: null };
    case BOTH: {
      const cursor = { at: 0 };
      const size = readVarint(bytes, cursor, end);
      const middle = cursor.at + size;
      return { value: bytes.subarray(cursor.at, middle), old: bytes.subarray(middle, end) };
    }
    default:
      throw new RangeError(`the last byte of a change is ${bytes[end]}; 0, 1 and 2 are known`);
  }
}

type Selector<Key, Value, NewKey, NewValue> = (
  value: Value,
  key: Key,
) => readonly [NewKey | null, NewValue | null];

const NO_GROUP = [null, null] as const;

export function regrouped<Key, Value, NewKey, NewValue>(
  table: TableSource<Key, Value>,
  selector: Selector<Key, Value, NewKey, NewValue>,
  isSame: (a: NewKey, b: NewKey) => boolean,
): OperatorSupplier<Key, Value | null, NewKey, Change<NewValue>> {
  const select = (value: Value, key: Key): ReturnType<typeof selector> => {
    const pair = immediate(selector(value, key));
    if (Array.isArray(pair)) return pair;
    throw new TypeError(`the function returned ${shown(pair)}; it must return [key, value]`);
  };
  return (context) => ({
    process(key, value, timestamp, headers, before) {
      if (table.historyMs !== undefined && context.isLate) return context.drop('superseded');
      const [oldKey, old] =
        (before === null ? null : forOldRow(context, select, before, key)) ?? NO_GROUP;
      const selected = value === null ? null : forNewRow(context, select, value, key);
      const [newKey, now] = selected ?? NO_GROUP;
      const hasOld = !isAbsent(oldKey) && !isAbsent(old);
      const hasNew = !isAbsent(newKey) && !isAbsent(now);
      if (selected !== null && !hasNew) context.drop(isAbsent(newKey) ? 'null-key' : 'null-value');
      if (hasOld && hasNew && isSame(oldKey, newKey)) {
        context.forward(oldKey, { value: now, old }, timestamp, headers, null);
        return;
      }
      if (hasOld) context.forward(oldKey, { value: null, old }, timestamp, headers, null);
      if (hasNew) context.forward(newKey, { value: now, old: null }, timestamp, headers, null);
    },
  });
}

/** An aggregation that can also subtract values. */
export interface TableAggregation<Key, Value, Aggregate> {
  initial(): Aggregate | null;
  add(aggregate: Aggregate | null, value: Value, key: Key): Aggregate | null;
  remove(aggregate: Aggregate, value: Value, key: Key): Aggregate | null;
}

export function aggregatedTable<Key, Value, Aggregate>(
  table: StoredTable<Key, Aggregate>,
  aggregation: TableAggregation<Key, Value, Aggregate>,
): OperatorSupplier<Key, Change<Value>, Key, Aggregate | null> {
  return (context) => new Aggregating(table, aggregation, context);
}

class Aggregating<Key, Value, Aggregate> implements Operator<Key, Change<Value>> {
  readonly #context: OperatorContext<Key, Aggregate | null>;
  readonly #store: TableValues<Key, Aggregate>;
  readonly #aggregation: TableAggregation<Key, Value, Aggregate>;
  readonly #sendsOldValues: boolean;

  constructor(
    table: StoredTable<Key, Aggregate>,
    aggregation: TableAggregation<Key, Value, Aggregate>,
    context: OperatorContext<Key, Aggregate | null>,
  ) {
    this.#context = context;
    this.#store = context.store(table.store);
    this.#store.useCache?.(context, table);
    this.#aggregation = aggregation;
    this.#sendsOldValues = table.sendsOldValues;
  }

  process(key: Key, { value, old }: Change<Value>, timestamp: number, headers: Headers): void {
    const store = this.#store;
    const before = store.get(key);
    const time = before === null ? timestamp : Math.max(timestamp, store.foundTimestamp);
    let known = this.#sendsOldValues ? before : null;
    // The aggregator may change its aggregate in place.
    if (isObject(known)) known = store.get(key);
    let aggregate = before;
    if (old !== null && before !== null) aggregate = this.#aggregation.remove(before, old, key);
    if (value !== null) {
      aggregate = this.#aggregation.add(aggregate ?? this.#aggregation.initial(), value, key);
    }
    // As in Java, an unversioned store logs a deletion with the timestamp of its record.
    const putAt = aggregate === null && !store.hasHistory ? timestamp : time;
    const outcome = store.put(key, aggregate, putAt, headers);

    this.#context.forwardUpdate(outcome, key, aggregate, time, headers, known);
  }
}
