/**
 * Appends batches from a backup, with the offsets and times that they have. They must begin exactly at
 * the end of the log: a repeated request cannot double them, and nothing is added behind another writer.
 */
import type { AppendResult } from '@odradek/log';
import { errorCode } from '@odradek/wire/errors';
import {
  batchBaseOffset,
  batchLastOffset,
  batchProducerId,
  batchRecordCount,
  batchSize,
  checkBatch,
  checkRecords,
  isControlBatch,
  isTransactionalBatch,
  NO_PRODUCER_ID,
  RecordsFault,
  readRecords,
  setBatchLeaderEpoch,
} from '@odradek/wire/records';
import type { Replica } from '../../replicas/replica.ts';

/** Returns an error code if the batches do not get as far as the log. */
export function appendRestored(replica: Replica, records: Buffer | null): AppendResult | number {
  if (replica.internal) return errorCode.INVALID_TOPIC_EXCEPTION;
  if (replica.lacksInSync) return errorCode.NOT_ENOUGH_REPLICAS;
  if (records === null || records.length === 0) return errorCode.INVALID_RECORD;
  const { leaderEpoch } = replica;
  let next = replica.endOffset;
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    if (!isPlainBatch(records, at)) return errorCode.INVALID_RECORD;
    if (batchBaseOffset(records, at) !== next) return errorCode.OFFSET_OUT_OF_RANGE;
    next = batchLastOffset(records, at) + 1;
    setBatchLeaderEpoch(records, at, leaderEpoch);
  }
  return replica.append(records, { origin: 'replication', leaderEpoch });
}

/** Well formed, and without a producer: this cluster gives the same ids to others. */
function isPlainBatch(records: Buffer, at: number): boolean {
  if (checkBatch(records, at, records.length) !== RecordsFault.none) return false;
  if (isControlBatch(records, at) || isTransactionalBatch(records, at)) return false;
  if (batchProducerId(records, at) !== NO_PRODUCER_ID) return false;
  const first = batchBaseOffset(records, at);
  const last = batchLastOffset(records, at);
  const count = batchRecordCount(records, at);
  if (last < first || count < 0 || count > last - first + 1) return false;
  const end = at + batchSize(records, at);
  const fault = checkRecords(records, at, end);
  if (fault !== RecordsFault.offsetOrder) return fault === RecordsFault.none;
  // Compaction leaves gaps between the records of a batch.
  let previous = first - 1;
  for (const { offset } of readRecords(records.subarray(at, end))) {
    if (offset <= previous) return false;
    previous = offset;
  }
  return previous <= last;
}
