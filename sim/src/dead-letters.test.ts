/** Dead letters of a share group whose topic is on broker 1, and whose queue is on broker 2. */
import assert from 'node:assert/strict';
import { Client } from '@odradek/client/any-world';
import { createTopic } from './requests/questions.ts';
import { type Stage, scenario } from './stage.ts';

async function prepare({ cluster, site }: Stage, values: readonly string[]): Promise<Client> {
  const client = new Client(cluster.client('user'), { bootstrapServers: cluster.bootstrapServers });
  const configs = { 'errors.deadletterqueue.group.enable': 'true', 'max.message.bytes': '20000' };
  await createTopic(site.connect(), { name: 't', partitionCount: 1, replicas: [1] });
  await createTopic(site.connect(), { name: 'dlq.t', partitionCount: 1, replicas: [2], configs });
  const changes = Object.entries({
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': 'dlq.t',
    'errors.deadletterqueue.copy.record.enable': 'true',
  }).map(([name, value]) => ({ name, operation: 'set', value }) as const);
  await client.admin().alterConfigs([{ type: 'group', name: 'g', changes }]);
  await client.producer().sendAll(values.map((value) => ({ topic: 't', value })));
  return client;
}

async function rejectAndLeave(client: Client, count: number): Promise<void> {
  await using consumer = client.shareConsumer({ groupId: 'g', topics: 't' });
  for await (const record of consumer) {
    record.reject();
    if (record.offset === count - 1) break;
  }
}

async function letters(client: Client, count: number): Promise<(string | undefined)[]> {
  const values: (string | undefined)[] = [];
  const options = { groupId: 'letters', topics: 'dlq.t', autoOffsetReset: 'earliest' } as const;
  for await (const { value } of client.consumer(options))
    if (values.push(value?.toString()) === count) break;
  return values;
}

scenario(
  'dead letters reach another broker in order, after the last member has left',
  1,
  async (stage) => {
    const values = Array.from({ length: 700 }, (_, index) => String(index));
    const client = await prepare(stage, values.with(600, 'x'.repeat(20_000)));
    await rejectAndLeave(client, values.length);
    const expected: (string | undefined)[] = values;
    assert.deepEqual(await letters(client, values.length), expected.with(600, undefined));
    await stage.site.until('all letters are counted', () => {
      const metrics = [...(stage.cluster.node(1).insides?.metrics.text() ?? [])].join('');
      const count = /_deadletterqueuerecordcount_total\{group="g"\} (\d+)$/m.exec(metrics)?.[1];
      return count === '700' ? undefined : `the count is ${count}`;
    });
  },
);

scenario(
  'dead letters wait for their queue with a warning, also across a crash, and need no share.version=2',
  1,
  async (stage) => {
    const client = await prepare(stage, ['a', 'b']);
    // The level of a cluster that was upgraded from Odradek 0.3.0.
    const level = { name: 'share.version', level: 1, type: 'safe-downgrade' } as const;
    await client.admin().updateFeatures([level]);
    await stage.stop([2]);
    await rejectAndLeave(client, 2);
    const { groupId, queue } = await stage.logged(/dead letters cannot be written/);
    assert.deepEqual([groupId, queue], ['g', 'dlq.t']);
    await stage.stop([1], 'kill');
    await stage.start([1, 2]);
    const again = client.shareConsumer({ groupId: 'g', topics: 't' }).records().next();
    assert.deepEqual(await Promise.race([letters(client, 2), again]), ['a', 'b']);
  },
);
