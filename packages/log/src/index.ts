/** The face of the package: a partition's log, a directory of logs, and their configuration. */

export { isIntact, lastOffsetOf, leaderEpochOf, maxTimestampOf } from './batches/batch-walk.ts';
export {
  type Damage,
  DamagedLog,
  describeDamage,
  describeOffsets,
  type OffsetRange,
} from './batches/damage.ts';
export type { PartitionOffset } from './checkpoint.ts';
export type { CompactionBounds } from './compaction/bounds.ts';
export type { Compactor } from './compaction/compactor.ts';
export type {
  CompactionOptions,
  CompactionResult,
  CompactionStats,
} from './compaction/options.ts';
export type { BeginCompaction } from './compaction/task.ts';
export {
  type CleanupConfig,
  type CompressionPolicy,
  defaultLogConfig,
  type LogConfig,
  NEVER,
} from './config.ts';
export {
  type DirectoryRole,
  parseDirectoryName,
  partitionDirectoryName,
} from './directory-names.ts';
export type { EpochEnd, EpochStart } from './epochs.ts';
export { ErrorCode, type LogError, type RecordError } from './errors.ts';
export { generationOf, mixedGenerations } from './generation.ts';
export { withRightEpochs } from './integrity/own-copy.ts';
export type { Copy } from './integrity/repaired-segment.ts';
export { type StoredLog, storedLogs, verifyLog } from './integrity/verify-directory.ts';
export { Log } from './logs/log.ts';
export {
  type FoundPartition,
  type FutureLog,
  LogDirectory,
  LogDirectoryError,
  NameTakenError,
  type OpenLogOptions,
} from './logs/log-directory.ts';
export type { MetaProperties } from './meta-properties.ts';
export { type CheckpointKind, damagedCheckpoints } from './offset-checkpoints.ts';
export type {
  AppendOptions,
  AppendResult,
  LocatedRecords,
  LogOptions,
  ReadOptions,
  ReadResult,
  RecordInspector,
  TimestampOffset,
} from './options.ts';
export type { ProducerState } from './producer-state.ts';
export {
  type AppendOrigin,
  NO_GUARD,
  type ProducerRules,
  type VerificationGuard,
} from './producers.ts';
export { findRecord } from './record-search.ts';
export { countToDelete, type RetainedSegment } from './retention.ts';
export { expireSetAside, listSetAside } from './set-aside.ts';
export { keepStartSpace } from './start-space.ts';
export type { AbortedTransaction } from './transaction-index.ts';
export { WriteTimes } from './write-times.ts';
