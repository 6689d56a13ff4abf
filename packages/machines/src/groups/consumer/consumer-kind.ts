/**
 * How consumer groups differ from other modern groups: members subscribe to topics by name or by
 * pattern, may be static, and may use the classic protocol. Each partition has one owner.
 *
 * Spec: KIP-848; KIP-345 (static members).
 */

import type { Assignor } from '../assignors/assignor.ts';
import { range } from '../assignors/range.ts';
import { uniform } from '../assignors/uniform.ts';
import type { DecisionContext } from '../decision-context.ts';
import { NO_TOPIC_ID } from '../entries.ts';
import type { GroupKind, MemberChange, Outcome } from '../modern/group-kind.ts';
import { heartbeatIntervalMs, isReconciled } from '../modern/heartbeat-interval.ts';
import { JOINING, LEAVING_FOR_A_WHILE } from '../modern/member-state.ts';
import {
  listPartitions,
  NO_PARTITIONS,
  NOTHING_OWNED,
  ownedSince,
  ownsAll,
  sameOwned,
  samePartitions,
} from '../modern/partitions.ts';
import { Refusal } from '../modern/refusal.ts';
import { type PartitionsReply, partitionsRefusal } from '../modern/replies.ts';
import { assignmentInput, epochWith, nextSubscriptionEpoch } from '../modern/subscribed-groups.ts';
import { sameNames } from '../modern/subscriptions.ts';
import { ConsumerDetails } from './consumer-details.ts';
import {
  type ConsumerMember,
  newConsumerMember,
  sameAssignment,
  sameMetadata,
} from './consumer-member.ts';
import { describeConsumerGroup } from './describe.ts';
import { downgradeIfClassic, groupTombstones } from './downgrade.ts';
import { changePattern, patternEntry } from './patterns.ts';
import { reconcile } from './reconciliation.ts';
import { type ConsumerHeartbeat } from './requests.ts';
import type { ConsumerEpoch, ConsumerGroup } from './types.ts';
import { upgrade } from './upgrade.ts';

const consumerAssignors: Readonly<Record<string, Assignor>> = { uniform, range };

export const consumerKind: GroupKind<'consumer'> = {
  type: 'consumer',
  initialEpoch: { epoch: 1, metadataHash: 0n },
  emptyTarget: NO_PARTITIONS,
  newDetails: () => new ConsumerDetails(),
  newMember: newConsumerMember,
  withoutAssignment: (member) => ({
    ...member,
    assigned: NOTHING_OWNED,
    pendingRevocation: NOTHING_OWNED,
  }),

  isSubscribedTo: ({ details }, topic) => details.subscriptions.includes(topic),
  dependsOn: ({ details }, topic) => details.subscriptions.includes(topic),

  upgrade: (classic, context) => upgrade(consumerKind, classic, context),
  ownsReported: ({ assigned }, { topicPartitions }) => ownsAll(assigned, topicPartitions),
  update,

  nextEpoch(group, change, request, context) {
    const pattern = changePattern(group, change, request.mayDescribe, context);
    if (pattern instanceof Refusal) return pattern;
    const namesChanged = !sameNames(
      change.updated.subscribedTopicNames,
      change.present.subscribedTopicNames,
    );
    // A pattern whose topics are not known yet leads to another epoch once they are.
    const needsEpoch =
      namesChanged || pattern === 'known' || changesAssignor(group, change, context);
    const subscriptionChanged = namesChanged || pattern !== 'same';
    return nextConsumerEpoch(group, change, { needsEpoch, subscriptionChanged }, context);
  },

  assign(group, members, next, { options }) {
    const name = next.assignor ?? options.consumer.assignors[0] ?? 'uniform';
    const assign = consumerAssignors[name] ?? uniform;
    return assign(
      assignmentInput(group, members, next, {
        topics: options.topics,
        topicsOf: (member) => subscribedTopics(group, member),
        instanceOf: ({ instanceId }) => instanceId,
      }),
    );
  },
  sameTarget: samePartitions,

  reported: ({ topicPartitions }) => topicPartitions,
  reconcile(group, member, to, { subscriptionChanged, reported }, { options }) {
    const isThere = member.state === 'stable' && member.memberEpoch === to.epoch;
    if (isThere && !subscriptionChanged) return member;
    if (member.state === 'unknown' && reported?.length !== 0) return undefined;
    const subscribed = new Set(subscribedTopics(group, member));
    const next = reconcile(member, {
      ...to,
      subscriptionChanged,
      reported,
      hasSubscription: subscribed.size > 0,
      isSubscribedTo: (topicId) => {
        const topic = options.topics.byId(topicId);
        return topic !== undefined && subscribed.has(topic.name);
      },
      partitionEpoch: (topicId, partition) => group.details.partitionEpoch(topicId, partition),
    });
    return sameAssignment(next, member) ? member : next;
  },
  revocationTimeoutMs: ({ pendingRevocation, rebalanceTimeoutMs }) =>
    pendingRevocation.size === 0 ? undefined : rebalanceTimeoutMs,

  answer,
  refuse: partitionsRefusal,

  /** It keeps its partitions, so that nobody else gets them. */
  away: (member) => ({
    ...member,
    memberEpoch: LEAVING_FOR_A_WHILE,
    pendingRevocation: NOTHING_OWNED,
    assigned: ownedSince(member.assigned, 0),
  }),
  downgrade: downgradeIfClassic,
  epochWithout(group, leaving, context) {
    const { groupId } = group;
    const subscriptions = group.details.subscriptions.copy();
    for (const member of leaving) subscriptions.remove(member);
    for (const pattern of new Set(leaving.map((member) => member.subscribedTopicRegex ?? ''))) {
      if (!subscriptions.dropUnused(pattern)) continue;
      context.effects.write(patternEntry(groupId, pattern, null));
    }
    return epochWith(group, subscriptions, context);
  },

  isClassic: ({ classic }) => classic !== null,
  ownedSince(_group, { assigned, pendingRevocation }, { topic, topicId, index }, { topics }) {
    const id = topicId === NO_TOPIC_ID ? topics.byName(topic)?.id : topicId;
    if (id === undefined) return undefined;
    return assigned.get(id)?.get(index) ?? pendingRevocation.get(id)?.get(index);
  },
  // Java's consumer keeps positions by the topic's name, and commits them with the newest id that it knows.
  readsPredecessor(member, { topic, topicId, index }, { topics }) {
    const { assigned, pendingRevocation, subscribedTopicNames, subscribedTopicRegex } = member;
    const id = topicId === NO_TOPIC_ID ? (topics.byName(topic)?.id ?? topicId) : topicId;
    if (assigned.get(id)?.has(index) || pendingRevocation.get(id)?.has(index)) return false;
    if (!subscribedTopicNames.has(topic) && !subscribedTopicRegex) return false;
    return [...assigned, ...pendingRevocation].some(
      ([held, partitions]) => partitions.has(index) && topics.byId(held) === undefined,
    );
  },

  describe: describeConsumerGroup,
  tombstones: (group) => groupTombstones(group, group.members.keys()),
};

