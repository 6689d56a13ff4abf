/**
 * Where the state of each partition can be queried: the partitions of each member that has an
 * endpoint.
 *
 * Spec: KIP-1071 (PartitionsByUserEndpoint); KIP-67 (interactive queries).
 */
import type { KnownTopics } from '../modern/topics.ts';
import type { ConfiguredTopology } from './configured-topology.ts';
import type { EndpointTasks, NamedPartitions } from './requests.ts';
import type { StreamsMember } from './streams-member.ts';
import type { OwnedTasks, Tasks } from './tasks.ts';
import type { StreamsGroup } from './types.ts';

/** The endpoints of all members; `updated` is one member as it will be. */
export function endpointsOf(
  group: StreamsGroup,
  updated: StreamsMember,
  topics: KnownTopics,
): EndpointTasks[] {
  const endpoints: EndpointTasks[] = [];
  for (const member of group.membersWith(updated).values()) {
    const known =
      group.details.endpoints.get(member.memberId) ??
      endpointOf(member, group.details.configured, topics);
    if (known === undefined) continue;
    group.details.endpoints.set(member.memberId, known);
    endpoints.push(known);
  }
  return endpoints;
}

function endpointOf(
  { userEndpoint, assigned }: StreamsMember,
  configured: ConfiguredTopology | undefined,
  topics: KnownTopics,
): EndpointTasks | undefined {
  if (userEndpoint === null) return undefined;
  return {
    userEndpoint,
    activePartitions: partitionsOf(assigned.active, configured, topics),
    standbyPartitions: partitionsOf(assigned.standby, configured, topics),
  };
}

function partitionsOf(
  tasks: Tasks | OwnedTasks,
  configured: ConfiguredTopology | undefined,
  topics: KnownTopics,
): NamedPartitions[] {
  const listed: NamedPartitions[] = [];
  for (const [subtopologyId, numbers] of tasks) {
    const sources = configured?.subtopologies?.get(subtopologyId)?.sourceTopics ?? [];
    for (const topic of sources) {
      // A topic may have fewer partitions than its subtopology has tasks.
      const count = topics.byName(topic)?.partitionCount ?? 0;
      const partitions = Array.from(numbers.keys()).filter((partition) => partition < count);
      listed.push({ topic, partitions: partitions.sort((a, b) => a - b) });
    }
  }
  return listed;
}
