/** Topics, partitions and replicas in the v3 API. */
import type { PartitionDescription, TopicDescription } from '@odradek/client';
import { flag, HttpError, Reply } from '@odradek/rest';
import * as z from 'zod/mini';
import { describePartition, describeTopic, offsetRangeOf } from '../access/topics.ts';
import { codes } from '../base/errors.ts';
import { topicIn, topicName } from '../base/names.ts';
import { type GatewayRoute } from '../routing/route.ts';
import { clusterRoute, constantOf, found, type Place } from './resources.ts';

const count = z.int32().check(z.gte(-1));

const newTopic = z.strictObject({
  topic_name: topicName,
  partitions_count: z.nullish(count),
  replication_factor: z.nullish(count.check(z.lte(32_767))),
  replicas_assignments: z.nullish(z.record(z.string(), z.array(z.int32()))),
  configs: z.nullish(z.array(z.object({ name: z.string(), value: z.nullish(z.string()) }))),
  validate_only: z.nullish(z.boolean()),
});

export const topicRoutes: readonly GatewayRoute[] = [
  clusterRoute('GET /topics', {
    summary: 'Lists the topics',
    query: { includeAuthorizedOperations: flag },
    async handle({ query }, { session, cluster }) {
      const includeOperations = query.includeAuthorizedOperations;
      const topics = await session.admin.describeTopics(undefined, { includeOperations });
      const data = topics.flatMap((each) => (each.isInternal ? [] : topicJson(cluster, each)));
      return cluster.list('Topic', 'topics', data);
    },
  }),
  clusterRoute('POST /topics', {
    summary: 'Creates a topic',
    body: newTopic,
    async handle({ body }, { session, cluster }) {
      const validateOnly = body.validate_only === true;
      const configs = (body.configs ?? []).flatMap(({ name, value }) =>
        typeof value === 'string' ? [[name, value] as const] : [],
      );
      const wanted = {
        name: body.topic_name,
        partitions: body.partitions_count ?? undefined,
        replicationFactor: body.replication_factor ?? undefined,
        assignments: assignmentsOf(body.replicas_assignments ?? {}),
        configs: Object.fromEntries(configs),
      };
      const [made] = await session.admin.createTopics([wanted], { validateOnly });
      const topic = { name: wanted.name, isInternal: false, partitions: [] };
      return Reply.json(validateOnly ? 200 : 201, {
        ...topicJson(cluster, topic),
        partitions_count: made?.partitions ?? 0,
        replication_factor: made?.replicationFactor ?? 0,
      });
    },
  }),
  clusterRoute('GET /topics/:topic', {
    summary: 'Describes a topic',
    query: { include_authorized_operations: flag },
    async handle({ params, query }, { session, cluster }) {
      const includeOperations = query.include_authorized_operations;
      return topicJson(cluster, await describeTopic(session, params, { includeOperations }));
    },
  }),
  clusterRoute('PATCH /topics/:topic', {
    summary: 'Adds partitions to a topic',
    body: z.strictObject({ partitions_count: count }),
    async handle({ params, body }, { session, cluster }) {
      const topic = await describeTopic(session, params);
      await session.admin.createPartitions([{ name: topic.name, count: body.partitions_count }]);
      return { ...topicJson(cluster, topic), ...body };
    },
  }),
  clusterRoute('DELETE /topics/:topic', {
    summary: 'Deletes a topic',
    handle: ({ params }, { session }) => session.admin.deleteTopics([topicIn(params)]),
  }),
  clusterRoute('GET /topics/:topic/partitions', {
    summary: 'Lists the partitions of a topic',
    async handle({ params }, { session, cluster }) {
      const { name, partitions } = await describeTopic(session, params);
      const data = partitions.map((each) => partitionJson(cluster, name, each));
      return cluster.in('topics', name).list('Partition', 'partitions', data);
    },
  }),
  clusterRoute('GET /topics/:topic/partitions/:partition', {
    summary: 'Describes a partition',
    handle: async ({ params }, { session, cluster }) =>
      partitionJson(cluster, params.topic, await describePartition(session, params)),
  }),
  clusterRoute('GET /topics/:topic/partitions/:partition/offset', {
    summary: 'Tells the first offset of a partition, and its end',
    async handle({ params }, { session, cluster }) {
      const { topic } = params;
      const { partition } = await describePartition(session, params);
      const { start, end } = await offsetRangeOf(session, { topic, partition });
      return partitionPlace(cluster, topic, partition).resource('PartitionWithOffsets', {
        topic_name: topic,
        partition_id: partition,
        earliest_offset: start,
        latest_offset: end,
      });
    },
  }),
  clusterRoute('GET /topics/:topic/partitions/:partition/replicas', {
    summary: 'Lists the replicas of a partition',
    async handle({ params }, { session, cluster }) {
      const described = await describePartition(session, params);
      const data = replicasJson(cluster, params.topic, described);
      const place = partitionPlace(cluster, params.topic, described.partition);
      return place.list('Replica', 'replicas', data);
    },
  }),
  clusterRoute('GET /topics/:topic/partitions/:partition/replicas/:broker', {
    summary: 'Describes a replica',
    async handle({ params }, { session, cluster }) {
      const all = replicasJson(cluster, params.topic, await describePartition(session, params));
      const replica = all.find((each) => String(each.broker_id) === params.broker);
      return found(replica, `The partition has no replica on broker ${params.broker}.`);
    },
  }),
];

export function partitionPlace(cluster: Place, topic: string, partition: number): Place {
  return cluster.in('topics', topic).in('partitions', partition);
}

function assignmentsOf(byPartition: Readonly<Record<string, number[]>>): number[][] | undefined {
  const entries = Object.entries(byPartition);
  if (entries.some(([partition], index) => partition !== String(index)))
    throw new HttpError(
      codes.badRequest,
      'replicas_assignments must have the partitions from 0 on.',
    );
  return entries.length === 0 ? undefined : entries.map(([, replicas]) => replicas);
}

function topicJson(cluster: Place, topic: Omit<TopicDescription, 'id'>) {
  const { name, isInternal, partitions, operations = [] } = topic;
  const place = cluster.in('topics', name);
  return place.resource('Topic', {
    topic_name: name,
    is_internal: isInternal,
    replication_factor: partitions[0]?.replicas.length ?? 0,
    partitions_count: partitions.length,
    partitions: place.related('partitions'),
    configs: place.related('configs'),
    partition_reassignments: place.related('partitions/-/reassignment'),
    authorized_operations: operations.map(constantOf),
  });
}

function partitionJson(cluster: Place, topic: string, { partition, leader }: PartitionDescription) {
  const place = partitionPlace(cluster, topic, partition);
  return place.resource('Partition', {
    topic_name: topic,
    partition_id: partition,
    leader: leader < 0 ? undefined : place.in('replicas', leader).related(),
    replicas: place.related('replicas'),
    reassignment: place.related('reassignment'),
  });
}

function replicasJson(cluster: Place, topic: string, described: PartitionDescription) {
  const { partition, leader, replicas, inSyncReplicas } = described;
  return replicas.map((broker) =>
    partitionPlace(cluster, topic, partition)
      .in('replicas', broker)
      .resource('Replica', {
        topic_name: topic,
        partition_id: partition,
        broker_id: broker,
        is_leader: broker === leader,
        is_in_sync: inSyncReplicas.includes(broker),
        broker: cluster.in('brokers', broker).related(),
      }),
  );
}
