/** Empties brokers so that they can be removed, or with --directory one log directory of a broker. */
import { connectedText } from '@odradek/monitoring';
import type { ClusterContext } from '@odradek/operations/context';
import {
  cordon,
  cordonDirectory,
  DrainIncomplete,
  drainBrokers,
  drainDirectory,
  previewDirectoryDrain,
  previewDrain,
} from '@odradek/operations/moves';
import { directoryMovesTable, movesTable } from '../../balance/show.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { operate } from '../../operating/operate.ts';
import type { Context } from '../../process/context.ts';
import { UsageMistake } from '../../process/failure.ts';
import { brokerIds } from '../../reassign/placements.ts';
import { executionOptions, throttleOf } from './balance.ts';

const HELP = 'odradek cluster drain --help';

interface Drain {
  readonly action: 'plan' | 'drain' | 'undo';
  readonly bytesPerSecond: number | undefined;
  readonly context: Context;
  /** Adds the connection options to the commands in a line of advice. */
  readonly connected: (line: string) => string;
}

export const clusterDrain = command({
  name: 'cluster drain',
  options: {
    broker: { type: 'string', value: 'ID,ID…', description: 'ids of the brokers' },
    directory: {
      type: 'string',
      value: 'PATH',
      description: "empty only this log directory, into the broker's others",
    },
    'dry-run': { type: 'boolean', description: 'only show the planned moves' },
    undo: { type: 'boolean', description: 'allow replicas on the brokers again' },
    ...executionOptions,
    ...connectionOptions,
  },
  examples: [
    'odradek cluster drain --broker 3 --dry-run',
    'odradek cluster drain --broker 3,4 --throttle 50000000',
    'odradek cluster drain --broker 3 --directory /mnt/old-disk',
    'odradek cluster drain --broker 3 --undo',
  ],
  run: async ({ options, context }) => {
    if (options.broker === undefined) throw new UsageMistake('--broker ID is required', HELP);
    const ids = brokerIds('broker', options.broker);
    const drain: Drain = {
      action: options.undo ? 'undo' : options['dry-run'] ? 'plan' : 'drain',
      bytesPerSecond: throttleOf(options.throttle),
      context,
      connected: (line) => connectedText(line, options),
    };
    const path = options.directory?.replace(/(?<=.)\/+$/, '');
    const [broker = -1] = ids;
    if (path !== undefined && ids.length !== 1)
      throw new UsageMistake('--directory requires a single broker', HELP);
    await withClient(options, (client) =>
      operate(client.admin(), context, (operation) =>
        path === undefined
          ? ofBrokers(operation, ids, drain)
          : ofDirectory(operation, { broker, path }, drain),
      ),
    );
  },
});

async function ofBrokers(
  operation: ClusterContext,
  ids: readonly number[],
  { action, bytesPerSecond, context, connected }: Drain,
): Promise<void> {
  const [named, verb] =
    ids.length === 1 ? [`broker ${ids.join()}`, 'is'] : [`brokers ${ids.join(', ')}`, 'are'];
  if (action === 'undo') {
    await cordon(operation.admin, ids, false);
    return context.print(`${named} can get replicas again`);
  }
  if (action === 'plan') {
    const { moves, advice } = await previewDrain(operation, ids);
    if (moves.length > 0) context.print(movesTable(moves));
    for (const line of advice) context.printError(connected(line));
    return;
  }
  try {
    const { cordoned } = await drainBrokers(operation, ids, { bytesPerSecond });
    const fromNow = cordoned.length === ids.length ? ', with no new replicas from now on' : '';
    context.print(`${named} ${verb} empty${fromNow}`);
  } catch (error) {
    if (!(error instanceof DrainIncomplete)) throw error;
    throw new DrainIncomplete(error.message, error.causes.map(connected));
  }
}

async function ofDirectory(
  operation: ClusterContext,
  directory: { readonly broker: number; readonly path: string },
  { action, bytesPerSecond, context }: Drain,
): Promise<void> {
  const { broker, path } = directory;
  const named = `${path} of broker ${broker}`;
  if (action === 'undo') {
    await cordonDirectory(operation.admin, broker, path, false);
    return context.print(`${named} can get replicas again`);
  }
  if (action === 'plan') {
    const { moves, advice } = await previewDirectoryDrain(operation, directory);
    if (moves.length > 0) context.print(directoryMovesTable(moves));
    for (const line of advice) context.printError(line);
    return;
  }
  const { hasMetadataLog } = await drainDirectory(operation, directory, { bytesPerSecond });
  context.print(
    hasMetadataLog
      ? `${named} has no replicas left, but it has the metadata log, which does not move: see docs/operate/add-a-disk.md`
      : `${named} is empty, with no new replicas from now on`,
  );
}
