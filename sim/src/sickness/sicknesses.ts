/** Faults that stay: one node is alive and wrong, until its time is over. */
import type { Cluster } from '../cluster/cluster.ts';
import { CLIENT_PORT, CONTROLLER_PORT, type SimulatedNode } from '../cluster/node.ts';
import type { SimulatedRandom } from '../engine/random.ts';
import { USUAL } from '../network/fabric.ts';

export const SICKNESSES = [
  'cut link',
  'cut port',
  'cut clients',
  'lossy link',
  'slow link',
  'narrow link',
  'slow disk',
  'hanging disk',
  'hanging syncs',
  'starved processor',
  'no descriptors',
  'wrong clock',
  'jumping clock',
] as const;

export type Sickness = (typeof SICKNESSES)[number];

interface Affliction {
  readonly cluster: Cluster;
  readonly node: SimulatedNode;
  readonly random: SimulatedRandom;
  readonly forMs: number;
}

export interface Course {
  /** What the seed has chosen, for the message of a failure. */
  readonly detail: string;
  /** If only the link to this node is affected, nothing tells which of the two is sick. */
  readonly onlyPeer?: SimulatedNode | undefined;
  /** The cluster can do without what is broken, so it need not notice. */
  readonly isHarmless?: boolean;
}

const DESCRIPTORS_MAX = 200;
const HOUR_MS = 3_600_000;
const WRONG_CLOCKS_MS = [-2 * HOUR_MS, 2 * HOUR_MS, 192 * HOUR_MS, -8760 * HOUR_MS];

/** Begins at once, and ends by itself after `forMs`. */
export function afflict(sickness: Sickness, affliction: Affliction): Course {
  const { cluster, node, random, forMs } = affliction;
  const { drive, skew } = node.machine;
  const { scheduler, fabric } = cluster.simulation;
  const { offsetMs } = skew;
  const endMs = scheduler.nowMs + forMs;
  const leftMs = (): number => Math.max(0, endMs - scheduler.nowMs);
  scheduler.after(forMs, node.name, `${sickness} ends`, () => {
    fabric.healAll();
    drive.waitMs = undefined;
    skew.offsetMs = offsetMs;
    node.machine.descriptorsMax = Infinity;
  });
  switch (sickness) {
    case 'cut link':
    case 'lossy link':
    case 'slow link':
    case 'narrow link':
      return harmLinks(sickness, affliction);
    case 'cut port':
      return cutPort(affliction);
    case 'cut clients':
      return cutClients(affliction);
    case 'slow disk': {
      const ms = Math.round(random.between(150, 1000));
      drive.waitMs = () => random.between(ms, 1.5 * ms);
      return { detail: `${ms} ms for each write` };
    }
    case 'hanging disk':
      drive.waitMs = leftMs;
      return { detail: 'writes and syncs' };
    case 'hanging syncs':
      drive.waitMs = (call) => (call === 'sync' ? leftMs() : 0);
      return { detail: 'writes still reach the page cache' };
    case 'starved processor':
      return starve(affliction, leftMs);
    case 'no descriptors':
      return leakConnections(affliction);
    case 'wrong clock':
      skew.offsetMs = random.oneOf(WRONG_CLOCKS_MS) ?? 0;
      return { detail: `${skew.offsetMs / HOUR_MS} hours` };
    case 'jumping clock':
      repeat(affliction, leftMs, () => {
        skew.offsetMs = random.oneOf([offsetMs, ...WRONG_CLOCKS_MS]) ?? 0;
        return random.between(100, 3000);
      });
      return { detail: 'every few seconds' };
  }
}

