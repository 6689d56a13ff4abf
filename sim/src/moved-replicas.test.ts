/** Records that were synced stay so when their replica moves to another broker. */
import assert from 'node:assert/strict';
import * as wire from '@odradek/wire/definitions';
import { intactBatches } from './checkers/stored-batches.ts';
import { type Stage, scenario } from './stage.ts';

const COUNT = 20;

async function cutPower(stage: Stage, id: number): Promise<void> {
  stage.cluster.powerOff(stage.cluster.node(id), 'lost');
  await stage.start([id]);
  assert.equal(intactBatches(stage.disk(id), 't-0').length, COUNT);
}

scenario('a power cut right after a reassignment loses nothing old', 1, async (stage) => {
  await stage.create('t', [3]);
  await stage.write(COUNT);
  await stage.stop([3]);
  await stage.start([3]);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1] }] }];
  await stage.send({ ...wire.alterPartitionReassignments, version: 0 }, { topics });
  await stage.site.until('it has moved', () => (stage.leader === 1 ? undefined : 'not yet'));
  await cutPower(stage, 1);
  await stage.partition.checkServed();
});

scenario('a follower syncs what it has missed', 1, async (stage) => {
  await stage.create('t', [3, 1]);
  await stage.stop([1]);
  await stage.write(COUNT);
  await stage.start([1]);
  await stage.site.until('it is synced', () => {
    const log = stage.cluster.node(1).insides?.replicas.byName('t', 0)?.log;
    return log !== undefined && log.size > 0 && log.isSynced ? undefined : 'not yet';
  });
  await stage.stop([3]);
  await cutPower(stage, 1);
});
