/**
 * Shows how evenly the load is distributed over brokers and their disks, and moves partitions with
 * --execute. With `auto.replica.rebalance.enable`, the active controller balances the brokers by itself.
 */

import {
  describePlacement,
  moveBetweenDirectories,
  moveReplicas,
  planBalance,
  planDirectories,
  refuseOngoing,
} from '@odradek/operations/moves';
import {
  directoryMovesTable,
  figuresTable,
  movesTable,
  obstaclesText,
  reassignmentJson,
} from '../../balance/show.ts';
import { command, connectionOptions, outputOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import { operate } from '../../operating/operate.ts';
import { UsageMistake } from '../../process/failure.ts';

const MOVES_MAX = 1000;

export const executionOptions = {
  throttle: {
    type: 'string',
    value: 'BYTES',
    description: 'bytes per second for each broker (default: no limit)',
  },
} as const;

export const clusterBalance = command({
  name: 'cluster balance',
  options: {
    explain: { type: 'boolean', description: 'show the planned moves and the reasons (default)' },
    'dry-run': {
      type: 'boolean',
      description: 'print the moves between brokers as JSON for kafka-reassign-partitions',
    },
    execute: { type: 'boolean', description: 'move the partitions, and wait until that is done' },
    ...executionOptions,
    ...connectionOptions,
    ...outputOptions,
  },
  examples: [
    'odradek cluster balance',
    'odradek cluster balance --dry-run > moves.json',
    'odradek cluster balance --execute --throttle 50000000',
  ],
  run: async ({ options, context }) => {
    const chosen = [options.explain, options['dry-run'], options.execute].filter(Boolean);
    if (chosen.length > 1) {
      const message = '--explain, --dry-run and --execute exclude each other';
      throw new UsageMistake(message, 'odradek cluster balance --help');
    }
    const bytesPerSecond = throttleOf(options.throttle);
    await withClient(options, async (client) => {
      const admin = client.admin();
      const lookNow = () =>
        describePlacement(admin, { leaving: new Set(), signal: context.signal });
      const view = await lookNow();
      const plan = planBalance(view, { movesMax: MOVES_MAX });
      if (options['dry-run'] === true) return context.print(reassignmentJson(plan.moves));
      const { moves: directoryMoves, ...ofDisks } = planDirectories(view);
      const obstacles = [...plan.obstacles, ...ofDisks.obstacles];
      if (options.json === true) {
        context.print(JSON.stringify({ ...view, ...plan, obstacles, directoryMoves }, null, 2));
      } else {
        context.print(figuresTable(view));
        context.print('');
        const tables = [
          ...(plan.moves.length > 0 ? [movesTable(plan.moves)] : []),
          ...(directoryMoves.length > 0 ? [directoryMovesTable(directoryMoves)] : []),
        ];
        if (tables.length > 0) context.print(tables.join('\n\n'));
        else if (obstacles.length === 0) context.print('The cluster is balanced.');
        else context.print('No move is possible now.');
        if (obstacles.length > 0) context.print(`\n${obstaclesText(obstacles)}`);
      }
      if (options.execute !== true) return;
      refuseOngoing(view.partitions.filter(({ isMoving }) => isMoving));
      await operate(admin, context, async (operation) => {
        await moveReplicas(operation, plan.moves, { bytesPerSecond });
        // The moves between brokers have changed what the disks hold.
        const rest =
          plan.moves.length > 0 ? planDirectories(await lookNow()).moves : directoryMoves;
        await moveBetweenDirectories(operation, rest, { bytesPerSecond });
      });
    });
  },
});

export function throttleOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const bytes = Number(text);
  if (Number.isSafeInteger(bytes) && bytes > 0) return bytes;
  throw new UsageMistake(`--throttle must be a number of bytes, not ${text}`);
}
