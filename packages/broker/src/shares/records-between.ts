/**
 * Reads the records between two offsets of a log, without control records. It is used for dead letters,
 * not to deliver records to consumers.
 */

import { errorCode } from '@odradek/wire/errors';
import {
  batchLastOffset,
  batchSize,
  isControlBatch,
  RecordsError,
  RecordsFault,
  type RecordView,
  readRecords,
} from '@odradek/wire/records';
import { unreachable } from '../replicas/remote-records.ts';
import type { Replica } from '../replicas/replica.ts';

const READ_BYTES = 1024 * 1024;

/** The records are being read from remote storage. */
export class NotLoaded extends Error {}

/** Throws `NotLoaded`, `DiskError`, or `RecordsError` if the bytes are not valid records. */
export function* recordsBetween(
  replica: Replica,
  firstOffset: number,
  lastOffset: number,
): Generator<RecordView> {
  let next = firstOffset;
  while (next <= lastOffset) {
    const upTo = Math.min(replica.highWatermark, replica.endOffset);
    const options = { bytesMax: READ_BYTES, upTo, minOneBatch: true };
    const isRemote = replica.isRemote(next);
    const { records, errorCode: code } = isRemote
      ? (replica.remote?.read(next, options) ?? unreachable)
      : replica.log.read(next, options);
    if (code === errorCode.CORRUPT_MESSAGE) throw new RecordsError(RecordsFault.crc);
    if (records.length === 0 && isRemote) throw new NotLoaded();
    if (records.length === 0) return;
    for (let at = 0; at < records.length; at += batchSize(records, at)) {
      const isControl = isControlBatch(records, at);
      for (const record of readRecords(records, at, at + batchSize(records, at))) {
        if (isControl || record.offset < firstOffset) continue;
        if (record.offset > lastOffset) return;
        yield record;
      }
      next = batchLastOffset(records, at) + 1;
    }
  }
}
