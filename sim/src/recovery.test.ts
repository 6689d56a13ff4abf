/** What an operator sees when nodes return with other disks, or do not return. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import * as wire from '@odradek/wire/definitions';
import { intactBatches, METADATA_LOG } from './checkers/stored-batches.ts';
import { DATA } from './cluster/node.ts';
import { Resizing } from './operations/resizing.ts';
import { createTopic } from './requests/questions.ts';
import { ALL, type Stage, scenario } from './stage.ts';

/** Leaves the brokers stopped, each with a longer log than the one before. */
async function stopOneByOne(stage: Stage): Promise<void> {
  await stage.create('t', ALL);
  for (const id of ALL) {
    await stage.write();
    await stage.stop([id]);
  }
}

scenario('a partition names the broker that it waits for', 1, async (stage) => {
  await stopOneByOne(stage);
  await stage.start([1, 2]);
  const { brokers, partitions, advice } = await stage.logged(/wait for the logs/);
  assert.deepEqual([brokers, partitions, stage.leader], ['3', 't-0', -1]);
  assert.match(String(advice), /odradek cluster recover/);
  await stage.start([3]);
  await stage.partition.checkServed();
});

scenario(
  'going on elects the longest log, and sets the rest aside for a time',
  1,
  async (stage) => {
    await stopOneByOne(stage);
    const lost = intactBatches(stage.disk(3), 't-0').slice(6);
    await stage.start([1, 2]);
    await stage.recover();
    assert.equal(stage.leader, 2);
    await stage.start([3]);
    const { directory } = await stage.logged(/the leader lacks committed records/);
    const kept = () => intactBatches(stage.disk(3), String(directory).slice(DATA.length + 1));
    assert.deepEqual(
      kept().map(({ bytes }) => bytes),
      lost.map(({ bytes }) => bytes),
    );
    const { committedRecords } = stage.cluster.node(3).insides!.replicas.roles.truncated;
    assert.equal(committedRecords, lost.at(-1)!.endOffset - lost[0]!.baseOffset);
    await stage.logged(/deleting records that were set aside/);
    assert.deepEqual(kept(), []);
    await stage.reached('follower: committed records set aside');
  },
);

scenario(
  'a follower without room to set records aside keeps them until it has',
  1,
  async (stage) => {
    await stopOneByOne(stage);
    await stage.start([1, 2]);
    await stage.recover();
    const { drive } = stage.cluster.node(3).machine;
    drive.failWhen = ({ type, path }) =>
      type === 'write' && path.includes('.cut') ? 'ENOSPC' : undefined;
    await stage.start([3]);
    await stage.logged(/a disk operation failed for lack of space/);
    assert.equal(intactBatches(stage.disk(3), 't-0').length, 9);
    drive.failWhen = undefined;
    await stage.logged(/the leader lacks committed records/);
    await stage.site.until('it is in sync', () =>
      stage.site.stateOf(stage.partition)?.isr.includes(3) ? undefined : 'not yet',
    );
    await stage.reached('follower: tries again after a shortage');
  },
);

scenario('the only replica does not lead from a disk that is not mounted', 1, async (stage) => {
  await stage.create('t', [3]);
  await stage.write();
  await stage.stop([3]);
  const own = stage.disk(3);
  stage.replaceDisk(3);
  await stage.start([3]);
  await stage.stop([3]);
  await stage.start([3]);
  await stage.logged(/may be on disks that are gone/);
  assert.equal(stage.leader, -1);
  await stage.stop([3]);
  stage.replaceDisk(3, own);
  await stage.start([3]);
  await stage.partition.checkServed();
});

scenario('a stale replica does not lead while the others are not mounted', 1, async (stage) => {
  const configs = { 'min.insync.replicas': '2' };
  await createTopic(stage.site.connect(), { name: 't', partitionCount: 1, replicas: ALL, configs });
  await stage.write();
  await stage.stop([3]);
  await stage.write();
  await stage.stop([1, 2], 'kill');
  const own = [1, 2].map((id) => [id, stage.disk(id)] as const);
  for (const [id] of own) stage.replaceDisk(id);
  await stage.start(ALL);
  const { brokers, partitions } = await stage.logged(/may be on disks that are gone/);
  assert.deepEqual([brokers, partitions, stage.leader], ['1,2', 't-0', -1]);
  for (const [id, disk] of own) {
    await stage.stop([id]);
    stage.replaceDisk(id, disk);
    await stage.start([id]);
  }
  await stage.partition.checkServed();
});

