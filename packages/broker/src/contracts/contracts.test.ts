import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Client } from '@odradek/client';
import type { Clock } from '@odradek/world';
import { startBroker } from '../main.ts';
import { CheckTime } from './check-time.ts';
import type { BoundedChecks, SchemaAnswer, SchemaQuestion, SchemaSource } from './schema-source.ts';

const topic = 'orders';
const GUID = '01010101-0101-0101-0101-010101010101';
const withId = (id: number, text = 'good'): Buffer =>
  Buffer.from([0, 0, 0, 0, id, ...Buffer.from(text)]);

class Registry implements SchemaSource {
  revision = 0;
  readonly ids = new Set<number | string>([1, 2, GUID]);
  readonly questions: SchemaQuestion[] = [];
  bounded: BoundedChecks | undefined;
  beforeAnswer: () => unknown = () => {};

  async ask(question: SchemaQuestion): Promise<SchemaAnswer> {
    this.questions.push(question);
    await this.beforeAnswer();
    if (!this.ids.has(question.id)) return { refusal: 'unknown' };
    return { checkPayload, ...(this.bounded && { bounded: this.bounded }) };
  }
}

function checkPayload(bytes: Uint8Array): string | undefined {
  return Buffer.from(bytes).toString().startsWith('good') ? undefined : 'not good';
}

/** Payloads that end with `!` take too long to be checked at once. */
function bounded(beforeCheck: () => unknown = () => {}): BoundedChecks {
  return {
    checkNow: (bytes) => (bytes.at(-1) === '!'.charCodeAt(0) ? null : checkPayload(bytes)),
    checkLater: async (bytes, ranges) => {
      await beforeCheck();
      return Array.from({ length: ranges.length / 4 }, (_, index) => {
        const [a, b, c, d] = ranges.slice(4 * index);
        const fault = checkPayload(Buffer.concat([bytes.subarray(a, b), bytes.subarray(c, d)]));
        return fault === undefined ? [] : [{ index, fault }];
      }).flat();
    },
  };
}

async function setUp(
  t: TestContext,
  configs: Record<string, string> = { 'confluent.value.schema.validation': 'true' },
) {
  const schemas = new Registry();
  const stack = new AsyncDisposableStack();
  t.after(() => stack.disposeAsync());
  const { bootstrapServers } = stack.use(await startBroker({ schemas }));
  const client = stack.use(new Client({ bootstrapServers, logLevel: 'error' }));
  await client.admin().createTopics([{ name: topic, partitions: 1, configs }]);
  return { schemas, client, producer: client.producer() };
}

test('values need a known schema, compressed or not; tombstones and keys pass', async (t) => {
  const { client, schemas } = await setUp(t);
  for (const compression of ['none', 'gzip'] as const) {
    const producer = client.producer({ compression });
    await producer.sendAll(
      [withId(1, 'any'), null, withId(2)].map((value) => ({ topic, key: 'k', value })),
    );
    await assert.rejects(producer.send({ topic, value: 'plain' }), /no schema id.*INVALID_RECORD/);
    await assert.rejects(producer.send({ topic, value: '' }), /no schema id/);
    await assert.rejects(producer.send({ topic, value: withId(9) }), /wrong schema: unknown/);
  }
  assert.deepEqual(
    schemas.questions.map(({ id }) => id),
    [1, 2, 9, 9],
  );
});

test('a schema counts from when it is registered until it is removed', async (t) => {
  const { producer, schemas } = await setUp(t);
  const send = () => producer.send({ topic, value: withId(9) });
  await assert.rejects(send(), /unknown/);
  schemas.ids.add(9);
  await send();
  schemas.ids.delete(9);
  schemas.revision++;
  await assert.rejects(send(), /unknown/);
});

test('payloads are decoded if asked, with the schema in a header too', async (t) => {
  const { producer, schemas } = await setUp(t, {
    'key.schema.payload.validation': 'true',
    'redpanda.key.subject.name.strategy':
      'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy',
  });
  const headers = { other: null, __key_schema_id: Buffer.alloc(17, 1) };
  await producer.sendAll([
    { topic, key: withId(1) },
    { topic, key: 'good', headers },
  ]);
  await assert.rejects(
    producer.send({ topic, key: withId(1, 'bad') }),
    /does not match schema 1: not good/,
  );
  await assert.rejects(
    producer.send({ topic, key: withId(1), headers }),
    /does not match schema 0101/,
  );
  assert.equal(schemas.questions[0]?.strategy, 'TopicRecordNameStrategy');
});

