// Runs in a process of its own, since it mostly waits.
/** Services that run by themselves, with both sites in their bootstrap lists, when a failover loses records. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Client, serdes } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { sourceConnector } from '@odradek/connect';
import { startWorker } from '@odradek/connect/worker';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
import { SCHEMA_IDS_PER_TERM } from '@odradek/wire/sites';
import { NodeReport, pause } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { description, silent } from '../../../connect/src/testing/stage.ts';
import { testLake } from '../../../iceberg/src/testing/test-lake.ts';
import { startRegistry } from '../../../schema-registry/src/server.ts';
import { StoredCatalog } from '../../../sql/src/catalog/stored-catalog.ts';
import { nodePlatform } from '../../../sql/src/model/platform.ts';
import { patience, type Site } from '../testing/site.ts';
import { SitePair } from '../testing/site-pair.ts';

const stack = new AsyncDisposableStack();
after(() => stack.disposeAsync());
const pair = stack.use(await SitePair.start());
const { bootstrapServers } = pair;
const texts = { key: serdes.string, value: serdes.string };
await pair.east.admin.createTopics(
  ['rows', 'counted', 'open'].map((name) => ({ name, partitions: 1 })),
);

const builder = new StreamsBuilder();
builder.globalTable('rows', { ...texts, store: 'latest' });
const global = stack.use(
  new KafkaStreams(builder.build(), { applicationId: 'global', bootstrapServers }),
);
const counting = new StreamsBuilder();
counting
  .stream('rows', texts)
  .groupByKey()
  .count({ store: 'counts' })
  .toStream()
  .to('counted', { value: serdes.json() });
const counter = stack.use(
  new KafkaStreams(counting.build(), {
    applicationId: 'counter',
    bootstrapServers,
    stateDir: pair.path('state'),
    processingGuarantee: 'exactly_once_v2',
    checkpointIntervalMs: 10,
  }),
);
const running = Promise.all([global.run(), counter.run()]);
const lake = stack.adopt(await testLake(), (each) => each.stop());
const client = stack.use(new Client({ bootstrapServers, logLevel: 'error' }));
const copy = stack.use(lake.copy('rows', { client, keepsLatest: true }));
const { url } = stack.use(await startRegistry({ bootstrapServers, replicationFactor: 1 }));
const report = new NodeReport({ level: 'error' });
const catalog = new StoredCatalog(nodePlatform(), { bootstrapServers }, report);
stack.defer(() => catalog.stop());

const queue = { length: 1, confirmed: 0 };
const source = sourceConnector({
  ...description,
  name: 'Queue',
  async *read(task) {
    const sourcePartition = { queue: 'only' };
    task.onCommitted((_, { next }) => void (queue.confirmed = Number(next)));
    let next = Number((await task.offsetOf(sourcePartition))?.['next'] ?? 0);
    while (await pause(10, task.signal))
      if (next < queue.length)
        yield [
          { topic: 'queue', value: String(next), sourcePartition, sourceOffset: { next: ++next } },
        ];
  },
});
const properties = {
  'bootstrap.servers': bootstrapServers,
  'group.id': 'workers',
  'offset.flush.interval.ms': '20',
  'offset.storage.partitions': '1',
  'status.storage.partitions': '1',
};
const worker = stack.use(await startWorker({ properties, plugins: [source], report: silent }));
await worker.put('queue', { 'connector.class': 'Queue', 'value.converter': 'StringConverter' });

async function until(check: () => unknown): Promise<void> {
  await Promise.race([eventually(check, patience), running]);
}
const write = (site: Site, key: string, n: number) => site.write('rows', `${key}={"n":${n}}`);
const untilTable = (...expected: number[]) =>
  until(async () => assert.deepEqual((await lake.column('rows', 'n')).map(Number), expected));
const untilCounts = (site: Site, expected: Record<string, string>) =>
  until(async () => {
    const records = await Array.fromAsync(site.client.replay({ topics: ['counted'], ...texts }));
    assert.deepEqual(Object.fromEntries(records.map(({ key, value }) => [key, value])), expected);
  });
const globalKeys = () =>
  global.query({ store: 'latest', type: 'range' }).rows.map(({ key }) => key);
const register = async (subject: string, type: string) =>
  new RegistryClient({ url }).register(subject, { schema: JSON.stringify(type) });
const declare = (topic: string) =>
  catalog.apply({ type: 'declare', topic, columns: [], ifDeclared: 'fail' });

async function read({ server }: Site, query: string) {
  const response = await fetch(`${server.gatewayUrl}/topics/rows/records?timeout=5000&${query}`);
  assert.equal(response.status, 200);
  const body = (await response.json()) as {
    records: { offset: number }[];
    gaps: object[];
    cursor: string;
  };
  return { ...body, offsets: body.records.map(({ offset }) => offset) };
}

await write(pair.east, 'a', 1);
await write(pair.east, 'b', 2);
await Promise.all([untilTable(1, 2), untilCounts(pair.east, { a: '1', b: '1' })]);
await Promise.all([register('kept', 'int'), declare('kept')]);
const kept = await read(pair.east, 'from=earliest');
await until(() => assert.equal(queue.confirmed, 1));
let lost = kept;
let confirmedAtLoss = 0;
await pair.east.write('open', 'committed');
const producer = pair.east.client.producer({ transactionalId: 'open' });
await producer.initTransactions();
producer.beginTransaction();
await producer.send({ topic: 'open', value: 'committed too late' });
const purger = stack.use(new Client({ bootstrapServers, logLevel: 'error' })).admin();
await purger.describeTopics(['rows']);
const filter = client.producer({ transactionalId: 'filter' });
await filter.initTransactions();
// It takes one record, and then only fetches ahead.
const slow = stack.use(client.consumer({ topics: ['rows'], autoOffsetReset: 'earliest' }));
for await (const _ of slow) break;
await pair.failOver(async () => {
  queue.length = 2;
  await until(async () =>
    assert.match(String(await pair.east.read('workers-offsets')), /"next":2/),
  );
  await producer.commitTransaction();
  await write(pair.east, 'a', 3);
  await write(pair.east, 'lost', 4);
  await Promise.all([register('lost', 'long'), declare('lost')]);
  await Promise.all([untilTable(2, 3, 4), untilCounts(pair.east, { a: '2', b: '1', lost: '1' })]);
  await until(() => assert.deepEqual(globalKeys(), ['a', 'b', 'lost']));
  lost = await read(pair.east, `cursor=${kept.cursor}`);
  confirmedAtLoss = queue.confirmed;
});
for (const [index, key] of ['b', 'c', 'd'].entries()) await write(pair.west, key, 5 + index);

test('a Streams application counts only the records that have survived', async () => {
  await write(pair.west, 'a', 8);
  await untilCounts(pair.west, { a: '2', b: '2', c: '1', d: '1' });
});

test('a consumer that has fetched lost records ahead still returns those before them', async () => {
  // Until it has heard from the new site, it cannot know that they are lost. Only there is the lag 5.
  await until(() => assert.equal(slow.lag({ topic: 'rows', partition: 0 }), 5));
  const keys: string[] = [];
  for await (const { key } of slow) if (keys.push(String(key)) === 4) break;
  assert.deepEqual(keys, ['b', 'b', 'c', 'd']);
});

test('offsets from before the failover delete no records', async () => {
  const stale = [{ topic: 'rows', partition: 0, beforeOffset: 4 }];
  await assert.rejects(purger.deleteRecords(stale), /another site has taken over/);
  assert.match(String(await pair.west.read('rows')), /^0:/);
});

test('a producer of the lost site is fenced, also if it only commits offsets', async () => {
  filter.beginTransaction();
  const offsets = [{ topic: 'rows', partition: 0, offset: 1 }];
  await assert.rejects(
    filter.sendOffsets(offsets, { groupId: 'filter' }),
    /INVALID_PRODUCER_EPOCH/,
  );
  // Closing aborts the transaction, which the new site may refuse as well.
  await filter.close().catch((error: unknown) => assert.match(String(error), /ID_MAPPING/));
});

test('a source confirms nothing that the standby lacks, and sends it again', async () => {
  assert.equal(confirmedAtLoss, 1);
  await until(() => assert.equal(queue.confirmed, 2));
  assert.deepEqual(await pair.west.read('queue'), ['0:0', '1:1']);
});

test('a global store forgets the lost records', () =>
  until(() => assert.deepEqual(globalKeys(), ['a', 'b', 'c', 'd'])));

test('an Iceberg table returns to its last snapshot without lost records', async () => {
  await untilTable(5, 6, 7, 8);
  assert.match(copy.incidents.join('\n'), /^table-rewound: [^\n]*$/);
});

test('the stable end of a term lies before a transaction whose commit was lost', async () => {
  const { terms } = pair.west.admin;
  const place = { topic: 'open', partition: 0 };
  assert.deepEqual([await terms.endOf(place, 0), await terms.stableEndOf(place, 0)], [2, 1]);
});

test('a cursor has a gap only if it has read lost records', async () => {
  const [before, beyond] = [
    await read(pair.west, `cursor=${kept.cursor}`),
    await read(pair.west, `cursor=${lost.cursor}`),
  ];
  assert.deepEqual([before.offsets, before.gaps], [[2, 3, 4, 5], []]);
  assert.deepEqual(beyond.offsets, [2, 3, 4, 5]);
  assert.partialDeepStrictEqual(beyond.gaps, [{ next_offset: 2 }]);
  assert.match(beyond.cursor, /~6~1$/);
});

test('a registry forgets the lost schemas, and does not reuse their ids', async () => {
  await until(async () =>
    assert.deepEqual(await (await fetch(`${url}/subjects`)).json(), ['kept']),
  );
  assert.partialDeepStrictEqual(await register('new', 'string'), { id: SCHEMA_IDS_PER_TERM + 2 });
});

test('the SQL catalog forgets the lost tables', () =>
  until(() => assert.deepEqual([...catalog.known.tables.keys()], ['kept'])));
