/**
 * Describes groups of all types: classic, consumer, share and streams. Each type has its own API,
 * and the type of a group is not known beforehand, so all of them are called.
 *
 * Spec: DescribeGroups, ConsumerGroupDescribe (KIP-848), ShareGroupDescribe (KIP-932).
 * `streams-groups.ts` decodes streams groups.
 */

import { type Decoded, errorCode, type MessageDefinition } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, BodyOf, Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import { decodeAssignment, PROTOCOL_TYPE } from '../consumer/group/protocol.ts';
import { BrokerError } from '../errors/errors.ts';
import type { Call } from '../net/call.ts';
import { describeStreamsWithNodes } from '../net/calls.ts';
import { type AclOperation, operationsIn } from './acls.ts';
import { askForGroups, type GroupAccess, type GroupQuestion } from './many-groups.ts';
import {
  membersOfStreams,
  type StreamsMember,
  type StreamsTopology,
  type TopologyDescription,
  topologyDescriptionOf,
} from './streams-groups.ts';

export type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

export interface GroupMemberDescription {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** Null if unknown; always null for members of classic groups. */
  readonly rack: string | null;
  readonly assignment: readonly TopicPartition[];
  /** The assignment after the rebalance. The same as `assignment` for classic and share groups. */
  readonly targetAssignment: readonly TopicPartition[];
  readonly memberEpoch: number;
  /** The raw metadata and assignment of the group's own protocol; only for classic groups. */
  readonly said?: { readonly metadata: Buffer; readonly assignment: Buffer };
  /** Only for members of streams groups. */
  readonly streams?: StreamsMember;
}

export interface GroupDescription {
  readonly id: string;
  readonly type: GroupType;
  readonly state: string;
  readonly protocolType: string;
  readonly assignor: string;
  /** The broker that coordinates the group. */
  readonly coordinator: { readonly id: number; readonly host: string; readonly port: number };
  readonly members: readonly GroupMemberDescription[];
  readonly groupEpoch: number;
  readonly assignmentEpoch: number;
  /** The topology of a streams group; null until a member has sent it. */
  readonly topology?: StreamsTopology | null;
  /** The nodes of a streams group's topology, if requested. */
  readonly topologyDescription?: TopologyDescription;
  /** The operations that the caller is authorized for, if requested. Brokers before Kafka 2.3 do not report them. */
  readonly operations?: readonly AclOperation[];
}

export interface DescribeGroupsOptions extends AskOptions {
  /** Only groups of these types; others count as missing. */
  readonly types?: readonly GroupType[];
  readonly includeOperations?: boolean;
  /** For streams groups; needs Kafka 4.4. */
  readonly includeTopologyDescription?: boolean;
  /** Leaves out groups that do not exist, instead of throwing. */
  readonly skipMissing?: boolean;
}

interface Question extends GroupQuestion {
  readonly cluster: Cluster;
  readonly includeAuthorizedOperations: boolean;
  readonly includeTopologyDescription: boolean;
}

/** The coordinator's error message for a group that does not exist, or has another type. */
interface Refusal {
  readonly refusal: string | null | undefined;
}
type Description = Omit<GroupDescription, 'id' | 'coordinator'>;
type Described = ReadonlyMap<string, Description | Refusal | BrokerError>;

