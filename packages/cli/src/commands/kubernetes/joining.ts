/**
 * Makes a started node a full member of its cluster. Only then is its pod ready, so that a rolling update
 * and a disruption budget wait for it. It stays ready: a pod that lags later is caught by `safe-stop.ts`.
 */

import { rmSync } from 'node:fs';
import type { Admin } from '@odradek/client';
import { cordon, untilMetadataIsCurrent } from '@odradek/operations/moves';
import { nodeWorld } from '@odradek/world/node';
import { some } from '@odradek/world/text';
import { withClient } from '../../connecting/client.ts';
import { replicasOf } from '../../maintenance/stop-verdict.ts';
import { changeVoters } from '../../quorum/voter-change.ts';
import { ports } from './cluster-spec.ts';
import { NODE_PROFILE } from './profile.ts';
import { passwordOf, users } from './security.ts';
import { type Attempt, type Site, waitUntil } from './site.ts';
import { CORDON_MARK, mayBeCordoned } from './volume.ts';

const VOTER_CHANGE_MS = 10_000;

export async function join(site: Site, signal: AbortSignal): Promise<void> {
  const { spec, pod, api } = site;
  const wait = (attempt: Attempt): Promise<void> =>
    waitUntil(site, { what: 'is not ready yet', event: 'NotReady', signal }, attempt);
  // Without these permissions, the pod would take every stop for an uninstallation.
  await wait(async () => {
    await Promise.all([api.get('statefulsets', pod.statefulSet), api.get('pods', pod.name)]);
    return undefined;
  });
  await withClient({ profile: NODE_PROFILE }, async (client) => {
    const admin = client.admin();
    if (pod.isController) await wait(() => becomeVoter(site, admin, signal));
    if (!pod.isBroker) return;
    if (spec.hasAuth) await wait(() => setAdminPassword(admin, signal));
    if (mayBeCordoned()) await wait(() => undoCordon(site, admin));
    await wait(() => laggingReplicas(site, admin, signal));
  });
  site.state.notReady = undefined;
  site.report.info('the pod is ready');
}

/** Not by `controller.quorum.auto.join.enable`, with which a voter could not leave while it runs. */
async function becomeVoter(
  { pod, state, report }: Site,
  admin: Admin,
  signal: AbortSignal,
): Promise<undefined> {
  const { nodeId: id, host } = pod;
  const { directoryId = '' } = state;
  const how = { timeoutMs: VOTER_CHANGE_MS, signal };
  const voter = (await admin.describeQuorum({ signal })).voters.find((each) => each.id === id);
  if (voter?.directoryId === directoryId) return;
  if (voter !== undefined) {
    report.warn('removing the voter that was on the former volume', {
      directory: voter.directoryId,
    });
    await changeVoters(admin, { type: 'remove', voter }, how);
  }
  const listeners = [{ name: 'CONTROLLER', host, port: ports.controller }];
  await changeVoters(admin, { type: 'add', voter: { id, directoryId, listeners } }, how);
}

async function setAdminPassword(admin: Admin, signal: AbortSignal): Promise<undefined> {
  const { name, mechanism } = users.admin;
  await admin.alterScramUsers([{ name, mechanism, password: passwordOf('admin') }], { signal });
}

async function undoCordon({ pod }: Site, admin: Admin): Promise<undefined> {
  await cordon(admin, [pod.nodeId], false);
  rmSync(CORDON_MARK);
}

/** Partitions without a leader wait for other pods, so a cold start must not wait for them. */
async function laggingReplicas(
  { pod: { nodeId } }: Site,
  admin: Admin,
  signal: AbortSignal,
): Promise<string | undefined> {
  await untilMetadataIsCurrent({ admin, world: nodeWorld(), signal });
  const lagging = (await replicasOf(admin, nodeId, signal)).filter(
    ({ leader, inSyncReplicas }) => leader >= 0 && !inSyncReplicas.includes(nodeId),
  );
  if (lagging.length === 0) return undefined;
  return `its replicas are not in sync: ${some(lagging.map(({ name }) => name))}`;
}
