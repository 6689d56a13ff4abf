/**
 * The next epoch of a streams group: it begins another one when the member, the topology, the topics
 * that this needs, or the assignor's configuration have changed.
 *
 * Spec: KIP-1071.
 */
import { errorCode } from '@odradek/wire/errors';
import type { DecisionContext } from '../decision-context.ts';
import type { MemberChange } from '../modern/group-kind.ts';
import { Refusal } from '../modern/refusal.ts';
import { type ConfiguredTopology, configureTopology } from './configured-topology.ts';
import type { StreamsHeartbeat } from './requests.ts';
import { changesAssignment, type StreamsMember } from './streams-member.ts';
import type { TaskIds } from './tasks.ts';
import { canonicalTopology, requiredTopics, type StreamsTopology, toTopology } from './topology.ts';
import type { NextStreamsEpoch, StreamsGroup } from './types.ts';
import { canWait } from './waiting-instances.ts';

/** The assignor's settings, by their names in records. */
export const STANDBY_REPLICAS = 'num.standby.replicas';
const REQUIRED_TAGS = 'rack.aware.assignment.tags';

export function nextStreamsEpoch(
  group: StreamsGroup,
  { present, updated }: MemberChange<StreamsMember>,
  request: StreamsHeartbeat,
  context: DecisionContext,
): NextStreamsEpoch | Refusal {
  const { groupId, current } = group;
  const { options, effects } = context;
  const topology = topologyFor(group, request, context);
  if (topology instanceof Refusal) return topology;
  const configuration = configurationOf(group, topology, context);
  if (configuration instanceof Refusal) return configuration;
  const { configured, metadataHash } = configuration;
  const isReady = configured.status === undefined;
  const refused = isReady ? checkTasks(configured, request) : undefined;
  if (refused !== undefined) return refused;
  group.details.noteOffsets(request);

  const validatedTopologyEpoch = isReady ? topology.epoch : -1;
  const standbyReplicas = String(options.streams.standbyReplicasOf(groupId));
  const assignmentConfigs = new Map([[STANDBY_REPLICAS, standbyReplicas]]);
  const tags = options.streams.requiredTagsOf?.(groupId) ?? [];
  if (tags.length > 0) assignmentConfigs.set(REQUIRED_TAGS, tags.join(','));
  const needsEpoch =
    changesAssignment(present, updated) ||
    metadataHash !== current.metadataHash ||
    validatedTopologyEpoch !== current.validatedTopologyEpoch ||
    !sameConfigs(assignmentConfigs, current.assignmentConfigs);
  const epoch = needsEpoch ? current.epoch + 1 : current.epoch;
  if (needsEpoch) {
    const value = { epoch, metadataHash, validatedTopologyEpoch, assignmentConfigs };
    effects.write({ type: 'group-epoch', kind: 'streams', groupId, value });
  }
  if (configuration.hasLooked || needsEpoch) group.refresh.done(epoch);
  if (group.isEmpty) delayFirstAssignment(groupId, context);
  return { epoch, configured, assignmentConfigs, subscriptionChanged: false };
}

/** Other members often join soon after the first one. */
function delayFirstAssignment(groupId: string, context: DecisionContext): void {
  const delayMs = context.options.streams.initialDelayMsOf(groupId);
  if (delayMs > 0) context.initialDelays.begin(groupId, context.now.steadyMs + delayMs);
}

/** The group's topology. A joining member's replaces it only if there are no other members. */
function topologyFor(
  group: StreamsGroup,
  request: StreamsHeartbeat,
  context: DecisionContext,
): StreamsTopology | Refusal {
  const { topology, memberId } = request;
  const { groupId, members, details } = group;
  const { topology: known, waiting } = details;
  if (topology === null) {
    return known ?? new Refusal(errorCode.UNKNOWN_SERVER_ERROR, 'The group has no topology.');
  }
  if (known !== undefined) {
    // A member with an older topology is told by a status.
    if (known.epoch > topology.epoch) return known;
    const [current, own] = [canonicalTopology(known), canonicalTopology(topology)];
    const nowMs = context.now.steadyMs;
    const isCounted = canWait(request.clientTags) && (own === current || canRun(topology, context));
    if (isCounted) waiting.add(memberId, own, nowMs);
    const isOutnumbered = isCounted && waiting.leading(current, members.keys(), nowMs) !== own;
    const hasOthers = members.size > (members.has(group.placeOf(request)) ? 1 : 0);
    // Kafka's words, by which clients know this refusal.
    if (isOutnumbered || (own !== current && hasOthers))
      return new Refusal(errorCode.INVALID_REQUEST, 'Topology updates are not supported yet.');
    waiting.delete(memberId);
    if (own === current) return known;
  }
  const value = toTopology(topology);
  context.effects.write({ type: 'streams-topology', kind: 'streams', groupId, value });
  return value;
}

/** A topology whose input is missing must not push out one that works. */
function canRun(topology: StreamsTopology, { options }: DecisionContext): boolean {
  const outcome = configureTopology(topology, options.topics);
  return !('type' in outcome) && outcome.subtopologies !== undefined;
}

interface Configuration {
  readonly configured: ConfiguredTopology;
  readonly metadataHash: bigint;
  /** Whether the topics have been checked. */
  readonly hasLooked: boolean;
}

/** Configures the topology again when it or its topics have changed. */
function configurationOf(
  group: StreamsGroup,
  topology: StreamsTopology,
  context: DecisionContext,
): Configuration | Refusal {
  const { current, details } = group;
  const { configured } = details;
  const isFirst = details.configuredFrom !== topology || configured === undefined;
  if (!isFirst && !group.refresh.isDue(current.epoch)) {
    return { configured, metadataHash: current.metadataHash, hasLooked: false };
  }
  const metadataHash = context.hashes.ofAll(requiredTopics(topology));
  if (!isFirst && metadataHash === current.metadataHash) {
    return { configured, metadataHash, hasLooked: true };
  }
  const outcome = configureTopology(topology, context.options.topics);
  if ('type' in outcome) return new Refusal(outcome.errorCode, outcome.message);
  details.configured = outcome;
  details.configuredFrom = topology;
  return { configured: outcome, metadataHash, hasLooked: true };
}

function checkTasks(
  { subtopologies }: ConfiguredTopology,
  request: StreamsHeartbeat,
): Refusal | undefined {
  const fault =
    faultOf(subtopologies, request.activeTasks) ??
    faultOf(subtopologies, request.standbyTasks) ??
    faultOf(subtopologies, request.warmupTasks);
  return fault === undefined ? undefined : new Refusal(errorCode.INVALID_REQUEST, fault);
}

function faultOf(
  subtopologies: ConfiguredTopology['subtopologies'],
  tasks: readonly TaskIds[] | null,
): string | undefined {
  for (const { subtopologyId, partitions } of tasks ?? []) {
    const taskCount = subtopologies?.get(subtopologyId)?.taskCount;
    if (taskCount === undefined) {
      return `Subtopology ${subtopologyId} does not exist in the topology.`;
    }
    const wrong = partitions.find((partition) => partition < 0 || partition >= taskCount);
    if (wrong === undefined) continue;
    return (
      `Task ${wrong} for subtopology ${subtopologyId} is invalid. ` +
      `Number of tasks for this subtopology: ${taskCount}`
    );
  }
  return undefined;
}

function sameConfigs(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  if (a.size !== b.size) return false;
  for (const [key, value] of a) if (b.get(key) !== value) return false;
  return true;
}
