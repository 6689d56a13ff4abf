/**
 * The target of a modern group: what each member is to have. It is computed when the group's epoch is
 * newer than that of the last target, at the heartbeat of whichever member comes first.
 *
 * Spec: KIP-848, KIP-932, KIP-1071; group.*.assignment.interval.ms.
 */
import type { DecisionContext } from '../decision-context.ts';
import type { Kinds, MemberTarget, ModernKind } from './group-kind.ts';
import type { ModernGroup } from './modern-group.ts';

/**
 * Computes a new target if one is needed, and answers what `updated` is to have. `updated` is a
 * member as it will be when this decision is applied; undefined when no member has asked.
 */
export function assignTarget<K extends ModernKind>(
  group: ModernGroup<K>,
  updated: Kinds[K]['member'] | undefined,
  next: Kinds[K]['next'],
  context: DecisionContext,
): MemberTarget<Kinds[K]['target']> {
  const { type: kind, groupId, targetEpoch } = group;
  const { emptyTarget, sameTarget } = group.kind;
  const { epoch } = next;
  const last = {
    epoch: targetEpoch,
    target: updated === undefined ? emptyTarget : group.targetOf(group.placeOf(updated)),
  };
  if (kind === 'streams' && context.initialDelays.isDelayed(groupId)) {
    return { ...last, target: emptyTarget, delayedBy: 'initial rebalance delay' };
  }
  if (targetEpoch >= epoch) return last;
  if (!mayAssign(group, context)) return { ...last, delayedBy: 'assignment interval' };
  const members = updated === undefined ? group.members : group.membersWith(updated);
  const targets = group.kind.assign(group, members, next, context);
  for (const memberId of members.keys()) {
    const value = targets.get(memberId) ?? emptyTarget;
    const before = group.targets.get(memberId);
    if (before !== undefined && sameTarget(before, value)) continue;
    context.effects.write<K>({ type: 'target-assignment', kind, groupId, memberId, value });
  }
  const value = { epoch, timestampMs: context.now.wallMs };
  context.effects.write<K>({ type: 'target-epoch', kind, groupId, value });
  const target = updated === undefined ? undefined : targets.get(updated.memberId);
  return { epoch, target: target ?? emptyTarget };
}

/**
 * Targets are not computed more often than the assignment interval says, so that many members who
 * join at once are one change. The first target does not wait.
 */
function mayAssign<K extends ModernKind>(
  { type, groupId, targetTimestampMs }: ModernGroup<K>,
  { options, now }: DecisionContext,
): boolean {
  const { assignmentIntervalMs } = options[type].timesOf(groupId);
  return (
    targetTimestampMs === 0 ||
    assignmentIntervalMs === 0 ||
    now.wallMs >= targetTimestampMs + assignmentIntervalMs
  );
}
