/**
 * A consumer group becomes a classic group without stopping its members: when the last member that
 * uses the consumer protocol leaves, or is replaced by one that uses the classic protocol.
 *
 * Spec: KIP-848 (Online Migration), group.consumer.migration.policy.
 */
import { errorCode } from '@odradek/wire/errors';
import { assert } from '@odradek/world/assert';
import { ClassicGroup } from '../classic-group.ts';
import type { DecisionContext } from '../decision-context.ts';
import type { GroupEntry } from '../entries.ts';
import type { Partitions } from '../modern/partitions.ts';
import { beginSession, prepareRebalance } from '../rebalance.ts';
import { namedTopics } from './classic-names.ts';
import type { ConsumerMember } from './consumer-member.ts';
import { patternEntry } from './patterns.ts';
import type { ConsumerGroup } from './types.ts';

/** Makes a classic group if members leave and all others use the classic protocol. */
export function downgradeIfClassic(
  group: ConsumerGroup,
  leaving: readonly ConsumerMember[],
  context: DecisionContext,
): boolean {
  const staying = group.members.size - leaving.length;
  const leavingClassic = leaving.filter(({ classic }) => classic !== null).length;
  if (staying === 0 || group.details.classicCount - leavingClassic !== staying) return false;
  if (!allowsDowngrade(staying, context)) return false;
  downgrade(group, { leaving, joining: undefined, rebalances: true }, context);
  return true;
}

/** Whether the replaced static member is the only one that uses the consumer protocol. */
export function mayDowngradeReplacing(
  group: ConsumerGroup,
  replaced: ConsumerMember,
  context: DecisionContext,
): boolean {
  return (
    replaced.classic === null &&
    group.details.classicCount === group.members.size - 1 &&
    allowsDowngrade(group.members.size, context)
  );
}

function allowsDowngrade(memberCount: number, { options }: DecisionContext): boolean {
  return options.consumer.migration.downgrades && memberCount <= options.sizeMax;
}

/**
 * Replaces the group by a classic one. Appends the entries of this decision, and those that replace
 * the group.
 */
export function downgrade(
  group: ConsumerGroup,
  change: {
    readonly leaving: readonly ConsumerMember[];
    /** Replaces the static member with the same instance id. */
    readonly joining: ConsumerMember | undefined;
    readonly rebalances: boolean;
  },
  context: DecisionContext,
): ClassicGroup {
  const { groupId } = group;
  const { joining } = change;
  const replaced = replacedId(group, joining);
  // Earlier entries of this decision have replaced the old static member already.
  const memberIds = Array.from(group.members.keys(), (memberId) =>
    joining !== undefined && memberId === replaced ? joining.memberId : memberId,
  );
  const classic = classicGroupOf(group, change, context);
  const value = classic.toMetadata(({ assignment }) => assignment);
  const entries: GroupEntry[] = [
    ...groupTombstones(group, memberIds),
    { type: 'group-metadata', groupId, value },
  ];
  context.newClassicGroups.set(groupId, classic);
  context.effects.append(entries, (error, later) => {
    if (error === errorCode.NONE) return;
    later.newClassicGroups.delete(groupId);
    classic.cancelDeadlines(later.deadlines);
  });
  for (const { memberId, sessionTimeoutMs } of classic.members.values()) {
    beginSession(classic, memberId, sessionTimeoutMs, context);
  }
  if (change.rebalances) prepareRebalance(classic, context);
  return classic;
}

/** The tombstones of the group and of the members that the log has then. */
export function groupTombstones(
  { groupId, details }: ConsumerGroup,
  memberIds: Iterable<string>,
): GroupEntry[] {
  const tombstone = { kind: 'consumer', groupId, value: null } as const;
  const members = Array.from(memberIds, (memberId) => ({ ...tombstone, memberId }));
  return [
    ...members.map((member) => ({ type: 'current-assignment', ...member }) as const),
    ...members.map((member) => ({ type: 'target-assignment', ...member }) as const),
    { type: 'target-epoch', ...tombstone },
    ...members.map((member) => ({ type: 'member', ...member }) as const),
    ...Array.from(details.subscriptions.resolved().keys(), (pattern) =>
      patternEntry(groupId, pattern, null),
    ),
    { type: 'consumer-topics', ...tombstone },
    { type: 'group-epoch', ...tombstone },
  ];
}

/** The static member whose place `joining` takes. */
function replacedId(group: ConsumerGroup, joining: ConsumerMember | undefined): string | undefined {
  return joining?.instanceId == null ? undefined : group.staticMember(joining.instanceId)?.memberId;
}

function classicGroupOf(
  group: ConsumerGroup,
  change: { leaving: readonly ConsumerMember[]; joining: ConsumerMember | undefined },
  context: DecisionContext,
): ClassicGroup {
  const { joining } = change;
  const leaving = new Set(change.leaving.map(({ memberId }) => memberId));
  const replaced = replacedId(group, joining);
  const members: { readonly member: ConsumerMember; readonly target: Partitions }[] = [];
  for (const member of group.members.values()) {
    const { memberId } = member;
    if (leaving.has(memberId) || memberId === replaced) continue;
    members.push({ member, target: group.targetOf(memberId) });
  }
  if (joining !== undefined) {
    members.push({ member: joining, target: group.targetOf(replaced ?? joining.memberId) });
  }
  const classic = ClassicGroup.restore(group.groupId, {
    generation: group.epoch,
    stateTimestampMs: context.now.wallMs,
    members: members.map(({ member }) => {
      assert(member.classic !== null, 'a classic group has members of its protocol only');
      const { sessionTimeoutMs, protocols } = member.classic;
      const { memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs } = member;
      return {
        memberId,
        groupInstanceId: instanceId,
        clientId,
        clientHost,
        protocolType: 'consumer',
        rebalanceTimeoutMs,
        sessionTimeoutMs,
        protocols,
      };
    }),
  });
  classic.learnSubscribedTopics(context.options.subscribedTopics);
  const { consumer, topics } = context.options;
  for (const { member, target } of members) {
    const restored = classic.members.get(member.memberId);
    const subscription = restored?.metadata(classic.protocolName);
    if (restored === undefined || subscription === undefined) continue;
    restored.assignment = consumer.toAssignment(namedTopics(target, topics), subscription);
  }
  return classic;
}
