/**
 * The procedures of `docs/operate/migration.md`, with three nodes of Apache Kafka. Clients must not
 * notice them, and all that the cluster stores must stay.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { LATEST_METADATA_VERSION } from '@odradek/machines/cluster';
import { eventually } from '@odradek/world/testing';
import type { NodeKind } from '../../harness/brokers/nodes.ts';
import { Work } from './coordinators.ts';
import { mustBeEqual } from './logs.ts';
import type { Scene } from './partitions.ts';
import { StoredState } from './stored-state.ts';

const FEATURES = 'kafka-features.sh --bootstrap-server BROKERS upgrade';

/** The short form: without Java's clients, and without the way back. */
export async function migrateStoredState(scene: Scene): Promise<void> {
  await using state = await StoredState.write(scene);
  await checkNodes(scene, [1]);
  await replaceAll(scene, 'odradek');
  await raiseLevels(scene);
  await state.check();
}

export function migrateAndReturn(scene: Scene): Promise<string> {
  const { cluster } = scene;
  return underLoad(scene, async (work, state) => {
    await checkNodes(scene, cluster.brokerIds);
    for (const kind of ['odradek', 'apache'] as const) {
      await replaceAll(scene, kind, work);
      await state.check();
    }
    if (cluster.release === undefined) return;
    await replaceAll(scene, 'odradek', work);
    await raiseLevels(scene);
  });
}

export function migrateToNewMachines(scene: Scene): Promise<string> {
  const { cluster, operator } = scene;
  const old = cluster.brokerIds;
  return underLoad(scene, async (work, state) => {
    await checkNodes(scene, [1]);
    await operator.runScript(`${FEATURES} --feature kraft.version=1`);
    for (const id of old.map((each) => each + 10)) {
      const { controllerPort } = await cluster.add({ id, kind: 'odradek' });
      await operator.brokers([id]);
      await operator.run(`cluster add-voter ${id} --at 127.0.0.1:${controllerPort}`);
    }
    await operator.run(`cluster drain --broker ${old.join()}`);
    await work.goesOn('the old brokers are empty');
    // With this, its idle client also learns of the new brokers, which it has no bootstrap address of.
    await state.check();
    for (const id of old) {
      await cluster.remove(id);
      await operator.run(`cluster remove-voter ${id}`);
      await operator.run(`cluster unregister ${id}`);
      await work.goesOn(`node ${id} is gone`);
    }
    if (cluster.release !== undefined) {
      // A stopped controller counts for some seconds more.
      await eventually(() => raiseLevels(scene));
      for (const id of old) await operator.run(`cluster unregister ${id}`);
    }
    const { brokers } = await operator.admin.describeCluster({ includeFenced: true });
    const { voters } = await operator.quorum();
    for (const nodes of [brokers, voters])
      assert.deepEqual(new Set(nodes.map(({ id }) => id)), new Set(cluster.brokerIds));
    // Older connections know only the APIs that the controller had when they were opened.
    await using client = new Client({ bootstrapServers: cluster.bootstrap });
    for (const id of old)
      await assert.rejects(client.admin().unregisterController(id), /CONTROLLER_ID_NOT_REGISTERED/);
  });
}

async function underLoad(
  scene: Scene,
  migrate: (work: Work, state: StoredState) => Promise<void>,
): Promise<string> {
  const { cluster, operator } = scene;
  await using state = await StoredState.write(scene);
  // Kafka 3.9 has the newer kinds of groups only as a preview.
  const protocols = cluster.release === '3.9' ? (['classic'] as const) : undefined;
  await using work = await Work.start(scene, 'migrated', protocols);
  await migrate(work, state);
  await work.goesOn('at the end');
  await state.check();
  const count = await work.verify();
  await operator.inSync([work.topic], cluster.brokerIds);
  const nodes = cluster.brokerIds.map((id) => cluster.node(id));
  await mustBeEqual(nodes, `${work.topic}-0`);
  return `${count} records, longest gap ${work.longestGapMs} ms`;
}

async function checkNodes({ cluster, operator }: Scene, ids: readonly number[]): Promise<void> {
  await operator.inSync(await operator.topics(), cluster.brokerIds);
  for (const id of ids)
    await operator.run(`migrate check ${join(cluster.node(id).folder, 'server.properties')}`);
}

/** One node after the other, the active controller last. Each has its replicas in sync before the next. */
async function replaceAll(
  { cluster, operator }: Scene,
  kind: NodeKind,
  work?: Work,
): Promise<void> {
  const { leaderId } = await operator.quorum();
  for (const id of [...cluster.brokerIds.filter((each) => each !== leaderId), leaderId]) {
    await cluster.replace(id, kind);
    await operator.brokers(cluster.brokerIds);
    await operator.inSync(await operator.topics(), cluster.brokerIds);
    await work?.goesOn(`node ${id} is ${kind}`);
  }
}

async function raiseLevels({ operator }: Scene): Promise<void> {
  await operator.runScript(`${FEATURES} --release-version 4.4`);
  await eventually(async () => {
    const { features } = await operator.admin.describeVersions();
    const { level } = features.find(({ name }) => name === 'metadata.version') ?? {};
    assert.equal(level, LATEST_METADATA_VERSION);
  });
}
