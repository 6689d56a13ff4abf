/** Three nodes with traffic, as the person on call sees them: well, with a node down, and without a quorum. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import type { Browser } from 'playwright-core';
import { type NodeCluster, startCluster } from '../../harness/brokers/cluster.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { countOrders } from './shop.ts';
import { type Checks, Visitor } from './visitor.ts';

/** A node takes its first two samples 5 s and 65 s after its start, and no page may open before. */
const RECORDING_MS = 70_000;
const SECRET = 'reader:hunter2';

export async function checkOnCall(score: Checks, browser: Browser): Promise<void> {
  const [url, connect] = [
    `http://127.0.0.1:${await freePort()}`,
    `http://127.0.0.1:${await freePort()}`,
  ];
  await using cluster = await startCluster({
    kind: 'odradek',
    properties: {
      'auto.replica.rebalance.enable': 'false',
      'remote.log.storage.url': `file://${temporaryFolder('tier')}`,
      'remote.log.manager.task.interval.ms': 1000,
    },
    propertiesOf: (id) =>
      id === 1 ? { 'console.listener': url, 'connect.listener': connect } : {},
  });
  const recorded = delay(RECORDING_MS);
  await using client = new Client({ bootstrapServers: cluster.bootstrap, logLevel: 'error' });
  await createTopics(client);
  await createTieredTopic(client);
  using traffic = sendOrders(client);
  await using app = countOrders(cluster.bootstrap);
  app.run().catch((error: unknown) => score.fail('the Streams application', String(error)));
  await createConnectors(connect, cluster.node(1).folder);
  await recorded;
  await using visitor = await Visitor.open(browser, url);
  for (const [name, step] of Object.entries(well)) await score.check(name, () => step(visitor));
  // Clients could not close in order without a quorum.
  traffic[Symbol.dispose]();
  await Promise.all([app.close(), client.close()]);
  for (const [name, step] of Object.entries(failing))
    await score.check(name, () => step(visitor, cluster));
}

const well: Record<string, (visitor: Visitor) => Promise<void>> = {
  async 'the first page has the time before it was opened'(visitor) {
    await visitor.go('');
    const { chart } = await visitor.ask<{ chart: { atMs: number }[] }>('lag');
    const { chart: rates } = await visitor.ask<{ chart: { atMs: number }[] }>('throughput');
    assert.ok(chart.length > 0 && rates.length > 0);
    assert.ok(Math.min(chart[0]?.atMs ?? 0, rates[0]?.atMs ?? 0) < visitor.openedMs);
    await visitor.sees('3 of 3');
    await visitor.sees('Connectors: 2 of 3 running');
    await visitor.sees('billing');
    assert.equal(await visitor.page.getByText('All is well').count(), 0);
    await visitor.inspect('three-overview');
  },

  async 'the map leads from a connector to its readers'(visitor) {
    await visitor.go('flow');
    await visitor.sees(/Source connector, writes lines/);
    await visitor.sees(/Sink connector.*reads lines/);
    await visitor.sees(/Streams.*reads orders/);
    await visitor.sees('broken');
    await visitor.inspect('three-flow');
  },

  async 'a connector with a failed task has one state, and hides its secrets'(visitor) {
    const { page } = visitor;
    await visitor.go('connect');
    await visitor.seesRow({ Connector: 'broken', State: 'FAILED' });
    await visitor.go('connect/broken');
    await page.locator('.figures').getByText('FAILED').waitFor();
    await visitor.act('Restart task 0', {}, 'Restart');
    await visitor.sees('Restart task 0: done');
    await visitor.inspect('three-connector');
    await visitor.go('connect/broken?tab=settings');
    const field = page.getByLabel('value.converter.basic.auth.user.info');
    assert.deepEqual(
      [await field.getAttribute('type'), await field.inputValue()],
      ['password', SECRET],
    );
    await visitor.go('connect/archive?tab=offsets');
    await visitor.sees('kafka_offset=2');
    await visitor.inspect('three-offsets');
  },

  async 'a tiered topic has a local and a remote size'(visitor) {
    await visitor.go('topics/history?tab=partitions');
    await visitor.sees(/Local size\s*5\.3 MiB\s*Remote size\s*3\.5 MiB/);
    await visitor.inspect('three-tiered');
    await visitor.go('topics');
    await visitor.sees('remote: 3.5 MiB');
  },

  async 'moves a partition'(visitor) {
    await visitor.go('topics/clicks?tab=partitions');
    await visitor.act('Move clicks-0', { Brokers: '2' }, 'Move');
    await visitor.sees('1 of 1 partitions moved');
    await visitor.inspect('three-moves');
    await visitor.go('topics/clicks?tab=partitions');
    await visitor.seesRow({ Partition: '0', Leader: '2', Replicas: '2' });
    await visitor.go('cluster/3');
    await visitor.press('Drain broker 3');
    await visitor.sees(/more replicas than brokers would be left/);
    await visitor.inspect('three-drain');
  },
};