/** In the order of the ids. Throws the first failure; for a missing group, `GROUP_ID_NOT_FOUND`. */
export async function describeGroups(
  { cluster, coordinators }: GroupAccess,
  groupIds: readonly string[],
  options: DescribeGroupsOptions,
): Promise<readonly GroupDescription[]> {
  const { types = ['consumer', 'classic', 'share', 'streams'], includeOperations } = options;
  const includeAuthorizedOperations = includeOperations ?? false;
  const { includeTopologyDescription = false } = options;
  const [only] = groupIds;
  const about =
    groupIds.length === 1 ? aboutOf(only ?? '') : `describing ${groupIds.length} groups`;
  const asked = { about, groupIds: [...new Set(groupIds)] };
  const found = await askForGroups({ cluster, coordinators }, asked, options, async (question) => {
    const parts = { ...question, cluster, includeAuthorizedOperations, includeTopologyDescription };
    const answers = await Promise.all(types.map((type) => describers[type](parts)));
    const broker = cluster.metadata.topology.brokers.get(question.nodeId);
    const { host = '', port = -1 } = broker ?? {};
    const coordinator = { id: question.nodeId, host, port };
    return new Map(
      question.groupIds.map((id): [string, GroupDescription | BrokerError] => {
        const said = answers.flatMap((answer) => answer.get(id) ?? []);
        const description = said.find((each) => 'type' in each);
        if (description !== undefined) return [id, { id, coordinator, ...description }];
        return [id, said.find((each) => each instanceof BrokerError) ?? missing(id, said)];
      }),
    );
  });
  return groupIds.flatMap((id) => {
    const group = found.get(id) ?? missing(id, []);
    if (!(group instanceof BrokerError)) return group;
    if (options.skipMissing === true && group.code === errorCode.GROUP_ID_NOT_FOUND) return [];
    throw group;
  });
}

function aboutOf(groupId: string): string {
  return `describing group ${groupId}`;
}

function missing(
  groupId: string,
  said: readonly (Description | Refusal | BrokerError)[],
): BrokerError {
  const refusals = said.map((each) => ('refusal' in each ? each.refusal : undefined));
  const refusal = refusals.find(Boolean);
  return new BrokerError(errorCode.GROUP_ID_NOT_FOUND, aboutOf(groupId), refusal);
}

const describers: Readonly<Record<GroupType, (question: Question) => Promise<Described>>> = {
  classic: describeClassic,
  consumer: describeConsumer,
  share: describeShare,
  streams: describeStreams,
};

interface Answered {
  readonly groupId: string;
  readonly errorCode: number;
  readonly errorMessage?: string | null;
  readonly authorizedOperations: number;
}

type GroupIn<Response extends MessageDefinition> = Answered &
  (Decoded<Response> extends { readonly groups: readonly (infer Group)[] } ? Group : never);

/** Returns nothing if the broker does not support this type of group. */
async function ask<Request extends MessageDefinition, Response extends MessageDefinition>(
  { cluster, nodeId, attempt }: Question,
  call: Call<Request, Response>,
  body: BodyOf<Request>,
  describe: (group: GroupIn<Response>) => Description | Refusal,
): Promise<Described> {
  const connection = await cluster.connectionTo(nodeId, attempt);
  if (!connection.offers(call)) return new Map();
  const answer = await cluster.node(nodeId, call, body, attempt);
  return new Map(
    (answer as { groups: readonly GroupIn<Response>[] }).groups.map(
      (group): [string, Description | Refusal | BrokerError] => {
        const { groupId, errorCode: code, errorMessage: refusal } = group;
        if (code === 0) return [groupId, describe(group)];
        const { GROUP_ID_NOT_FOUND, UNSUPPORTED_VERSION } = errorCode;
        const isRefused = code === GROUP_ID_NOT_FOUND || code === UNSUPPORTED_VERSION;
        return [
          groupId,
          isRefused ? { refusal } : new BrokerError(code, aboutOf(groupId), refusal),
        ];
      },
    ),
  );
}

function bodyOf({ groupIds, includeAuthorizedOperations }: Question): {
  readonly groupIds: readonly string[];
  readonly includeAuthorizedOperations: boolean;
} {
  return { groupIds, includeAuthorizedOperations };
}

function describeConsumer(question: Question): Promise<Described> {
  return ask(question, wire.consumerGroupDescribe, bodyOf(question), (group) => ({
    type: 'consumer',
    protocolType: PROTOCOL_TYPE,
    assignor: group.assignorName,
    ...stateOf(question, group),
    members: group.members.map((member) => ({
      ...memberOf(member, listed(member.assignment.topicPartitions)),
      groupInstanceId: member.instanceId,
      targetAssignment: listed(member.targetAssignment.topicPartitions),
    })),
  }));
}

