/** Reading by cursor and by server-sent events, against what the client's own consumer reads. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { type GatewayClient, patience, Stage } from '../testing/stage.ts';

interface Seen {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

const topics = ['a', 'b'];
const valuesOf = ({ records }: { records: { value: unknown }[] }) =>
  records.map(({ value }) => value);

/** Keeps the order within each partition, so that a repeated or swapped record shows. */
function byPartition(records: readonly Seen[]): Record<string, number[] | undefined> {
  const groups = Map.groupBy(records, ({ topic, partition }) => `${topic}-${partition}`);
  return Object.fromEntries(
    Array.from(groups, ([name, each]) => [name, each.map(({ offset }) => offset)]),
  );
}

/** Readers that come back at any gateway. */
class Readers {
  readonly pushed: Seen[] = [];
  readonly polled: Seen[] = [];
  #id = '';
  #cursor = '';

  /** Its connection breaks after this many records, although more may have arrived. */
  async watch(
    gateway: GatewayClient,
    count: number,
    meanwhile: () => Promise<unknown>,
  ): Promise<void> {
    using watcher = await gateway.watch('/events?topic=a,b&from=earliest', {
      'last-event-id': this.#id,
    });
    await meanwhile();
    for (const { name, id, data } of watcher.events.slice(0, count + 1)) {
      assert.match(name, /^(message|position)$/);
      if (name === 'message') this.pushed.push(data);
      this.#id = id ?? this.#id;
    }
  }

  async poll(gateway: GatewayClient, limit: number): Promise<void> {
    const query = `from=earliest&key=k0&key=k1&timeout=0&limit=${limit}&cursor=${this.#cursor}`;
    const { records, gaps, cursor } = await gateway.succeed(`GET /topics/a/records?${query}`);
    assert.ok(records.length <= limit && gaps.length === 0);
    this.polled.push(...records);
    this.#cursor = cursor;
  }
}

for (const seed of [1, 2, 3]) {
  test(`readers that move between gateways get each committed record once, in history ${seed}`, async () => {
    await using stage = await Stage.start();
    const gateways = [await stage.gateway(), await stage.gateway()];
    await stage.admin.createTopics(topics.map((name) => ({ name, partitions: 2 })));
    const producer = stage.client.producer({ transactionalId: 't', compression: 'gzip' });
    await producer.initTransactions();
    const record = fc.record({
      topic: fc.constantFrom(...topics),
      partition: fc.nat(1),
      key: fc.constantFrom('k0', 'k1', 'k2'),
      // Some blocks are larger than a page.
      value: fc.constantFrom(1, 1, 1, 1, 400_000).map((length) => 'x'.repeat(length)),
    });
    const step = fc.record({
      records: fc.array(record, { maxLength: 12 }),
      isAborted: fc.boolean(),
      count: fc.nat(6),
      at: fc.nat(1),
    });
    const readers = new Readers();
    const gatewayAt = (index: number) => gateways[index % 2] ?? assert.fail();
    for (const [index, { records, isAborted, count, at }] of (
      await fc.sample(step, { seed, numRuns: 40 })
    ).entries()) {
      await readers.watch(gatewayAt(at), count, async () => {
        producer.beginTransaction();
        await producer.sendAll(records);
        await readers.poll(gatewayAt(index), count + 1);
        await (isAborted ? producer.abortTransaction() : producer.commitTransaction());
      });
      if (index % 15 !== 14) continue;
      await gatewayAt(at).close();
      gateways[at] = await stage.gateway();
    }
    await eventually(async () => {
      await readers.watch(gatewayAt(0), Infinity, () => readers.poll(gatewayAt(1), 1000));
      const all = await Array.fromAsync(stage.client.replay({ topics }));
      assert.ok(all.length > 50);
      assert.deepEqual(byPartition(readers.pushed), byPartition(all));
      const wanted = all.filter(({ topic, key }) => topic === 'a' && key?.toString() !== 'k2');
      assert.deepEqual(byPartition(readers.polled), byPartition(wanted));
    }, patience);
  });
}

test('a read waits for records, and starts at the end or at a time', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.client
    .producer()
    .sendAll([1000, 2000].map((timestamp) => ({ topic: 'a', timestamp, value: `${timestamp}` })));
  const { records, cursor } = await gateway.succeed('GET /topics/a/records?timeout=0');
  assert.deepEqual(records, []);
  const waiting = gateway.succeed(`GET /topics/a/records?timeout=30000&cursor=${cursor}`);
  await stage.write('a', 3);
  assert.deepEqual(valuesOf(await waiting), [3]);
  assert.deepEqual(
    valuesOf(await gateway.succeed('GET /topics/a/records?from=1970-01-01T01:00:01.5+01:00')),
    [2000, 3],
  );
  assert.match(await gateway.fail('GET /topics/a/records?from=monday'), /^40002: from must be/);
  assert.match(await gateway.fail('GET /topics/a/records?cursor=7'), /^40002: The cursor/);
  assert.match(await gateway.fail('GET /events?topic=missing'), /^40401/);
});

