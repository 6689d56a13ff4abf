/** How an instance sets up its producer and its two consumers. */
import type { Assignor, ConsumerOptions, ProducerOptions } from '@odradek/client/any-world';
import { changelogName } from '../stores/definition.ts';
import type { Topology } from '../topology/topology.ts';
import type { StreamsSettings } from './options.ts';
import { choosingPartitioner } from './record-output.ts';
import { offsetResetOf, type Subtopology } from './subtopologies.ts';

/** A fetch of idle partitions delays those that get room for records in the meantime. */
const FETCH_WAIT_MS = 100;
export const RESTING_FETCH_WAIT_MS = 8000;
const SESSION_TIMEOUT_MS = 45_000;
const LONE_HEARTBEAT_MS = 3000;

export function producerOptions(
  settings: StreamsSettings,
  topology: Topology,
  processId: string,
): ProducerOptions {
  const { applicationId, isExactlyOnce, transactionTimeoutMs } = settings;
  const transactionalId = `${applicationId}-${processId}`;
  const chooses = topology.nodes
    .values()
    .some((node) => node.type === 'sink' && node.choosePartition !== undefined);
  const internal = new Set([
    ...topology.internalTopics.keys().map((name) => `${applicationId}-${name}`),
    ...topology.stores.keys().map((name) => changelogName(applicationId, name)),
  ]);
  return {
    ...settings.producer,
    // The broker would give a deleted one its default partition count, and no compaction.
    createTopics: (topic) => settings.producer.createTopics !== false && !internal.has(topic),
    ...(chooses ? { partitioner: choosingPartitioner() } : {}),
    ...(isExactlyOnce ? { transactionalId, transactionTimeoutMs } : {}),
  };
}

export function inputOptions(
  settings: StreamsSettings,
  subtopologies: readonly Subtopology[],
): ConsumerOptions {
  return {
    isolation: settings.isExactlyOnce ? 'read_committed' : 'read_uncommitted',
    ...fetchWaitOf(settings),
    ...settings.consumer,
    groupId: settings.applicationId,
    // For offsets that are out of range; `offset-lookup.ts` handles those that are missing.
    autoOffsetReset: (topic) => {
      const reset = offsetResetOf(subtopologies, topic);
      return typeof reset === 'string' ? reset : 'earliest';
    },
    autoCommit: false,
  };
}

export function classicOptions(
  { classicGroup, restsWhenIdle }: StreamsSettings,
  assignor: Assignor,
): ConsumerOptions {
  const { sessionTimeoutMs = SESSION_TIMEOUT_MS } = classicGroup;
  // A member learns of a rebalance from its heartbeat, and the others wait for it without working.
  const { heartbeatIntervalMs = Math.min(1000, sessionTimeoutMs / 3) } = classicGroup;
  const loneMs = Math.max(heartbeatIntervalMs, Math.min(LONE_HEARTBEAT_MS, sessionTimeoutMs / 3));
  return {
    ...{ groupProtocol: 'classic', assignors: [assignor], sessionTimeoutMs, heartbeatIntervalMs },
    ...(restsWhenIdle && { loneHeartbeatIntervalMs: loneMs }),
  };
}

export function changelogOptions(settings: StreamsSettings): ConsumerOptions {
  return {
    ...fetchWaitOf(settings),
    ...settings.consumer,
    // An earlier run may have used transactions, even if this one does not.
    isolation: 'read_committed',
    autoOffsetReset: 'earliest',
  };
}

function fetchWaitOf({ restsWhenIdle }: StreamsSettings): ConsumerOptions {
  const idle = restsWhenIdle && { idleFetchWaitMsMax: RESTING_FETCH_WAIT_MS };
  return { fetchWaitMsMax: FETCH_WAIT_MS, ...idle };
}
