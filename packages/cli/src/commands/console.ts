/** Runs the web console by itself. */
import { ConfigError } from '@odradek/broker';
import type { NodeClientOptions } from '@odradek/client';
import { type ConsoleOptions, ConsoleService } from '@odradek/console';
import { HttpListener } from '@odradek/rest';
import { NodeReport } from '@odradek/world/node';
import { nearestName } from '@odradek/world/text';
import { keyValues } from '../command-line/arguments.ts';
import { command, connectionOptions } from '../command-line/command.ts';
import { clientOptionsOf, readSettings } from '../connecting/client.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import { registryUrl } from '../schemas/registry.ts';
import { consoleOptionsOf, consoleSettings } from '../services/console-settings.ts';
import { choiceOf, listenerOf, untilInterrupted } from '../services/standalone.ts';

const URL_DEFAULT = 'http://localhost:8080';
const known: readonly string[] = [...consoleSettings, 'listeners', 'authentication.method'];
const mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'OAUTHBEARER'];

export const webConsole = command({
  name: 'console',
  details: 'odradek start has one already. This one is for any Kafka cluster.',
  positionals: '[SETTINGS]',
  options: {
    ...connectionOptions,
    listener: {
      type: 'string',
      value: 'URL',
      description: `where it answers (default: ${URL_DEFAULT})`,
    },
    registry: { type: 'string', value: 'URL', description: "the cluster's schema registry" },
    connect: { type: 'string', value: 'URL', description: 'the REST API of a Connect worker' },
    'read-only': { type: 'boolean', description: 'refuse all changes' },
    override: {
      type: 'string',
      multiple: true,
      value: 'NAME=VALUE',
      description: 'overrides a setting of the file; may be repeated',
    },
  },
  examples: [
    'odradek console --bootstrap-server kafka:9092',
    'odradek console --bootstrap-server kafka:9092 --registry http://kafka:8081 --read-only',
  ],
  run: async ({ options, positionals: [file, ...rest], context }) => {
    if (rest.length > 0) throw new UsageMistake(`one settings file, not also ${rest.join(' ')}`);
    const settings = new Map([
      ...readSettings(file),
      ...Object.entries(keyValues('override', options.override ?? [])),
    ]);
    if (options.listener !== undefined) settings.set('listeners', options.listener);
    if (options['read-only'] === true) settings.set('console.read.only', 'true');
    const client = clientOptionsOf(options);
    const [registry, connect] = [registryUrl(options), options.connect].map((url) => {
      if (url === undefined) return undefined;
      if (!/^https?:\/\//.test(url) || !URL.canParse(url))
        throw new UsageMistake(`${url} is not one http(s) URL`);
      return { url, tls: { trust: client.tls?.trust } };
    });
    const listener = await open(settings, { client, registry, connect }).catch((error: Error) => {
      throw new CommandFailure(`cannot start the console: ${error.message}`);
    });
    await untilInterrupted(context);
    await listener.close();
  },
});

async function open(
  settings: ReadonlyMap<string, string>,
  cluster: ConsoleOptions,
): Promise<HttpListener> {
  // A misspelled setting would leave fields unmasked, or the cluster writable.
  const unknown = settings.keys().find((name) => !known.includes(name) && !name.startsWith('ssl.'));
  if (unknown !== undefined)
    throw new ConfigError(
      `${unknown} is no setting; use ${nearestName(unknown, known) ?? known.join(', ')}`,
    );
  const options: ConsoleOptions = {
    ...cluster,
    ...consoleOptionsOf((name) => settings.get(name) ?? ''),
    isReadOnly: choiceOf(settings, 'console.read.only', ['true', 'false']) === 'true',
    loginMechanisms: loginMechanismsOf(settings, cluster.client),
  };
  const report = new NodeReport({ level: 'info' });
  const { tls, ...address } = listenerOf(settings, URL_DEFAULT);
  const listener = await HttpListener.open({
    ...address,
    report,
    tls: tls && (() => tls),
    load: () => ConsoleService.start(options, report),
  });
  report.info('console listens', { url: listener.url });
  return listener;
}

/** Visitors only get the identity of the connection settings if that is asked for. */
function loginMechanismsOf(
  settings: ReadonlyMap<string, string>,
  { sasl, tls }: NodeClientOptions,
): string[] | undefined {
  const method = choiceOf(settings, 'authentication.method', ['NONE', 'BASIC']);
  if (method === 'NONE') return undefined;
  if (sasl !== undefined) return [sasl.mechanism, ...mechanisms];
  if (method === 'BASIC' || settings.has('console.oidc.issuer.url')) return mechanisms;
  if (tls?.identity === undefined) return undefined;
  throw new ConfigError(
    'users can only sign in through a SASL listener: connect to one, or set authentication.method=NONE to let everybody act with this certificate',
  );
}
