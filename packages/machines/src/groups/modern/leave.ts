/**
 * How members leave a modern group: by themselves, because their session has expired, or because
 * they took too long to give up partitions or tasks.
 *
 * Spec: KIP-848, KIP-932, KIP-1071; KIP-345 (static members).
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import { memberTombstones } from './entries.ts';
import type { Kinds, ModernKind } from './group-kind.ts';
import { limitRevocation, startSession, unknownMember } from './heartbeat.ts';
import { LEAVING_FOR_A_WHILE } from './member-state.ts';
import type { MemberDeadline } from './member-timers.ts';
import type { ModernGroup } from './modern-group.ts';
import { Refusal } from './refusal.ts';
import { findStatic } from './static-members.ts';

export function leave<K extends ModernKind>(
  group: ModernGroup<K>,
  request: Kinds[K]['request'],
  context: DecisionContext,
): Kinds[K]['reply'] | Refusal {
  const { type, kind, groupId } = group;
  const { memberId, memberEpoch } = request;
  kind.beforeLeaving?.(group, request);
  const member = findStatic(group, request, context) ?? group.members.get(memberId);
  if (member instanceof Refusal) return member;
  if (member === undefined) return unknownMember(groupId, memberId);
  if (memberEpoch === LEAVING_FOR_A_WHILE && kind.away !== undefined) {
    const value = kind.away(member);
    context.effects.write<K>({ type: 'current-assignment', kind: type, groupId, memberId, value });
  } else {
    removeMembers(group, [member], context);
  }
  return { ...kind.refuse(errorCode.NONE, null), memberId, memberEpoch };
}

/**
 * Removes members and begins another epoch, whose target divides their partitions among the others.
 */
export function removeMembers<K extends ModernKind>(
  group: ModernGroup<K>,
  leaving: readonly Kinds[K]['member'][],
  context: DecisionContext,
): void {
  const { type: kind, groupId } = group;
  const { effects, timers, now } = context;
  if (leaving.length === 0 || group.kind.downgrade?.(group, leaving, context) === true) return;
  for (const { memberId } of leaving) {
    effects.write<K>(...memberTombstones(kind, groupId, memberId));
    timers.leaving(groupId, memberId, now.steadyMs);
  }
  const value = group.kind.epochWithout(group, leaving, context);
  effects.write<K>({ type: 'group-epoch', kind, groupId, value });
  if (leaving.length < group.members.size) return;
  // An empty group has its target, and its next member need not wait for the assignment interval.
  const reached = { epoch: value.epoch, timestampMs: 0 };
  effects.write<K>({ type: 'target-epoch', kind, groupId, value: reached });
}

/** The session or another timer of a member has expired. */
export function expireMember<K extends ModernKind>(
  group: ModernGroup<K>,
  { memberId, timer, memberEpoch }: MemberDeadline,
  context: DecisionContext,
): void {
  const member = group.members.get(memberId);
  if (member === undefined) {
    context.timers.forgetMember(group.groupId, memberId);
    return;
  }
  // The member has moved to another epoch: it has given up what it had to.
  if (timer === 'rebalance' && member.memberEpoch !== memberEpoch) return;
  removeMembers(group, [member], context);
  context.effects.appendWritten();
}

/** Starts the timers of all members, after the group was loaded from its log. */
export function startTimers<K extends ModernKind>(
  group: ModernGroup<K>,
  context: DecisionContext,
): void {
  for (const member of group.members.values()) {
    startSession(group, member.memberId, context);
    limitRevocation(group, member, context);
  }
}
