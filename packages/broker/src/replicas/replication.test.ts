/** Several brokers that replicate partitions, on simulated machines. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder, readRecords } from '@odradek/wire/records';
import { ReplicaCluster } from '../testing/replica-cluster.ts';
import type { Replica } from './replica.ts';

const settings = { 'min.insync.replicas': '2', 'replica.lag.time.max.ms': '2000' };

async function started(seed: number, brokers = 3, more: Record<string, string> = {}) {
  const cluster = new ReplicaCluster({ seed, brokers, settings: { ...settings, ...more } });
  await cluster.start();
  return cluster;
}

function valuesIn(replica: Replica, upTo = replica.endOffset): string[] {
  const values: string[] = [];
  for (let offset = replica.logStartOffset; offset < upTo;) {
    const { records } = replica.log.read(offset, { bytesMax: 1 << 20, upTo, minOneBatch: true });
    if (records.length === 0) break;
    for (const record of readRecords(records)) {
      if (record.offset >= offset) values.push(Buffer.from(record.value ?? []).toString());
      offset = Math.max(offset, record.offset + 1);
    }
  }
  return values;
}

function replicaOf(cluster: ReplicaCluster, id: number, partition = 0): Replica {
  const replica = cluster.node(id).replica('orders', partition);
  assert.ok(replica !== undefined, `broker ${id} holds no orders-${partition}`);
  return replica;
}

/** The answer to a record, which may be there already. */
function produced(cluster: ReplicaCluster, id: number, value: string, acks = -1, timeoutMs = 5000) {
  const answers: { code: number; offset: number }[] = [];
  const answered = (code: number, offset: number) => answers.push({ code, offset });
  cluster.node(id).produce('orders', 0, value, answered, { acks, timeoutMs });
  return answers;
}

