/** One broker with other defaults deletes nothing that the other replicas' brokers would keep. */
import assert from 'node:assert/strict';
import * as wire from '@odradek/wire/definitions';
import { type Stage, scenario } from './stage.ts';
import { Table } from './stage-table.ts';

async function setDefault(stage: Stage, id: number, name: string, value: string): Promise<void> {
  await stage.stop([id]);
  stage.cluster.node(id).configure(name, value);
  await stage.start([id]);
  await stage.site.sleep(3000);
  const preferred = { electionType: 0, topicPartitions: null, timeoutMs: 5000 };
  await stage.send({ ...wire.electLeaders, version: 2 }, preferred);
}

for (const [who, id, name, value] of [
  ['a follower', 3, 'log.cleanup.policy', 'compact'],
  ['the leader', 1, 'log.cleanup.policy', 'compact'],
  ['the leader', 1, 'log.retention.ms', '1000'],
  ['the leader', 1, 'log.retention.bytes', '1'],
] as const) {
  scenario(`${name} of ${who} deletes records once all brokers have it`, 1, async (stage) => {
    const table = await Table.inheriting(stage);
    await table.put('key', 'first');
    await table.put('key', 'second');
    await setDefault(stage, id, name, value);
    assert.equal(stage.leader, 1);
    await table.churn(40_000);
    const has = () => [1, 2, 3].map((broker) => table.has('first', broker));
    assert.deepEqual(has(), [true, true, true]);
    const { setting, here } = await stage.logged(/brokers have different defaults/);
    assert.deepEqual([`log.${String(setting)}`, here], [name, value]);
    for (const other of [1, 2, 3]) await setDefault(stage, other, name, value);
    await table.churn(40_000);
    assert.deepEqual(has(), [false, false, false]);
  });
}

scenario('retention goes on while the other brokers are down', 1, async (stage) => {
  const table = await Table.inheriting(stage);
  await table.put('key', 'first');
  await stage.stop([2, 3]);
  await setDefault(stage, 1, 'log.retention.ms', '1000');
  await table.churn(20_000);
  assert.equal(table.has('first', 1), false);
});

scenario('compaction by a default says that it waits for the other brokers', 1, async (stage) => {
  const table = await Table.inheriting(stage);
  await table.put('key', 'first');
  await table.put('key', 'second');
  await stage.stop([2, 3]);
  await setDefault(stage, 1, 'log.cleanup.policy', 'compact');
  await table.churn(20_000);
  await stage.logged(/compaction by a default waits/);
  assert.equal(table.has('first', 1), true);
});
