/**
 * The interface between nodes and their task. A record is passed as separate arguments, which
 * avoids an allocation.
 */

import type { Headers } from '../records/headers.ts';
import type { ChangeListener } from '../records/round-trip.ts';
import {
  type CurrentRecord,
  type FailedRecord,
  type Store,
  type StoreDefinition,
} from '../stores/definition.ts';
import type { CachedUpdate, RecordCache } from '../stores/record-cache.ts';
import type { PutOutcome } from '../stores/table-values.ts';

export interface Operator<Key, Value> {
  /**
   * `old` is the previous value in a table update if a downstream node has requested it, and
   * otherwise null.
   */
  process(key: Key, value: Value, timestamp: number, headers: Headers, old: Value | null): void;
  close?(): void;
  /** Called before each commit. What it forwards or stores now is part of that commit. */
  flush?(): void;
  /** Time has advanced without a record. Returns the time before which it will forward nothing more. */
  advanceTime?(timeMs: number): number;
  /** Set for the child of a windowed aggregation that gets its late records instead of its results. */
  readonly takesLateRecords?: boolean;
  /** Set if it is connected to stores, but changes none. */
  readonly onlyReads?: boolean;
}

/** What a task provides to an operator. */
export interface OperatorContext<Key, Value> {
  /** The record that is being processed. Its time and headers are those that this node was given. */
  readonly current: CurrentRecord;
  /** The highest timestamp that the task has seen; initially -1. */
  readonly streamTimeMs: number;
  readonly wallClockMs: number;
  readonly partition: number;
  readonly applicationId: string;
  /**
   * Whether the current update is out of order: its versioned table has a later value for the key.
   */
  readonly isLate: boolean;
  /** How often operators that emit final results look for closed windows. */
  readonly emitEveryMs: number;
  /** Increasing numbers by name, which are committed with the offsets and survive a restart. */
  readonly marks: Map<string, number>;
  /** A mark now keeps a result from coming again, so the next commit is needed even without new input or output. */
  noteEmitted(): void;
  /**
   * For a mark that changes with each record: `read` is called at each commit. Records from the stream
   * time `heldMs` on may come again. Returns the committed mark, or -1.
   */
  keepMark(name: string, read: (heldMs: number) => number): number;
  /** Forwards a record to all children. */
  forward(key: Key, value: Value, timestamp: number, headers: Headers, old: Value | null): void;
  /** Forwards a table update according to the outcome of its `put`. An expired one is dropped. */
  forwardUpdate(
    outcome: PutOutcome,
    key: Key,
    value: Value,
    timestamp: number,
    headers: Headers,
    old: Value | null,
  ): void;
  /** Forwards a record to one child. */
  forwardTo(child: string, key: Key, value: Value, timestamp: number, headers: Headers): void;
  /** Runs a function with another record as the current one. */
  during(record: CurrentRecord, work: () => void): void;
  store<Kind extends Store>(definition: StoreDefinition<Kind>): Kind;
  schedule(punctuation: Punctuation): Cancellable;
  /** Runs a function once, between records, in the task's next turn. */
  defer(run: () => void): void;
  /** Runs functions before and after each record that a node of this task passes to the children that it has by now. */
  surround(node: string, before: (key: unknown) => void, after: () => void): void;
  readonly hasRecordCache: boolean;
  /** Undefined if the application has no record cache. */
  openCache(emit: (update: CachedUpdate) => void): RecordCache | undefined;
  /** Returns a function that schedules work for the current record. Its offset is committed only after that work. */
  openAsync(limits: AsyncLimits): (key: unknown, work: AsyncWork) => void;
  /** Whether an error handler may skip a record whose processing fails. */
  readonly maySkip: boolean;
  /** Reports an error for the current record, or for one that has waited. Throws unless it is skipped. */
  fail(error: unknown, record?: FailedRecord): void;
  /** Asks for a commit soon. */
  commit(): void;
  /** Counts the current record as dropped, and has it logged. */
  drop(reason: DropReason): void;
  /** Has a message logged, once for each node of an instance. */
  warnOnce(message: string, facts: Readonly<Record<string, string>>): void;
  /** The same for a record that came too late. It is called for each window that the record missed. */
  dropLate(timestamp: number): void;
  /** For what the operator serializes into an internal topic. */
  changeListener(topic: string): ChangeListener;
  /** Forwards to the child that takes late records. Returns whether there is one. */
  forwardLate(key: unknown, value: unknown, timestamp: number, headers: Headers): boolean;
}

/** Why a record is left out although the application did not ask for that, as it does with a filter. */
export type DropReason =
  | 'null-key'
  | 'null-value'
  | 'null-join-key'
  | 'negative-timestamp'
  | 'late'
  | 'overflow'
  | 'failed'
  | 'failed-in-restore'
  | 'superseded';

export interface AsyncLimits {
  /** The maximum number of concurrent calls in each task; 16 by default. */
  readonly concurrency: number;
  /** A call that takes longer fails; 30 seconds by default. */
  readonly timeoutMs: number;
  /** How often a call that fails or times out is repeated; 0 by default. */
  readonly retries?: number;
  /** The pause before the first repetition; 100 ms by default. It doubles each time, up to 30 seconds. */
  readonly retryDelayMs?: number;
}

/** Resolves to a function that forwards the results, which the task calls between two records. */
export type AsyncWork = (signal: AbortSignal) => Promise<() => void>;

export type OperatorSupplier<KeyIn, ValueIn, KeyOut, ValueOut> = (
  context: OperatorContext<KeyOut, ValueOut>,
) => Operator<KeyIn, ValueIn>;

/** A function that runs periodically. */
export interface Punctuation {
  /** Stream time advances with records, and with `idleTimeoutMs`. */
  readonly by: 'stream-time' | 'wall-clock-time';
  readonly everyMs: number;
  /** The origin of the intervals. By default 0 for stream time, and now for wall-clock time. */
  readonly startMs?: number;
  readonly run: (timestamp: number) => void;
}

export interface Cancellable {
  cancel(): void;
}
