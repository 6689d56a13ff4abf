/** A cluster with the data of a small shop, and a console: our node's own, or one in front of Apache Kafka. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { Client, serdes } from '@odradek/client';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import { startRegistry } from '@odradek/schema-registry/server';
import { KafkaStreams, StreamsBuilder } from '@odradek/streams';
import type { Browser } from 'playwright-core';
import { type NodeKind, scripts, startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { connectTask, tasks } from './tasks.ts';
import { type Checks, Visitor } from './visitor.ts';

/** The path of each view, and something that it must show. */
type Views = Record<string, readonly [string, string | RegExp]>;

const views: Views = {
  overview: ['', /Checked: brokers/],
  topics: ['topics', 'payments'],
  messages: ['topics/orders', '"id":299'],
  message: ['topics/orders?message=0-3', '"city":'],
  partitions: ['topics/orders?tab=partitions', 'First offset'],
  settings: ['topics/orders?tab=settings', 'cleanup.policy'],
  consumers: ['topics/orders?tab=consumers', 'shipping'],
  'topic-schema': ['topics/payments?tab=schema', /"name": "currency"/],
  flow: ['flow', /Share group.*reads orders/],
  groups: ['groups', 'billing'],
  'classic-group': ['groups/billing', '270'],
  'consumer-group': ['groups/shipping?tab=members', 'partitions: 3'],
  'share-group': ['groups/packers', 'Start offset'],
  streams: ['streams', 'order-counts'],
  topology: ['groups/order-counts', /messages\/s, lag 0/],
  subjects: ['schemas', 'PROTOBUF'],
  subject: ['schemas/payments-value', /\+ +"name": "currency"/],
  brokers: ['cluster', 'Online'],
  broker: ['cluster/1?filter=orders', 'In sync'],
  disks: ['cluster?tab=disks', /[GT]iB/],
  quorum: ['cluster?tab=quorum', 'Node 1'],
  balance: ['cluster?tab=balance', 'No planned moves'],
  tour: ['tour', 'Catch up'],
};

/** A row of the view's table, with numbers that follow from `writeOrders`. */
const rows: Readonly<Record<string, Record<string, string>>> = {
  topics: { Topic: 'orders', Messages: '300', Retention: '7 days', Partitions: '3', Replicas: '1' },
  partitions: { Partition: '2', 'In sync': '1', 'First offset': '0', 'End offset': '100' },
  groups: { Group: 'billing', Lag: '270', Members: '0', Topics: 'orders' },
  consumers: { Group: 'billing', Lag: '270' },
  'classic-group': { Partition: '1', Lag: '90', Committed: '10', 'End offset': '100' },
  'share-group': { Partition: '0', 'Start offset': '40', 'End offset': '100' },
};

const viewsOf: Record<NodeKind, Views> = {
  odradek: {
    log: ['cluster?tab=log', 'console listens'],
    audit: ['security?tab=audit&text=orders', 'CreateTopics'],
  },
  apache: {
    log: ['cluster?tab=log', 'outside the brokers'],
    connect: ['connect', '--connect URL'],
  },
};

