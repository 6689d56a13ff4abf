/**
 * Brokers, topics, partitions and leaders, as in the latest Metadata answers.
 *
 * It sends no requests: `metadata.ts` does. Spec: KIP-320 (leader epochs: an older answer must not
 * undo a newer one), KIP-516 (topic ids), KIP-951 (Produce and Fetch answers name new leaders).
 */

import { errorCode, type MetadataResponse, ZERO_UUID } from '@odradek/wire';
import type { Address } from '@odradek/world';
import type { ExpectedBroker } from '../net/open.ts';

interface Broker extends Address {
  readonly id: number;
  readonly rack: string | null;
}

export interface PartitionMetadata {
  readonly index: number;
  /** -1 if there is none. */
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly number[];
  readonly inSyncReplicas: readonly number[];
  readonly offlineReplicas: readonly number[];
}

interface PartitionId {
  readonly topic: string;
  readonly topicId?: string | undefined;
  readonly partition: number;
}

export interface TopicMetadata {
  readonly name: string;
  /** Zero if the broker is too old for topic ids. */
  readonly id: string;
  readonly isInternal: boolean;
  /** By partition index. */
  readonly partitions: readonly PartitionMetadata[];
}

/** Of so many forgotten topics, the client still notices that they were recreated. */
const FORGOTTEN_MAX = 10_000;
/** Longer than a new leader takes to learn that it leads, and shorter than a delivery timeout. */
const REFUSING_MS_MAX = 30_000;

/** When a supposed leader has said that it does not lead in that epoch. */
interface Refusals {
  readonly firstMs: number;
  readonly lastMs: number;
}

export class Topology {
  #brokers: ReadonlyMap<number, Broker> = new Map();
  readonly #topics = new Map<string, TopicMetadata>();
  /** The last id of every topic by name, also of deleted ones: shows when a topic was recreated. */
  readonly #lastIds = new Map<string, string>();
  readonly #recreated = new Set<string>();
  /** The names in `#lastIds` whose topics are unknown now, the oldest first. */
  readonly #forgotten = new Set<string>();
  readonly #namesById = new Map<string, string>();
  /** Since the leader was last confirmed. */
  readonly #refusals = new WeakMap<PartitionMetadata, Refusals>();
  #controllerId = -1;
  #clusterId: string | null = null;
  #version = 0;

  /** Changes whenever the topology may have changed. */
  get version(): number {
    return this.#version;
  }

  get brokers(): ReadonlyMap<number, Broker> {
    return this.#brokers;
  }

  get controllerId(): number {
    return this.#controllerId;
  }

  get clusterId(): string | null {
    return this.#clusterId;
  }

  get topics(): ReadonlyMap<string, TopicMetadata> {
    return this.#topics;
  }

  topic(name: string): TopicMetadata | undefined {
    return this.#topics.get(name);
  }

  nameOf(topicId: string): string | undefined {
    return this.#namesById.get(topicId);
  }

  partition(topic: string, index: number): PartitionMetadata | undefined {
    return this.#topics.get(topic)?.partitions[index];
  }

  leaderOf(topic: string, index: number): Broker | undefined {
    const leader = this.partition(topic, index)?.leader;
    return leader === undefined ? undefined : this.#brokers.get(leader);
  }

