/**
 * The two requests of a rebalance, JoinGroup and SyncGroup, each sent once. `classic-member.ts`
 * handles the errors.
 *
 * Spec: JoinGroup, SyncGroup; KIP-394 (a member id first), KIP-345 (static members), KIP-559.
 */

import type { Decoded } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AbortSignalLike } from '@odradek/world';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Coordinators } from '../../cluster/coordinators.ts';
import type { TopicPartition } from '../../cluster/topic-partition.ts';
import { ClientError, checkCode } from '../../errors/errors.ts';
import type { MembershipCounters } from '../../metrics/membership-counters.ts';
import { joinGroup } from '../../net/calls.ts';
import type { Assignor, Member, PartitionCounts } from './assignors.ts';
import {
  decodeAssignment,
  decodeAssignmentData,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
  PROTOCOL_TYPE,
} from './protocol.ts';

type Joined = Decoded<typeof joinGroup.response>;

/** The current membership. */
export interface Membership {
  readonly memberId: string;
  readonly generationId: number;
}

/** The consumer's options about its group. */
export interface GroupSettings {
  readonly groupInstanceId: string | null;
  readonly remoteAssignor: string | null;
  readonly assignors: readonly Assignor[];
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly loneHeartbeatIntervalMs?: number | undefined;
  readonly pollIntervalMsMax: number;
  readonly rack: string;
  readonly requestTimeoutMs: number;
}

/** What a member needs to send requests. */
export interface GroupParts {
  readonly cluster: Cluster;
  readonly coordinators: Coordinators;
  readonly settings: GroupSettings;
  readonly groupId: string;
  readonly lane: string;
  readonly counters: MembershipCounters;
}

/** The coordinator answers after all members have joined, or after its rebalance timeout. */
const JOIN_MARGIN_MS = 5000;

export async function requestJoin(
  parts: GroupParts,
  membership: Membership,
  topics: readonly string[],
  owned: readonly TopicPartition[],
  signal: AbortSignalLike,
): Promise<Joined> {
  const { coordinators, settings, groupId, lane } = parts;
  const { generationId, memberId } = membership;
  const protocols = settings.assignors.map((assignor) => ({
    name: assignor.name,
    metadata: encodeSubscription({
      topics,
      owned,
      generationId,
      rack: settings.rack === '' ? null : settings.rack,
      userData: assignor.userData(generationId, topics),
    }),
  }));
  return coordinators.ask(
    groupId,
    joinGroup,
    {
      groupId,
      sessionTimeoutMs: settings.sessionTimeoutMs,
      rebalanceTimeoutMs: settings.pollIntervalMsMax,
      memberId,
      groupInstanceId: settings.groupInstanceId,
      protocolType: PROTOCOL_TYPE,
      protocols,
    },
    {
      lane,
      signal,
      timeoutMs: settings.pollIntervalMsMax + JOIN_MARGIN_MS,
      codeOf: (answer) => answer.errorCode,
    },
  );
}

/** Sends the assignment if this member is the leader, and returns this member's part. */
export async function requestSync(
  parts: GroupParts,
  joined: Joined,
  counts: PartitionCounts,
  signal: AbortSignalLike,
): Promise<readonly TopicPartition[]> {
  const { coordinators, settings, groupId, lane } = parts;
  const isDividing = joined.leader === joined.memberId && !joined.skipAssignment;
  const assignments = isDividing ? await assignmentsOf(settings, joined, counts) : [];
  const answer = await coordinators.ask(
    groupId,
    wire.syncGroup,
    {
      groupId,
      generationId: joined.generationId,
      memberId: joined.memberId,
      groupInstanceId: settings.groupInstanceId,
      protocolType: joined.protocolType ?? PROTOCOL_TYPE,
      protocolName: joined.protocolName,
      assignments,
    },
    {
      lane,
      signal,
      timeoutMs: settings.pollIntervalMsMax + JOIN_MARGIN_MS,
      codeOf: ({ errorCode: code }) => code,
    },
  );
  checkCode(answer.errorCode, `group ${groupId}`);
  const assignor = settings.assignors.find(({ name }) => name === joined.protocolName);
  assignor?.onAssignment?.(decodeAssignmentData(answer.assignment));
  return decodeAssignment(answer.assignment);
}

/** All topics to which any member is subscribed. The leader needs their partition counts. */
export function topicsOf(joined: Joined): readonly string[] {
  const topics = new Set<string>();
  for (const { metadata } of joined.members) {
    for (const topic of decodeSubscription(metadata).topics) topics.add(topic);
  }
  return [...topics];
}

/** Members keep their partitions during a rebalance only if all assignors support it. */
export function isCooperative(settings: GroupSettings): boolean {
  return settings.assignors.every((assignor) => assignor.isCooperative);
}

async function assignmentsOf(
  { assignors }: GroupSettings,
  joined: Joined,
  counts: PartitionCounts,
): Promise<readonly { memberId: string; assignment: Buffer }[]> {
  const assignor = assignors.find(({ name }) => name === joined.protocolName);
  if (assignor === undefined) {
    throw new ClientError(`the group uses the unknown assignor "${joined.protocolName}"`);
  }
  const members = joined.members.map(
    ({ memberId: id, groupInstanceId: instanceId, metadata }): Member => ({
      id,
      instanceId,
      subscription: decodeSubscription(metadata),
    }),
  );
  const division = await assignor.assign(members, counts);
  return members.map(({ id }) => ({
    memberId: id,
    assignment: encodeAssignment(division.get(id) ?? [], division.userData?.get(id)),
  }));
}
