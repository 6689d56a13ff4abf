/**
 * The answer to a heartbeat of a streams group: the member's tasks if it does not know them yet,
 * what prevents their assignment, where to query state, and when to send the next heartbeat.
 *
 * Spec: KIP-1071.
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import type { Outcome } from '../modern/group-kind.ts';
import { heartbeatIntervalMs, isReconciled } from '../modern/heartbeat-interval.ts';
import { JOINING } from '../modern/member-state.ts';
import { endpointsOf } from './endpoints.ts';
import type { ListedTasks, StreamsHeartbeat, StreamsHeartbeatReply } from './requests.ts';
import { type StreamsStatus, type StreamsStatusCode, streamsStatus } from './status.ts';
import { sameEndpoint } from './streams-member.ts';
import {
  isEmptyTaskSet,
  isExactly,
  listTasks,
  type OwnedTaskSet,
  sameOwnedTasks,
  type TaskSet,
  toTasks,
} from './tasks.ts';
import { canonicalTopology } from './topology.ts';
import type { StreamsGroup } from './types.ts';
import { WAITING_TAG } from './waiting-instances.ts';

export function answer(
  group: StreamsGroup,
  outcome: Outcome<'streams'>,
  context: DecisionContext,
): StreamsHeartbeatReply {
  const { details } = group;
  const { request, present, member, next } = outcome;
  const isNew =
    request.memberEpoch === JOINING || !sameOwnedTasks(present.assigned, member.assigned);
  const hasMoved = !sameEndpoint(present.userEndpoint, member.userEndpoint);
  if (isNew || hasMoved) details.endpoints.delete(member.memberId);
  if (hasMoved || (isNew && member.userEndpoint !== null)) details.endpointEpoch++;
  const tasks = isNew || hasMissed(group, outcome) ? listedTasks(member.assigned) : null;
  if (tasks !== null) details.told.set(member.memberId, member.assigned);
  const knowsEndpoints = details.endpointEpoch === request.endpointInformationEpoch;
  return {
    errorCode: errorCode.NONE,
    errorMessage: null,
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: intervalMs(group, outcome, context),
    status: [...statusOf(group, outcome, context), ...missingTags(group, outcome, context)],
    tasks,
    // The first heartbeat is decided on a new group, which is not the one that its entries create.
    endpointInformationEpoch: details.topology === undefined ? 0 : details.endpointEpoch,
    partitionsByUserEndpoint: knowsEndpoints
      ? null
      : endpointsOf(group, member, context.options.topics),
    missingTopics: next.configured.missingTopics,
  };
}

/**
 * Whether the member has missed the answer with its tasks, by what it reports. Kafka leaves such a
 * member without them until they change again.
 *
 * A member that reports nothing may not have received the answer yet; it is told again only if this
 * coordinator has never told it.
 */
function hasMissed(
  { details }: StreamsGroup,
  { request, present, member }: Outcome<'streams'>,
): boolean {
  const reported = reportedBy(request);
  if (reported === null || isExactly(reported, member.assigned)) return false;
  if (request.memberEpoch !== present.memberEpoch || !isEmptyTaskSet(reported)) return true;
  const told = details.told.get(member.memberId);
  return told === undefined || !sameOwnedTasks(told, member.assigned);
}

function statusOf(
  { details, members }: StreamsGroup,
  { request, member, next, target }: Outcome<'streams'>,
  { now }: DecisionContext,
): StreamsStatus[] {
  const { topology, waiting } = details;
  const status: StreamsStatus[] = [];
  const add = (statusCode: StreamsStatusCode, statusDetail: string): void => {
    status.push({ statusCode, statusDetail });
  };
  if (topology !== undefined && member.topologyEpoch < topology.epoch) {
    add(
      streamsStatus.STALE_TOPOLOGY,
      `The member's topology epoch ${member.topologyEpoch} is behind the group's topology epoch ` +
        `${topology.epoch}.`,
    );
  }
  const mayBeReplaced = !waiting.isEmpty && request.memberEpoch !== JOINING;
  if (mayBeReplaced && topology !== undefined && member.clientTags.has(WAITING_TAG)) {
    const current = canonicalTopology(topology);
    if (waiting.leading(current, members.keys(), now.steadyMs) !== current)
      add(streamsStatus.REPLACED_TOPOLOGY, 'More instances have another topology.');
  }
  if (target.delayedBy !== undefined) {
    const detail = `Assignment delayed due to the configured ${target.delayedBy}.`;
    add(streamsStatus.ASSIGNMENT_DELAYED, detail);
  }
  if (next.configured.status !== undefined) status.push(next.configured.status);
  if (request.shutdownApplication) details.shutdownBy ??= member.memberId;
  if (details.shutdownBy !== undefined) {
    add(
      streamsStatus.SHUTDOWN_APPLICATION,
      `Streams group member ${details.shutdownBy} encountered a fatal error and requested a ` +
        'shutdown for the entire application.',
    );
  }
  return status;
}

function missingTags(
  { groupId }: StreamsGroup,
  { member }: Outcome<'streams'>,
  { options }: DecisionContext,
): StreamsStatus[] {
  const required = options.streams.requiredTagsOf?.(groupId) ?? [];
  const missing = required.filter((tag) => !member.clientTags.has(tag));
  if (missing.length === 0) return [];
  const statusDetail =
    `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. ` +
    "Configure them via 'client.tag.<tagKey>' in your Streams config.";
  return [{ statusCode: streamsStatus.MISSING_CLIENT_TAGS, statusDetail }];
}

function intervalMs(
  group: StreamsGroup,
  { request, member, next, target }: Outcome<'streams'>,
  context: DecisionContext,
): number {
  // Nobody knows when missing source topics come, and the client gives up after two intervals.
  if (next.configured.subtopologies === undefined) {
    return context.options.streams.timesOf(group.groupId).heartbeatIntervalMs;
  }
  const isSettled =
    isReconciled(member, target, next) &&
    target.delayedBy === undefined &&
    next.configured.status === undefined;
  const isJoining = request.memberEpoch === JOINING;
  return heartbeatIntervalMs(group, { isReconciled: isSettled, isJoining }, context);
}

/** Tasks as replies list them. */
export function listedTasks({ active, standby, warmup }: TaskSet | OwnedTaskSet): ListedTasks {
  return {
    activeTasks: listTasks(active),
    standbyTasks: listTasks(standby),
    warmupTasks: listTasks(warmup),
  };
}

/** The tasks that a request reports; null unless all three lists are there. */
export function reportedBy({
  activeTasks,
  standbyTasks,
  warmupTasks,
}: StreamsHeartbeat): TaskSet | null {
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null;
  return {
    active: toTasks(activeTasks),
    standby: toTasks(standbyTasks),
    warmup: toTasks(warmupTasks),
  };
}
