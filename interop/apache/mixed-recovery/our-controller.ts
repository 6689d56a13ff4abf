/** Recovery under a controller of this release. Broker 2 is of the other kind. */
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { batchSize } from '@odradek/wire/records';
import { MixedCluster } from '../mixed-cluster/cluster.ts';
import { type Check, type Other, Stage } from './stage.ts';

const CONTROLLER = 100;
const HIGH_EPOCH = 50;
const LEADER_EPOCH_AT = 12;

export async function underOurController(other: Other, check: Check): Promise<void> {
  await using cluster = await MixedCluster.start({
    releaseVersion: other.releaseVersion,
    members: [
      { id: CONTROLLER, kind: 'odradek', roles: 'controller' },
      { id: 2, ...other, roles: 'broker' },
      ...[1, 3, 4].map((id) => ({ id, kind: 'odradek', roles: 'broker' }) as const),
    ],
  });
  await using stage = new Stage(cluster);
  await allCrash(cluster, stage, check);
  await otherLosesItsDisk(cluster, stage, check);
  await check(
    'it starts on a directory with records set aside and a committed offset',
    async () => {
      await stage.recovered('cut', 1);
      const { dataDirectory } = cluster.node(3);
      assert.match(readdirSync(dataDirectory).join(), /cut-0\.cut\w+-stray/);
      await cluster.node(3).stop();
      assert.ok(existsSync(join(dataDirectory, '__cluster_metadata-0/committed-offset')));
      await cluster.start(3, other.kind, other.scripts);
      await stage.write('cut');
      await stage.replicated('cut');
    },
  );
}

async function allCrash(cluster: MixedCluster, stage: Stage, check: Check): Promise<void> {
  await stage.create({
    ours: [1, 3],
    'ours-new-disk': [1, 3, 4],
    'other-last': [1, 2],
    'our-last': [1, 2, 3],
    'new-disk': [2, 4],
    epoch: [2, 3],
  });
  await stage.crashInTurn([1, 2, 3, 4]);
  stage.emptyDisk(4);
  appendInHighEpoch(join(cluster.node(3).dataDirectory, 'epoch-0'));
  await stage.start([2]);
  await stage.start([3, 4]);
  await check('it follows and leads after a whole partition record raised the epoch', async () => {
    await stage.operator.led('epoch', { id: 3 });
    await stage.replicated('epoch');
    await stage.operator.moveLeaders(['epoch'], 2);
    await stage.write('epoch');
    await stage.replicated('epoch');
    const [partition] = await stage.operator.partitions('epoch');
    assert.ok(partition !== undefined && partition.leaderEpoch > HIGH_EPOCH);
  });
  await check('our controller waits for all brokers', async () => {
    for (const topic of ['ours', 'other-last', 'our-last']) await stage.hasNoLeader(topic);
  });
  await stage.start([1]);
  await check('among our replicas the most complete log leads', () => stage.recovered('ours', 3));
  await check('among our replicas, a last leader on a new disk needs cluster recover', () =>
    needsOperator(stage, 'ours-new-disk', 3),
  );
  await check('a last leader without reports is elected, with a warning', async () => {
    await stage.recovered('other-last', 2);
    await stage.logged(CONTROLLER, /without comparing all logs.*other-last/);
  });
  await check('otherwise the most complete reported log is, with a warning', async () => {
    await stage.recovered('our-last', 3);
    await stage.logged(CONTROLLER, /without comparing all logs.*our-last/);
  });
  await check('our last leader on a new disk needs cluster recover', () =>
    needsOperator(stage, 'new-disk', 2),
  );
}

async function otherLosesItsDisk(cluster: MixedCluster, stage: Stage, check: Check): Promise<void> {
  await stage.create({ 'other-new-disk': [1, 2], cut: [1, 3] });
  await stage.crashInTurn([1, 2, 3]);
  stage.emptyDisk(2);
  await stage.start([1, 2]);
  await stage.operator.recover('cut');
  await cluster.node(3).start();
  await check('its last leader on a new disk needs cluster recover', () =>
    needsOperator(stage, 'other-new-disk', 1),
  );
}

async function needsOperator(stage: Stage, topic: string, survivor: number): Promise<void> {
  await stage.hasNoLeader(topic);
  await stage.operator.recover(topic);
  await stage.recovered(topic, survivor);
}

/** Makes a log newer than the metadata, as after a restore. No checksum covers offset and epoch. */
function appendInHighEpoch(folder: string): void {
  const file = join(folder, `${'0'.repeat(20)}.log`);
  const log = readFileSync(file);
  // All batches have the same single record.
  const batch = log.subarray(0, batchSize(log, 0));
  const offset = log.length / batch.length;
  batch.writeBigInt64BE(BigInt(offset));
  batch.writeInt32BE(HIGH_EPOCH, LEADER_EPOCH_AT);
  appendFileSync(file, batch);
  // Without this file, the epoch would count as damage.
  const checkpoint = `0\n3\n0 0\n1 1\n${HIGH_EPOCH} ${offset}\n`;
  writeFileSync(join(folder, 'leader-epoch-checkpoint'), checkpoint);
}
