/** Replicas of a compacted topic agree, also if one was behind while tombstones came and went. */
import assert from 'node:assert/strict';
import * as wire from '@odradek/wire/definitions';
import { intactBatches } from './checkers/stored-batches.ts';
import { DATA } from './cluster/node.ts';
import { scenario } from './stage.ts';
import { REFILLED, Table } from './stage-table.ts';

/** Long enough for the cleaner to mark a tombstone, and to drop it. */
const LONG_MS = 140_000;
const TOPIC_RESOURCE = 2;
const BROKER_RESOURCE = 4;

/** Broker 3 has had two keys for long enough to have recorded that it is in sync. */
async function withTwoKeys(table: Table): Promise<void> {
  await table.put('alice', '100');
  await table.put('bob', '50');
  await table.churn(30_000);
}

async function deleteForGood(table: Table): Promise<void> {
  await table.put('alice', null);
  await table.churn(LONG_MS);
}

scenario('a replica that has missed a tombstone is filled again', 1, async (stage) => {
  const table = await Table.create(stage);
  await withTwoKeys(table);
  await stage.stop([3]);
  await deleteForGood(table);
  await stage.start([3]);
  await table.untilInSync();
  assert.equal(table.has('alice'), false);
  const { directory } = await stage.logged(REFILLED);
  const kept = intactBatches(stage.disk(3), String(directory).slice(DATA.length + 1));
  assert.ok(kept.some(({ bytes }) => bytes.includes('alice')));
  await table.checkRefilled();
  await stage.reached(
    'log: compacted',
    'follower: may have missed deletions',
    'follower: leader is checked',
    'follower: refilled',
  );
});

scenario('a damaged leader is repaired before the last copy is set aside', 1, async (stage) => {
  const table = await Table.create(stage);
  for (const key of ['carol', 'dave', 'erin']) await table.put(key, '1');
  await withTwoKeys(table);
  await stage.stop([3]);
  await deleteForGood(table);
  // Without the cleaner, only the returning replica makes the leader read the damaged batch.
  await stage.site.until('the cleaners have finished', () =>
    [1, 2].some((id) => {
      const { log, lastStableOffset } = stage.cluster.node(id).insides!.replicas.byName('t', 0)!;
      return log.compactor.isDue(log.compactor.bounds(lastStableOffset));
    })
      ? 'not yet'
      : undefined,
  );
  await stage.stop([2, 1]);
  for (const broker of [1, 2]) {
    const batches = intactBatches(stage.cluster.node(broker).machine.drive.image, 't-0');
    const { file, position, bytes } = batches.find((each) => each.bytes.includes('dave'))!;
    file.write(Buffer.from('D'), position + bytes.indexOf('dave'));
  }
  await stage.start([1, 2, 3]);
  await table.checkRefilled();
  assert.deepEqual([table.has('dave', 1), table.has('dave', 3)], [true, true]);
  await stage.logged(/repaired from a replica that is out of sync/);
  await stage.reached('follower: leader is damaged');
});

scenario('a replica that has missed an abort does not commit its records', 1, async (stage) => {
  const table = await Table.create(stage);
  await table.put('bob', '50');
  const producer = table.client.producer({ transactionalId: 'shop' });
  const aborted = producer.transaction(async () => {
    await producer.send({ topic: 't', key: 'alice', value: '999' });
    await stage.stop([3]);
    throw new Error('declined');
  });
  await assert.rejects(aborted, /declined/);
  await producer.transaction(() => producer.send({ topic: 't', key: 'carol', value: '1' }));
  await table.churn(LONG_MS);
  await stage.start([3]);
  await table.checkRefilled();
});

scenario('a replica on an old copy of its disk is filled again', 1, async (stage) => {
  const table = await Table.create(stage);
  await withTwoKeys(table);
  const copy = stage.disk(3);
  await deleteForGood(table);
  await stage.stop([3]);
  stage.replaceDisk(3, copy);
  await stage.start([3]);
  await table.checkRefilled();
});

