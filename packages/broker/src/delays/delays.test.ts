import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Client, type ProducerRecord } from '@odradek/client';
import { stagingTopicOf } from '@odradek/wire/delays';
import { eventually } from '@odradek/world/testing';
import { startBroker } from '../main.ts';

const HOUR_MS = 3_600_000;
const broker = await startBroker({
  settings: { 'auto.create.topics.enable': 'false', 'metrics.http.listener': 'http://127.0.0.1:0' },
});
const client = new Client({ bootstrapServers: broker.bootstrapServers, logLevel: 'error' });
const [admin, producer] = [client.admin(), client.producer({ createTopics: false })];
after(async () => {
  await client.close();
  await broker.stop();
});

async function topicWith(name: string, configs: Record<string, string> = {}) {
  await admin.createTopics([
    { name, partitions: 2, configs: { 'retention.ms': '-1', ...configs } },
  ]);
  const consumer = client.consumer({
    topics: name,
    autoOffsetReset: 'earliest',
    isolation: 'read_committed',
  });
  const arrived: { value: string; partition: number; headers: string[] }[] = [];
  void (async () => {
    for await (const { value, partition, headers } of consumer)
      arrived.push({ value: String(value), partition, headers: headers.map(({ key }) => key) });
  })();
  return {
    arrived,
    send: (record: Omit<ProducerRecord, 'topic'>) =>
      producer.send({ topic: stagingTopicOf(name), ...record }),
    until: (...values: string[]) =>
      eventually(() =>
        assert.deepEqual(
          arrived.map(({ value }) => value),
          values,
        ),
      ),
  };
}

test('a record arrives when it is due, in its partition, unless it is cancelled or a duplicate', async () => {
  const { arrived, send, until } = await topicWith('orders');
  const later = { 'deliver-after': String(365 * 24 * HOUR_MS) };
  await send({ partition: 1, key: 'a', value: 'in a year', headers: { ...later, trace: 'x' } });
  await send({ partition: 1, key: 'b', value: 'cancelled', headers: later });
  await send({ partition: 1, key: 'b', headers: { 'deliver-cancel': '' } });
  for (const value of ['first', 'again'])
    await send({ partition: 1, value, headers: { 'deliver-id': '7' } });
  await send({ partition: 1, value: 'soon', headers: { 'deliver-after': '50' } });
  await until('first', 'soon');
  broker.advanceTime(365 * 24 * HOUR_MS);
  await until('first', 'soon', 'in a year');
  assert.deepEqual(arrived.at(-1), {
    value: 'in a year',
    partition: 1,
    headers: ['trace', 'due-at'],
  });
});

test('a record that could not be delivered is refused at once, with the reason', async () => {
  const { send } = await topicWith('prices', {
    'cleanup.policy': 'compact',
    'max.message.bytes': '1000',
  });
  const soon = { 'deliver-after': '1' };
  for (const [record, reason] of [
    [{ key: 'a' }, /exactly one of the headers/],
    [{ key: 'a', headers: { 'deliver-at': '1800000000' } }, /milliseconds since 1970/],
    [{ key: 'a', headers: { 'deliver-at': '2031-02-30T10:00Z' } }, /such as 2030/],
    [{ key: 'a', headers: { 'deliver-cron': '0 0 30 2 *' } }, /none of its months/],
    [{ key: 'a', headers: { 'deliver-cron': '@daily', 'deliver-zone': 'Prague' } }, /time zone/],
    [{ headers: { 'deliver-cancel': '' } }, /needs a key/],
    [{ headers: soon }, /prices is compacted/],
    [{ key: 'a', value: 'x'.repeat(1000), headers: soon }, /max.message.bytes of prices/],
    [{ key: 'a', headers: { 'deliver-state': '1 0 checkpoint 9 9 9 9' } }, /Only the leader/],
  ] as const)
    await assert.rejects(send(record), reason);
});

test('a record that its topic refuses later goes on waiting, and holds up no other', async () => {
  const { send, until } = await topicWith('notes');
  const limit = (value: string) =>
    admin.alterConfigs([
      {
        type: 'topic',
        name: 'notes',
        changes: [{ name: 'max.message.bytes', operation: 'set', value }],
      },
    ]);
  const large = 'x'.repeat(2000);
  for (const value of [large, 'small'])
    await send({ partition: 0, value, headers: { 'deliver-after': String(HOUR_MS) } });
  await limit('1000');
  broker.advanceTime(HOUR_MS);
  await until('small');
  await eventually(async () => {
    broker.advanceTime(1000);
    const metrics = await (await fetch(broker.metricsUrl ?? '')).text();
    assert.match(metrics, /^odradek_delayed_refused_records_total\{topic="notes"\} [1-9]/m);
    assert.match(metrics, /^odradek_delayed_behind_seconds\{topic="notes"\} 0/m);
  });
  await limit('10000');
  await eventually(async () => {
    broker.advanceTime(60_000);
    await send({ partition: 0, key: 'none', headers: { 'deliver-cancel': '' } });
    await until('small', large);
  });
});

test('a staging topic keeps its shape, and goes with its target', async () => {
  const name = stagingTopicOf('short');
  await admin.createTopics([{ name: 'short' }]);
  await producer.send({ topic: name, headers: { 'deliver-after': String(HOUR_MS) } });
  const changes = [{ name: 'retention.ms', operation: 'set', value: '1' }] as const;
  await assert.rejects(admin.alterConfigs([{ type: 'topic', name, changes }]), /always -1/);
  await assert.rejects(admin.createPartitions([{ name, count: 9 }]), /must keep its 1 partition/);
  await admin.deleteTopics(['short']);
  assert.ok(!(await admin.listTopics()).some((topic) => topic.name === name));
});
