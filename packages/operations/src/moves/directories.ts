/** Moves replicas between the log directories of their brokers, and waits until they have arrived. Spec: KIP-113. */

import type { DirectoryMove } from '@odradek/machines/balance';
import { some } from '@odradek/world/text';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { keyOf } from '../partition-key.ts';
import { MOVES_AT_ONCE } from './room.ts';
import { type MoveOptions, throttleDirectories } from './throttle.ts';

const LOOK_MS = 100;

/** After an abort, the replicas that have begun go on moving, without a throttle. */
export async function moveBetweenDirectories(
  context: ClusterContext,
  moves: readonly DirectoryMove[],
  options: MoveOptions = {},
): Promise<void> {
  if (moves.length === 0) return;
  const report = (count: number): void =>
    context.onEvent({ type: 'moved', between: 'directories', count, total: moves.length });
  report(0);
  const release = await throttleDirectories(context, moves, options);
  try {
    for (let done = 0; done < moves.length; done += MOVES_AT_ONCE) {
      const batch = moves.slice(done, done + MOVES_AT_ONCE);
      await moveAll(context, batch);
      report(done + batch.length);
    }
  } finally {
    await release();
  }
}

async function moveAll(
  { admin, world, signal }: ClusterContext,
  batch: readonly DirectoryMove[],
): Promise<void> {
  const replicas = batch.map((move) => ({ ...move, directory: move.to }));
  await admin.alterReplicaLogDirectories(replicas, { signal });
  for (;;) {
    const places = await admin.describeReplicaLogDirectories(replicas, { signal });
    if (places.some(({ future }) => future !== undefined)) {
      await world.clock.sleep(LOOK_MS, signal);
      continue;
    }
    // One that is nowhere was deleted or reassigned meanwhile.
    const stayed = batch.filter(({ from }, index) => places[index]?.current?.path === from);
    if (stayed.length === 0) return;
    const names = stayed.map((move) => `${keyOf(move)} on broker ${move.broker}`);
    throw new OperationError(
      'moves.given-up',
      `moves between log directories were given up: ${some(names)}`,
      "The broker's log says why. No further moves were started.",
    );
  }
}
