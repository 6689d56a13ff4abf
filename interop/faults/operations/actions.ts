/**
 * What operators and their disks do to a cluster. Each action begins on a healthy cluster and
 * damages at most one node, so an intact copy always remains.
 */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@odradek/world/testing';
import type { Scene } from '../../apache/mixed-cluster/partitions.ts';
import { PARTITIONS, TOPIC } from './load.ts';

interface Site extends Scene {
  readonly random: () => number;
  /** The number of the action, from 1. */
  readonly number: number;
  readonly say: (what: string) => void;
}

type Action = (site: Site) => Promise<void>;

export const VOTERS: readonly number[] = [1, 2, 3];
const START_DELAY_MS_MAX = 1000;

/** One action of each kind in a random order. Of the two changes of size, the first one grows. */
export function roundOfActions(random: () => number): Action[] {
  return [emptyDisk, oldDisk, flipBit, loseSegment, restartAll, resize, resize]
    .map((action) => ({ action, order: random() }))
    .sort((a, b) => a.order - b.order)
    .map(({ action }) => action);
}

/** Copies the disk of a running node at one instant, like a snapshot of its volume. */
export function backUp({ cluster }: Scene, id: number): void {
  const node = cluster.node(id);
  const backup = join(node.folder, 'backup');
  rmSync(backup, { recursive: true, force: true });
  node.freeze();
  try {
    cpSync(node.dataDirectory, backup, { recursive: true });
  } finally {
    node.thaw();
  }
}

async function emptyDisk(site: Site): Promise<void> {
  const id = pick(site, site.cluster.brokerIds);
  site.say(`node ${id} gets an empty disk after ${await stop(site, id)}`);
  rmSync(site.cluster.node(id).dataDirectory, { recursive: true });
  await site.cluster.start(id, 'odradek');
}

async function oldDisk(site: Site): Promise<void> {
  const id = pick(site, VOTERS);
  const node = site.cluster.node(id);
  site.say(`node ${id} gets an old copy of its disk after ${await stop(site, id)}`);
  const [backup, current] = [join(node.folder, 'backup'), join(node.folder, 'current')];
  // The replaced disk is the old copy of the next time.
  renameSync(node.dataDirectory, current);
  renameSync(backup, node.dataDirectory);
  renameSync(current, backup);
  await node.start();
}

async function flipBit(site: Site): Promise<void> {
  const { id, folder, segment } = await pickSegment(site);
  const when = pick(site, [true, false]) ? `after ${await stop(site, id)}` : 'while it runs';
  const file = join(folder, `${segment}.log`);
  const bytes = readFileSync(file);
  const position = Math.floor(site.random() * bytes.length);
  const bit = Math.floor(site.random() * 8);
  site.say(
    `node ${id} has bit ${bit} of byte ${position} flipped in ${basename(folder)}/${segment} ${when}`,
  );
  bytes.writeUInt8(bytes.readUInt8(position) ^ (1 << bit), position);
  writeFileSync(file, bytes, { flag: 'r+' });
  if (!site.cluster.node(id).isRunning) await site.cluster.node(id).start();
}

async function loseSegment(site: Site): Promise<void> {
  const { id, folder, segment } = await pickSegment(site);
  site.say(`node ${id} loses ${basename(folder)}/${segment} after ${await stop(site, id)}`);
  for (const name of readdirSync(folder)) if (name.startsWith(segment)) rmSync(join(folder, name));
  await site.cluster.node(id).start();
}

async function restartAll(site: Site): Promise<void> {
  const { cluster, random } = site;
  const signals = await Promise.all(cluster.brokerIds.map((id) => stop(site, id)));
  const delaysMs = cluster.brokerIds.map(() => Math.floor(random() * START_DELAY_MS_MAX));
  site.say(`all nodes get ${signals.join()}, and start after ${delaysMs.join()} ms`);
  await Promise.all(
    cluster.brokerIds.map((id, index) =>
      delay(delaysMs[index]).then(() => cluster.node(id).start()),
    ),
  );
}

function resize(site: Site): Promise<void> {
  const added = site.cluster.brokerIds.find((id) => !VOTERS.includes(id));
  return added === undefined ? grow(site) : shrink(site, added);
}

async function grow(site: Site): Promise<void> {
  const { cluster, operator } = site;
  const id = VOTERS.length + site.number;
  site.say(`broker ${id} joins, and takes a replica of each partition`);
  await cluster.add({ id, kind: 'odradek', roles: 'broker' });
  await operator.brokers([id]);
  for (const topic of (await operator.topics()).toSorted()) {
    const partitions = await operator.partitions(topic);
    await operator.reassign(
      topic,
      partitions.map(({ replicas }) => replicas.with(pick(site, [0, 1, 2]), id)),
    );
  }
}

async function shrink({ cluster, operator, say }: Site, id: number): Promise<void> {
  say(`broker ${id} is drained and removed`);
  await operator.run(`cluster drain --broker ${id}`);
  await cluster.remove(id);
  await operator.run(`kafka cluster unregister --id ${id}`);
}

/** Any segment of any replica, except the one that is being written. */
async function pickSegment(site: Site): Promise<{ id: number; folder: string; segment: string }> {
  const index = Math.floor(site.random() * PARTITIONS);
  const id = pick(
    site,
    (await site.operator.partitions(TOPIC))[index]?.replicas.toSorted((a, b) => a - b) ?? [],
  );
  const folder = join(site.cluster.node(id).dataDirectory, `${TOPIC}-${index}`);
  const closed = await eventually(() => {
    const names = readdirSync(folder).filter((name) => name.endsWith('.log'));
    assert.ok(names.length > 1, `${folder} has only one segment`);
    return names.sort().slice(0, -1);
  });
  return { id, folder, segment: basename(pick(site, closed), '.log') };
}

async function stop(site: Site, id: number): Promise<string> {
  const signal = pick(site, ['SIGTERM', 'SIGKILL']);
  const node = site.cluster.node(id);
  await (signal === 'SIGTERM' ? node.stop() : node.kill9());
  return signal;
}

function pick<Item>({ random }: Site, items: readonly Item[]): Item {
  const item = items[Math.floor(random() * items.length)];
  assert.ok(item !== undefined, 'there is nothing to choose from');
  return item;
}
