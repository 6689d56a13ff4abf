/** The offsets that a query reads: those between a topic's ends, narrowed by the query's conditions. */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client';
import type { Bounds } from './bounds.ts';

export interface Range {
  readonly partition: number;
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

/** What is committed in a topic at one moment. */
export interface Extent {
  readonly ranges: readonly Range[];
  /** The number of offsets from the first open transaction on. */
  readonly heldBackCount: number;
}

/** The clock of a new leader may be behind that of the last one by this much. */
const CLOCK_SKEW_MS = 60_000;

export async function extentOf(admin: Admin, topic: TopicDescription): Promise<Extent> {
  const at = (timestamp: number, isolation?: 'read_uncommitted') =>
    offsetsAt(admin, topic.name, topic.partitions, timestamp, isolation);
  // Asked first, so that only a transaction can put the committed end before it.
  const written = await at(SpecialTime.latest, 'read_uncommitted');
  const [ends, starts] = await Promise.all([at(SpecialTime.latest), at(SpecialTime.earliest)]);
  const ranges = Array.from(ends, ([partition, end]) => ({
    partition,
    start: Math.min(starts.get(partition) ?? 0, end),
    end,
  })).sort((a, b) => a.partition - b.partition);
  const heldBack = ranges.map(({ partition, end }) => ({
    start: end,
    end: Math.max(end, written.get(partition) ?? end),
  }));
  return { ranges, heldBackCount: offsetCount(heldBack) };
}

/**
 * A record may follow one with a later time, if producers set the times. So an upper bound on the
 * time only ends a range if the broker sets them.
 */
export async function narrowed(
  admin: Admin,
  table: { readonly topic: string; readonly extent: Extent; readonly hasAppendTimes: boolean },
  { partitions, offsets, times }: Bounds,
): Promise<Range[]> {
  const chosen = table.extent.ranges.filter(({ partition }) => partitions(partition));
  const at = (timestamp: number) => offsetsAt(admin, table.topic, chosen, timestamp);
  const hasEnd = table.hasAppendTimes && times.max >= 0 && times.max < Number.MAX_SAFE_INTEGER;
  const [starts, ends] = await Promise.all([
    times.min > 0 ? at(Math.min(times.min, Number.MAX_SAFE_INTEGER)) : undefined,
    hasEnd ? at(times.max + CLOCK_SKEW_MS) : undefined,
  ]);
  return chosen
    .map(({ partition, start, end }) => ({
      partition,
      start: Math.max(start, offsets.min, starts ? (starts.get(partition) ?? end) : start),
      end: Math.min(end, offsets.max + 1, ends?.get(partition) ?? end),
    }))
    .filter(({ start, end }) => start < end);
}

export function offsetCount(ranges: readonly Pick<Range, 'start' | 'end'>[]): number {
  return ranges.reduce((sum, { start, end }) => sum + end - start, 0);
}

/** By partition. One that has no record from that time on is left out. */
export async function offsetsAt(
  admin: Admin,
  topic: string,
  partitions: readonly { readonly partition: number }[],
  timestamp: number,
  isolation: 'read_committed' | 'read_uncommitted' = 'read_committed',
): Promise<Map<number, number>> {
  const questions = partitions.map(({ partition }) => ({ topic, partition, timestamp }));
  const found = await admin.listOffsets(questions, { isolation });
  return new Map(
    found.filter(({ offset }) => offset >= 0).map(({ partition, offset }) => [partition, offset]),
  );
}
