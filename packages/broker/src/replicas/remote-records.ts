/** How a replica reaches its records in remote storage. `tier/` implements it, where there is a store. */
import type {
  AbortedTransaction,
  ReadOptions,
  RetainedSegment,
  TimestampOffset,
} from '@odradek/log';
import { errorCode } from '@odradek/wire/errors';

export interface RemoteRead {
  readonly errorCode: number;
  readonly records: Buffer;
  /** Goes back to the pool when the records have been sent. */
  readonly buffer: Buffer | undefined;
  /** The aborted transactions that touch the records. */
  readonly aborted: readonly AbortedTransaction[];
}

/** The promises reject with a `StoreError`. */
export interface RemoteRecords {
  /** Whether `read` would return records. If not, they are loaded, and the replica's listeners are told. */
  isAtHand(offset: number): boolean;
  /** Never waits: records that are still being loaded are left for the next call. */
  read(offset: number, options: ReadOptions): RemoteRead;
  /** The first record below the local log with this timestamp or a later one. */
  offsetForTimestamp(timestamp: number): Promise<TimestampOffset | undefined>;
  /** Of the records below the local log; −1 if there are none. */
  maxTimestamp(): Promise<number>;
  /** The offset after the last uploaded record; −1 if there is none. */
  tieredEndOffset(): Promise<number>;
  /** The same without waiting; −1 also while it is not known. */
  readonly knownEndOffset: number;
  /** The segments below the local log; undefined while they are not known. */
  retained(): readonly RetainedSegment[] | undefined;
}

export function withoutRecords(code: number): RemoteRead {
  return { errorCode: code, records: Buffer.alloc(0), buffer: undefined, aborted: [] };
}

/** For a broker that has no store. */
export const unreachable: RemoteRead = withoutRecords(errorCode.KAFKA_STORAGE_ERROR);