suite('replication', () => {
  test('copies what a leader has, and commits what all have', async () => {
    const cluster = await started(1);
    cluster.createTopic('orders', [[1, 2, 3]]);
    await cluster.pass(700);
    const answers: object[][] = [];
    for (const value of ['a', 'b', 'c']) {
      answers.push(produced(cluster, 1, value));
      await cluster.pass(20);
    }
    assert.deepEqual(answers.flat(), [
      { code: 0, offset: 0 },
      { code: 0, offset: 1 },
      { code: 0, offset: 2 },
    ]);
    assert.equal(replicaOf(cluster, 1).highWatermark, 3);
    for (const id of [2, 3]) {
      assert.deepEqual(valuesIn(replicaOf(cluster, id)), ['a', 'b', 'c']);
      assert.equal(replicaOf(cluster, id).isLeader, false);
    }
    // The next answer tells followers how far that is committed: at the latest when it is due.
    await cluster.pass(600);
    for (const id of [2, 3]) assert.equal(replicaOf(cluster, id).highWatermark, 3);
  });

  test('lets a follower answer nobody that wants a leader', async () => {
    const cluster = await started(2);
    cluster.createTopic('orders', [[1, 2, 3]]);
    await cluster.pass(700);
    const refused = produced(cluster, 2, 'a');
    await cluster.pass(10);
    assert.deepEqual(refused, [{ code: errorCode.NOT_LEADER_OR_FOLLOWER, offset: -1 }]);
  });

  test('goes on with another leader when one is killed, and brings it back', async () => {
    const cluster = await started(3);
    cluster.createTopic('orders', [[1, 2, 3]]);
    await cluster.pass(700);
    produced(cluster, 1, 'a');
    await cluster.pass(100);
    // Only the leader has this one when it dies.
    cluster.cut(1, 2);
    cluster.cut(1, 3);
    const lost = produced(cluster, 1, 'lost');
    await cluster.pass(5);
    cluster.kill(1);
    cluster.heal();
    await cluster.pass(2000);
    assert.deepEqual(lost, []);
    const { leader, isr } = cluster.partition('orders', 0);
    assert.notEqual(leader, 1);
    assert.ok(!isr.includes(1));
    const answer = produced(cluster, leader, 'b');
    await cluster.pass(100);
    assert.deepEqual(answer, [{ code: 0, offset: 1 }]);
    cluster.boot(1);
    await cluster.pass(3000);
    assert.deepEqual(valuesIn(replicaOf(cluster, 1)), ['a', 'b']);
    assert.deepEqual([...cluster.partition('orders', 0).isr].toSorted(), [1, 2, 3]);
  });

  test('takes a replica out of sync that is cut off, and refuses what too few would have', async () => {
    const cluster = await started(4);
    cluster.createTopic('orders', [[1, 2, 3]]);
    await cluster.pass(700);
    cluster.cut(1, 3);
    const first = produced(cluster, 1, 'a');
    await cluster.pass(1000);
    assert.deepEqual(first, [], 'it waits for all that are in sync');
    await cluster.pass(3500);
    assert.deepEqual(first, [{ code: 0, offset: 0 }]);
    assert.deepEqual([...cluster.partition('orders', 0).isr].toSorted(), [1, 2]);
    cluster.cut(1, 2);
    const second = produced(cluster, 1, 'b', -1, 60_000);
    await cluster.pass(4000);
    assert.deepEqual(cluster.partition('orders', 0).isr, [1]);
    assert.deepEqual(second, [], 'it is not committed by one alone');
    const refused = produced(cluster, 1, 'c');
    const one = produced(cluster, 1, 'd', 1);
    await cluster.pass(10);
    assert.deepEqual(refused, [{ code: errorCode.NOT_ENOUGH_REPLICAS, offset: -1 }]);
    assert.deepEqual(one, [{ code: 0, offset: 2 }]);
    assert.equal(replicaOf(cluster, 1).highWatermark, 1);
    cluster.heal();
    await cluster.pass(3000);
    assert.deepEqual([...cluster.partition('orders', 0).isr].toSorted(), [1, 2, 3]);
    assert.deepEqual(second, [{ code: 0, offset: 1 }]);
    for (const id of [2, 3]) assert.deepEqual(valuesIn(replicaOf(cluster, id)), ['a', 'b', 'd']);
  });

  test('tells who waits for too long, and who waits at a leader that resigns', async () => {
    const cluster = await started(5);
    cluster.createTopic('orders', [[1, 2, 3]]);
    await cluster.pass(700);
    cluster.cut(1, 2);
    cluster.cut(1, 3);
    const late = produced(cluster, 1, 'late', -1, 300);
    const waiting = produced(cluster, 1, 'waiting', -1, 60_000);
    await cluster.pass(320);
    assert.deepEqual(late, [{ code: errorCode.REQUEST_TIMED_OUT, offset: -1 }]);
    const brokerEpoch = cluster.state.brokers.get(1)?.epoch ?? -1;
    cluster.run({ type: 'fenceBroker', brokerId: 1, brokerEpoch });
    await cluster.pass(100);
    assert.deepEqual(waiting, [{ code: errorCode.NOT_LEADER_OR_FOLLOWER, offset: -1 }]);
    cluster.heal();
    cluster.run({ type: 'unfenceBroker', brokerId: 1, brokerEpoch });
    await cluster.pass(4000);
    assert.deepEqual(valuesIn(replicaOf(cluster, 1)), [], 'what nobody else had is taken back');
    assert.deepEqual([...cluster.partition('orders', 0).isr].toSorted(), [1, 2, 3]);
  });

  test('moves a partition to other brokers, and deletes what it leaves behind', async () => {
    const cluster = await started(6, 4);
    cluster.createTopic('orders', [[1, 2]], { 'min.insync.replicas': '1' });
    await cluster.pass(700);
    for (let i = 0; i < 20; i++) produced(cluster, 1, `value ${i}`);
    await cluster.pass(100);
    cluster.run({
      type: 'alterReassignments',
      partitions: [{ topic: 'orders', partition: 0, replicas: [3, 4] }] as never,
      mayChangeReplicaCount: true,
    });
    await cluster.pass(3000);
    const { replicas, isr, leader } = cluster.partition('orders', 0);
    assert.deepEqual([replicas, [...isr].toSorted(), leader], [[3, 4], [3, 4], 3]);
    assert.equal(cluster.node(1).replica('orders', 0), undefined);
    assert.equal(cluster.node(2).replica('orders', 0), undefined);
    assert.equal(valuesIn(replicaOf(cluster, 4)).length, 20);
  });

  test('brings back a replica whose leader has deleted what it needs next', async () => {
    const cluster = await started(7);
    cluster.createTopic('orders', [[1, 2, 3]]);
    await cluster.pass(700);
    for (let i = 0; i < 5; i++) produced(cluster, 1, `value ${i}`);
    await cluster.pass(700);
    cluster.kill(3);
    await cluster.pass(1500);
    for (let i = 5; i < 10; i++) produced(cluster, 1, `value ${i}`);
    await cluster.pass(700);
    replicaOf(cluster, 1).log.deleteRecordsBefore(8);
    cluster.boot(3);
    await cluster.pass(3000);
    const replica = replicaOf(cluster, 3);
    assert.equal(replica.logStartOffset, 8);
    assert.equal(valuesIn(replica).length, 2);
    assert.deepEqual(valuesIn(replica), valuesIn(replicaOf(cluster, 1)));
    assert.deepEqual([...cluster.partition('orders', 0).isr].toSorted(), [1, 2, 3]);
  });

  test('copies a log that begins in the middle of a batch to an empty replica', async () => {
    const cluster = await started(8);
    cluster.createTopic('orders', [[1, 2]]);
    await cluster.pass(700);
    const batch = new BatchBuilder();
    for (const value of ['a', 'b', 'c', 'd']) {
      batch.append({ timestamp: 0, key: null, value: Buffer.from(value), headers: [] });
    }
    const topicId = cluster.state.topics.get('orders')?.id;
    const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
    const body = { acks: -1, timeoutMs: 5000, topicData: [{ topicId, partitionData }] };
    cluster.node(1).ask(wire.produce, { transactionalId: null, ...body });
    await cluster.pass(700);
    replicaOf(cluster, 1).log.deleteRecordsBefore(2);
    cluster.run({
      type: 'alterReassignments',
      partitions: [{ topic: 'orders', partition: 0, replicas: [1, 2, 3] }] as never,
      mayChangeReplicaCount: true,
    });
    await cluster.pass(3000);
    const replica = replicaOf(cluster, 3);
    assert.equal(replica.logStartOffset, 2);
    assert.deepEqual(valuesIn(replica), ['c', 'd']);
    assert.deepEqual([...cluster.partition('orders', 0).isr].toSorted(), [1, 2, 3]);
  });
});
