/** Whenever its task restarts, a source learns once of each topic that others wrote to before it did. */
import assert from 'node:assert/strict';
import { EventEmitter, on } from 'node:events';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import * as fc from 'fast-check';
import { startWorker } from '../entries/worker.ts';
import { askWorker } from '../group/requests.ts';
import { sourceConnector } from '../index.ts';
import { becomes, description, silent } from '../testing/stage.ts';

const sourcePartition = { log: 'orders' };
const wanted = new EventEmitter();
const seen = { runs: 0, written: 0, used: [] as string[] };
const source = sourceConnector({
  ...description,
  name: 'Source',
  async *read(task) {
    const isNew = (await task.offsetOf(sourcePartition)) === undefined;
    await task.watchTopics?.(isNew ? 'begin' : 'continue', (topic) => seen.used.push(topic));
    task.advance(sourcePartition, { at: 0 });
    await task.storeOffsets?.();
    task.onWritten(() => seen.written++);
    const topics = on(wanted, task.name, { signal: task.signal });
    seen.runs++;
    for await (const [topic] of topics) yield [{ topic, value: 'own' }];
  },
});

const broker = await startBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
const client = new Client({ bootstrapServers: broker.bootstrapServers });
const producer = client.producer();
const worker = await startWorker({
  properties: {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'value.converter': 'StringConverter',
  },
  plugins: [source],
  report: silent,
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await client.close();
  await broker.stop();
});

const kinds = ['write', 'write', 'other writes', 'restart', 'reset', 'take over'] as const;
type Step = readonly [kind: (typeof kinds)[number], topic: 'a' | 'b'];

async function untilNextRun(start: () => Promise<unknown>): Promise<void> {
  const runs = seen.runs + 1;
  await start();
  await becomes(() => seen.runs, runs);
}

/** With `takesOver`, the connector goes on at the offsets of another one, whose topics are its own now. */
async function reset(name: string, takesOver: boolean): Promise<void> {
  const url = `/connectors/${name}`;
  await askWorker(worker.url, `PUT ${url}/stop`);
  await becomes(() => worker.status(name)?.tasks, []);
  await askWorker(worker.url, `DELETE ${url}/offsets`);
  const body = { offsets: [{ partition: sourcePartition, offset: { at: 0 } }] };
  if (takesOver) await askWorker(worker.url, `PATCH ${url}/offsets`, { body });
  await askWorker(worker.url, `PUT ${url}/resume`);
}

async function follow(name: string, steps: readonly Step[]): Promise<void> {
  const withRecords = new Set<string>();
  let checked: Set<string> | undefined = new Set();
  await untilNextRun(() => worker.put(name, { 'connector.class': 'Source' }));
  for (const [kind, suffix] of steps) {
    const topic = `${name}.${suffix}`;
    const expected: string[] =
      checked?.has(topic) === false && withRecords.has(topic) ? [topic] : [];
    if (kind === 'write') {
      const written = seen.written + 1;
      wanted.emit(name, topic);
      await becomes(() => seen.written, written);
      assert.deepEqual(seen.used.splice(0), expected);
      checked?.add(topic);
      withRecords.add(topic);
    } else if (kind === 'other writes') {
      await producer.send({ topic, value: 'older' });
      withRecords.add(topic);
    } else if (kind === 'restart') {
      await untilNextRun(() => askWorker(worker.url, `POST /connectors/${name}/tasks/0/restart`));
    } else {
      await untilNextRun(() => reset(name, kind === 'take over'));
      checked = kind === 'reset' ? new Set() : undefined;
    }
  }
  await worker.delete(name);
}

test('a topic is reported if it has records when a connector that began without offsets first writes to it', () => {
  const step = fc.tuple(fc.constantFrom(...kinds), fc.constantFrom('a', 'b'));
  const history = (...names: Step[0][]): [Step[]] => [names.map((kind) => [kind, 'a'])];
  let count = 0;
  return fc.assert(
    fc.property(fc.array(step, { maxLength: 8 }), (steps) => follow(`c${count++}`, steps)),
    {
      numRuns: 8,
      examples: [
        history('other writes', 'restart', 'write', 'restart', 'write'),
        history('write', 'restart', 'write', 'reset', 'restart', 'write'),
        history('other writes', 'take over', 'write'),
      ],
    },
  );
});
