/**
 * Finds the local replica of a partition whose topic a request identifies by name or by id, or returns
 * the error code if there is none.
 */
import { errorCode } from '@odradek/wire/errors';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import type { Replica } from '../../replicas/replica.ts';
import type { BrokerParts } from '../broker-parts.ts';

export interface PartitionName {
  /** Empty if the request identifies the topic by id. */
  readonly name: string;
  /** Kafka's zero UUID if the request identifies the topic by name. */
  readonly topicId: string;
  readonly partition: number;
}

/** The local replica if it is the leader, otherwise an error code. */
export function findReplica(broker: BrokerParts, wanted: PartitionName): Replica | number {
  const found = findAnyReplica(broker, wanted);
  if (typeof found !== 'number' && !found.isLeader) return errorCode.NOT_LEADER_OR_FOLLOWER;
  return found;
}

/** The local replica, leader or follower, or an error code. */
export function findAnyReplica(broker: BrokerParts, wanted: PartitionName): Replica | number {
  const { name, topicId, partition } = wanted;
  const replica =
    topicId === NO_TOPIC_ID
      ? broker.replicas.byName(name, partition)
      : broker.replicas.byId(topicId, partition);
  if (replica !== undefined) {
    if (replica.closed) return replica.closedCode;
    return replica;
  }
  const { topics, topicsById } = broker.metadata.state;
  const byId = topicId !== NO_TOPIC_ID;
  const topic = byId ? topicsById.get(topicId) : topics.get(name);
  if (topic === undefined) {
    return byId ? errorCode.UNKNOWN_TOPIC_ID : errorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
  return topic.partitions[partition] === undefined
    ? errorCode.UNKNOWN_TOPIC_OR_PARTITION
    : errorCode.NOT_LEADER_OR_FOLLOWER;
}

/** Checks the leader epoch in a request (KIP-320). Returns 0 if it is current or absent. */
export function checkLeaderEpoch(replica: Replica, claimed: number): number {
  if (claimed < 0 || claimed === replica.leaderEpoch) return 0;
  return claimed < replica.leaderEpoch
    ? errorCode.FENCED_LEADER_EPOCH
    : errorCode.UNKNOWN_LEADER_EPOCH;
}
