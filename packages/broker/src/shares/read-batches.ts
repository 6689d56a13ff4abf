/**
 * Finds out about batches without decoding their records: their first and last offsets, which ones
 * belong to aborted transactions, and which bytes contain given offsets.
 */
import type { AbortedTransaction } from '@odradek/log';
import type { AcquiredRecords, ReadBatches } from '@odradek/machines/shares';
import {
  batchBaseOffset,
  batchLastOffset,
  batchProducerId,
  batchSize,
  isControlBatch,
  isTransactionalBatch,
} from '@odradek/wire/records';

/** Assumes format version 2: earlier batches have no last offset in their header. */
export function boundsOf(records: Buffer): ReadBatches {
  const baseOffsets: number[] = [];
  const lastOffsets: number[] = [];
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    baseOffsets.push(batchBaseOffset(records, at));
    lastOffsets.push(batchLastOffset(records, at));
  }
  return { baseOffsets, lastOffsets };
}

/** The data batches of aborted transactions, without the markers. */
export function abortedBatches(
  records: Buffer,
  aborted: readonly AbortedTransaction[],
): { readonly firstOffset: number; readonly lastOffset: number }[] {
  if (aborted.length === 0) return [];
  const found: { firstOffset: number; lastOffset: number }[] = [];
  for (let at = 0; at < records.length; at += batchSize(records, at)) {
    if (!isTransactionalBatch(records, at) || isControlBatch(records, at)) continue;
    const producerId = batchProducerId(records, at);
    const firstOffset = batchBaseOffset(records, at);
    const isAborted = aborted.some(
      (transaction) =>
        transaction.producerId === producerId &&
        transaction.firstOffset <= firstOffset &&
        firstOffset <= transaction.lastOffset,
    );
    if (isAborted) found.push({ firstOffset, lastOffset: batchLastOffset(records, at) });
  }
  return found;
}

/** The bytes of the batches from the first to the last acquired record. */
export function sliceFor(records: Buffer, acquired: readonly AcquiredRecords[]): Buffer {
  const firstOffset = acquired[0]?.firstOffset ?? 0;
  const lastOffset = acquired.at(-1)?.lastOffset ?? 0;
  let from = 0;
  let to = 0;
  for (let at = 0; at < records.length;) {
    const baseOffset = batchBaseOffset(records, at);
    if (baseOffset > lastOffset) break;
    if (baseOffset <= firstOffset) from = at;
    at += batchSize(records, at);
    to = at;
  }
  return from === 0 && to === records.length ? records : records.subarray(from, to);
}
