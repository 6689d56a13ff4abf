/** Runs the HTTP gateway by itself. */
import { startStandaloneGateway } from '@odradek/server/standalone/gateway';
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

export const gateway = command({
  name: 'gateway',
  details: 'odradek start has one already. This one is for any Kafka cluster.',
  positionals: '[SETTINGS]',
  options: {
    ...connectionOptions,
    ...serviceOptions('http://localhost:8082'),
    registry: { type: 'string', value: 'URL', description: "the cluster's schema registry" },
    sql: {
      type: 'string',
      value: 'URL',
      description: 'an SQL service, such as odradek sql-server',
    },
  },
  examples: [
    'odradek gateway --bootstrap-server kafka:9092 --registry http://kafka:8081',
    'odradek gateway gateway.properties --command-config client.properties',
  ],
  run: async ({ options, positionals, context }) => {
    const client = clientOptionsOf(options);
    const registry = serviceAddress(registryUrl(options), client);
    const sql = serviceAddress(options.sql, client);
    const properties = propertiesOf(positionals, options);
    const starting = startStandaloneGateway(properties, { client, registry, sql });
    await using _service = await starting.catch((error: Error) => {
      throw new CommandFailure(`cannot start the gateway: ${error.message}`);
    });
    await untilInterrupted(context);
  },
});
