/**
 * For sources that return the same records in other batches. WarpStream builds new batches for each fetch, and
 * Redpanda's compaction clears the transactional bit of committed ones.
 */
import {
  addToSequence,
  BatchBuilder,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCompression,
  batchLastOffset,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchSize,
  batchTimestampType,
  Compression,
  hasDeleteHorizon,
  isControlBatch,
  isKnownCompression,
  isTransactionalBatch,
  NO_PRODUCER,
  type RecordView,
  readRecords,
  TimestampType,
} from '@odradek/wire/records';
import { fillers, isIntact } from '@odradek/wire/stored-batches';
import { isSameBytes } from '../replicas/last-batch.ts';
import { DamagedBatch } from './copied-batches.ts';

interface LogEnd {
  readonly endOffset: number;
  readonly isCompacted: boolean;
  /** Undefined if the log no longer has its last batch. */
  readonly last: Buffer | undefined;
}

/** Compares a local batch from `fromOffset` on with the source's batches that overlap it. */
export function compareRecords(
  own: Buffer,
  theirs: readonly Buffer[],
  { fromOffset, isCompacted }: { readonly fromOffset: number; readonly isCompacted: boolean },
): 'same' | 'different' | 'compacted' {
  if (!theirs.every((batch) => haveSameWriter(own, batch))) return 'different';
  const toOffset = batchLastOffset(own, 0) + 1;
  const owns = new Map(recordsWithin(own, fromOffset, toOffset).map((each) => [each.offset, each]));
  const others = theirs.flatMap((batch) => recordsWithin(batch, fromOffset, toOffset));
  const shared = others.filter(({ offset }) => owns.has(offset));
  if (!shared.every((each) => isSameRecord(each, owns.get(each.offset)))) return 'different';
  if (isCompacted) return shared.length > 0 ? 'same' : 'compacted';
  return shared.length === owns.size && shared.length === others.length ? 'same' : 'different';
}

/** The batches without the records that the log has. Undefined if the first does not go on from its last records. */
export function batchesFrom(
  batches: Buffer,
  { endOffset, isCompacted, last }: LogEnd,
): Buffer | undefined {
  const first = batches.subarray(0, batchSize(batches, 0));
  if (batchLastOffset(first, 0) < endOffset) return undefined;
  if (last !== undefined && batchRecordCount(last, 0) > 0 && batchRecordCount(first, 0) > 0) {
    const fromOffset = Math.max(batchBaseOffset(last, 0), batchBaseOffset(first, 0));
    if (compareRecords(last, [first], { fromOffset, isCompacted }) === 'different')
      return undefined;
  }
  return Buffer.concat([...restOf(first, endOffset), batches.subarray(first.length)]);
}

export function recordsWithin(batch: Buffer, fromOffset: number, toOffset: number): RecordView[] {
  // Damage would look like other records, or get a new checksum.
  if (!isIntact(batch)) throw new DamagedBatch('a batch has a wrong checksum');
  return [...readRecords(batch)].filter(({ offset }) => offset >= fromOffset && offset < toOffset);
}

/** With its producer, so that a marker still ends its transaction. */
function restOf(batch: Buffer, baseOffset: number): Buffer[] {
  const lastOffset = batchLastOffset(batch, 0);
  const records = recordsWithin(batch, baseOffset, Infinity);
  if (records.length === 0) return [...fillers(baseOffset, lastOffset + 1)];
  const codec = batchCompression(batch, 0);
  const isAppendTime = batchTimestampType(batch, 0) === TimestampType.logAppendTime;
  const producerId = batchProducerId(batch, 0);
  const skipped = baseOffset - batchBaseOffset(batch, 0);
  const producer = {
    producerId,
    producerEpoch: batchProducerEpoch(batch, 0),
    baseSequence: addToSequence(Math.max(0, batchBaseSequence(batch, 0)), skipped),
    isTransactional: isTransactionalBatch(batch, 0),
  };
  const builder = new BatchBuilder({
    baseOffset,
    compression: isKnownCompression(codec) ? codec : Compression.none,
    logAppendTimeMs: isAppendTime ? batchMaxTimestamp(batch, 0) : undefined,
    deleteHorizonMs: hasDeleteHorizon(batch, 0) ? batchBaseTimestamp(batch, 0) : undefined,
    isControl: isControlBatch(batch, 0),
    producer: producerId < 0 || producer.producerEpoch < 0 ? NO_PRODUCER : producer,
  });
  for (const { offset, timestamp, key, value, headers } of records)
    builder.appendAt(offset, { timestamp, key, value, headers });
  builder.coverUpTo(lastOffset);
  return [builder.build()];
}

/** An application that runs at both sites may write equal records at equal offsets, after others that differ. */
function haveSameWriter(own: Buffer, theirs: Buffer): boolean {
  return (
    batchProducerId(own, 0) === batchProducerId(theirs, 0) &&
    batchProducerEpoch(own, 0) === batchProducerEpoch(theirs, 0) &&
    isControlBatch(own, 0) === isControlBatch(theirs, 0) &&
    (isTransactionalBatch(own, 0) || !isTransactionalBatch(theirs, 0))
  );
}

function isSameRecord(one: RecordView, other: RecordView | undefined): boolean {
  if (other?.timestamp !== one.timestamp || other.headerCount !== one.headerCount) return false;
  const { headers } = other;
  return (
    isSameBytes(one.key, other.key) &&
    isSameBytes(one.value, other.value) &&
    one.headers.every(
      ({ key, value }, at) => key === headers[at]?.key && isSameBytes(value, headers[at].value),
    )
  );
}
