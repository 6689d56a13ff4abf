/** Turns what a user wants into moves. */
import type { TopicPartition } from '@odradek/client';
import { type BalanceMove, type BalanceView, planBalance } from '@odradek/machines/balance';
import { keyOf } from '@odradek/monitoring/lag';
import { type ClusterContext, isOperationError } from '@odradek/operations/context';
import {
  describePlacement,
  lackOfRoom,
  previewDrain,
  ROOM_ADVICE,
  untilMetadataIsCurrent,
} from '@odradek/operations/moves';

export type Goal =
  | { readonly type: 'balance' }
  | { readonly type: 'drain'; readonly broker: number }
  | {
      readonly type: 'partition';
      readonly topic: string;
      readonly partition: number;
      readonly replicas: readonly number[];
    };

interface Plan {
  readonly moves: readonly BalanceMove[];
  /** Why the goal cannot be reached, and what to do. */
  readonly refusals: readonly string[];
}

export const BALANCE_MOVES_MAX = 100;

export async function planFor(context: ClusterContext, goal: Goal): Promise<Plan> {
  const { admin, signal } = context;
  await untilMetadataIsCurrent(context);
  if (goal.type === 'drain') return drain(context, goal.broker);
  const view = await describePlacement(admin, { leaving: new Set(), signal });
  const moving = view.partitions.find(({ isMoving }) => isMoving);
  if (moving !== undefined) return refusedFor(moving);
  if (goal.type === 'partition') return moveOne(view, goal);
  return { moves: planBalance(view, { movesMax: BALANCE_MOVES_MAX }).moves, refusals: [] };
}

async function drain(context: ClusterContext, broker: number): Promise<Plan> {
  const [moving] = await context.admin.listReassignments({ signal: context.signal });
  if (moving !== undefined) return refusedFor(moving);
  try {
    const { moves, advice } = await previewDrain(context, [broker]);
    return { moves, refusals: advice };
  } catch (error) {
    if (isOperationError(error, 'not-found')) return refused(`There is no broker ${broker}.`);
    if (!isOperationError(error, 'moves.no-destination')) throw error;
    return refused('No broker would be left to take the replicas. Start another broker first.');
  }
}

function refusedFor(moving: TopicPartition): Plan {
  return refused(`${keyOf(moving)} is being moved already. Wait until that is done.`);
}

function moveOne(view: BalanceView, goal: Extract<Goal, { type: 'partition' }>): Plan {
  const { topic, partition, replicas: after } = goal;
  const found = view.partitions.find(
    (each) => each.topic === topic && each.partition === partition,
  );
  if (found === undefined) return refused(`There is no partition ${keyOf(goal)}.`);
  const { replicas: before, bytes } = found;
  if (new Set(after).size < after.length) return refused('Name each broker only once.');
  if (after.length < before.length)
    return refused(
      `${keyOf(goal)} has ${before.length} replicas, so name as many brokers. \`odradek topics alter ${topic} --replication-factor ${Math.max(1, after.length)}\` removes replicas.`,
    );
  const added = after.filter((id) => !before.includes(id));
  const open = view.brokers.filter(({ standing }) => standing === 'open').map(({ id }) => id);
  const closed = added.find((id) => !open.includes(id));
  if (closed !== undefined)
    return refused(
      `Broker ${closed} is not running, or is drained. These can take replicas: ${open.join(', ')}.`,
    );
  const type = added.length > 0 ? 'replica' : 'leader';
  const moves = [{ type, topic, partition, before, after, bytes, reason: 'requested' } as const];
  const lack = lackOfRoom(view, moves);
  return lack === undefined
    ? { moves, refusals: [] }
    : refused(`It does not fit: ${lack}. ${ROOM_ADVICE}`);
}

function refused(reason: string): Plan {
  return { moves: [], refusals: [reason] };
}
