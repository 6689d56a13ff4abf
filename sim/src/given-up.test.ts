/** Disks and brokers that the operator gives up, and those that must be waited for until then. */
import assert from 'node:assert/strict';
import { DATA } from './cluster/node.ts';
import { alterReassignments } from './faults/operator.ts';
import { ALL, scenario } from './stage.ts';

scenario(
  'a lost disk is awaited though a dead follower was elected meanwhile',
  1,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    const all = stage.cluster.nodes.map(({ id }) => id);
    await stage.stop(all, 'kill');
    const former = stage.disk(1);
    stage.replaceDisk(1);
    await stage.start(all.filter((id) => id !== 2 && id !== 3));
    await stage.start([2, 3]);
    await stage.logged(/their last records may be on disks that are gone/);
    assert.equal(stage.leader, -1);
    await stage.stop([1]);
    stage.replaceDisk(1, former);
    await stage.start([1]);
    await stage.partition.checkServed();
  },
);

scenario('a reassignment ends when a recovery elects its only target', 1, async (stage) => {
  await stage.create('t', [3]);
  await stage.stop([3], 'kill');
  await stage.site.sleep(5000);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1] }] }];
  await stage.send(alterReassignments, { timeoutMs: 5000, topics });
  await stage.site.sleep(1000);
  await stage.recover();
  await stage.site.sleep(1000);
  assert.deepEqual(stage.site.stateOf(stage.partition)?.replicas, [1]);
  await stage.write();
});

scenario('a former disk does not stand in for the one that replaced it', 1, async (stage) => {
  await stage.create('t', [1, 2]);
  await stage.write();
  await stage.stop([2]);
  const former = stage.disk(2);
  stage.replaceDisk(2);
  await stage.start([2]);
  await stage.partition.checkServed();
  await stage.stop([1]);
  await stage.write();
  await stage.stop([2], 'kill');
  const current = stage.disk(2);
  stage.replaceDisk(2, former);
  for (let starts = 0; starts < 2; starts++) {
    await stage.start([1, 2]);
    await stage.site.sleep(10_000);
    assert.equal(stage.leader, -1);
    await stage.stop([2]);
  }
  await stage.logged(/were last in a directory that is gone/);
  stage.replaceDisk(2, current);
  await stage.start([2]);
  await stage.partition.checkServed();
});

scenario(
  'an only replica that was copied to a new disk leads with all records on request',
  1,
  async (stage) => {
    await stage.create('t', [2]);
    await stage.write();
    await stage.stop([2]);
    const disk = stage.liveDisk(2);
    const text = Buffer.from(disk.readFile(`${DATA}/meta.properties`)!).toString();
    const changed = text.replace(/^directory\.id=.*$/m, `directory.id=${'b'.repeat(21)}A`);
    disk.replaceFile(`${DATA}/meta.properties`, Buffer.from(changed));
    await stage.start([2]);
    await stage.logged(/their last records may be on disks that are gone/);
    await stage.recover();
    await stage.partition.checkServed();
  },
);
