/** The options and results of KafkaJS's consumer. */
import type { Assignment } from './assigner-protocol.ts';
import type { PartitionAssigner } from './assigners.ts';
import type { Batch, KafkaMessage } from './batch.ts';
import {
  type InstrumentationEvent,
  type Payloads,
  type SharedEvents,
  type SharedPayloads,
  sharedEvents,
} from './events.ts';
import type { Logger } from './logger.ts';
import type { Offsets, TopicOffsets } from './offsets.ts';
import type { TopicPartitions } from './pauses.ts';
import type { RetryOptions } from './retry.ts';

export interface ConsumerConfig {
  groupId: string;
  partitionAssigners?: PartitionAssigner[];
  metadataMaxAge?: number;
  sessionTimeout?: number;
  rebalanceTimeout?: number;
  heartbeatInterval?: number;
  maxBytesPerPartition?: number;
  minBytes?: number;
  maxBytes?: number;
  maxWaitTimeInMs?: number;
  retry?: RetryOptions;
  allowAutoTopicCreation?: boolean;
  maxInFlightRequests?: number | null;
  readUncommitted?: boolean;
  rackId?: string;
  /** An addition to KafkaJS: keeps the membership and its partitions over a restart (KIP-345). */
  groupInstanceId?: string;
}

export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  heartbeat(): Promise<void>;
  pause(): () => void;
}

export interface EachBatchPayload {
  batch: Batch;
  resolveOffset(offset: string): void;
  heartbeat(): Promise<void>;
  pause(): () => void;
  commitOffsetsIfNecessary(offsets?: Offsets): Promise<void>;
  uncommittedOffsets(): Offsets;
  isRunning(): boolean;
  isStale(): boolean;
}

export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;

export interface ConsumerRunConfig {
  autoCommit?: boolean;
  autoCommitInterval?: number | null;
  autoCommitThreshold?: number | null;
  eachBatchAutoResolve?: boolean;
  partitionsConsumedConcurrently?: number;
  eachBatch?: EachBatchHandler;
  eachMessage?: EachMessageHandler;
}

export interface ConsumerSubscribeTopic {
  topic: string | RegExp;
  fromBeginning?: boolean;
}

export interface ConsumerSubscribeTopics {
  topics: (string | RegExp)[];
  fromBeginning?: boolean;
}

export interface TopicPartition {
  topic: string;
  partition: number;
}

export interface TopicPartitionOffset extends TopicPartition {
  offset: string;
}

export interface TopicPartitionOffsetAndMetadata extends TopicPartitionOffset {
  metadata?: string | null;
}

export interface MemberDescription {
  clientHost: string;
  clientId: string;
  memberId: string;
  memberAssignment: Buffer;
  memberMetadata: Buffer;
}

export type ConsumerGroupState =
  'Unknown' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead' | 'Empty';

export interface GroupDescription {
  groupId: string;
  members: MemberDescription[];
  protocol: string;
  protocolType: string;
  state: ConsumerGroupState;
}

interface BatchProcess {
  topic: string;
  partition: number;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
}

/** Events that only consumers emit. */
interface OwnPayloads {
  heartbeat: { groupId: string; memberId: string; groupGenerationId: number };
  commit_offsets: {
    groupId: string;
    memberId: string;
    groupGenerationId: number;
    topics: TopicOffsets[];
  };
  group_join: {
    duration: number;
    groupId: string;
    isLeader: boolean;
    leaderId: string;
    groupProtocol: string;
    memberId: string;
    memberAssignment: Assignment;
  };
  fetch_start: { nodeId: number };
  fetch: { numberOfBatches: number; duration: number; nodeId: number };
  start_batch_process: BatchProcess;
  end_batch_process: BatchProcess & { duration: number };
  stop: null;
  crash: { error: Error; groupId: string; restart: boolean };
  rebalancing: { groupId: string; memberId: string };
  received_unsubscribed_topics: {
    groupId: string;
    generationId: number;
    memberId: string;
    assignedTopics: string[];
    topicsSubscribed: string[];
    topicsNotSubscribed: string[];
  };
}

export type ConsumerPayloads = Payloads<'consumer', SharedPayloads & OwnPayloads>;

export interface ConsumerEvents extends SharedEvents<'consumer'> {
  readonly HEARTBEAT: 'consumer.heartbeat';
  readonly COMMIT_OFFSETS: 'consumer.commit_offsets';
  readonly GROUP_JOIN: 'consumer.group_join';
  readonly FETCH_START: 'consumer.fetch_start';
  readonly FETCH: 'consumer.fetch';
  readonly START_BATCH_PROCESS: 'consumer.start_batch_process';
  readonly END_BATCH_PROCESS: 'consumer.end_batch_process';
  readonly STOP: 'consumer.stop';
  readonly CRASH: 'consumer.crash';
  readonly REBALANCING: 'consumer.rebalancing';
  readonly RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics';
}

export const consumerEvents: ConsumerEvents = {
  ...sharedEvents('consumer'),
  HEARTBEAT: 'consumer.heartbeat',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  GROUP_JOIN: 'consumer.group_join',
  FETCH_START: 'consumer.fetch_start',
  FETCH: 'consumer.fetch',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
};

export interface Consumer {
  connect(): Promise<void>;
  disconnect(): Promise<void>;
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  stop(): Promise<void>;
  run(config?: ConsumerRunConfig): Promise<void>;
  commitOffsets(topicPartitions: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  seek(topicPartitionOffset: TopicPartitionOffset): void;
  describeGroup(): Promise<GroupDescription>;
  pause(topics: { topic: string; partitions?: number[] }[]): void;
  paused(): TopicPartitions[];
  resume(topics: { topic: string; partitions?: number[] }[]): void;
  on<Name extends keyof ConsumerPayloads>(
    eventName: Name,
    listener: (event: InstrumentationEvent<ConsumerPayloads[Name]>) => void,
  ): () => void;
  logger(): Logger;
  readonly events: ConsumerEvents;
}
