/** What is acknowledged after a partition has gone on without its last records is not lost. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { createTopic } from './requests/questions.ts';
import { ALL, type Stage, scenario } from './stage.ts';

const TOPIC_RESOURCE = 2;
const ONE_STATE_PARTITION = {
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '2',
  'transaction.state.log.min.isr': '1',
};

function setRetention(stage: Stage, value: string): Promise<void> {
  const configs = [{ name: 'retention.ms', configOperation: 0, value }];
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: 't', configs }];
  return stage.send({ ...wire.incrementalAlterConfigs, version: 1 }, { resources });
}

function clientOf({ cluster }: Stage): Client {
  return new Client(cluster.client('shop'), { bootstrapServers: cluster.bootstrapServers });
}

async function goOnWith(stage: Stage, id: number): Promise<void> {
  await stage.start([id]);
  await stage.logged(/wait for the logs/);
  await stage.recover();
}

for (const [what, laterCount] of [
  ['all', 0],
  ['most', 2],
] as const) {
  scenario(`a replica on which ${what} records expired gets the new ones`, 1, async (stage) => {
    const configs = { 'min.insync.replicas': '1' };
    await createTopic(stage.site.connect(), {
      name: 't',
      partitionCount: 1,
      replicas: [1, 3],
      configs,
    });
    await stage.write(2);
    await stage.stop([3]);
    await stage.write(10);
    const logOf = (id: number) => stage.cluster.node(id).insides!.replicas.byName('t', 0)!.log;
    await setRetention(stage, '1000');
    await stage.site.until('records expire', () => (logOf(1).size === 0 ? undefined : 'not yet'));
    await setRetention(stage, '-1');
    await stage.write(laterCount);
    await stage.stop([1], 'kill');
    stage.partition.survival.restored(0, stage.site.nowMs);
    await goOnWith(stage, 3);
    await stage.write(20);
    await stage.start([1]);
    await stage.partition.checkServed();
    assert.equal(logOf(1).logStartOffset, 0);
    await stage.reached('follower: deleted offsets are copied again');
  });
}

for (const [what, keptCount, newCount] of [
  ['all', 0, 20],
  ['all', 0, 2],
  ['most', 1, 20],
] as const) {
  scenario(
    `DeleteRecords of ${what} lost records does not apply to ${newCount} new batches`,
    1,
    async (stage) => {
      await stage.create('t', [1, 3]);
      await stage.write(2);
      await stage.stop([3]);
      await stage.write(10);
      const logOf = (id: number) => stage.cluster.node(id).insides!.replicas.byName('t', 0)!.log;
      const partitions = [{ partitionIndex: 0, offset: logOf(1).endOffset - keptCount }];
      const request = { topics: [{ name: 't', partitions }], timeoutMs: 1000 };
      await stage.send({ ...wire.deleteRecords, version: 2 }, request);
      await stage.site.sleep(70_000);
      assert.equal(logOf(1).logStartOffset, partitions[0]?.offset);
      await stage.stop([1], 'kill');
      stage.partition.survival.restored(0, stage.site.nowMs);
      await goOnWith(stage, 3);
      await stage.write(newCount);
      for (let life = 0; life < 2; life++) {
        await stage.stop([1], 'kill');
        await stage.start([1]);
        await stage.partition.checkServed();
        assert.equal(logOf(1).logStartOffset, 0);
      }
    },
  );
}

for (const [who, id, replicas] of [
  ['a follower', 3, [1, 3]],
  ['a leader', 3, [3, 1]],
  ['the only replica', 3, [3]],
] as const) {
  for (const how of ['frozen', 'cut off'] as const) {
    scenario(`${who} that was ${how} does not apply an outdated retention`, 1, async (stage) => {
      await stage.create('t', [...replicas]);
      await setRetention(stage, '20000');
      await stage.write();
      const { machine } = stage.cluster.node(id);
      if (how === 'frozen') machine.pause();
      else stage.cluster.isolate(machine);
      await stage.logged(/broker fenced/);
      await setRetention(stage, '-1');
      await stage.site.sleep(30_000);
      stage.cluster.heal();
      await stage.site.sleep(30_000);
      if (replicas[0] === id) await stage.logged(/retention and compaction wait/);
      const { log } = stage.cluster.node(id).insides!.replicas.byName('t', 0)!;
      assert.equal(log.logStartOffset, 0);
      await stage.partition.checkServed();
      await setRetention(stage, '1000');
      await stage.site.until('records expire', () => (log.size === 0 ? undefined : 'not yet'));
    });
  }
}

scenario(
  'a producer gets a new id once the transaction log is seen to have gone back',
  1,
  async (stage) => {
    const client = clientOf(stage);
    const send = async (value: string): Promise<void> => {
      const producer = client.producer({ transactionalId: 'billing' });
      await producer.transaction(() => producer.send({ topic: 't', value }));
    };
    await stage.create('t', ALL);
    await send('first');
    const { replicas } = stage.site.stateOf({ topic: '__transaction_state', partition: 0 })!;
    const [ahead = 0, behind = 0] = replicas;
    await stage.stop([behind]);
    for (let run = 0; run < 5; run++) await send('before');
    await stage.stop([ahead], 'kill');
    await goOnWith(stage, behind);
    await assert.rejects(send('refused'));
    await send('after');
    await stage.logged(/a partition knows a newer producer epoch/);
  },
  ONE_STATE_PARTITION,
);

scenario('a transaction that a recovered leader has open is named', 1, async (stage) => {
  await stage.create('t', [1, 3]);
  const client = clientOf(stage);
  const producer = client.producer({ transactionalId: 'billing' });
  const aborted = producer.transaction(async () => {
    await producer.send({ topic: 't', value: 'invoice' });
    await stage.stop([3]);
    throw new Error('declined');
  });
  await assert.rejects(aborted, /declined/);
  await stage.write();
  await stage.stop([1], 'kill');
  await goOnWith(stage, 3);
  assert.equal((await stage.logged(/a transaction is open after a recovery/))['topic'], 't');
  const next = client.producer({ transactionalId: 'billing' });
  await next.transaction(() => next.send({ topic: 't', value: 'receipt' }));
  const { firstOffset, lastOffset } = await stage.logged(/the marker of a transaction is lost/);
  assert.deepEqual([firstOffset, lastOffset], [0, 0]);
});

scenario('a batch is not taken for a retry from a transaction that has ended', 1, async (stage) => {
  await stage.create('t', ALL);
  await clientOf(stage).producer({ transactionalId: 'billing' }).initTransactions();
  const asker = stage.site.connect();
  const id = { transactionalId: 'billing' };
  const init = { ...id, transactionTimeoutMs: 60_000 };
  const { producerId, producerEpoch } = await asker.ask(
    { ...wire.initProducerId, version: 2 },
    init,
  );
  const who = { ...id, producerId, producerEpoch };
  const begin = (): Promise<unknown> =>
    asker.ask(
      { ...wire.addPartitionsToTxn, version: 3 },
      {
        v3AndBelowTransactionalId: 'billing',
        v3AndBelowProducerId: producerId,
        v3AndBelowProducerEpoch: producerEpoch,
        v3AndBelowTopics: [{ name: 't', partitions: [0] }],
      },
    );
  const sendFirstBatch = async (): Promise<number | undefined> => {
    const producer = { producerId, producerEpoch, baseSequence: 0, isTransactional: true };
    const batch = new BatchBuilder({ producer });
    batch.append({ timestamp: stage.site.timestamp, key: null, value: Buffer.from('invoice') });
    const topicData = [{ name: 't', partitionData: [{ index: 0, records: batch.build() }] }];
    const request = { ...id, acks: -1, timeoutMs: 1000, topicData };
    const { responses } = await asker.ask({ ...wire.produce, version: 9 }, request);
    return responses[0]?.partitionResponses[0]?.errorCode;
  };
  await begin();
  assert.deepEqual([await sendFirstBatch(), await sendFirstBatch()], [0, 0]);
  await asker.ask({ ...wire.endTxn, version: 3 }, { ...who, committed: true });
  await stage.site.sleep(1000);
  await begin();
  assert.equal(await sendFirstBatch(), errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
});