function describeShare(question: Question): Promise<Described> {
  return ask(question, wire.shareGroupDescribe, bodyOf(question), (group) => ({
    type: 'share',
    protocolType: 'share',
    assignor: group.assignorName,
    ...stateOf(question, group),
    members: group.members.map((member) =>
      memberOf(member, listed(member.assignment.topicPartitions)),
    ),
  }));
}

async function describeStreams(question: Question): Promise<Described> {
  const { cluster, nodeId, attempt, includeTopologyDescription } = question;
  const connection = await cluster.connectionTo(nodeId, attempt);
  // Throws for a broker with only version 0, whose groups would otherwise count as missing.
  if (includeTopologyDescription && connection.offers(wire.streamsGroupDescribe))
    connection.versionOf(describeStreamsWithNodes);
  const call = includeTopologyDescription ? describeStreamsWithNodes : wire.streamsGroupDescribe;
  return ask(question, call, { ...bodyOf(question), includeTopologyDescription }, (group) => ({
    type: 'streams',
    protocolType: 'streams',
    assignor: group.assignorName ?? '',
    ...stateOf(question, group),
    ...membersOfStreams(group),
    ...(includeTopologyDescription ? { topologyDescription: topologyDescriptionOf(group) } : {}),
  }));
}

function describeClassic(question: Question): Promise<Described> {
  const { groupIds: groups, includeAuthorizedOperations } = question;
  const body = (version: number) => ({
    groups,
    includeAuthorizedOperations: includeAuthorizedOperations && version >= 3,
  });
  return ask(question, wire.describeGroups, body, (group) => {
    // Brokers before 4.0 return the state Dead for a missing group, without an error.
    if (group.groupState === 'Dead') return { refusal: null };
    const isConsumer = group.protocolType === PROTOCOL_TYPE;
    return {
      type: 'classic',
      state: group.groupState,
      protocolType: group.protocolType,
      assignor: group.protocolData,
      groupEpoch: -1,
      assignmentEpoch: -1,
      ...permitted(question, group),
      members: group.members.map((member) => {
        const assignment = isConsumer ? decodeAssignment(member.memberAssignment) : [];
        return {
          memberId: member.memberId,
          groupInstanceId: member.groupInstanceId,
          clientId: member.clientId,
          host: member.clientHost,
          rack: null,
          assignment,
          targetAssignment: assignment,
          memberEpoch: -1,
          said: { metadata: member.memberMetadata, assignment: member.memberAssignment },
        };
      }),
    };
  });
}

/** The fields that consumer, share and streams groups have in common. */
function stateOf(
  question: Question,
  group: Answered & {
    readonly groupState: string;
    readonly groupEpoch: number;
    readonly assignmentEpoch: number;
  },
): Pick<Description, 'state' | 'groupEpoch' | 'assignmentEpoch' | 'operations'> {
  const { groupState: state, groupEpoch, assignmentEpoch } = group;
  return { state, groupEpoch, assignmentEpoch, ...permitted(question, group) };
}

/** A dynamic member that has its target assignment. */
function memberOf(
  member: {
    readonly memberId: string;
    readonly clientId: string;
    readonly clientHost: string;
    readonly rackId: string | null;
    readonly memberEpoch: number;
  },
  assignment: readonly TopicPartition[],
): GroupMemberDescription {
  const { memberId, clientId, clientHost: host, rackId: rack, memberEpoch } = member;
  const groupInstanceId = null;
  const targetAssignment = assignment;
  return {
    memberId,
    groupInstanceId,
    clientId,
    host,
    rack,
    assignment,
    targetAssignment,
    memberEpoch,
  };
}

function permitted(
  { includeAuthorizedOperations }: Question,
  { authorizedOperations }: Answered,
): { readonly operations?: readonly AclOperation[] } {
  return includeAuthorizedOperations ? operationsIn(authorizedOperations) : {};
}

function listed(
  topics: readonly { readonly topicName: string; readonly partitions: readonly number[] }[],
): readonly TopicPartition[] {
  return topics.flatMap(({ topicName: topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}
