/**
 * Which partitions of a share group have share state, and which are about to get or lose it.
 *
 * The share coordinator (`shares/`) keeps the state itself. A partition is assigned only when it
 * has some. The group writes down the partitions before and after their initialization, so that a
 * new coordinator can continue.
 *
 * Spec: KIP-932.
 */

import type { DecisionContext } from '../decision-context.ts';
import { listPartitions, type Partitions, type TopicPartitions } from '../modern/partitions.ts';
import { assignedPartitions } from '../modern/subscribed-groups.ts';
import type { KnownTopics } from '../modern/topics.ts';
import type { SharedTopic, ShareGroup, ShareStateValue } from './types.ts';

type Topics = ReadonlyMap<string, SharedTopic>;

const NOTHING_SHARED: ShareStateValue = {
  initializing: new Map(),
  initialized: new Map(),
  deleting: new Map(),
};

/** Kafka's name for a topic that no longer exists. */
const UNKNOWN_TOPIC = '<UNKNOWN>';

/** Whether a partition that members are subscribed to has state and is assigned to nobody. */
export function hasUnassigned(group: ShareGroup): boolean {
  const { details, targetEpoch } = group;
  if (details.checked?.targetEpoch !== targetEpoch) {
    details.checked = { targetEpoch, hasUnassigned: findUnassigned(group) };
  }
  return details.checked.hasUnassigned;
}

function findUnassigned({ isEmpty, details, targets }: ShareGroup): boolean {
  const initialized = details.shared?.initialized;
  if (isEmpty || initialized === undefined) return false;
  const assigned = assignedPartitions(targets.values());
  for (const [topicId, { name, partitions }] of initialized) {
    if (!details.subscriptions.includes(name)) continue;
    if (assigned.get(topicId)?.isSupersetOf(partitions) !== true) return true;
  }
  return false;
}

/** Initializes the state of subscribed partitions that have none, and retries old attempts. */
export function beginInitializing(
  group: ShareGroup,
  outlook: { readonly epoch: number; readonly subscriptions: { topicNames(): Iterable<string> } },
  context: DecisionContext,
): void {
  const missing = missingTopics(group, outlook.subscriptions.topicNames(), context);
  if (missing.size === 0) return;
  const { groupId } = group;
  const value = withInitializing(group.details.shared, missing);
  context.effects.write({ type: 'share-state', kind: 'share', groupId, value });
  const topics = Array.from(missing, ([topicId, { partitions }]) => ({
    topicId,
    partitions: [...partitions],
  }));
  const grown = new Set(missing.keys().filter((topicId) => value.initialized.has(topicId)));
  context.effects.initializeShares({ groupId, stateEpoch: outlook.epoch, topics, grown });
}

/** Before the initialization. A topic that was being deleted no longer is. */
export function withInitializing(
  shared: ShareStateValue | undefined,
  topics: Topics,
): ShareStateValue {
  const { initializing, initialized, deleting } = shared ?? NOTHING_SHARED;
  const kept = Array.from(deleting).filter(([topicId]) => !topics.has(topicId));
  return {
    initializing: union(initializing, topics),
    initialized,
    deleting: new Map(kept),
  };
}

/** After the initialization. */
export function withInitialized(
  shared: ShareStateValue | undefined,
  partitions: Partitions,
  topics: KnownTopics,
): ShareStateValue {
  const { initializing, initialized, deleting } = shared ?? NOTHING_SHARED;
  const made = new Map<string, SharedTopic>();
  for (const [topicId, ofTopic] of partitions) {
    const name = topics.byId(topicId)?.name ?? initializing.get(topicId)?.name ?? UNKNOWN_TOPIC;
    made.set(topicId, { name, partitions: ofTopic });
  }
  return {
    initializing: without(initializing, partitions),
    initialized: union(initialized, made),
    deleting,
  };
}

/** After a failed initialization, which will be tried again. Undefined when nothing changes. */
export function withoutInitializing(
  shared: ShareStateValue | undefined,
  partitions: Partitions,
): ShareStateValue | undefined {
  if (shared === undefined || shared.initializing.size === 0 || partitions.size === 0) {
    return undefined;
  }
  return { ...shared, initializing: without(shared.initializing, partitions) };
}

