/** What people do in the message browser. A client checks the bytes. */
import assert from 'node:assert/strict';
import { Client, type ProducerRecord } from '@odradek/client';
import { RegistryClient, RegistrySerde } from '@odradek/client/schema-registry';
import type { Browser } from 'playwright-core';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { type Checks, Visitor } from './visitor.ts';

type Task = (visitor: Visitor, client: Client, registry: RegistryClient) => Promise<void>;

const tasks: Record<string, Task> = {
  async 'edits headers, and the rest keeps its bytes and its partition'(visitor, client) {
    const headers = [
      { key: 'number', value: Buffer.from('00000003', 'hex') },
      { key: 'number', value: '3' },
      { key: 'none', value: null },
      { key: 'a=b', value: 'two\r\nlines' },
      { key: 'attempts', value: Buffer.from('00000005', 'hex') },
    ];
    const value = Buffer.from('Herr Müller', 'latin1');
    await fill(client, 'again', [{ partition: 2, key: '', value, headers }]);
    await visitor.go('topics/again?message=2-0');
    await visitor.press('Send again');
    await visitor.inspect('send-again');
    await visitor.submit('Send again', {
      Value: 'Frau Müller',
      Headers: 'number=4\nnumber=3\nnone\nnew=1\na=b=two␍␊lines',
    });
    await visitor.sees('Sent to partition 2, offset 1');
    const copy = await recordAt(client, 'again', 2, 1);
    assert.deepEqual([copy.key?.length, copy.value?.toString('latin1')], [0, 'Frau Müller']);
    assert.deepEqual(
      copy.headers.map(({ key, value }) => [key, value && Buffer.from(value).toString()]),
      [
        ['number', '\0\0\0\x04'],
        ['number', '3'],
        ['none', null],
        ['new', '1'],
        ['a=b', 'two\r\nlines'],
      ],
    );
  },

  async 'chooses a schema and a message type, and an edit keeps them'(visitor, client, registry) {
    const schema =
      'syntax = "proto3"; message Made { string by = 1; } message Paid { int32 cents = 1; }';
    await registry.register('events', { schemaType: 'PROTOBUF', schema });
    await fill(client, 'typed', []);
    await visitor.go('topics/typed');
    await visitor.press('Send message');
    await visitor.page.getByLabel('Value encoding').selectOption('schema');
    await visitor.page.getByLabel('Value subject').selectOption('events');
    await visitor.page.getByLabel('Value message type').selectOption('Paid');
    await visitor.inspect('schema-choice');
    await visitor.submit('Send message', { Value: '{"cents":1}', Partition: '0' });
    await visitor.page.locator('tbody a').click();
    await visitor.act('Send again', { Value: '{"cents":2}' });
    await visitor.sees('Sent to partition 0, offset 1');
    const serde = new RegistrySerde(registry, { json: true, subject: 'events', message: 'Paid' });
    assert.deepEqual(
      (await recordAt(client, 'typed', 0, 1)).value,
      await serde.serialize({ cents: 2 }, { topic: 'typed', part: 'value' }),
    );
  },

  async 'unfolds a large value, and takes columns from all of it'(visitor, client) {
    const { page } = visitor;
    const items = Array.from({ length: 15_000 }, (_, n) => ({
      n,
      name: `item ${n}`,
      price: n / 4,
    }));
    const many = Object.fromEntries(items.slice(0, 300).map(({ n }) => [`f${n}`, n]));
    const value = `{"id":9007199254740993,${JSON.stringify({ items, many, last: 'the end' }).slice(1)}`;
    await fill(client, 'large', [{ value }]);
    await visitor.go('topics/large?message=0-0');
    await page.getByRole('button', { name: '"items": [15,000 items]' }).click();
    await page.getByRole('button', { name: /^2: / }).click();
    await visitor.sees('"item 2"');
    assert.match(await page.locator('.json-tree').innerText(), /"id": 9007199254740993/);
    assert.ok((await page.locator('.json-tree *').count()) < 1000);
    await visitor.inspect('json-tree');
    await visitor.press('Close');
    await visitor.act('Columns', { 'Another field': 'last' }, 'Add');
    await visitor.seesRow({ last: 'the end' });
  },

  async 'pages back, and ends at a time'(visitor, client) {
    const { page } = visitor;
    const startMs = Math.floor(Date.now() / 60_000 - 200) * 60_000;
    await fill(
      client,
      'minutes',
      Array.from({ length: 160 }, (_, n) => ({
        value: `minute ${n}.`,
        timestamp: startMs + n * 60_000,
      })),
    );
    await visitor.go('topics/minutes');
    for (const [link, first] of [
      ['Next', 109],
      ['Next', 59],
      ['Previous', 109],
      ['Previous', 159],
    ]) {
      await page.getByRole('link', { name: `${link} page` }).click();
      await visitor.sees(`minute ${first}.`);
    }
    await visitor.go(`topics/minutes?from=time&at=${startMs}&until=${startMs + 120_000}`);
    await visitor.sees('3 shown');
    await visitor.submit('Search', { Contains: 'minute 2' });
    await visitor.sees('1 shown, 3 of 3 scanned');
    await visitor.inspect('time-range');
  },

  async 'replays selected dead letters, and all matches'(visitor, client) {
    await fill(client, 'home', []);
    const headers = { '__connect.errors.topic': 'home', '__connect.errors.partition': '1' };
    await fill(client, 'dead', [
      { value: 'first', headers },
      { value: 'second', headers },
      { value: 'stray' },
    ]);
    await visitor.go('topics/dead');
    await visitor.sees('3 shown');
    await visitor.press('Replay');
    await visitor.page.getByLabel('second').check();
    await visitor.inspect('replay');
    await visitor.submit('Send');
    await visitor.sees('Ended: 1 sent to home, 0 failed');
    assert.equal(String((await recordAt(client, 'home', 1, 0)).value), 'second');
    await visitor.press('Close');
    await visitor.act('Replay', { Messages: 'all' }, 'Send');
    await visitor.sees('Ended: 2 sent to home, 1 failed');
    await visitor.inspect('replayed');
  },
};

