/**
 * The part of StreamsGroupDescribe that other groups do not have.
 *
 * Spec: KIP-1071.
 */
import { listedTasks } from './answer.ts';
import type { DescribedStreamsMember, DescribedTopology, StreamsDescription } from './requests.ts';
import type { StreamsMember } from './streams-member.ts';
import type { Subtopology } from './topology.ts';
import type { StreamsGroup } from './types.ts';

export function describeStreamsGroup(group: StreamsGroup): StreamsDescription {
  return {
    topology: describeTopology(group),
    assignorName: 'sticky',
    members: Array.from(group.members.values(), (member) => describeMember(group, member)),
  };
}

/** With computed partition counts, once all topics exist. */
function describeTopology({
  details: { topology, configured },
}: StreamsGroup): DescribedTopology | null {
  if (topology === undefined) return null;
  const decided = configured?.status === undefined ? configured?.subtopologies : undefined;
  const subtopologies =
    decided === undefined
      ? topology.subtopologies
      : Array.from(decided.values(), (subtopology) => subtopology.decided);
  return {
    epoch: topology.epoch,
    subtopologies: subtopologies
      .map(describeSubtopology)
      .sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1)),
  };
}

function describeSubtopology(subtopology: Subtopology): DescribedTopology['subtopologies'][number] {
  const byName = (a: { readonly name: string }, b: { readonly name: string }): number =>
    a.name < b.name ? -1 : 1;
  return {
    subtopologyId: subtopology.subtopologyId,
    sourceTopics: subtopology.sourceTopics.toSorted(),
    repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
    stateChangelogTopics: subtopology.stateChangelogTopics.toSorted(byName),
    repartitionSourceTopics: subtopology.repartitionSourceTopics.toSorted(byName),
  };
}

function describeMember(group: StreamsGroup, member: StreamsMember): DescribedStreamsMember {
  return {
    memberId: member.memberId,
    memberEpoch: member.memberEpoch,
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topologyEpoch: member.topologyEpoch,
    processId: member.processId,
    userEndpoint: member.userEndpoint,
    clientTags: Array.from(member.clientTags, ([key, value]) => ({ key, value })),
    ...(group.details.offsets.get(member.memberId) ?? { taskOffsets: [], taskEndOffsets: [] }),
    assignment: listedTasks(member.assigned),
    targetAssignment: listedTasks(group.targetOf(member.memberId)),
    isClassic: false,
  };
}
