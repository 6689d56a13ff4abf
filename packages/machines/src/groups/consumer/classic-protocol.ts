/**
 * Members of a consumer group that use the classic protocol: JoinGroup, SyncGroup, Heartbeat and
 * LeaveGroup, answered from the target that the coordinator computes. The generation of such a
 * member is its member epoch. There is no leader, and no member waits for others to join.
 *
 * Spec: KIP-848 (Online Migration); JoinGroup and the like as in KIP-62, KIP-345, KIP-394.
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import { checkRoom, reconcile, writeIfChanged } from '../modern/heartbeat.ts';
import { removeMembers } from '../modern/leave.ts';
import type { TopicPartitions } from '../modern/partitions.ts';
import { Refusal } from '../modern/refusal.ts';
import { checkInstance, replaceStatic } from '../modern/static-members.ts';
import { sameNames } from '../modern/subscriptions.ts';
import { assignTarget } from '../modern/target.ts';
import type {
  HeartbeatRequest,
  JoinReply,
  JoinRequest,
  LeaveReply,
  LeaveRequest,
  SyncReply,
  SyncRequest,
  Waiter,
} from '../requests.ts';
import { joinError, syncError } from '../requests.ts';
import { identifiedTopics, namedTopics } from './classic-names.ts';
import { nextConsumerEpoch } from './consumer-kind.ts';
import {
  type ClassicMembership,
  type ConsumerMember,
  newConsumerMember,
  sameMetadata,
} from './consumer-member.ts';
import { downgrade, mayDowngradeReplacing } from './downgrade.ts';
import { changePattern } from './patterns.ts';
import type { ConsumerGroup } from './types.ts';

/** A member that uses the classic protocol. */
type ClassicConsumer = ConsumerMember & { readonly classic: ClassicMembership };

/** Answers when its entries are stored, or at once when it is refused. */
export function joinClassic(
  group: ConsumerGroup,
  request: JoinRequest,
  waiter: Waiter<JoinReply>,
  context: DecisionContext,
): void {
  const refused = tryJoin(group, request, waiter, context);
  if (refused !== undefined) context.effects.answerJoin(waiter, refused);
}

function tryJoin(
  group: ConsumerGroup,
  request: JoinRequest,
  waiter: Waiter<JoinReply>,
  context: DecisionContext,
): JoinReply | undefined {
  const { groupInstanceId: instanceId, protocolType, protocols } = request;
  const { migration } = context.options.consumer;
  const isUnknown = request.memberId === '';
  const memberId = isUnknown ? request.freshMemberId : request.memberId;
  if (!migration.upgrades && !migration.downgrades) {
    return refusal(errorCode.INCONSISTENT_GROUP_PROTOCOL);
  }
  if (checkRoom(group, group.placeOf({ memberId, instanceId }), context) !== undefined) {
    return refusal(errorCode.GROUP_MAX_SIZE_REACHED);
  }
  if (protocolType !== 'consumer' || !group.details.supportsClassic(protocols)) {
    return refusal(errorCode.INCONSISTENT_GROUP_PROTOCOL);
  }
  if (isUnknown && instanceId === null && request.requiresKnownMemberId) {
    return joinError(errorCode.MEMBER_ID_REQUIRED, memberId);
  }
  // Checked this late because a request for a member id need not have a subscription yet.
  const subscription = context.options.consumer.subscriptionOf(protocols[0]?.metadata ?? NO_BYTES);
  if (subscription === undefined) {
    return refusal(errorCode.INCONSISTENT_GROUP_PROTOCOL);
  }
  const member = findMember(group, { memberId, instanceId, isUnknown }, context);
  if (typeof member === 'number') return refusal(member);
  const { sessionTimeoutMs, rebalanceTimeoutMs } = request;
  const updated: ClassicConsumer = {
    ...member,
    instanceId: instanceId ?? member.instanceId,
    rackId: subscription.rackId ?? member.rackId,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? member.rebalanceTimeoutMs : rebalanceTimeoutMs,
    subscribedTopicNames: new Set(subscription.topics),
    // The classic protocol has no patterns: its clients match topics by themselves.
    subscribedTopicRegex: '',
    clientId: request.clientId,
    clientHost: request.clientHost,
    classic: { sessionTimeoutMs, protocols },
  };
  const reported = identifiedTopics(subscription.ownedPartitions, context.options.topics);
  joinGroup(group, { present: member, updated }, { reported, waiter }, context);
  return undefined;
}

/** Without a member id, as in Kafka; classic groups repeat that of the request. */
function refusal(error: number): JoinReply {
  return joinError(error, '');
}

