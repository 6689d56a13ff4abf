/** Scenarios with several nodes. Their output must match the files in `sim/scenarios`. */
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { intactBatches } from '../checkers/stored-batches.ts';
import type { SimulatedNode } from '../cluster/node.ts';
import { ReplicatedTopic } from './replicated.ts';
import { Scene } from './scene.ts';

const FOLDER = join(import.meta.dirname, '../../scenarios');

interface Cast {
  readonly scene: Scene;
  readonly topic: ReplicatedTopic;
  readonly one: SimulatedNode;
  readonly two: SimulatedNode;
  readonly three: SimulatedNode;
}

/** Three brokers, and a separate controller without faults. */
async function golden(
  t: TestContext,
  name: string,
  title: string,
  script: (cast: Cast) => Promise<void>,
): Promise<void> {
  const shape = { nodeCount: 3, controllerCount: 1 };
  const play = async (scene: Scene): Promise<void> => {
    const [one, two, three] = scene.cluster.nodes;
    if (one === undefined || two === undefined || three === undefined) throw new Error('no nodes');
    await script({ scene, topic: new ReplicatedTopic(scene), one, two, three });
  };
  const told = await Scene.play(title, {}, play, 1, shape);
  t.assert.fileSnapshot(told, join(FOLDER, `${name}.txt`), {
    serializers: [(value: unknown) => String(value)],
  });
}

function kill(scene: Scene, node: SimulatedNode): void {
  scene.did(`kill ${node.name}`);
  scene.cluster.kill(node);
}

async function stop(scene: Scene, node: SimulatedNode): Promise<void> {
  scene.did(`stop ${node.name}`);
  await scene.cluster.stopNode(node);
}

async function start(scene: Scene, node: SimulatedNode): Promise<void> {
  scene.did(`start ${node.name}`);
  await scene.cluster.startNode(node);
}

/** Cuts a node off from all other nodes, but not from clients. */
function cutOff(scene: Scene, node: SimulatedNode): void {
  scene.did(`cut ${node.name} off from the other nodes`);
  const { fabric } = scene.cluster.simulation;
  for (const other of scene.cluster.nodes) {
    if (other === node) continue;
    fabric.cut(node.name, other.name);
    fabric.cut(other.name, node.name);
  }
}

function heal(scene: Scene): void {
  scene.did('heal');
  scene.cluster.simulation.fabric.healAll();
}

test('KIP-101: a restarted follower keeps what it had acknowledged', async (t) => {
  const title = 'A follower dies before it hears what is committed, and leads as soon as it may.';
  await golden(t, 'kip-101-follower-restarts', title, async ({ scene, topic, one, two }) => {
    await topic.create([1, 2], 1);
    await topic.send(one, -1);
    await topic.send(one, -1);
    kill(scene, two);
    await start(scene, two);
    await topic.until('it is in sync', ({ inSync }) => inSync.length === 2);
    kill(scene, one);
    await topic.until('it leads', ({ leader }) => leader === 2);
    await topic.send(two, -1);
    await topic.read(two);
    topic.cuts();
  });
});

test('KIP-279: logs become equal again after diverging twice', async (t) => {
  const title = 'Two leaders write what nobody else gets; each cuts off what no later leader has.';
  await golden(t, 'kip-279-fast-failover', title, async ({ scene, topic, one, two, three }) => {
    await topic.create([1, 2, 3], 1);
    await topic.send(one, -1);
    cutOff(scene, one);
    await topic.send(one, 1);
    await topic.send(one, 1);
    await topic.until('another leads', ({ leader }) => leader > 1);
    await topic.send(two, -1);
    kill(scene, two);
    await topic.until('the last one leads', ({ leader }) => leader === 3);
    await topic.send(three, -1);
    heal(scene);
    await topic.until('the first is back', ({ inSync }) => inSync.includes(1));
    await start(scene, two);
    await topic.until('all are in sync', ({ inSync }) => inSync.length === 3);
    topic.cuts();
    await topic.read(three);
  });
});

