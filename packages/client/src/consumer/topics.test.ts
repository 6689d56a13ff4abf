/** Missing, deleted and recreated topics. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { Client } from '../client.ts';
import { TimeoutError } from '../errors/errors.ts';
import { HOST, PORT, play } from '../testing/scripted-broker.ts';
import { BOOTSTRAP, type BrokerContext, playWithBroker } from '../testing/simulated-broker.ts';
import { Assignment } from './assignment.ts';
import { RecordBlock } from './block.ts';
import type { Consumer } from './consumer.ts';

const settings = { 'auto.create.topics.enable': 'false' };

async function clientWith({ world }: BrokerContext, topics: readonly string[]): Promise<Client> {
  const client = new Client(world, { bootstrapServers: BOOTSTRAP, callTimeoutMs: 20_000 });
  await client.admin().createTopics(topics.map((name) => ({ name })));
  return client;
}

const write = async (client: Client, topic: string, values: readonly string[]): Promise<void> => {
  await using producer = client.producer();
  await producer.sendAll(values.map((value) => ({ topic, value })));
};

async function read(consumer: Consumer, count: number): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of consumer) if (values.push(`${value}`) === count) break;
  return values;
}

suite('a missing topic', () => {
  for (const how of ['subscribe', 'assign'] as const) {
    test(`does not delay others, and is read once it exists (${how})`, () =>
      playWithBroker(
        async (context) => {
          await using client = await clientWith(context, ['there']);
          await write(client, 'there', ['a']);
          await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
          const topics = ['missing', 'there'];
          if (how === 'subscribe') consumer.subscribe(topics);
          else await consumer.assign(topics.map((topic) => ({ topic, partition: 0 })));
          const startMs = context.world.clock.monotonicMs();
          assert.deepEqual(await read(consumer, 1), ['a']);
          const tookMs = context.world.clock.monotonicMs() - startMs;
          assert.ok(tookMs < 2000, `${tookMs} ms`);
          const late = read(consumer, 1);
          // Longer than the call timeout, which does not apply because another topic exists.
          await context.world.clock.sleep(60_000);
          await client.admin().createTopics([{ name: 'missing' }]);
          await write(client, 'missing', ['b']);
          assert.deepEqual(await late, ['b']);
        },
        { settings },
      ));

    test(`is an error after a while if there is nothing else to read (${how})`, () =>
      playWithBroker(
        async (context) => {
          await using client = await clientWith(context, []);
          await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
          if (how === 'subscribe') consumer.subscribe('mistyped');
          else await consumer.assign([{ topic: 'mistyped', partition: 0 }]);
          await assert.rejects(read(consumer, 1), (error: unknown) => {
            assert.ok(error instanceof TimeoutError);
            assert.match(error.message, /topic mistyped.*UNKNOWN_TOPIC_OR_PARTITION/);
            return true;
          });
        },
        { settings },
      ));

    for (const isFirstCreated of [true, false]) {
      const first = isFirstCreated ? 'that has appeared' : 'that is no longer wanted';
      test(`gets the whole time, also after a wait for a topic ${first} (${how})`, () =>
        playWithBroker(
          async (context) => {
            await using client = await clientWith(context, []);
            await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
            const want = async (topics: readonly string[]): Promise<void> => {
              if (how === 'subscribe') consumer.subscribe(topics);
              else await consumer.assign(topics.map((topic) => ({ topic, partition: 0 })));
              await consumer.poll({ timeoutMs: 15_000 });
            };
            await want(['first']);
            if (isFirstCreated) await client.admin().createTopics([{ name: 'first' }]);
            else await consumer.assign([]);
            await consumer.poll({ timeoutMs: 60_000 });
            await want(['second']);
            await client.admin().createTopics([{ name: 'second' }]);
            await write(client, 'second', ['a']);
            assert.deepEqual(await read(consumer, 1), ['a']);
          },
          { settings },
        ));
    }
  }
});

suite('a deleted topic', () => {
  for (const groupId of [undefined, 'g']) {
    test(`that was recreated is read as autoOffsetReset says (group: ${groupId})`, () =>
      playWithBroker(async (context) => {
        await using client = await clientWith(context, ['t']);
        const values = Array.from({ length: 10 }, (_, number) => `old ${number}`);
        await write(client, 't', values);
        const options = { topics: 't', autoOffsetReset: 'earliest' } as const;
        await using consumer = client.consumer(
          groupId === undefined ? options : { ...options, groupId },
        );
        assert.deepEqual(await read(consumer, 10), values);
        const admin = client.admin();
        await admin.deleteTopics(['t']);
        await admin.createTopics([{ name: 't' }]);
        await write(client, 't', ['new 0', 'new 1']);
        assert.deepEqual(await read(consumer, 2), ['new 0', 'new 1']);
        if (groupId === undefined) return;
        await consumer.commit();
        assert.equal((await consumer.committed())[0]?.offset, 2);
      }));
  }

  test('that was recreated has its own beginning, whatever autoOffsetReset says', () =>
    playWithBroker(async (context) => {
      await using client = await clientWith(context, ['t']);
      await write(client, 't', ['old']);
      await using consumer = client.consumer({ autoOffsetReset: 'latest' });
      await consumer.assign([{ topic: 't', partition: 0 }]);
      consumer.seekToBeginning();
      assert.deepEqual(await read(consumer, 1), ['old']);
      const admin = client.admin();
      await admin.deleteTopics(['t']);
      await admin.createTopics([{ name: 't' }]);
      await consumer.poll({ timeoutMs: 5000 });
      await write(client, 't', ['new 0', 'new 1', 'new 2']);
      await admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 1 }]);
      consumer.seekToBeginning();
      assert.deepEqual(await read(consumer, 2), ['new 1', 'new 2']);
    }));

  test('delays neither close nor other commits', () =>
    playWithBroker(
      async (context) => {
        await using client = await clientWith(context, ['gone', 'left']);
        await write(client, 'gone', ['a']);
        await write(client, 'left', ['b']);
        const topics = ['gone', 'left'];
        const options = { groupId: 'g', topics, autoOffsetReset: 'earliest' } as const;
        const consumer = client.consumer(options);
        assert.deepEqual((await read(consumer, 2)).sort(), ['a', 'b']);
        // The last record of a loop that was left is not processed yet.
        consumer.seek({ topic: 'gone', partition: 0 }, 1);
        consumer.seek({ topic: 'left', partition: 0 }, 1);
        await client.admin().deleteTopics(['gone']);
        const startMs = context.world.clock.monotonicMs();
        await consumer.close();
        const tookMs = context.world.clock.monotonicMs() - startMs;
        assert.ok(tookMs < 1000, `${tookMs} ms`);
        const committed = await client.admin().listGroupOffsets('g');
        const offsets = committed.map(({ topic, offset }) => [topic, offset]);
        assert.deepEqual(offsets, [['left', 1]]);
      },
      { settings },
    ));
});

suite('many topics', () => {
  test('are requested together, and later only new ones', () =>
    play(async ({ broker, world }) => {
      const names = Array.from({ length: 50 }, (_, number) => `t${number}`);
      for (const name of names) broker.addTopic(name, 1);
      const asked: number[] = [];
      await using client = new Client(world, {
        bootstrapServers: `${HOST}:${PORT}`,
        observer: {
          onDone: ({ api }, { size }) => void (api === 'Metadata' && asked.push(size)),
        },
      });
      broker.on(wire.listOffsets.request, wire.listOffsets.response, () => 'silence');
      const consumer = client.consumer({ topics: names });
      await consumer.poll({ timeoutMs: 100 });
      assert.equal(consumer.assignment.length, 50);
      const [, all = 0, ...more] = asked;
      assert.deepEqual(more, []);
      broker.addTopic('new', 1);
      consumer.subscribe([...names, 'new']);
      await consumer.poll({ timeoutMs: 100 });
      assert.equal(consumer.assignment.length, 51);
      assert.equal(asked.length, 3);
      assert.ok((asked[2] ?? 0) < all / 10, `${asked}`);
    }));
});

suite('the partitions of a consumer', () => {
  const block = (partition: number, offset: number): RecordBlock =>
    new RecordBlock(Buffer.alloc(0), {
      ...{ topic: 't', partition, offset, aborted: [], checkCrcs: false, highWatermark: 0 },
    });

  test('are checked only after changes', () => {
    const assignment = new Assignment();
    const partitions = Array.from({ length: 1000 }, (_, partition) =>
      assignment.add({ topic: 't', partition }, 'earliest'),
    );
    assert.equal(assignment.takeChanged().size, 1000);
    assert.equal(assignment.lookups.size, 1000);
    for (const partition of partitions) partition.seek(0);
    assignment.takeChanged();
    assert.equal(assignment.lookups.size, 0);
    partitions[7]?.buffer(block(7, 0));
    assert.deepEqual([...assignment.takeChanged()], [partitions[7]]);
    assert.equal(assignment.nextReady(), partitions[7]);
    partitions[7]?.take();
    assert.equal(assignment.nextReady(), undefined);
    assert.deepEqual([...assignment.takeChanged()], [partitions[7]]);
    for (const partition of partitions) partition.isPaused = false;
    assert.equal(assignment.takeChanged().size, 0);
  });

  test('take turns, except for paused and revoked ones', () => {
    const assignment = new Assignment();
    const [a, b, c] = [0, 1, 2].map((partition) => {
      const added = assignment.add({ topic: 't', partition }, 'earliest');
      for (const offset of [0, 1]) added.buffer(block(partition, offset));
      return added;
    });
    assert.deepEqual([assignment.nextReady(), assignment.nextReady()], [a, b]);
    if (c !== undefined) c.isPaused = true;
    assert.deepEqual([assignment.nextReady(), assignment.nextReady()], [a, b]);
    if (a !== undefined) assignment.remove(a);
    assert.deepEqual([assignment.nextReady(), assignment.nextReady()], [b, b]);
    if (c !== undefined) c.isPaused = false;
    assert.deepEqual([assignment.nextReady(), assignment.nextReady()], [b, c]);
  });
});
