/** The offsets between the ends of a topic. */
import { type Admin, SpecialTime, type TopicDescription } from '@odradek/client';

export interface Range {
  readonly partition: number;
  readonly start: number;
  /** Exclusive. */
  readonly end: number;
}

export interface TopicRange extends Range {
  readonly topic: string;
}

/** What is committed in a topic at one moment. */
export interface Extent {
  readonly ranges: readonly Range[];
  /** The number of offsets from the first open transaction on. */
  readonly heldBackCount: number;
}

export async function extentOf(admin: Admin, topic: TopicDescription): Promise<Extent> {
  return (await extentsOf(admin, [topic])).get(topic.name) ?? { ranges: [], heldBackCount: 0 };
}

/** By the names of the topics. It takes as many requests as for one. */
export async function extentsOf(
  admin: Admin,
  topics: readonly TopicDescription[],
): Promise<Map<string, Extent>> {
  const places = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  );
  const at = (timestamp: number, isolation?: 'read_uncommitted') =>
    offsetsOfTopicsAt(admin, places, timestamp, isolation);
  // Asked first, so that only a transaction can put the committed end before it.
  const written = await at(SpecialTime.latest, 'read_uncommitted');
  const [ends, starts] = await Promise.all([at(SpecialTime.latest), at(SpecialTime.earliest)]);
  const extentFor = (topic: string): Extent => {
    const ranges = Array.from(ends.get(topic) ?? [], ([partition, end]) => ({
      partition,
      start: Math.min(starts.get(topic)?.get(partition) ?? 0, end),
      end,
    })).sort((a, b) => a.partition - b.partition);
    const heldBack = ranges.map(({ partition, end }) => ({
      start: end,
      end: Math.max(end, written.get(topic)?.get(partition) ?? end),
    }));
    return { ranges, heldBackCount: offsetCount(heldBack) };
  };
  return new Map(topics.map(({ name }) => [name, extentFor(name)]));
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
  const places = partitions.map(({ partition }) => ({ topic, partition }));
  return (await offsetsOfTopicsAt(admin, places, timestamp, isolation)).get(topic) ?? new Map();
}

/** By topic, and then by partition. */
export async function offsetsOfTopicsAt(
  admin: Admin,
  places: readonly { readonly topic: string; readonly partition: number }[],
  timestamp: number,
  isolation: 'read_committed' | 'read_uncommitted' = 'read_committed',
): Promise<Map<string, Map<number, number>>> {
  const questions = places.map(({ topic, partition }) => ({ topic, partition, timestamp }));
  const offsets = new Map<string, Map<number, number>>();
  for (const { topic, partition, offset } of await admin.listOffsets(questions, { isolation }))
    if (offset >= 0) offsets.set(topic, (offsets.get(topic) ?? new Map()).set(partition, offset));
  return offsets;
}