  /** The broker with this address; undefined if several have it, as behind some proxies. */
  onlyBrokerAt({ host, port }: Address): ExpectedBroker | undefined {
    const [only, other] = this.#brokers
      .values()
      .filter((broker) => broker.host === host && broker.port === port);
    if (only === undefined || other !== undefined || this.#clusterId === null) return undefined;
    return { clusterId: this.#clusterId, nodeId: only.id };
  }

  forget(topic: string): void {
    const known = this.#topics.get(topic);
    if (known === undefined) return;
    this.#version += 1;
    this.#topics.delete(topic);
    if (this.#namesById.get(known.id) === topic) this.#namesById.delete(known.id);
    this.#forgotten.add(topic);
    for (const oldest of this.#forgotten) {
      if (this.#forgotten.size <= FORGOTTEN_MAX) break;
      for (const kept of [this.#forgotten, this.#lastIds, this.#recreated]) kept.delete(oldest);
    }
  }

  /** Forgets everything, because the next answer may be from another cluster. */
  clear(): void {
    this.#version += 1;
    this.#brokers = new Map();
    for (const name of this.#topics.keys()) this.forget(name);
    this.#controllerId = -1;
    this.#clusterId = null;
  }

  forgetBrokers(): void {
    this.#version += 1;
    this.#brokers = new Map();
  }

  apply(answer: MetadataResponse): void {
    this.#version += 1;
    this.#brokers = new Map(
      answer.brokers.map(({ nodeId, host, port, rack }) => [
        nodeId,
        { id: nodeId, host, port, rack },
      ]),
    );
    this.#controllerId = answer.controllerId;
    this.#clusterId = answer.clusterId;
    for (const topic of answer.topics) this.#applyTopic(topic);
  }

  /**
   * Applies a new leader from the answer to another request, if its epoch is newer. Epochs can only
   * be compared for the same topic id, because a recreated topic starts again.
   */
  applyLeader(
    { topic, topicId, partition: index }: PartitionId,
    leader: number,
    leaderEpoch: number,
  ): boolean {
    const known = this.#topics.get(topic);
    const partition = known?.partitions[index];
    if (known === undefined || partition === undefined) return false;
    if (topicId !== undefined && topicId !== known.id) return false;
    if (leaderEpoch <= partition.leaderEpoch || !this.#brokers.has(leader)) return false;
    this.#version += 1;
    const partitions = known.partitions.with(index, { ...partition, leader, leaderEpoch });
    this.#topics.set(topic, { ...known, partitions });
    return true;
  }

  /**
   * Notes an error from the leader of a partition. Epochs go back when a whole cluster is restored
   * from copies of its disks. So an older epoch is believed once the leader has refused for long.
   */
  noteError({ topic, partition: index }: PartitionId, code: number, nowMs: number): void {
    if (code !== errorCode.NOT_LEADER_OR_FOLLOWER && code !== errorCode.UNKNOWN_LEADER_EPOCH)
      return;
    const partition = this.#topics.get(topic)?.partitions[index];
    if (partition === undefined) return;
    const firstMs = this.#refusals.get(partition)?.firstMs ?? nowMs;
    this.#refusals.set(partition, { firstMs, lastMs: nowMs });
  }

  applyBroker(broker: Broker): void {
    if (this.#brokers.has(broker.id)) return;
    this.#version += 1;
    this.#brokers = new Map([...this.#brokers, [broker.id, broker]]);
  }

  /** Whether this client has seen an earlier topic with the same name. */
  wasRecreated(name: string): boolean {
    return this.#recreated.has(name);
  }

  #applyTopic(topic: MetadataResponse['topics'][number]): void {
    const { name, topicId } = topic;
    if (name === null) return;
    if (topic.errorCode === errorCode.UNKNOWN_TOPIC_OR_PARTITION) return this.forget(name);
    // With LEADER_NOT_AVAILABLE, the rest of the answer is still valid.
    if (topic.errorCode !== 0 && topic.errorCode !== errorCode.LEADER_NOT_AVAILABLE) return;
    // A broker with ZooKeeper lists no partitions while it creates the topic. An unknown topic is requested again.
    if (topic.errorCode !== 0 && topic.partitions.length === 0) return this.forget(name);
    const known = this.#topics.get(name);
    const before = known?.id === topicId ? known.partitions : [];
    const partitions = topic.partitions
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map((each) => this.#merged(before[each.partitionIndex], each));
    // Partitions are found by their position in the list, so there must be no gaps.
    if (partitions.some((partition, index) => partition.index !== index)) return;
    if (known !== undefined && known.id !== topicId) this.forget(name);
    this.#topics.set(name, { name, id: topicId, isInternal: topic.isInternal, partitions });
    this.#forgotten.delete(name);
    if (topicId === ZERO_UUID) return;
    this.#namesById.set(topicId, name);
    const lastId = this.#lastIds.get(name) ?? topicId;
    if (lastId !== topicId) this.#recreated.add(name);
    this.#lastIds.set(name, topicId);
  }

  /** An answer with an older epoch does not change the leader, except after `noteError`. */
  #merged(
    earlier: PartitionMetadata | undefined,
    answer: MetadataResponse['topics'][number]['partitions'][number],
  ): PartitionMetadata {
    const told = {
      index: answer.partitionIndex,
      leader: answer.leaderId,
      leaderEpoch: answer.leaderEpoch,
      replicas: answer.replicaNodes,
      inSyncReplicas: answer.isrNodes,
      offlineReplicas: answer.offlineReplicas,
    };
    if (earlier === undefined || earlier.leaderEpoch <= told.leaderEpoch) return told;
    const refusals = this.#refusals.get(earlier);
    if (refusals !== undefined && refusals.lastMs - refusals.firstMs >= REFUSING_MS_MAX)
      return told;
    const kept = { ...told, leader: earlier.leader, leaderEpoch: earlier.leaderEpoch };
    if (refusals !== undefined) this.#refusals.set(kept, refusals);
    return kept;
  }
}