const failing: Record<string, (visitor: Visitor, cluster: NodeCluster) => Promise<void>> = {
  async 'with a node down, what is missing is marked'(visitor, cluster) {
    await cluster.node(3).kill9();
    await visitor.go('groups');
    await visitor.seesRow({ Group: 'analytics', Lag: '≥ 2,000 incomplete' });
    await visitor.inspect('down-groups');
    await visitor.go('groups/analytics');
    await visitor.seesRow({ Partition: '2', Lag: 'unknown' });
    await visitor.inspect('down-group');
    await visitor.go('topics');
    await visitor.seesRow({ Topic: 'clicks', Status: 'Offline', Messages: '≥ 2,000 incomplete' });
    await visitor.inspect('down-topics');
    await visitor.go('topics/history?tab=partitions');
    await visitor.sees(/Remote size\s*≥ 2\.3 MiB incomplete/);
    await visitor.inspect('down-tiered');
    await visitor.go('flow');
    await visitor.sees('incomplete');
    await visitor.inspect('down-flow');
    await visitor.go('');
    await visitor.sees('2 of 3');
    await visitor.sees('clicks-2');
    await visitor.sees(/^odradek .* --bootstrap-server \S+:\d+$/);
    await visitor.page.locator('.figures').getByText('incomplete').waitFor();
    await visitor.inspect('down-overview');
  },

  async 'without a quorum, nothing looks healthy, and what is old says so'(visitor, cluster) {
    await cluster.node(2).kill9();
    await visitor.sees(/^1 of 3$/);
    await visitor.sees(/^Stale: this is how it was/);
    await visitor.inspect('lost-overview');
    await visitor.go('cluster');
    await visitor.seesRow({ Broker: 'Broker 2', State: 'Unreachable' });
    await visitor.inspect('lost-brokers');
    await visitor.go('topics');
    await visitor.seesRow({ Topic: 'orders', Status: 'Unknown' });
    await visitor.inspect('lost-topics');
    for (const path of [
      'connect',
      'connect/archive',
      'flow',
      'cluster/2',
      'topics/orders?tab=partitions',
    ]) {
      await visitor.go(path);
      await visitor.sees('Possibly stale: the controller quorum has no leader');
      await visitor.inspect(`lost-${path.replaceAll(/\W/g, '-')}`);
    }
  },
};

async function createTopics(client: Client): Promise<void> {
  const admin = client.admin();
  await admin.createTopics([
    {
      name: 'orders',
      assignments: [
        [1, 2, 3],
        [2, 3, 1],
        [3, 1, 2],
      ],
    },
    { name: 'lines', partitions: 1, configs: { 'retention.ms': '86400000' } },
    { name: 'customers', partitions: 1, configs: { 'cleanup.policy': 'compact' } },
    { name: 'clicks', assignments: [[1], [2], [3]], configs: { 'min.insync.replicas': '1' } },
  ]);
  await using producer = client.producer();
  await Promise.all(
    Array.from({ length: 3000 }, (_, n) =>
      producer.send({ topic: 'clicks', partition: n % 3, value: 'click' }),
    ),
  );
  for (const [group, topic] of [
    ['analytics', 'clicks'],
    ['billing', 'orders'],
  ] as const)
    await admin.alterGroupOffsets(
      group,
      [0, 1, 2].map((partition) => ({ topic, partition, offset: 0 })),
    );
}

/** Each record fills a segment, and each partition uploads two of its three. */
async function createTieredTopic(client: Client): Promise<void> {
  const configs = {
    'remote.storage.enable': 'true',
    'segment.bytes': '1048576',
    'min.insync.replicas': '1',
  };
  await client.admin().createTopics([{ name: 'history', assignments: [[1], [2], [3]], configs }]);
  await using producer = client.producer();
  for (let n = 0; n < 9; n++)
    await producer.send({ topic: 'history', partition: n % 3, value: randomBytes(600 * 1024) });
}

function sendOrders(client: Client): Disposable {
  const producer = client.producer();
  const value = JSON.stringify({ customer: { city: 'Prague' } });
  // A message more or less does not matter here.
  const send = () =>
    void producer.send({ topic: 'orders', key: `${Date.now()}`, value }).catch(() => undefined);
  const timer = setInterval(send, 50);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

async function createConnectors(url: string, folder: string): Promise<void> {
  writeFileSync(join(folder, 'lines.txt'), 'one\ntwo\n');
  const sink = { 'connector.class': 'FileStreamSink', file: join(folder, 'copy.txt') };
  const configs = {
    import: {
      'connector.class': 'FileStreamSource',
      file: join(folder, 'lines.txt'),
      topic: 'lines',
    },
    archive: { ...sink, topics: 'lines' },
    broken: {
      ...sink,
      topics: 'clicks',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.basic.auth.user.info': SECRET,
    },
  };
  for (const [name, config] of Object.entries(configs)) {
    const response = await fetch(`${url}/connectors`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, config }),
    });
    assert.ok(response.ok, await response.text());
  }
}
