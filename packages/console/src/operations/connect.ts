/** The connectors of a Connect cluster. */
import { isDeepStrictEqual } from 'node:util';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import type { Session } from '../sessions/session.ts';
import { type Status, summaryOf } from './connector-state.ts';
import { change, index, name, query } from './operation.ts';
import { pageOf, paging } from './paging.ts';
import { path, restCaller } from './rest-call.ts';
import { sorted } from './sorting.ts';

type ValidatedSetting = {
  definition: {
    name: string;
    type: string;
    required: boolean;
    default_value: string | null;
    importance: string;
    documentation: string | null;
    group: string | null;
  } | null;
  value: { name: string; errors: string[]; recommended_values: string[]; visible: boolean } | null;
};

const LISTED_COUNT = 5;
const call = restCaller('connect');
const config = z.record(name, z.string());

export const connectOperations = {
  connectors: query(paging, async (input, session) =>
    pageOf(await listConnectors(session), input, ({ name }) => name),
  ),

  /** For the first page. Those that need attention come first. */
  connectorSummary: query({}, async (_, session) => {
    const all = await connectorsInUse(session);
    return {
      count: all?.length,
      runningCount: all?.filter(({ state }) => state === 'RUNNING').length,
      failedCount: all?.filter(({ state }) => state === 'FAILED').length ?? 0,
      rows: sorted(all ?? [], '-severity').slice(0, LISTED_COUNT),
    };
  }),

  connector: query({ name }, async ({ name }, session) =>
    summaryOf(await call<Status>(session, 'GET', path`/connectors/${name}/status`)),
  ),

  connectorOffsets: query({ name, ...paging }, async (input, session) => {
    const { offsets } = await call<{ offsets: { partition: unknown; offset: unknown }[] }>(
      session,
      'GET',
      path`/connectors/${input.name}/offsets`,
    );
    const rows = offsets.map((each) => ({
      partition: textOf(each.partition),
      offset: textOf(each.offset),
    }));
    return pageOf(
      rows,
      { ...input, sort: input.sort || 'partition' },
      ({ partition }) => partition,
    );
  }),

  resetConnectorOffsets: change({ name }, ({ name }, session) =>
    call(session, 'DELETE', path`/connectors/${name}/offsets`),
  ),

  restartTask: change({ name, task: index }, ({ name, task }, session) =>
    call(session, 'POST', path`/connectors/${name}/tasks/${task}/restart`),
  ),

  acknowledgeProblem: change(
    { name, code: name, subject: z.string() },
    ({ name, ...problem }, session) =>
      call(session, 'POST', path`/connectors/${name}/problems/acknowledge`, problem),
  ),

  /** Counts as a change, because it contains passwords that a read-only console should not show. */
  connectorConfig: change({ name }, ({ name }, session) =>
    call<Record<string, string>>(session, 'GET', path`/connectors/${name}/config`),
  ),

  plugins: query({}, (_, session) =>
    call<{ class: string; type: string; version: string }[]>(session, 'GET', '/connector-plugins'),
  ),

  /** Counts as a change, because a plugin may connect to whatever the settings name. */
  validateConnector: change({ config }, ({ config }, session) => validate(session, config)),

  saveConnector: change(
    { name, config, isNew: z.boolean(), before: z.optional(config) },
    async ({ name, config, isNew, before }, session) => {
      const now = before && (await call(session, 'GET', path`/connectors/${name}/config`));
      if (!isDeepStrictEqual(now, before))
        throw new HttpError(
          409,
          `The settings of ${name} were changed since this page was opened. Reload it, and edit them again.`,
        );
      if (isNew) await call(session, 'POST', '/connectors', { name, config });
      else await call(session, 'PUT', path`/connectors/${name}/config`, config);
    },
  ),

  controlConnector: change(
    { name, action: z.enum(['pause', 'resume', 'stop', 'restart']) },
    ({ name, action }, session) =>
      action === 'restart'
        ? call(session, 'POST', path`/connectors/${name}/restart?includeTasks=true`)
        : call(session, 'PUT', path`/connectors/${name}/${action}`),
  ),

  /** Counts as a change, because the plugin connects to the other system. Java's workers do not tell. */
  connectorLeftovers: change({ name }, ({ name }, session) =>
    call<{ text: string }>(session, 'GET', path`/connectors/${name}/leftovers`).then(
      ({ text }) => ({ text }),
      (error: unknown) => {
        if (error instanceof HttpError && error.status === 404) return { text: '' };
        throw error;
      },
    ),
  ),

  deleteConnector: change({ name }, ({ name }, session) =>
    call(session, 'DELETE', path`/connectors/${name}`),
  ),
};

/** `undefined` if there is no worker, or if the question would start one for nothing. */
export async function connectorsInUse(session: Session) {
  const { connect, hasConnectors } = session.options;
  if (connect === undefined || (await hasConnectors?.()) === false) return undefined;
  return listConnectors(session);
}

/** The topics that a connector has written or read. */
export async function activeTopicsOf(session: Session, connector: string): Promise<string[]> {
  const answer = await call<Record<string, { topics: string[] }>>(
    session,
    'GET',
    path`/connectors/${connector}/topics`,
  );
  return answer[connector]?.topics ?? [];
}

async function listConnectors(session: Session) {
  const all = await call<Record<string, { status: Status }>>(
    session,
    'GET',
    '/connectors?expand=status',
  );
  return sorted(
    Object.values(all).map(({ status }) => summaryOf(status)),
    'name',
  );
}

/** Such as `kafka_topic=orders, kafka_partition=0`. */
function textOf(position: unknown): string {
  return Object.entries(position ?? {})
    .map(([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`)
    .join(', ');
}

async function validate(session: Session, config: Record<string, string>) {
  const where = path`/connector-plugins/${config['connector.class'] ?? ''}/config/validate`;
  const { configs } = await call<{ configs: ValidatedSetting[] }>(session, 'PUT', where, config);
  return configs.flatMap(({ definition, value }) =>
    definition === null || value?.visible === false
      ? []
      : { ...definition, errors: value?.errors ?? [], choices: value?.recommended_values ?? [] },
  );
}
