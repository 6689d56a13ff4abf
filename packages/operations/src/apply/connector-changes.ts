/** Reads, compares and changes the connectors of a cluster, for `apply` and `connect apply`. */
import { ClientError } from '@odradek/client/any-world';
import { isSecretSetting } from '@odradek/world/text';
import { OperationError } from '../context/errors.ts';
import type { ConnectorConfig } from './resources.ts';

/**
 * Sends a request such as `GET /connectors` to a Connect worker, and returns the JSON of its response.
 * It rejects with a `ClientError`, which is retriable while the worker starts or rebalances.
 */
export type AskWorker = <Answer = unknown>(line: string, body?: unknown) => Promise<Answer>;

interface Checked {
  readonly definition: Readonly<Record<'name' | 'type' | 'group' | 'documentation', string>> | null;
  readonly value: { readonly errors: readonly string[] } | null;
}

const HIDDEN = '[hidden]';

export async function currentConnectors(
  ask: AskWorker,
): Promise<ReadonlyMap<string, ConnectorConfig>> {
  const listed = await ask<Record<string, { info: { config: ConnectorConfig } }>>(
    'GET /connectors?expand=info',
  );
  return new Map(Object.entries(listed).map(([name, { info }]) => [name, info.config]));
}

/**
 * The lines of the difference; throws if the worker finds `after` invalid. Passwords are hidden,
 * since the output ends up in the logs of deployments. `secrets` are the values of variables, if the
 * caller resolves any.
 */
export async function validatedDifference(
  ask: AskWorker,
  before: ConnectorConfig | undefined,
  after: ConnectorConfig,
  secrets?: readonly string[],
): Promise<string[]> {
  const checked = await hiding(secrets ?? [], () => validated(ask, after));
  const isSecret = (name: string, value: string): boolean =>
    isSecretSetting(name, value) ||
    checked.some(({ definition }) => definition?.name === name && definition.type === 'PASSWORD') ||
    secrets?.some((secret) => after[name]?.includes(secret)) === true;
  // A value that is removed, or left to the worker from now on, may have come from a variable.
  const wasSecret = (name: string): boolean =>
    secrets !== undefined && (after[name]?.includes('${') ?? true);
  const line = (sign: '-' | '+', name: string, value: string | undefined) => {
    if (value === undefined) return [];
    const isHidden = isSecret(name, value) || (sign === '-' && wasSecret(name));
    return [`${sign} ${name}=${isHidden ? HIDDEN : value}`];
  };
  const difference = Object.keys({ ...after, ...before })
    .filter((name) => name !== 'name' && before?.[name] !== after[name])
    .flatMap((name) => [...line('-', name, before?.[name]), ...line('+', name, after[name])]);
  const warnings = checked.flatMap(({ definition }) =>
    definition?.group === 'Unknown' ? `warning: ${definition.documentation}` : [],
  );
  return [...difference, ...warnings];
}

export async function putConnector(
  ask: AskWorker,
  config: ConnectorConfig,
  secrets: readonly string[] = [],
): Promise<void> {
  await hiding(secrets, () =>
    ask(`PUT /connectors/${encodeURIComponent(config.name)}/config`, config),
  );
}

export async function deleteConnector(ask: AskWorker, name: string): Promise<void> {
  await ask(`DELETE /connectors/${encodeURIComponent(name)}`);
}

/**
 * What the connector's deletion leaves in the other system, and how to remove that. Ask before deleting.
 * Empty if nothing stays, or if the worker does not tell, as Java's and those of 0.4.0.
 */
export async function connectorLeftovers(ask: AskWorker, name: string): Promise<string> {
  try {
    const line = `GET /connectors/${encodeURIComponent(name)}/leftovers`;
    return (await ask<{ text?: string } | undefined>(line))?.text ?? '';
  } catch (error) {
    if (!(error instanceof ClientError) || error.isRetriable) throw error;
    return '';
  }
}

async function validated(ask: AskWorker, config: ConnectorConfig): Promise<readonly Checked[]> {
  const plugin = encodeURIComponent(config['connector.class'] ?? '');
  const { configs } = await ask<{ configs: Checked[] }>(
    `PUT /connector-plugins/${plugin}/config/validate`,
    config,
  );
  const errors = new Set(configs.flatMap(({ value }) => value?.errors ?? []));
  if (errors.size > 0)
    throw new OperationError(
      'apply.invalid-connector',
      [`${config.name} is invalid, and nothing was changed:`, ...errors].join('\n  '),
    );
  return configs;
}

/** Workers repeat invalid values in their messages. */
async function hiding<Result>(
  secrets: readonly string[],
  request: () => Promise<Result>,
): Promise<Result> {
  try {
    return await request();
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    for (const secret of secrets.toSorted((a, b) => b.length - a.length))
      error.message = error.message.replaceAll(secret.trim(), HIDDEN);
    throw error;
  }
}