test('a leader that was replaced acknowledges nothing', async (t) => {
  const title =
    'A leader that nobody can tell that it leads no more: what it takes in, it has to drop.';
  await golden(t, 'stale-leader', title, async ({ scene, topic, one, two }) => {
    await topic.create([1, 2, 3], 2);
    await topic.send(one, -1);
    cutOff(scene, one);
    await topic.send(one, -1);
    await topic.read(one);
    await topic.until('another leads', ({ leader }) => leader === 2);
    await topic.send(two, -1);
    heal(scene);
    await topic.until('all are in sync', ({ inSync }) => inSync.length === 3);
    topic.cuts();
    await topic.read(two);
  });
});

test('KIP-966: a cleanly stopped replica may lead after the last one fails', async (t) => {
  const title =
    'Fewer than min.insync.replicas are left: nothing more is committed, so who left may lead.';
  await golden(t, 'kip-966-last-replica', title, async ({ scene, topic, one, two, three }) => {
    await topic.create([1, 2, 3], 2);
    await topic.send(one, -1);
    await stop(scene, three);
    await topic.until('two are left', ({ inSync }) => inSync.length === 2);
    await topic.send(one, -1);
    await stop(scene, two);
    await topic.until('one is left', ({ inSync }) => inSync.length === 1);
    await topic.send(one, -1);
    scene.did('power off node1');
    scene.cluster.powerOff(one, 'lost');
    await topic.until('nobody leads', ({ leader }) => leader < 0);
    await start(scene, three);
    await topic.until('time goes by', () => true);
    await start(scene, two);
    await topic.until('who left last leads', ({ leader }) => leader === 2);
    await start(scene, one);
    await topic.until('all are in sync', ({ inSync }) => inSync.length === 3);
    await topic.send(two, -1);
    await topic.read(two);
  });
});

test('KIP-903: a replica that lost its disk is not taken for the old one', async (t) => {
  const title =
    'That a follower has caught up is on the wire; meanwhile it loses power and starts anew.';
  await golden(t, 'kip-903-broker-epoch', title, async ({ scene, topic, one, two }) => {
    const { fabric } = scene.cluster.simulation;
    await topic.create([1, 2], 1);
    await topic.send(one, -1);
    kill(scene, two);
    await topic.until('one is left', ({ inSync }) => inSync.length === 1);
    await topic.send(one, -1);
    scene.did('cut node1 → controller1');
    fabric.cut('node1', 'controller1');
    await start(scene, two);
    await scene.until('node2 has all', () => topic.endOn(two) === 2);
    scene.say('node2 has all');
    topic.tell();
    scene.did('power off node2: its last batch is gone, and the controller is told');
    scene.cluster.powerOff(two, 'lost');
    // The sync after catching up may have ended already.
    const caughtUp = intactBatches(two.machine.drive.image, 't-0')[1];
    caughtUp?.file.truncate(caughtUp.position);
    fabric.reset('node2', 'controller1');
    scene.did('cut node1 → node2');
    fabric.cut('node1', 'node2');
    await start(scene, two);
    scene.say(`node2 has ${topic.endOn(two) < 2 ? 'less' : 'all'}`);
    scene.did('heal node1 → controller1, wait 3s');
    fabric.heal('node1', 'controller1');
    await scene.witness.world.clock.sleep(3000);
    topic.show();
    heal(scene);
    await topic.until('it is in sync', ({ inSync }) => inSync.length === 2);
    scene.say(`node2 has ${topic.endOn(two) < 2 ? 'less' : 'all'}`);
    kill(scene, one);
    await topic.until('it leads', ({ leader }) => leader === 2);
    await topic.read(two);
  });
});

test('without unclean elections, a partition waits for a complete replica', async (t) => {
  const title = 'Who lacks what is committed does not lead, however long it takes.';
  await golden(t, 'no-unclean-election', title, async ({ scene, topic, one, two }) => {
    await topic.create([1, 2], 1);
    await topic.send(one, -1);
    kill(scene, two);
    await topic.until('one is left', ({ inSync }) => inSync.length === 1);
    await topic.send(one, -1);
    kill(scene, one);
    await topic.until('nobody leads', ({ leader }) => leader < 0);
    await start(scene, two);
    scene.did('wait 60s');
    await scene.witness.world.clock.sleep(60_000);
    topic.tell();
    await topic.send(two, -1);
    await start(scene, one);
    await topic.until('both are in sync', ({ inSync }) => inSync.length === 2);
    await topic.read(one);
  });
});
