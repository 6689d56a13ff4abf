import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { extentOf } from '@odradek/records';
import { jsonRecords, testCluster } from '../../testing/test-cluster.ts';
import { Feed } from './feed.ts';

const cluster = await testCluster();
after(() => cluster.stop());
const { client } = cluster;
const admin = client.admin();

async function feedOf(topic: string): Promise<Feed> {
  const [description] = await admin.describeTopics([topic]);
  return new Feed(client, [{ topic, extent: await extentOf(admin, description!) }]);
}

async function readUntil(feed: Feed, isDone: (values: unknown[]) => boolean): Promise<unknown[]> {
  const values: unknown[] = [];
  while (!isDone(values))
    for (const block of await feed.poll())
      for (const record of block) values.push(record.valueText);
  return values;
}

test('it reaches an end behind a marker, and leaves out what is not committed', async () => {
  await cluster.fill('paid', []);
  await using producer = client.producer({ transactionalId: 'payer' });
  const send = (value: string) => producer.send({ topic: 'paid', value });
  await producer.transaction(() => send('1'));
  await assert.rejects(producer.transaction(async () => assert.fail(String(await send('2')))));
  await producer.transaction(() => send('3'));
  await using feed = await feedOf('paid');
  await feed.start();
  const values = await readUntil(feed, (read) => feed.hasReachedEnds && read.length >= 2);
  assert.deepEqual(values, ['1', '3']);
  await producer.transaction(() => send('4'));
  assert.deepEqual(await readUntil(feed, ({ length }) => length > 0), ['4']);
});

test('it reads an added partition from its beginning', async () => {
  await cluster.fill('growing', []);
  await using feed = await feedOf('growing');
  await feed.start();
  await admin.createPartitions([{ name: 'growing', count: 2 }]);
  await admin.describeTopics(['growing']);
  await client.producer().send({ topic: 'growing', partition: 1, value: 'new' });
  assert.deepEqual(await readUntil(feed, ({ length }) => length > 0), ['new']);
});

test('it fails when records are deleted before it has read them', async () => {
  await cluster.fill('short', jsonRecords(1, 2, 3));
  await using feed = await feedOf('short');
  await admin.deleteRecords([{ topic: 'short', partition: 0, beforeOffset: 2 }]);
  await feed.start();
  await assert.rejects(
    readUntil(feed, () => false),
    { code: '72000', message: /^Records of short-0 were deleted/ },
  );
});

for (const topic of ['deleted', 'recreated'])
  test(`it fails when its topic is ${topic}`, async () => {
    await cluster.fill(topic, jsonRecords(1));
    await using feed = await feedOf(topic);
    await feed.start();
    await readUntil(feed, () => feed.hasReachedEnds);
    await admin.deleteTopics([topic]);
    if (topic === 'recreated') await cluster.fill(topic, jsonRecords(2, 3));
    await assert.rejects(
      readUntil(feed, ({ length }) => length > 0),
      { code: '42P01', message: new RegExp(`topic ${topic} was deleted`) },
    );
  });
