/** Decides whether a node can stop without leaving a partition or the quorum with too few members. */

import type { Admin, PartitionDescription, QuorumDescription } from '@odradek/client';
import { minInSyncOf } from '@odradek/monitoring';
import { untilMetadataIsCurrent } from '@odradek/operations/moves';
import { nodeWorld } from '@odradek/world/node';
import { some } from '@odradek/world/text';

interface Replicas extends Omit<PartitionDescription, 'partition'> {
  readonly topic: string;
  /** Such as `orders-0`. */
  readonly name: string;
}

export interface StopView {
  readonly nodeId: number;
  /** The directory ids of the other nodes that run and are not about to stop. */
  readonly running: ReadonlyMap<number, string | undefined>;
  /** Those that have the node in sync. */
  readonly partitions: readonly (Pick<Replicas, 'name' | 'replicas' | 'inSyncReplicas'> & {
    readonly minInSync: number;
  })[];
  readonly quorum: Pick<QuorumDescription, 'voters' | 'leaderId'>;
  /** More than the quorum has while voters join. */
  readonly votersWanted: number;
}

interface StopVerdict {
  /** Why the node must wait. */
  readonly obstacle: string | undefined;
  /** What has so few members that no node of it can ever stop without an interruption. */
  readonly interrupted: readonly string[];
}

const VOTER_LAG_MS_MAX = 5000;

export function judgeStop(view: StopView): StopVerdict {
  const { nodeId, running, partitions, quorum, votersWanted } = view;
  const [endangered, interrupted, missing]: [string[], string[], Set<number>] = [[], [], new Set()];
  const judge = (
    name: string,
    all: readonly number[],
    fit: readonly number[],
    needed: number,
    size: number,
  ) => {
    if (size <= needed) interrupted.push(name);
    if (fit.length >= Math.min(needed, size - 1)) return;
    endangered.push(name);
    for (const id of all) if (id !== nodeId && !fit.includes(id)) missing.add(id);
  };
  const { voters, leaderId } = quorum;
  if (voters.some(({ id }) => id === nodeId)) {
    const nowMs = voters.find(({ id }) => id === leaderId)?.lastCaughtUpMs ?? Number.NaN;
    const fit = voters.filter(
      ({ id, directoryId, lastCaughtUpMs }) =>
        running.get(id) === directoryId && nowMs - lastCaughtUpMs <= VOTER_LAG_MS_MAX,
    );
    const majority = Math.floor(voters.length / 2) + 1;
    judge('the quorum', idsOf(voters), idsOf(fit), majority, Math.max(voters.length, votersWanted));
  }
  for (const { name, replicas, inSyncReplicas, minInSync } of partitions) {
    judge(
      name,
      replicas,
      inSyncReplicas.filter((id) => running.has(id)),
      minInSync,
      replicas.length,
    );
  }
  if (endangered.length === 0) return { obstacle: undefined, interrupted };
  const awaited =
    missing.size === 0
      ? 'more voters to join'
      : `these nodes to run and catch up: ${[...missing].join(', ')}`;
  return {
    obstacle: `too few members would be left for ${some(endangered)}; waiting for ${awaited}`,
    interrupted,
  };
}

/** `running` must have been found out before: a node that restarts in between must not count as in sync. */
export async function describeStop(
  admin: Admin,
  {
    nodeId,
    running,
    votersWanted,
    signal,
  }: Omit<StopView, 'partitions' | 'quorum'> & { readonly signal: AbortSignal },
): Promise<StopView> {
  await untilMetadataIsCurrent({ admin, world: nodeWorld(), signal });
  const quorum = await admin.describeQuorum({ signal });
  const held = (await replicasOf(admin, nodeId, signal)).filter(({ inSyncReplicas }) =>
    inSyncReplicas.includes(nodeId),
  );
  const minimums = await minInSyncOf(
    admin,
    held.map(({ topic }) => topic),
    { signal },
  );
  const partitions = held.map((each) => ({
    ...each,
    minInSync: minimums.get(each.topic) ?? each.replicas.length,
  }));
  return { nodeId, running, partitions, quorum, votersWanted };
}

/** The partitions of a broker. A move can take hours, so replicas that it still copies do not count. */
export async function replicasOf(
  admin: Admin,
  nodeId: number,
  signal: AbortSignal,
): Promise<Replicas[]> {
  const moves = await admin.listReassignments({ signal });
  const adding = new Map(
    moves.map((move) => [`${move.topic}-${move.partition}`, move.addingReplicas]),
  );
  const topics = await admin.describeTopics(undefined, { signal });
  return topics.flatMap(({ name: topic, partitions }) =>
    partitions.flatMap((each) => {
      const name = `${topic}-${each.partition}`;
      const replicas = each.replicas.filter(
        (id) => each.inSyncReplicas.includes(id) || adding.get(name)?.includes(id) !== true,
      );
      return replicas.includes(nodeId) ? { ...each, topic, name, replicas } : [];
    }),
  );
}

function idsOf(nodes: readonly { readonly id: number }[]): number[] {
  return nodes.map(({ id }) => id);
}
