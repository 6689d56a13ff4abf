/**
 * The cluster: brokers, API versions, features, log directories, producers and the quorum.
 *
 * Spec: DescribeCluster (KIP-700), DescribeLogDirs (KIP-113), DescribeProducers (KIP-664),
 * DescribeQuorum (KIP-595, KIP-836), ApiVersions and features (KIP-584).
 */

import {
  errorCode,
  type HealthGauge,
  healthGaugesIn,
  healthGaugesTags,
  type UnreadableRange,
  unreadableRangesIn,
  ZERO_UUID,
} from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { endpointTypes } from '../cluster/controllers.ts';
import { partitionsByTopic, type TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, checkCode, throwFailures } from '../errors/errors.ts';
import * as calls from '../net/calls.ts';
import { type AclOperation, operationsIn } from './acls.ts';
import { failuresOf } from './topics.ts';

export interface BrokerDescription {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
  readonly isFenced: boolean;
}

export interface ClusterDescription {
  readonly clusterId: string;
  readonly controllerId: number;
  readonly brokers: readonly BrokerDescription[];
  /** The operations that the caller is authorized for, if requested. Brokers before Kafka 2.3 do not report them. */
  readonly operations?: readonly AclOperation[];
}

export interface DescribeClusterOptions extends AskOptions {
  readonly includeFenced?: boolean;
  readonly includeOperations?: boolean;
}

export interface LogDirectory {
  readonly broker: number;
  readonly path: string;
  readonly error: BrokerError | undefined;
  /** -1 if the broker is too old to report it. */
  readonly totalBytes: number;
  readonly usableBytes: number;
  /** A cordoned directory gets no new replicas (KIP-1066). */
  readonly isCordoned: boolean;
  /** Unrepaired damage in any partition of the directory, if there is some. Only Odradek reports it. */
  readonly damaged?: readonly UnreadableRange[];
  readonly replicas: readonly (TopicPartition & {
    readonly size: number;
    readonly offsetLag: number;
    readonly isFuture: boolean;
  })[];
}

export interface ActiveProducer {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastTimestamp: number;
  readonly coordinatorEpoch: number;
  readonly currentTransactionStartOffset: number;
}

export interface QuorumMember {
  readonly id: number;
  readonly directoryId: string;
  readonly logEndOffset: number;
  readonly lastFetchMs: number;
  readonly lastCaughtUpMs: number;
}

export interface QuorumDescription {
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  readonly voters: readonly QuorumMember[];
  readonly observers: readonly QuorumMember[];
  readonly nodes: readonly {
    readonly id: number;
    readonly listeners: readonly {
      readonly name: string;
      readonly host: string;
      readonly port: number;
    }[];
  }[];
}

export interface ApiRange {
  readonly key: number;
  readonly lowest: number;
  readonly highest: number;
}

export interface FeatureRange {
  readonly name: string;
  readonly lowest: number;
  readonly highest: number;
  /** The finalized version level; 0 if the feature is disabled. */
  readonly level: number;
}

export interface BrokerVersions {
  readonly apis: readonly ApiRange[];
  readonly features: readonly FeatureRange[];
  readonly featuresEpoch: number;
}

export async function describeCluster(
  cluster: Cluster,
  options: DescribeClusterOptions,
): Promise<ClusterDescription> {
  const fenced = options.includeFenced ?? false;
  const includeClusterAuthorizedOperations = options.includeOperations ?? false;
  const answer = await cluster.retry('describing the cluster', options, async (attempt) => {
    if (!(await cluster.offers(wire.describeCluster, attempt))) {
      const all = (version: number) => ({
        topics: [],
        includeClusterAuthorizedOperations: includeClusterAuthorizedOperations && version >= 8,
      });
      const { clusterId, brokers, ...rest } = await cluster.any(wire.metadata, all, attempt);
      const unfenced = brokers.map(({ nodeId, ...each }) => ({
        ...each,
        brokerId: nodeId,
        isFenced: false,
      }));
      return { ...rest, clusterId: clusterId ?? '', brokers: unfenced };
    }
    const said = await cluster.any(
      wire.describeCluster,
      // Older versions of the request do not have these fields.
      (version) => ({
        includeFencedBrokers: fenced && version >= 2,
        endpointType: endpointTypes[cluster.settings.endpoints],
        includeClusterAuthorizedOperations,
      }),
      attempt,
    );
    checkCode(said.errorCode, 'describing the cluster', said.errorMessage);
    return said;
  });
  // A request to one of them should not wait for metadata from another one, which may be sick.
  for (const { brokerId: id, host, port, rack, isFenced } of answer.brokers)
    if (!isFenced) cluster.metadata.topology.applyBroker({ id, host, port, rack });
  return {
    clusterId: answer.clusterId,
    controllerId: answer.controllerId,
    brokers: answer.brokers.map(({ brokerId: id, host, port, rack, isFenced }) => ({
      id,
      host,
      port,
      rack,
      isFenced,
    })),
    ...(includeClusterAuthorizedOperations ? operationsIn(answer.clusterAuthorizedOperations) : {}),
  };
}

