/** The settings of topics in the v3 API. */
import type { ConfigChange } from '@odradek/client';
import * as z from 'zod/mini';
import { topicIn } from '../base/names.ts';
import { type GatewayRoute } from '../routing/route.ts';
import { type ClusterContext, clusterRoute, found } from './resources.ts';

const value = z.nullish(z.string());

export const configRoutes: readonly GatewayRoute[] = [
  clusterRoute('GET /topics/:topic/configs', {
    summary: 'Lists the settings of a topic',
    async handle({ params }, context) {
      const data = await configsJson(context, topicIn(params));
      return context.cluster.in('topics', params.topic).list('TopicConfig', 'configs', data);
    },
  }),
  clusterRoute('POST /topics/:topic/configs::alter', {
    summary: 'Changes several settings of a topic',
    body: z.strictObject({
      data: z.array(
        z.object({ name: z.string(), value, operation: z.nullish(z.enum(['SET', 'DELETE'])) }),
      ),
      validate_only: z.nullish(z.boolean()),
    }),
    handle({ params, body }, context) {
      const changes = body.data.map((each) =>
        changeOf(each.name, each.operation === 'DELETE' ? null : each.value),
      );
      return alter(context, params, changes, { validateOnly: body.validate_only === true });
    },
  }),
  clusterRoute('GET /topics/:topic/configs/:name', {
    summary: 'Describes a setting of a topic',
    async handle({ params }, context) {
      const all = await configsJson(context, topicIn(params));
      const config = all.find(({ name }) => name === params.name);
      return found(config, `Topics have no setting ${params.name}.`);
    },
  }),
  clusterRoute('PUT /topics/:topic/configs/:name', {
    summary: 'Changes a setting of a topic',
    body: z.strictObject({ value }),
    handle: ({ params, body }, context) =>
      alter(context, params, [changeOf(params.name, body.value)]),
  }),
  clusterRoute('DELETE /topics/:topic/configs/:name', {
    summary: 'Gives a setting of a topic its default again',
    handle: ({ params }, context) => alter(context, params, [changeOf(params.name, null)]),
  }),
];

function changeOf(name: string, value: string | null | undefined): ConfigChange {
  return typeof value === 'string'
    ? { name, operation: 'set', value }
    : { name, operation: 'delete' };
}

function alter(
  { session }: ClusterContext,
  params: { readonly topic: string },
  changes: readonly ConfigChange[],
  options: { readonly validateOnly?: boolean } = {},
): Promise<void> {
  return session.admin.alterConfigs([{ type: 'topic', name: topicIn(params), changes }], options);
}

async function configsJson({ session, cluster }: ClusterContext, topic: string) {
  const [described] = await session.admin.describeConfigs([{ type: 'topic', name: topic }]);
  return (described?.entries ?? []).map(({ name, value, source, synonyms, ...entry }) =>
    cluster
      .in('topics', topic)
      .in('configs', name)
      .resource('TopicConfig', {
        topic_name: topic,
        name,
        value,
        is_default: source === 'DEFAULT_CONFIG',
        is_read_only: entry.isReadOnly,
        is_sensitive: entry.isSensitive,
        source,
        synonyms,
      }),
  );
}