/** One or both directions, to one other node, to all of them, or to the clients too. */
function harmLinks(sickness: Sickness, { cluster, node, random }: Affliction): Course {
  const { fabric } = cluster.simulation;
  const others = cluster.nodes.filter((other) => other !== node);
  const onlyPeer = random.chance(0.3) ? random.oneOf(others) : undefined;
  const hasClients = onlyPeer === undefined && random.chance(0.5);
  const hosts = hasClients
    ? fabric.hosts.filter((host) => host !== node.name)
    : (onlyPeer === undefined ? others : [onlyPeer]).map(({ name }) => name);
  const direction = random.oneOf(['to', 'from', 'to and from'] as const);
  const latencyMs = Math.round(random.oneOf([150, 400, 1500]) ?? 0);
  const harm =
    sickness === 'lossy link'
      ? { lossShare: random.oneOf([0.25, 0.35, 0.5]) ?? 0 }
      : sickness === 'narrow link'
        ? { packetBytesMax: 1400 }
        : { latencyMsMin: latencyMs, latencyMsMax: 1.3 * latencyMs };
  const apply = (from: string, to: string): void => {
    if (sickness === 'cut link') fabric.cut(from, to);
    else fabric.slow(from, to, { ...USUAL, ...harm });
  };
  for (const host of hosts) {
    if (direction !== 'from') apply(node.name, host);
    if (direction !== 'to') apply(host, node.name);
  }
  const how = sickness === 'cut link' ? '' : ` ${JSON.stringify(harm)}`;
  return { detail: `${direction} ${hasClients ? 'all machines' : hosts.join()}${how}`, onlyPeer };
}

/** A wrong rule of a firewall. Connections in the other direction work. */
function cutPort({ cluster, node, random }: Affliction): Course {
  const { fabric } = cluster.simulation;
  const port = random.oneOf([CLIENT_PORT, CONTROLLER_PORT]) ?? CLIENT_PORT;
  const isIncoming = random.chance(0.5);
  for (const { name } of cluster.nodes.filter((other) => other !== node)) {
    if (isIncoming) fabric.cutPort(name, node.name, port);
    else fabric.cutPort(node.name, name, port);
  }
  const detail = `${isIncoming ? 'incoming' : 'outgoing'} connections of nodes to ${port}`;
  // Only the active controller is connected to, and only the others connect.
  const isController = node.insides?.metadata.isActiveController === true;
  return { detail, isHarmless: port === CONTROLLER_PORT && (isIncoming || isController) };
}

function cutClients({ cluster, node, random }: Affliction): Course {
  const { fabric } = cluster.simulation;
  const isIncoming = random.chance(0.5);
  for (const { name } of cluster.clients) {
    if (isIncoming) fabric.cut(name, node.name);
    else fabric.cut(node.name, name);
  }
  return { detail: `${isIncoming ? 'from' : 'to'} all clients` };
}

/** A client opens connections and never closes them. */
function leakConnections({ cluster, node, forMs }: Affliction): Course {
  const { network, clock, process } = cluster.client('leak');
  const ignore = (): void => undefined;
  const leak = (): void => {
    const connecting = network.connect({ host: node.name, port: CLIENT_PORT });
    connecting.then(
      (each) => each.start({ onData: ignore, onDrain: ignore, onClose: ignore }),
      ignore,
    );
  };
  node.machine.descriptorsMax = DESCRIPTORS_MAX;
  for (let count = 0; count < DESCRIPTORS_MAX; count++) leak();
  for (let afterMs = 0; afterMs < forMs; afterMs += 200) clock.after(afterMs, leak);
  clock.after(forMs, () => process.die());
  return { detail: `a limit of ${DESCRIPTORS_MAX}` };
}

/** The system runs the process only for a moment now and then. */
function starve(affliction: Affliction, leftMs: () => number): Course {
  const { cluster, node, random } = affliction;
  const waitMs = random.oneOf([100, 300, 1000, 2500]) ?? 0;
  repeat(affliction, leftMs, () => {
    const pauseMs = random.between(waitMs, 1.5 * waitMs);
    node.machine.pause();
    cluster.simulation.scheduler.after(pauseMs, node.name, '', () => node.machine.resume());
    return pauseMs + random.between(2, 20);
  });
  return { detail: `waits of ${waitMs} ms` };
}

/** `step` returns the time until the next one. */
function repeat(affliction: Affliction, leftMs: () => number, step: () => number): void {
  if (leftMs() === 0) return;
  const { cluster, node } = affliction;
  cluster.simulation.scheduler.after(step(), node.name, '', () => repeat(affliction, leftMs, step));
}
