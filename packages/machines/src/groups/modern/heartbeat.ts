/**
 * A heartbeat to a modern group: how members join, say what they want, and get what they are to have.
 *
 * 1. find       the member, or make a new one
 * 2. update     it with what the request says
 * 3. epoch      another one begins if members or topics have changed (`GroupKind.nextEpoch`)
 * 4. target     computed for all members, once for each epoch (`target.ts`)
 * 5. reconcile  this member alone, one step towards its target (`GroupKind.reconcile`)
 *
 * A heartbeat without anything new does none of this, however large the group is.
 * Spec: KIP-848, KIP-932, KIP-1071.
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import type { Kinds, MemberChange, MemberTarget, ModernKind } from './group-kind.ts';
import { JOINING } from './member-state.ts';
import type { ModernGroup } from './modern-group.ts';
import { Refusal } from './refusal.ts';
import { findStatic } from './static-members.ts';
import { assignTarget } from './target.ts';

export function heartbeat<K extends ModernKind>(
  group: ModernGroup<K>,
  request: Kinds[K]['request'],
  context: DecisionContext,
): Kinds[K]['reply'] | Refusal {
  const { kind } = group;
  const present = findMember(group, request, context);
  if (present instanceof Refusal) return present;
  const change = { present, updated: kind.update(present, request) };
  writeIfChanged(group, change, context);
  const next = kind.nextEpoch(group, change, request, context);
  if (next instanceof Refusal) return next;
  const target = assignTarget(group, change.updated, next, context);
  const { subscriptionChanged } = next;
  const how = { subscriptionChanged, reported: kind.reported(request) };
  const member = reconcile(group, change.updated, target, how, context);
  if (member instanceof Refusal) return member;
  if (member !== change.updated) limitRevocation(group, member, context);
  startSession(group, member.memberId, context);
  return kind.answer(group, { request, present, member, next, target }, context);
}

/** Writes who the member is and what it wants, if that has changed. */
export function writeIfChanged<K extends ModernKind>(
  { type: kind, groupId }: ModernGroup<K>,
  { present, updated: value }: MemberChange<Kinds[K]['member']>,
  { effects }: DecisionContext,
): void {
  if (value === present) return;
  effects.write<K>({ type: 'member', kind, groupId, memberId: value.memberId, value });
}

/** Brings the member one step closer to its target. */
export function reconcile<K extends ModernKind>(
  group: ModernGroup<K>,
  member: Kinds[K]['member'],
  target: MemberTarget<Kinds[K]['target']>,
  how: { readonly subscriptionChanged: boolean; readonly reported: Kinds[K]['reported'] },
  context: DecisionContext,
): Kinds[K]['member'] | Refusal {
  const { type: kind, groupId } = group;
  const value = group.kind.reconcile(group, member, target, how, context);
  if (value === undefined) {
    return new Refusal(
      errorCode.FENCED_MEMBER_EPOCH,
      `The ${kind} group member is in a unknown state. The member must abandon all its ` +
        `${kind === 'streams' ? 'tasks' : 'partitions'} and rejoin.`,
    );
  }
  if (value !== member) {
    const { memberId } = value;
    context.effects.write<K>({ type: 'current-assignment', kind, groupId, memberId, value });
  }
  return value;
}

/** Why there is no room for a member; undefined when there is. */
export function checkRoom<K extends ModernKind>(
  { type, members }: ModernGroup<K>,
  memberId: string,
  { options }: DecisionContext,
): Refusal | undefined {
  const { sizeMax } = options[type];
  if (members.size < sizeMax || members.has(memberId)) return undefined;
  return new Refusal(
    errorCode.GROUP_MAX_SIZE_REACHED,
    `The ${type} group has reached its maximum capacity of ${sizeMax} members.`,
  );
}

export function unknownMember(groupId: string, memberId: string): Refusal {
  const message = `Member ${memberId} is not a member of group ${groupId}.`;
  return new Refusal(errorCode.UNKNOWN_MEMBER_ID, message);
}

/** The member must be heard of again before this time is over. */
export function startSession<K extends ModernKind>(
  { type, groupId }: ModernGroup<K>,
  memberId: string,
  { options, timers, now }: DecisionContext,
): void {
  const { sessionTimeoutMs } = options[type].timesOf(groupId);
  timers.set('session', { groupId, memberId }, now.steadyMs + sessionTimeoutMs);
}

/** A member that must give something up has its rebalance timeout to do it. */
export function limitRevocation<K extends ModernKind>(
  { kind, groupId }: ModernGroup<K>,
  member: Kinds[K]['member'],
  { timers, now }: DecisionContext,
): void {
  const { memberId, memberEpoch } = member;
  const timeoutMs = kind.revocationTimeoutMs(member);
  if (timeoutMs === undefined) timers.cancel('rebalance', groupId, memberId);
  else timers.set('rebalance', { groupId, memberId, memberEpoch }, now.steadyMs + timeoutMs);
}

function findMember<K extends ModernKind>(
  group: ModernGroup<K>,
  request: Kinds[K]['request'],
  context: DecisionContext,
): Kinds[K]['member'] | Refusal {
  const { kind, groupId } = group;
  const { memberId, memberEpoch } = request;
  const isJoining = memberEpoch === JOINING;
  // As in Kafka: a full streams group tells a member that has not joined that it is unknown.
  const needsRoom = isJoining || group.type !== 'streams';
  const full = needsRoom ? checkRoom(group, group.placeOf(request), context) : undefined;
  if (full !== undefined) return full;
  const member = findStatic(group, request, context) ?? group.members.get(memberId);
  if (member instanceof Refusal) return member;
  if (member !== undefined) return checkEpoch(group, member, request) ?? member;
  return isJoining ? kind.newMember(memberId) : unknownMember(groupId, memberId);
}

/**
 * A member that has not got the last answer comes with the epoch before. That is accepted if it does
 * not report more than it has.
 */
function checkEpoch<K extends ModernKind>(
  { type, kind }: ModernGroup<K>,
  member: Kinds[K]['member'],
  request: Kinds[K]['request'],
): Refusal | undefined {
  const { memberEpoch: received } = request;
  const { memberEpoch: known, previousMemberEpoch } = member;
  if (received === JOINING || received === known) return undefined;
  const isBehind = received < known;
  if (isBehind && received === previousMemberEpoch && kind.ownsReported(member, request)) {
    return undefined;
  }
  return new Refusal(
    errorCode.FENCED_MEMBER_EPOCH,
    `The ${type} group member has a ${isBehind ? 'smaller' : 'greater'} member epoch ` +
      `(${received}) than the one known by the group coordinator (${known}). ` +
      'The member must abandon all its partitions and rejoin.',
  );
}
