/**
 * What operators may be told besides their functions. In Java these are objects of their own: `Named`,
 * `Consumed`, `Produced`, `Grouped`, `Materialized`, `Joined`, `StreamJoined`, `Repartitioned`.
 */

import type { Serde } from '../records/serde.ts';
import type { Store, StoreDefinition } from '../stores/definition.ts';
import type { OffsetReset, StreamPartitioner, TimestampExtractor } from '../topology/nodes.ts';

export interface Named {
  /** How `describe()` and errors call the node; it has a number unless set. */
  readonly name?: string | undefined;
}

export interface ProcessorOptions extends Named {
  /** The stores that the processor uses. Those that the topology does not have yet are added. */
  readonly stores?: readonly StoreDefinition<Store>[] | undefined;
}

export interface Printed<Key, Value> extends Named {
  /** The name of the previous node by default. */
  readonly label?: string;
  readonly format?: (value: Value, key: Key) => string;
  /** `console.log` by default. */
  readonly write?: (line: string) => void;
}

/** How a topic is read. */
export interface Consumed<Key, Value> extends Named {
  readonly key: Serde<Key>;
  readonly value: Serde<Value>;
  /** The time of a record; its own timestamp unless set. */
  readonly timestamp?: TimestampExtractor<Key | null, Value | null> | undefined;
  /** `earliest` by default. */
  readonly offsetReset?: OffsetReset | undefined;
}

/** Serdes are those of the stream or table where it still has them. */
interface Serdes<Key, Value> {
  readonly key?: Serde<NonNullable<Key>> | undefined;
  readonly value?: Serde<NonNullable<Value>> | undefined;
}

/** How a topic is written. */
export interface Produced<Key, Value> extends Named, Serdes<Key, Value> {
  readonly partitioner?: StreamPartitioner<Key, Value> | undefined;
}

/** The name is that of the topic by which records come to their new keys, if they need one. */
export interface Grouped<Key, Value> extends Named, Serdes<Key, Value> {}

export interface Repartitioned<Key, Value> extends Produced<Key, Value> {
  readonly partitions?: number | undefined;
}

/** How a store is made. */
interface Stored<Key, Value> extends Named, Serdes<Key, Value> {
  /** Its name, by which it can be looked into; it has a number unless set. */
  readonly store?: string | undefined;
  /** Whether changes go to a topic, from which the store can be made anew. They do unless set. */
  readonly isLogged?: boolean | undefined;
}

/** How the store of a table is made. */
export interface Materialized<Key, Value> extends Stored<Key, Value>, WithHistory {}

export interface WithHistory {
  /**
   * How long earlier values of a key are kept, by the time of the stream: a stream is then joined with
   * the values of its own time. Records that are older are dropped. Without it, a table has its
   * last values alone.
   */
  readonly historyMs?: number | undefined;
}

export interface JoinedByForeignKey<Key, ForeignKey, Value> extends Materialized<Key, Value> {
  /** Where rows of this table are, if it was written with a partitioner of its own. */
  readonly partitioner?: StreamPartitioner<Key, null> | undefined;
  /** The same of the other table. */
  readonly otherPartitioner?: StreamPartitioner<ForeignKey | null, null> | undefined;
}

export interface MaterializedWindows<Key, Value> extends Stored<Key, Value> {
  /** How long windows are kept: their size and their grace unless set, and no less. */
  readonly retentionMs?: number | undefined;
}

export interface Joined<Key, Value, Other> extends Named, Serdes<Key, Value> {
  readonly otherValue?: Serde<NonNullable<Other>> | undefined;
}

export interface JoinedTable<Key, Value, Other> extends Joined<Key, Value, Other> {
  /**
   * How long records wait for the table to catch up, by the time of the stream. The table must have
   * a history that is as long.
   */
  readonly graceMs?: number | undefined;
}

export interface StreamJoined<Key, Value, Other> extends Joined<Key, Value, Other> {
  /** What the names of the stores begin with. */
  readonly store?: string | undefined;
}

/** Whether Java would have been given a `Materialized`: that uses up a number now and then. */
export function isMaterialized({
  store,
  key,
  value,
  isLogged,
  historyMs,
}: Materialized<unknown, unknown>): boolean {
  return [store, key, value, isLogged, historyMs].some((each) => each !== undefined);
}
