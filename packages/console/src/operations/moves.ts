/** Moving partitions between brokers. */

import type { Admin } from '@odradek/client';
import { planBalance } from '@odradek/machines/balance';
import { keyOf } from '@odradek/monitoring/lag';
import type { ClusterContext } from '@odradek/operations/context';
import { cordon } from '@odradek/operations/moves';
import { HttpError } from '@odradek/rest';
import { nodeWorld } from '@odradek/world/node';
import * as z from 'zod/mini';
import { briefly, ifUnavailable, sumOf } from '../figures/partial.ts';
import { BALANCE_MOVES_MAX, planFor } from '../moves/plans.ts';
import { demandSameTopic, topicId } from '../sessions/same-topic.ts';
import { clientOptionsOf } from '../sessions/session.ts';
import { connectedTexts } from './advice.ts';
import { change, demandAlter, index, name, query } from './operation.ts';
import { pageOf, paging } from './paging.ts';

type Ongoing = Awaited<ReturnType<Admin['listReassignments']>>;

const goal = z.union([
  z.object({ type: z.literal('balance') }),
  z.object({ type: z.literal('drain'), broker: index }),
  z.object({
    type: z.literal('partition'),
    topic: name,
    topicId,
    partition: index,
    replicas: z.array(index),
  }),
]);

export const moveOperations = {
  balance: query({}, async (_, { placement }) => {
    const view = await placement.get();
    const { moves, obstacles } = planBalance(view, { movesMax: BALANCE_MOVES_MAX });
    return {
      ageMs: placement.ageMs,
      moves,
      obstacles,
      movingCount: view.partitions.filter(({ isMoving }) => isMoving).length,
    };
  }),

  previewMoves: query({ goal }, async ({ goal }, { slowAdmin, signal, options }) => {
    const { moves, refusals } = await planFor(contextOf(slowAdmin, signal), goal);
    const bytes = sumOf(moves, (move) => (move.type === 'replica' ? move.bytes : 0)) ?? 0;
    return { moveCount: moves.length, bytes, refusals: connectedTexts(refusals, options) };
  }),

  startMoves: change(
    { goal, bytesPerSecond: z.optional(z.int().check(z.minimum(1))) },
    async ({ goal, bytesPerSecond }, { admin, slowAdmin, signal, mover, options, user }) => {
      await demandAlter(admin, 'Moving partitions');
      const { moves, refusals } = await planFor(contextOf(slowAdmin, signal), goal);
      if (goal.type === 'partition') await demandSameTopic(admin, goal.topic, goal.topicId);
      if (refusals.length > 0)
        throw new HttpError(409, connectedTexts(refusals, options).join('\n'));
      mover.start(clientOptionsOf(options, user?.sasl), { goal, moves, bytesPerSecond });
    },
  ),

  stopMoves: change({}, async (_, { admin, mover }) => {
    // The job acts as the user who began it, so the cluster cannot check this one.
    await demandAlter(admin, 'Stopping moves');
    await mover.stop();
  }),

  allowReplicas: change({ broker: index }, ({ broker }, { admin }) =>
    cordon(admin, [broker], false),
  ),

  /** Also those that the controller or the command line began. */
  moves: query(paging, async (input, { admin, slowAdmin, mover, options }) => {
    // A user who may list them sees the names of all moving partitions, and so may see the job.
    const ongoing = await slowAdmin.listReassignments(briefly);
    const { progress } = mover;
    const job = progress && { ...progress, notes: connectedTexts(progress.notes, options) };
    return { job, ...pageOf(await withProgress(admin, ongoing), input, keyOf) };
  }),
};

/** Planning has no events. */
function contextOf(admin: Admin, signal: AbortSignal): ClusterContext {
  return { admin, world: nodeWorld(), signal, onEvent: () => undefined };
}

async function withProgress(admin: Admin, partitions: Ongoing) {
  const brokers = new Set(partitions.flatMap(({ replicas }) => replicas));
  const answers = await Promise.all(
    Array.from(brokers, (id) =>
      admin.describeLogDirectories([id], { partitions, ...briefly }).catch(ifUnavailable),
    ),
  );
  const sizes = new Map(
    answers
      .flatMap((answer) => answer ?? [])
      .flatMap(({ broker, replicas }) =>
        replicas.map((each) => [`${broker}/${keyOf(each)}`, each.size]),
      ),
  );
  return partitions.map((each) => {
    const sizesOn = (ids: readonly number[]) =>
      ids.map((id) => sizes.get(`${id}/${keyOf(each)}`) ?? 0);
    const before = each.replicas.filter((id) => !each.addingReplicas.includes(id));
    const bytes = Math.max(0, ...sizesOn(before));
    return {
      name: keyOf(each),
      topic: each.topic,
      partition: each.partition,
      before,
      after: each.replicas.filter((id) => !each.removingReplicas.includes(id)),
      bytes,
      share: bytes === 0 ? undefined : Math.min(bytes, ...sizesOn(each.addingReplicas)) / bytes,
    };
  });
}
