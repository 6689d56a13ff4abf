/** `kafka-cluster.sh`. Spec: KIP-1220 for api-versions, KIP-1312 for unregister-controller. */
import type { Admin } from '@odradek/client';
import { wholeNumber } from '../command-line/arguments.ts';
import { withClient } from '../connecting/client.ts';
import { isUnsupported } from '../quorum/registration.ts';
import { printApiVersions } from './broker-api-versions.ts';
import { bootstrap, connectionOf, requireOptions, ToolMistake, tool } from './tool.ts';

export const cluster = tool({
  name: 'kafka-cluster',
  purpose:
    'Describes a cluster, or unregisters a node: cluster-id, list-endpoints, api-versions, ' +
    'unregister --id N, unregister-controller --id N.',
  positionals: true,
  options: {
    ...bootstrap,
    'bootstrap-server': { ...bootstrap['bootstrap-server'], short: 'b' },
    'bootstrap-controller': {
      type: 'string',
      short: 'C',
      value: 'HOST:PORT',
      description: 'controllers instead',
    },
    config: { type: 'string', short: 'c', value: 'FILE', description: 'client settings' },
    id: { type: 'string', short: 'i', value: 'ID', description: 'the node to unregister' },
    'include-fenced-brokers': {
      type: 'boolean',
      description: 'with list-endpoints: include fenced brokers',
    },
  },
  run: async ({ options, positionals, context }) => {
    const [command] = positionals;
    const choice = { ...options, 'command-config': options['command-config'] ?? options.config };
    const ofControllers = options['bootstrap-controller'] !== undefined;
    if (ofControllers && options['bootstrap-server'] !== undefined)
      throw new ToolMistake('specify either --bootstrap-server or --bootstrap-controller');
    if (ofControllers && options['include-fenced-brokers'] === true)
      throw new ToolMistake('--include-fenced-brokers needs --bootstrap-server');
    await withClient(ofControllers ? choice : connectionOf(choice), async (client) => {
      const admin = client.admin();
      switch (command) {
        case 'cluster-id':
          return context.print(`Cluster ID: ${(await admin.describeCluster()).clusterId}`);
        case 'unregister': {
          requireOptions(options, ['id']);
          const id = wholeNumber('id', options.id ?? '');
          const { brokers } = await admin.describeCluster();
          await admin.unregisterBroker(id);
          if (!ofControllers && brokers.some((broker) => broker.id === id)) {
            context.printError(
              `Broker ${id} was still listed as running. If it is, it may register again: stop it and repeat this command.`,
            );
          }
          return context.print(`Broker ${id} is no longer registered.`);
        }
        case 'unregister-controller':
          requireOptions(options, ['id']);
          return context.print(
            await unregisterController(admin, wholeNumber('id', options.id ?? '')),
          );
        case 'api-versions':
          return printApiVersions(admin, context);
        case 'list-endpoints': {
          const includeFenced = options['include-fenced-brokers'] === true;
          const { brokers } = await admin.describeCluster({ includeFenced });
          const hostWidth = Math.max(...brokers.map(({ host }) => host.length));
          const racks = brokers.flatMap(({ rack }) => rack?.length ?? []);
          const rackWidth = racks.length > 0 ? Math.max(...racks) : 10;
          const line = (cells: readonly string[]): string => {
            const widths = [10, hostWidth, 10, rackWidth, 10, 15];
            const padded = cells.map((cell, place) => cell.padEnd(widths[place] ?? 0));
            // Controllers have no state.
            return (ofControllers ? padded.toSpliced(4, 1) : padded).join(' ');
          };
          context.print(line(['ID', 'HOST', 'PORT', 'RACK', 'STATE', 'ENDPOINT_TYPE']));
          for (const { id, host, port, rack, isFenced } of brokers) {
            const state = isFenced ? 'fenced' : 'unfenced';
            context.print(
              line([
                `${id}`,
                host,
                `${port}`,
                `${rack}`,
                state,
                ofControllers ? 'controller' : 'broker',
              ]),
            );
          }
          return undefined;
        }
        default:
          throw new ToolMistake(
            'one of cluster-id, list-endpoints, api-versions, unregister, unregister-controller',
          );
      }
    });
  },
});

/** Returns the line to print. As in Kafka's tool, a cluster that is too old is no failure. */
async function unregisterController(admin: Admin, id: number): Promise<string> {
  try {
    await admin.unregisterController(id);
    return `Controller ${id} is no longer registered.`;
  } catch (error) {
    if (!isUnsupported(error)) throw error;
    return 'The target cluster does not support the controller unregistration API.';
  }
}
