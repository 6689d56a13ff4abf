/**
 * Disk errors of a whole log directory or a single file: other brokers take over the affected
 * partitions, and the broker keeps the rest.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { BrokerInsides } from '@odradek/broker';
import * as wire from '@odradek/wire/definitions';
import { BatchBuilder } from '@odradek/wire/records';
import { Cluster } from './cluster/cluster.ts';
import type { SimulatedNode } from './cluster/node.ts';
import { Probes } from './cluster/probes.ts';
import { Simulation } from './machine/simulation.ts';

const produce = { request: wire.produce.request, response: wire.produce.response, version: 12 };
const partitionCount = 6;

class Scene {
  readonly cluster: Cluster;
  readonly #world: ReturnType<Cluster['client']>;

  constructor(settings: Readonly<Record<string, string>>) {
    const simulation = new Simulation({ seed: 5 });
    this.cluster = new Cluster(simulation, { nodeCount: 3, settings, probes: new Probes() });
    this.#world = this.cluster.client('somebody');
  }

  /** Starts three nodes that have replicas of all partitions of `topic`, led by the first one. */
  play(script: (first: SimulatedNode) => Promise<void>): Promise<void> {
    const task = async (): Promise<void> => {
      await this.cluster.start();
      const assignments = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds: [1, 2, 3],
      }));
      const shape = { numPartitions: -1, replicationFactor: -1, configs: [] };
      const topics = [{ name: 'topic', ...shape, assignments }];
      await this.metadata.submit({ type: 'createTopics', topics, validateOnly: false });
      await this.sleep(5000);
      await script(this.cluster.node(1));
    };
    return this.cluster.simulation.play(task, { untilMs: 200_000 });
  }

  get metadata(): BrokerInsides['metadata'] {
    const active = this.cluster.nodes.find(({ insides }) => insides?.metadata.isActiveController);
    assert.ok(active?.insides !== undefined);
    return active.insides.metadata;
  }

  get partitions() {
    return this.metadata.state.topics.get('topic')?.partitions ?? [];
  }

  async write(index: number, acks = 1): Promise<void> {
    const batch = new BatchBuilder();
    batch.append({ timestamp: 1, key: null, value: Buffer.from('a') });
    const topicData = [{ name: 'topic', partitionData: [{ index, records: batch.build() }] }];
    const asker = this.cluster.asker(this.#world);
    const written = asker.ask(produce, { acks, timeoutMs: 5000, topicData });
    await written.catch(() => undefined);
    asker.close();
  }

  get nowMs(): number {
    return this.#world.clock.monotonicMs();
  }

  sleep(ms: number): Promise<void> {
    return this.#world.clock.sleep(ms);
  }

  async restart(node: SimulatedNode): Promise<void> {
    node.machine.drive.failWhen = undefined;
    await this.cluster.stopNode(node);
    await this.cluster.startNode(node);
    await this.sleep(20_000);
    for (const { isr } of this.partitions) assert.deepEqual(isr.toSorted(), [1, 2, 3]);
  }
}

test('leaders move away from a failed log directory, and come back with it', async () => {
  const scene = new Scene({ 'log.dirs': '/data,/more', 'metadata.log.dir': '/data' });
  await scene.play(async (first) => {
    const directories = first.insides?.replicas.directories ?? [];
    const more = directories.find(({ path }) => path === '/more')?.id ?? '';
    const isThere = scene.partitions.map((each) => each.directories[0] === more);
    assert.ok(isThere.includes(true) && isThere.includes(false), 'each disk has some');

    first.machine.drive.failWhen = ({ path }) => (path.startsWith('/more/') ? 'EIO' : undefined);
    await scene.write(isThere.indexOf(true));
    await scene.sleep(20_000);
    assert.equal(scene.metadata.state.brokers.get(1)?.logDirs.includes(more), false);
    for (const [number, { leader, isr }] of scene.partitions.entries()) {
      assert.equal(leader === 1, isThere[number] === false, `partition ${number}`);
      assert.equal(isr.includes(1), isThere[number] === false);
    }
    assert.equal(first.state, 'up');
    await scene.restart(first);
  });
});

for (const [what, code] of [
  ['file', 'EACCES'],
  ['log directory', 'EIO'],
] as const) {
  test(`writes with acks=all do not wait for a follower whose ${what} has failed`, async () => {
    const scene = new Scene({ 'log.dirs': '/data,/more', 'metadata.log.dir': '/data' });
    await scene.play(async (first) => {
      const follower = scene.cluster.node(3);
      const more = follower.insides?.replicas.directories.find(({ path }) => path === '/more');
      const index = scene.partitions.findIndex(({ directories }) => directories[2] === more?.id);
      await scene.write(index, -1);
      const failing = what === 'file' ? `/more/topic-${index}/` : '/more/';
      follower.machine.drive.failWhen = ({ path, type }) =>
        path.startsWith(failing) && type === 'write' ? code : undefined;
      const startMs = scene.nowMs;
      for (let count = 0; count < 2; count++) await scene.write(index, -1);
      assert.ok(scene.nowMs - startMs < 3000, `${scene.nowMs - startMs} simulated ms`);
      assert.equal(first.insides?.replicas.byName('topic', index)?.highWatermark, 3);
      assert.equal(follower.state, 'up');
      await scene.restart(follower);
    });
  });
}

test('a node goes on if a disk fails before deleted segments are removed from it', async () => {
  const scene = new Scene({
    'log.dirs': '/data,/more',
    'metadata.log.dir': '/data',
    'log.retention.ms': '1000',
    'log.retention.check.interval.ms': '1000',
    'log.initial.task.delay.ms': '0',
  });
  await scene.play(async (first) => {
    for (let index = 0; index < partitionCount; index++) await scene.write(index);
    await scene.sleep(5000);
    first.machine.drive.failWhen = ({ path }) => (path.startsWith('/more/') ? 'EIO' : undefined);
    await scene.sleep(70_000);
    assert.ok(first.lines.some(({ message }) => message === 'a deleted segment still takes space'));
    assert.equal(first.state, 'up');
  });
});

test('an unreadable file only affects its own partition', async () => {
  const scene = new Scene({});
  await scene.play(async (first) => {
    // As if somebody had changed the file's owner.
    first.machine.drive.failWhen = ({ path, type }) =>
      path.startsWith('/data/topic-2/') && type === 'write' ? 'EACCES' : undefined;
    await scene.write(2);
    await scene.sleep(20_000);
    for (const [number, { leader, isr }] of scene.partitions.entries()) {
      assert.equal(leader === 1, number !== 2, `partition ${number}`);
      assert.equal(isr.includes(1), number !== 2);
    }
    assert.equal(first.state, 'up');
    await scene.restart(first);
  });
});
