/** Runs a schema registry by itself. Its settings have the names of Confluent's registry. */
import { ConfigError } from '@odradek/broker';
import { startRegistry } from '@odradek/schema-registry/server';
import { compatibilityLevels } from '@odradek/schemas';
import { NodeReport } from '@odradek/world/node';
import { nearestName } from '@odradek/world/text';
import { keyValues } from '../command-line/arguments.ts';
import { command, connectionOptions } from '../command-line/command.ts';
import { type ConnectionChoice, clientOptionsOf, readSettings } from '../connecting/client.ts';
import type { Context } from '../process/context.ts';
import { CommandFailure, UsageMistake } from '../process/failure.ts';
import {
  accessOf,
  choiceOf,
  listenerOf,
  standaloneSettings,
  untilInterrupted,
} from '../services/standalone.ts';

const known = [
  ...standaloneSettings,
  'host.name',
  'kafkastore.topic',
  'kafkastore.topic.replication.factor',
  'leader.eligibility',
  'schema.compatibility.level',
  'schema.registry.group.id',
];
const ofClient = /^kafkastore\.(bootstrap\.servers|security\.protocol|ssl\..*|sasl\..*)$/;

export const registry = command({
  name: 'registry',
  details: 'odradek start has one already. This one is for any Kafka cluster.',
  positionals: '[SETTINGS]',
  options: {
    ...connectionOptions,
    listener: {
      type: 'string',
      value: 'URL',
      description: 'where it answers (default: http://localhost:8081)',
    },
    override: {
      type: 'string',
      multiple: true,
      value: 'NAME=VALUE',
      description: 'overrides a setting of the file; may be repeated',
    },
  },
  examples: [
    'odradek registry --bootstrap-server kafka:9092',
    'odradek registry schema-registry.properties',
  ],
  run: async ({ options, positionals: [file, ...rest], context }) => {
    if (rest.length > 0) throw new UsageMistake(`one settings file, not also ${rest.join(' ')}`);
    const overrides = Object.entries(keyValues('override', options.override ?? []));
    const settings = new Map([...readSettings(file), ...overrides]);
    if (options.listener !== undefined) settings.set('listeners', options.listener);
    await serve(settings, options, context).catch((error: unknown) => {
      const isExplained =
        error instanceof ConfigError || (error instanceof Error && error.name === 'Error');
      throw isExplained ? new CommandFailure(`cannot start the registry: ${error.message}`) : error;
    });
  },
});

async function serve(
  settings: ReadonlyMap<string, string>,
  connection: ConnectionChoice,
  context: Context,
): Promise<void> {
  const report = new NodeReport({ level: 'info' });
  const clientSettings: Record<string, string> = {};
  for (const [name, value] of settings) {
    const clientName = ofClient.exec(name)?.[1];
    if (clientName !== undefined) clientSettings[clientName] = value;
    else if (!known.includes(name) && !name.startsWith('ssl.')) {
      report.warn('a setting has no effect', { name, similar: nearestName(name, known) });
    }
  }
  const client = {
    ...clientOptionsOf({ ...connection, settings: clientSettings }),
    clientId: 'schema-registry',
  };
  const options = {
    ...listenerOf(settings, 'http://localhost:8081'),
    advertisedHost: settings.get('host.name'),
    topic: settings.get('kafkastore.topic'),
    replicationFactor: countOf(settings, 'kafkastore.topic.replication.factor'),
    groupId: settings.get('schema.registry.group.id'),
    isLeaderEligible: choiceOf(settings, 'leader.eligibility', ['true', 'false']) !== 'false',
    compatibilityLevel: choiceOf(settings, 'schema.compatibility.level', compatibilityLevels),
  };
  const access = await accessOf(settings, client, report);
  try {
    const { bootstrapServers } = client;
    const { signal } = context;
    await using running = await startRegistry({
      ...options,
      bootstrapServers,
      client,
      access,
      signal,
      report: { level: 'info' },
    });
    report.info('schema registry listens', { url: running.url });
    await untilInterrupted(context);
  } finally {
    await access?.stop();
  }
}

function countOf(settings: ReadonlyMap<string, string>, name: string): number | undefined {
  const text = settings.get(name);
  if (text === undefined) return undefined;
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new ConfigError(`${name}=${text} must be a number from 1 on`);
}
