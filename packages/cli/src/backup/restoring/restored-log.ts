/** The batches that a partition gets from its copy. They are the same each time, so a restore can be continued. */
import { batchBaseOffset, batchMaxTimestamp } from '@odradek/wire/records';
import type { Archive } from '../archive.ts';
import { batchesIn, endOffsetOf, fillers, filtered } from '../batches.ts';
import type { PartitionCopy } from '../manifest.ts';

export interface LogSource {
  readonly copy: PartitionCopy;
  /** Records with a later timestamp are left out. */
  readonly untilMs: number;
}

/** The batches that end behind the offset, without a gap, in lists that are not empty. */
export async function* restoredLog(
  archive: Archive,
  source: LogSource,
  offset: number,
): AsyncGenerator<readonly Buffer[], void> {
  const { chunks, startOffset, endOffset } = source.copy;
  const due = (batches: Iterable<Buffer>): Buffer[][] => {
    const rest = [...batches].filter((batch) => endOffsetOf(batch) > offset);
    return rest.length === 0 ? [] : [rest];
  };
  yield* due(fillers(0, startOffset));
  let next = startOffset;
  for (const chunk of chunks) {
    if (chunk.endOffset > offset)
      yield* due(filled(await archive.readChunk(chunk), next, chunk.endOffset, source.untilMs));
    next = chunk.endOffset;
  }
  yield* due(fillers(next, endOffset));
}

function* filled(
  records: Buffer,
  fromOffset: number,
  toOffset: number,
  untilMs: number,
): Generator<Buffer, void> {
  let next = fromOffset;
  for (const stored of batchesIn(records)) {
    if (endOffsetOf(stored) <= fromOffset) continue;
    const isWhole =
      batchBaseOffset(stored, 0) >= fromOffset && batchMaxTimestamp(stored, 0) <= untilMs;
    const batch = isWhole
      ? stored
      : filtered(stored, ({ offset, timestamp }) => offset >= fromOffset && timestamp <= untilMs);
    if (batch === undefined) continue;
    yield* fillers(next, batchBaseOffset(batch, 0));
    yield batch;
    next = endOffsetOf(batch);
  }
  yield* fillers(next, toOffset);
}
