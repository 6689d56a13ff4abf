import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get } from 'node:http';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client, type ProducerRecord } from '@odradek/client';
import { HttpListener } from '@odradek/rest';
import { NodeReport } from '@odradek/world/node';
import type { MessageQuery, Progress } from '../messages/message.ts';
import { ConsoleService } from './console-service.ts';

const broker = await startBroker();
const connection = { bootstrapServers: broker.bootstrapServers, logLevel: 'error' } as const;
const client = new Client(connection);
const report = new NodeReport({ level: 'error' });
const options = {
  client: connection,
  isReadOnly: true,
  maskedFields: ['pay*:card'],
  pathPrefix: '/kafka/',
};
const listener = await HttpListener.open({
  host: '127.0.0.1',
  port: 0,
  report,
  load: () => ConsoleService.start(options, report),
});
after(async () => {
  await listener.close();
  await client.close();
  await broker.stop();
});

function post(name: string, body: object, headers = {}) {
  return fetch(`${listener.url}/kafka/api/${name}`, {
    method: 'POST',
    headers,
    body: Buffer.from(JSON.stringify(body)),
  });
}

async function read(query: Partial<MessageQuery>): Promise<Progress & { error?: string }> {
  const text = await (await post('messages', { from: 'oldest', ...query })).text();
  return JSON.parse(text.trim().split('\n').at(-1)!);
}

async function valuesOf(query: Partial<MessageQuery>) {
  const { messages, error } = await read(query);
  assert.equal(error, undefined);
  return messages.map(({ value }) => value?.text);
}

async function fill(topic: string, records: Omit<ProducerRecord, 'topic'>[]): Promise<string> {
  await client.admin().createTopics([{ name: topic, partitions: 1 }]);
  await using producer = client.producer();
  await Promise.all(records.map((record) => producer.send({ topic, ...record })));
  return topic;
}

test('reads from either end, a time or an offset, and searches', async () => {
  const startMs = Date.now() - 1000;
  const topic = await fill(
    'numbers',
    Array.from({ length: 600 }, (_, n) => ({ value: `${n}`, timestamp: startMs + n })),
  );
  const { next: cursor } = await read({ topic, from: 'newest' });
  assert.equal((await valuesOf({ topic, from: 'newest', cursor }))[0], '549');
  assert.deepEqual(await valuesOf({ topic, from: 'time', at: startMs + 598 }), ['598', '599']);
  assert.deepEqual(await valuesOf({ topic, from: 'time', at: startMs + 600 }), []);
  assert.deepEqual(await valuesOf({ topic, from: 'offset', at: 400, text: '77' }), ['477', '577']);
  assert.deepEqual(await valuesOf({ topic, from: 'newest', expression: 'value % 250 === 0' }), [
    '500',
    '250',
    '0',
  ]);
  assert.match((await read({ topic, partition: 1 })).error!, /no partition 1/);
});

test('does not wait for a deleted topic or a missing partition', async () => {
  const topic = await fill('brief', []);
  await client.admin().alterGroupOffsets('readers', [{ topic, partition: 0, offset: 0 }]);
  const preview = await post('previewReset', {
    id: 'readers',
    topics: ['brief:7'],
    target: { type: 'latest' },
  });
  assert.match(await preview.text(), /no partition brief-7/);
  assert.match(await (await post('topics', {})).text(), /brief/);
  await client.admin().deleteTopics([topic]);
  assert.doesNotMatch(await (await post('topics', {})).text(), /brief/);
  assert.match(await (await post('topics', { filter: 'nothing' })).text(), /"rows":\[\]/);
});

test('guesses formats', async () => {
  const values = ['c5be', '0000002a', '7fffffffffffffff', '3ff8000000000000', 'ff00fe', ''].map(
    (hex) => Buffer.from(hex, 'hex'),
  );
  const topic = await fill(
    'formats',
    [...values, null].map((value) => ({ value })),
  );
  assert.deepEqual(await valuesOf({ topic }), [
    'ž',
    '42',
    '9223372036854775807',
    '1.5',
    'ff00fe',
    '',
    undefined,
  ]);
});

test('an expression has no access to the host, and limited time and memory', async () => {
  const topic = await fill('one', [{ value: 'a' }]);
  assert.match((await read({ topic, expression: 'process.pid' })).warning!, /not defined/);
  assert.match((await read({ topic, expression: 'value >' })).error!, /SyntaxError/);
  assert.match((await read({ topic, expression: 'new ArrayBuffer(1e8)' })).error!, /out of memory/);
  assert.match(
    (await read({ topic, expression: '(() => { for (;;); })()' })).error!,
    /more than 2 s/,
  );
});

test('masked fields are hidden from lists, searches and exports', async () => {
  const values = [
    '{"id":12345678901234567890,"by":[{"Card":"secret"}]}',
    '{"c\\u0061rd":"secret"}',
    '{"card":"secret"',
    '{"body":"{\\"card\\":\\"secret\\"}"}',
    '\0secret',
  ];
  const topic = await fill(
    'payments',
    values.map((value) => ({ key: value, value, headers: { card: 'secret' } })),
  );
  assert.equal(
    (await valuesOf({ topic }))[0],
    '{"id":12345678901234567890,"by":[{"Card":"••••"}]}',
  );
  assert.deepEqual(await valuesOf({ topic, text: 'secret' }), []);
  assert.deepEqual(
    await valuesOf({ topic, expression: '/secret/.test(JSON.stringify([key, value, headers]))' }),
    [],
  );
  const exported = await (
    await post('messages', { topic, exportCount: 9, keyFormat: 'hex', valueFormat: 'text' })
  ).text();
  assert.match(exported, /"offset":4/);
  assert.doesNotMatch(exported, /secret|736563|base64/);
});

test('refuses changes when read-only, bad input, other sites and public names', async () => {
  assert.equal((await post('topics', {})).status, 200);
  assert.equal((await post('topics', { page: -1 })).status, 422);
  assert.equal((await post('createTopic', { name: 'new' })).status, 403);
  assert.equal((await post('topics', {}, { origin: 'http://other.example' })).status, 403);
  const [response] = await once(
    get(listener.url, { headers: { host: 'other.example' } }),
    'response',
  );
  assert.equal(response.resume().statusCode, 403);
  const page = await fetch(`${listener.url}/kafka`);
  assert.equal(page.url, `${listener.url}/kafka/`);
  assert.match(page.headers.get('content-security-policy')!, /default-src 'none'/);
});
