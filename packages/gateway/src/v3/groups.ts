/** Consumer groups, their members and their lag in the v3 API. */
import type { GroupDescription, GroupMemberDescription } from '@odradek/client';
import { isLagUnknown, type LagRow, lagRows } from '@odradek/monitoring/lag';
import { HttpError } from '@odradek/rest';
import { codes } from '../base/errors.ts';
import { partitionIn } from '../base/names.ts';
import { type GatewayRoute } from '../routing/route.ts';
import { type ClusterContext, clusterRoute, constantOf, found, type Place } from './resources.ts';
import { partitionPlace } from './topics.ts';

type OfGroup = { readonly group: string };
type OfMember = OfGroup & { readonly consumer: string };
type OfPartition = { readonly topic: string; readonly partition: string };

const types = ['classic', 'consumer', 'share'] as const;

export const groupRoutes: readonly GatewayRoute[] = [
  clusterRoute('GET /consumer-groups', {
    summary: 'Lists the consumer groups and share groups',
    async handle(_, { session: { admin }, cluster }) {
      const ids = (await admin.listGroups()).flatMap(({ id, protocolType }) =>
        ['', 'consumer', 'share'].includes(protocolType) ? id : [],
      );
      const groups = await admin.describeGroups(ids, { types, skipMissing: true });
      const data = groups.map((group) => groupJson(cluster, group));
      return cluster.list('ConsumerGroup', 'consumer-groups', data);
    },
  }),
  clusterRoute('GET /consumer-groups/:group', {
    summary: 'Describes a group',
    handle: async ({ params }, context) =>
      groupJson(context.cluster, await groupOf(context, params)),
  }),
  clusterRoute('GET /consumer-groups/:group/consumers', {
    summary: 'Lists the members of a group',
    async handle({ params }, context) {
      const { members } = await groupOf(context, params);
      const data = members.map((member) => memberJson(context.cluster, params, member));
      return placeOf(context.cluster, params).list('Consumer', 'consumers', data);
    },
  }),
  clusterRoute('GET /consumer-groups/:group/consumers/:consumer', {
    summary: 'Describes a member',
    handle: async ({ params }, context) =>
      memberJson(context.cluster, params, await memberOf(context, params)),
  }),
  clusterRoute('GET /consumer-groups/:group/consumers/:consumer/assignments', {
    summary: 'Lists the partitions of a member',
    handle: async ({ params }, context) =>
      placeOf(context.cluster, params)
        .in('consumers', params.consumer)
        .list('ConsumerAssignment', 'assignments', await assignmentsJson(context, params)),
  }),
  clusterRoute(
    'GET /consumer-groups/:group/consumers/:consumer/assignments/:topic/partitions/:partition',
    {
      summary: 'Describes a partition of a member',
      handle: async ({ params }, context) => pick(await assignmentsJson(context, params), params),
    },
  ),
  clusterRoute('GET /consumer-groups/:group/lags', {
    summary: 'Lists the lag of each partition for which the group has an offset',
    async handle({ params }, context) {
      const data = lagsJson(context.cluster, await rowsOf(context, params));
      return placeOf(context.cluster, params).list('ConsumerLag', 'lags', data);
    },
  }),
  clusterRoute('GET /consumer-groups/:group/lags/:topic/partitions/:partition', {
    summary: 'Tells the lag of one partition',
    handle: async ({ params }, context) =>
      pick(lagsJson(context.cluster, await rowsOf(context, params)), params),
  }),
  clusterRoute('GET /consumer-groups/:group/lag-summary', {
    summary: 'Tells the total and the largest lag of a group',
    async handle({ params }, context) {
      const { cluster } = context;
      const rows = await rowsOf(context, params);
      const lags = lagsJson(cluster, rows).sort((a, b) => b.lag - a.lag);
      const most = found(lags[0], `The group ${params.group} has no offsets.`);
      const group = placeOf(cluster, params);
      return group.resource('ConsumerGroupLagSummary', {
        consumer_group_id: params.group,
        max_lag_consumer_id: most.consumer_id,
        max_lag_instance_id: most.instance_id,
        max_lag_client_id: most.client_id,
        max_lag_topic_name: most.topic_name,
        max_lag_partition_id: most.partition_id,
        max_lag: most.lag,
        total_lag: lags.reduce((sum, { lag }) => sum + lag, 0),
        // Only if there are any, since Confluent's API has no such field.
        uncounted_partitions: rows.filter(isLagUnknown).length || undefined,
        max_lag_consumer: group.in('consumers', most.consumer_id).related(),
        max_lag_partition: partitionPlace(cluster, most.topic_name, most.partition_id).related(),
      });
    },
  }),
];

