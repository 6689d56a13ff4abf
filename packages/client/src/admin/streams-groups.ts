/**
 * Decodes the description of a streams group: its topology, and the tasks of each member. Spec:
 * StreamsGroupDescribe, KIP-1071.
 */
import type { StreamsGroupDescribeResponse } from '@odradek/wire';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import type { GroupMemberDescription } from './group-descriptions.ts';

type Group = StreamsGroupDescribeResponse['groups'][number];
type Member = Group['members'][number];
type TaskIds = Member['assignment']['activeTasks'];

export interface InternalTopic {
  readonly name: string;
  /** 0 if it depends on the source topics. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
}

export interface Subtopology {
  readonly id: string;
  readonly sourceTopics: readonly string[];
  readonly repartitionSinkTopics: readonly string[];
  readonly repartitionSourceTopics: readonly InternalTopic[];
  readonly stateChangelogTopics: readonly InternalTopic[];
}

export interface StreamsTopology {
  readonly epoch: number;
  readonly subtopologies: readonly Subtopology[];
}

/** One partition of a subtopology. */
export interface Task {
  readonly subtopologyId: string;
  readonly partition: number;
}

export interface Tasks {
  readonly active: readonly Task[];
  /** Copies of state, kept up to date for failover. */
  readonly standby: readonly Task[];
  /** Copies of state, made before a task moves. */
  readonly warmup: readonly Task[];
}

export interface StreamsMember {
  readonly processId: string;
  readonly topologyEpoch: number;
  readonly tasks: Tasks;
  readonly targetTasks: Tasks;
  /** The endpoint for queries of its state. */
  readonly endpoint: { readonly host: string; readonly port: number } | null;
  readonly clientTags: Readonly<Record<string, string>>;
  /** Current and end offsets of its copies of state. */
  readonly taskOffsets: readonly (Task & { readonly offset: number })[];
  readonly taskEndOffsets: readonly (Task & { readonly offset: number })[];
  /** Whether it uses the classic protocol. */
  readonly isClassic: boolean;
}

/** Only Apache Kafka with a plugin stores the nodes of topologies (KIP-1331). */
export type TopologyDescription =
  | ({ readonly status: 'available' } & NonNullable<Group['topologyDescription']>)
  | { readonly status: 'not-stored' | 'error' };

const NOT_STORED = 1;

export function topologyDescriptionOf(group: Group): TopologyDescription {
  if (group.topologyDescription !== null)
    return { status: 'available', ...group.topologyDescription };
  return { status: group.topologyDescriptionStatus === NOT_STORED ? 'not-stored' : 'error' };
}

export function membersOfStreams(group: Group): {
  readonly topology: StreamsTopology | null;
  readonly members: readonly GroupMemberDescription[];
} {
  const topology = topologyOf(group);
  return { topology, members: group.members.map((member) => memberOf(member, topology)) };
}

function topologyOf({ topology }: Group): StreamsTopology | null {
  if (topology === null) return null;
  const subtopologies = (topology.subtopologies ?? []).map(({ subtopologyId: id, ...rest }) => ({
    id,
    sourceTopics: rest.sourceTopics,
    repartitionSinkTopics: rest.repartitionSinkTopics,
    repartitionSourceTopics: rest.repartitionSourceTopics.map(internalTopic),
    stateChangelogTopics: rest.stateChangelogTopics.map(internalTopic),
  }));
  return { epoch: topology.epoch, subtopologies };
}

function memberOf(member: Member, topology: StreamsTopology | null): GroupMemberDescription {
  const tasks = tasksOf(member.assignment);
  const targetTasks = tasksOf(member.targetAssignment);
  return {
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    host: member.clientHost,
    rack: member.rackId,
    assignment: partitionsOf(tasks.active, topology),
    targetAssignment: partitionsOf(targetTasks.active, topology),
    memberEpoch: member.memberEpoch,
    streams: {
      processId: member.processId,
      topologyEpoch: member.topologyEpoch,
      tasks,
      targetTasks,
      endpoint: member.userEndpoint,
      clientTags: recordOf(member.clientTags),
      taskOffsets: member.taskOffsets,
      taskEndOffsets: member.taskEndOffsets,
      isClassic: member.isClassic,
    },
  };
}

/**
 * The partitions that active tasks read: for each source topic of the subtopology, the partition
 * with the task's number.
 */
function partitionsOf(
  tasks: readonly Task[],
  topology: StreamsTopology | null,
): readonly TopicPartition[] {
  const sources = new Map(
    topology?.subtopologies.map(({ id, sourceTopics, repartitionSourceTopics }) => [
      id,
      [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)],
    ]),
  );
  return tasks.flatMap(({ subtopologyId, partition }) =>
    (sources.get(subtopologyId) ?? []).map((topic) => ({ topic, partition })),
  );
}

function tasksOf(assignment: Member['assignment']): Tasks {
  const { activeTasks, standbyTasks, warmupTasks } = assignment;
  return { active: each(activeTasks), standby: each(standbyTasks), warmup: each(warmupTasks) };
}

function each(tasks: TaskIds): readonly Task[] {
  return tasks.flatMap(({ subtopologyId, partitions }) =>
    partitions.map((partition) => ({ subtopologyId, partition })),
  );
}

function internalTopic({
  name,
  partitions,
  replicationFactor,
  topicConfigs,
}: NonNullable<
  NonNullable<Group['topology']>['subtopologies']
>[number]['stateChangelogTopics'][number]): InternalTopic {
  return { name, partitions, replicationFactor, configs: recordOf(topicConfigs) };
}

function recordOf(
  pairs: readonly { readonly key: string; readonly value: string }[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(pairs.map(({ key, value }) => [key, value]));
}
