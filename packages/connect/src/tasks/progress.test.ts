/** Slow and failing tasks keep their progress, and their status says what is wrong. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { type RunningWorker, startWorker } from '../entries/worker.ts';
import {
  converter,
  PermanentError,
  type Plugin,
  RetriableError,
  SchemaRefusedError,
  type SinkWriter,
  schemas,
  sinkConnector,
  sourceConnector,
} from '../index.ts';
import { becomes, description, firstRecords, silent } from '../testing/stage.ts';

const broker = await startBroker({
  settings: { 'group.initial.rebalance.delay.ms': '0', 'group.min.session.timeout.ms': '500' },
});
const client = new Client({ bootstrapServers: broker.bootstrapServers });
after(async () => {
  await client.close();
  await broker.stop();
});

function start(plugin: Plugin | Plugin[], more: Record<string, string> = {}) {
  const properties = {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.flush.interval.ms': '30',
    'consumer.heartbeat.interval.ms': '50',
    'task.restart.backoff.ms': '10',
    ...more,
  };
  return startWorker({ properties, plugins: [plugin].flat(), report: silent });
}

const sinkOf = (writer: SinkWriter): Plugin =>
  sinkConnector({ ...description, name: 'Sink', open: () => writer });
const sinkFor = (topics: string) => ({ 'connector.class': 'Sink', topics });
const numbered = (count: number): string[] => Array.from({ length: count }, (_, n) => String(n));

async function fill(topic: string, count: number, partitions = 1): Promise<void> {
  await client.admin().createTopics([{ name: topic, partitions }]);
  await using producer = client.producer();
  await producer.sendAll(
    numbered(count).map((value, n) => ({ topic, value, partition: n % partitions })),
  );
}

async function committed(name: string): Promise<number> {
  await using consumer = client.consumer({ groupId: `connect-${name}`, autoCommit: false });
  return (await consumer.committed([{ topic: name, partition: 0 }]))[0]?.offset ?? 0;
}

function shows(worker: RunningWorker, name: string, state: string, trace?: RegExp): Promise<void> {
  return eventually(() => {
    const [task] = worker.status(name)?.tasks ?? [];
    assert.equal(task?.state, state);
    if (trace === undefined) assert.equal(task.trace, undefined);
    else assert.match(task.trace ?? '', trace);
  });
}

test('a write that outlasts max.poll.interval.ms is committed, and not repeated', async () => {
  await fill('long', 3);
  const got: unknown[] = [];
  await using worker = await start(
    sinkOf({
      write: (records) => delay(2500, void got.push(...records.map(({ value }) => value))),
    }),
    { 'consumer.max.poll.interval.ms': '1500' },
  );
  await worker.put('long', sinkFor('long'));
  await becomes(() => committed('long'), 3);
  assert.deepEqual(got, numbered(3));
});

test('a slow sink commits within a poll, and hands partitions over without doubles', async () => {
  await fill('slow', 400, 4);
  const got: unknown[] = [];
  const writers = new Set<string>();
  let pauseMs = 200;
  const open = (): Plugin =>
    sinkConnector({
      ...description,
      name: 'Sink',
      open: ({ name }) => ({
        recordsMax: 2,
        async write(records) {
          assert.ok(records.length <= 2);
          writers.add(name);
          got.push(...records.map(({ value }) => value));
          await delay(pauseMs);
        },
      }),
    });
  await using worker = await start(open());
  await worker.put('slow', sinkFor('slow'));
  await eventually(() => assert.ok(got.length > 4));
  await worker.put('second', { ...sinkFor('slow'), 'consumer.override.group.id': 'connect-slow' });
  await becomes(() => writers.size, 2);
  assert.ok(got.length < 400, 'the second task had to wait for the whole backlog');
  pauseMs = 0;
  await becomes(() => new Set(got).size, 400);
  assert.equal(got.length, 400);
});

test('what a sink wrote before a failure is not written again', async () => {
  await fill('failing', 6);
  const got: unknown[] = [];
  const failures = [new Error('a bug'), new PermanentError('no such route')];
  const write: SinkWriter['write'] = ([record]) => {
    if (record?.value === '4') throw failures.shift();
    got.push(record?.value);
  };
  await using worker = await start(sinkOf({ recordsMax: 1, write }), {
    'offset.flush.interval.ms': '600000',
  });
  await worker.put('failing', sinkFor('failing'));
  await shows(worker, 'failing', 'FAILED', /no such route/);
  assert.deepEqual(got, numbered(4));
  assert.equal(await committed('failing'), 4);
});

test('the status and the metrics show a sink that is retried, until it succeeds', async () => {
  await fill('retried', 1);
  let isDown = true;
  const write = (): void => {
    if (isDown) throw new RetriableError('the server is down');
  };
  await using worker = await start(sinkOf({ write }));
  await worker.put('retried', { ...sinkFor('retried'), 'errors.retry.delay.max.ms': '20' });
  await shows(
    worker,
    'retried',
    'RUNNING',
    /^the sink is being retried: the server is down\..*\[task.retrying]$/,
  );
  const metrics = await (await fetch(`${worker.url}/metrics`)).text();
  assert.match(metrics, /^odradek_connect_task_problems\{connector="retried",task="0"\} 1$/m);
  isDown = false;
  await shows(worker, 'retried', 'RUNNING');
});

for (const [Failure, restarts, state, trace] of [
  [RetriableError, true, 'RUNNING', /^rows were lost.*\nretrying: down.*$/],
  [RetriableError, false, 'FAILED', /^RetriableError: down(?!.*by itself)/s],
  [Error, true, 'FAILED', /^Error: down.*restarts by itself/s],
] as const) {
  test(`a source is ${state} after ${Failure.name}, with task.restart.enable=${restarts}`, async () => {
    const source = sourceConnector({
      ...description,
      name: 'Source',
      read(task) {
        task.setProblem('passing', 'no table matches');
        task.setProblem('gap', 'rows were lost', { lasts: true });
        throw new Failure('down');
      },
    });
    await using worker = await start(source, {
      'task.restart.enable': String(restarts),
      'task.restart.backoff.ms': '60000',
    });
    await worker.put('away', { 'connector.class': 'Source' });
    await shows(worker, 'away', state, trace);
  });
}

test('the status shows a pattern that matches no topic', async () => {
  await using worker = await start(sinkOf({ write() {} }));
  await worker.put('lonely', { 'connector.class': 'Sink', 'topics.regex': 'nothing.*' });
  await shows(worker, 'lonely', 'RUNNING', /matches no topic/);
});

test('a source shows its own problems, and may refuse a record to its sender', async () => {
  const refused: unknown[] = [];
  const source = sourceConnector({
    ...description,
    name: 'Source',
    async *read(task) {
      task.setProblem('table', 'no table matches');
      task.onRefused((record) => refused.push(record.key) > 0);
      const large = { topic: 'sent', key: 'large', value: 'x'.repeat(1000) };
      yield [large, { topic: 'sent', value: 'small' }];
    },
  });
  await using worker = await start(source, { 'producer.max.request.size': '500' });
  await worker.put('sent', { 'connector.class': 'Source' });
  assert.equal((await firstRecords(client, 'sent', 1))[0]?.value, 'small');
  await shows(worker, 'sent', 'RUNNING', /^no table matches \[plugin.problem]$/);
  assert.deepEqual(refused, ['large']);
});

const refusing = converter({
  ...description,
  name: 'Refusing',
  create: () => ({
    encode(value) {
      if (value === 'new') throw new SchemaRefusedError('the schema is refused', 'Allow it.');
      return String(value);
    },
    decode: () => ({ value: null }),
  }),
});

test('a source may take back a refused schema, with the rest of its topic in the batch', async () => {
  const taken = new Set<string>();
  const source = sourceConnector({
    ...description,
    name: 'Source',
    async *read(task) {
      task.onSchemaRefused?.(
        (records) => taken.add(records.map(({ value }) => value).join()).size > 0,
      );
      const [own, other] = [{ topic: 'taken-back' }, { topic: 'untouched', value: 'goes on' }];
      yield [{ ...own, value: 'old' }, { ...own, value: 'new' }, other, { ...own, value: 'later' }];
      // As many as would count as a topic that loses its records.
      for (const _ of numbered(100)) yield [{ ...own, value: 'new' }];
      task.setProblem('end', 'all are read');
      yield [{ ...other, value: 'to the end' }];
    },
  });
  await using worker = await start([source, refusing], { 'value.converter': 'Refusing' });
  await worker.put('taken-back', { 'connector.class': 'Source' });
  const valuesOf = async (topic: string, count: number) =>
    (await firstRecords(client, topic, count)).map(({ value }) => value);
  assert.deepEqual(await valuesOf('untouched', 2), ['goes on', 'to the end']);
  await shows(worker, 'taken-back', 'RUNNING', /^all are read \[plugin.problem]$/);
  await client.producer().send({ topic: 'taken-back', value: 'end' });
  assert.deepEqual(await valuesOf('taken-back', 2), ['old', 'end']);
  assert.deepEqual([...taken], ['new,later', 'new']);
});

test('a refused schema fails any other source, without the offer to skip its records', async () => {
  const source = sourceConnector({
    ...description,
    name: 'Source',
    async *read() {
      yield [{ topic: 'refused', value: 'new' }];
    },
  });
  await using worker = await start([source, refusing], { 'value.converter': 'Refusing' });
  await worker.put('refused', { 'connector.class': 'Source' });
  await shows(worker, 'refused', 'FAILED', /converter failed: the schema is refused. Allow it.\n/);
});

test('a topic whose records are skipped is in the status, although those of another pass', async () => {
  const source = sourceConnector({
    ...description,
    name: 'Source',
    async *read() {
      for (const value of numbered(100))
        yield [
          { topic: 'unfit', value, valueSchema: schemas.string },
          { topic: 'fit', value: Buffer.from(value), valueSchema: schemas.bytes },
        ];
    },
  });
  await using worker = await start(source, { 'value.converter': 'ByteArrayConverter' });
  await worker.put('mixed', { 'connector.class': 'Source', 'errors.tolerance': 'all' });
  await shows(
    worker,
    'mixed',
    'RUNNING',
    /^unfit lacks records that value.converter has refused.*\nthe last 100 or more records of unfit were skipped by value.converter\..*$/,
  );
});

test('records that were deleted before the sink read them show in its status', async () => {
  await fill('gap', 10);
  const admin = client.admin();
  await admin.alterGroupOffsets('connect-gap', [{ topic: 'gap', partition: 0, offset: 2 }]);
  await admin.deleteRecords([{ topic: 'gap', partition: 0, beforeOffset: 7 }]);
  await using worker = await start(sinkOf({ write() {} }));
  await worker.put('gap', sinkFor('gap'));
  await shows(worker, 'gap', 'RUNNING', /offset 2 of gap-0 does not exist/);
  await becomes(() => committed('gap'), 10);
});

test('a copy by key that goes on in another place says so, also on its way back', async () => {
  await fill('rehomed', 0);
  let [destination, count, opened] = ['', 0, 0];
  const write = (records: readonly unknown[]): void => void (count += records.length);
  const open = () => {
    opened++;
    return { replacesByKey: true, destination, write };
  };
  await using worker = await start(sinkConnector({ ...description, name: 'Sink', open }));
  await using producer = client.producer();
  const places = [['a'], ['b', /wrote to a before.* in b\./], ['a', /wrote to b before/]] as const;
  for (const [index, [place, trace]] of places.entries()) {
    destination = place;
    await worker.put('rehomed', { ...sinkFor('rehomed'), 'errors.retry.timeout': `${index}` });
    await becomes(() => opened, index + 1);
    await producer.send({ topic: 'rehomed', value: place });
    await becomes(() => count, index + 1);
    await shows(worker, 'rehomed', 'RUNNING', trace);
  }
});

test('a sink that is keyed by offset refuses a recreated topic until its offsets are deleted', async () => {
  await fill('reborn', 2);
  const got: number[] = [];
  await using worker = await start(
    sinkOf({
      isKeyedByOffset: true,
      write: (records) => void got.push(...records.map(({ origin }) => origin.offset)),
    }),
  );
  const call = (method: string, path: string) =>
    eventually(async () => {
      const response = await fetch(`${worker.url}/connectors/reborn/${path}`, { method });
      assert.ok(response.ok, await response.text());
    });
  await worker.put('reborn', sinkFor('reborn'));
  await becomes(() => got, [0, 1]);
  await call('PUT', 'stop');
  await becomes(() => worker.status('reborn')?.tasks, []);
  await client.admin().deleteTopics(['reborn']);
  await fill('reborn', 3);
  await call('PUT', 'resume');
  await shows(worker, 'reborn', 'FAILED', /the topic reborn was recreated/);
  assert.deepEqual(got, [0, 1]);
  await call('PUT', 'stop');
  await call('DELETE', 'offsets');
  await call('PUT', 'resume');
  await becomes(() => got, [0, 1, 0, 1, 2]);
});

test('a sink gets all records of a topic that is recreated with fewer partitions', async () => {
  await fill('fewer', 30, 3);
  const got: unknown[] = [];
  const write: SinkWriter['write'] = (records) =>
    void got.push(...records.map(({ value }) => value));
  await using worker = await start(sinkOf({ write }), { 'offset.flush.interval.ms': '600000' });
  await worker.put('fewer', sinkFor('fewer'));
  await becomes(() => got.length, 30);
  await client.admin().deleteTopics(['fewer']);
  await client.admin().createTopics([{ name: 'fewer', partitions: 1 }]);
  // The offsets of the old topic would be committed in the rebalance.
  await delay(1000);
  await using other = new Client({ bootstrapServers: broker.bootstrapServers });
  await other.producer().sendAll(numbered(40).map((value) => ({ topic: 'fewer', value })));
  await becomes(() => got.slice(30), numbered(40));
  await shows(worker, 'fewer', 'RUNNING', /^the topic fewer was recreated[^;]*$/);
});

test('keys keep their partitions when their schema is widened, and the status says when they cannot', async () => {
  await client.admin().createTopics([{ name: 'keyed', partitions: 5 }]);
  const source = sourceConnector({
    ...description,
    name: 'Keyed',
    async *read({ properties: { type } }) {
      const keySchema = schemas.struct(
        { id: schemas[type as 'int32' | 'int64' | 'string'] },
        'Key',
      );
      yield numbered(20).map((value) => ({
        topic: 'keyed',
        key: { id: type === 'string' ? value : Number(value) },
        keySchema,
        value,
      }));
    },
  });
  await using worker = await start(source, { 'key.converter': 'JsonConverter' });
  await using consumer = client.consumer({ topics: 'keyed', autoOffsetReset: 'earliest' });
  const partitionsWith = async (type: string): Promise<number[]> => {
    await worker.put('keyed', { 'connector.class': 'Keyed', type });
    const partitions: number[] = [];
    for (let count = 0; count < 20;)
      for (const block of await consumer.poll({ timeoutMs: 100 }))
        for (const { value } of block) {
          partitions[Number(String(value))] = block.partition;
          count++;
        }
    return partitions;
  };
  assert.deepEqual(await partitionsWith('int32'), await partitionsWith('int64'));
  await shows(worker, 'keyed', 'RUNNING');
  await partitionsWith('string');
  await shows(worker, 'keyed', 'RUNNING', /the keys of keyed have other fields/);
});

test('the status says when a time in the keys has got another unit', async () => {
  await client.admin().createTopics([{ name: 'timed', partitions: 3 }]);
  const source = sourceConnector({
    ...description,
    name: 'Timed',
    async *read({ properties: { unit } }) {
      const at = { ...schemas.int64, name: `io.debezium.time.${unit}` };
      yield [
        { topic: 'timed', key: { at: 1n }, keySchema: schemas.struct({ at }, 'Key'), value: unit },
      ];
    },
  });
  await using worker = await start(source, { 'key.converter': 'JsonConverter' });
  await worker.put('timed', { 'connector.class': 'Timed', unit: 'Timestamp' });
  await firstRecords(client, 'timed', 1);
  await worker.put('timed', { 'connector.class': 'Timed', unit: 'MicroTimestamp' });
  await shows(worker, 'timed', 'RUNNING', /the keys of timed have other fields, units of time/);
});

test('a sink that replays records from before their keys moved says so', async () => {
  const source = sourceConnector({
    ...description,
    name: 'Replayed',
    async *read({ properties: { topic = '', type } }) {
      const keySchema = schemas.struct({ id: type === 'text' ? schemas.string : schemas.int32 });
      yield numbered(20).map((value) => {
        const id = type === 'text' ? value : Number(value);
        return { topic, key: { id }, keySchema, value };
      });
    },
  });
  const topics = ['steady', 'regrown', 'retyped'];
  await client.admin().createTopics(topics.map((name) => ({ name, partitions: 2 })));
  const counts = new Map<string, number>();
  const sink = sinkOf({
    replacesByKey: true,
    write(records) {
      for (const { topic } of records) counts.set(topic, (counts.get(topic) ?? 0) + 1);
    },
  });
  await using worker = await start([source, sink], { 'key.converter': 'JsonConverter' });
  for (const topic of topics) {
    await worker.put(`to-${topic}`, { 'connector.class': 'Replayed', topic });
    await firstRecords(client, topic, 20);
  }
  await client.admin().createPartitions([{ name: 'regrown', count: 3 }]);
  await worker.put('to-retyped', { 'connector.class': 'Replayed', topic: 'retyped', type: 'text' });
  await firstRecords(client, 'retyped', 40);
  for (const topic of topics) await worker.put(topic, sinkFor(topic));
  await shows(worker, 'regrown', 'RUNNING', /from before it got more partitions/);
  await shows(worker, 'retyped', 'RUNNING', /from before its keys got other fields/);
  await becomes(() => counts.get('steady'), 20);
  await shows(worker, 'steady', 'RUNNING');
});

test('the status of a sink says when keys have moved, and when its topic was recreated', async () => {
  await fill('moved', 1);
  let count = 0;
  await using worker = await start(
    sinkOf({ replacesByKey: true, write: (records) => void (count += records.length) }),
    { 'consumer.metadata.max.age.ms': '200' },
  );
  await worker.put('moved', sinkFor('moved'));
  await becomes(() => count, 1);
  await client.admin().createPartitions([{ name: 'moved', count: 2 }]);
  await using other = new Client({ bootstrapServers: broker.bootstrapServers });
  await other.producer().send({ topic: 'moved', partition: 1, value: '' });
  await shows(worker, 'moved', 'RUNNING', /has grown from 1 to 2 partitions/);
  await fetch(`${worker.url}/connectors/moved/stop`, { method: 'PUT' });
  await becomes(() => worker.status('moved')?.tasks, []);
  await client.admin().deleteTopics(['moved']);
  await fill('moved', 1);
  await fetch(`${worker.url}/connectors/moved/resume`, { method: 'PUT' });
  await shows(worker, 'moved', 'RUNNING', /^the topic moved was recreated/m);
});

test('after a freeze beyond its session, a sink drops what it holds, and warns of the write under way', async () => {
  await fill('frozen', 3);
  const runs: unknown[][] = [];
  const open = ({ signal }: { readonly signal: AbortSignal }): SinkWriter => {
    const got: unknown[] = [];
    const isFirst = runs.push(got) === 1;
    return {
      recordsMax: 1,
      async write([record]) {
        got.push(record?.value);
        if (!isFirst) return;
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3200);
        await delay(30_000, undefined, { signal });
      },
    };
  };
  await using worker = await start(sinkConnector({ ...description, name: 'Sink', open }), {
    'consumer.session.timeout.ms': '3000',
  });
  await worker.put('frozen', sinkFor('frozen'));
  await eventually(async () => assert.equal(await committed('frozen'), 3));
  assert.deepEqual([runs[0], runs.at(-1)], [['0'], ['0', '1', '2']]);
  await shows(worker, 'frozen', 'RUNNING', /stood still for \d+ s.*may have replaced newer data/);
});

for (const type of ['int32', 'int64'] as const) {
  test(`a source goes on when its topic returns with fewer partitions, with keys of int32 and then ${type}`, async () => {
    const topic = `shrunk-${type}`;
    await client.admin().createTopics([{ name: topic, partitions: 5 }]);
    const recreated = Promise.withResolvers<void>();
    const rows = (id: typeof type, value: string) =>
      numbered(20).map((n) => ({
        topic,
        key: { id: Number(n) },
        keySchema: schemas.struct({ id: schemas[id] }, 'Key'),
        value: value + n,
      }));
    let runCount = 0;
    const source = sourceConnector({
      ...description,
      name: 'Keyed',
      async *read(task) {
        if (runCount++ === 0) yield [...rows('int32', 'old'), ...rows(type, 'old')];
        await recreated.promise;
        if (type === 'int64') {
          // The producer learns the new count before it gets keys whose partitions the worker chooses.
          const written = Promise.withResolvers<void>();
          task.onWritten(() => written.resolve());
          yield [{ topic, partition: 0, value: 'first' }];
          await written.promise;
        }
        yield rows(type, 'new');
      },
    });
    await using worker = await start(source, {
      'key.converter': 'JsonConverter',
      'producer.delivery.timeout.ms': '3600000',
    });
    await worker.put(topic, { 'connector.class': 'Keyed' });
    await firstRecords(client, topic, 40);
    await client.admin().deleteTopics([topic]);
    await client.admin().createTopics([{ name: topic, partitions: 1 }]);
    recreated.resolve();
    await using other = new Client({ bootstrapServers: broker.bootstrapServers });
    const consumer = other.consumer({ topics: topic, autoOffsetReset: 'earliest' });
    const missing = new Set(rows(type, 'new').map(({ value }) => value));
    for await (const { value } of consumer.records({ signal: AbortSignal.timeout(60_000) }))
      if (missing.delete(String(value)) && missing.size === 0) break;
    assert.equal(missing.size, 0);
  });
}