export async function checkMessages(score: Checks, browser: Browser): Promise<void> {
  const url = `http://127.0.0.1:${await freePort()}`;
  const registryUrl = `http://127.0.0.1:${await freePort()}`;
  const properties = { 'console.listener': url, 'schema.registry.listener': registryUrl };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
  const registry = new RegistryClient({ url: registryUrl });
  await using visitor = await Visitor.open(browser, url);
  for (const [name, task] of Object.entries(tasks))
    await score.check(name, () => task(visitor, client, registry));
  await score.check('follows a topic live in eight tabs', async () => {
    await fill(client, 'ticks', []);
    // The tabs of one context share their connections.
    await using context = await browser.newContext();
    for (let count = 0; count < 8; count++) {
      const tab = await context.newPage();
      await tab.goto(`${url}/#/topics/ticks?from=live`);
      await tab.getByText('New messages appear here').waitFor();
    }
    await client.producer().send({ topic: 'ticks', value: 'tock' });
    for (const tab of context.pages()) await tab.getByText('tock').waitFor();
  });
}

async function fill(
  client: Client,
  topic: string,
  records: readonly Omit<ProducerRecord, 'topic'>[],
): Promise<void> {
  await client.admin().createTopics([{ name: topic, partitions: 3 }]);
  await client.producer().sendAll(records.map((record) => ({ topic, partition: 0, ...record })));
}

async function recordAt(client: Client, topic: string, partition: number, offset: number) {
  await using consumer = client.consumer();
  await consumer.assign([{ topic, partition }]);
  consumer.seek({ topic, partition }, offset);
  const { value } = await consumer.records().next();
  assert.ok(value);
  return value;
}
