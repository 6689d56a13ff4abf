/** What a log expects of one of its segments, from the segments around it and its checkpoints. */

import { batchBaseOffset } from '@odradek/wire/records';
import { DiskError } from '@odradek/world';
import { BatchWalk, leaderEpochOf } from './batch-walk.ts';
import { type OffsetRange, overlaps } from './damage.ts';
import { segmentLooksCompacted } from './gaps.ts';
import type { Expectation } from './segment-check.ts';
import type { CheckedSegment } from './segment-damage.ts';

export interface LogFacts<Segment extends CheckedSegment = CheckedSegment> {
  readonly segments: readonly Segment[];
  /** Everything below is written; infinite while that is not known. */
  readonly endOffset: number;
  readonly confirmedOffset?: number;
  readonly isCompacted: boolean;
  /** This replica was compacted up to there; −1 if it never was. */
  readonly cleanedOffset: number;
  /** Offsets up to which a segment is known to have had records (`unsynced-rolls.ts`). */
  readonly segmentEnds?: readonly number[];
  readonly epochs: Pick<Expectation, 'epochOf'>;
  readonly knowsEpochs: boolean;
  readonly epochMax?: number | undefined;
}

/** `missing` are offsets that are known to have had records. */
export function expectationOf(
  { baseOffset }: CheckedSegment,
  log: LogFacts,
  missing: readonly OffsetRange[],
): Expectation {
  const index = log.segments.findLastIndex((other) => other.baseOffset === baseOffset);
  const around = log.segments.slice(Math.max(0, index - 1), index + 2);
  // A reader may still use a segment that was deleted.
  const next = index < 0 ? undefined : log.segments[index + 1];
  return {
    baseOffset,
    endOffset: Math.min(next?.baseOffset ?? log.endOffset, log.endOffset),
    confirmedOffset: log.confirmedOffset ?? Number.POSITIVE_INFINITY,
    isCompacted: log.isCompacted,
    knowsEpochs: log.knowsEpochs,
    epochMax: log.epochMax ?? Number.POSITIVE_INFINITY,
    nextSegment: () => orIfLost(undefined, () => firstBatchOf(next)),
    epochOf: (offset) => log.epochs.epochOf(offset),
    isMissing: (gap, place) => {
      if (missing.some((range) => overlaps(range, gap))) return true;
      if (log.segmentEnds?.some((end) => gap.fromOffset < end && end <= gap.toOffset)) return true;
      // No fault of a disk takes whole batches out of the middle of a file.
      if (place === 'inside' || log.isCompacted || gap.fromOffset < log.cleanedOffset) return false;
      return !around.some((segment) => orIfLost(false, () => segmentLooksCompacted(segment)));
    },
  };
}

function firstBatchOf(segment: CheckedSegment | undefined): ReturnType<Expectation['nextSegment']> {
  if (segment === undefined || segment.writtenSize === 0) return undefined;
  const walk = new BatchWalk(segment.file, { from: 0, to: segment.writtenSize });
  if (!walk.next()) return undefined;
  const first = {
    offset: batchBaseOffset(walk.buffer, walk.at),
    epoch: leaderEpochOf(walk.buffer, walk.at),
  };
  walk.end();
  return first;
}

/** A neighbour may have been deleted since. If it was lost, its own check says so. */
function orIfLost<Value>(otherwise: Value, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ENOENT') return otherwise;
    throw error;
  }
}
