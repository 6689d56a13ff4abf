/** Changes a cluster of real processes with the commands of the manual, while a producer writes. */
// Runs in a process of its own, since it waits for real nodes for minutes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Client, type ClientOptions } from '@odradek/client';
import { askWorker } from '@odradek/connect/remote';
import { isLongRun } from '@odradek/world/testing/run-length';
import { ManualPage } from './testing/manual-page.ts';

const SECURING = 'secure-a-running-cluster.md';
const SEND_INTERVAL_MS = 100;

// One cluster serves both pages, because its start is a good part of the time.
if (isLongRun)
  test('a cluster gets a disk, TLS, logins and ACLs, and no write fails or is lost', {
    timeout: 600_000,
  }, async () => {
    await using page = await ManualPage.open('one-node-to-three.md', SECURING);
    await page.runThrough('Replicate the topics');
    await createConnector(page);
    const servers = page.withPorts('localhost:9092,localhost:9094,localhost:9096');
    await using plain = new Writer('plain', { bootstrapServers: servers });

    page.turnTo('add-a-disk.md');
    await page.runThrough('Move replicas onto it');
    assert.match(await page.run('ls disk2'), /^\S+-\d+$/m);
    await moveWrittenPartition(page, servers);
    await page.runThrough();
    await page.run('rm -r disk2');

    page.turnTo(SECURING);
    await page.runThrough('Move the clients');
    await using shop = new Writer('shop', loginOf(page, 'shop'));
    await page.runThrough('Add the ACLs');
    const acknowledged = await plain.stop();
    await page.runThrough();
    acknowledged.push(...(await shop.stop()), 'first', 'secured');

    const consume = 'bin/odradek consume --from-beginning --until-end --command-config';
    const stored = await page.run(`${consume} shop.properties orders`);
    assert.deepEqual(stored.trimEnd().split('\n').sort(), acknowledged.sort());
    await page.run(`echo after >> lines
    until ${consume} admin.properties lines | grep after; do sleep 1; done`);
    await checkRefusals(page);
  });

async function createConnector(page: ManualPage): Promise<void> {
  await page.run('echo before > lines; bin/odradek topics create lines --replication-factor 3');
  const body = {
    'connector.class': 'FileStreamSource',
    file: join(page.folder, 'lines'),
    topic: 'lines',
    'value.converter': 'StringConverter',
  };
  await askWorker(page.withPorts('http://localhost:8083'), 'PUT /connectors/lines/config', {
    body,
  });
}

/** The balancer may choose only idle partitions, and the drain is to move one that is being written. */
async function moveWrittenPartition(page: ManualPage, bootstrapServers: string): Promise<void> {
  await using client = new Client({ bootstrapServers, logLevel: 'error' });
  const replica = { topic: 'orders', partition: 0, broker: 3, directory: 'disk2' };
  await client.admin().alterReplicaLogDirectories([replica]);
  await page.run('until test -d disk2/orders-0; do sleep 0.1; done');
}

async function checkRefusals(page: ManualPage): Promise<void> {
  const shop = loginOf(page, 'shop');
  const send = async (options: ClientOptions, topic: string) => {
    await using client = new Client({ ...options, logLevel: 'error' });
    await client.producer().send({ topic, value: 'refused' });
  };
  await assert.rejects(send(shop, 'lines'), /TOPIC_AUTHORIZATION_FAILED/);
  const sasl = { ...shop.sasl, password: 'wrong' };
  await assert.rejects(send({ ...shop, sasl }, 'orders'), { name: 'AuthenticationError' });
  assert.match(await page.run('cat audit/*.log'), /"refusal","principal":"User:shop".*"lines"/);

  const { tls } = shop;
  const anonymous = [
    { bootstrapServers: shop.bootstrapServers, tls },
    { bootstrapServers: page.withPorts('localhost:9092,localhost:9094,localhost:9096') },
  ];
  for (const options of anonymous) {
    await using client = new Client({ ...options, callTimeoutMs: 2000, logLevel: 'error' });
    await assert.rejects(client.admin().describeCluster());
  }

  for (const [address, line] of [
    ['https://localhost:8081', 'GET /subjects'],
    ['https://localhost:8183', 'GET /connectors'],
  ] as const) {
    const url = page.withPorts(address);
    await assert.rejects(askWorker(url, line, { tls }), { status: 401 });
    const authorization = `Basic ${btoa(`admin:${loginOf(page, 'admin').sasl.password}`)}`;
    assert.ok(Array.isArray(await askWorker(url, line, { tls, headers: { authorization } })));
  }
}

function loginOf(page: ManualPage, username: string) {
  const read = (name: string): string => readFileSync(join(page.folder, name), 'utf8').trim();
  return {
    bootstrapServers: page.withPorts('localhost:9192,localhost:9194,localhost:9196'),
    tls: { trust: [read('certs/ca.pem')] },
    sasl: { mechanism: 'SCRAM-SHA-512', username, password: read(`${username}.password`) },
  } as const;
}

/** Writes to all partitions of `orders`, with the producer's defaults, until it is stopped. */
class Writer implements AsyncDisposable {
  readonly #client: Client;
  readonly #acknowledged: string[] = [];
  readonly #ended: Promise<unknown>;
  #isStopping = false;

  constructor(name: string, options: ClientOptions) {
    this.#client = new Client({ ...options, logLevel: 'error' });
    this.#ended = this.#write(name).catch((error: unknown) => error);
  }

  /** Returns what was acknowledged, and fails if any send has failed. */
  async stop(): Promise<string[]> {
    this.#isStopping = true;
    assert.ifError(await this.#ended);
    await this.#client.close();
    assert.ok(this.#acknowledged.length > 0);
    return this.#acknowledged;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await this.#client.close();
  }

  async #write(name: string): Promise<void> {
    const producer = this.#client.producer();
    for (let count = 0; !this.#isStopping; count++) {
      const value = `${name}-${count}`;
      await producer.send({ topic: 'orders', partition: count % 3, value });
      this.#acknowledged.push(value);
      await pause(SEND_INTERVAL_MS);
    }
  }
}
