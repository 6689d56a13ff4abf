/**
 * What a takeover by another site has done to a partition. The term is part of the leader epoch, so these need
 * no more than the permission to describe the topic. Without a pair of sites, the term is always 0.
 */
import { errorCode } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { firstEpochOf, termOfEpoch } from '@odradek/wire/sites';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, checkCode } from '../errors/errors.ts';
import { describeTopics } from './topics.ts';

export class Terms {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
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

  /** Where the records of later leader epochs begin; −1 if the leader cannot tell. */
  endOfEpoch(
    { topic, partition }: TopicPartition,
    leaderEpoch: number,
    options: AskOptions = {},
  ): Promise<number> {
    const cluster = this.#cluster;
    const about = `finding the end of epoch ${leaderEpoch} of ${topic}-${partition}`;
    let attempts = 0;
    return cluster.retry(about, options, async (attempt) => {
      const find = () => cluster.metadata.topology.partition(topic, partition);
      if (attempts++ > 0 || find() === undefined) await describeTopics(cluster, [topic], attempt);
      const { leader = -1, leaderEpoch: currentLeaderEpoch = -1 } = find() ?? {};
      if (leader < 0) throw new BrokerError(errorCode.LEADER_NOT_AVAILABLE, about);
      const topics = [{ topic, partitions: [{ partition, currentLeaderEpoch, leaderEpoch }] }];
      const body = { replicaId: -1, topics };
      const response = await cluster.node(leader, wire.offsetForLeaderEpoch, body, attempt);
      const { errorCode: code = errorCode.UNKNOWN_SERVER_ERROR, endOffset = -1 } =
        response.topics[0]?.partitions[0] ?? {};
      checkCode(code, about);
      return endOffset;
    });
  }
}
