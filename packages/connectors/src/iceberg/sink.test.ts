import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Client } from '@odradek/client';
import { startWorker } from '@odradek/connect/worker';
import { startServer } from '@odradek/server';
import { eventually } from '@odradek/world/testing';
import { connectors } from '../index.ts';

const folder = await mkdtemp(join(tmpdir(), 'odradek-iceberg-'));
const server = await startServer({});
const client = new Client({ bootstrapServers: server.bootstrapServers, logLevel: 'error' });
const worker = await startWorker({
  properties: { 'bootstrap.servers': server.bootstrapServers, listeners: 'http://127.0.0.1:0' },
  plugins: connectors,
  report: { error() {}, warn() {}, info() {}, debug() {} },
});
after(async () => {
  await worker.stop();
  await client.close();
  await server.stop();
  await rm(folder, { recursive: true });
});

const base = {
  'connector.class': 'IcebergSink',
  'iceberg.catalog.warehouse': folder,
  'iceberg.control.commit.interval-ms': '10',
};
const offsetOf = async (group: string) => (await client.admin().listGroupOffsets(group))[0]?.offset;

test('wrong settings are refused with their cause', async () => {
  await worker.put('first', { ...base, topics: 'taken' });
  const cases: [Record<string, string>, RegExp][] = [
    [{ 'iceberg.catalog.warehouse': 'lake' }, /give an absolute path/],
    [{ 'iceberg.tables': 'orders' }, /must be NAMESPACE.NAME/],
    [{ 'iceberg.tables': 'a.b/../c' }, /must be NAMESPACE.NAME/],
    [{ topics: 'a.b,a_b' }, /several topics would have the table topics.a_b/],
    [{ topics: 'taken' }, /the connector first writes the table topics.taken already/],
    [{ 'iceberg.tables.default-partition-by': 'week(at)' }, /week\(at\) is none of/],
    [{ 'iceberg.catalog.token': 'secret' }, /only a REST catalog has it/],
    [{ 'iceberg.catalog.uri': server.registryUrl }, /\/v1\/config.* was answered with 404/],
    [
      { transforms: 'x', 'transforms.x.type': 'org.apache.kafka.connect.transforms.Filter' },
      /reads the bytes/,
    ],
  ];
  for (const [changes, message] of cases)
    await assert.rejects(worker.put('wrong', { ...base, topics: 'any', ...changes }), message);
});

test("a bad record follows Connect's rules, and the lag is in the metrics", async () => {
  await client.admin().createTopics([{ name: 'orders', partitions: 1 }]);
  await using producer = client.producer();
  await producer.sendAll(
    ['{"id":1}', '{"id":2}', '{"id":', '{"id":3}'].map((value) => ({ topic: 'orders', value })),
  );
  await worker.put('lake', { ...base, topics: 'orders' });
  await eventually(() =>
    assert.match(worker.status('lake')?.tasks[0]?.trace ?? '', /"offset":2.*errors.tolerance=all/),
  );
  assert.equal(worker.status('lake')?.tasks[0]?.state, 'FAILED');

  await worker.put('lake', {
    ...base,
    topics: 'orders',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'bad',
  });
  await eventually(async () => assert.equal(await offsetOf('connect-lake'), 4));
  await using consumer = client.consumer({ topics: ['bad'], autoOffsetReset: 'earliest' });
  for await (const record of consumer) {
    assert.equal(String(record.value), '{"id":');
    break;
  }
  const metrics = await (await fetch(`${worker.url}/metrics`)).text();
  assert.match(
    metrics,
    /^odradek_iceberg_table_lag_seconds{connector="lake",topic="orders",table="topics.orders"} 0$/m,
  );
  assert.match(
    metrics,
    /^kafka_connect_sink_task_sink_record_send_total{connector="lake",task="0"} 3$/m,
  );
  const response = await fetch(`${worker.url}/connectors/lake/offsets`, { method: 'DELETE' });
  assert.match(await response.text(), /stores its offsets with its data/);
});

test('topics are divided among tasks, and a pattern finds those that come later', async () => {
  await worker.put('listed', { ...base, topics: 'one,two,three', 'tasks.max': '2' });
  await worker.put('matched', { ...base, 'topics.regex': 'shop-.*' });
  const topics = ['one', 'two', 'three', 'shop-items'];
  await client.admin().createTopics(topics.map((name) => ({ name, partitions: 1 })));
  await using producer = client.producer();
  await producer.sendAll(topics.map((topic) => ({ topic, value: '{"id":1}' })));
  const written = async (name: string) =>
    (await client.admin().listGroupOffsets(`connect-${name}`))
      .filter(({ offset }) => offset === 1)
      .map(({ topic }) => topic);
  await eventually(async () => {
    assert.deepEqual(
      [...(await written('listed')).sort(), ...(await written('matched'))],
      ['one', 'three', 'two', 'shop-items'],
    );
    assert.equal(worker.status('listed')?.tasks.length, 2);
  });
});

test('a table that is not written has the code of the cause beside the general one, until it works', async () => {
  await worker.put('held', { ...base, topics: 'held' });
  const metadata = join(folder, 'topics', 'held', 'metadata');
  const foreign = join(metadata, '00001-a.metadata.json');
  await mkdir(metadata, { recursive: true });
  await writeFile(foreign, '{}');
  await client.admin().createTopics([{ name: 'held', partitions: 1 }]);
  await using producer = client.producer();
  await producer.send({ topic: 'held', value: '{"id":1}' });
  const hasCodes = (...codes: string[]) =>
    eventually(() => {
      const { problems = [] } = worker.status('held')?.tasks[0] ?? {};
      assert.deepEqual(problems.map(({ code }) => code).sort(), codes);
    });
  await hasCodes('iceberg.needs-change', 'iceberg.table-not-written');
  await rm(foreign);
  await hasCodes();
});
