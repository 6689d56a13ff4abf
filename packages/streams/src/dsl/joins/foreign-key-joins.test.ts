import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { Client, serdes } from '@odradek/client/any-world';
import { isLongRun } from '@odradek/world/testing/run-length';
import * as fc from 'fast-check';
import { BOOTSTRAP, playWithBroker } from '../../../../client/src/testing/simulated-broker.ts';
import { StreamsBuilder, type Topology, TopologyTestDriver } from '../../index.ts';
import { KafkaStreams } from '../../runtime/kafka-streams.ts';

const texts = { key: serdes.string, value: serdes.string };
const bytes = { key: serdes.buffer, value: serdes.buffer };

/** Orders refer to a customer by what stands before the colon. */
const customerOf = (order: string): string | null => order.split(':')[0] || null;

function orders({ isLeft }: { readonly isLeft: boolean }): Topology {
  const builder = new StreamsBuilder();
  const table = builder.table('orders', texts);
  const customers = builder.table('customers', texts);
  const options = { ...texts, name: 'joined', store: 'result' };
  const joined = isLeft
    ? table.leftJoinByForeignKey(customers, customerOf, (a, b) => `${a} ${b}`, options)
    : table.joinByForeignKey(customers, customerOf, (a, b) => `${a} ${b}`, options);
  joined.toStream().to('out');
  return builder.build();
}

interface Change {
  readonly topic: string;
  readonly key: string;
  readonly value: string | null;
}

const changes: fc.Arbitrary<Change[]> = fc.array(
  fc.oneof(
    fc.record({
      topic: fc.constant('orders'),
      key: fc.constantFrom('1', '2', '12'),
      value: fc.option(fc.constantFrom('a:tea', 'a:milk', 'ab:tea', ':nobody')),
    }),
    fc.record({
      topic: fc.constant('customers'),
      key: fc.constantFrom('a', 'ab'),
      value: fc.option(fc.constantFrom('Ann', 'Abe')),
    }),
  ),
  { maxLength: 40 },
);

function pipe(driver: TopologyTestDriver, records: readonly Change[]): void {
  for (const { topic, ...record } of records)
    driver.createInputTopic(topic, texts).pipeInput(record);
}

/** What the result must be, from the last values of both tables. */
function expectedOf(
  records: readonly Change[],
  { isLeft }: { readonly isLeft: boolean },
): Record<string, string> {
  const tables = { orders: new Map<string, string>(), customers: new Map<string, string>() };
  for (const { topic, key, value } of records) {
    const table = topic === 'orders' ? tables.orders : tables.customers;
    if (value === null) table.delete(key);
    else table.set(key, value);
  }
  const result: Record<string, string> = {};
  for (const [key, order] of tables.orders) {
    const customer = tables.customers.get(customerOf(order) ?? '');
    if (customer !== undefined || isLeft) result[key] = `${order} ${customer ?? null}`;
  }
  return result;
}

function resultOf(driver: TopologyTestDriver): Record<string, string> {
  const entries = driver.getKeyValueStore<string, string>('result').entries();
  return Object.fromEntries(Array.from(entries, ([key, { value }]) => [key, value]));
}

