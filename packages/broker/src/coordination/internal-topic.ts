/**
 * An internal topic of a coordinator: maps keys to partitions, finds their leaders, and creates the
 * topic when it is first needed.
 *
 * Spec: Kafka's coordinators (abs(hashCode(key)) % partitions).
 */
import type { Immutable } from '@odradek/machines';
import type {
  ClusterCommandOf,
  ClusterReplyOf,
  ClusterState,
  Topic,
} from '@odradek/machines/cluster';
import { errorCode } from '@odradek/wire/errors';
import { partitionForId } from '@odradek/wire/records';
import type { NodeConfig } from '../config/node-config.ts';
import type { MetadataChanges } from '../metadata/changes.ts';
import type { Replica } from '../replicas/replica.ts';
import {
  type InternalTopicName,
  internalTopicShape,
  partitionCountOf,
} from './internal-topic-shapes.ts';

/** The parts of the cluster's metadata that coordinators use. */
export interface ClusterView {
  readonly nodeId: number;
  /** Increases with every change of the state. */
  readonly endOffset: number;
  readonly state: Immutable<ClusterState>;
  submit(command: ClusterCommandOf<'createTopics'>): Promise<ClusterReplyOf<'createTopics'>>;
  /** Calls the listener after each change. Returns a function that removes the listener. */
  onChange(listener: (changes: MetadataChanges) => void): () => void;
}

/** Finds the replicas on this node. */
export interface ReplicaLookup {
  byName(topic: string, partition: number): Replica | undefined;
}

export interface InternalTopicParts {
  readonly config: NodeConfig;
  readonly metadata: ClusterView;
  readonly replicas: ReplicaLookup;
}

/** The node that a coordinator runs on, or an error. */
export interface FoundCoordinator {
  readonly errorCode: number;
  readonly nodeId: number;
}

export class InternalTopic {
  readonly name: InternalTopicName;
  readonly #parts: InternalTopicParts;
  #creation: Promise<number> | undefined;

  constructor(name: InternalTopicName, parts: InternalTopicParts) {
    this.name = name;
    this.#parts = parts;
  }

  /** Undefined if the topic does not exist. */
  get id(): string | undefined {
    return this.#topic?.id;
  }

  get exists(): boolean {
    return this.#topic !== undefined;
  }

  get partitionCount(): number {
    return this.#topic?.partitions.length ?? partitionCountOf(this.#parts.config, this.name);
  }

  partitionOf(key: string): number {
    return partitionForId(key, this.partitionCount);
  }

  /** The leader of a partition, which is its coordinator; -1 if there is none. */
  leaderOf(partition: number): number {
    return this.#topic?.partitions[partition]?.leader ?? -1;
  }

  /** The replica of a partition, if this node leads it. That of a standby site is only a copy. */
  led(partition: number): Replica | undefined {
    if (this.leaderOf(partition) !== this.#parts.metadata.nodeId) return undefined;
    const replica = this.#parts.replicas.byName(this.name, partition);
    return replica?.isLeader === true && !replica.isReadOnly ? replica : undefined;
  }

  /** The node that coordinates a key. Creates the topic if it does not exist. */
  async find(key: string): Promise<FoundCoordinator> {
    const error = this.exists ? errorCode.NONE : await this.create();
    const nodeId = this.leaderOf(this.partitionOf(key));
    if (error !== errorCode.NONE || nodeId < 0) {
      return { errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, nodeId: -1 };
    }
    return { errorCode: errorCode.NONE, nodeId };
  }

  /** Creates the topic if it does not exist. Concurrent calls share one attempt. */
  create(): Promise<number> {
    this.#creation ??= this.#create().finally(() => {
      this.#creation = undefined;
    });
    return this.#creation;
  }

  async #create(): Promise<number> {
    const { config, metadata } = this.#parts;
    const reply = await metadata.submit({
      type: 'createTopics',
      validateOnly: false,
      topics: [internalTopicShape(config, this.name)],
    });
    const error = reply.topics[0]?.errorCode ?? errorCode.COORDINATOR_NOT_AVAILABLE;
    const isThere = error === errorCode.NONE || error === errorCode.TOPIC_ALREADY_EXISTS;
    return isThere ? errorCode.NONE : errorCode.COORDINATOR_NOT_AVAILABLE;
  }

  get #topic(): Immutable<Topic> | undefined {
    return this.#parts.metadata.state.topics.get(this.name);
  }
}
