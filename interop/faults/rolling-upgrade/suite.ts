/**
 * The suite "rolling-upgrade": the section "Upgrade" of `docs/operate/backup-and-upgrade.md`. Three nodes
 * of the last release are replaced one by one under load, and then go back.
 */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { until } from '@odradek/world/testing';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { scripts } from '../../harness/brokers/nodes.ts';
import { olderRelease } from '../../harness/programs/older-release.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { ASSIGNMENTS, startCheckedLoad, TOPIC } from '../checked-load.ts';

const LAST_RELEASE = 'e9fffa2b';
/** About a thousand records a second for each node. */
const EVERY_MS = 3;
/** How long each mixture of releases serves the load. */
const MIXED_MS = 2000;

export const rollingUpgrade: Suite = {
  name: 'rolling-upgrade',
  proves: 'three nodes of the last release are upgraded under load, and go back, without a loss',
  inputs: ['packages/broker', 'interop/peers'],
  // The release needs the Git history, which not every checkout has.
  ciParts: [],
  run: runRollingUpgrade,
};

async function runRollingUpgrade(score: Score): Promise<void> {
  const released = await olderRelease(LAST_RELEASE);
  if (!released.ok) return score.skip(`the release ${LAST_RELEASE}`, released.missing);
  await using nodes = await startCluster({ kind: 'odradek', scripts: released.value });
  const load = await startCheckedLoad(score, nodes, EVERY_MS);
  await score.check('the nodes are upgraded', () => roll(nodes, scripts));
  await score.check('the nodes go back', () => roll(nodes, released.value));
  await load.check();
}

async function roll(nodes: NodeCluster, release: string): Promise<void> {
  const active = nodes.node(await nodes.activeController());
  for (const node of [...nodes.nodes.filter((each) => each !== active), active]) {
    assert.equal(await node.stop(), 0, node.logTail());
    node.scripts = release;
    await node.start();
    await until('all replicas are in sync', () => areInSync(nodes));
    await delay(MIXED_MS);
  }
}

async function areInSync(nodes: NodeCluster): Promise<boolean> {
  const placed = await Promise.all(ASSIGNMENTS.map((_, index) => nodes.partition(TOPIC, index)));
  return placed.every(({ replicas, inSync }) => inSync.length === replicas.length);
}
