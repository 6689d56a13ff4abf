/** Replicas that are removed without a replacement may have the last intact copy of a record. */

import type { BalanceMove } from '@odradek/machines/balance';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { verifyTopics } from './verify-topics.ts';

/**
 * Throws unless the replicas that stay can be read, and have what those that leave have. A new replica
 * reads everything anyway.
 */
export async function verifyKeptReplicas(
  context: ClusterContext,
  moves: readonly BalanceMove[],
): Promise<void> {
  const { admin, signal } = context;
  const shrinking = moves.filter(
    ({ before, after }) => after.length < before.length && after.every((id) => before.includes(id)),
  );
  if (shrinking.length === 0) return;
  const kept = new Map(
    shrinking.map(({ topic, partition, after }) => [`${topic}-${partition}`, after]),
  );
  const names = [...new Set(shrinking.map(({ topic }) => topic))];
  const topics = (await admin.describeTopics(names, { signal })).map((topic) => ({
    ...topic,
    partitions: topic.partitions.flatMap((each) => {
      if (!kept.has(`${topic.name}-${each.partition}`)) return [];
      return { ...each, replicas: each.inSyncReplicas };
    }),
  }));
  for await (const { partition, brokers, text } of verifyTopics(context, topics)) {
    if (!brokers.some((id) => kept.get(partition)?.includes(id))) continue;
    throw new OperationError(
      'replica-damaged',
      `no replica was removed, because one that would stay fails its check: ${partition}: ${text}`,
      'Brokers repair damage from the other replicas. Try again when `odradek cluster verify` succeeds: see docs/operate/damaged-data.md.',
    );
  }
}
