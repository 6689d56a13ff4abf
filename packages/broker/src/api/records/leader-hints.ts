/**
 * The new leader of a partition and its endpoint, in the response to a request sent to the wrong node.
 * Clients then need not request the metadata first.
 *
 * Spec: KIP-951.
 */
import { errorCode } from '@odradek/wire/errors';
import { NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import type { BrokerParts } from '../broker-parts.ts';
import { endPointOf } from '../cluster/partition-view.ts';
import type { PartitionName } from './find-replica.ts';

interface CurrentLeader {
  leaderId: number;
  leaderEpoch: number;
}

interface NodeEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/** Whether the error means that there is another leader or leader epoch. */
export function isAboutLeader(code: number): boolean {
  return code === errorCode.NOT_LEADER_OR_FOLLOWER || code === errorCode.FENCED_LEADER_EPOCH;
}

/** The hints of one response. */
export class LeaderHints {
  readonly #broker: BrokerParts;
  readonly #listener: string;
  readonly #nodes = new Map<number, NodeEndpoint>();

  constructor(broker: BrokerParts, listener: string) {
    this.#broker = broker;
    this.#listener = listener;
  }

  /** The endpoints of all leaders added so far. */
  get nodes(): NodeEndpoint[] {
    return [...this.#nodes.values()];
  }

  leaderOf({ name, topicId, partition }: PartitionName): CurrentLeader {
    const { topics, topicsById, brokers } = this.#broker.metadata.state;
    const topic = topicId === NO_TOPIC_ID ? topics.get(name) : topicsById.get(topicId);
    const known = topic?.partitions[partition];
    if (known === undefined) return { leaderId: -1, leaderEpoch: -1 };
    const { leader: leaderId, leaderEpoch } = known;
    const broker = brokers.get(leaderId);
    const endPoint = broker === undefined ? undefined : endPointOf(broker, this.#listener);
    if (broker !== undefined && endPoint !== undefined && !broker.fenced) {
      const { host, port } = endPoint;
      this.#nodes.set(leaderId, { nodeId: leaderId, host, port, rack: broker.rack });
    }
    return { leaderId, leaderEpoch };
  }
}
