/** Runs the SQL service by itself. */
import { startStandaloneSql } from '@odradek/server/standalone/sql';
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

export const sqlServer = command({
  name: 'sql-server',
  details: 'odradek start has one already. This one is for any Kafka cluster.',
  positionals: '[SETTINGS]',
  options: {
    ...connectionOptions,
    ...serviceOptions('http://localhost:8432'),
    registry: { type: 'string', value: 'URL', description: "the cluster's schema registry" },
  },
  examples: [
    'odradek sql-server --bootstrap-server kafka:9092 --registry http://kafka:8081',
    'odradek sql-server sql.properties --command-config client.properties',
  ],
  run: async ({ options, positionals, context }) => {
    const client = clientOptionsOf(options);
    const registry = serviceAddress(registryUrl(options), client);
    const starting = startStandaloneSql(propertiesOf(positionals, options), { client, registry });
    await using _service = await starting.catch((error: Error) => {
      throw new CommandFailure(`cannot start the SQL service: ${error.message}`);
    });
    await untilInterrupted(context);
  },
});
