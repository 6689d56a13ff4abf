/**
 * The batches that a partition gets from its copy. They are the same each time, so a restore can be continued.
 *
 * Offsets without records become part of a neighbouring batch, as after compaction. A broker would take a gap between
 * batches for damage, and KafkaJS does not get past a response that has only empty batches.
 */
import { batchBaseOffset, batchMaxTimestamp, setBatchLastOffset } from '@odradek/wire/records';
import {
  BATCH_OFFSETS_MAX,
  batchesIn,
  endOffsetOf,
  fillers,
  filtered,
} from '@odradek/wire/stored-batches';
import type { Archive } from '../archive.ts';
import type { PartitionCopy } from '../manifest.ts';

export interface LogSource {
  readonly copy: PartitionCopy;
  /** Records with a later timestamp are left out. */
  readonly untilMs: number;
}

/** Extending the batch before a gap is cheap, but KafkaJS may need a fetch for each of those offsets. */
const SMALL_GAP_MAX = 100;

/** From the offset at which a batch begins, without a gap, in lists that are not empty. */
export async function* restoredLog(
  archive: Archive,
  { copy, untilMs }: LogSource,
  offset: number,
): AsyncGenerator<readonly Buffer[], void> {
  const { chunks, startOffset, endOffset } = copy;
  if (offset < startOffset) yield [...fillers(offset, startOffset)];
  let fromOffset = Math.max(offset, startOffset);
  const batches: Buffer[] = [];
  let next = fromOffset;
  for (const chunk of chunks) {
    if (chunk.endOffset <= fromOffset) continue;
    for (const batch of keptBatches(await archive.readChunk(chunk), fromOffset, untilMs)) {
      const baseOffset = batchBaseOffset(batch, 0);
      const gap = baseOffset - next;
      if (gap <= 0 || (gap <= SMALL_GAP_MAX && extendLast(batches, baseOffset)))
        batches.push(batch);
      else batches.push(...beginningAt(next, batch));
      next = endOffsetOf(batches.at(-1) ?? batch);
    }
    // The chunks of two backups can overlap.
    fromOffset = chunk.endOffset;
    // The last one may still be extended.
    if (batches.length > 1) yield batches.splice(0, batches.length - 1);
  }
  if (next < endOffset && !extendLast(batches, endOffset))
    batches.push(...fillers(next, endOffset));
  if (batches.length > 0) yield batches;
}

export async function hasRecords(archive: Archive, { copy, untilMs }: LogSource): Promise<boolean> {
  if (untilMs === Infinity) return copy.chunks.length > 0;
  for (const chunk of copy.chunks) {
    const [first] = keptBatches(await archive.readChunk(chunk), copy.startOffset, untilMs);
    if (first !== undefined) return true;
  }
  return false;
}

function* keptBatches(
  records: Buffer,
  fromOffset: number,
  untilMs: number,
): Generator<Buffer, void> {
  for (const stored of batchesIn(records)) {
    if (endOffsetOf(stored) <= fromOffset) continue;
    const isWhole =
      batchBaseOffset(stored, 0) >= fromOffset && batchMaxTimestamp(stored, 0) <= untilMs;
    const batch = isWhole
      ? stored
      : filtered(stored, ({ offset, timestamp }) => offset >= fromOffset && timestamp <= untilMs);
    if (batch !== undefined) yield batch;
  }
}

function extendLast(batches: Buffer[], endOffset: number): boolean {
  const last = batches.at(-1);
  if (last === undefined || endOffset - batchBaseOffset(last, 0) > BATCH_OFFSETS_MAX) return false;
  // A copy, since a store in memory or with a cache returns its own bytes.
  const extended = Buffer.from(last);
  setBatchLastOffset(extended, 0, endOffset - 1);
  batches[batches.length - 1] = extended;
  return true;
}

function beginningAt(offset: number, batch: Buffer): readonly Buffer[] {
  const rebuilt =
    endOffsetOf(batch) - offset > BATCH_OFFSETS_MAX
      ? undefined
      : filtered(batch, () => true, offset);
  return rebuilt === undefined ? [...fillers(offset, batchBaseOffset(batch, 0)), batch] : [rebuilt];
}
