/**
 * OffsetForLeaderEpoch (23), versions 2–4.
 * Does: returns the end offset of a leader epoch, with which clients and followers find where their log
 *   diverges from the leader's.
 * Since: 3 replica id · 4 flexible. Spec: KIP-101, KIP-279, KIP-320.
 */

import * as wire from '@odradek/wire/definitions';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import { endOfTerm } from '../../replicas/site-replicas.ts';
import { split, topicCode, whenAnswered } from '../access/refusals.ts';
import { handler } from '../handler.ts';
import { checkLeaderEpoch, findReplica } from './find-replica.ts';

export const offsetForLeaderEpoch = handler(wire.offsetForLeaderEpoch, {
  permissions: ['Describe Topic', 'ClusterAction Cluster'],
  /** Followers need the permission of brokers, consumers that to describe the topic (KIP-320). */
  check: (request, access, proceed) => {
    if (access.mightCluster('ClusterAction')) return proceed(request);
    const topics = split(request.topics, ({ topic }) => access.may('Describe', 'Topic', topic));
    if (topics.refused.length === 0) return proceed(request);
    const shown = topics.refused.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => ({
        partition,
        ...topicCode,
        leaderEpoch: -1,
        endOffset: -1,
      })),
    }));
    return whenAnswered(proceed({ ...request, topics: topics.allowed }), (answer) => ({
      ...answer,
      topics: [...(answer.topics ?? []), ...shown],
    }));
  },
  handle: (request, _context, broker) => ({
    topics: request.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
        const replica = findReplica(broker, { name: topic, topicId: NO_TOPIC_ID, partition });
        const code =
          typeof replica === 'number' ? replica : checkLeaderEpoch(replica, currentLeaderEpoch);
        if (typeof replica === 'number' || code !== 0) {
          return { partition, errorCode: code, leaderEpoch: -1, endOffset: -1 };
        }
        const termEnd = request.replicaId < 0 ? endOfTerm(replica, leaderEpoch) : undefined;
        if (termEnd !== undefined)
          return { partition, errorCode: 0, leaderEpoch, endOffset: termEnd };
        const { epoch, endOffset } = replica.log.offsetForLeaderEpoch(leaderEpoch);
        return { partition, errorCode: 0, leaderEpoch: epoch, endOffset };
      }),
    })),
  }),
});
