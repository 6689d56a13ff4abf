/** Marked branches that random faults seldom reach, and no other scenario does. */
import assert from 'node:assert/strict';
import { basename } from 'node:path/posix';
import { Client } from '@odradek/client/any-world';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { filesOf, intactBatches } from './checkers/stored-batches.ts';
import { ALL, type Stage, scenario } from './stage.ts';
import { Table } from './stage-table.ts';
import { tieredScenario } from './stage-tier.ts';

const NODES = [...ALL, 4];

async function writeBatch(stage: Stage, value: string, count: number): Promise<void> {
  const batch = new BatchBuilder();
  for (let index = 0; index < count; index++)
    batch.append({ timestamp: stage.site.timestamp, key: null, value: Buffer.from(value) });
  const topicData = [{ name: 't', partitionData: [{ index: 0, records: batch.build() }] }];
  await stage.site.until('the batch is acknowledged', async () => {
    const request = { acks: -1, timeoutMs: 1000, topicData };
    const { responses } = await stage.site.connect().ask({ ...wire.produce, version: 9 }, request);
    return responses[0]?.partitionResponses[0]?.errorCode === 0 ? undefined : 'refused';
  });
}

async function deleteBefore(stage: Stage, offset: number): Promise<void> {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }];
  await stage.site.until('the leader deletes records', async () => {
    const request = { topics, timeoutMs: 1000 };
    const response = await stage.site.connect().ask({ ...wire.deleteRecords, version: 2 }, request);
    // The response may time out while it waits for a follower.
    const code = response.topics[0]?.partitions[0]?.errorCode;
    return code === errorCode.NONE || code === errorCode.REQUEST_TIMED_OUT ? undefined : 'refused';
  });
}

function untilInSync({ site, partition }: Stage, count: number): Promise<void> {
  return site.until('all are in sync', () =>
    site.stateOf(partition)?.isr.length === count ? undefined : 'not yet',
  );
}

/** The broker has stored the value `kept`, and not `lost`. */
function checkStored(stage: Stage, id: number): void {
  const batches = intactBatches(stage.disk(id), 't-0');
  const has = (text: string): boolean => batches.some(({ bytes }) => bytes.includes(text));
  assert.deepEqual([has('kept'), has('lost')], [true, false]);
}

scenario('a new replica copies a log that starts within a batch', 1, async (stage) => {
  await stage.create('t', [1, 3]);
  await writeBatch(stage, 'kept', 3);
  await deleteBefore(stage, 1);
  await stage.stop([3]);
  stage.replaceDisk(3);
  await stage.start([3]);
  await stage.reached('follower: new replica starts with the leader');
  await stage.reached('follower: starts within a batch');
  await untilInSync(stage, 2);
  checkStored(stage, 3);
});

scenario("a replica that ends within the leader's first batch catches up", 1, async (stage) => {
  await stage.create('t', [1, 3]);
  await stage.stop([3]);
  await writeBatch(stage, 'lost', 1);
  await stage.stop([1], 'kill');
  await stage.start([3]);
  await stage.logged(/wait for the logs/);
  await stage.recover();
  await writeBatch(stage, 'kept', 3);
  await deleteBefore(stage, 1);
  await stage.start([1]);
  await stage.reached('follower: outside of the range of the leader');
  await untilInSync(stage, 2);
  checkStored(stage, 1);
});

/** Broker 3 returns with the offsets 1 to 3 of an epoch in which a restored cluster calls `write`. */
async function reuseEpoch(stage: Stage, write: () => Promise<void>): Promise<void> {
  const startInTurn = async (): Promise<number | undefined> => {
    for (const ids of [[4, 1], [2], [3]]) await stage.start(ids);
    await untilInSync(stage, 3);
    return stage.site.stateOf(stage.partition)?.leaderEpoch;
  };
  await stage.create('t', ALL);
  await writeBatch(stage, 'first', 1);
  await stage.stop(NODES);
  const copies = NODES.map((id) => stage.disk(id));
  const epoch = await startInTurn();
  await writeBatch(stage, 'lost', 3);
  await stage.stop(NODES, 'kill');
  const late = stage.disk(3);
  for (const [index, copy] of copies.entries()) stage.replaceDisk(index + 1, copy);
  assert.equal(await startInTurn(), epoch);
  await write();
  await stage.stop([3]);
  stage.replaceDisk(3, late);
  await stage.resetMetadata(3);
  await stage.start([3]);
  await untilInSync(stage, 3);
  checkStored(stage, 3);
}

scenario('other records at the same offsets and epoch are replaced', 1, async (stage) => {
  await reuseEpoch(stage, () => writeBatch(stage, 'kept', 3));
  await stage.reached('follower: last batch differs');
  await stage.reached('follower: unconfirmed records set aside');
});

scenario('a batch within which the leader ends is removed whole', 1, async (stage) => {
  await reuseEpoch(stage, () => writeBatch(stage, 'kept', 1));
  await stage.reached('follower: truncated to the start of a batch');
});

scenario('a log that cannot be compared any more is replaced', 1, async (stage) => {
  await reuseEpoch(stage, async () => {
    await writeBatch(stage, 'deleted', 5);
    await writeBatch(stage, 'kept', 1);
    await deleteBefore(stage, 6);
  });
  await stage.reached('follower: last batch is before the start of the leader');
});

tieredScenario('a log whose last batch is only remote is replaced', async (tier, stage) => {
  await stage.write(2);
  await stage.stop([3], 'kill');
  await tier.fill(20, [1, 2]);
  await stage.resetMetadata(3);
  await stage.start([3]);
  await stage.reached('follower: last batch is in remote storage');
  await stage.partition.checkServed();
});

