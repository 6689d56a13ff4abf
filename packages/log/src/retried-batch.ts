/**
 * Finds a retried batch in the log when the producer's state does not have it. A snapshot has only
 * the last batch of each producer. And Java's producer sends any number of batches to a new leader
 * while one still waits for the old leader's response.
 *
 * Such a retry would look out of order: a client repeats it until its delivery timeout, or writes
 * it a second time with a new epoch.
 * Spec: KIP-98, which remembers five batches.
 */
import {
  batchBaseOffset,
  batchBaseSequence,
  batchCrc,
  batchLastOffset,
  batchLastSequence,
  batchMagic,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  batchTimestampType,
  CURRENT_MAGIC,
  isControlBatch,
  setBatchMaxTimestamp,
  subtractFromSequence,
  TimestampType,
} from '@odradek/wire/records';
import type { KnownBatch, ProducerState } from './producer-state.ts';
import type { Segment } from './segment.ts';
import type { Segments } from './segments.ts';

/** Only headers are read, and the search ends at the first earlier batch of the producer. */
const SEARCHED_BYTES_MAX = 32 * 1024 * 1024;
const WINDOW_BYTES = 128 * 1024;
/** Sequences wrap around, so one that is further behind than this is ahead. */
const BEHIND_MAX = 2 ** 30;

interface Window {
  readonly segment: Segment;
  readonly from: number;
  readonly to: number;
}

/** May change the log append time of `batch`. */
export function findRetriedBatch(
  batch: Buffer,
  state: ProducerState | undefined,
  { segments, nowMs }: { readonly segments: Segments; readonly nowMs: number },
): KnownBatch | undefined {
  if (state?.hasBatches !== true || state.epoch !== batchProducerEpoch(batch, 0)) return undefined;
  const behind = subtractFromSequence(state.lastSequence, batchLastSequence(batch, 0));
  if (behind === 0 || behind > BEHIND_MAX) return undefined;
  // Each later record of the producer has taken an offset.
  for (const window of windowsBackFrom(segments, state.lastOffset - behind, nowMs)) {
    const found = findIn(window, batch);
    if (found === 'absent') return undefined;
    if (found !== 'earlier') return found;
  }
  return undefined;
}

function* windowsBackFrom(segments: Segments, offset: number, nowMs: number): Generator<Window> {
  let bytesLeft = SEARCHED_BYTES_MAX;
  for (let index = segments.indexOf(offset); index >= 0 && bytesLeft > 0; index--) {
    const segment = segments.at(index);
    if (segment === undefined || segment.writtenSize === 0) continue;
    segments.use(segment, nowMs);
    let to = segment.positionOf(offset + 1, segment.writtenSize) ?? segment.writtenSize;
    while (to > 0 && bytesLeft > 0) {
      const from = batchStartBefore(segment, to - WINDOW_BYTES);
      yield { segment, from, to };
      // Opening a small segment costs as much as reading a window.
      bytesLeft -= Math.max(to - from, WINDOW_BYTES);
      to = from;
    }
  }
}

function batchStartBefore(segment: Segment, position: number): number {
  const entry = position > 0 ? segment.offsetIndex.entryAtOrBefore(position) : -1;
  if (entry < 0) return 0;
  const start = segment.positionOf(segment.offsetIndex.offsetAt(entry), segment.writtenSize) ?? 0;
  return Math.min(start, position);
}

function findIn({ segment, from, to }: Window, batch: Buffer): KnownBatch | 'earlier' | 'absent' {
  const producerId = batchProducerId(batch, 0);
  const sequence = batchBaseSequence(batch, 0);
  let result: KnownBatch | 'earlier' | 'absent' = 'earlier';
  const walk = segment.walk(from, to);
  while (walk.next()) {
    const { buffer, at } = walk;
    if (batchMagic(buffer, at) !== CURRENT_MAGIC || isControlBatch(buffer, at)) continue;
    if (batchProducerId(buffer, at) !== producerId) continue;
    const ahead = subtractFromSequence(batchBaseSequence(buffer, at), sequence);
    const isSameEpoch = batchProducerEpoch(buffer, at) === batchProducerEpoch(batch, 0);
    if (isSameEpoch && ahead > 0 && ahead <= BEHIND_MAX) break;
    result = isSameEpoch && ahead === 0 && isSame(batch, buffer, at) ? known(buffer, at) : 'absent';
  }
  walk.end();
  return result;
}

/** By checksum: other records with a used sequence must not be acknowledged as written. */
function isSame(batch: Buffer, stored: Buffer, at: number): boolean {
  if (batchTimestampType(batch, 0) === TimestampType.logAppendTime) {
    setBatchMaxTimestamp(batch, 0, TimestampType.logAppendTime, batchMaxTimestamp(stored, at));
  }
  return batchCrc(batch, 0) === batchCrc(stored, at);
}

function known(buffer: Buffer, at: number): KnownBatch {
  return {
    firstOffset: batchBaseOffset(buffer, at),
    lastOffset: batchLastOffset(buffer, at),
    timestamp: batchMaxTimestamp(buffer, at),
  };
}
