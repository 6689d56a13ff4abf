/** All controllers get other addresses at once, as in a restore on other machines. */
import assert from 'node:assert/strict';
import { CONTROLLER_PORT } from './cluster/node.ts';
import { ALL, scenario } from './stage.ts';

const NEW_PORT = CONTROLLER_PORT + 100;

scenario(
  'a quorum whose controllers have all moved elects a leader, and keeps the new addresses',
  0,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    await stage.stop(ALL);
    const nodes = ALL.map((id) => stage.cluster.node(id));
    for (const node of nodes) {
      for (const name of ['listeners', 'controller.quorum.bootstrap.servers']) {
        const text = node.settings.get(name) ?? '';
        node.configure(name, text.replaceAll(`:${CONTROLLER_PORT}`, `:${NEW_PORT}`));
      }
      stage.site.start(node);
    }
    const { advice } = await stage.logged(/the quorum has no leader/);
    assert.match(String(advice), /controller.quorum.moved.addresses/);
    const moved = nodes.map(({ name }) => `${name}:${CONTROLLER_PORT}=${name}:${NEW_PORT}`).join();
    for (const value of [moved, '']) {
      await stage.stop(ALL, 'kill');
      for (const node of nodes) node.configure('controller.quorum.moved.addresses', value);
      await stage.start(ALL);
      await stage.partition.checkServed();
      await stage.site.sleep(10_000);
    }
  },
  { 'controller.quorum.voters': '' },
);

scenario(
  'a node goes on if the restored quorum lacks only its new address',
  0,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    const copies = [await stage.backUp(1), await stage.backUp(2)];
    const third = stage.cluster.node(3);
    await stage.stop([3]);
    const listeners = third.settings.get('listeners') ?? '';
    third.configure('listeners', listeners.replace(`:${CONTROLLER_PORT}`, `:${NEW_PORT}`));
    await stage.start([3]);
    await stage.site.sleep(5000);
    await stage.stop(ALL);
    for (const [index, copy] of copies.entries()) stage.replaceDisk(index + 1, copy);
    for (const id of [1, 2]) stage.site.start(stage.cluster.node(id));
    await stage.site.sleep(10_000);
    await stage.start([3]);
    await stage.logged(/later records of this node are set aside/);
    await stage.site.sleep(5000);
    assert.equal(stage.site.controller?.quorum.voters.withId(3)?.endpoints[0]?.port, NEW_PORT);
    await stage.write();
  },
  { 'controller.quorum.voters': '' },
);

scenario(
  'a broker finds the voters in its log when its settings name none of them',
  3,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.stop([1]);
    stage.cluster
      .node(1)
      .configure('controller.quorum.bootstrap.servers', `node2:${CONTROLLER_PORT}`);
    const leader = stage.site.controller!.nodeId;
    await stage.stop([leader]);
    await stage.start([1]);
    await stage.partition.checkServed();
  },
  { 'controller.quorum.voters': '' },
);