/** After topics were deleted, with their state. Undefined when the group has none of them. */
export function withoutTopics(
  shared: ShareStateValue | undefined,
  topicIds: ReadonlySet<string>,
): ShareStateValue | undefined {
  if (shared === undefined) return undefined;
  const isGone = ([topicId]: readonly [string, unknown]): boolean => topicIds.has(topicId);
  const { initializing, initialized, deleting } = shared;
  const concerned = [...initializing, ...initialized, ...deleting].some(isGone);
  if (!concerned) return undefined;
  return {
    initializing: new Map([...initializing].filter((topic) => !isGone(topic))),
    initialized: new Map([...initialized].filter((topic) => !isGone(topic))),
    deleting: new Map([...deleting].filter((topic) => !isGone(topic))),
  };
}

/** Before the group is deleted: everything that has state, or may have, is to be deleted. */
export function withAllDeleting(
  shared: ShareStateValue,
  topics: KnownTopics,
): { readonly value: ShareStateValue; readonly partitions: readonly TopicPartitions[] } {
  let leaving = union(shared.initialized, shared.initializing);
  const earlier = new Map<string, SharedTopic>();
  for (const topicId of shared.deleting.keys()) {
    // Of an earlier deletion that has not finished, only the topics are known.
    const topic = topics.byId(topicId);
    if (topic === undefined) continue;
    const partitions = new Set(Array.from({ length: topic.partitionCount }, (_, index) => index));
    earlier.set(topicId, { name: topic.name, partitions });
  }
  leaving = union(leaving, earlier);
  const names = Array.from(leaving, ([topicId, { name }]) => [topicId, name] as const);
  const value = { ...NOTHING_SHARED, deleting: new Map(names) };
  return { value, partitions: listPartitions(partitionsOfAll(leaving)) };
}

function partitionsOfAll(topics: Topics): Partitions {
  return new Map(Array.from(topics, ([topicId, { partitions }]) => [topicId, partitions]));
}

/** Subscribed topics with partitions that have no state, and those partitions. */
function missingTopics(
  group: ShareGroup,
  topicNames: Iterable<string>,
  context: DecisionContext,
): Map<string, SharedTopic> {
  const { topics, share } = context.options;
  const missing = new Map<string, SharedTopic>();
  for (const name of topicNames) {
    const topic = topics.byName(name);
    if (topic === undefined) continue;
    const initialized = group.details.shared?.initialized.get(topic.id)?.partitions;
    const sinceMs = group.details.initializingSinceMs.get(topic.id);
    const isUnderWay =
      sinceMs !== undefined && context.now.wallMs - sinceMs < share.initializeRetryMs;
    const initializing = isUnderWay
      ? group.details.shared?.initializing.get(topic.id)?.partitions
      : undefined;
    // The usual case at each heartbeat: the counts show that nothing is missing.
    if ((initialized?.size ?? 0) + (initializing?.size ?? 0) >= topic.partitionCount) continue;
    const partitions = new Set<number>();
    for (let partition = 0; partition < topic.partitionCount; partition++) {
      const isThere = initialized?.has(partition) === true || initializing?.has(partition) === true;
      if (!isThere) partitions.add(partition);
    }
    if (partitions.size > 0) missing.set(topic.id, { name, partitions });
  }
  return missing;
}

function union(a: Topics, b: Topics): Topics {
  const all = new Map(a);
  for (const [topicId, { name, partitions }] of b) {
    const known = all.get(topicId);
    all.set(topicId, { name, partitions: known?.partitions.union(partitions) ?? partitions });
  }
  return all;
}

function without(topics: Topics, partitions: Partitions): Topics {
  const rest = new Map<string, SharedTopic>();
  for (const [topicId, topic] of topics) {
    const gone = partitions.get(topicId);
    const left = gone === undefined ? topic.partitions : topic.partitions.difference(gone);
    if (left.size > 0) rest.set(topicId, { ...topic, partitions: left });
  }
  return rest;
}
