/** The connectors of a Connect cluster. */
import * as z from 'zod/mini';
import type { Session } from '../sessions/session.ts';
import { change, name, pageOf, paging, query } from './operation.ts';
import { path, restCaller } from './rest-call.ts';

type State = { state: string; worker_id: string; trace?: string };
type Status = { name: string; type: string; connector: State; tasks: (State & { id: number })[] };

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

const call = restCaller('connect');
const config = z.record(name, z.string());

export const connectOperations = {
  connectors: query(paging, async (input, session) => {
    const all = await call<Record<string, { status: Status }>>(
      session,
      'GET',
      '/connectors?expand=status',
    );
    return pageOf(
      Object.values(all)
        .map(({ status }) => status)
        .sort((a, b) => a.name.localeCompare(b.name)),
      input,
      ({ name }) => name,
    );
  }),

  connector: query({ name }, ({ name }, session) =>
    call<Status>(session, 'GET', path`/connectors/${name}/status`),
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
    { name, config, isNew: z.boolean() },
    async ({ name, config, isNew }, session) => {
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

  deleteConnector: change({ name }, ({ name }, session) =>
    call(session, 'DELETE', path`/connectors/${name}`),
  ),
};

async function validate(session: Session, config: Record<string, string>) {
  const where = path`/connector-plugins/${config['connector.class'] ?? ''}/config/validate`;
  const { configs } = await call<{ configs: ValidatedSetting[] }>(session, 'PUT', where, config);
  return configs.flatMap(({ definition, value }) =>
    definition === null || value?.visible === false
      ? []
      : { ...definition, errors: value?.errors ?? [], choices: value?.recommended_values ?? [] },
  );
}