async function groupOf({ session }: ClusterContext, { group }: OfGroup): Promise<GroupDescription> {
  const [described] = await session.admin.describeGroups([group], { types, skipMissing: true });
  if (described !== undefined && described.state !== 'Dead') return described;
  throw new HttpError(codes.noGroup, `There is no consumer group ${group}.`);
}

async function memberOf(context: ClusterContext, params: OfMember) {
  const { members } = await groupOf(context, params);
  const member = members.find(({ memberId }) => memberId === params.consumer);
  return found(member, `The group ${params.group} has no member ${params.consumer}.`);
}

/** Refuses a lag that would be too low. */
async function rowsOf(context: ClusterContext, params: OfGroup): Promise<readonly LagRow[]> {
  const { admin } = context.session;
  const topics = await admin.describeTopics();
  const rows = await lagRows(admin, await groupOf(context, params), topics);
  const names = new Set(topics.map(({ name }) => name));
  const offline = rows.find(({ topic, end }) => end === undefined && names.has(topic));
  if (offline === undefined) return rows;
  throw new HttpError(
    codes.unavailable,
    `The lag is unknown, since ${offline.topic}-${offline.partition} has no leader.`,
  );
}

function pick<Item extends { topic_name: string; partition_id: number }>(
  items: readonly Item[],
  params: OfPartition,
): Item {
  const item = items.find(
    (each) => each.topic_name === params.topic && each.partition_id === partitionIn(params),
  );
  return found(item, `There is none for ${params.topic}-${params.partition}.`);
}

function placeOf(cluster: Place, { group }: OfGroup): Place {
  return cluster.in('consumer-groups', group);
}

function groupJson(cluster: Place, { id, type, state, ...group }: GroupDescription) {
  const place = placeOf(cluster, { group: id });
  return place.resource('ConsumerGroup', {
    consumer_group_id: id,
    is_simple: group.protocolType === '',
    partition_assignor: group.assignor,
    state: constantOf(state),
    type: constantOf(type),
    // The brokers' descriptions, as the client returns them, do not tell.
    is_mixed_consumer_group: false,
    coordinator: cluster.in('brokers', group.coordinator.id).related(),
    consumers: place.related('consumers'),
    lag_summary: place.related('lag-summary'),
  });
}

function memberFields(member: GroupMemberDescription | undefined) {
  return {
    consumer_id: member?.memberId ?? '',
    instance_id: member?.groupInstanceId ?? null,
    client_id: member?.clientId ?? '',
  };
}

function memberJson(cluster: Place, params: OfGroup, member: GroupMemberDescription) {
  const place = placeOf(cluster, params).in('consumers', member.memberId);
  return place.resource('Consumer', {
    consumer_group_id: params.group,
    ...memberFields(member),
    assignments: place.related('assignments'),
  });
}

async function assignmentsJson(context: ClusterContext, params: OfMember) {
  const group = placeOf(context.cluster, params);
  return (await memberOf(context, params)).assignment.map(({ topic, partition }) =>
    group
      .in('consumers', params.consumer)
      .in('assignments', topic)
      .in('partitions', partition)
      .resource('ConsumerAssignment', {
        consumer_group_id: params.group,
        consumer_id: params.consumer,
        topic_name: topic,
        partition_id: partition,
        partition: partitionPlace(context.cluster, topic, partition).related(),
        lag: group.in('lags', topic).in('partitions', partition).related(),
      }),
  );
}

function lagsJson(cluster: Place, rows: readonly LagRow[]) {
  return rows.flatMap(({ group, topic, partition, committed, end, lag, member }) =>
    lag === undefined
      ? []
      : placeOf(cluster, { group })
          .in('lags', topic)
          .in('partitions', partition)
          .resource('ConsumerLag', {
            consumer_group_id: group,
            topic_name: topic,
            partition_id: partition,
            current_offset: committed,
            log_end_offset: end,
            lag,
            ...memberFields(member),
          }),
  );
}
