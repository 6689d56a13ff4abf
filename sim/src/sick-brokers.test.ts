/** What the cluster does not do for a sick broker. The workload `sick-node` checks what it does. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import { createTopic } from './requests/questions.ts';
import { afflict, type Sickness } from './sickness/sicknesses.ts';
import { ALL, type Stage, scenario } from './stage.ts';

function sicken({ cluster }: Stage, id: number, sickness: Sickness): void {
  const { random } = cluster.simulation;
  afflict(sickness, { cluster, node: cluster.node(id), random, forMs: 300_000 });
}

/** All packets between this broker and the others take 200 ms. */
function slowDown({ cluster }: Stage, id: number): void {
  const speed = { latencyMsMin: 200, latencyMsMax: 200, bytesPerMs: 125_000 };
  for (const other of ALL.filter((each) => each !== id))
    cluster.simulation.fabric.slow(cluster.node(id).name, cluster.node(other).name, speed);
}

function untilState({ site }: Stage, topic: string, leader: number, isr: number[]): Promise<void> {
  return site.until(`${topic} has the leader ${leader} and [${isr.join()}] in sync`, () => {
    const state = site.stateOf({ topic, partition: 0 });
    const isSo =
      state?.leader === leader && state.isr.toSorted((a, b) => a - b).join() === isr.join();
    return isSo ? undefined : JSON.stringify(state);
  });
}

scenario('a sick broker stays wherever it is needed', 1, async (stage) => {
  const configs = { 'min.insync.replicas': '2' };
  for (const [name, replicas] of Object.entries({ t: [1, 2, 3], pair: [1, 2], single: [1] }))
    await createTopic(stage.site.connect(), { name, partitionCount: 1, replicas, configs });
  await stage.site.sleep(2000);
  slowDown(stage, 1);
  await untilState(stage, 't', 2, [2, 3]);
  await untilState(stage, 'pair', 2, [1, 2]);
  await untilState(stage, 'single', 1, [1]);

  await stage.stop([3], 'kill');
  await untilState(stage, 't', 2, [1, 2]);
  await stage.write();
  await stage.start([3]);
  await untilState(stage, 't', 2, [2, 3]);
});

scenario(
  'a broker with a wrong clock stays in sync, and does not get its partitions back',
  1,
  async (stage) => {
    await stage.create('t', [1, 2, 3]);
    await stage.site.sleep(1000);
    sicken(stage, 1, 'wrong clock');
    await untilState(stage, 't', 2, ALL);
    const epoch = stage.site.stateOf(stage.partition)?.leaderEpoch;
    await stage.site.sleep(5000);
    assert.equal(stage.site.stateOf(stage.partition)?.leaderEpoch, epoch);
    stage.cluster.node(1).machine.skew.offsetMs = 0;
    await untilState(stage, 't', 1, ALL);
  },
  { 'leader.imbalance.check.interval.seconds': '1' },
);

scenario(
  'of two brokers whose clocks disagree from the start, neither deletes records',
  1,
  async (stage) => {
    await stage.create('t', [1]);
    await stage.write();
    await stage.stop(ALL);
    stage.cluster.node(1).machine.skew.offsetMs = 30 * 86_400_000;
    await stage.start([1, 2]);
    await stage.logged(/wait for most brokers to agree on the time/);
    assert.equal(stage.cluster.node(1).insides?.replicas.byName('t', 0)?.logStartOffset, 0);
  },
);

scenario('the last broker serves its records while the others have no power', 0, async (stage) => {
  await stage.create('t', [1, 2, 3]);
  await stage.write();
  for (const id of [2, 3]) await stage.site.stop(stage.cluster.node(id), 'power');
  await stage.logged(/sends its clients away/);
  const { bootstrapServers } = stage.cluster;
  const client = new Client(stage.cluster.client('reader'), { bootstrapServers });
  const consumer = client.consumer({ autoOffsetReset: 'earliest' });
  await consumer.assign([{ topic: 't', partition: 0 }]);
  for await (const { offset } of consumer) if (offset === 2) break;
});
