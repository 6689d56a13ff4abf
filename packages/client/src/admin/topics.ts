/**
 * Describes topics, and deletes records. `topic-changes.ts` creates and deletes topics.
 *
 * Spec: DeleteRecords, Metadata; KIP-4, KIP-107.
 */

import { errorCode, type MetadataResponse, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { keyOf, type TopicPartition } from '../cluster/topic-partition.ts';
import {
  BrokerError,
  type ClientError,
  checkCode,
  throwFailures,
  UsageError,
} from '../errors/errors.ts';
import * as calls from '../net/calls.ts';
import { type AclOperation, operationsIn } from './acls.ts';

export interface NewTopic {
  readonly name: string;
  /** The broker's default if missing. */
  readonly partitions?: number | undefined;
  readonly replicationFactor?: number | undefined;
  /** The replicas of each partition, the preferred leader first; replaces the two fields above. */
  readonly assignments?: readonly (readonly number[])[] | undefined;
  readonly configs?: Readonly<Record<string, string>> | undefined;
}

/** By name or id. Unlike the name, the id never means a later topic of the same name. */
export type TopicReference = string | { readonly id: string };

export interface CreatedTopic {
  readonly name: string;
  readonly id: string;
  readonly partitions: number;
  readonly replicationFactor: number;
}

export interface TopicListing {
  readonly name: string;
  readonly id: string;
  readonly isInternal: boolean;
}

export interface PartitionDescription {
  readonly partition: number;
  /** -1 if there is none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
}

export interface TopicDescription extends TopicListing {
  readonly partitions: readonly PartitionDescription[];
  /** The operations that the caller is authorized for, if requested. Brokers before Kafka 2.3 do not report them. */
  readonly operations?: readonly AclOperation[];
}

export interface DescribeTopicsOptions extends AskOptions {
  /** Creates missing topics, if the broker has auto.create.topics.enable. That takes a moment. */
  readonly createMissing?: boolean;
  readonly includeOperations?: boolean;
  /** The id of the broker to ask; any by default. Its metadata may lag behind that of others. */
  readonly broker?: number | undefined;
}

export interface RecordsToDelete extends TopicPartition {
  /** Records below this offset are deleted; -1 means the high watermark. */
  readonly beforeOffset: number;
}

export interface ChangeOptions extends AskOptions {
  /** Checks the request without changing anything. */
  readonly validateOnly?: boolean;
}

export async function listTopics(
  cluster: Cluster,
  options: AskOptions,
): Promise<readonly TopicListing[]> {
  const answer = await cluster.retry('listing topics', options, (attempt) =>
    cluster.any(wire.metadata, { topics: null, allowAutoTopicCreation: false }, attempt),
  );
  cluster.metadata.apply(answer);
  return answer.topics
    .map(({ name, topicId: id, isInternal }) => ({ name: name ?? '', id, isInternal }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** In the order of the request; all topics by default. */
export async function describeTopics(
  cluster: Cluster,
  asked: readonly TopicReference[] | undefined,
  options: DescribeTopicsOptions,
): Promise<readonly TopicDescription[]> {
  const { includeOperations = false, createMissing = false, broker } = options;
  const body = (version: number) => ({
    topics: asked?.map(toWire) ?? null,
    allowAutoTopicCreation: createMissing,
    includeTopicAuthorizedOperations: includeOperations && version >= 8,
  });
  const hasIds = asked?.some((topic) => typeof topic !== 'string') === true;
  const call = hasIds ? calls.metadataById : wire.metadata;
  const answer = await cluster.retry('describing topics', options, (attempt) =>
    broker === undefined
      ? cluster.any(call, body, attempt)
      : cluster.node(broker, call, body, attempt),
  );
  cluster.metadata.apply(answer);
  const failures = failuresOf(
    answer.topics.filter(({ errorCode: code }) => code !== errorCode.LEADER_NOT_AVAILABLE),
    ({ name, topicId }) => ({ key: name ?? topicId, about: 'describing topic' }),
  );
  throwFailures(failures, asked?.length ?? 0);
  const described = answer.topics.map((topic) => ({
    ...toDescription(topic),
    ...(includeOperations ? operationsIn(topic.topicAuthorizedOperations) : {}),
  }));
  if (asked === undefined) return described.sort((a, b) => (a.name < b.name ? -1 : 1));
  const byName = new Map(described.map((topic) => [topic.name, topic]));
  const byId = new Map(described.map((topic) => [topic.id, topic]));
  return asked.flatMap(
    (one) => (typeof one === 'string' ? byName.get(one) : byId.get(one.id)) ?? [],
  );
}

/** Returns the new start offset of each partition. */
export async function deleteRecords(
  cluster: Cluster,
  partitions: readonly RecordsToDelete[],
  options: AskOptions,
): Promise<readonly (TopicPartition & { readonly lowWatermark: number })[]> {
  // It would be sent as 0, and the call would succeed without deleting anything.
  const vague = partitions.find(({ beforeOffset }) => beforeOffset === undefined);
  if (vague !== undefined)
    throw new UsageError(
      `deleting records of ${vague.topic}-${vague.partition}: give beforeOffset, the first offset to keep`,
    );
  const done = new Map<string, TopicPartition & { lowWatermark: number }>();
  const names = [...new Set(partitions.map(({ topic }) => topic))];
  let { term } = cluster.metadata;
  await describeTopics(cluster, names, options);
  let attempts = 0;
  await cluster.retry('deleting records', options, async (attempt) => {
    const { topology } = cluster.metadata;
    // The leader may have moved since the last attempt.
    if (attempts++ > 0) await describeTopics(cluster, names, attempt);
    const open = partitions.filter(({ topic, partition }) => !done.has(keyOf(topic, partition)));
    const byLeader = Map.groupBy(
      open,
      ({ topic, partition }) => topology.partition(topic, partition)?.leader ?? -1,
    );
    for (const [leader, group] of byLeader) {
      term ??= cluster.metadata.term;
      if (cluster.metadata.term !== term)
        throw new UsageError(
          'deleting records: another site has taken over, where these offsets may have other records. Check them, and try again',
        );
      if (leader < 0) {
        const [first] = group;
        const about = `deleting records of ${first?.topic}-${first?.partition}`;
        throw new BrokerError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, about);
      }
      for (const each of await deleteAtLeader(cluster, leader, group, attempt)) {
        done.set(keyOf(each.topic, each.partition), each);
      }
    }
  });
  return partitions.flatMap(({ topic, partition }) => done.get(keyOf(topic, partition)) ?? []);
}

async function deleteAtLeader(
  cluster: Cluster,
  leader: number,
  partitions: readonly RecordsToDelete[],
  attempt: AskOptions,
): Promise<readonly (TopicPartition & { lowWatermark: number })[]> {
  const answer = await cluster.node(
    leader,
    wire.deleteRecords,
    {
      topics: [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, each]) => ({
        name,
        partitions: each.map(({ partition, beforeOffset }) => ({
          partitionIndex: partition,
          offset: beforeOffset,
        })),
      })),
      timeoutMs: attempt.timeoutMs ?? cluster.settings.requestTimeoutMs,
    },
    // It waits for all replicas, and would hold up the commits behind it.
    { ...attempt, lane: attempt.lane ?? 'delete-records' },
  );
  return answer.topics.flatMap(({ name: topic, partitions: each }) =>
    each.map(({ partitionIndex: partition, lowWatermark, errorCode: code }) => {
      checkCode(code, `deleting records of ${topic}-${partition}`);
      return { topic, partition, lowWatermark };
    }),
  );
}

export function toWire(topic: TopicReference): {
  readonly name: string | null;
  readonly topicId: string;
} {
  return typeof topic === 'string'
    ? { name: topic, topicId: ZERO_UUID }
    : { name: null, topicId: topic.id };
}

function toDescription(topic: MetadataResponse['topics'][number]): TopicDescription {
  return {
    name: topic.name ?? '',
    id: topic.topicId,
    isInternal: topic.isInternal,
    partitions: topic.partitions
      .map((each) => ({
        partition: each.partitionIndex,
        leader: each.leaderId,
        leaderEpoch: each.leaderEpoch,
        replicas: each.replicaNodes,
        inSyncReplicas: each.isrNodes,
        offlineReplicas: each.offlineReplicas,
      }))
      .sort((a, b) => a.partition - b.partition),
  };
}

export interface Outcome {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

export function failuresOf<O extends Outcome>(
  outcomes: readonly O[],
  name: (outcome: O) => { key: string; about: string },
): Map<string, ClientError> {
  const failures = new Map<string, ClientError>();
  for (const outcome of outcomes) {
    if (outcome.errorCode === 0) continue;
    const { key, about } = name(outcome);
    const error = new BrokerError(outcome.errorCode, `${about} ${key}`, outcome.errorMessage);
    failures.set(key, error);
  }
  return failures;
}
