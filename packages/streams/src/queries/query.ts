/** Interactive queries as values, and their results. Spec: KIP-796, KIP-960, KIP-968. */
import type { KeyRange } from '../stores/key-range.ts';

/** How far input has been processed: for each partition, the offset of the next record. */
export type Position = readonly {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}[];

/** Both ends are included; an end that is left out is open. */
interface TimeRange {
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
}

type Selection<Key> =
  /** The value of a key. `asOfMs` needs a versioned store. */
  | { readonly type: 'key'; readonly key: Key; readonly asOfMs?: number | undefined }
  | ({ readonly type: 'range' } & KeyRange<Key>)
  /** The windows that start in the range, or the sessions that overlap it; of one key, or of all. */
  | ({ readonly type: 'windows' | 'sessions'; readonly key?: Key | undefined } & TimeRange)
  /** The values that a key had during the range. */
  | ({ readonly type: 'versions'; readonly key: Key } & TimeRange);

export type Query<Key = unknown> = Selection<Key> & {
  readonly store: string;
  /** The maximum number of rows; 1,000 by default. */
  readonly limit?: number | undefined;
  /** The query fails unless the store has processed its input at least this far. */
  readonly bound?: Position | undefined;
  /** The query fails unless these are here. By default it reads those that are. */
  readonly partitions?: readonly number[] | undefined;
  /** Also reads standby copies, which may be behind. */
  readonly allowsStandby?: boolean | undefined;
};

export interface QueryRow<Key = unknown, Value = unknown> {
  readonly key: Key;
  readonly value: Value;
  /** Absent for sessions and for stores without timestamps. */
  readonly timestamp?: number;
  /** Of a window or a session. */
  readonly startMs?: number;
  /** Of a session, or when a version was replaced. */
  readonly endMs?: number;
}

export interface QueryResult<Key = unknown, Value = unknown> {
  /** Ordered by the bytes of their keys, then by time. */
  readonly rows: readonly QueryRow<Key, Value>[];
  /** There are more rows than `limit`. */
  readonly isTruncated: boolean;
  /** The partitions that were read. */
  readonly partitions: readonly number[];
  /** As the `bound` of a later query, it rules out an older result. */
  readonly position: Position;
}

export class QueryError extends Error {
  /** After `unavailable` and `behind`, the same query may succeed later. */
  readonly reason: 'invalid' | 'unavailable' | 'behind';

  constructor(reason: QueryError['reason'], message: string) {
    super(message);
    this.name = 'QueryError';
    this.reason = reason;
  }
}
