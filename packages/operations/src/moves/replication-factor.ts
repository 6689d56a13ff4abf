/** Plans another replication factor for topics, and refuses one that is impossible or unsafe. */

import { type BalanceMove, planReplicaCounts } from '@odradek/machines/balance';
import { some } from '@odradek/world/text';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { describeInternalTopics, minInSyncOf } from '../topics/replication.ts';
import { untilMetadataIsCurrent } from './current-metadata.ts';
import { describePlacement } from './placement.ts';
import { ROOM_ADVICE } from './room.ts';

interface FactorOptions {
  /** The min.insync.replicas that the topics will have by then, if that is changed too. */
  readonly minInSync?: number | undefined;
}

/** The moves for `moveReplicas`. */
export async function planReplicationFactor(
  context: ClusterContext,
  topics: readonly string[],
  factor: number,
  { minInSync }: FactorOptions = {},
): Promise<readonly BalanceMove[]> {
  const { admin, signal } = context;
  await untilMetadataIsCurrent(context);
  const minimums = await minInSyncOf(admin, topics, { signal });
  const internal = await describeInternalTopics(admin, { signal });
  const view = await describePlacement(admin, { leaving: new Set(), signal });
  const open = view.brokers.filter(({ standing }) => standing === 'open').map(({ id }) => id);
  const staying = new Set(
    view.brokers.filter(({ standing }) => standing !== 'leaving').map(({ id }) => id),
  );
  for (const { topic, replicas } of view.partitions) {
    const current = minimums.get(topic);
    if (current === undefined) continue;
    const minimum = minInSync ?? current;
    const possible = new Set([...replicas, ...open]).intersection(staying).size;
    if (factor > possible) {
      throw new OperationError(
        'moves.no-destination',
        `${topic} cannot have ${factor} replicas: there are brokers for ${possible}`,
        'New replicas need brokers that run and are not drained.',
      );
    }
    if (factor >= replicas.length) continue;
    const target = internal.get(topic);
    if (target !== undefined && factor < Math.min(target.factor, open.length)) {
      throw new OperationError(
        'moves.factor-too-low',
        `${topic} is an internal topic, and would grow to ${target.factor} replicas again`,
        `Lower ${target.setting} first. To remove brokers, use odradek cluster drain.`,
      );
    }
    if (factor < minimum) {
      throw new OperationError(
        'moves.factor-too-low',
        `${topic} has min.insync.replicas=${minimum}, which is more than ${factor}`,
        `Lower that first: odradek configs alter topic ${topic} --set min.insync.replicas=${factor}`,
      );
    }
  }
  const { moves, obstacles, shortages } = planReplicaCounts(view, ({ topic }) =>
    minimums.has(topic) ? factor : undefined,
  );
  if (obstacles.length === 0) return moves;
  throw new OperationError(
    shortages.length > 0 ? 'no-room' : 'moves.no-destination',
    `nothing was changed: ${some(obstacles)}`,
    shortages.length > 0
      ? ROOM_ADVICE
      : 'Try again when odradek cluster status no longer lists these partitions.',
  );
}
