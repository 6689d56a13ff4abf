/** Disks and brokers that the operator gives up, and those that must be waited for until then. */
import assert from 'node:assert/strict';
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