/** Takes the member into the group, and answers its join. */
function joinGroup(
  group: ConsumerGroup,
  change: { readonly present: ConsumerMember; readonly updated: ClassicConsumer },
  join: {
    readonly reported: readonly TopicPartitions[];
    readonly waiter: Waiter<JoinReply>;
  },
  context: DecisionContext,
): void {
  const { present, updated } = change;
  const { reported } = join;
  const replaced = updated.instanceId === null ? undefined : group.staticMember(updated.instanceId);
  const becomesClassic = replaced !== undefined && mayDowngradeReplacing(group, replaced, context);
  if (!sameMetadata(updated, present)) writeIfChanged(group, change, context);
  const pattern = changePattern(group, change, () => false, context);
  const needsEpoch =
    !sameNames(updated.subscribedTopicNames, present.subscribedTopicNames) || pattern !== 'same';
  const how = { needsEpoch, subscriptionChanged: needsEpoch, reported };
  const next = nextConsumerEpoch(group, change, how, context);
  if (becomesClassic) {
    const isStale = group.targetEpoch < next.epoch;
    const target = { epoch: group.targetEpoch, target: group.targetOf(group.placeOf(updated)) };
    const member = isStale ? updated : reconcile(group, updated, target, how, context);
    const joining = member instanceof Refusal ? updated : member;
    downgrade(group, { leaving: [], joining, rebalances: isStale }, context);
    answerWhenStored(joining, updated, join.waiter, { context, groupId: undefined });
    return;
  }
  const target = assignTarget(group, updated, next, context);
  const member = reconcile(group, updated, target, how, context);
  const joined = member instanceof Refusal ? updated : member;
  answerWhenStored(joined, updated, join.waiter, { context, groupId: group.groupId });
}

function answerWhenStored(
  joined: ConsumerMember,
  { classic, rebalanceTimeoutMs }: ClassicConsumer,
  waiter: Waiter<JoinReply>,
  options: { readonly context: DecisionContext; readonly groupId: string | undefined },
): void {
  const { groupId } = options;
  const { memberId } = joined;
  options.context.effects.append([], (error, later) => {
    if (error !== errorCode.NONE) {
      later.effects.answerJoin(waiter, refusal(error));
      return;
    }
    // Undefined when the group has become a classic one, which has timers of its own.
    if (groupId !== undefined) {
      const { steadyMs } = later.now;
      later.timers.cancel('join', groupId, memberId);
      later.timers.set('session', { groupId, memberId }, steadyMs + classic.sessionTimeoutMs);
      later.timers.set('sync', { groupId, memberId }, steadyMs + rebalanceTimeoutMs);
    }
    later.effects.answerJoin(waiter, {
      ...joinError(errorCode.NONE, memberId),
      generationId: joined.memberEpoch,
      protocolType: 'consumer',
      protocolName: classic.protocols[0]?.name ?? '',
    });
  });
}

/** The member, or a new one; or the error for a static member with the wrong id. */
function findMember(
  group: ConsumerGroup,
  who: { readonly memberId: string; readonly instanceId: string | null; isUnknown: boolean },
  context: DecisionContext,
): ConsumerMember | number {
  const { memberId, instanceId } = who;
  if (instanceId === null) return group.members.get(memberId) ?? newConsumerMember(memberId);
  const present = group.staticMember(instanceId);
  if (who.isUnknown) {
    if (present === undefined) return newConsumerMember(memberId);
    return replaceStatic(group, present, memberId, context);
  }
  const refused = checkInstance(present, { memberId, instanceId });
  return refused?.errorCode ?? present ?? errorCode.UNKNOWN_MEMBER_ID;
}

export function syncClassic(
  group: ConsumerGroup,
  request: SyncRequest,
  waiter: Waiter<SyncReply>,
  context: DecisionContext,
): void {
  const { groupId } = group;
  const member = classicMember(group, request);
  const refused = typeof member === 'number' ? member : checkSync(group, member, request, context);
  if (typeof member === 'number' || refused !== errorCode.NONE) {
    context.effects.answerSync(waiter, syncError(refused));
    return;
  }
  const { consumer, topics } = context.options;
  const subscription = member.classic.protocols[0]?.metadata ?? NO_BYTES;
  const assignment = consumer.toAssignment(namedTopics(member.assigned, topics), subscription);
  const { memberId } = member;
  // Nothing is written, but the assignment in the answer must be committed.
  context.effects.append([], (error, later) => {
    if (error !== errorCode.NONE) {
      later.effects.answerSync(waiter, syncError(error));
      return;
    }
    const atMs = later.now.steadyMs + member.classic.sessionTimeoutMs;
    later.timers.cancel('sync', groupId, memberId);
    later.timers.set('session', { groupId, memberId }, atMs);
    const { protocolType, protocolName } = request;
    later.effects.answerSync(waiter, { errorCode: error, protocolType, protocolName, assignment });
  });
}

