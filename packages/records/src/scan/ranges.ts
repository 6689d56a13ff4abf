/** The offsets between the ends of a topic. */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client';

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