export async function checkShop(
  score: Checks,
  browser: Browser,
  kind: NodeKind,
  isChosen: (word: string) => boolean,
): Promise<void> {
  const freeUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
  const url = await freeUrl();
  const services = {
    'console.listener': url,
    'schema.registry.listener': await freeUrl(),
    'connect.listener': await freeUrl(),
    'audit.log.topic.enable': 'true',
  };
  await using node = await startNode({ kind, properties: kind === 'odradek' ? services : {} });
  const bootstrapServers = node.bootstrap;
  await using registry = kind === 'apache' ? await startRegistry({ bootstrapServers }) : undefined;
  using _alone =
    registry &&
    (await startAlone([
      '--bootstrap-server',
      bootstrapServers,
      '--listener',
      url,
      '--registry',
      registry.url,
    ]));
  await using client = new Client({ bootstrapServers, clientId: 'shop', logLevel: 'error' });
  await writeOrders(client);
  await writeWithSchemas(
    client,
    new RegistryClient({ url: registry?.url ?? services['schema.registry.listener'] }),
  );
  await using app = countOrders(bootstrapServers);
  app.run().catch((error: unknown) => score.fail('the Streams application', String(error)));
  await using visitor = await Visitor.open(browser, url);
  for (const [name, [path, expected]] of Object.entries(
    isChosen('views') ? { ...views, ...viewsOf[kind] } : {},
  )) {
    await score.check(`shows ${name}`, async () => {
      await visitor.go(path);
      await visitor.sees(expected);
      if (rows[name] !== undefined) await visitor.seesRow(rows[name]);
      await visitor.inspect(name);
    });
  }
  if (!isChosen('tasks')) return;
  for (const [name, task] of Object.entries(tasks))
    await score.check(name, () => task(visitor, client));
  if (kind === 'odradek')
    await score.check('sets up a connector', () => connectTask(visitor, node.folder));
}

function startAlone(args: readonly string[]): Promise<Disposable> {
  const child = spawn(join(scripts, 'odradek'), ['console', ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    child.stdout.on('data', () => resolve({ [Symbol.dispose]: () => void child.kill() }));
    child.on('exit', (code) => reject(new Error(`odradek console ended with ${code}`)));
  });
}

async function writeOrders(client: Client): Promise<void> {
  const admin = client.admin();
  const topic = 'orders';
  await admin.createTopics(
    [topic, 'payments', 'parcels', 'returns'].map((name) => ({ name, partitions: 3 })),
  );
  const producer = client.producer();
  const sending = Array.from({ length: 300 }, (_, id) => {
    const customer = {
      name: ['Ann', 'Bob', 'Cleo', 'Dev', 'Žofie'][id % 5],
      city: ['Prague', 'Lisbon', 'Oslo', 'Kyoto'][id % 4],
    };
    const value = JSON.stringify({ id, customer, total: ((id * 3719) % 20_000) / 100 });
    return producer.send({
      topic,
      partition: id % 3,
      key: `order-${id}`,
      value,
      headers: { source: 'web' },
      timestamp: Date.now() - (300 - id) * 1370,
    });
  });
  await Promise.all(sending);
  await admin.alterGroupOffsets(
    'billing',
    [0, 1, 2].map((partition) => ({ topic, partition, offset: 10 })),
  );
  await admin.alterShareGroupOffsets('packers', [{ topic, partition: 0, startOffset: 40 }]);
  await client
    .consumer({
      topics: topic,
      groupId: 'shipping',
      groupProtocol: 'consumer',
      autoOffsetReset: 'earliest',
    })
    .poll({ timeoutMs: 30_000 });
}

async function writeWithSchemas(client: Client, registry: RegistryClient): Promise<void> {
  const fields = [
    { name: 'cents', type: 'long' },
    { name: 'currency', type: 'string', default: 'EUR' },
  ];
  for (const count of [1, 2])
    await registry.register('payments-value', {
      schema: JSON.stringify({ type: 'record', name: 'Payment', fields: fields.slice(0, count) }),
    });
  await registry.register('parcels-value', {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; message Parcel { string carrier = 1; }',
  });
  const producer = client.producer({
    value: new RegistrySerde(registry, { json: true, version: 'latest' }),
  });
  await producer.send({ topic: 'parcels', value: { carrier: 'pigeon' } });
}

export function countOrders(bootstrapServers: string): KafkaStreams {
  const texts = { key: serdes.string, value: serdes.string };
  const builder = new StreamsBuilder();
  builder
    .stream('orders', texts)
    .groupBy((order) => JSON.parse(order ?? '').customer.city, texts)
    .count({ store: 'by-city' });
  return new KafkaStreams(builder.build(), {
    applicationId: 'order-counts',
    commitIntervalMs: 1000,
    bootstrapServers,
  });
}
