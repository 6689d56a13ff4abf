/**
 * Restores the state of producers at an offset: from the latest snapshot before it and the batches
 * in between.
 */
import { batchMagic, CURRENT_MAGIC } from '@odradek/wire/records';
import { indexedBatch } from './batch-search.ts';
import type { LogBounds } from './options.ts';
import type { ProducerSnapshots } from './producer-snapshots.ts';
import type { EndedTransaction, Producers } from './producers.ts';
import type { Segment } from './segment.ts';
import type { Segments } from './segments.ts';

interface RebuildBounds {
  /** The end of the batches that the state includes. They must be written. */
  readonly upTo: number;
  readonly logStartOffset: number;
  readonly nowMs: number;
}

/**
 * Writes snapshots at the beginning of the last two segments and at the end, for a later truncation
 * or the next start.
 */
export function rebuildProducers(
  producers: Producers,
  snapshots: ProducerSnapshots,
  segments: Segments,
  bounds: RebuildBounds,
): void {
  const { upTo, logStartOffset } = bounds;
  producers.clear();
  snapshots.removeWhere((offset) => offset <= logStartOffset);
  const snapshot = snapshots.readLatest(upTo);
  const alive = (snapshot?.states ?? []).filter(
    (state) => !producers.isExpired(state, bounds.nowMs),
  );
  for (const state of alive) producers.restore(state);
  producers.endOffset = Math.max(snapshot?.offset ?? 0, logStartOffset);
  let index = Math.max(0, segments.indexOf(producers.endOffset));
  while (producers.endOffset < upTo && index < segments.count) {
    const segment = segments.at(index);
    if (segment === undefined || segment.baseOffset >= upTo) break;
    producers.endOffset = Math.max(producers.endOffset, segment.baseOffset);
    if (index >= segments.count - 2 && producers.endOffset === segment.baseOffset) {
      if (segment.baseOffset > logStartOffset) snapshots.take(producers);
    }
    applyBatches(producers, segment, upTo, ({ firstOffset, lastOffset }) =>
      producers.transactions.end(firstOffset, lastOffset),
    );
    segment.damage.hidesProducers ||= segment.damage.list.length > 0;
    index++;
  }
  producers.endOffset = upTo;
  if (upTo > logStartOffset) snapshots.take(producers);
}

interface ReplayedParts {
  readonly bounds: LogBounds;
  readonly segments: Segments;
  readonly producers: Producers;
  readonly snapshots: ProducerSnapshots;
}

/**
 * After the repair of the segment at `index`: rebuilds its transaction index. Up to the `log end`, it
 * also rebuilds those of later segments and the state of producers. Everything must be written.
 */
export function replayProducers(
  { bounds, segments, snapshots, ...parts }: ReplayedParts,
  index: number,
  { upTo, nowMs }: { readonly upTo: 'segment end' | 'log end'; readonly nowMs: number },
): void {
  const isWhole = upTo === 'log end';
  const producers = isWhole ? parts.producers : parts.producers.blank();
  const replayed = segments.all.slice(index, isWhole ? undefined : index + 1);
  const from = replayed[0]?.baseOffset ?? bounds.end;
  if (isWhole) snapshots.removeWhere((offset) => offset > from);
  rebuildProducers(producers, snapshots, segments, {
    upTo: from,
    logStartOffset: bounds.start,
    nowMs,
  });
  for (const segment of replayed) {
    producers.endOffset = segment.baseOffset;
    if (segment.baseOffset > bounds.start) snapshots.take(producers);
    segment.transactionIndex.truncateTo(Number.NEGATIVE_INFINITY);
    applyBatches(producers, segment, bounds.end, (ended) =>
      segment.recordEnd(ended, producers.transactions),
    );
    segment.damage.hidesProducers ||= segment.damage.list.length > 0;
    segment.writeIndexes({ create: false });
  }
  producers.endOffset = bounds.end;
}

function applyBatches(
  producers: Producers,
  segment: Segment,
  upTo: number,
  onEnd: (ended: EndedTransaction) => void,
): void {
  if (segment.size === 0) return;
  const from = producers.endOffset;
  const check = segment.damage.check(indexedBatch(segment, from));
  while (check.nextOffset < upTo && segment.damage.nextIntact(check) && check.nextOffset <= upTo) {
    const { buffer } = check.window;
    if (check.nextOffset <= from || batchMagic(buffer, check.at) !== CURRENT_MAGIC) continue;
    const ended = producers.apply(buffer, check.at);
    if (ended !== undefined) onEnd(ended);
  }
}
