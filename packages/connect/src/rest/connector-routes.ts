/** The routes under `/connectors`. */
import { flag, HttpError, Reply, texts } from '@odradek/rest';
import * as z from 'zod/mini';
import { verifySignature } from '../group/requests.ts';
import { asProperties, type TargetState } from '../storage/config-store.ts';
import { positionFormat } from '../storage/offset-store.ts';
import type { Api } from '../worker/assemble.ts';
import { changeOffsets, offsetsOf } from '../worker/connector-offsets.ts';
import { storedConnector } from '../worker/leader.ts';
import { configFormat, created, route } from './route.ts';

const configuration = [
  route('GET /connectors', {
    summary: 'Lists the connectors, with their status or configuration if asked',
    query: { expand: texts },
    handle: ({ query: { expand } }, { configs, connectors }) => {
      const names = [...configs.connectors.keys()];
      if (expand.length === 0) return names;
      const expanded = names.flatMap((name) => {
        const info = expand.includes('info') ? connectors.info(name) : undefined;
        if (!expand.includes('status')) return [[name, { info }]];
        const status = connectors.status(name);
        return status === undefined ? [] : [[name, { status, info }]];
      });
      return Object.fromEntries(expanded);
    },
  }),
  route('POST /connectors', {
    summary: 'Creates a connector',
    body: z.object({
      name: z.nullish(z.string()),
      config: configFormat,
      initial_state: z.nullish(z.string()),
    }),
    handle: async ({ body }, api) => {
      const name = body.name?.trim() ?? '';
      await api.connectors.create(
        name,
        asProperties(body.config),
        initialState(body.initial_state),
      );
      return created(api, api.connectors.info(name));
    },
  }),
  route('GET /connectors/:name', {
    summary: 'Describes a connector',
    handle: ({ params }, { connectors }) => connectors.info(params.name),
  }),
  route('DELETE /connectors/:name', {
    summary: 'Deletes a connector, and keeps its offsets',
    handle: ({ params }, { connectors }) => connectors.delete(params.name),
  }),
  route('GET /connectors/:name/leftovers', {
    summary:
      'Returns what a deletion leaves in the other system, with the statements that remove it',
    handle: ({ params }, { connectors }) => connectors.leftovers(params.name),
  }),
  route('GET /connectors/:name/config', {
    summary: 'Returns the configuration',
    handle: ({ params }, { connectors }) => connectors.info(params.name).config,
  }),
  route('PUT /connectors/:name/config', {
    summary: 'Creates a connector, or replaces its configuration',
    body: configFormat,
    handle: async ({ params: { name }, body }, api) => {
      const { isNew } = await api.connectors.put(name, asProperties(body));
      return isNew ? created(api, api.connectors.info(name)) : api.connectors.info(name);
    },
  }),
  route('PATCH /connectors/:name/config', {
    summary: 'Changes some settings; null removes one',
    body: configFormat,
    handle: async ({ params: { name }, body }, { connectors }) => {
      await connectors.patch(name, body);
      return connectors.info(name);
    },
  }),
  route('GET /connectors/:name/tasks', {
    summary: 'Returns the configurations of the tasks',
    handle: ({ params: { name } }, { configs }) =>
      storedConnector(configs, name).tasks.map((config, task) => ({
        id: { connector: name, task },
        config,
      })),
  }),
];

const lifecycle = [
  route('GET /connectors/:name/status', {
    summary: 'Returns the state of a connector and its tasks',
    handle: ({ params: { name } }, { connectors }) =>
      connectors.status(name) ?? noStatus(`connector ${name}`),
  }),
  route('GET /connectors/:name/tasks/:task/status', {
    summary: 'Returns the state of a task',
    handle: ({ params: { name, task } }, { connectors }) =>
      connectors.status(name)?.tasks.find(({ id }) => String(id) === task) ??
      noStatus(`task ${name}-${task}`),
  }),
  route('POST /connectors/:name/problems/acknowledge', {
    summary: 'Removes the problems about data that have a code, and a subject if one is given',
    body: z.object({ code: z.string(), subject: z.optional(z.string()) }),
    handle: async ({ params, body }, { connectors }) => ({
      subjects: await connectors.acknowledge(params.name, body.code, body.subject),
    }),
  }),
  stateRoute('pause', 'PAUSED', 'Pauses a connector and its tasks'),
  stateRoute('resume', 'STARTED', 'Resumes a paused or stopped connector'),
  stateRoute('stop', 'STOPPED', 'Stops a connector and removes its tasks'),
  route('POST /connectors/:name/restart', {
    summary: 'Restarts a connector, and its tasks if asked',
    query: { includeTasks: flag, onlyFailed: flag },
    handle: async ({ params: { name }, query }, { connectors }) =>
      query.includeTasks || query.onlyFailed
        ? Reply.json(202, await connectors.restartMany(name, query))
        : connectors.restartOne(name),
  }),
  route('POST /connectors/:name/tasks/:task/restart', {
    summary: 'Restarts a task',
    handle: ({ params }, { connectors }) => connectors.restartOne(params.name, Number(params.task)),
  }),
];

