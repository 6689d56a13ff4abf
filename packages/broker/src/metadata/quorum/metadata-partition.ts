/**
 * What all messages of the quorum have in common: they are about the one partition of the metadata
 * log, and they name the leader.
 */
import { METADATA_TOPIC } from '@odradek/machines/cluster';
import { endpointNamed, type LeaderHint, type VoterEndpoint } from '@odradek/raft';

export { METADATA_TOPIC };

/** The part of a message about the metadata log; `undefined` when there is none. */
export function metadataPartition<
  Topic extends { readonly partitions: readonly Partition[] },
  Partition,
>(
  topics: readonly Topic[],
  nameOf: (topic: Topic) => string | undefined,
  numberOf: (partition: Topic['partitions'][number]) => number,
): Topic['partitions'][number] | undefined {
  const [topic, ...otherTopics] = topics;
  const [partition, ...others] = topic?.partitions ?? [];
  if (topic === undefined || otherTopics.length > 0 || others.length > 0) return undefined;
  if (partition === undefined || nameOf(topic) !== METADATA_TOPIC) return undefined;
  return numberOf(partition) === 0 ? partition : undefined;
}

interface NodeEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

/** The leader's address for a response: on the request's listener, whose security the sender uses. */
export function nodeEndpoints(hint: LeaderHint, listenerName: string): NodeEndpoint[] {
  const endpoint = endpointNamed(hint.leaderEndpoints, listenerName);
  if (endpoint === undefined || hint.leaderId < 0) return [];
  return [{ nodeId: hint.leaderId, host: endpoint.host, port: endpoint.port }];
}

/** The leader in a message, for raft. */
export function leaderHint(
  leader: { readonly leaderId: number; readonly leaderEpoch: number },
  endpoints: readonly NodeEndpoint[],
  listenerName: string,
): LeaderHint {
  const { leaderId, leaderEpoch: epoch } = leader;
  const found = endpoints.find(({ nodeId }) => nodeId === leaderId);
  const leaderEndpoints: VoterEndpoint[] =
    found === undefined ? [] : [{ name: listenerName, host: found.host, port: found.port }];
  return { leaderId, epoch, leaderEndpoints };
}
