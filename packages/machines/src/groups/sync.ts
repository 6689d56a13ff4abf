/**
 * SyncGroup and Heartbeat of a classic group: the leader sends the assignment, and each member gets
 * its part.
 *
 * The assignment counts once it is stored. Until then the members wait; if a rebalance begins in
 * the meantime, the assignment is dropped.
 */
import { errorCode } from '@odradek/wire/errors';
import type { ClassicGroup } from './classic-group.ts';
import type { DecisionContext } from './decision-context.ts';
import { answerSyncs, beginSession, prepareRebalance } from './rebalance.ts';
import type { HeartbeatRequest, SyncReply, SyncRequest, Waiter } from './requests.ts';
import { NO_BYTES, syncError } from './requests.ts';

export function sync(
  group: ClassicGroup,
  request: SyncRequest,
  waiter: Waiter<SyncReply>,
  context: DecisionContext,
): void {
  const member = group.members.get(request.memberId);
  const refusal = checkSync(group, request);
  if (refusal !== errorCode.NONE || member === undefined) {
    context.effects.answerSync(waiter, syncError(refusal));
    return;
  }
  if (group.state === 'Stable') {
    arrived(group, member.memberId, context);
    context.effects.answerSync(waiter, {
      errorCode: errorCode.NONE,
      protocolType: group.protocolType,
      protocolName: group.protocolName,
      assignment: member.assignment,
    });
    return;
  }
  const superseded = group.takeSyncWaiter(member);
  if (superseded !== undefined) {
    context.effects.answerSync(superseded, syncError(errorCode.REBALANCE_IN_PROGRESS));
  }
  member.syncWaiter = waiter;
  arrived(group, member.memberId, context);
  if (group.isLeader(member.memberId)) storeAssignment(group, request, context);
}

export function heartbeat(
  group: ClassicGroup,
  request: HeartbeatRequest,
  context: DecisionContext,
): number {
  // librdkafka drops its id when its session ends during an outage. Being fenced would be fatal.
  if (request.memberId === '') return errorCode.UNKNOWN_MEMBER_ID;
  const refusal = group.checkMember(request.memberId, request.groupInstanceId);
  if (refusal !== errorCode.NONE) return refusal;
  if (request.generationId !== group.generation) return errorCode.ILLEGAL_GENERATION;
  touch(group, request.memberId, context);
  return group.state === 'PreparingRebalance' ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE;
}

/** Starts the member's session again. */
export function touch(group: ClassicGroup, memberId: string, context: DecisionContext): void {
  const member = group.members.get(memberId);
  if (member !== undefined) beginSession(group, memberId, member.sessionTimeoutMs, context);
}

function checkSync(group: ClassicGroup, request: SyncRequest): number {
  const refusal = group.checkMember(request.memberId, request.groupInstanceId);
  if (refusal !== errorCode.NONE) return refusal;
  if (request.generationId !== group.generation) return errorCode.ILLEGAL_GENERATION;
  if (
    contradicts(request.protocolType, group.protocolType) ||
    contradicts(request.protocolName, group.protocolName)
  ) {
    return errorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  return group.state === 'PreparingRebalance' ? errorCode.REBALANCE_IN_PROGRESS : errorCode.NONE;
}

/** Older versions do not send it, which contradicts nothing. */
function contradicts(said: string | null, known: string | null): boolean {
  return said !== null && known !== null && said !== known;
}

function arrived(group: ClassicGroup, memberId: string, context: DecisionContext): void {
  group.pendingSync.delete(memberId);
  if (group.pendingSync.size === 0) context.deadlines.cancel(group.syncDeadline);
}

function storeAssignment(
  group: ClassicGroup,
  request: SyncRequest,
  context: DecisionContext,
): void {
  const assignments = new Map<string, Uint8Array>();
  for (const { memberId, assignment } of request.assignments) {
    assignments.set(memberId, assignment);
  }
  const { generation } = group;
  const value = group.toMetadata(({ memberId }) => assignments.get(memberId) ?? NO_BYTES);
  context.effects.append(
    [{ type: 'group-metadata', groupId: group.groupId, value }],
    (error, later) => {
      // Another rebalance has begun in the meantime, and the members have been answered.
      if (group.state !== 'CompletingRebalance' || group.generation !== generation) return;
      if (error !== errorCode.NONE) {
        for (const member of group.members.values()) member.assignment = NO_BYTES;
        answerSyncs(group, error, later);
        prepareRebalance(group, later);
        return;
      }
      for (const member of group.members.values()) {
        member.assignment = assignments.get(member.memberId) ?? NO_BYTES;
      }
      answerSyncs(group, errorCode.NONE, later);
      group.enter('Stable', later.now.wallMs);
    },
  );
}