const progress = [
  route('GET /connectors/:name/offsets', {
    summary: 'Returns the committed offsets',
    handle: async ({ params }, api) => ({ offsets: await offsetsOf(api, params.name) }),
  }),
  route('PATCH /connectors/:name/offsets', {
    summary: 'Changes offsets of a stopped connector',
    body: z.object({
      offsets: z.nullish(
        z.array(z.object({ partition: positionFormat, offset: z.nullable(positionFormat) })),
      ),
    }),
    handle: async ({ params, body: { offsets } }, api) => {
      if (!offsets?.length)
        throw new HttpError(
          400,
          'Partitions / offsets need to be provided for an alter offsets request',
        );
      await changeOffsets(api, params.name, offsets);
      return { message: 'The offsets for this connector have been altered successfully' };
    },
  }),
  route('DELETE /connectors/:name/offsets', {
    summary: 'Removes all offsets of a stopped connector',
    handle: async ({ params }, api) => {
      await changeOffsets(api, params.name);
      return { message: 'The offsets for this connector have been reset successfully' };
    },
  }),
  route('GET /connectors/:name/topics', {
    summary: 'Lists the topics that a connector has used',
    handle: ({ params: { name } }, api) => {
      demandTracking(api);
      return { [name]: { topics: [...api.statuses.topicsOf(name)] } };
    },
  }),
  route('PUT /connectors/:name/topics/reset', {
    summary: 'Empties that list',
    handle: async ({ params }, api) => {
      demandTracking(api);
      if (!api.config['topic.tracking.allow.reset'])
        throw new HttpError(403, 'Topic tracking reset is disabled.');
      await api.statuses.resetTopics(params.name);
      return new Reply(202);
    },
  }),
];

const betweenWorkers = [
  route('POST /connectors/:name/tasks', {
    summary: 'Gives the leader the configurations of the tasks',
    body: z.array(configFormat),
    handle: ({ params, body, incoming, bytes }, { configs, leader }) => {
      verifySignature(incoming.headers, bytes, configs.sessionKey?.key);
      return leader.putTasks(params.name, body.map(asProperties));
    },
  }),
  route('PUT /connectors/:name/fence', {
    summary: 'Asks the leader to fence the producers of earlier tasks',
    body: z.unknown(),
    handle: ({ params, incoming, bytes }, { configs, leader }) => {
      verifySignature(incoming.headers, bytes, configs.sessionKey?.key);
      return leader.fence(params.name);
    },
  }),
];

export const connectorRoutes = [...configuration, ...lifecycle, ...progress, ...betweenWorkers];

function stateRoute(verb: 'pause' | 'resume' | 'stop', state: TargetState, summary: string) {
  return route(`PUT /connectors/:name/${verb}`, {
    summary,
    handle: async ({ params }, { connectors }) => {
      await connectors.setState(params.name, state);
      return new Reply(verb === 'stop' ? 204 : 202);
    },
  });
}

function initialState(text: string | null | undefined): TargetState | undefined {
  if (!text) return undefined;
  const state = text.toUpperCase();
  if (state === 'RUNNING') return 'STARTED';
  if (state === 'PAUSED' || state === 'STOPPED') return state;
  throw new HttpError(400, 'initial_state must be RUNNING, PAUSED or STOPPED');
}

function noStatus(of: string): never {
  throw new HttpError(404, `No status found for ${of}`);
}

function demandTracking({ config }: Api): void {
  if (!config['topic.tracking.enable']) throw new HttpError(403, 'Topic tracking is disabled.');
}
