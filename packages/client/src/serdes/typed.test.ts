import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { Client } from '../client.ts';
import type { Consumer } from '../consumer/consumer.ts';
import { BOOTSTRAP, type BrokerContext, playWithBroker } from '../testing/simulated-broker.ts';
import * as serdes from './built-in.ts';
import { DeserializationError, SerializationError } from './errors.ts';
import type { RecordPart, Serde } from './serde.ts';

interface Order {
  readonly id: number;
}

const clientOf = ({ world }: BrokerContext): Client =>
  new Client(world, { bootstrapServers: BOOTSTRAP, callTimeoutMs: 20_000 });
const orders: Serde<Order> = serdes.json<Order>();
const earliest = { topics: 't', autoOffsetReset: 'earliest' } as const;

async function read<Key, Value>(
  consumer: Consumer<Key, Value>,
  count: number,
): Promise<(Value | null)[]> {
  const values: (Value | null)[] = [];
  for await (const { value } of consumer) {
    values.push(value);
    if (values.length === count) break;
  }
  return values;
}

suite('typed producers and consumers', () => {
  test('name the target of a delayed record to its serializer', () =>
    playWithBroker(async (context) => {
      await using client = clientOf(context);
      const value = {
        serialize: (_: number, { topic }: RecordPart) => assert.fail(`for ${topic}.`),
      };
      const sending = client.producer({ value }).send({ topic: '__delayed.t', value: 1 });
      await assert.rejects(sending, /for t\./);
    }));

  test('return keys and values as they were sent', () =>
    playWithBroker(async (context) => {
      await using client = clientOf(context);
      const producer = client.producer({ key: serdes.string, value: orders });
      await producer.send({ topic: 't', key: 'a', value: { id: 1 }, headers: { n: '1' } });
      await producer.sendAll([
        { topic: 't', value: { id: 2 } },
        { topic: 't', key: 'a' },
      ]);
      producer.enqueue({ topic: 't', key: 'ä', value: { id: 4 } });
      await producer.flush();
      const consumer = client.consumer({ ...earliest, key: serdes.string, value: orders });
      const seen: [string | null, number | undefined][] = [];
      for await (const record of consumer) {
        // This also checks the types.
        const id: number | undefined = record.value?.id;
        seen.push([record.key, id]);
        if (record.offset === 0) {
          assert.equal(record.headers[0]?.value?.toString(), '1');
          assert.ok(record.timestamp > 0 && record.size > 0);
        }
        if (seen.length === 4) break;
      }
      assert.deepEqual(seen, [
        ['a', 1],
        [null, 2],
        ['a', undefined],
        ['ä', 4],
      ]);
    }));

  test('keep the order if a serde is asynchronous for some records', () =>
    playWithBroker(async (context) => {
      await using client = clientOf(context);
      const { clock } = context.world;
      // Like a schema registry: the first record waits for the schema's id.
      const slow: Serde<Order> = {
        serialize: (order, where) => {
          const text = orders.serialize(order, where);
          return order.id % 3 === 0 ? clock.sleep(50 - order.id).then(() => text) : text;
        },
        deserialize: (bytes, where, record) => {
          const order = orders.deserialize(bytes, where, record);
          return record.offset % 2 === 0 ? clock.sleep(5).then(() => order) : order;
        },
      };
      const producer = client.producer({ value: slow });
      const ids = Array.from({ length: 12 }, (_, id) => id);
      const sent = ids.map((id) => producer.send({ topic: 't', value: { id } }));
      producer.enqueue({ topic: 't', value: { id: 12 } });
      await producer.flush();
      assert.deepEqual(
        (await Promise.all(sent)).map(({ offset }) => offset),
        ids,
      );
      const consumer = client.consumer({ ...earliest, value: slow });
      const values = await read(consumer, 13);
      assert.deepEqual(
        values.map((order) => order?.id),
        [...ids, 12],
      );
    }));

  test('support transactions with asynchronous serdes', () =>
    playWithBroker(async (context) => {
      await using client = clientOf(context);
      const late: Serde<string> = {
        ...serdes.string,
        serialize: (text) => context.world.clock.sleep(20).then(() => text),
      };
      const producer = client.producer({ value: late, transactionalId: 'x' });
      await producer.transaction(async () => {
        await producer.enqueue({ topic: 't', value: 'a' });
        await producer.enqueue({ topic: 't', value: 'b' });
        void producer.send({ topic: 't', value: 'c' });
      });
      const options = { ...earliest, isolation: 'read_committed', value: serdes.string } as const;
      assert.deepEqual(await read(client.consumer(options), 3), ['a', 'b', 'c']);
    }));

  test('report values that cannot be serialized, and continue', () =>
    playWithBroker(async (context) => {
      await using client = clientOf(context);
      const late: Serde<number> = {
        ...serdes.integer,
        serialize: async (value, where) => serdes.integer.serialize(value, where),
      };
      for (const value of [serdes.integer, late]) {
        const producer = client.producer({ value });
        const failed = producer.send({ topic: 't', value: 0.5 });
        const sent = producer.send({ topic: 't', value: 1 });
        await assert.rejects(failed, (error: unknown) => {
          assert.ok(error instanceof SerializationError);
          assert.match(error.message, /the value of a record for t: not an integer: 0.5/);
          return true;
        });
        assert.ok((await sent).offset >= 0);
      }
    }));
});

suite('a record that cannot be deserialized', () => {
  const prepared = async (context: BrokerContext): Promise<Client> => {
    const client = clientOf(context);
    const values = ['{"id":0}', '{"id":1}', 'what?', 'how?', '{"id":4}'];
    await client.producer().sendAll(values.map((value) => ({ topic: 't', value })));
    return client;
  };

  test('is named in the error, and the consumer stays there until seek', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const consumer = client.consumer({ ...earliest, groupId: 'g', value: orders });
      const seen: number[] = [];
      const errors: string[] = [];
      while (!seen.includes(4)) {
        try {
          for await (const { value } of consumer) {
            seen.push(value?.id ?? -1);
            if (value?.id === 4) break;
          }
        } catch (error) {
          assert.ok(error instanceof DeserializationError);
          assert.match(error.message, /the value of the record of t-0 at offset [23]/);
          errors.push(`${error.offset} ${error.record.value?.toString()}`);
          assert.equal(consumer.position(error), error.offset, 'nothing is lost');
          // After the first error, it returns the same record again.
          if (errors.length > 1) consumer.seek(error, error.offset + 1);
        }
      }
      assert.deepEqual(seen, [0, 1, 4]);
      assert.deepEqual(errors, ['2 what?', '2 what?', '3 how?']);
    }));

  test('is skipped if onUnreadable returns', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const producer = client.producer();
      const consumer = client.consumer({
        ...earliest,
        value: orders,
        onUnreadable: async ({ record: { key, value }, message }) => {
          await producer.send({ topic: 'unreadable', key, value, headers: { error: message } });
        },
      });
      assert.deepEqual(
        (await read(consumer, 3)).map((order) => order?.id),
        [0, 1, 4],
      );
      const kept = client.consumer({ topics: 'unreadable', autoOffsetReset: 'earliest' });
      assert.deepEqual((await read(kept, 2)).map(String), ['what?', 'how?']);
    }));

  test('ends the iteration if onUnreadable throws', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const refuse = (): void => {
        throw new RangeError('enough');
      };
      const consumer = client.consumer({ ...earliest, value: orders, onUnreadable: refuse });
      await assert.rejects(read(consumer, 3), /enough/);
      assert.equal(consumer.position({ topic: 't', partition: 0 }), 2);
    }));
});
