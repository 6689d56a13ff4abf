/** Lists the API versions that a broker supports. */
import { apis, ownApis } from '@odradek/wire';
import { wholeNumber } from '../command-line/arguments.ts';
import { command, connectionOptions, outputOptions } from '../command-line/command.ts';
import { withClient } from '../connecting/client.ts';
import { show } from '../process/output.ts';

export const apiVersions = command({
  name: 'api-versions',
  options: {
    broker: { type: 'string', value: 'ID', description: 'broker id (default: any broker)' },
    ...connectionOptions,
    ...outputOptions,
  },
  examples: ['odradek api-versions', 'odradek api-versions --broker 1 --json'],
  run: async ({ options, context }) => {
    const broker = options.broker === undefined ? undefined : wholeNumber('broker', options.broker);
    const { apis: ranges } = await withClient(options, (client) =>
      client.admin().describeVersions(broker, { signal: context.signal }),
    );
    const named = ranges.map((range) => ({
      ...range,
      name: [...apis, ...ownApis].find(({ key }) => key === range.key)?.name,
    }));
    show(context, options.json, named, {
      titles: ['KEY', 'API', 'LOWEST', 'HIGHEST'],
      rows: named.map(({ key, name, lowest, highest }) => [key, name, lowest, highest]),
    });
  },
});
