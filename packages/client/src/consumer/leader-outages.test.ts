import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '../client.ts';
import { CLUSTER_BOOTSTRAP, playWithCluster } from '../testing/simulated-broker.ts';

test('each seek while the leader is down gets the whole call timeout', () =>
  playWithCluster(async ({ world, restart }) => {
    const callTimeoutMs = 20_000;
    await using client = new Client(world, { bootstrapServers: CLUSTER_BOOTSTRAP, callTimeoutMs });
    await client.admin().createTopics([{ name: 't', partitions: 1, replicationFactor: 1 }]);
    await using producer = client.producer();
    await producer.send({ topic: 't', value: 'a' });
    const [topic] = await client.admin().describeTopics(['t']);
    const leader = topic?.partitions[0]?.leader;
    assert.ok(leader !== undefined);
    await using consumer = client.consumer();
    await consumer.assign([{ topic: 't', partition: 0 }]);
    for (let outageCount = 0; outageCount < 3; outageCount++) {
      const outage = restart(leader, callTimeoutMs / 4);
      consumer.seekToBeginning();
      const blocks = await consumer.poll({ timeoutMs: callTimeoutMs });
      const values = blocks.flatMap((block) => Array.from(block, ({ value }) => `${value}`));
      assert.deepEqual(values, ['a']);
      await outage;
      assert.deepEqual(await consumer.poll({ timeoutMs: 2 * callTimeoutMs }), []);
    }
  }));
