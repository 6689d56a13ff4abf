/** A follower's replica is moved to another log directory while records are written. */
import assert from 'node:assert/strict';
import test from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder } from '@odradek/wire/records';
import { Cluster } from './cluster/cluster.ts';
import type { SimulatedNode } from './cluster/node.ts';
import { Probes } from './cluster/probes.ts';
import { Simulation } from './machine/simulation.ts';
import { type Stage, scenario } from './stage.ts';

const produce = { request: wire.produce.request, response: wire.produce.response, version: 12 };

test('a replica stays in sync while it is moved to another log directory', async () => {
  const simulation = new Simulation({ seed: 11 });
  const settings = { 'log.dirs': '/data,/more', 'metadata.log.dir': '/data' };
  const cluster = new Cluster(simulation, { nodeCount: 3, settings, probes: new Probes() });
  const world = cluster.client('somebody');
  const { clock } = world;
  await simulation.play(
    async () => {
      await cluster.start();
      const active = cluster.nodes.find(({ insides }) => insides?.metadata.isActiveController);
      const metadata = active?.insides?.metadata;
      const replicas = cluster.node(2).insides?.replicas;
      assert.ok(metadata !== undefined && replicas !== undefined);
      const shape = { numPartitions: -1, replicationFactor: -1, configs: [] };
      const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }];
      const topics = [{ name: 'topic', ...shape, assignments }];
      await metadata.submit({ type: 'createTopics', topics, validateOnly: false });
      const asker = cluster.asker(world);
      const write = async (): Promise<void> => {
        const batch = new BatchBuilder();
        batch.append({ timestamp: 1, key: null, value: Buffer.alloc(20_000, 'r') });
        const topicData = [
          { name: 'topic', partitionData: [{ index: 0, records: batch.build() }] },
        ];
        const answer = await asker.ask(produce, { acks: -1, timeoutMs: 5000, topicData });
        assert.equal(answer.responses[0]?.partitionResponses[0]?.errorCode, 0);
      };
      for (let count = 0; count < 100; count++) await write();
      const replica = replicas.byName('topic', 0);
      assert.ok(replica !== undefined);
      const from = replicas.directoryOf(replica);
      const to = replicas.directories.find((directory) => directory !== from);
      assert.ok(to !== undefined);
      assert.equal(replicas.moves.alter('topic', 0, to.path), 0);
      for (let count = 0; count < 100; count++) await write();
      for (let tries = 0; replicas.directoryOf(replica) !== to; tries++) {
        assert.ok(tries < 100, 'it does not get there');
        await clock.sleep(100);
      }
      for (let count = 0; count < 10; count++) await write();
      await clock.sleep(1000);
      const partition = metadata.state.topics.get('topic')?.partitions[0];
      assert.deepEqual(partition?.isr, [1, 2]);
      assert.equal(partition?.directories[1], to.id, 'the controller knows');
      assert.equal(replica.endOffset, 210);
      assert.equal(replica.highWatermark, 210);
      asker.close();
    },
    { untilMs: 120_000 },
  );
});

const THREE_DISKS = { 'log.dirs': '/data,/more,/third', 'metadata.log.dir': '/data' };

/** The only replica is on its way from `/more` to `/data`. */
async function beginSlowMove(stage: Stage): Promise<SimulatedNode> {
  await stage.create('t', [2]);
  await stage.write();
  const node = stage.cluster.node(2);
  const { moves } = node.insides!.replicas;
  assert.equal(moves.alter('t', 0, '/more'), 0);
  await stage.site.sleep(1000);
  const rate = {
    name: 'replica.alter.log.dirs.io.max.bytes.per.second',
    configOperation: 0,
    value: '20',
  };
  const resources = [{ resourceType: 4, resourceName: '', configs: [rate] }];
  await stage.send({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
  await stage.site.sleep(1000);
  assert.equal(moves.alter('t', 0, '/data'), 0);
  await stage.write();
  return node;
}

function folders(stage: Stage): string {
  const entries = stage.liveDisk(2).list('/data');
  return entries.map(({ name }) => name).join();
}

scenario(
  'an unfinished move is kept if its source disk fails',
  1,
  async (stage) => {
    const node = await beginSlowMove(stage);
    node.machine.drive.failWhen = ({ path }) => (path.startsWith('/more/') ? 'EIO' : undefined);
    let attempts = 0;
    await stage.partition.produceUntil(() => attempts++ > 0);
    // The move sleeps off its last piece first.
    await stage.site.sleep(100_000);
    const { directory } = await stage.logged(/the unfinished copy is set aside/);
    assert.equal(
      stage.liveDisk(2).status(`${String(directory)}/${'0'.repeat(20)}.log`)!.size > 0,
      true,
    );
    assert.doesNotMatch(folders(stage), /-future/);
  },
  THREE_DISKS,
);

for (const logDirs of ['/data', '/data,/third', '/third,/data']) {
  scenario(
    `an unfinished move does not stand in for a lost disk, with ${logDirs} left`,
    1,
    async (stage) => {
      const node = await beginSlowMove(stage);
      const endOffset = () => node.insides?.replicas.byName('t', 0)?.endOffset;
      const written = endOffset();
      await stage.stop([2]);
      assert.match(folders(stage), /t-0\.\w+-future/);

      node.configure('log.dirs', logDirs);
      await stage.start([2]);
      await stage.site.sleep(5000);
      assert.equal(stage.leader, -1);
      await stage.logged(/the unfinished copy is set aside/);
      assert.match(folders(stage), /t-0\.\w+-stray/);

      await stage.stop([2]);
      node.configure('log.dirs', '/data,/more,/third');
      await stage.start([2]);
      await stage.site.sleep(5000);
      assert.deepEqual([stage.leader, endOffset()], [2, written]);
    },
    THREE_DISKS,
  );
}

for (const replicas of [[2], [2, 3]]) {
  scenario(
    `a disk is awaited though the controller missed a move to it, on [${replicas}]`,
    1,
    async (stage) => {
      await stage.create('t', replicas);
      const node = stage.cluster.node(2);
      assert.equal(node.insides!.replicas.moves.alter('t', 0, '/data'), 0);
      await stage.stop(replicas.slice(1));
      await stage.write();
      await stage.site.sleep(1000);
      const controller = stage.cluster.nodes.find(({ isController }) => isController)!.id;
      await stage.stop([controller]);
      assert.equal(node.insides!.replicas.moves.alter('t', 0, '/more'), 0);
      await stage.site.sleep(1000);
      await stage.stop([2]);
      node.configure('log.dirs', '/data,/third');
      await stage.start([controller, ...replicas]);
      await stage.site.sleep(10_000);
      assert.equal(stage.leader, -1);

      await stage.stop([2]);
      node.configure('log.dirs', '/data,/more,/third');
      await stage.start([2]);
      await stage.partition.checkServed();
    },
    THREE_DISKS,
  );
}
