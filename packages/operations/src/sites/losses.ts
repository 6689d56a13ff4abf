/** What a site has beyond a recovery point, and what it lacks of one. */
import { type Admin, type SiteDescription, SpecialTime } from '@odradek/client/any-world';
import { isOwnTopicOfSite } from '@odradek/machines/cluster';
import { keyOf } from '../partition-key.ts';

export interface Loss {
  readonly topic: string;
  readonly partition: number;
  /** The first offset that the point lacks. */
  readonly fromOffset: number;
  /** Some of these offsets may be the markers of transactions. */
  readonly count: number;
}

/** Leaves out the brokers' own topics, and partitions without a leader. */
export async function lossesOf(
  admin: Admin,
  { topics: point }: SiteDescription,
  signal: AbortSignal,
): Promise<Loss[]> {
  const ends = await endsOf(admin, signal);
  const byName = new Map(point.map((topic) => [topic.name, topic]));
  return ends.flatMap(({ topic, topicId, partition, offset }) => {
    const known = byName.get(topic);
    const fromOffset = (known?.topicId === topicId ? known?.endOffsets[partition] : undefined) ?? 0;
    return offset > fromOffset ? { topic, partition, fromOffset, count: offset - fromOffset } : [];
  });
}

/**
 * The records of its recovery point that a site lacks after a takeover, as when a power failure hit all replicas of the
 * standby. The end of the log would not tell them, since the new leader has appended the markers of aborted transactions.
 */
export async function shortfallsOf(
  admin: Admin,
  { topics: point, term }: SiteDescription,
  signal: AbortSignal,
): Promise<Loss[]> {
  const byId = new Map(point.map(({ topicId, endOffsets }) => [topicId, endOffsets]));
  const served = await endsOf(admin, signal, { withInternal: true });
  const found = served.map(async ({ topic, topicId = '', partition }) => {
    const pointOffset = byId.get(topicId)?.[partition] ?? 0;
    if (pointOffset === 0) return [];
    const fromOffset = await admin.terms.endOf({ topic, partition }, term - 1, { signal });
    const count = pointOffset - fromOffset;
    return count > 0 ? [{ topic, partition, fromOffset, count }] : [];
  });
  return (await Promise.all(found)).flat();
}

/** The topics in which some of these records are in the tier. Only local segments can be set aside. */
export async function tieredAmong(
  admin: Admin,
  losses: readonly Loss[],
  signal: AbortSignal,
): Promise<string[]> {
  const from = new Map(losses.map((loss) => [keyOf(loss), loss.fromOffset]));
  const questions = losses.map((loss) => ({ ...loss, timestamp: SpecialTime.latestTiered }));
  const found = await admin.listOffsets(questions, { signal });
  const tiered = found.filter((each) => each.offset >= (from.get(keyOf(each)) ?? Infinity));
  return [...new Set(tiered.map(({ topic }) => topic))];
}

/** Resolves when each partition that has a leader serves requests. */
async function endsOf(admin: Admin, signal: AbortSignal, { withInternal = false } = {}) {
  const all = await admin.describeTopics(undefined, { signal });
  const topics = all.filter(
    ({ name, isInternal }) => (withInternal || !isInternal) && !isOwnTopicOfSite(name),
  );
  const ids = new Map(topics.map(({ name, id }) => [name, id]));
  const questions = topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition, leader }) =>
      (leader ?? -1) < 0 ? [] : { topic, partition, timestamp: SpecialTime.latest },
    ),
  );
  const ends = await admin.listOffsets(questions, { signal });
  return ends.map((each) => ({ ...each, topicId: ids.get(each.topic) }));
}
