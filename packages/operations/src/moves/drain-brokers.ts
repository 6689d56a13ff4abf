/**
 * Empties brokers so that they can be removed. Internal topics lose the replicas for which no broker
 * is left; other topics never do.
 */
import type { BalanceView } from '@odradek/machines/balance';
import type { ClusterContext } from '../context/context.ts';
import { isOperationError, OperationError } from '../context/errors.ts';
import { describeInternalTopics } from '../topics/replication.ts';
import { cordon, type DrainPlan, type DrainScope, planDrain } from './drain.ts';
import { moveReplicas } from './execute.ts';
import { describePlacement } from './placement.ts';
import { settledView } from './settled-view.ts';
import type { MoveOptions } from './throttle.ts';

const LOOKS_MAX = 5;
const LOOK_AGAIN_MS = 500;
const ROUNDS_MAX = 5;

/** Replicas are left after a drain. */
export class DrainIncomplete extends OperationError {
  /** Why, and what removes the cause. */
  readonly causes: readonly string[];

  constructor(message: string, causes: readonly string[]) {
    const next = 'Drain again to finish, or use --undo to allow new replicas there.';
    super('moves.drain-incomplete', message, [...causes, next].join('\n'));
    this.causes = causes;
  }
}

/** Cordons the brokers that run, and moves all their replicas. `cordon` undoes the first. */
export async function drainBrokers(
  context: ClusterContext,
  ids: readonly number[],
  options: MoveOptions = {},
): Promise<{ readonly cordoned: readonly number[] }> {
  const { admin, signal, onEvent } = context;
  const { scope } = await checkedScope(context, ids);
  // Only a running broker can change its own settings.
  const { brokers } = await admin.describeCluster({ signal });
  const cordoned = ids.filter((id) => brokers.some((broker) => broker.id === id));
  if (cordoned.length > 0) await cordon(admin, cordoned, true);
  // Until the controller has seen the cordon, it may add replicas.
  for (let round = 1; ; round += 1) {
    const { moves, advice } = await currentPlan(context, scope);
    if (moves.length + advice.length === 0) return { cordoned };
    if (moves.length === 0 || round > ROUNDS_MAX) {
      const named = ids.length === 1 ? `broker ${ids.join()} is` : `brokers ${ids.join(', ')} are`;
      throw new DrainIncomplete(`${named} not empty`, advice);
    }
    onEvent({ type: 'moves-planned', moves });
    await moveReplicas(context, moves, options).catch((error: unknown) => {
      if (!isOperationError(error, 'moves.outdated')) throw error;
      onEvent({ type: 'plan-outdated' });
    });
  }
}

/** What `drainBrokers` would do now. */
export async function previewDrain(
  context: ClusterContext,
  ids: readonly number[],
): Promise<DrainPlan> {
  const { view, scope } = await checkedScope(context, ids);
  return planDrain(view, scope);
}

async function checkedScope(
  { admin, signal }: ClusterContext,
  ids: readonly number[],
): Promise<{ readonly view: BalanceView; readonly scope: DrainScope }> {
  const leaving = new Set(ids);
  const view = await describePlacement(admin, { leaving, signal });
  const unknown = ids.find((id) => view.brokers.every((broker) => broker.id !== id));
  if (unknown !== undefined)
    throw new OperationError('not-found', `broker ${unknown} does not exist`);
  if (view.brokers.every(({ standing }) => standing !== 'open') && view.partitions.length > 0)
    throw new OperationError(
      'moves.no-destination',
      'no broker would be left to take the replicas',
      'Start another broker, or use --undo on a drained one.',
    );
  return { view, scope: { leaving, internal: await describeInternalTopics(admin, { signal }) } };
}

/** Obstacles must last, since the broker that is asked may not know yet of the moves that just ended. */
async function currentPlan(context: ClusterContext, scope: DrainScope): Promise<DrainPlan> {
  for (let looks = 1; ; looks++) {
    const plan = planDrain(await settledView(context, scope), scope);
    if (plan.advice.length === 0 || looks === LOOKS_MAX) return plan;
    await context.world.clock.sleep(LOOK_AGAIN_MS, context.signal);
  }
}