/** 0, or an error such as the one that makes the member join again. */
export function heartbeatClassic(
  group: ConsumerGroup,
  request: HeartbeatRequest,
  context: DecisionContext,
): number {
  const { groupId } = group;
  const member = classicMember(group, request);
  if (typeof member === 'number') return member;
  const { memberId, memberEpoch } = member;
  if (memberEpoch !== request.generationId) return errorCode.ILLEGAL_GENERATION;
  const atMs = context.now.steadyMs + member.classic.sessionTimeoutMs;
  context.timers.set('session', { groupId, memberId }, atMs);
  const mustJoin =
    memberEpoch < group.targetEpoch ||
    member.state === 'unrevoked' ||
    (member.state === 'unreleased' && !waitsForOthers(group, member));
  if (!mustJoin) return errorCode.NONE;
  awaitJoin(group, member, context);
  return errorCode.REBALANCE_IN_PROGRESS;
}

export function leaveClassic(
  group: ConsumerGroup,
  request: LeaveRequest,
  context: DecisionContext,
): LeaveReply {
  const leaving = new Map<string, ConsumerMember>();
  const members = request.members.map((identity) => {
    const { memberId, groupInstanceId: instanceId } = identity;
    const member =
      instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
    // An operator removes a static member without knowing its member id.
    const refused =
      instanceId === null || memberId === ''
        ? undefined
        : checkInstance(member, { memberId, instanceId });
    if (refused !== undefined) return { ...identity, errorCode: refused.errorCode };
    if (member === undefined) return { ...identity, errorCode: errorCode.UNKNOWN_MEMBER_ID };
    leaving.set(member.memberId, member);
    return { ...identity, errorCode: errorCode.NONE };
  });
  removeMembers(group, [...leaving.values()], context);
  return { errorCode: errorCode.NONE, members };
}

function checkSync(
  group: ConsumerGroup,
  member: ClassicConsumer,
  request: SyncRequest,
  context: DecisionContext,
): number {
  if (member.memberEpoch !== request.generationId) return errorCode.ILLEGAL_GENERATION;
  const { protocolType, protocolName } = request;
  const isOther =
    (protocolType !== null && protocolType !== 'consumer') ||
    (protocolName !== null && protocolName !== member.classic.protocols[0]?.name);
  if (isOther) return errorCode.INCONSISTENT_GROUP_PROTOCOL;
  // A member that gives up partitions has joined already, and goes on from there.
  const mustJoin = group.targetEpoch > member.memberEpoch && member.state !== 'unrevoked';
  if (!mustJoin) return errorCode.NONE;
  awaitJoin(group, member, context);
  return errorCode.REBALANCE_IN_PROGRESS;
}

/** A member that was told to join again must do so within its rebalance timeout. */
function awaitJoin(group: ConsumerGroup, member: ClassicConsumer, context: DecisionContext): void {
  const { groupId } = group;
  const { memberId, rebalanceTimeoutMs } = member;
  if (context.timers.isSet('join', groupId, memberId)) return;
  context.timers.set('join', { groupId, memberId }, context.now.steadyMs + rebalanceTimeoutMs);
}

/** Whether another member still has a partition of its target. */
function waitsForOthers(group: ConsumerGroup, member: ConsumerMember): boolean {
  for (const [topicId, partitions] of group.targetOf(member.memberId)) {
    const owned = member.assigned.get(topicId);
    for (const partition of partitions) {
      if (owned?.has(partition) === true) continue;
      if (group.details.partitionEpoch(topicId, partition) !== undefined) return true;
    }
  }
  return false;
}

function classicMember(
  group: ConsumerGroup,
  who: { readonly memberId: string; readonly groupInstanceId: string | null },
): ClassicConsumer | number {
  const { memberId, groupInstanceId: instanceId } = who;
  const member = instanceId === null ? group.members.get(memberId) : group.staticMember(instanceId);
  const refused = instanceId === null ? undefined : checkInstance(member, { memberId, instanceId });
  if (refused !== undefined) return refused.errorCode;
  if (member === undefined || !isClassic(member)) return errorCode.UNKNOWN_MEMBER_ID;
  return member;
}

function isClassic(member: ConsumerMember): member is ClassicConsumer {
  return member.classic !== null;
}

const NO_BYTES = new Uint8Array(0);
