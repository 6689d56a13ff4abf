/**
 * Prepares the volume of a pod. An empty one is either of a new cluster or a replacement, and only the
 * other pods can tell. So the first controller founds a cluster only if all pods are running and empty;
 * every other empty pod joins the cluster of any pod that has one.
 */
import { existsSync } from 'node:fs';
import { partitionsIn, runStorageTool } from '@odradek/broker';
import { nodeWorld } from '@odradek/world/node';
import { parseProperties } from '@odradek/world/text';
import { CommandFailure } from '../../process/failure.ts';
import { readTextIfThere } from '../../process/read-text.ts';
import { newClusterId } from '../../starting/cluster-id.ts';
import { brokerPod, controllerPod, ordinals, type Pod } from './cluster-spec.ts';
import { DATA_DIRECTORY, rolesOf, VOLUME } from './node-settings.ts';
import { propertiesText, writePrivate } from './profile.ts';
import type { Settings } from './security.ts';
import { type Site, waitUntil } from './site.ts';
import { stateOf } from './status.ts';

/** Exists while the broker may be cordoned by a drain that the pods began. */
export const CORDON_MARK: string = `${VOLUME}/may-be-cordoned`;
const ROLES_FILE = `${VOLUME}/roles`;
const SETTINGS_FILE = '/tmp/odradek/server.properties';

/** Tells the other pods what the volume holds. */
export function readVolume({ pod, state }: Site): void {
  const text = readTextIfThere(`${DATA_DIRECTORY}/meta.properties`);
  if (text === undefined) {
    if (partitionsIn(nodeWorld().disk, [DATA_DIRECTORY]) > 0) {
      throw new CommandFailure(
        `${DATA_DIRECTORY} has partitions, but no meta.properties`,
        'Restore the volume. Or delete its claim and the pod, and the other replicas fill a new one.',
      );
    }
    state.phase = 'empty';
    return;
  }
  const roles = readTextIfThere(ROLES_FILE);
  if (roles !== undefined && roles !== rolesOf(pod)) {
    throw new CommandFailure(
      `the volume is of a node with the roles ${roles}, and ${pod.name} has ${rolesOf(pod)}`,
      'A cluster cannot change between combined and separate controllers: set controllers.replicas back.',
    );
  }
  const meta = parseProperties(text);
  state.clusterId = meta.get('cluster.id') ?? '';
  state.directoryId = meta.get('directory.id') ?? '';
  state.phase = 'starting';
}

/** Formats the volume if it is empty. */
export async function prepareVolume(
  site: Site,
  settings: Settings,
  signal: AbortSignal,
): Promise<void> {
  const { pod, state, report } = site;
  writePrivate(SETTINGS_FILE, propertiesText(settings));
  if (state.phase !== 'empty') return;
  const known = await findCluster(site, signal);
  const clusterId = known ?? newClusterId();
  report.info(
    known === undefined
      ? 'founding a cluster, because the volumes of all pods are empty'
      : 'the volume is empty; joining the cluster of the other pods',
    { clusterId },
  );
  const world = nodeWorld({ report: { level: 'error' } });
  // A cordon belongs to the broker id, and may be from a pod whose volume was deleted.
  if (known !== undefined) world.disk.replaceFile(CORDON_MARK, new Uint8Array());
  world.disk.replaceFile(ROLES_FILE, Buffer.from(rolesOf(pod)));
  const quorum = known === undefined ? '--standalone' : '--no-initial-controllers';
  const args = [
    'format',
    '-t',
    clusterId,
    '-c',
    SETTINGS_FILE,
    ...(pod.isController ? [quorum] : []),
  ];
  const errors: string[] = [];
  const output = { print: () => undefined, printError: (line: string) => errors.push(line) };
  if (runStorageTool(world, args, output) !== 0) throw new CommandFailure(errors.join('\n'));
  readVolume(site);
}

export function mayBeCordoned(): boolean {
  return existsSync(CORDON_MARK);
}

/** Undefined if this pod is to found the cluster. */
async function findCluster(site: Site, signal: AbortSignal): Promise<string | undefined> {
  const founder = controllerPod(site.spec, 0);
  let clusterId: string | undefined;
  await waitUntil(site, { what: 'cannot start yet', event: 'NoCluster', signal }, async () => {
    const others = (await allPods(site)).filter(({ name }) => name !== site.pod.name);
    const states = await Promise.all(others.map(stateOf));
    const ids = new Set(states.flatMap((state) => state?.clusterId ?? []));
    if (ids.size > 1)
      return `the volumes of the other pods are of different clusters: ${[...ids].join(', ')}`;
    [clusterId] = ids;
    if (clusterId !== undefined) return undefined;
    if (site.pod.name !== founder.name) {
      return `its volume is empty, and no pod with a cluster responds; ${founder.name} founds a new one when all pods run`;
    }
    const absent = others.filter((_, index) => states[index]?.phase !== 'empty');
    if (absent.length === 0) return undefined;
    const names = absent.map(({ name }) => name).join(', ');
    return `its volume is empty, and these pods may have the data of a cluster but do not respond: ${names}`;
  });
  return clusterId;
}

async function allPods({ spec, api }: Site): Promise<Pod[]> {
  const sets = spec.hasSeparateControllers ? [controllerPod, brokerPod] : [brokerPod];
  const pods: Pod[] = [];
  for (const podAt of sets) {
    const { replicas } = (await api.get('statefulsets', podAt(spec, 0).statefulSet)).spec;
    pods.push(...ordinals(replicas).map((ordinal) => podAt(spec, ordinal)));
  }
  return pods;
}
