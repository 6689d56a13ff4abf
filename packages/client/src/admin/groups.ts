/**
 * Lists groups, and deletes groups, members and committed offsets. `group-descriptions.ts`
 * describes groups and their members.
 *
 * Spec: ListGroups, DeleteGroups, OffsetDelete, LeaveGroup; KIP-345, KIP-496, KIP-518.
 */
import * as wire from '@odradek/wire/definitions';
import type { AskOptions, Cluster } from '../cluster/cluster.ts';
import { keyOf, type TopicPartition } from '../cluster/topic-partition.ts';
import { BrokerError, type ClientError, checkCode, throwFailures } from '../errors/errors.ts';
import * as calls from '../net/calls.ts';
import { askCoordinator, askForGroups, type GroupAccess } from './many-groups.ts';

export interface GroupListing {
  readonly id: string;
  /** `classic`, `consumer`, `share` or `streams`; empty if the broker is too old to report it. */
  readonly type: string;
  readonly protocolType: string;
  readonly state: string;
}

export interface ListGroupsOptions extends AskOptions {
  readonly states?: readonly string[];
  readonly types?: readonly string[];
}

export async function listGroups(
  cluster: Cluster,
  options: ListGroupsOptions,
): Promise<readonly GroupListing[]> {
  const body = { statesFilter: options.states ?? [], typesFilter: options.types ?? [] };
  const answers = await cluster.retry('listing groups', options, async (attempt) => {
    await cluster.metadata.refreshBrokers();
    return Promise.all(
      [...cluster.metadata.topology.brokers.keys()].map(async (id) => {
        const answer = await cluster.node(id, wire.listGroups, body, attempt);
        checkCode(answer.errorCode, `listing groups of broker ${id}`);
        return answer.groups;
      }),
    );
  });
  return answers
    .flat()
    .map(({ groupId: id, groupType: type, protocolType, groupState: state }) => ({
      id,
      type: type.toLowerCase(),
      protocolType,
      state,
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

export async function deleteGroups(
  { cluster, coordinators }: GroupAccess,
  groupIds: readonly string[],
  options: AskOptions,
): Promise<void> {
  const about = groupIds.length === 1 ? `deleting group ${groupIds[0]}` : 'deleting groups';
  const asked = { about, groupIds: [...new Set(groupIds)] };
  const outcomes = await askForGroups(
    { cluster, coordinators },
    asked,
    options,
    async (question) => {
      const { nodeId, groupIds: groupsNames, attempt } = question;
      const answer = await cluster.node(nodeId, wire.deleteGroups, { groupsNames }, attempt);
      return new Map(
        answer.results.map(
          ({ groupId, errorCode: code, errorMessage }): [string, BrokerError | 'deleted'] => [
            groupId,
            code === 0
              ? 'deleted'
              : new BrokerError(code, `deleting group ${groupId}`, errorMessage),
          ],
        ),
      );
    },
  );
  const failures = new Map<string, ClientError>();
  for (const groupId of groupIds) {
    const outcome = outcomes.get(groupId);
    if (outcome instanceof BrokerError) failures.set(groupId, outcome);
  }
  throwFailures(failures, groupIds.length);
}

export async function deleteGroupOffsets(
  access: GroupAccess,
  groupId: string,
  partitions: readonly TopicPartition[],
  options: AskOptions,
): Promise<void> {
  const about = `deleting offsets of group ${groupId}`;
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, each]) => ({
    name,
    partitions: each.map(({ partition }) => ({ partitionIndex: partition })),
  }));
  const answer = await askCoordinator(
    access,
    about,
    wire.offsetDelete,
    { groupId, topics },
    options,
  );
  const failures = new Map<string, ClientError>();
  for (const { name, partitions: each } of answer.topics) {
    for (const { partitionIndex, errorCode: code } of each) {
      const key = keyOf(name, partitionIndex);
      if (code !== 0) failures.set(key, new BrokerError(code, `${about} in ${key}`));
    }
  }
  throwFailures(failures, partitions.length);
}

/** A member of a classic group, by its member id or static instance id. */
export type MemberToRemove = { readonly memberId: string } | { readonly groupInstanceId: string };

const REASON_LENGTH_MAX = 255;

export async function removeMembers(
  access: GroupAccess,
  groupId: string,
  members: readonly MemberToRemove[],
  options: AskOptions & { readonly reason?: string },
): Promise<void> {
  const about = `removing members of group ${groupId}`;
  const reason = (options.reason ?? 'removed by an administrator').slice(0, REASON_LENGTH_MAX);
  const asked = members.map((member) => ({
    memberId: 'memberId' in member ? member.memberId : '',
    groupInstanceId: 'groupInstanceId' in member ? member.groupInstanceId : null,
    reason,
  }));
  const answer = await askCoordinator(
    access,
    about,
    calls.leaveGroup,
    { groupId, members: asked },
    options,
  );
  const failures = new Map<string, ClientError>();
  for (const { memberId, groupInstanceId, errorCode: code } of answer.members) {
    const name = groupInstanceId ?? memberId;
    if (code !== 0) failures.set(name, new BrokerError(code, `${about}: ${name}`));
  }
  throwFailures(failures, members.length);
}
