/** Failures after which no offset may be stored, because a record would be lost. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { type RunningWorker, startWorker } from '../entries/worker.ts';
import { askWorker } from '../group/requests.ts';
import {
  converter,
  DataError,
  type Plugin,
  RetriableError,
  sinkConnector,
  sourceConnector,
} from '../index.ts';
import { becomes, description, silent } from '../testing/stage.ts';

const broker = await startBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
const client = new Client({ bootstrapServers: broker.bootstrapServers });
after(async () => {
  await client.close();
  await broker.stop();
});

function start(plugins: Plugin[], more: Record<string, string> = {}) {
  const properties = {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.flush.interval.ms': '30',
    'task.restart.enable': 'false',
    ...more,
  };
  return startWorker({ properties, plugins, report: silent });
}

function failureOf(worker: RunningWorker, name: string): Promise<string> {
  return eventually(() => {
    const [task] = worker.status(name)?.tasks ?? [];
    assert.equal(task?.state, 'FAILED');
    return task.trace ?? '';
  });
}

async function offsetsOf({ url }: RunningWorker, name: string): Promise<unknown[]> {
  const { offsets } = await askWorker<{ offsets: { offset: object }[] }>(
    url,
    `GET /connectors/${name}/offsets`,
  );
  return offsets.flatMap(({ offset }) => Object.values(offset));
}

const fill = (topic: string, ...values: string[]) =>
  client.producer().sendAll(values.map((value) => ({ topic, value })));

test('a sink whose flush fails commits nothing, and a failing close does not hide why', async () => {
  await fill('unflushed', 'a');
  let hasRecords = false;
  const sink = sinkConnector({
    ...description,
    name: 'Unflushed',
    open: () => ({
      write: () => void (hasRecords = true),
      flush: async () => (hasRecords ? Promise.reject(new Error('the disk is full')) : []),
      close: () => Promise.reject(new Error('already closed')),
    }),
  });
  await using worker = await start([sink]);
  await worker.put('unflushed', { 'connector.class': 'Unflushed', topics: 'unflushed' });
  assert.match(await failureOf(worker, 'unflushed'), /the disk is full/);
  assert.deepEqual(await offsetsOf(worker, 'unflushed'), []);
});

test('a record that the dead letter topic refuses is not committed', async () => {
  await client.admin().createTopics([{ name: 'narrow', configs: { 'max.message.bytes': '200' } }]);
  await fill('large', 'x'.repeat(1000));
  const sink = sinkConnector({
    ...description,
    name: 'Refusing',
    open: (task) => ({
      write: (records) => records.forEach((record) => task.reject(record, new DataError('no'))),
    }),
  });
  await using worker = await start([sink]);
  await worker.put('large', {
    'connector.class': 'Refusing',
    topics: 'large',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'narrow',
  });
  assert.match(await failureOf(worker, 'large'), /too large for the topic narrow\. Raise/);
  assert.deepEqual(await offsetsOf(worker, 'large'), []);
});

test('an outage of a converter fails the task, even if bad records are tolerated', async () => {
  await fill('outage', 'a');
  const down = () => Promise.reject(new RetriableError('the registry is down'));
  const remote = converter({
    ...description,
    name: 'Remote',
    create: () => ({ encode: down, decode: down }),
  });
  const sink = sinkConnector({ ...description, name: 'Idle', open: () => ({ write() {} }) });
  await using worker = await start([sink, remote], { 'value.converter': 'Remote' });
  await worker.put('outage', {
    'connector.class': 'Idle',
    topics: 'outage',
    'errors.tolerance': 'all',
  });
  assert.match(await failureOf(worker, 'outage'), /the registry is down/);
  assert.deepEqual(await offsetsOf(worker, 'outage'), []);
});

test('a source stores no offset beyond a record that the broker refuses', async () => {
  await client.admin().createTopics([{ name: 'small', configs: { 'max.message.bytes': '200' } }]);
  const source = sourceConnector({
    ...description,
    name: 'Oversized',
    async *read() {
      yield [
        { topic: 'small', value: 'x'.repeat(1000), sourcePartition: {}, sourceOffset: { n: 1 } },
      ];
      yield [{ topic: 'other', value: 'y', sourcePartition: {}, sourceOffset: { n: 2 } }];
    },
  });
  await using worker = await start([source]);
  await worker.put('oversized', { 'connector.class': 'Oversized' });
  assert.match(await failureOf(worker, 'oversized'), /MESSAGE_TOO_LARGE/);
  assert.deepEqual(await offsetsOf(worker, 'oversized'), []);
  await worker.put('limited', {
    'connector.class': 'Oversized',
    'producer.override.max.request.size': '500',
  });
  assert.match(
    await failureOf(worker, 'limited'),
    /1000 bytes is too large for the topic small\. Raise producer\.override\.max\.request\.size/,
  );
});

test('a source whose record has no key is told what a compacted topic needs', async () => {
  await client.admin().createTopics([{ name: 'rows', configs: { 'cleanup.policy': 'compact' } }]);
  const source = sourceConnector({
    ...description,
    name: 'Keyless',
    async *read() {
      yield [{ topic: 'rows', value: 'x', sourcePartition: {}, sourceOffset: { n: 1 } }];
    },
  });
  await using worker = await start([source]);
  await worker.put('keyless', { 'connector.class': 'Keyless' });
  assert.match(await failureOf(worker, 'keyless'), /rows-0.*TRUNCATE.*cleanup\.policy=delete/);
  assert.deepEqual(await offsetsOf(worker, 'keyless'), []);
});

test("a sink's offsets change only while it is stopped, and only to valid ones", async () => {
  await fill('rewound', 'a', 'b');
  const sink = sinkConnector({ ...description, name: 'Idle', open: () => ({ write() {} }) });
  await using worker = await start([sink]);
  await worker.put('rewound', { 'connector.class': 'Idle', topics: 'rewound' });
  await becomes(() => offsetsOf(worker, 'rewound'), [2]);
  const change = (
    offset: object,
    partition: object = { kafka_topic: 'rewound', kafka_partition: 0 },
  ) =>
    askWorker(worker.url, 'PATCH /connectors/rewound/offsets', {
      body: { offsets: [{ partition, offset }] },
    });
  await assert.rejects(change({ kafka_offset: 1 }), /STOPPED/);
  await askWorker(worker.url, 'PUT /connectors/rewound/stop');
  await eventually(() => change({ kafka_offset: 1 }));
  for (const wrong of [-1, 1.5, 'end', undefined])
    await assert.rejects(change({ kafka_offset: wrong }), /whole number/);
  await assert.rejects(change({ kafka_offset: 0 }, { kafka_partition: 0 }), /kafka_topic/);
  assert.deepEqual(await offsetsOf(worker, 'rewound'), [1]);
});

test('a damaged file of offsets stops the worker, and is left as it is', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'connect-'));
  const file = join(folder.path, 'offsets');
  for (const content of ['{"cut off', '\0\0\0\0', '17', '[]']) {
    writeFileSync(file, content);
    const starting = start([], { 'offset.storage.file.filename': file });
    await assert.rejects(
      starting.then((worker) => worker[Symbol.asyncDispose]()),
      /cannot read offsets from/,
      content,
    );
    assert.equal(readFileSync(file, 'utf8'), content);
  }
});

test('a task that skips every record says so, until records pass again', async () => {
  await fill('unfit', ...Array.from({ length: 100 }, () => 'no JSON'));
  const sink = sinkConnector({ ...description, name: 'Idle', open: () => ({ write() {} }) });
  await using worker = await start([sink]);
  await worker.put('unfit', {
    'connector.class': 'Idle',
    topics: 'unfit',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
    'errors.tolerance': 'all',
  });
  const traceOf = () => worker.status('unfit')?.tasks[0]?.trace ?? '';
  await eventually(() =>
    assert.match(traceOf(), /in a row were skipped, the last by value.converter/),
  );
  await eventually(async () => {
    await fill('unfit', '1');
    assert.equal(traceOf(), '');
  });
});
