/** Executes a plan: moves some partitions at a time, and waits until they have arrived. */

import { isBrokerError } from '@odradek/client/any-world';
import type { BalanceMove } from '@odradek/machines/balance';
import { some } from '@odradek/world/text';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { keyOf } from '../partition-key.ts';
import { verifyKeptReplicas } from '../verify/kept-replicas.ts';
import { untilMetadataIsCurrent } from './current-metadata.ts';
import { obstacles } from './obstacles.ts';
import { describePlacement } from './placement.ts';
import { lackOfRoom, MOVES_AT_ONCE, ROOM_ADVICE } from './room.ts';
import { type MoveOptions, throttle } from './throttle.ts';

/** Partitions have changed since the plan was made. A new plan can take that into account. */
export class OutdatedPlan extends OperationError {
  constructor(message: string, { advice }: { readonly advice?: string } = {}) {
    super('moves.outdated', message, advice);
  }
}

const LOOK_MS = 250;
/** Long enough for an election to have ended. */
const LOOKS_PER_CHECK = 8;
const END_LOOKS_MAX = 120;

/**
 * Moves the partitions, and waits until they have arrived. Before replicas are only removed, those that
 * stay are verified. After an abort, the partitions that have begun go on moving, without a throttle.
 */
export async function moveReplicas(
  context: ClusterContext,
  moves: readonly BalanceMove[],
  options: MoveOptions = {},
): Promise<void> {
  await verifyKeptReplicas(context, moves);
  await moveUnverified(context, moves, options);
}

/** As `moveReplicas`, without the verification. It can remove the last intact copy of one. */
export async function moveUnverified(
  context: ClusterContext,
  moves: readonly BalanceMove[],
  options: MoveOptions = {},
): Promise<void> {
  if (moves.length === 0) return;
  const report = (count: number): void =>
    context.onEvent({ type: 'moved', between: 'brokers', count, total: moves.length });
  report(0);
  await checkRoom(context, moves, 'nothing was moved');
  for (let done = 0; done < moves.length; done += MOVES_AT_ONCE) {
    const batch = moves.slice(done, done + MOVES_AT_ONCE);
    await checkUnchanged(context, batch);
    const release = await throttle(context, batch, options);
    try {
      await moveAll(context, batch);
    } finally {
      await release();
    }
    report(done + batch.length);
  }
}

async function moveAll(context: ClusterContext, batch: readonly BalanceMove[]): Promise<void> {
  const { admin, world, signal, onEvent } = context;
  await admin.alterReassignments(
    batch.map(({ topic, partition, after }) => ({ topic, partition, replicas: after })),
    { signal },
  );
  const names = new Set(batch.map(keyOf));
  const awaited = new Set<string>();
  const said = new Set<string>();
  for (let looks = 1; ; looks += 1) {
    const all = await admin.listReassignments({ signal });
    const moving = all.filter((each) => names.has(keyOf(each)));
    if (moving.length === 0) break;
    for (const each of moving) awaited.add(keyOf(each));
    for (const reason of looks % LOOKS_PER_CHECK === 0
      ? await obstacles(admin, moving, signal)
      : []) {
      if (!said.has(reason)) onEvent({ type: 'waiting', reason });
      said.add(reason);
    }
    await world.clock.sleep(LOOK_MS, signal);
  }
  await checkArrived(
    context,
    batch.filter((each) => awaited.has(keyOf(each))),
  );
  await admin.electLeaders(
    'preferred',
    batch.map(({ topic, partition }) => ({ topic, partition })),
    { signal },
  );
}

async function checkRoom(
  { admin, signal }: ClusterContext,
  moves: readonly BalanceMove[],
  outcome: string,
): Promise<void> {
  if (moves.every(({ before, after }) => after.every((id) => before.includes(id)))) return;
  const reason = lackOfRoom(await describePlacement(admin, { leaving: new Set(), signal }), moves);
  if (reason !== undefined)
    throw new OperationError('no-room', `${outcome}: ${reason}`, ROOM_ADVICE);
}

/** A move names all replicas, so it would undo what was done since, such as adding one. */
async function checkUnchanged(
  context: ClusterContext,
  batch: readonly BalanceMove[],
): Promise<void> {
  const changed = await elsewhere(context, batch, 'before');
  if (changed.length === 0) return;
  throw new OutdatedPlan(`partitions have changed since the moves were planned: ${some(changed)}`, {
    advice: 'No further moves were started. Start again to move the rest.',
  });
}

/** A reassignment also leaves the list when somebody cancels or replaces it, as the controller does for room. */
async function checkArrived(context: ClusterContext, moves: readonly BalanceMove[]): Promise<void> {
  await untilEndIsShown(context, moves);
  const missed = await elsewhere(context, moves, 'after');
  if (missed.length === 0) return;
  await checkRoom(context, moves, 'a move was given up');
  throw new OperationError(
    'moves.given-up',
    `reassignments were cancelled or replaced meanwhile: ${some(missed)}`,
    'No further moves were started. Run the command again to move the rest.',
  );
}

/**
 * A lone controller takes a move off its list before that is committed, so even a broker with all committed
 * metadata may still show the replicas from both before and after.
 */
async function untilEndIsShown(
  context: ClusterContext,
  moves: readonly BalanceMove[],
): Promise<void> {
  let looks = 0;
  for (const move of moves) {
    const both = new Set([...move.before, ...move.after]);
    const isShownMoving = async () => (await replicasOf(context, move))?.length === both.size;
    while (both.size > move.after.length && looks < END_LOOKS_MAX && (await isShownMoving())) {
      looks++;
      await context.world.clock.sleep(LOOK_MS, context.signal);
    }
  }
}

/** The partitions that are not on the brokers that their moves name. */
async function elsewhere(
  context: ClusterContext,
  moves: readonly BalanceMove[],
  when: 'before' | 'after',
): Promise<string[]> {
  const find = async (): Promise<string[]> => {
    const found = await Promise.all(
      moves.map(async (move) => {
        const replicas = await replicasOf(context, move);
        if (replicas === undefined) return when === 'before' ? `${keyOf(move)} was deleted` : [];
        if (new Set(replicas).symmetricDifference(new Set(move[when])).size === 0) return [];
        return `${keyOf(move)} is on ${replicas.join()} instead of ${move[when].join()}`;
      }),
    );
    return found.flat();
  };
  if ((await find()).length === 0) return [];
  await untilMetadataIsCurrent(context);
  return find();
}

async function replicasOf(
  { admin, signal }: ClusterContext,
  { topic, partition }: BalanceMove,
): Promise<readonly number[] | undefined> {
  try {
    const [described] = await admin.describeTopics([topic], { signal });
    return described?.partitions.find((each) => each.partition === partition)?.replicas;
  } catch (error) {
    if (isBrokerError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined;
    throw error;
  }
}