scenario('replicas that are being added do not replace an unmounted one', 1, async (stage) => {
  const configs = { 'min.insync.replicas': '2' };
  await createTopic(stage.site.connect(), { name: 't', partitionCount: 1, replicas: [3], configs });
  await stage.write();
  await stage.stop([3]);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
  await stage.send({ ...wire.alterPartitionReassignments, version: 0 }, { topics });
  const own = stage.disk(3);
  stage.replaceDisk(3);
  await stage.start([3]);
  await stage.logged(/may be on disks that are gone/);
  await stage.stop([3]);
  stage.replaceDisk(3, own);
  await stage.start([3]);
  await stage.partition.checkServed();
});

scenario('a throttled leader is not taken to lack the last records', 1, async (stage) => {
  // The leader's high watermark stays that of its checkpoint until all are in sync.
  const configs = { 'min.insync.replicas': '3' };
  await createTopic(stage.site.connect(), { name: 't', partitionCount: 1, replicas: ALL, configs });
  await new Resizing(stage.site, [stage.partition]).throttle(1);
  await stage.write(20);
  await stage.stop(ALL, 'kill');
  await stage.start(ALL);
  await stage.partition.checkServed();
  const lines = stage.cluster.nodes.flatMap((node) => node.lines);
  assert.ok(!lines.some(({ message }) => message.includes('set aside')));
});

