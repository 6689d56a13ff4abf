/** The cluster as the planners need it, at a time when no partition is being reassigned. */

import type { TopicPartition } from '@odradek/client/any-world';
import type { BalanceView } from '@odradek/machines/balance';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { untilMetadataIsCurrent } from './current-metadata.ts';
import type { DrainScope } from './drain.ts';
import { describePlacement } from './placement.ts';

const AGAIN_MS = 500;

/** Waits for the reassignments of internal topics, which the controller begins; fails for others. */
export async function settledView(
  context: ClusterContext,
  { leaving, internal }: DrainScope,
): Promise<BalanceView> {
  const { admin, world, signal, onEvent } = context;
  let awaited: string | undefined;
  for (;;) {
    await untilMetadataIsCurrent(context);
    const view = await describePlacement(admin, { leaving, signal });
    const moving = view.partitions.filter(({ isMoving }) => isMoving);
    refuseOngoing(moving.filter(({ topic }) => !internal.has(topic)));
    const topic = moving[0]?.topic;
    if (topic === undefined) return view;
    if (topic !== awaited) onEvent({ type: 'waiting', reason: `${topic} is being reassigned` });
    awaited = topic;
    await world.clock.sleep(AGAIN_MS, signal);
  }
}

/** Throws if there is such a partition. */
export function refuseOngoing([first]: readonly TopicPartition[]): void {
  if (first === undefined) return;
  throw new OperationError(
    'moves.in-progress',
    `another reassignment is in progress: ${first.topic}-${first.partition}`,
    'Wait until it is done, or cancel it with kafka-reassign-partitions --cancel.',
  );
}
