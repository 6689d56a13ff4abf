/** Reads a log as a consumer of committed records does: without those of aborted transactions. */
import {
  batchLastOffset,
  batchPositions,
  batchProducerId,
  batchSize,
  isControlBatch,
  isTransactionalBatch,
  readRecords,
} from '@odradek/wire/records';
import type { Log } from '../logs/log.ts';

export interface CommittedRecord {
  readonly offset: number;
  readonly key: string;
  /** `undefined` for a tombstone. */
  readonly value: string | undefined;
}

/** From `from` on, and where a reader goes on. */
export function readCommitted(
  log: Log,
  from: number,
  bytesMax: number = 1 << 20,
): { records: CommittedRecord[]; next: number } {
  const upTo = log.lastStableOffset(log.writtenEndOffset);
  const records: CommittedRecord[] = [];
  const { records: bytes } = log.read(from, { bytesMax, upTo, minOneBatch: true });
  let next = from;
  for (const at of batchPositions(bytes)) {
    next = batchLastOffset(bytes, at) + 1;
    if (isControlBatch(bytes, at)) continue;
    if (isTransactionalBatch(bytes, at) && isAborted(log, bytes, at)) continue;
    for (const record of readRecords(bytes, at, at + batchSize(bytes, at))) {
      if (record.offset < from) continue;
      const key = record.key?.toString() ?? '';
      records.push({ offset: record.offset, key, value: record.value?.toString() });
    }
  }
  return { records, next };
}

/** All committed records. */
export function allCommitted(log: Log): CommittedRecord[] {
  const all: CommittedRecord[] = [];
  for (let next = log.logStartOffset; ;) {
    const read = readCommitted(log, next);
    if (read.next === next) return all;
    all.push(...read.records);
    next = read.next;
  }
}

/** What the records say of each key in the end. */
export function lastValues(
  records: Iterable<CommittedRecord>,
  values: Map<string, string> = new Map(),
): Map<string, string> {
  for (const { key, value } of records) {
    if (value === undefined) values.delete(key);
    else values.set(key, value);
  }
  return values;
}

function isAborted(log: Log, bytes: Buffer, at: number): boolean {
  const lastOffset = batchLastOffset(bytes, at);
  const producerId = batchProducerId(bytes, at);
  return log
    .abortedTransactions(lastOffset, lastOffset + 1)
    .some((each) => each.producerId === producerId && each.firstOffset <= lastOffset);
}
