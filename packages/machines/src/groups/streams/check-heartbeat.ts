/**
 * Checks a heartbeat by itself, before its group is looked up.
 *
 * Spec: KIP-1071. Regular expressions for source topics are refused, as in Kafka.
 */
import { errorCode } from '@odradek/wire/errors';
import { JOINING, LEAVING_FOR_A_WHILE } from '../modern/member-state.ts';
import { isBlank } from '../modern/texts.ts';
import { type StreamsHeartbeat, type StreamsHeartbeatReply, streamsRefusal } from './requests.ts';
import type { StreamsTopology } from './topology.ts';

export function checkStreamsHeartbeat(
  request: StreamsHeartbeat,
): StreamsHeartbeatReply | undefined {
  const fault = unsupported(request) ?? faultOf(request);
  if (fault !== undefined) return streamsRefusal(errorCode.INVALID_REQUEST, fault);
  const { topology } = request;
  if (topology === null) return undefined;
  if (topology.epoch < 0) {
    const message = 'Topology epoch must be non-negative.';
    return streamsRefusal(errorCode.STREAMS_INVALID_TOPOLOGY_EPOCH, message);
  }
  const reason = faultOfTopology(topology);
  if (reason === undefined) return undefined;
  return streamsRefusal(errorCode.STREAMS_INVALID_TOPOLOGY, reason);
}

function unsupported(request: StreamsHeartbeat): string | undefined {
  const hasRegex = request.topology?.subtopologies.some(
    ({ sourceTopicRegex }) => sourceTopicRegex.length > 0,
  );
  return hasRegex ? 'Regular expressions for source topics are not supported yet.' : undefined;
}

function faultOf(request: StreamsHeartbeat): string | undefined {
  const { memberEpoch, activeTasks, standbyTasks, warmupTasks } = request;
  if (isBlank(request.memberId)) return "MemberId can't be empty.";
  if (isBlank(request.groupId)) return "GroupId can't be empty.";
  if (isBlank(request.instanceId)) return "InstanceId can't be empty.";
  if (isBlank(request.rackId)) return "RackId can't be empty.";
  if (memberEpoch === JOINING) {
    const fault = faultOfJoining(request);
    if (fault !== undefined) return fault;
  } else if (memberEpoch === LEAVING_FOR_A_WHILE) {
    if (request.instanceId === null) return "InstanceId can't be null.";
  } else if (memberEpoch < LEAVING_FOR_A_WHILE) {
    return `MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`;
  }
  const sent = [activeTasks, standbyTasks, warmupTasks].filter((tasks) => tasks !== null).length;
  if (sent !== 0 && sent !== 3) return 'If one task-type is non-null, all must be non-null.';
  if (memberEpoch !== JOINING && request.topology !== null) {
    return 'Topology can only be provided when (re-)joining.';
  }
  return undefined;
}

function faultOfJoining(request: StreamsHeartbeat): string | undefined {
  if (request.rebalanceTimeoutMs === -1) {
    return 'RebalanceTimeoutMs must be provided in first request.';
  }
  // Null is refused, too: a member that joins must report that it has nothing.
  if (request.activeTasks?.length !== 0) return 'ActiveTasks must be empty when (re-)joining.';
  if (request.standbyTasks?.length !== 0) return 'StandbyTasks must be empty when (re-)joining.';
  if (request.warmupTasks?.length !== 0) return 'WarmupTasks must be empty when (re-)joining.';
  if (request.topology === null) return 'Topology must be non-null when (re-)joining.';
  return undefined;
}

function faultOfTopology({ subtopologies }: StreamsTopology): string | undefined {
  for (const { stateChangelogTopics } of subtopologies) {
    for (const { name, partitions } of stateChangelogTopics) {
      if (partitions === 0) continue;
      return (
        `Changelog topic ${name} must have an undefined partition count, but it is set to ` +
        `${partitions}.`
      );
    }
  }
  return undefined;
}
