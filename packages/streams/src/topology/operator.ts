/**
 * What a node of a topology does with a record. A record goes from node to node as arguments, so that
 * it costs no object.
 */

import type { Headers } from '../records/headers.ts';
import type { CurrentRecord, Store, StoreDefinition } from '../stores/definition.ts';
import type { CachedUpdate, RecordCache } from '../stores/record-cache.ts';
import type { PutOutcome } from '../stores/table-values.ts';

export interface Operator<Key, Value> {
  /**
   * `old` is, in an update of a table, the value before it: where somebody further down has asked for
   * it, else null.
   */
  process(key: Key, value: Value, timestamp: number, headers: Headers, old: Value | null): void;
  close?(): void;
}

/** What an operator is given by the task that it belongs to. */
export interface OperatorContext<Key, Value> {
  /** The record that is being processed. Its time and headers are those that this node was given. */
  readonly current: CurrentRecord;
  /** The latest time of all records that the task has seen; -1 before the first. */
  readonly streamTimeMs: number;
  readonly wallClockMs: number;
  readonly partition: number;
  /** Whether the update at hand came late: its key has a later value in the history of its table. */
  readonly isLate: boolean;
  /** How often results are looked for that wait until their window has closed. */
  readonly emitEveryMs: number;
  /** Increasing numbers by name, which are committed with the offsets and survive a restart. */
  readonly marks: Map<string, number>;
  /** Hands a record to all nodes below this one. */
  forward(key: Key, value: Value, timestamp: number, headers: Headers, old: Value | null): void;
  /** Hands on an update of a table as its store has taken it: not at all if it was too old. */
  forwardUpdate(
    outcome: PutOutcome,
    key: Key,
    value: Value,
    timestamp: number,
    headers: Headers,
    old: Value | null,
  ): void;
  /** Hands a record to one of them. */
  forwardTo(child: string, key: Key, value: Value, timestamp: number, headers: Headers): void;
  /** Does something as if another record were being processed. */
  during(record: CurrentRecord, work: () => void): void;
  store<Kind extends Store>(definition: StoreDefinition<Kind>): Kind;
  schedule(punctuation: Punctuation): Cancellable;
  /** Undefined if the application has no record cache. */
  openCache(emit: (update: CachedUpdate) => void): RecordCache | undefined;
  /** Returns a function that schedules work for the current record. Commits wait for that work. */
  openAsync(limits: AsyncLimits): (key: unknown, work: AsyncWork) => void;
  /** Asks for a commit soon. */
  commit(): void;
  /** Counts a record that is left out: without a key, or too late. */
  drop(): void;
}

export interface AsyncLimits {
  /** The maximum number of concurrent calls in each task; 16 by default. */
  readonly concurrency: number;
  /** A call that takes longer fails; 30 seconds by default. */
  readonly timeoutMs: number;
}

/** Resolves to a function that forwards the results, which the task calls between two records. */
export type AsyncWork = (signal: AbortSignal) => Promise<() => void>;

export type OperatorSupplier<KeyIn, ValueIn, KeyOut, ValueOut> = (
  context: OperatorContext<KeyOut, ValueOut>,
) => Operator<KeyIn, ValueIn>;

/** Something to be done from time to time. */
export interface Punctuation {
  /** By the time of the stream, which goes on with its records, or by that of the clock. */
  readonly by: 'stream-time' | 'wall-clock-time';
  readonly everyMs: number;
  /** Times are counted from here; from 0, or from now for the clock, unless set. */
  readonly startMs?: number;
  readonly run: (timestamp: number) => void;
}

export interface Cancellable {
  cancel(): void;
}