test('later batches do not overtake one that waits for the registry, but other producers do', async (t) => {
  const { client, schemas, producer: other } = await setUp(t);
  const producer = client.producer({ idempotent: false, lingerMs: 0 });
  await producer.send({ topic, value: withId(1) });
  let later: Promise<{ offset: number }> | undefined;
  schemas.beforeAnswer = async () => {
    later = producer.send({ topic, value: withId(1) });
    await other.send({ topic, value: withId(1) });
  };
  assert.equal((await producer.send({ topic, value: withId(2) })).offset, 2);
  assert.equal((await later)?.offset, 3);
});

test('a transaction goes on when the registry is available again', async (t) => {
  const { client, schemas } = await setUp(t);
  schemas.beforeAnswer = () => assert.ok(schemas.questions.length > 1);
  const producer = client.producer({ transactionalId: 'shop' });
  const { offset } = await producer.transaction(() => producer.send({ topic, value: withId(1) }));
  assert.deepEqual([offset, schemas.questions.length], [0, 2]);
});

const payloads = { 'value.schema.payload.validation': 'true' };

test('payloads that are checked later count like the others', async (t) => {
  const { client, schemas } = await setUp(t, payloads);
  schemas.bounded = bounded();
  const headers = { __value_schema_id: withId(1, 'go') };
  for (const compression of ['none', 'gzip'] as const) {
    const producer = client.producer({ compression });
    const send = (...values: Buffer[]) =>
      producer.sendAll(values.map((value) => ({ topic, value })));
    await send(withId(1), withId(1, 'good!'), withId(2, 'good!'), withId(1, 'good!'));
    await producer.send({ topic, value: 'od!', headers });
    await assert.rejects(producer.send({ topic, value: 'ne!', headers }), /not good/);
    await assert.rejects(send(withId(1, 'good!'), withId(2, 'bad!')), /schema 2: not good/);
    await assert.rejects(send(withId(1, 'good!'), withId(2, 'bad')), /schema 2: not good/);
    await assert.rejects(send(withId(1, 'good!'), withId(9)), /unknown/);
  }
  assert.equal((await client.producer().send({ topic, value: withId(1) })).offset, 10);
});

test('a batch that is checked later keeps its place, and is retried if the check fails', async (t) => {
  const { client, schemas, producer: other } = await setUp(t, payloads);
  const producer = client.producer({ lingerMs: 0 });
  let later: Promise<{ offset: number }> | undefined;
  schemas.bounded = bounded(async () => {
    if (later !== undefined) return;
    later = producer.send({ topic, value: withId(1) });
    await other.send({ topic, value: withId(1) });
    throw new Error('the thread has failed');
  });
  await producer.send({ topic, value: withId(1) });
  assert.equal((await producer.send({ topic, value: withId(1, 'good!') })).offset, 2);
  assert.equal((await later)?.offset, 3);
});

test('the batches of one turn share the time for checks, and one pause does not use it up', () => {
  let nowMs = 0;
  const tasks: (() => void)[] = [];
  const clock = { monotonicMs: () => nowMs, atEndOfTurn: (task: () => void) => tasks.push(task) };
  const time = new CheckTime(clock as unknown as Clock);
  const batch = (): boolean => {
    const isAllowed = time.allows(100);
    if (isAllowed) nowMs += 20;
    time.endBatch();
    nowMs += 50;
    return isAllowed;
  };
  assert.deepEqual([batch(), batch(), batch()], [true, true, false]);
  for (const task of tasks.splice(0)) task();
  assert.equal(batch(), true);
});

test("a delayed record is checked against its target's schemas when it is produced", async (t) => {
  const { client, producer, schemas } = await setUp(t);
  const delay = (value: Buffer, id: string) =>
    producer.send({ topic: `__delayed.${topic}`, value, headers: { 'deliver-id': id } });
  await assert.rejects(delay(withId(9), 'a'), /wrong schema: unknown/);
  await delay(withId(1), 'b');
  const consumer = client.consumer({ topics: topic, autoOffsetReset: 'earliest' });
  assert.deepEqual((await consumer.records().next()).value?.value, withId(1));
  assert.ok(schemas.questions.every((question) => question.topic === topic));
});
