/**
 * The configuration of a log: plain numbers, in Kafka's units, with Kafka's defaults. It may be
 * replaced while the log is open: the next append uses it.
 *
 * Spec: Kafka's topic configuration, named in brackets below.
 */

/** How `compression.type` names what a batch is stored with; `producer` keeps it as it came. */
export type CompressionPolicy = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** What decides which records a log may drop. */
export type CleanupConfig = Pick<
  LogConfig,
  'cleanupDelete' | 'cleanupCompact' | 'retentionMs' | 'retentionBytes'
>;

export interface LogConfig {
  /** A new segment begins before one would exceed this [segment.bytes]. */
  readonly segmentBytes: number;
  /** A new segment begins when the first record is older than this [segment.ms]. */
  readonly segmentMs: number;
  /** `segmentMs` is shorter by up to this much, at random, for each segment [segment.jitter.ms]. */
  readonly segmentJitterMs: number;
  /** Bytes between two entries of an index [index.interval.bytes]. */
  readonly indexIntervalBytes: number;
  /** A new segment begins when an index has this size [segment.index.bytes]. */
  readonly segmentIndexBytes: number;
  /** Segments whose newest record is older are deleted; −1 keeps them [retention.ms]. */
  readonly retentionMs: number;
  /**
   * The oldest segments are deleted while the rest is this large; −1 keeps them [retention.bytes].
   */
  readonly retentionBytes: number;
  /** The largest batch that a client may append [max.message.bytes]. */
  readonly maxMessageBytes: number;
  /** The largest record in a client's compressed batch [max.decompressed.message.bytes]. */
  readonly decompressedRecordBytesMax: number;
  readonly timestampType: 'CreateTime' | 'LogAppendTime';
  /** How far before now a record's timestamp may lie [message.timestamp.before.max.ms]. */
  readonly timestampBeforeMaxMs: number;
  /** How far after now it may lie [message.timestamp.after.max.ms]. */
  readonly timestampAfterMaxMs: number;
  readonly compressionType: CompressionPolicy;
  readonly gzipLevel: number;
  readonly lz4Level: number;
  readonly zstdLevel: number;
  /** cleanup.policy names `delete`. */
  readonly cleanupDelete: boolean;
  /** cleanup.policy names `compact`: records must have keys. */
  readonly cleanupCompact: boolean;
  /** A log is compacted when more than this share of it is new [min.cleanable.dirty.ratio]. */
  readonly minCleanableDirtyRatio: number;
  /** A record stays for at least this long [min.compaction.lag.ms]. */
  readonly minCompactionLagMs: number;
  /** A record is compacted at the latest when it is this old [max.compaction.lag.ms]. */
  readonly maxCompactionLagMs: number;
  /** A tombstone stays for this long once it is all that is left [delete.retention.ms]. */
  readonly deleteRetentionMs: number;
  /** Syncs after this many records, before they are acknowledged [flush.messages]. */
  readonly flushMessages: number;
  /** Syncs records after this long at the latest [flush.ms]. */
  readonly flushMs: number;
  /**
   * Deleted files are only renamed at first, and removed after this long [file.delete.delay.ms].
   */
  readonly fileDeleteDelayMs: number;
  /** Fill the file of a new segment with zeros up to `segmentBytes` [preallocate]. */
  readonly preallocate: boolean;
}

/** 2⁵³ − 1 stands for Kafka's 2⁶³ − 1, "never". */
export const NEVER: number = Number.MAX_SAFE_INTEGER;

export const defaultLogConfig: LogConfig = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: 7 * 24 * 60 * 60 * 1000,
  segmentJitterMs: 0,
  indexIntervalBytes: 4096,
  segmentIndexBytes: 10 * 1024 * 1024,
  retentionMs: 7 * 24 * 60 * 60 * 1000,
  retentionBytes: -1,
  maxMessageBytes: 1024 * 1024 + 12,
  decompressedRecordBytesMax: 2_147_483_639,
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: NEVER,
  timestampAfterMaxMs: 60 * 60 * 1000,
  compressionType: 'producer',
  gzipLevel: -1,
  lz4Level: 9,
  zstdLevel: 3,
  cleanupDelete: true,
  cleanupCompact: false,
  minCleanableDirtyRatio: 0.5,
  minCompactionLagMs: 0,
  maxCompactionLagMs: NEVER,
  deleteRetentionMs: 24 * 60 * 60 * 1000,
  flushMessages: NEVER,
  flushMs: NEVER,
  fileDeleteDelayMs: 60_000,
  preallocate: false,
};
