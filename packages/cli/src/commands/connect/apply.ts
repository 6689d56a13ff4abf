/** Makes the connectors of a cluster what files say. */
import { isDeepStrictEqual } from 'node:util';
import { connectorPath } from '@odradek/connect/remote';
import { command } from '../../command-line/command.ts';
import { type ConnectorConfig, readConnectors } from '../../connect/connector-files.ts';
import { type Ask, remoteOptions, remoteWorker } from '../../connect/remote.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';

interface Checked {
  readonly definition: { readonly name: string; readonly type: string } | null;
  readonly value: { readonly errors: readonly string[] } | null;
}

export const connectApply = command({
  name: 'connect apply',
  details:
    'A path is a .json or .properties file, or a directory of them. Nothing changes unless all are valid.',
  positionals: 'PATH...',
  options: {
    'dry-run': { type: 'boolean', description: 'only show the difference' },
    prune: { type: 'boolean', description: 'delete connectors that have no file' },
    ...remoteOptions,
  },
  examples: [
    'odradek connect apply orders.properties',
    'odradek connect apply connectors/ --prune --dry-run',
  ],
  run: async ({ options, positionals, context }) => {
    const wanted = readConnectors(positionals);
    if (wanted.length === 0)
      throw new UsageMistake('found no .json or .properties file', 'odradek connect apply --help');
    const ask = remoteWorker(options);
    const listed = await ask<Record<string, { info: { config: ConnectorConfig } }>>(
      'GET /connectors?expand=info',
    );
    const current = new Map(Object.entries(listed).map(([name, { info }]) => [name, info.config]));
    const changed = wanted.filter((config) => !isDeepStrictEqual(config, current.get(config.name)));
    const others = [...current.keys()].filter(
      (name) => !wanted.some((config) => config.name === name),
    );
    const deleted = options.prune ? others : [];

    for (const config of changed)
      context.print(difference(current.get(config.name), config, await validated(ask, config)));
    for (const name of others)
      context.print(
        options.prune ? `delete ${name}` : `keep ${name}, which has no file (--prune deletes it)`,
      );
    if (changed.length + deleted.length === 0) return context.print('Nothing to change.');
    if (options['dry-run']) return context.print('Nothing was changed.');
    for (const name of deleted) await ask(`DELETE ${connectorPath(name)}`);
    for (const config of changed) await ask(`PUT ${connectorPath(config.name)}/config`, config);
    context.print('Applied.');
  },
});

async function validated(ask: Ask, config: ConnectorConfig): Promise<readonly Checked[]> {
  const plugin = encodeURIComponent(config['connector.class'] ?? '');
  const { configs } = await ask<{ configs: Checked[] }>(
    `PUT /connector-plugins/${plugin}/config/validate`,
    config,
  );
  const errors = new Set(configs.flatMap(({ value }) => value?.errors ?? []));
  if (errors.size > 0)
    throw new CommandFailure(
      [`${config.name} is invalid, and nothing was changed:`, ...errors].join('\n  '),
    );
  return configs;
}

/** Passwords are hidden, since the output ends up in the logs of deployments. */
function difference(
  before: ConnectorConfig | undefined,
  after: ConnectorConfig,
  checked: readonly Checked[],
): string {
  const isSecret = (name: string, value: string): boolean =>
    /password|secret|token|jaas|user\.info|keystore\.key|:\/\/[^/]*@/i.test(`${name}=${value}`) ||
    checked.some(({ definition }) => definition?.name === name && definition.type === 'PASSWORD');
  const line = (sign: string, name: string, value: string | undefined) =>
    value === undefined ? [] : [`  ${sign} ${name}=${isSecret(name, value) ? '[hidden]' : value}`];
  const names = Object.keys({ ...after, ...before }).filter(
    (name) => name !== 'name' && before?.[name] !== after[name],
  );
  const lines = names.flatMap((name) => [
    ...line('-', name, before?.[name]),
    ...line('+', name, after[name]),
  ]);
  return [`${before === undefined ? 'create' : 'change'} ${after.name}`, ...lines].join('\n');
}