scenario('a new disk is filled with batches that are larger than a segment', 1, async (stage) => {
  await stage.create('t', ALL);
  await stage.write();
  const configs = [{ name: 'internal.segment.bytes', configOperation: 0, value: '100' }];
  const resources = [{ resourceType: 2, resourceName: 't', configs }];
  await stage.send({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
  await stage.stop([3]);
  stage.replaceDisk(3);
  await stage.start([3]);
  const count = () => intactBatches(stage.disk(3), 't-0').length;
  await stage.site.until('it is filled', () => (count() === 3 ? undefined : `${count()} batches`));
});

scenario('the only replica leads from a new disk if the operator says so', 1, async (stage) => {
  await stage.create('t', [3]);
  await stage.stop([3]);
  stage.replaceDisk(3);
  await stage.start([3]);
  await stage.recover();
  await stage.partition.checkServed();
});

scenario('an eligible replica whose folder was deleted does not lead', 1, async (stage) => {
  await stage.create('t', ALL);
  await stage.write();
  for (const id of ALL) await stage.stop([id]);
  const { machine } = stage.cluster.node(3);
  machine.boot().disk.removeDirectory(`${DATA}/t-0`);
  machine.kill();
  await stage.start([3]);
  await stage.start([1, 2]);
  await stage.partition.checkServed();
  await stage.reached('recovery: committed records missing at start');
});

scenario(
  'a node does not follow a quorum of empty disks, and its advice works',
  0,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    await stage.stop(ALL, 'kill');
    for (const id of [2, 3]) stage.replaceDisk(id);
    await stage.start([2, 3]);
    await assert.rejects(stage.cluster.node(1).start(), /quorum lacks.*topic.*reset-metadata/);
    await stage.stop([2, 3]);
    for (const id of [2, 3]) await stage.resetMetadata(id);
    await stage.start([1, 2]);
    await stage.start([3]);
    // The last leader alone may have acknowledged records.
    await stage.logged(/may be on disks that are gone/);
    await stage.recover();
    await stage.partition.checkServed();
  },
);

scenario('partitions that were stray under other metadata come back', 0, async (stage) => {
  await stage.create('t', [2]);
  await stage.write();
  await stage.stop(ALL);
  for (const id of [2, 3]) await stage.resetMetadata(id);
  await stage.start([2, 3]);
  await stage.logged(/the metadata has no such replica/);
  await stage.stop([2, 3]);
  for (const id of [2, 3]) await stage.resetMetadata(id);
  await stage.start([1, 2]);
  await stage.partition.checkServed();
});

scenario(
  'a controller that is restored under running brokers costs no record',
  1,
  async (stage) => {
    await stage.create('t', ALL);
    const copy = await stage.backUp(4);
    for (const id of [4, ...ALL, ...ALL]) await stage.backUp(id);
    await stage.stop([4]);
    stage.replaceDisk(4, copy);
    await stage.start([4]);
    await stage.logged(/Start this node again/);
    await stage.site.untilUp(stage.cluster.nodes);
    await stage.write();
    await stage.partition.checkServed();
    await stage.reached('follower: log is ahead of the metadata');
  },
);

scenario('a newer copy that joins after writes is compared by its records', 0, async (stage) => {
  await stage.create('t', ALL);
  const copies = [await stage.backUp(1), await stage.backUp(2)];
  for (const id of ALL) await stage.backUp(id);
  copies.push(await stage.backUp(3));
  await stage.stop(ALL, 'kill');
  for (const id of ALL) stage.replaceDisk(id, copies[id - 1]);
  stage.partition.survival.restored(0, stage.site.nowMs);
  await stage.start([1, 2]);
  await stage.logged(/wait for the logs/);
  await stage.recover();
  await stage.write(30);
  await stage.start([3]);
  await stage.logged(/the leader lacks committed records/);
  await stage.partition.checkServed();
  await stage.reached('follower: last batch diverges by its epoch');
});

scenario('a node that is stopped while it waits for a quorum is not clean', 0, async (stage) => {
  await stage.create('t', ALL);
  await stage.stop(ALL, 'kill');
  const node = stage.cluster.node(1);
  stage.site.start(node);
  await stage.logged(/the quorum has no leader/);
  await node.insides!.replicas.stop({ brokerEpoch: -1 });
  assert.equal(stage.disk(1).tree.find(`${DATA}/.kafka_cleanshutdown`), undefined);
});

scenario('the last leader does not lead again after it has lost power', 1, async (stage) => {
  await stage.create('t', ALL);
  await stage.write();
  await stage.stop([1]);
  await stage.write();
  await stage.stop([2], 'kill');
  await stage.logged(/broker fenced/);
  stage.cluster.powerOff(stage.cluster.node(3), 'lost');
  assert.deepEqual(intactBatches(stage.disk(3), 't-0'), []);
  await stage.start([3]);
  await stage.start([1, 2]);
  await stage.partition.checkServed();
});

scenario('a snapshot of another history does not replace the metadata', 0, async (stage) => {
  await stage.create('t', ALL);
  await stage.stop(ALL, 'kill');
  for (const id of [2, 3]) stage.replaceDisk(id);
  for (let round = 0; round < 8; round++) {
    await stage.stop([2, 3]);
    await stage.start([2, 3]);
  }
  await stage.site.sleep(100_000);
  await stage.logged(/wrote a snapshot/);
  stage.site.start(stage.cluster.node(1));
  await stage.logged(/quorum lacks, from offset 0 on\. /);
});

scenario('a node that was away for long catches up by a snapshot', 0, async (stage) => {
  await stage.create('t', ALL);
  await stage.write();
  await stage.stop(ALL);
  await stage.start([2, 3]);
  await stage.site.sleep(100_000);
  await stage.logged(/wrote a snapshot/);
  await stage.start([1]);
  assert.ok(stage.cluster.node(1).insides!.metadata.quorum.stored.log.startOffset > 0);
  await stage.partition.checkServed();
  await stage.reached(
    'quorum: snapshot written',
    'quorum: snapshot replaces the log',
    'quorum: snapshot replaces committed records',
  );
});

scenario(
  'the only replica whose folder was deleted is damaged, and keeps its offsets',
  1,
  async (stage) => {
    await stage.create('t', [3]);
    await stage.write();
    const node = stage.cluster.node(3);
    const log = () => node.insides!.replicas.byName('t', 0)!.log;
    const { endOffset } = log();
    await stage.site.sleep(6000);
    await stage.stop([3], 'kill');
    node.machine.boot().disk.removeDirectory(`${DATA}/t-0`);
    node.machine.kill();
    for (let life = 0; life < 2; life++) {
      await stage.stop([3]);
      await stage.start([3]);
      await stage.logged(/no replica has an intact copy/);
      await stage.write();
      const ranges = log().integrity.damages.map(({ fromOffset, toOffset }) => [
        fromOffset,
        toOffset,
      ]);
      assert.deepEqual(ranges, [[0, endOffset]]);
    }
    const accept = (topicId: string): Promise<void> => {
      const value = `t:0:0-${endOffset - 1}:${topicId}`;
      const configs = [{ name: 'log.repair.accept.loss', configOperation: 0, value }];
      const resources = [{ resourceType: 4, resourceName: '', configs }];
      return stage.send({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
    };
    await accept('ofAnEarlierTopicNamedT');
    await stage.site.sleep(6000);
    assert.equal(log().integrity.damages.length, 1);
    await accept(log().topicId!);
    await stage.logged(/no longer damaged/);
    assert.equal(log().read(0, { bytesMax: 1000, upTo: 99, minOneBatch: true }).errorCode, 0);
    await stage.reached('log: lost end noticed');
  },
);

scenario('a controller does not start without the end of its metadata log', 1, async (stage) => {
  await stage.create('t', ALL);
  await stage.stop([4], 'kill');
  const { path, position } = intactBatches(stage.disk(4), METADATA_LOG).at(-1)!;
  const { machine } = stage.cluster.node(4);
  machine.boot().disk.open(path, {}).truncate(position);
  machine.kill();
  await assert.rejects(stage.cluster.node(4).start(), /its last records are missing/);
});

scenario('a transaction that is open after a crash of all replicas is named', 0, async (stage) => {
  await stage.create('t', ALL);
  const { cluster } = stage;
  const client = new Client(cluster.client('shop'), { bootstrapServers: cluster.bootstrapServers });
  const producer = client.producer({ transactionalId: 'shop' });
  await producer.transaction(async () => {
    await producer.send({ topic: 't', value: 'order' });
    await stage.stop(ALL, 'kill');
    await stage.start(ALL);
    const { topic, firstOffset } = await stage.logged(/a transaction is open after a recovery/);
    assert.deepEqual([topic, firstOffset], ['t', 0]);
  });
});

scenario('a broker that was unregistered while it ran delays no shutdown', 1, async (stage) => {
  await stage.create('t', [1, 2]);
  await stage.site.connect().ask({ ...wire.unregisterBroker, version: 0 }, { brokerId: 3 });
  await stage.stop([3], 'kill');
  const startMs = stage.site.nowMs;
  await stage.stop([1]);
  assert.ok(stage.site.nowMs - startMs < 15_000);
});

scenario('a quorum on empty disks gives out no producer id of the real one', 0, async (stage) => {
  const next = async (): Promise<number> =>
    stage.cluster.node(2).insides!.metadata.producerIds.next();
  const first = await next();
  await stage.site.sleep(2000);
  await stage.stop(ALL);
  for (const id of [2, 3]) stage.replaceDisk(id);
  await stage.start([2, 3]);
  assert.ok((await next()) >= first + 1000);
});

scenario("the only controller goes on with a copy of a broker's metadata", 1, async (stage) => {
  const copy = stage.disk(4);
  await stage.create('t', [3]);
  await stage.write();
  await stage.stop([4], 'kill');
  await stage.stop(ALL, 'kill');
  stage.replaceDisk(4, copy);
  await stage.resetMetadata(4);
  const [from, to] = [3, 4].map((id) => stage.cluster.node(id).machine.boot().disk);
  const folder = `${DATA}/__cluster_metadata-0`;
  to!.makeDirectory(folder);
  for (const { name } of from!.list(folder))
    to!.replaceFile(`${folder}/${name}`, from!.readFile(`${folder}/${name}`)!);
  for (const id of [3, 4]) stage.cluster.node(id).machine.kill();
  await stage.start([4, ...ALL]);
  await stage.partition.checkServed();
});

scenario('a leader whose folder is deleted while it runs is replaced', 1, async (stage) => {
  await stage.create('t', ALL);
  await stage.write();
  stage.liveDisk(1).removeDirectory(`${DATA}/t-0`);
  await stage.site.until('another leads', () => (stage.leader === 2 ? undefined : 'not yet'));
  await stage.stop([1]);
  await stage.start([1]);
  await stage.partition.checkServed();
});

scenario('a segment that is deleted while it is open survives a restart', 1, async (stage) => {
  await stage.create('t', [1]);
  await stage.write();
  stage.liveDisk(1).remove(`${DATA}/t-0/${'0'.repeat(20)}.log`);
  await stage.logged(/a deleted segment was restored/);
  await stage.write();
  await stage.backUp(1);
});

scenario('a share group that has accepted lost records shows beyond the end', 1, async (stage) => {
  const { cluster } = stage;
  const client = new Client(cluster.client('lab'), { bootstrapServers: cluster.bootstrapServers });
  const admin = client.admin();
  // The group's coordinator has no replica of two of these.
  const partitions = ALL.map((id) => ({ topic: `on-${id}`, partition: 0, startOffset: 0 }));
  for (const id of ALL) await stage.create(`on-${id}`, [id]);
  await admin.alterShareGroupOffsets('workers', partitions);
  const copy = stage.disk(1);
  await client.producer().send({ topic: 'on-1', value: 'result' });
  const worker = client.shareConsumer({ groupId: 'workers' });
  worker.subscribe(['on-1']);
  while ((await worker.poll({ timeoutMs: 500 })).length === 0);
  await worker.commit();
  await worker.close();
  await stage.stop([1]);
  stage.replaceDisk(1, copy);
  await stage.start([1]);
  await stage.site.untilUp(cluster.nodes);
  const offsets = await admin.listShareGroupOffsets('workers', partitions);
  assert.deepEqual(
    offsets.map(({ startOffset }) => startOffset),
    [1, 0, 0],
  );
});

for (const [what, later] of [
  ['another leader of the same epoch', 0],
  ['an epoch that the quorum has not reached', 5],
] as const) {
  scenario(`a broker that remembers ${what} joins`, 3, async (stage) => {
    await stage.create('t', ALL);
    await stage.stop([1]);
    const { id, epoch } = stage.site.controller!.quorum.leader;
    const other = [4, 5, 6].find((each) => each !== id);
    const state = { leaderId: other, leaderEpoch: epoch + later, votedId: -1, data_version: 1 };
    const { machine } = stage.cluster.node(1);
    const text = JSON.stringify({ ...state, votedDirectoryId: 'A'.repeat(22) });
    machine.boot().disk.replaceFile(`${DATA}/${METADATA_LOG}/quorum-state`, Buffer.from(text));
    machine.kill();
    await stage.start([1]);
    await stage.partition.checkServed();
  });
}

scenario('a replica is not removed in favour of one that has just lost power', 1, async (stage) => {
  await stage.create('t', [1, 2]);
  await stage.write();
  stage.cluster.held.add(stage.cluster.node(2));
  stage.cluster.powerOff(stage.cluster.node(2), 'lost');
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [2] }] }];
  const asker = stage.cluster.asker(stage.cluster.client('shell'));
  await asker.ask(
    { ...wire.alterPartitionReassignments, version: 0 },
    { timeoutMs: 30_000, topics },
  );
  await stage.start([2]);
  await stage.partition.checkServed();
});

for (const when of ['before', 'while'] as const) {
  scenario(`a topic that is recreated ${when} a broker is down lacks nothing`, 1, async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    await stage.site.sleep(6000);
    if (when === 'while') await stage.stop([3], 'kill');
    const request = { topicNames: ['t'], timeoutMs: 5000 };
    await stage.site.connect().ask({ ...wire.deleteTopics, version: 5 }, request);
    await stage.create('t', ALL);
    await stage.site.sleep(200);
    await stage.stop([3], 'kill');
    await stage.start([3]);
    const messages = stage.cluster.node(3).lines.map(({ message }) => message);
    assert.doesNotMatch(messages.join(), /committed records are missing/);
  });
}
