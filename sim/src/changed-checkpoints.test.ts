/** A number that has changed in a checkpoint of one replica does not reach the others. */
import assert from 'node:assert/strict';
import * as wire from '@odradek/wire/definitions';
import { DATA } from './cluster/node.ts';
import { ALL, type Stage, scenario } from './stage.ts';

function edit(stage: Stage, id: number, file: string, from: RegExp, to: string): void {
  const disk = stage.liveDisk(id);
  const text = Buffer.from(disk.readFile(`${DATA}/${file}`) ?? []).toString();
  assert.match(text, from);
  disk.replaceFile(`${DATA}/${file}`, Buffer.from(text.replace(from, to)));
}

scenario('a changed log start offset deletes no records', 1, async (stage) => {
  await stage.create('t', [1, 3]);
  await stage.write(10);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  await stage.send({ ...wire.deleteRecords, version: 2 }, { topics, timeoutMs: 1000 });
  await stage.stop([3]);
  edit(stage, 3, 'log-start-offset-checkpoint', /^t 0 1$/m, 't 0 9');
  await stage.start([3]);
  await stage.logged(/ignoring a damaged checkpoint/);
  await stage.site.sleep(5000);
  await stage.stop([1]);
  assert.equal(stage.leader, 3);
  assert.equal(stage.cluster.node(3).insides!.replicas.byName('t', 0)!.logStartOffset, 1);
});

for (const [what, to] of [
  ['epoch', '9 $2'],
  ['start offset', '$1 9$2'],
] as const) {
  scenario(`followers keep their records if the leader has a changed ${what}`, 1, async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    await stage.stop([1]);
    await stage.write();
    await stage.stop([3]);
    await stage.write();
    await stage.stop([2]);
    edit(stage, 2, 't-0/leader-epoch-checkpoint', /^(1) (\d\d?)$/m, to);
    await stage.start(ALL);
    await stage.partition.checkServed();
    await stage.logged(/rebuilding a damaged leader-epoch-checkpoint/);
    const lines = stage.cluster.nodes.flatMap(({ lines }) => lines);
    assert.ok(!lines.some(({ message }) => message.includes('set aside')));
  });
}

for (const replicas of [[1], ALL]) {
  for (const [what, from, to] of [
    ['a changed topic id', /(topic_id: ..)./, '$1_'],
    ['a changed version', /version: 0/, 'version: 1'],
  ] as const) {
    scenario(
      `a partition with ${replicas.length} replicas keeps its records after ${what}`,
      1,
      async (stage) => {
        await stage.create('t', replicas);
        await stage.write();
        await stage.stop(replicas);
        const stored = (id: number) =>
          stage.liveDisk(id).readFile(`${DATA}/t-0/partition.metadata`);
        const intact = Buffer.from(stored(1) ?? []);
        for (const id of replicas) edit(stage, id, 't-0/partition.metadata', from, to);
        await stage.start(replicas);
        await stage.logged(/rebuilding a damaged partition.metadata/);
        await stage.partition.checkServed();
        for (const id of replicas) assert.deepEqual(Buffer.from(stored(id) ?? []), intact);
      },
    );
  }
}

scenario('a start warns if the log start offsets of a clean stop are gone', 1, async (stage) => {
  await stage.create('t', [1]);
  await stage.stop([1]);
  stage.liveDisk(1).remove(`${DATA}/log-start-offset-checkpoint`);
  await stage.start([1]);
  const { consequence } = await stage.logged(/a checkpoint file is missing or empty/);
  assert.match(String(consequence), /DeleteRecords/);
});
