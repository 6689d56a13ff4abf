/**
 * Takes the pods beyond `replicas` out of the cluster: drains their brokers, removes their voters, and
 * unregisters them. The last running pod of the StatefulSet goes first, and also acts for those that are down.
 */

import type { Admin } from '@odradek/client';
import { DrainIncomplete } from '@odradek/operations/moves';
import { nodeWorld } from '@odradek/world/node';
import type { Context } from '../../process/context.ts';
import { CommandFailure } from '../../process/failure.ts';
import { unregisterControllerIfPossible } from '../../quorum/registration.ts';
import { clusterDrain } from '../cluster/drain.ts';
import { clusterRemoveVoter } from '../cluster/remove-voter.ts';
import { type Pod, podOfNode } from './cluster-spec.ts';
import { NODE_PROFILE } from './profile.ts';
import { messageOf, type Site } from './site.ts';
import { stateOf } from './status.ts';
import { CORDON_MARK, mayBeCordoned } from './volume.ts';

const CONNECTION = ['--profile', NODE_PROFILE];
const UNREGISTER_MS_MAX = 60_000;

/** The ids to unregister once this node has stopped. */
export interface Left {
  readonly brokers: readonly number[];
  readonly controllers: readonly number[];
}

export const nobody: Left = { brokers: [], controllers: [] };

/** Returns what it waits for, if it cannot leave yet. */
export async function leave(
  site: Site,
  admin: Admin,
  replicas: number,
  context: Context,
): Promise<string | Left> {
  const { spec, pod } = site;
  const { signal } = context;
  if (!mayBeCordoned()) nodeWorld().disk.replaceFile(CORDON_MARK, new Uint8Array());
  const beyond = (nodes: readonly { readonly id: number }[]): Pod[] =>
    nodes
      .map(({ id }) => podOfNode(spec, id))
      .filter(({ statefulSet, ordinal }) => statefulSet === pod.statefulSet && ordinal >= replicas);
  const brokers = beyond((await admin.describeCluster({ includeFenced: true, signal })).brokers);
  const voters = beyond((await admin.describeQuorum({ signal })).voters);
  const running = new Set<number>();
  for (const other of [...brokers, ...voters]) {
    if (other.name === pod.name || (await stateOf(other)) === undefined) continue;
    if (other.ordinal > pod.ordinal) return `${other.name} leaves first`;
    running.add(other.nodeId);
  }
  // All at once, so that nothing is copied from one that leaves to another.
  const ids = brokers.map(({ nodeId }) => nodeId);
  try {
    if (ids.length > 0) await clusterDrain.run(['--broker', ids.join(), ...CONNECTION], context);
  } catch (error) {
    // The pod drains again by itself, so the command's last advice does not apply.
    if (!(error instanceof DrainIncomplete)) throw error;
    throw new CommandFailure(error.message, error.causes.join(' '));
  }
  const gone = voters.filter(({ nodeId }) => !running.has(nodeId));
  // Its own voter last, since the quorum may need it to remove the others.
  for (const { nodeId } of gone.toSorted(
    (a, b) => Number(a.name === pod.name) - Number(b.name === pod.name),
  )) {
    await clusterRemoveVoter.run([String(nodeId), ...CONNECTION], context);
  }
  // Voters that are down were unregistered with their removal.
  return {
    brokers: ids.filter((id) => !running.has(id)),
    controllers: pod.isController ? [pod.nodeId] : [],
  };
}

export async function unregister(
  { report }: Site,
  admin: Admin,
  { brokers, controllers }: Left,
): Promise<void> {
  for (const id of brokers) {
    try {
      await admin.unregisterBroker(id, { timeoutMs: UNREGISTER_MS_MAX });
      report.info('unregistered a drained broker', { broker: id });
    } catch (error) {
      const advice = `run odradek cluster unregister ${id}`;
      report.warn('cannot unregister a drained broker', { error: messageOf(error), advice });
    }
  }
  for (const id of controllers) {
    try {
      if (await unregisterControllerIfPossible(admin, id, { timeoutMs: UNREGISTER_MS_MAX }))
        report.info('unregistered a former voter', { controller: id });
    } catch (error) {
      const advice = `run odradek cluster unregister ${id}`;
      report.warn('cannot unregister a former voter', { error: messageOf(error), advice });
    }
  }
}