scenario('a follower with a full disk deletes what its leader does', 1, async (stage) => {
  await stage.create('t', [1, 3]);
  await writeBatch(stage, 'first', 3);
  const { machine, insides } = stage.cluster.node(3);
  const replica = insides!.replicas.byName('t', 0)!;
  await stage.site.until('it is committed', () => (replica.highWatermark > 0 ? undefined : 'no'));
  const { capacityBytes } = machine.drive;
  machine.drive.capacityBytes = Math.ceil(machine.drive.usedBytes() * 1.08);
  replica.reserve!.measure();
  await writeBatch(stage, 'kept', 1);
  await deleteBefore(stage, 2);
  await stage.reached('follower: waits for room');
  await stage.reached('follower: deletes with the leader while it waits for room');
  assert.deepEqual([replica.logStartOffset, replica.endOffset], [2, 3]);
  machine.drive.capacityBytes = capacityBytes;
  await stage.reached('follower: has room again');
  await untilInSync(stage, 2);
  checkStored(stage, 3);
});

scenario('a leader whose log is newer than the metadata gets a higher epoch', 1, async (stage) => {
  await stage.create('t', [3]);
  await stage.write();
  await stage.stop([3]);
  await stage.stop([4]);
  const copy = stage.disk(4);
  await stage.start([4, 3]);
  for (let round = 0; round < 3; round++) await stage.backUp(3);
  await stage.stop(NODES);
  stage.replaceDisk(4, copy);
  for (const id of ALL) await stage.resetMetadata(id);
  await stage.start(NODES);
  await stage.partition.checkServed();
  await stage.reached('recovery: leader epoch raised for a newer log');
});

scenario('a start finishes a compaction that a crash has interrupted', 1, async (stage) => {
  const table = await Table.create(stage);
  await table.put('alice', 'kept');
  await stage.stop([3], 'kill');
  const { drive } = stage.cluster.node(3).machine;
  const { path } = intactBatches(drive.image, 't-0')[0]!;
  drive.apply({ type: 'rename', from: path, to: `${path}.swap` });
  await stage.stop([1, 2]);
  await stage.start([3]);
  await stage.reached('log: interrupted compaction finished');
  checkStored(stage, 3);
});

scenario(
  'damaged metadata before a snapshot does no harm',
  1,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    const damaged = intactBatches(stage.disk(3), '__cluster_metadata-0')[1]!;
    await stage.site.until('a snapshot of node 3 has the batch', () => {
      // The name of a snapshot starts with its end offset.
      const ends = [...filesOf(stage.disk(3), '__cluster_metadata-0').keys()]
        .filter((path) => path.endsWith('.checkpoint'))
        .map((path) => Number.parseInt(basename(path), 10));
      return ends.some((end) => end >= damaged.endOffset)
        ? undefined
        : `they end at ${ends.join()}`;
    });
    await stage.stop([3]);
    const { drive } = stage.cluster.node(3).machine;
    const { file, path, position, bytes } = intactBatches(drive.image, '__cluster_metadata-0')[1]!;
    file.write(Buffer.from([~bytes.at(-1)!]), position + bytes.length - 1);
    // Without its index, the segment is read at the start.
    drive.apply({ type: 'remove', path: path.replace(/log$/, 'index') });
    await stage.start([3]);
    await stage.reached('quorum: snapshot replaces damage');
    await stage.partition.checkServed();
  },
  { 'metadata.log.max.snapshot.interval.ms': '10000' },
);

function clientOf({ cluster }: Stage): Client {
  return new Client(cluster.client('shop'), { bootstrapServers: cluster.bootstrapServers });
}

scenario(
  'a commit goes to the next coordinator if the disk of the first one fails',
  1,
  async (stage) => {
    await stage.create('t', ALL);
    await stage.write();
    const admin = clientOf(stage).admin();
    const where = { topic: 't', partition: 0 };
    await admin.alterGroupOffsets('billing', [{ ...where, offset: 1 }]);
    const { leader } = stage.site.stateOf({ topic: '__consumer_offsets', partition: 0 })!;
    stage.cluster.node(leader).machine.drive.failWhen = ({ type, path }) =>
      type === 'write' && path.includes('__consumer_offsets') ? 'EIO' : undefined;
    await admin.alterGroupOffsets('billing', [{ ...where, offset: 2 }]);
    await stage.reached('log: directory failed', 'offsets: commit failed in the log');
    await stage.reached('coordinator: partition lost with entries under way');
    const [committed] = await admin.listGroupOffsets('billing');
    assert.equal(committed?.offset, 2);
  },
  { 'offsets.topic.num.partitions': '1' },
);

scenario(
  'the next coordinator writes the marker that the first one could not',
  1,
  async (stage) => {
    const producer = clientOf(stage).producer({ transactionalId: 'billing' });
    await producer.initTransactions();
    const { leader } = stage.site.stateOf({ topic: '__transaction_state', partition: 0 })!;
    const holder = (leader % ALL.length) + 1;
    await stage.create('t', [holder]);
    await producer.transaction(async () => {
      await producer.send({ topic: 't', value: 'invoice' });
      await stage.stop([holder]);
    });
    await stage.stop([leader], 'kill');
    await stage.start(ALL);
    await stage.reached('transaction: prepared one finished by a new coordinator');
    await stage.reached('transaction: marker sent again');
    const replica = stage.cluster.node(holder).insides!.replicas.byName('t', 0)!;
    await stage.site.until('it has ended', () => (replica.lastStableOffset > 0 ? undefined : 'no'));
  },
  { 'transaction.state.log.num.partitions': '1' },
);
