/** Empties one log directory into the others of its broker. */

import type { Admin } from '@odradek/client/any-world';
import { type DirectoryMove, planDirectoryDrain } from '@odradek/machines/balance';
import { some } from '@odradek/world/text';
import type { ClusterContext } from '../context/context.ts';
import { OperationError } from '../context/errors.ts';
import { keyOf } from '../partition-key.ts';
import { moveBetweenDirectories } from './directories.ts';
import { DrainIncomplete } from './drain-brokers.ts';
import { describePlacement } from './placement.ts';
import { ROOM_ADVICE } from './room.ts';
import type { MoveOptions } from './throttle.ts';

export interface LogDirectory {
  readonly broker: number;
  readonly path: string;
}

export interface DirectoryDrainPlan {
  readonly moves: readonly DirectoryMove[];
  /** About the replicas that the moves leave behind. */
  readonly advice: readonly string[];
  /** The partitions that are there now. */
  readonly partitions: readonly string[];
}

/** Cordons the directory, and moves its replicas. The metadata log does not move. */
export async function drainDirectory(
  context: ClusterContext,
  directory: LogDirectory,
  options: MoveOptions = {},
): Promise<{ readonly hasMetadataLog: boolean }> {
  const { broker, path } = directory;
  await previewDirectoryDrain(context, directory);
  await cordonDirectory(context.admin, broker, path, true);
  // Until the cordon, the directory may have got replicas.
  const { moves } = await previewDirectoryDrain(context, directory);
  if (moves.length > 0) context.onEvent({ type: 'directory-moves-planned', moves });
  await moveBetweenDirectories(context, moves, options);
  const { partitions, advice } = await previewDirectoryDrain(context, directory);
  if (partitions.length > 0)
    throw new DrainIncomplete(`${path} of broker ${broker} still has ${some(partitions)}`, advice);
  return { hasMetadataLog: (await metadataDirectoryOf(context, broker)) === path };
}

/** What `drainDirectory` would do now. */
export async function previewDirectoryDrain(
  { admin, signal }: ClusterContext,
  { broker, path }: LogDirectory,
): Promise<DirectoryDrainPlan> {
  const view = await describePlacement(admin, { leaving: new Set(), signal });
  const { directories = [] } = view.brokers.find(({ id }) => id === broker) ?? {};
  if (directories.length === 0)
    throw new OperationError('not-found', `broker ${broker} is not running`);
  const drained = directories.find((each) => each.path === path);
  if (drained === undefined) {
    const paths = directories.map((each) => each.path).join(', ');
    throw new OperationError(
      'not-found',
      `broker ${broker} has no log directory ${path}`,
      `It has ${paths}.`,
    );
  }
  if (directories.every((each) => each === drained || each.isCordoned)) {
    throw new OperationError(
      'moves.no-destination',
      `no other log directory of broker ${broker} takes replicas`,
      'Add one, or drain the whole broker by leaving out --directory.',
    );
  }
  const { moves, obstacles } = planDirectoryDrain(view, broker, path);
  const advice = obstacles.map((obstacle) => `${obstacle}. ${ROOM_ADVICE}`);
  return { moves, advice, partitions: drained.replicas.map(keyOf) };
}

/** A cordoned directory gets no new replicas. */
export async function cordonDirectory(
  admin: Admin,
  broker: number,
  path: string,
  isCordoned: boolean,
): Promise<void> {
  const operation = isCordoned ? 'append' : 'subtract';
  const changes = [{ name: 'cordoned.log.dirs', operation, value: path }] as const;
  await admin.alterConfigs([{ type: 'broker', name: String(broker), changes }]);
}

async function metadataDirectoryOf({ admin, signal }: ClusterContext, broker: number) {
  const keys = ['metadata.log.dir', 'log.dirs', 'log.dir'];
  const [described] = await admin.describeConfigs([{ type: 'broker', name: String(broker) }], {
    keys,
    signal,
  });
  const values = keys.map((key) => described?.entries.find(({ name }) => name === key)?.value);
  return values.find(Boolean)?.split(',')[0]?.trim();
}