function changesAssignor(
  { details }: ConsumerGroup,
  { present, updated }: MemberChange<ConsumerMember>,
  { options }: DecisionContext,
): boolean {
  if (present.serverAssignor === updated.serverAssignor) return false;
  const [usual] = options.consumer.assignors;
  return (
    (details.preferredAssignor() ?? usual) !==
    (details.preferredAssignor(present, updated) ?? usual)
  );
}

/** The next epoch, for members of either protocol. */
export function nextConsumerEpoch(
  group: ConsumerGroup,
  change: MemberChange<ConsumerMember>,
  why: { readonly needsEpoch: boolean; readonly subscriptionChanged: boolean },
  context: DecisionContext,
): ConsumerEpoch {
  const { details, groupId } = group;
  const looks = why.needsEpoch || group.refresh.isDue(group.epoch);
  const next = nextSubscriptionEpoch(group, change, why, context);
  if (looks && details.hasPartitionMetadata) {
    context.effects.write({ type: 'consumer-topics', kind: 'consumer', groupId, value: null });
  }
  const assignor = details.preferredAssignor(change.present, change.updated);
  return { ...next, assignor, subscriptionChanged: why.subscriptionChanged };
}

/** The topics that a member is subscribed to, by name and by pattern, existing or not. */
function* subscribedTopics(
  { details }: ConsumerGroup,
  { subscribedTopicNames, subscribedTopicRegex }: ConsumerMember,
): Generator<string> {
  yield* subscribedTopicNames;
  const resolved = details.subscriptions.resolved().get(subscribedTopicRegex ?? '');
  for (const topic of resolved?.topics ?? []) if (!subscribedTopicNames.has(topic)) yield topic;
}

function update(member: ConsumerMember, request: ConsumerHeartbeat): ConsumerMember {
  const { subscribedTopicNames: names, rebalanceTimeoutMs } = request;
  const updated = {
    ...member,
    instanceId: request.instanceId ?? member.instanceId,
    rackId: request.rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? member.serverAssignor,
    subscribedTopicNames: names === null ? member.subscribedTopicNames : new Set(names),
    subscribedTopicRegex: request.subscribedTopicRegex ?? member.subscribedTopicRegex,
    clientId: request.clientId,
    clientHost: request.clientHost,
    classic: null,
  };
  return sameMetadata(updated, member) ? member : updated;
}

function answer(
  group: ConsumerGroup,
  { request, present, member, target, next }: Outcome<'consumer'>,
  context: DecisionContext,
): PartitionsReply {
  const isJoining = request.memberEpoch === JOINING;
  const { heartbeatIntervalMs: configuredMs } = context.options.consumer.timesOf(group.groupId);
  const isNew = isJoining || isFull(request) || !sameOwned(present.assigned, member.assigned);
  return {
    ...partitionsRefusal(0, null),
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    // Members of the classic protocol have an interval of their own, and the others wait for them
    // anyway.
    heartbeatIntervalMs:
      group.details.classicCount > 0
        ? configuredMs
        : heartbeatIntervalMs(
            group,
            { isReconciled: isReconciled(member, target, next), isJoining },
            context,
          ),
    assignment: isNew ? listPartitions(member.assigned) : null,
  };
}

/**
 * Whether the request has all fields, as after an error: then the answer has the assignment, too.
 */
function isFull(request: ConsumerHeartbeat): boolean {
  return (
    request.rebalanceTimeoutMs !== -1 &&
    (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
    request.topicPartitions !== null
  );
}
