/** The routes about a worker itself: its health, plugins and loggers. */
import { HttpError, Reply, text } from '@odradek/rest';
import * as z from 'zod/mini';
import { pluginTypes, VERSION } from '../config/plugins.ts';
import { definitionOf } from '../config/validation.ts';
import { asProperties, configEntries } from '../storage/config-store.ts';
import { levels } from '../worker/loggers.ts';
import { metricsText } from '../worker/metrics.ts';
import { configFormat, route } from './route.ts';

export const workerRoutes = [
  route('GET /', {
    summary: 'Identifies the worker and its Kafka cluster',
    handle: (_, { clusterId }) => ({
      version: VERSION,
      commit: 'odradek',
      kafka_cluster_id: clusterId,
    }),
  }),
  route('GET /health', {
    summary: 'Says whether the worker is in its group',
    handle: (_, { membership }) =>
      membership.leaderUrl === undefined
        ? Reply.json(500, {
            status: 'unhealthy',
            message: 'Worker has lost contact with its group.',
          })
        : {
            status: 'healthy',
            message: 'Worker has completed startup and is ready to handle requests.',
          },
  }),
  route('GET /metrics', {
    summary: 'Returns metrics for Prometheus',
    handle: (_, api) =>
      new Reply(200, metricsText(api, api.jobs), {
        'content-type': 'text/plain; version=0.0.4; charset=utf-8',
      }),
  }),
  route('GET /connector-plugins', {
    summary: 'Lists the connector plugins, or all plugins',
    query: { connectorsOnly: text },
    handle: ({ query: { connectorsOnly = 'true' } }, { plugins }) =>
      (connectorsOnly.toLowerCase() === 'true' ? plugins.connectors : plugins.all).flatMap(
        (plugin) => {
          const types =
            plugin.type === 'converter' ? ['converter', 'header_converter'] : [plugin.type];
          return types.map((type) => ({ class: plugin.name, type, version: VERSION }));
        },
      ),
  }),
  route('GET /connector-plugins/:plugin/config', {
    summary: 'Describes the settings of a plugin',
    handle: ({ params }, { plugins }) => {
      const plugin = plugins.find(params.plugin, ...pluginTypes);
      if (plugin === undefined) throw new HttpError(404, `Unknown plugin ${params.plugin}.`);
      return Object.entries(plugin.settings).map(([name, setting]) => definitionOf(name, setting));
    },
  }),
  route('PUT /connector-plugins/:plugin/config/validate', {
    summary: 'Checks a configuration',
    body: configFormat,
    handle: ({ params, body }, { plugins, connectors }) => {
      const properties = asProperties(body);
      const included = properties['connector.class'];
      if (
        included !== undefined &&
        plugins.connectorOf(properties) !== plugins.find(params.plugin, 'source', 'sink')
      ) {
        throw new HttpError(
          400,
          `Included connector type ${included} does not match request type ${params.plugin}`,
        );
      }
      return connectors.validate(properties);
    },
  }),
  route('GET /admin/loggers', {
    summary: 'Lists the loggers with their levels',
    handle: (_, { loggers }) => Object.fromEntries(loggers.all),
  }),
  route('GET /admin/loggers/:logger', {
    summary: 'Returns the level of a logger',
    handle: ({ params: { logger } }, { loggers }) => {
      if (!loggers.all.has(logger)) throw new HttpError(404, `Logger ${logger} not found.`);
      return loggers.all.get(logger);
    },
  }),
  route('PUT /admin/loggers/:logger', {
    summary: 'Sets the level of a logger and those below it, on this worker or on all',
    query: { scope: text },
    body: z.object({ level: z.nullish(z.string()) }),
    handle: ({ params: { logger }, query, body }, { loggers, configs }) => {
      const level = body.level?.toUpperCase();
      if (level === undefined)
        throw new HttpError(400, "Desired 'level' parameter was not specified in request.");
      if (!levels.includes(level)) throw new HttpError(404, `invalid log level '${body.level}'.`);
      return query.scope?.toLowerCase() === 'cluster'
        ? configs.write([configEntries.level(logger, level)])
        : loggers.set(logger, level);
    },
  }),
];