export interface DescribeLogDirectoriesOptions extends AskOptions {
  /** Only replicas of these partitions; all by default. */
  readonly partitions?: readonly TopicPartition[];
}

export async function describeLogDirectories(
  cluster: Cluster,
  brokers: readonly number[] | undefined,
  options: DescribeLogDirectoriesOptions,
): Promise<readonly LogDirectory[]> {
  await cluster.retry('describing log directories', options, () =>
    cluster.metadata.refreshBrokers(),
  );
  const ids = brokers ?? [...cluster.metadata.topology.brokers.keys()];
  const { partitions } = options;
  const topics = partitions === undefined ? null : partitionsByTopic(partitions);
  const answers = await Promise.all(
    ids.map((id) =>
      cluster.retry('describing log directories', options, async (attempt) => {
        const said = await cluster.node(id, wire.describeLogDirs, { topics }, attempt);
        checkCode(said.errorCode, `log directories of broker ${id}`);
        return { id, said };
      }),
    ),
  );
  return answers.flatMap(({ id, said }) =>
    said.results.map(({ logDir: path, totalBytes, usableBytes, ...result }) => ({
      broker: id,
      path,
      error: result.errorCode === 0 ? undefined : new BrokerError(result.errorCode, path),
      totalBytes,
      usableBytes,
      isCordoned: result.isCordoned,
      ...(result.unknownTags && { damaged: unreadableRangesIn(result.unknownTags) }),
      replicas: result.topics.flatMap(({ name: topic, partitions: parts }) =>
        parts.map(({ partitionIndex, partitionSize, offsetLag, isFutureKey }) => ({
          topic,
          partition: partitionIndex,
          size: partitionSize,
          offsetLag,
          isFuture: isFutureKey,
        })),
      ),
    })),
  );
}

export async function describeGauges(
  cluster: Cluster,
  broker: number | BrokerDescription,
  options: DescribeLogDirectoriesOptions,
): Promise<readonly HealthGauge[] | undefined> {
  const about = `describing the health of broker ${typeof broker === 'number' ? broker : broker.id}`;
  // Older versions have no tagged fields.
  const body = (version: number) => ({
    topics: partitionsByTopic(options.partitions ?? []),
    unknownTags: version >= 2 ? healthGaugesTags([]) : [],
  });
  const gaugesIn = (response: wire.DescribeLogDirsResponse): readonly HealthGauge[] | undefined => {
    checkCode(response.errorCode, about);
    return healthGaugesIn(response.unknownTags);
  };
  if (typeof broker !== 'number')
    return gaugesIn(await cluster.at(broker, wire.describeLogDirs, body, options));
  return cluster.retry(about, options, async (attempt) =>
    gaugesIn(await cluster.node(broker, wire.describeLogDirs, body, attempt)),
  );
}

export async function describeProducers(
  cluster: Cluster,
  { topic, partition }: TopicPartition,
  options: AskOptions,
): Promise<readonly ActiveProducer[]> {
  const about = `describing producers of ${topic}-${partition}`;
  return cluster.retry(about, options, async (attempt) => {
    const timeoutMs = attempt.timeoutMs ?? cluster.settings.requestTimeoutMs;
    await cluster.metadata.topic(topic, { create: false, timeoutMs, signal: attempt.signal });
    const leader = cluster.metadata.topology.leaderOf(topic, partition);
    if (leader === undefined) throw new BrokerError(errorCode.UNKNOWN_TOPIC_OR_PARTITION, about);
    const body = { topics: [{ name: topic, partitionIndexes: [partition] }] };
    const answer = await cluster.node(leader.id, wire.describeProducers, body, attempt);
    const part = answer.topics[0]?.partitions[0];
    if (part === undefined) throw new BrokerError(errorCode.UNKNOWN_SERVER_ERROR, about);
    checkCode(part.errorCode, about, part.errorMessage);
    return part.activeProducers.map(({ currentTxnStartOffset, ...producer }) => ({
      ...producer,
      currentTransactionStartOffset: currentTxnStartOffset,
    }));
  });
}

