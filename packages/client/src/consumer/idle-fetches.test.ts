import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '../client.ts';
import { BOOTSTRAP, playWithBroker } from '../testing/simulated-broker.ts';

test('an idle consumer fetches seldom, and no change of its partitions waits for that', () =>
  playWithBroker(async ({ world }) => {
    await using client = new Client(world, { bootstrapServers: BOOTSTRAP });
    await client.admin().createTopics([{ name: 't', partitions: 2 }]);
    const producer = client.producer();
    const [first, second] = [
      { topic: 't', partition: 0 },
      { topic: 't', partition: 1 },
    ];
    await producer.send({ ...second, value: 'a' });
    const consumer = client.consumer({
      autoOffsetReset: 'earliest',
      fetchWaitMsMax: 100,
      idleFetchWaitMsMax: 60_000,
    });
    await consumer.assign([first]);
    const changes = {
      record: () => producer.send({ ...first, value: 'b' }),
      assign: () => consumer.assign([first, second]),
      seek: () => consumer.seek(second, 0),
      resume: async () => {
        consumer.pause([second]);
        await producer.send({ ...second, value: 'c' });
        await consumer.poll({ timeoutMs: 5000 });
        consumer.resume([second]);
      },
    };
    for (const [name, change] of Object.entries(changes)) {
      assert.deepEqual(await consumer.poll({ timeoutMs: 10_000 }), []);
      assert.ok(consumer.lagAgeMs(first) > 5000, `one fetch waits before ${name}`);
      await change();
      assert.equal((await consumer.poll({ timeoutMs: 200 })).length, 1, name);
    }
  }));
