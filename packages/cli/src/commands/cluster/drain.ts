/**
 * Empties brokers so that they can be removed. Their log directories are cordoned, so that they get
 * no new replicas (KIP-1066), and their replicas are moved to other brokers.
 */
import { planBalance } from '@odradek/broker';
import type { Admin } from '@odradek/client';
import { look } from '@odradek/monitoring/balance';
import { movesTable, obstaclesText } from '../../balance/show.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { brokerIds } from '../../reassign/placements.ts';
import { executionOptions, move, throttleOf } from './balance.ts';

const HELP = 'odradek cluster drain --help';
const MOVES_MAX = 100_000;

export const clusterDrain = command({
  name: 'cluster drain',
  options: {
    broker: { type: 'string', value: 'ID,ID…', description: 'ids of the brokers' },
    'dry-run': { type: 'boolean', description: 'only show the planned moves' },
    undo: { type: 'boolean', description: 'allow replicas on the brokers again' },
    ...executionOptions,
    ...connectionOptions,
  },
  examples: [
    'odradek cluster drain --broker 3 --dry-run',
    'odradek cluster drain --broker 3,4 --throttle 50000000',
    'odradek cluster drain --broker 3 --undo',
  ],
  run: async ({ options, context }) => {
    if (options.broker === undefined) throw new UsageMistake('--broker ID is required', HELP);
    const ids = brokerIds('broker', options.broker);
    const [named, verb] =
      ids.length === 1 ? [`broker ${ids.join()}`, 'is'] : [`brokers ${ids.join(', ')}`, 'are'];
    const bytesPerSecond = throttleOf(options.throttle);
    const { signal } = context;
    await withClient(options, async (client) => {
      const admin = client.admin();
      if (options.undo === true) {
        await cordon(admin, ids, false);
        return context.print(`${named} can get replicas again`);
      }
      const view = await look(admin, { leaving: new Set(ids), signal });
      const unknown = ids.find((id) => view.brokers.every((broker) => broker.id !== id));
      if (unknown !== undefined) throw new CommandFailure(`broker ${unknown} does not exist`);
      // Moves nothing between other brokers, even if they are unbalanced.
      const { moves: all, ...plan } = planBalance(view, { movesMax: MOVES_MAX });
      const moves = all.filter(({ before, after }) =>
        ids.some((id) => before.includes(id) && !after.includes(id)),
      );
      if (moves.length > 0) context.print(movesTable(moves));
      if (options['dry-run'] === true) return;
      await cordon(admin, ids, true);
      await move(admin, moves, bytesPerSecond, context);
      if (plan.obstacles.length > 0) {
        throw new CommandFailure(`${named} ${verb} not empty`, obstaclesText({ moves, ...plan }));
      }
      context.print(`${named} ${verb} empty, with no new replicas from now on`);
    });
  },
});

async function cordon(
  admin: Admin,
  brokers: readonly number[],
  isCordoned: boolean,
): Promise<void> {
  const name = 'cordoned.log.dirs';
  const change = isCordoned
    ? ({ name, operation: 'set', value: '*' } as const)
    : ({ name, operation: 'delete' } as const);
  await admin.alterConfigs(
    brokers.map((id) => ({ type: 'broker', name: String(id), changes: [change] })),
  );
}
