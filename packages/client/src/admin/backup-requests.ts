/** Reads and writes batches and SCRAM keys as they are stored. Only `readBatches` works with Apache Kafka. */
import { backupTags, errorCode, type ScramKeys, scramKeysIn } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, checkCode } from '../errors/errors.ts';
import { checkUsers } from './users.ts';

interface Partition extends TopicPartition {
  readonly topicId: string;
}

interface Position extends Partition {
  readonly offset: number;
  /** Of the batch before the offset, or -1. */
  readonly leaderEpoch: number;
  /** The first batch is returned whole. */
  readonly bytesMax: number;
}

/** What a partition has below its last stable offset. */
export interface StoredBatches {
  readonly type: 'batches';
  /** The last batch may be cut. */
  readonly records: Buffer;
  readonly aborted: readonly { readonly producerId: number; readonly firstOffset: number }[];
  readonly highWatermark: number;
  readonly lastStableOffset: number;
}

type ReadResult = StoredBatches | { readonly type: 'outOfRange' | 'truncated' | 'deleted' };

const WAIT_MS = 500;
const READ_COMMITTED = 1;

export class BackupRequests {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  readBatches(position: Position, options: AskOptions): Promise<ReadResult> {
    const { topic, topicId, partition, offset, leaderEpoch, bytesMax } = position;
    const about = `reading ${topic}-${partition} at offset ${offset}`;
    const partitions = [
      {
        partition,
        fetchOffset: offset,
        lastFetchedEpoch: leaderEpoch,
        partitionMaxBytes: bytesMax,
      },
    ];
    const body = {
      maxWaitMs: WAIT_MS,
      minBytes: 1,
      isolationLevel: READ_COMMITTED,
      topics: [{ topic, topicId, partitions }],
    };
    return this.#atLeader(
      about,
      position,
      options,
      async (leader, attempt): Promise<ReadResult> => {
        if (leader === undefined) return { type: 'deleted' };
        const response = await this.#cluster.node(leader, wire.fetch, body, attempt);
        checkCode(response.errorCode, about);
        const fetched = response.responses[0]?.partitions[0];
        if (fetched === undefined)
          throw new BrokerError(errorCode.THROTTLING_QUOTA_EXCEEDED, about);
        if (fetched.errorCode === errorCode.OFFSET_OUT_OF_RANGE) return { type: 'outOfRange' };
        checkCode(fetched.errorCode, about);
        if (fetched.divergingEpoch.endOffset >= 0) return { type: 'truncated' };
        return {
          type: 'batches',
          records: fetched.records ?? Buffer.alloc(0),
          aborted: fetched.abortedTransactions ?? [],
          highWatermark: fetched.highWatermark,
          lastStableOffset: fetched.lastStableOffset,
        };
      },
    );
  }

  /** False if the log does not end where the batches begin, as after an attempt whose response was lost. */
  appendBatches(to: Partition, records: Buffer, options: AskOptions): Promise<boolean> {
    const { topic: name, topicId, partition: index } = to;
    const about = `restoring ${name}-${index}`;
    const body = {
      acks: -1,
      timeoutMs: this.#cluster.settings.requestTimeoutMs,
      topicData: [{ name, topicId, partitionData: [{ index, records }] }],
      unknownTags: backupTags,
    };
    return this.#atLeader(about, to, options, async (leader, attempt) => {
      if (leader === undefined) throw new BrokerError(errorCode.UNKNOWN_TOPIC_ID, about);
      const response = await this.#cluster.node(leader, wire.produce, body, attempt);
      const result = response.responses[0]?.partitionResponses[0];
      if (result?.errorCode === errorCode.OFFSET_OUT_OF_RANGE) return false;
      checkCode(result?.errorCode ?? errorCode.UNKNOWN_SERVER_ERROR, about, result?.errorMessage);
      return true;
    });
  }

  /** Undefined from a broker that knows nothing of backups. Any broker by default. */
  async readScramKeys(
    broker: number | undefined,
    options: AskOptions,
  ): Promise<readonly ScramKeys[] | undefined> {
    const cluster = this.#cluster;
    const about = 'reading the keys of users, which needs Alter on the cluster';
    const body = { users: null, unknownTags: backupTags };
    const response = await cluster.retry('reading users', options, (attempt) =>
      broker === undefined
        ? cluster.any(wire.describeUserScramCredentials, body, attempt)
        : cluster.node(broker, wire.describeUserScramCredentials, body, attempt),
    );
    checkCode(response.errorCode, about, response.errorMessage);
    return scramKeysIn(response.unknownTags);
  }

  /** Each user only once. */
  async writeScramKeys(users: readonly ScramKeys[], options: AskOptions): Promise<void> {
    const upsertions = users.map(({ storedKey, serverKey, ...user }) => ({
      ...user,
      saltedPassword: Buffer.concat([storedKey, serverKey]),
      unknownTags: backupTags,
    }));
    const response = await this.#cluster.retry('restoring users', options, (attempt) =>
      this.#cluster.any(wire.alterUserScramCredentials, { upsertions }, attempt),
    );
    checkUsers(response.results);
  }

  /** The leader is undefined if the topic does not exist with this id. */
  #atLeader<Result>(
    about: string,
    { topic, topicId, partition }: Partition,
    options: AskOptions,
    ask: (leader: number | undefined, attempt: AskOptions) => Promise<Result>,
  ): Promise<Result> {
    const { metadata } = this.#cluster;
    let isStale = false;
    return this.#cluster.retry(about, options, async (attempt) => {
      if (isStale || metadata.find(topic)?.id !== topicId) {
        metadata.addNew([topic], { create: false });
        await metadata.refresh();
      }
      isStale = true;
      if (metadata.find(topic)?.id !== topicId) return ask(undefined, attempt);
      const leader = metadata.topology.leaderOf(topic, partition);
      if (leader === undefined) throw new BrokerError(errorCode.LEADER_NOT_AVAILABLE, about);
      return ask(leader.id, attempt);
    });
  }
}
