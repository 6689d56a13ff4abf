/** Replicas of a compacted topic agree after the partition has gone on without its last records. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import * as wire from '@odradek/wire/definitions';
import { filesOf, intactBatches } from './checkers/stored-batches.ts';
import { DATA } from './cluster/node.ts';
import type { DiskImage } from './disk/image.ts';
import { ALL, type Stage, scenario } from './stage.ts';
import { Table } from './stage-table.ts';

const KEEPS_TOMBSTONES = { 'delete.retention.ms': '86400000' };
/** The cleaner runs every 15 s. */
const COMPACTION_MS = 20_000;
const BROKER_RESOURCE = 4;
const TOPIC_RESOURCE = 2;

async function copyDisks(stage: Stage, table: Table, ids: number[]): Promise<DiskImage[]> {
  await table.untilInSync();
  await stage.stop([...ALL, 4]);
  const copies = ids.map((id) => stage.disk(id));
  await stage.start([4, ...ALL]);
  await table.untilInSync();
  return copies;
}

async function set(stage: Stage, resourceType: number, name: string, value: string): Promise<void> {
  const resourceName = resourceType === TOPIC_RESOURCE ? 't' : '';
  const resources = [
    { resourceType, resourceName, configs: [{ name, configOperation: 0, value }] },
  ];
  await stage.send({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
}

/** Brokers 1 and 2 lead again from before `alice` was updated. */
async function goBack(stage: Stage, copies: DiskImage[]): Promise<void> {
  await stage.stop(ALL, 'kill');
  for (const [index, copy] of copies.entries()) stage.replaceDisk(index + 1, copy);
  await stage.start([1, 2]);
  await stage.logged(/wait for the logs/);
  await stage.recover();
}

scenario('a replica gets back the values that lost records had replaced', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  await table.put('alice', 'first');
  await table.churn(4000);
  const copies = await copyDisks(stage, table, [1, 2]);
  await table.put('alice', 'second');
  await table.churn(COMPACTION_MS);
  assert.equal(table.has('first'), false);
  await goBack(stage, copies);
  await stage.start([3]);
  await stage.logged(/lacks older values/);
  await table.untilInSync();
  assert.deepEqual([table.has('first'), table.has('second')], [true, false]);
  await stage.reached(
    'follower: truncated below what its gaps rely on',
    'follower: leader lacks what the gaps rely on',
  );
});

/** Leaves broker 3 with a compacted beginning, and without the record that has replaced `first`. */
async function copyHalf(stage: Stage, table: Table): Promise<DiskImage[]> {
  await table.put('alice', 'first');
  await table.put('bob', 'x'.repeat(600));
  for (let key = 0; key < 8; key++) await table.put(`key-${key}`, 'x'.repeat(600));
  const copies = await copyDisks(stage, table, [1, 2]);
  await table.put('alice', 'second');
  await table.churn(COMPACTION_MS);
  await stage.stop([3]);
  stage.replaceDisk(3);
  await set(stage, TOPIC_RESOURCE, 'leader.replication.throttled.replicas', '*');
  await set(stage, BROKER_RESOURCE, 'leader.replication.throttled.rate', '200');
  await stage.start([3]);
  await stage.site.until('it has begun', () => (table.has('bob') ? undefined : 'not yet'));
  await stage.stop([3]);
  await set(stage, TOPIC_RESOURCE, 'leader.replication.throttled.replicas', '');
  assert.deepEqual([table.has('first'), table.has('key-7')], [false, false]);
  return copies;
}

scenario('a half-copied replica begins again if the partition has gone back', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  await goBack(stage, await copyHalf(stage, table));
  await stage.start([3]);
  await stage.logged(/lacks older values/);
  await table.untilInSync();
  assert.equal(table.has('first'), true);
});

scenario('a half-copied replica goes on after an ordinary change of leader', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  await copyHalf(stage, table);
  await stage.stop([stage.leader!]);
  await stage.start(ALL);
  await table.untilInSync();
  assert.deepEqual([table.has('second'), table.count(/set aside/)], [true, 0]);
  await stage.reached('follower: leader has what the gaps rely on');
});

scenario('a half-copied replica that must lead says that keys are missing', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  await copyHalf(stage, table);
  await stage.stop([1, 2]);
  await stage.start([3]);
  await stage.recover();
  await stage.logged(/a compacted replica leads without its last records/);
  await stage.reached('recovery: compacted replica leads without its last records');
});

/** Returns the leader epoch, which depends on the order in which the brokers register. */
async function startInTurn(stage: Stage, table: Table): Promise<number | undefined> {
  await stage.start([4, 1]);
  for (const id of [2, 3]) await stage.start([id]);
  await table.untilInSync();
  return stage.site.stateOf(stage.partition)?.leaderEpoch;
}