export async function describeQuorum(
  cluster: Cluster,
  options: AskOptions,
): Promise<QuorumDescription> {
  const about = 'describing the quorum';
  return cluster.retry(about, options, async (attempt) => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const answer = await cluster.any(wire.describeQuorum, { topics }, attempt);
    checkCode(answer.errorCode, about, answer.errorMessage);
    const part = answer.topics[0]?.partitions[0];
    if (part === undefined) throw new BrokerError(errorCode.UNKNOWN_SERVER_ERROR, about);
    checkCode(part.errorCode, about, part.errorMessage);
    return {
      leaderId: part.leaderId,
      leaderEpoch: part.leaderEpoch,
      highWatermark: part.highWatermark,
      voters: part.currentVoters.map(toQuorumMember),
      observers: part.observers.map(toQuorumMember),
      nodes: answer.nodes.map(({ nodeId: id, listeners }) => ({
        id,
        listeners: listeners.map(({ name, host, port }) => ({ name, host, port })),
      })),
    };
  });
}

/** Asks any reachable broker by default. */
export async function describeVersions(
  cluster: Cluster,
  broker: number | undefined,
  options: AskOptions,
): Promise<BrokerVersions> {
  const body = { clientSoftwareName: 'odradek', clientSoftwareVersion: '0.5.0' };
  const answer = await cluster.retry('requesting API versions', options, async (attempt) => {
    const said =
      broker === undefined
        ? await cluster.any(wire.apiVersions, body, attempt)
        : await cluster.node(broker, wire.apiVersions, body, attempt);
    checkCode(said.errorCode, 'requesting API versions');
    return said;
  });
  return {
    apis: answer.apiKeys.map(({ apiKey: key, minVersion, maxVersion }) => ({
      key,
      lowest: minVersion,
      highest: maxVersion,
    })),
    features: answer.supportedFeatures.map(({ name, minVersion, maxVersion }) => ({
      name,
      lowest: minVersion,
      highest: maxVersion,
      level:
        answer.finalizedFeatures.find((feature) => feature.name === name)?.maxVersionLevel ?? 0,
    })),
    featuresEpoch: answer.finalizedFeaturesEpoch,
  };
}

export type FeatureUpgrade = 'upgrade' | 'safe-downgrade' | 'unsafe-downgrade';
const upgradeTypes: readonly FeatureUpgrade[] = ['upgrade', 'safe-downgrade', 'unsafe-downgrade'];

export async function updateFeatures(
  cluster: Cluster,
  updates: readonly {
    readonly name: string;
    readonly level: number;
    readonly type: FeatureUpgrade;
  }[],
  options: AskOptions & { validateOnly?: boolean },
): Promise<void> {
  const answer = await cluster.retry('updating features', options, async (attempt) => {
    const said = await cluster.controller(
      calls.updateFeatures,
      {
        timeoutMs: attempt.timeoutMs ?? cluster.settings.requestTimeoutMs,
        validateOnly: options.validateOnly ?? false,
        featureUpdates: updates.map(({ name: feature, level, type }) => ({
          feature,
          maxVersionLevel: level,
          upgradeType: upgradeTypes.indexOf(type) + 1,
        })),
      },
      attempt,
    );
    checkCode(said.errorCode, 'updating features', said.errorMessage);
    return said;
  });
  throwFailures(
    failuresOf(answer.results, ({ feature }) => ({ key: feature, about: 'updating feature' })),
    updates.length,
  );
}

export async function unregisterBroker(
  cluster: Cluster,
  brokerId: number,
  options: AskOptions,
): Promise<void> {
  await cluster.retry('unregistering a broker', options, async (attempt) => {
    const answer = await cluster.controller(wire.unregisterBroker, { brokerId }, attempt);
    checkCode(answer.errorCode, `unregistering broker ${brokerId}`, answer.errorMessage);
  });
}

export async function unregisterController(
  cluster: Cluster,
  controllerId: number,
  options: AskOptions,
): Promise<void> {
  await cluster.retry('unregistering a controller', options, async (attempt) => {
    const answer = await cluster.controller(wire.unregisterController, { controllerId }, attempt);
    checkCode(answer.errorCode, `unregistering controller ${controllerId}`, answer.errorMessage);
  });
}

function toQuorumMember(state: {
  readonly replicaId: number;
  readonly replicaDirectoryId?: string;
  readonly logEndOffset: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}): QuorumMember {
  return {
    id: state.replicaId,
    directoryId: state.replicaDirectoryId ?? ZERO_UUID,
    logEndOffset: state.logEndOffset,
    lastFetchMs: state.lastFetchTimestamp,
    lastCaughtUpMs: state.lastCaughtUpTimestamp,
  };
}
