/**
 * Empties brokers so that they can be removed. Their log directories are cordoned, so that they get
 * no new replicas (KIP-1066), and their replicas are moved to other brokers. Internal topics lose
 * the replicas for which no broker is left; other topics never do.
 */
import { setTimeout as pause } from 'node:timers/promises';
import {
  type BalanceMove,
  type BalanceView,
  planBalance,
  planReplicaCounts,
} from '@odradek/broker';
import type { Admin } from '@odradek/client';
import { describeInternalTopics } from '@odradek/monitoring';
import { look } from '@odradek/monitoring/balance';
import { settledView } from '../../balance/settled-view.ts';
import { movesTable, some } from '../../balance/show.ts';
import { command, connectionOptions } from '../../command-line/command.ts';
import { withClient } from '../../connecting/client.ts';
import type { Context } from '../../process/context.ts';
import { CommandFailure, UsageMistake } from '../../process/failure.ts';
import { brokerIds } from '../../reassign/placements.ts';
import { verifyKeptReplicas } from '../../verify/kept-replicas.ts';
import { executionOptions, move, throttleOf } from './balance.ts';

const HELP = 'odradek cluster drain --help';
const MOVES_MAX = 100_000;
const LOOKS_MAX = 5;
const LOOK_AGAIN_MS = 500;
const ROUNDS_MAX = 5;

/** Replicas are left on the brokers. */
export class DrainIncomplete extends CommandFailure {
  /** Why, and what removes the cause. */
  readonly causes: readonly string[];

  constructor(message: string, causes: readonly string[]) {
    const next = 'Drain again to finish, or use --undo to allow new replicas there.';
    super(message, [...causes, next].join('\n'));
    this.causes = causes;
  }
}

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
      const leaving = new Set(ids);
      const view = await look(admin, { leaving, signal });
      const unknown = ids.find((id) => view.brokers.every((broker) => broker.id !== id));
      if (unknown !== undefined) throw new CommandFailure(`broker ${unknown} does not exist`);
      if (view.brokers.every(({ standing }) => standing !== 'open') && view.partitions.length > 0) {
        throw new CommandFailure(
          'no broker would be left to take the replicas',
          'Start another broker, or use --undo on a drained one.',
        );
      }
      const scope = { leaving, internal: await describeInternalTopics(admin, { signal }) };
      if (options['dry-run'] === true) {
        const { moves, advice } = planDrain(view, scope);
        if (moves.length > 0) context.print(movesTable(moves));
        for (const line of advice) context.printError(line);
        return;
      }
      // Only a running broker can change its own settings.
      const { brokers } = await admin.describeCluster({ signal });
      const running = ids.filter((id) => brokers.some((broker) => broker.id === id));
      if (running.length > 0) await cordon(admin, running, true);
      // Until the controller has seen the cordon, it may add replicas.
      for (let round = 1; ; round += 1) {
        const { moves, advice } = await currentPlan(admin, scope, context);
        if (moves.length + advice.length === 0) break;
        if (moves.length === 0 || round > ROUNDS_MAX)
          throw new DrainIncomplete(`${named} ${verb} not empty`, advice);
        context.print(movesTable(moves));
        await verifyKeptReplicas(admin, moves, context);
        await move(admin, moves, bytesPerSecond, context);
      }
      const cordoned = running.length === ids.length ? ', with no new replicas from now on' : '';
      context.print(`${named} ${verb} empty${cordoned}`);
    });
  },
});

/** Obstacles must last, since the broker that is asked may not know yet of the moves that just ended. */
async function currentPlan(
  admin: Admin,
  scope: Parameters<typeof settledView>[1],
  context: Context,
): Promise<ReturnType<typeof planDrain>> {
  for (let looks = 1; ; looks++) {
    const plan = planDrain(await settledView(admin, scope, context), scope);
    if (plan.advice.length === 0 || looks === LOOKS_MAX) return plan;
    await pause(LOOK_AGAIN_MS, undefined, { signal: context.signal });
  }
}

/** `advice` is about the replicas that the moves leave behind. */
function planDrain(
  view: BalanceView,
  { leaving, internal }: Parameters<typeof settledView>[1],
): { readonly moves: readonly BalanceMove[]; readonly advice: readonly string[] } {
  const idsOf = (wanted: string) =>
    view.brokers.filter(({ standing }) => standing === wanted).map(({ id }) => id);
  const [open, closed] = [idsOf('open'), idsOf('closed')];
  const held = view.partitions.filter(({ replicas }) => replicas.some((id) => leaving.has(id)));
  const tooWide = new Set(
    held.filter(
      ({ replicas }) => replicas.filter((id) => !closed.includes(id)).length > open.length,
    ),
  );
  const refused = new Set(
    [...tooWide].map(({ topic }) => topic).filter((topic) => !internal.has(topic)),
  );
  // Internal topics keep their replicas while the drain cannot succeed anyway.
  const shrunk = planReplicaCounts(view, (each) =>
    refused.size === 0 && tooWide.has(each) ? each.replicas.length : undefined,
  );
  const partitions = view.partitions.filter((each) => !tooWide.has(each));
  // Moves nothing between other brokers, even if they are unbalanced.
  const moved = planBalance({ ...view, partitions }, { movesMax: MOVES_MAX }).moves.filter(
    ({ before, after }) => before.some((id) => leaving.has(id) && !after.includes(id)),
  );
  const leaderless = held
    .filter(({ leader }) => leader < 0)
    .map(({ topic, partition }) => `${topic}-${partition} has no leader`);
  const obstacles = [...new Set([...leaderless, ...shrunk.obstacles])];
  const advice = obstacles.length > 0 ? [`${some(obstacles)}.`] : [];
  if (leaderless.length > 0)
    advice.push(
      'Start their brokers, or give up their last records with `odradek cluster recover`.',
    );
  if (refused.size > 0) advice.push(...tooFewBrokers([...refused], open, closed));
  return { moves: [...moved, ...shrunk.moves], advice };
}

/** A lower replication factor is only advised if no broker that stays may come back. */
function tooFewBrokers(
  topics: readonly string[],
  open: readonly number[],
  closed: readonly number[],
): string[] {
  if (closed.length > 0) {
    return [
      `Too few brokers can take the replicas of ${some(topics)}. These are stopped or drained: ` +
        `${closed.join(', ')}. Start them, add a broker, or name them in this drain if they leave too.`,
    ];
  }
  return [
    'Some topics have more replicas than brokers would be left. Add a broker, or run:',
    `  odradek topics alter ${topics.join(' ')} --replication-factor ${open.length}`,
  ];
}

export async function cordon(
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
