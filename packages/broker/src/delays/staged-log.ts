/** The committed records of a staging partition, which its leader reads from its own disk. */
import { errorCode, errorMessage } from '@odradek/wire/errors';
import {
  BatchReader,
  batchBaseOffset,
  batchLastOffset,
  batchSize,
  isControlBatch,
  type RecordView,
} from '@odradek/wire/records';
import type { Replica } from '../replicas/replica.ts';
import { abortedBatches } from '../shares/read-batches.ts';

export interface StagedLog {
  /** Records before it belong to no open transaction. */
  readonly stableOffset: number;
  readonly endOffset: number;
  /** Visits some records from `from` on, but none from `to` on, and returns the offset after them. */
  read(from: number, to: number, visit: (record: RecordView) => void): number;
}

const READ_BYTES = 256 * 1024;

export function stagedLogOf(replica: Replica): StagedLog {
  return {
    get stableOffset() {
      return replica.lastStableOffset;
    },
    get endOffset() {
      return replica.endOffset;
    },
    read(from, to, visit) {
      const options = { bytesMax: READ_BYTES, upTo: replica.lastStableOffset, minOneBatch: true };
      const { records, errorCode: code } = replica.log.read(from, options);
      if (code !== errorCode.NONE)
        throw new Error(`offset ${from} cannot be read: ${errorMessage(code)}`);
      let end = records.length === 0 ? to : from;
      for (let at = 0; at < records.length; at += batchSize(records, at))
        end = batchLastOffset(records, at) + 1;
      end = Math.min(end, to);
      const aborted = abortedBatches(records, replica.log.abortedTransactions(from, end));
      const skipped = new Set(aborted.map(({ firstOffset }) => firstOffset));
      for (
        let at = 0;
        at < records.length && batchBaseOffset(records, at) < end;
        at += batchSize(records, at)
      ) {
        if (isControlBatch(records, at) || skipped.has(batchBaseOffset(records, at))) continue;
        const reader = new BatchReader(records, at);
        for (let record = reader.next(); record !== undefined; record = reader.next())
          if (record.offset >= from && record.offset < end) visit(record);
      }
      return end;
    },
  };
}
