/**
 * Static members of consumer and streams groups: each has an instance id, by which it is recognized
 * after a restart. It then has a new member id, and takes over the assignment of the old one.
 *
 * Spec: KIP-345, KIP-848, KIP-1071.
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import { memberTombstones } from './entries.ts';
import type { Kinds, ModernKind, ModernMember, ModernRequest } from './group-kind.ts';
import { JOINING, LEAVING_FOR_A_WHILE } from './member-state.ts';
import type { ModernGroup } from './modern-group.ts';
import { Refusal } from './refusal.ts';

/** The static member that sends a heartbeat; undefined when it is new, or not static. */
export function findStatic<K extends ModernKind>(
  group: ModernGroup<K>,
  { memberId, memberEpoch, instanceId = null }: ModernRequest,
  context: DecisionContext,
): Kinds[K]['member'] | Refusal | undefined {
  if (instanceId === null) return undefined;
  const present = group.staticMember(instanceId);
  if (memberEpoch !== JOINING) return checkInstance(present, { memberId, instanceId }) ?? present;
  if (present === undefined) return undefined;
  if (group.kind.isClassic?.(present) === true || present.memberEpoch === LEAVING_FOR_A_WHILE) {
    return replaceStatic(group, present, memberId, context);
  }
  // It joins again because the answer was lost. Kafka refuses it, as if it were another member.
  if (present.memberId === memberId) return present;
  return new Refusal(
    errorCode.UNRELEASED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} cannot join the group because ` +
      `the instance id is owned by ${present.memberId} member.`,
  );
}

/** Replaces a static member by one with another member id and the same assignment. */
export function replaceStatic<K extends ModernKind>(
  group: ModernGroup<K>,
  old: Kinds[K]['member'],
  memberId: string,
  { effects }: DecisionContext,
): Kinds[K]['member'] {
  const member = { ...old, memberId, memberEpoch: 0, previousMemberEpoch: 0 };
  const { type: kind, groupId } = group;
  const entry = { kind, groupId, memberId };
  effects.write<K>(
    ...memberTombstones(kind, groupId, old.memberId),
    { type: 'member', ...entry, value: member },
    { type: 'target-assignment', ...entry, value: group.targetOf(old.memberId) },
    { type: 'current-assignment', ...entry, value: member },
  );
  return member;
}

/** Why a member id does not belong to an instance id; undefined when it does. */
export function checkInstance(
  present: ModernMember | undefined,
  { memberId, instanceId }: { readonly memberId: string; readonly instanceId: string },
): Refusal | undefined {
  if (present === undefined) {
    return new Refusal(errorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`);
  }
  if (present.memberId === memberId) return undefined;
  return new Refusal(
    errorCode.FENCED_INSTANCE_ID,
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ` +
      `${present.memberId}.`,
  );
}
