/**
 * How streams groups differ from other modern groups: members do not subscribe to topics. They send
 * the topology of their application, and are assigned its tasks. Each active task has one owner;
 * standbys copy its state.
 *
 * Spec: KIP-1071.
 */
import type { GroupKind } from '../modern/group-kind.ts';
import { JOINING, LEAVING_FOR_A_WHILE } from '../modern/member-state.ts';
import { replaceEmpty } from '../modern/modern-groups.ts';
import { ownedSince } from '../modern/partitions.ts';
import { answer, reportedBy } from './answer.ts';
import { describeStreamsGroup } from './describe.ts';
import { nextStreamsEpoch, STANDBY_REPLICAS } from './next-epoch.ts';
import { reconcile } from './reconciliation.ts';
import { type StreamsHeartbeat, streamsRefusal } from './requests.ts';
import { sticky } from './sticky-assignor.ts';
import { StreamsDetails } from './streams-details.ts';
import {
  newStreamsMember,
  type StreamsMember,
  sameAssignment,
  sameMetadata,
} from './streams-member.ts';
import { areOwned, isEmptyTaskSet, NO_OWNED_TASKS, NO_TASKS, sameTasks } from './tasks.ts';

export const streamsKind: GroupKind<'streams'> = {
  type: 'streams',
  initialEpoch: {
    epoch: 1,
    metadataHash: 0n,
    validatedTopologyEpoch: -1,
    assignmentConfigs: new Map(),
  },
  emptyTarget: NO_TASKS,
  newDetails: () => new StreamsDetails(),
  newMember: newStreamsMember,
  withoutAssignment: (member) => ({
    ...member,
    assigned: NO_OWNED_TASKS,
    pendingRevocation: NO_OWNED_TASKS,
  }),

  stateOf: ({ details, current }) =>
    details.topology?.epoch === current.validatedTopologyEpoch ? undefined : 'NotReady',
  isSubscribedTo: ({ isEmpty, details }, topic) => !isEmpty && details.readers.has(topic),
  dependsOn: ({ details }, topic) => details.requiredTopics.has(topic),

  upgrade: (classic, context) => replaceEmpty(streamsKind, classic, context),
  ownsReported: ({ assigned }, { activeTasks, standbyTasks, warmupTasks }) =>
    areOwned(activeTasks, assigned.active) &&
    areOwned(standbyTasks, assigned.standby) &&
    areOwned(warmupTasks, assigned.warmup),
  update,
  nextEpoch: nextStreamsEpoch,

  assign(group, members, { configured, assignmentConfigs }) {
    // Tasks need all topics.
    if (configured.status !== undefined || configured.subtopologies === undefined) return new Map();
    return sticky({
      members: Array.from(members.values(), (member) => ({
        memberId: member.memberId,
        processId: member.processId,
        target: group.targetOf(group.placeOf(member)),
        stored: group.details.offsets.get(member.memberId)?.taskOffsets ?? [],
      })),
      subtopologies: Array.from(
        configured.subtopologies,
        ([subtopologyId, { taskCount, isStateful }]) => ({ subtopologyId, taskCount, isStateful }),
      ),
      standbyReplicas: Number(assignmentConfigs.get(STANDBY_REPLICAS) ?? 0),
    });
  },
  sameTarget: sameTasks,

  reported: reportedBy,
  reconcile({ details: { processes } }, member, { epoch, target }, { reported }) {
    const isUnknown = member.state === 'unknown';
    if (isUnknown && (reported === null || !isEmptyTaskSet(reported))) return undefined;
    const next = reconcile(member, {
      epoch,
      target,
      reported,
      isActive: (subtopologyId, partition) => processes.isActive(subtopologyId, partition),
      isIn: (processId, id, partition) => processes.isIn(processId, id, partition),
    });
    return sameAssignment(next, member) ? member : next;
  },
  revocationTimeoutMs: ({ state, rebalanceTimeoutMs }) =>
    state === 'unrevoked' ? rebalanceTimeoutMs : undefined,

  answer,
  refuse: streamsRefusal,
  // A member that has failed may ask the others to shut down before it leaves.
  beforeLeaving({ details }, { shutdownApplication, memberId }) {
    if (shutdownApplication) details.shutdownBy ??= memberId;
  },
  /** It keeps its tasks, so that nobody else gets them. */
  away: (member) => ({
    ...member,
    memberEpoch: LEAVING_FOR_A_WHILE,
    pendingRevocation: NO_OWNED_TASKS,
    assigned: { ...member.assigned, active: ownedSince(member.assigned.active, 0) },
  }),
  epochWithout: ({ current }) => ({ ...current, epoch: current.epoch + 1 }),

  ownedSince({ details }, { assigned, pendingRevocation }, { topic, index }) {
    const subtopologyId = details.readers.get(topic) ?? '';
    return (
      assigned.active.get(subtopologyId)?.get(index) ??
      pendingRevocation.active.get(subtopologyId)?.get(index)
    );
  },

  describe: describeStreamsGroup,
  tombstones: ({ groupId }) => [
    { type: 'target-epoch', kind: 'streams', groupId, value: null },
    { type: 'group-epoch', kind: 'streams', groupId, value: null },
    { type: 'streams-topology', kind: 'streams', groupId, value: null },
  ],
};

function update(member: StreamsMember, request: StreamsHeartbeat): StreamsMember {
  const { rebalanceTimeoutMs, clientTags } = request;
  const updated = {
    ...member,
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? member.topologyEpoch,
    clientId: request.clientId,
    clientHost: request.clientHost,
    processId: request.processId ?? member.processId,
    // A static member that comes back without an endpoint has none.
    userEndpoint:
      request.userEndpoint ?? (request.memberEpoch === JOINING ? null : member.userEndpoint),
    clientTags:
      clientTags === null
        ? member.clientTags
        : new Map(clientTags.map(({ key, value }) => [key, value])),
  };
  return sameMetadata(updated, member) ? member : updated;
}
