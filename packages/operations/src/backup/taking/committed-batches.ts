/** Tells the committed batches of a Fetch response from markers and aborted ones. Spec: KIP-98. */
import type { StoredBatches } from '@odradek/client/any-world';
import {
  batchProducerId,
  batchRecordCount,
  isControlBatch,
  isTransactionalBatch,
} from '@odradek/wire/records';
import { endOffsetOf, isLegacy } from '@odradek/wire/stored-batches';

/** The result must be called for each batch, in order. */
export function committedTest({ aborted }: StoredBatches): (batch: Buffer) => boolean {
  const upcoming = aborted.toSorted((a, b) => b.firstOffset - a.firstOffset);
  const aborting = new Set<number>();
  return (batch) => {
    if (isLegacy(batch)) return true;
    const endOffset = endOffsetOf(batch);
    for (
      let next = upcoming.at(-1);
      next !== undefined && next.firstOffset < endOffset;
      next = upcoming.at(-1)
    ) {
      aborting.add(next.producerId);
      upcoming.pop();
    }
    const producerId = batchProducerId(batch, 0);
    if (isControlBatch(batch, 0)) {
      aborting.delete(producerId);
      return false;
    }
    const isAborted = isTransactionalBatch(batch, 0) && aborting.has(producerId);
    return !isAborted && batchRecordCount(batch, 0) > 0;
  };
}
