import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { World } from '@odradek/world';
import { MissingLeader } from './missing-leader.ts';

function setUp() {
  const tasks: (() => void)[] = [];
  const said: Record<string, unknown>[] = [];
  const leader = { isThere: false };
  const world = {
    clock: {
      after: (_: number, task: () => void) => {
        tasks.push(task);
        return { cancel: () => void tasks.splice(tasks.indexOf(task), 1) };
      },
    },
    report: { warn: (_: string, fields: Record<string, unknown>) => void said.push(fields) },
  } as unknown as World;
  const watch = new MissingLeader(world, { clusterId: 'mine', hasLeader: () => leader.isThere });
  const pass = (): void => tasks.shift()?.();
  return { watch, said, leader, pass, tasks };
}

suite('a quorum without a leader', () => {
  const [two, three] = [
    { host: 'two', port: 9093 },
    { host: 'three', port: 9093 },
  ];

  test('says again and again who is of another cluster, and what to do', () => {
    const { watch, said, pass } = setUp();
    watch.watch();
    watch.heard(two, { type: 'failed', error: 'inconsistent-cluster-id' });
    watch.heard(three, { type: 'failed', error: 'broker-not-available' }, 'three: ENOTFOUND');
    pass();
    pass();
    assert.equal(said.length, 2);
    const { advice, ...rest } = said[0] ?? {};
    assert.match(String(advice), /same CLUSTER_ID/);
    assert.deepEqual(rest, {
      clusterId: 'mine',
      ofAnotherCluster: 'two:9093',
      withoutAnswer: 'three:9093',
      reasons: 'three: ENOTFOUND',
    });
    watch.heard(two, { type: 'failed', error: 'broker-not-available' });
    pass();
    assert.match(String(said[2]?.['advice']), /must run and reach each other/);
  });

  test('says no more once there is one, or the node stops', () => {
    const { watch, said, leader, pass, tasks } = setUp();
    watch.watch();
    leader.isThere = true;
    pass();
    assert.deepEqual([said.length, tasks.length], [0, 0]);
    leader.isThere = false;
    watch.watch();
    watch.stop();
    assert.equal(tasks.length, 0);
  });
});
