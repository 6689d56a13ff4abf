/** The options, arguments and answers of a log. */

import type { DiskFile } from '@odradek/world';
import type { LogConfig } from './config.ts';
import type { LogError } from './errors.ts';
import type { AppendOrigin, ProducerRules, VerificationGuard } from './producers.ts';
import type { Segment } from './segment.ts';
import type { WriteTimes } from './write-times.ts';

export interface LogOptions {
  /** The partition's own directory, such as `data/orders-0`. It is created when it is missing. */
  readonly directory: string;
  readonly topic: string;
  readonly partition: number;
  /** In Kafka's base64 form. Without it, no `partition.metadata` is written. */
  readonly topicId?: string;
  readonly config: LogConfig;
  /** Everything below was synced before the last stop. */
  readonly recoveryPoint: number;
  /** The log start offset in the checkpoint. */
  readonly logStartOffset: number;
  /** Everything below has been compacted; −1, or nothing, when that is not known. */
  readonly cleanedOffset?: number;
  /** The last process stopped in order: no segment needs to be scanned. */
  readonly cleanShutdown: boolean;
  /** The broker's epoch at that stop. */
  readonly cleanBrokerEpoch?: number;
  /** Everything below was committed before the last stop. Only replicas have it. */
  readonly highWatermark?: number;
  /** No other replica can fill an emptied folder, so its records count as missing. */
  readonly isOnlyReplica?: boolean;
  /** The partition's current one: nothing else shows a damaged epoch in the last batch. */
  readonly leaderEpoch?: number;
  /** Damage that is no torn write makes opening throw `DamagedLog`, where it would cut the log. */
  readonly mustBeWhole?: boolean;
  /** Read at each use, since settings may change. */
  readonly producerRules?: ProducerRules;
  readonly writeTimes?: WriteTimes;
}

export const defaultProducerRules: ProducerRules = {
  producerIdExpirationMs: 24 * 60 * 60 * 1000,
  verifyTransactions: true,
};

/** The current offsets of a log. Its parts share this object. */
export interface LogBounds {
  /** The first offset that may be read. */
  start: number;
  /** The offset that the next record gets. */
  end: number;
  /** The first offset in remote storage, if records before `start` are there. */
  remoteStart?: number | undefined;
}

export interface AppendOptions {
  readonly origin: AppendOrigin;
  /** Written into the batch; with `replication`, the epoch of the leader that was fetched from. */
  readonly leaderEpoch: number;
  /** From `startTransactionVerification`. */
  readonly guard?: VerificationGuard | undefined;
  /** A further check of a client's batch. */
  readonly inspector?: RecordInspector | undefined;
  /** The version of the transaction that a marker ends: from 2 on, each has a new epoch. */
  readonly transactionVersion?: number;
}

export interface RecordInspector {
  /** Gets well-formed, decompressed records, and sets `refusal`. */
  inspect(records: Buffer, start: number, end: number): void;
  readonly refusal: LogError | undefined;
}

export interface AppendResult extends Partial<LogError> {
  readonly errorCode: number;
  /** −1 when nothing was appended. */
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** −1 unless the log sets timestamps; of a duplicate, the timestamp that the log has. */
  readonly logAppendTimeMs: number;
  readonly logStartOffset: number;
  /** The batch was there already: nothing was appended, and the offsets are the old ones. */
  readonly duplicate: boolean;
}

export interface ReadOptions {
  readonly bytesMax: number;
  /** Records below may be read: the high watermark or the last stable offset. */
  readonly upTo: number;
  /** Whether to read the first batch even if it is larger than `bytesMax`. */
  readonly minOneBatch: boolean;
  /** Checks the checksums of batches that were written or checked lately, too. */
  readonly checksAll?: boolean;
}

/** Where the records are. `size` is 0 with an error code, or if there is nothing to read. */
export interface LocatedRecords {
  readonly errorCode: number;
  /** Only there when `size` is not 0. */
  readonly file: DiskFile | undefined;
  readonly position: number;
  /** Bytes to read. The last batch may be cut; `trim` removes it. */
  readonly size: number;
  readonly bytesMax: number;
  readonly upTo: number;
  readonly segment: Segment | undefined;
  readonly minOneBatch: boolean;
  readonly generation: number;
  /** The offset behind the batch before `position`; −1 if the first header was checked already. */
  readonly nextOffset: number;
  /** The checksums need no check. */
  readonly isTrusted: boolean;
  /** Set by `trim` when the first batch is larger than what was read: its size. */
  firstBatchSize: number;
  /** Set by `trim` when there is no valid batch at the position: the disk has damaged it. */
  isDamaged: boolean;
}

/** The result of a synchronous read. */
export interface ReadResult {
  readonly errorCode: number;
  readonly records: Buffer;
}

export interface TimestampOffset {
  readonly timestamp: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}
