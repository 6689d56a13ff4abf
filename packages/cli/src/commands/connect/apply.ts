/** Makes the connectors of a cluster what files say. */
import { isDeepStrictEqual } from 'node:util';
import {
  connectorLeftovers,
  currentConnectors,
  deleteConnector,
  putConnector,
  validatedDifference,
} from '@odradek/operations/apply';
import { command } from '../../command-line/command.ts';
import { readConnectors } from '../../connect/connector-files.ts';
import { remoteOptions, remoteWorker } from '../../connect/remote.ts';
import { UsageMistake } from '../../process/failure.ts';

export const connectApply = command({
  name: 'connect apply',
  details:
    'A path is a .json, .yaml or .properties file, or a directory of them. Nothing changes unless all are valid.',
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
      throw new UsageMistake(
        'found no .json, .yaml or .properties file',
        'odradek connect apply --help',
      );
    const ask = remoteWorker(options);
    const current = await currentConnectors(ask);
    const changed = wanted.filter((config) => !isDeepStrictEqual(config, current.get(config.name)));
    const others = [...current.keys()].filter(
      (name) => !wanted.some((config) => config.name === name),
    );
    const deleted = options.prune ? others : [];

    for (const config of changed) {
      const before = current.get(config.name);
      const lines = await validatedDifference(ask, before, config);
      const title = `${before === undefined ? 'create' : 'change'} ${config.name}`;
      context.print([title, ...lines].join('\n  '));
    }
    for (const name of others) {
      const lines = options.prune
        ? [`delete ${name}`, await connectorLeftovers(ask, name)]
        : [`keep ${name}, which is not in these files (--prune deletes it)`];
      context.print(lines.filter(Boolean).join('\n  '));
    }
    if (changed.length + deleted.length === 0) return context.print('Nothing to change.');
    if (options['dry-run']) return context.print('Nothing was changed.');
    for (const name of deleted) await deleteConnector(ask, name);
    for (const config of changed) await putConnector(ask, config);
    context.print('Applied.');
  },
});
