/** Lets the queries of a `REPEATABLE READ` transaction read the same offsets of a topic. */
import type { Admin, TopicDescription } from '@odradek/client';
import { type Extent, extentOf } from '@odradek/records';
import type { Snapshot } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';

/** Adds the topic to the snapshot when it is first read. */
export async function extentIn(
  snapshot: Snapshot | undefined,
  admin: Admin,
  topic: TopicDescription,
): Promise<Extent> {
  const pinned = snapshot?.get(topic.name);
  if (pinned === undefined) {
    const extent = await extentOf(admin, topic);
    // A query that names the topic in two ways asks twice.
    if (!snapshot?.has(topic.name)) snapshot?.set(topic.name, { topicId: topic.id, extent });
    return snapshot?.get(topic.name)?.extent ?? extent;
  }
  const startsNow = new Map(
    (await extentOf(admin, topic)).ranges.map(({ partition, start }) => [partition, start]),
  );
  const isCut = pinned.extent.ranges.some(
    ({ partition, start, end }) => start < end && (startsNow.get(partition) ?? 0) > start,
  );
  if (pinned.topicId === topic.id && !isCut) return pinned.extent;
  throw new SqlError(
    sqlStates.recordsDeleted,
    `Records of ${topic.name} were deleted since this transaction first read it, so the read cannot be repeated. Begin a new transaction.`,
  );
}
