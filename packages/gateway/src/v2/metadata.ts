/** Topics, partitions and brokers in the v2 API. */
import type { PartitionDescription } from '@odradek/client';
import * as z from 'zod/mini';
import { describePartition, describeTopic, offsetRangeOf } from '../access/topics.ts';
import { httpErrorOf } from '../base/errors.ts';
import { type GatewayRoute, route } from '../routing/route.ts';

const partitionSchema = z.object({
  partition: z.int(),
  leader: z.int(),
  replicas: z.array(z.object({ broker: z.int(), leader: z.boolean(), in_sync: z.boolean() })),
});

export const metadataRoutes: readonly GatewayRoute[] = [
  route('GET /brokers', {
    summary: 'Lists the ids of the brokers',
    response: z.object({ brokers: z.array(z.int()) }),
    handle: async (_, { session }) => ({
      brokers: (await session.admin.describeCluster()).brokers.map(({ id }) => id),
    }),
  }),
  route('GET /topics', {
    summary: 'Lists the names of the topics',
    response: z.array(z.string()),
    handle: async (_, { session }) =>
      (await session.admin.listTopics()).flatMap(({ name, isInternal }) =>
        isInternal ? [] : name,
      ),
  }),
  route('GET /topics/:topic', {
    summary: 'Describes a topic; without its settings for a caller who may not see them',
    response: z.object({
      name: z.string(),
      configs: z.record(z.string(), z.nullable(z.string())),
      partitions: z.array(partitionSchema),
    }),
    async handle({ params }, { session }) {
      const { name, partitions } = await describeTopic(session, params);
      const [described] = await session.admin
        .describeConfigs([{ type: 'topic', name }])
        .catch((error: unknown) => {
          if (httpErrorOf(error).status !== 403) throw error;
          return [];
        });
      const configs = described?.entries.map(({ name, value }) => [name, value] as const) ?? [];
      return {
        name,
        configs: Object.fromEntries(configs),
        partitions: partitions.map(partitionJson),
      };
    },
  }),
  route('GET /topics/:topic/partitions', {
    summary: 'Lists the partitions of a topic',
    response: z.array(partitionSchema),
    handle: async ({ params }, { session }) =>
      (await describeTopic(session, params)).partitions.map(partitionJson),
  }),
  route('GET /topics/:topic/partitions/:partition', {
    summary: 'Describes a partition',
    response: partitionSchema,
    handle: async ({ params }, { session }) =>
      partitionJson(await describePartition(session, params)),
  }),
  route('GET /topics/:topic/partitions/:partition/offsets', {
    summary: 'Tells the first offset of a partition, and its end',
    response: z.object({ beginning_offset: z.int(), end_offset: z.int() }),
    async handle({ params }, { session }) {
      const { partition } = await describePartition(session, params);
      const { start, end } = await offsetRangeOf(session, { topic: params.topic, partition });
      return { beginning_offset: start, end_offset: end };
    },
  }),
];

function partitionJson({ partition, leader, replicas, inSyncReplicas }: PartitionDescription) {
  return {
    partition,
    leader,
    replicas: replicas.map((broker) => ({
      broker,
      leader: broker === leader,
      in_sync: inSyncReplicas.includes(broker),
    })),
  };
}