test('keys and values are JSON, text, or else base64 with an error', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  const pairs = [
    ['7', '{\n"n": 1.50}'],
    ['"van"', 'two\n\ndata: lines'],
    [null, Buffer.of(0xff)],
    ['gone', null],
  ] as const;
  await stage.client.producer().sendAll(pairs.map(([key, value]) => ({ topic: 'a', key, value })));
  using watcher = await gateway.watch('/events?topic=a&from=earliest');
  await watcher.untilValues([{ n: 1.5 }, 'two\n\ndata: lines', undefined, null]);
  assert.partialDeepStrictEqual(watcher.named('message'), [
    { key: '7' },
    { key: 'van' },
    { value_base64: '/w==', error: 'The value cannot be read: it is not UTF-8' },
    { key: 'gone' },
  ]);
});

test('deleted records, a recreated topic and a shorter log are told as gaps', async () => {
  await using stage = await Stage.start();
  await stage.write('a', 1, 2, 3);
  const read = async (query: string) =>
    (await stage.gateway()).succeed(`GET /topics/a/records?${query}`);
  const { cursor } = await read('from=earliest&limit=1');
  await stage.admin.deleteRecords([{ topic: 'a', partition: 0, beforeOffset: 2 }]);
  assert.partialDeepStrictEqual(await read(`cursor=${cursor}`), {
    records: [{ value: 3 }],
    gaps: [{ next_offset: 2 }],
  });
  const beyond = await read(`cursor=${cursor}z&timeout=0`);
  assert.match(beyond.gaps[0].message, /has lost records/);

  using watcher = await (await stage.gateway()).watch('/events?topic=a');
  await stage.admin.deleteTopics(['a']);
  await stage.write('a', 'new');
  await watcher.closed;
  assert.deepEqual([watcher.named('message').length, watcher.named('problem').length], [0, 1]);
  const again = await read(`cursor=${watcher.events[0]?.id}`);
  assert.deepEqual(valuesOf(again), ['new']);
  assert.match(again.gaps[0].message, /not the one that was read before/);
});

test('a partition that is added is read from its beginning', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.write('a', 1);
  using watcher = await gateway.watch('/events?topic=a');
  await stage.admin.createPartitions([{ name: 'a', count: 2 }]);
  await stage.admin.describeTopics(['a']);
  await stage.client.producer().send({ topic: 'a', partition: 1, value: '2' });
  await watcher.closed;
  using again = await gateway.watch('/events?topic=a', {
    'last-event-id': watcher.events[0]?.id ?? '',
  });
  await again.untilValues([2]);
});

test('viewers share one fetch, and a slow one holds up nobody and misses nothing', async () => {
  await using stage = await Stage.start();
  let fetchCount = 0;
  const observer = {
    onSent: ({ api }: { api: string }) => (fetchCount += Number(api === 'Fetch')),
  };
  const gateway = await stage.gateway({ client: { ...stage.gatewayOptions.client, observer } });
  await stage.admin.createTopics([{ name: 'a', partitions: 1 }]);
  using stack = new DisposableStack();
  const watchers = await Array.fromAsync({ length: 50 }, async () =>
    stack.use(await gateway.watch('/events?topic=a')),
  );
  await stage.write('a', 'first');
  for (const watcher of watchers) await watcher.untilValues(['first']);
  assert.ok(fetchCount > 0 && fetchCount < 50, `${fetchCount} fetches`);

  const [slow = assert.fail(), quick = assert.fail(), ...others] = watchers;
  for (const each of others) each[Symbol.dispose]();
  slow.response.pause();
  const values = Array.from({ length: 100 }, (_, index) => `${index}`.padEnd(200_000));
  await stage.write('a', ...values);
  await quick.untilValues(['first', ...values]);
  slow.response.resume();
  await slow.untilValues(['first', ...values]);
});

test('a cursor never goes back at a gateway that has not yet seen a change of the topic', async () => {
  await using stage = await Stage.start();
  await stage.write('a', 'old');
  const addPartition = () => stage.admin.createPartitions([{ name: 'a', count: 2 }]);
  const recreate = async () => {
    await stage.admin.deleteTopics(['a']);
    await stage.write('a', 'new');
  };
  for (const change of [addPartition, recreate]) {
    const [late, fresh] = [await stage.gateway(), await stage.gateway()];
    const path = 'GET /topics/a/records?from=earliest&timeout=100';
    await late.succeed(path);
    await change();
    await stage.admin.describeTopics(['a']);
    const { cursor } = await fresh.succeed(path);
    const { records, gaps } = await eventually(
      () => late.succeed(`${path}&cursor=${cursor}`),
      patience,
    );
    assert.deepEqual([records, gaps], [[], []]);
  }
});
