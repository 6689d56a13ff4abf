/**
 * What a takeover by another site has done to a partition. The term is part of the leader epoch, so these need
 * only permissions for the topic. Without a pair of sites, the term is always 0.
 */
import { errorCode, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { firstEpochOf, termOfEpoch } from '@odradek/wire/sites';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, checkCode } from '../errors/errors.ts';
import * as calls from '../net/calls.ts';
import { describeTopics } from './topics.ts';

const READ_COMMITTED = 1;

interface Leader {
  readonly leader: number;
  readonly topicId: string;
  readonly currentLeaderEpoch: number;
}

export class Terms {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The latest of any topic, which is that of the site to which requests go now. */
  get latest(): number | undefined {
    return this.#cluster.metadata.term;
  }

  /**
   * By the client's latest metadata, without a request; 0 if it has none. A client gets the records of a
   * term only after metadata with that term.
   */
  known(topic: string, partition = 0): number {
    const { topology } = this.#cluster.metadata;
    return termOfEpoch(topology.partition(topic, partition)?.leaderEpoch ?? 0);
  }

  /** The offset up to which the log still has what it had in this earlier term. */
  endOf(partition: TopicPartition, term: number, options: AskOptions = {}): Promise<number> {
    return this.endOfEpoch(partition, firstEpochOf(term), options);
  }

  /**
   * As `endOf`, but before the transactions that the takeover has aborted. The former site may have committed
   * them, and a reader may have their records without having reached their markers.
   */
  async stableEndOf(
    place: TopicPartition,
    term: number,
    options: AskOptions = {},
  ): Promise<number> {
    const { topic, partition } = place;
    const end = await this.endOf(place, term, options);
    const about = `finding the transactions at offset ${end} of ${topic}-${partition}`;
    return this.#atLeader(
      about,
      place,
      options,
      async ({ leader, topicId, currentLeaderEpoch }, attempt) => {
        const partitions = [
          { partition, currentLeaderEpoch, fetchOffset: end, partitionMaxBytes: 1 },
        ];
        const topics = [{ topic, topicId, partitions }];
        const body = { maxWaitMs: 0, minBytes: 1, isolationLevel: READ_COMMITTED, topics };
        const response = await this.#cluster.node(leader, calls.fetch, body, attempt);
        checkCode(response.errorCode, about);
        const fetched = response.responses[0]?.partitions[0];
        if (fetched === undefined)
          throw new BrokerError(errorCode.THROTTLING_QUOTA_EXCEEDED, about);
        if (fetched.errorCode === errorCode.OFFSET_OUT_OF_RANGE) return end;
        checkCode(fetched.errorCode, about);
        if (fetched.lastStableOffset < end)
          throw new BrokerError(errorCode.OFFSET_NOT_AVAILABLE, about);
        return Math.min(
          end,
          ...(fetched.abortedTransactions ?? []).map((each) => each.firstOffset),
        );
      },
    );
  }

  /** Where the records of later leader epochs begin; −1 if the leader cannot tell. */
  endOfEpoch(
    place: TopicPartition,
    leaderEpoch: number,
    options: AskOptions = {},
  ): Promise<number> {
    const { topic, partition } = place;
    const about = `finding the end of epoch ${leaderEpoch} of ${topic}-${partition}`;
    return this.#atLeader(
      about,
      place,
      options,
      async ({ leader, currentLeaderEpoch }, attempt) => {
        const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }];
        const body = { replicaId: -1, topics };
        const response = await this.#cluster.node(leader, wire.offsetForLeaderEpoch, body, attempt);
        const { errorCode: code = errorCode.UNKNOWN_SERVER_ERROR, endOffset = -1 } =
          response.topics[0]?.partitions[0] ?? {};
        checkCode(code, about);
        return endOffset;
      },
    );
  }

  #atLeader(
    about: string,
    { topic, partition }: TopicPartition,
    options: AskOptions,
    ask: (leader: Leader, attempt: AskOptions) => Promise<number>,
  ): Promise<number> {
    const cluster = this.#cluster;
    const { topology } = cluster.metadata;
    let attempts = 0;
    return cluster.retry(about, options, async (attempt) => {
      if (attempts++ > 0 || topology.partition(topic, partition) === undefined)
        await describeTopics(cluster, [topic], attempt);
      const { leader = -1, leaderEpoch = -1 } = topology.partition(topic, partition) ?? {};
      if (leader < 0) throw new BrokerError(errorCode.LEADER_NOT_AVAILABLE, about);
      const topicId = topology.topic(topic)?.id ?? ZERO_UUID;
      return ask({ leader, topicId, currentLeaderEpoch: leaderEpoch }, attempt);
    });
  }
}
