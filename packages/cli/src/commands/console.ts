/** Runs the web console by itself. */
import { startStandaloneConsole } from '@odradek/server/standalone/console';
import { command, connectionOptions } from '../command-line/command.ts';
import { clientOptionsOf } from '../connecting/client.ts';
import { CommandFailure } from '../process/failure.ts';
import { registryUrl } from '../schemas/registry.ts';
import {
  propertiesOf,
  serviceAddress,
  serviceOptions,
  untilInterrupted,
} from '../starting/standalone.ts';

export const webConsole = command({
  name: 'console',
  details: 'odradek start has one already. This one is for any Kafka cluster.',
  positionals: '[SETTINGS]',
  options: {
    ...connectionOptions,
    ...serviceOptions('http://localhost:8080'),
    registry: { type: 'string', value: 'URL', description: "the cluster's schema registry" },
    connect: { type: 'string', value: 'URL', description: 'the REST API of a Connect worker' },
    sql: {
      type: 'string',
      value: 'URL',
      description: 'an SQL service, such as odradek sql-server',
    },
    'read-only': { type: 'boolean', description: 'refuse all changes' },
  },
  examples: [
    'odradek console --bootstrap-server kafka:9092',
    'odradek console --bootstrap-server kafka:9092 --registry http://kafka:8081 --read-only',
  ],
  run: async ({ options, positionals, context }) => {
    const properties = propertiesOf(positionals, options);
    if (options['read-only'] === true) properties['console.read.only'] = 'true';
    const client = clientOptionsOf(options);
    const [registry, connect, sql] = [registryUrl(options), options.connect, options.sql].map(
      (url) => serviceAddress(url, client),
    );
    const starting = startStandaloneConsole(properties, { client, registry, connect, sql });
    await using _console = await starting.catch((error: Error) => {
      throw new CommandFailure(`cannot start the console: ${error.message}`);
    });
    await untilInterrupted(context);
  },
});