scenario('histories are told apart although compaction took the last batch', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  await table.put('bob', '50');
  await table.untilInSync();
  await stage.stop([...ALL, 4]);
  const copies = [...ALL, 4].map((id) => stage.disk(id));
  const epoch = await startInTurn(stage, table);
  await table.put('carol', 'given up');
  await stage.stop([...ALL, 4], 'kill');
  const late = stage.disk(3);
  for (const [index, copy] of copies.entries()) stage.replaceDisk(index + 1, copy);
  assert.equal(await startInTurn(stage, table), epoch);
  await table.put('filler', 'in the same epoch, at the same offset');
  await stage.stop([3]);
  await table.churn(COMPACTION_MS);
  stage.replaceDisk(3, late);
  await stage.resetMetadata(3);
  await stage.start([3]);
  await stage.logged(/cannot be compared with its leader/);
  await table.untilInSync();
  assert.deepEqual([table.has('bob'), table.has('carol')], [true, false]);
  await stage.reached('follower: last batch is compacted');
});

scenario('clients go on after the whole cluster went back to older epochs', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  await table.put('bob', '50');
  const copies = await copyDisks(stage, table, [...ALL, 4]);
  for (let round = 0; round < 3; round++) {
    await stage.stop([stage.leader!]);
    await stage.start(ALL);
    await table.untilInSync();
  }
  const { cluster } = stage;
  const reader = new Client(cluster.client('reader'), {
    bootstrapServers: cluster.bootstrapServers,
  });
  const records = reader.consumer({ topics: 't', autoOffsetReset: 'earliest' }).records();
  const nextKey = async (): Promise<string | undefined> => {
    const next = await records.next();
    return next.done === true ? undefined : String(next.value.key);
  };
  assert.equal(await nextKey(), 'bob');
  await stage.stop([...ALL, 4], 'kill');
  for (const [index, copy] of copies.entries()) stage.replaceDisk(index + 1, copy);
  await stage.start([4, ...ALL]);
  await table.put('carol', '60');
  assert.equal(await nextKey(), 'carol');
});

scenario('a segment that is lost soon after its compaction is repaired', 1, async (stage) => {
  const table = await Table.create(stage, KEEPS_TOMBSTONES);
  for (const key of ['alice', 'bob', 'carol']) {
    await table.put(key, 'x'.repeat(600));
    await stage.site.sleep(100);
  }
  await table.churn(COMPACTION_MS);
  await stage.stop([3], 'kill');
  const { drive } = stage.cluster.node(3).machine;
  const stem = `${DATA}/t-0/${'1'.padStart(20, '0')}`;
  assert.ok(filesOf(drive.image, 't-0').has(`${stem}.log.deleted`));
  for (const suffix of ['log', 'index', 'timeindex'])
    drive.apply({ type: 'remove', path: `${stem}.${suffix}` });
  assert.equal(table.has('bob'), false);
  await stage.start([3]);
  await stage.logged(/a log is no longer damaged/);
  assert.equal(table.has('bob'), true);
});

for (const harm of ['missing', 'cut between batches'] as const) {
  scenario(`a segment that is ${harm} on a copy of a disk is repaired`, 1, async (stage) => {
    const table = await Table.create(stage, KEEPS_TOMBSTONES);
    await table.put('alice', 'x'.repeat(900));
    for (const key of ['bob', 'carol']) await table.put(key, 'x'.repeat(300));
    await table.churn(COMPACTION_MS);
    await stage.stop([3]);
    // The copy has other modification times.
    stage.replaceDisk(3, stage.disk(3));
    const { drive } = stage.cluster.node(3).machine;
    const { path, file, position } = intactBatches(drive.image, 't-0')[2]!;
    assert.ok(position > 0);
    if (harm === 'cut between batches') file.truncate(position);
    else {
      for (const suffix of ['log', 'index', 'timeindex'])
        drive.apply({ type: 'remove', path: path.replace(/log$/, suffix) });
    }
    assert.equal(table.has('carol'), false);
    await stage.start([3]);
    await stage.logged(/a log is no longer damaged/);
    assert.equal(table.has('carol'), true);
  });
}

scenario(
  'compaction does not accept a segment that was emptied while the broker ran',
  1,
  async (stage) => {
    const table = await Table.create(stage, KEEPS_TOMBSTONES);
    await table.put('alice', 'x'.repeat(600));
    await table.untilInSync();
    await stage.site.sleep(1000);
    await table.put('bob', 'x'.repeat(600));
    await stage.site.sleep(1000);
    intactBatches(stage.cluster.node(3).machine.drive.image, 't-0')[0]!.file.truncate(0);
    assert.equal(table.has('alice'), false);
    await table.churn(COMPACTION_MS);
    await stage.logged(/a log is no longer damaged/);
    assert.equal(table.has('alice'), true);
  },
);