suite('a join by foreign keys', () => {
  for (const isLeft of [false, true]) {
    test(`has what both tables have, whatever changes${isLeft ? ', and all rows' : ''}`, async () => {
      const topology = orders({ isLeft });
      await fc.assert(
        fc.property(changes, changes, (before, after) => {
          using first = new TopologyTestDriver(topology);
          pipe(first, before);
          assert.deepEqual(resultOf(first), expectedOf(before, { isLeft }));
          using second = new TopologyTestDriver(topology);
          for (const store of topology.stores.keys()) {
            const changelog = first.createOutputTopic(`test-${store}-changelog`, bytes);
            second.restore(store, changelog.readAll());
          }
          pipe(second, after);
          assert.deepEqual(resultOf(second), expectedOf([...before, ...after], { isLeft }));
        }),
      );
    });
  }

  for (const hasRecordCache of [false, true]) {
    test(`has what both tables have when updates overtake responses${hasRecordCache ? ', with a cache' : ''}`, async () => {
      const bursts = fc.array(changes, { minLength: 2, maxLength: 4 });
      const property = fc.property(bursts, (all) =>
        playWithBroker(async ({ world }) => {
          await using client = new Client(world, {
            bootstrapServers: BOOTSTRAP,
            callTimeoutMs: 60_000,
          });
          await client
            .admin()
            .createTopics(['orders', 'customers', 'out'].map((name) => ({ name, partitions: 2 })));
          await using producer = client.producer(texts);
          const options = {
            applicationId: 'app',
            bootstrapServers: BOOTSTRAP,
            commitIntervalMs: 100,
            cacheBytesMax: hasRecordCache ? 1_000_000 : 0,
          };
          await using streams = new KafkaStreams(world, orders({ isLeft: false }), options);
          void streams.run();
          while (streams.state !== 'running') await world.clock.sleep(500);
          for (const burst of all) {
            await Promise.all(burst.map((change) => producer.send(change)));
            await world.clock.sleep(3000);
          }
          const { rows } = streams.query<string, string>({ store: 'result', type: 'range' });
          assert.deepEqual(
            Object.fromEntries(rows.map(({ key, value }) => [key, value])),
            expectedOf(all.flat(), { isLeft: false }),
          );
        }),
      );
      await fc.assert(property, { numRuns: isLongRun ? 25 : 6, endOnFailure: true });
    });
  }

  test('follows the right table after the bytes of a computed row have changed', () => {
    let version = 1;
    const versioned = {
      serialize: (text: string) => Buffer.from(`${version}${text}`),
      deserialize: (content: Buffer) => content.toString('utf8', 1),
    };
    const builder = new StreamsBuilder();
    builder
      .table('orders', texts)
      .mapValues((order) => order, { value: versioned })
      .joinByForeignKey(builder.table('customers', texts), customerOf, (a, b) => `${a} ${b}`, {
        ...texts,
        store: 'result',
      });
    using driver = new TopologyTestDriver(builder.build());
    pipe(driver, [{ topic: 'orders', key: '1', value: 'a:tea' }]);
    version = 2;
    pipe(driver, [{ topic: 'customers', key: 'a', value: 'Ann' }]);
    assert.deepEqual(resultOf(driver), { 1: 'a:tea Ann' });
  });

  test('finds rows again that are not in the partition of their key', () =>
    playWithBroker(async ({ world }) => {
      await using client = new Client(world, {
        bootstrapServers: BOOTSTRAP,
        callTimeoutMs: 60_000,
      });
      await client.admin().createTopics([
        { name: 'orders', partitions: 3 },
        { name: 'customers', partitions: 2 },
        { name: 'out', partitions: 1 },
      ]);
      await using producer = client.producer();
      for (const [key, value] of Object.entries({ a: 'Ann', b: 'Bob', c: 'Cem' })) {
        await producer.send({ topic: 'customers', key, value });
      }
      const options = { applicationId: 'app', bootstrapServers: BOOTSTRAP };
      await using streams = new KafkaStreams(world, orders({ isLeft: false }), options);
      void streams.run();
      for (const [index, value] of ['a:1', 'b:2', 'c:3', 'a:4', 'b:5', 'c:6'].entries()) {
        await producer.send({ topic: 'orders', partition: index % 3, key: `${index}`, value });
      }
      const found = new Set<string>();
      await using consumer = client.consumer({
        topics: 'out',
        autoOffsetReset: 'earliest',
        ...texts,
      });
      for await (const { key, value } of consumer) {
        found.add(`${key} ${value}`);
        if (found.size === 6) break;
      }
      assert.deepEqual(Array.from(found).toSorted(), [
        '0 a:1 Ann',
        '1 b:2 Bob',
        '2 c:3 Cem',
        '3 a:4 Ann',
        '4 b:5 Bob',
        '5 c:6 Cem',
      ]);
    }));
});