for (const how of ['cut off', 'frozen'] as const) {
  scenario(`a replica that was ${how} is filled again`, 1, async (stage) => {
    const table = await Table.create(stage);
    await withTwoKeys(table);
    const { machine } = stage.cluster.node(3);
    if (how === 'frozen') machine.pause();
    else stage.cluster.isolate(machine);
    await deleteForGood(table);
    if (how === 'frozen') machine.resume();
    else stage.cluster.heal();
    await table.checkRefilled();
  });
}

scenario('a topic may become compacted while a replica is away', 1, async (stage) => {
  const table = await Table.create(stage, { 'cleanup.policy': 'delete' });
  await withTwoKeys(table);
  await stage.stop([3]);
  const configs = [{ name: 'cleanup.policy', configOperation: 0, value: 'compact' }];
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: 't', configs }];
  await stage.site.connect().ask({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
  await deleteForGood(table);
  await stage.start([3]);
  await table.checkRefilled();
});

scenario('a replica is filled once, without retention and with old records', 1, async (stage) => {
  const table = await Table.create(stage, { 'delete.retention.ms': '0' });
  table.timestamp = 1;
  await withTwoKeys(table);
  // Several segments remain, and each takes a fetch.
  for (let key = 0; key < 10; key++) {
    await table.put(`key-${key}`, 'x'.repeat(500));
    await table.put('filler', 'x');
  }
  await stage.stop([3]);
  await deleteForGood(table);
  await stage.start([3]);
  await table.checkRefilled();
  assert.equal(table.count(/takes longer than delete.retention.ms/), 1);
  await stage.reached('follower: fill is slow');
});

for (const how of ['clean', 'kill'] as const) {
  scenario(`a short absence (${how}) costs no log, however old its records`, 1, async (stage) => {
    const table = await Table.create(stage);
    table.timestamp = 1;
    await withTwoKeys(table);
    await stage.site.sleep(LONG_MS);
    await stage.stop([3], how);
    const { log } = stage.cluster.node(1).insides!.replicas.byName('t', 0)!;
    const { endOffset } = log;
    await table.churn(20_000);
    assert.ok(log.compactor.cleanedOffset > endOffset + 1);
    await stage.start([3]);
    await table.untilInSync();
    assert.equal(table.count(REFILLED), 0);
  });
}

scenario('a long absence costs no log if nothing was compacted', 1, async (stage) => {
  const table = await Table.create(stage, { 'min.compaction.lag.ms': '1000000' });
  await withTwoKeys(table);
  await stage.stop([3]);
  await deleteForGood(table);
  await stage.start([3]);
  await table.untilInSync();
  assert.equal(table.count(REFILLED), 0);
});

scenario(
  'a slow move between log directories misses no tombstone',
  1,
  async (stage) => {
    const table = await Table.create(stage, { 'min.compaction.lag.ms': '40000' });
    await withTwoKeys(table);
    const limitRate = async (value: string): Promise<void> => {
      const name = 'replica.alter.log.dirs.io.max.bytes.per.second';
      const configs = [{ name, configOperation: 0, value }];
      const resources = [{ resourceType: BROKER_RESOURCE, resourceName: '', configs }];
      await stage.site
        .connect()
        .ask({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
      await stage.site.sleep(1000);
    };
    const { replicas } = stage.cluster.node(3).insides!;
    const replica = replicas.byName('t', 0)!;
    const to = replicas.directories.find((each) => each !== replicas.directoryOf(replica))!;
    await limitRate('3');
    replicas.moves.alter('t', 0, to.path);
    await table.churn(2000);
    await deleteForGood(table);
    await limitRate('1000000');
    await table.churn(LONG_MS);
    assert.equal(replicas.directoryOf(replica), to);
    const { log } = replica;
    const { records } = log.read(0, { bytesMax: 10_000, upTo: log.endOffset, minOneBatch: true });
    assert.deepEqual([records.includes('alice'), records.includes('bob')], [false, true]);
    await stage.reached('log: moved to another directory');
  },
  { 'log.dirs': `${DATA},/more`, 'metadata.log.dir': DATA },
);
