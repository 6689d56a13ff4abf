/** Reads stored batches of any format, and builds those that a copy of a log needs. */
import {
  BatchBuilder,
  batchBaseOffset,
  batchCompression,
  batchLastOffset,
  batchMagic,
  batchMaxTimestamp,
  batchPositions,
  batchSize,
  batchTimestampType,
  Compression,
  CURRENT_MAGIC,
  emptyBatch,
  isBatchCrcValid,
  isKnownCompression,
  isLegacyCrcValid,
  NO_LEADER_EPOCH,
  NO_PRODUCER,
  NO_TIMESTAMP,
  type RecordView,
  readRecords,
  TimestampType,
} from '../records/index.ts';

/** Offsets within a batch and within a segment have 31 bits. */
export const BATCH_OFFSETS_MAX = 2 ** 30;

export function* batchesIn(records: Buffer): Generator<Buffer, void> {
  for (const at of batchPositions(records)) yield records.subarray(at, at + batchSize(records, at));
}

export function isLegacy(batch: Buffer): boolean {
  return batchMagic(batch, 0) !== CURRENT_MAGIC;
}

export function isIntact(batch: Buffer): boolean {
  return isLegacy(batch) ? isLegacyCrcValid(batch, 0) : isBatchCrcValid(batch, 0);
}

export function endOffsetOf(batch: Buffer): number {
  // Before format 2, a batch begins with the offset of its last record.
  return (isLegacy(batch) ? batchBaseOffset(batch, 0) : batchLastOffset(batch, 0)) + 1;
}

/** A batch of format 2 with some of the records, or undefined if none is left. */
export function filtered(
  batch: Buffer,
  isKept: (record: RecordView) => boolean,
  baseOffset?: number,
): Buffer | undefined {
  const codec = isLegacy(batch) ? Compression.none : batchCompression(batch, 0);
  const isAppendTime =
    !isLegacy(batch) && batchTimestampType(batch, 0) === TimestampType.logAppendTime;
  let builder: BatchBuilder | undefined;
  for (const record of readRecords(batch)) {
    if (!isKept(record)) continue;
    const { offset, timestamp, key, value, headers } = record;
    builder ??= new BatchBuilder({
      baseOffset: baseOffset ?? offset,
      compression: isKnownCompression(codec) ? codec : Compression.none,
      logAppendTimeMs: isAppendTime ? batchMaxTimestamp(batch, 0) : undefined,
    });
    builder.appendAt(offset, { timestamp, key, value, headers });
  }
  return builder?.build();
}

/** Empty batches, as compaction leaves them, that take up offsets without records. */
export function* fillers(fromOffset: number, toOffset: number): Generator<Buffer, void> {
  for (let baseOffset = fromOffset; baseOffset < toOffset; baseOffset += BATCH_OFFSETS_MAX) {
    yield emptyBatch({
      ...NO_PRODUCER,
      baseOffset,
      lastOffsetDelta: Math.min(toOffset - baseOffset, BATCH_OFFSETS_MAX) - 1,
      leaderEpoch: NO_LEADER_EPOCH,
      timestampType: TimestampType.createTime,
      maxTimestamp: NO_TIMESTAMP,
      isControl: false,
    });
  }
}
