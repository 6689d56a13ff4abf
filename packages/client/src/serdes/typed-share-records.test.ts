import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { Client } from '../client.ts';
import type { AcknowledgementResult } from '../share-consumer/results.ts';
import type { ShareConsumer } from '../share-consumer/share-consumer.ts';
import { prepared, remainingRecords, take } from '../testing/share-group.ts';
import { type BrokerContext, playWithBroker } from '../testing/simulated-broker.ts';
import * as serdes from './built-in.ts';
import { ShareDeserializationError } from './errors.ts';
import type { Serde } from './serde.ts';

interface Order {
  readonly id: number;
}

const orders: Serde<Order> = serdes.json<Order>();
const options = { groupId: 'g', topics: 't', value: orders } as const;

/** Three valid orders, with an unreadable record between them. */
async function withOrders(context: BrokerContext): Promise<Client> {
  const client = await prepared(context);
  const values = ['{"id":0}', '{"id":1}', 'what?', '{"id":3}'];
  await client.producer().sendAll(values.map((value) => ({ topic: 't', key: 'k', value })));
  return client;
}

/** Reads until it has this many orders. Returns the unreadable records. */
async function readThrough(
  consumer: ShareConsumer<Buffer, Order>,
  count: number,
  onError: (error: ShareDeserializationError) => void = () => undefined,
): Promise<readonly string[]> {
  const unread: string[] = [];
  for (let left = count; left > 0;) {
    try {
      for await (const { value } of consumer) {
        assert.equal(typeof value?.id, 'number');
        left -= 1;
        if (left === 0) break;
      }
    } catch (error) {
      assert.ok(error instanceof ShareDeserializationError);
      unread.push(`${error.record.value?.toString()} ×${error.record.deliveryCount}`);
      onError(error);
    }
  }
  return unread;
}

suite('a typed share consumer', () => {
  test('returns deserialized records that can be acknowledged', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const producer = client.producer({ key: serdes.string, value: orders });
      await producer.sendAll([
        { topic: 't', key: 'a', value: { id: 1 }, headers: { n: '1' } },
        { topic: 't', value: { id: 2 } },
        { topic: 't', key: 'a' },
      ]);
      const consumer = client.shareConsumer({ ...options, key: serdes.string });
      const [first, second, third] = await take(consumer, 3);
      // This also checks the types.
      const id: number | undefined = first?.value?.id;
      const key: string | null | undefined = first?.key;
      assert.deepEqual([key, id], ['a', 1]);
      assert.equal(first?.headers[0]?.value?.toString(), '1');
      assert.ok(first.timestamp > 0 && first.size > 0 && first.isAcknowledged);
      assert.deepEqual([second?.key, second?.value], [null, { id: 2 }]);
      assert.deepEqual([third?.key, third?.value, third?.deliveryCount], ['a', null, 1]);
      third?.release();
      assert.throws(() => third?.accept(), /acknowledged already/);
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), [' ×2']);
    }));

  test('keeps the order and the delivery counts with an asynchronous serde', () =>
    playWithBroker(async (context) => {
      await using client = await prepared(context);
      const ids = Array.from({ length: 9 }, (_, id) => id);
      await client
        .producer({ value: orders })
        .sendAll(ids.map((id) => ({ topic: 't', value: { id } })));
      const slow: Serde<Order> = {
        ...orders,
        deserialize: (bytes, where, record) => {
          const order = orders.deserialize(bytes, where, record);
          return record.offset % 2 === 0 ? context.world.clock.sleep(5).then(() => order) : order;
        },
      };
      await using consumer = client.shareConsumer({ ...options, value: slow });
      const records = await take(consumer, 9);
      assert.deepEqual(
        records.map(({ value, deliveryCount }) => [value?.id, deliveryCount]),
        ids.map((id) => [id, 1]),
      );
    }));
});

suite('a record that no member of a share group can deserialize', () => {
  test('is delivered again up to the limit, without blocking others', () =>
    playWithBroker(async (context) => {
      await using client = await withOrders(context);
      const consumer = client.shareConsumer(options);
      assert.deepEqual(await readThrough(consumer, 3), ['what? ×1']);
      await consumer.commit();
      await client.producer({ value: orders }).send({ topic: 't', value: { id: 4 } });
      const later = ['what? ×2', 'what? ×3', 'what? ×4', 'what? ×5'];
      const unread: string[] = [];
      for (const each of later) {
        await assert.rejects(
          async () => {
            for await (const { value } of consumer) assert.equal(value?.id, 4);
          },
          ({ record }: ShareDeserializationError) => {
            unread.push(`${record.value?.toString()} ×${record.deliveryCount}`);
            return true;
          },
          each,
        );
      }
      assert.deepEqual(unread, later);
      await consumer.commit();
      await consumer.close();
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('is not delivered again if rejected', () =>
    playWithBroker(async (context) => {
      await using client = await withOrders(context);
      for (const acknowledgement of ['implicit', 'explicit'] as const) {
        const results: AcknowledgementResult[] = [];
        const consumer = client.shareConsumer({
          ...options,
          acknowledgement,
          onAcknowledged: (result) => results.push(result),
        });
        // The explicit member only gets the record after the other has released it.
        if (acknowledgement === 'implicit') {
          await readThrough(consumer, 3, ({ record }) => record.release());
        } else {
          await assert.rejects(take(consumer, 1), ({ record }: ShareDeserializationError) => {
            record.reject();
            return true;
          });
        }
        await consumer.commit();
        await consumer.close();
        const types = results.flatMap(({ ranges }) => ranges.map(({ type }) => type));
        const expected = acknowledgement === 'implicit' ? 'release' : 'reject';
        assert.ok(types.includes(expected), types.join());
      }
      assert.deepEqual(await remainingRecords(client), []);
    }));

  test('is rejected by default if onUnreadable handles it', () =>
    playWithBroker(async (context) => {
      await using client = await withOrders(context);
      const seen: string[] = [];
      const types: string[] = [];
      const { promise: cameAgain, resolve: comesAgain } = Promise.withResolvers<void>();
      const consumer = client.shareConsumer({
        ...options,
        onUnreadable: ({ record }) => {
          seen.push(`${record.value?.toString()} ×${record.deliveryCount}`);
          if (record.deliveryCount === 1) record.release();
          else comesAgain();
        },
        onAcknowledged: ({ ranges }) => {
          for (const { type, firstOffset } of ranges) if (firstOffset === 2) types.push(type);
        },
      });
      assert.deepEqual(
        (await take(consumer, 3)).map(({ value }) => value?.id),
        [0, 1, 3],
      );
      await consumer.commit();
      const next = take(consumer, 1);
      await cameAgain;
      await client.producer({ value: orders }).send({ topic: 't', value: { id: 4 } });
      assert.equal((await next)[0]?.value?.id, 4);
      await consumer.commit();
      await consumer.close();
      assert.deepEqual(seen, ['what? ×1', 'what? ×2']);
      assert.deepEqual(types, ['release', 'reject']);
      assert.deepEqual(await remainingRecords(client), []);
    }));
});
