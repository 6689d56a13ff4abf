import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { startWorker } from '../entries/worker.ts';
import { askWorker } from '../group/requests.ts';
import { DataError, problemKind, type SinkRecord, sinkConnector } from '../index.ts';
import { description, silent } from '../testing/stage.ts';

const broker = await startBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
const client = new Client({ bootstrapServers: broker.bootstrapServers });
after(async () => {
  await client.close();
  await broker.stop();
});

const blocked = problemKind({
  code: 'test.blocked',
  severity: 'stalled',
  subject: 'topic',
  meaning: '',
  advice: '',
});

/** Its sink sets aside the values in `obstacles`, and rejects the value `bad`. */
async function start(name: string, topics: readonly string[], obstacles: Set<string>) {
  const written = new Map(topics.map((topic): [string, unknown[]] => [topic, []]));
  const refusals: unknown[] = [];
  const sink = sinkConnector({
    ...description,
    name: 'Blocked',
    open: (task) => ({
      recordsMax: 4,
      async write(records: readonly SinkRecord[]) {
        const ended = new Set<string>();
        for (const record of records) {
          const { topic, value } = record;
          // Also behind a record that is set aside, as a converter does.
          if (value === 'bad') task.reject(record, new DataError('bad'));
          else if (ended.has(topic)) continue;
          else if (obstacles.has(String(value))) {
            ended.add(topic);
            refusals.push(value);
            task.setAside(record, blocked(topic), `${value} is in the way`);
          } else written.get(topic)?.push(value);
        }
      },
    }),
  });
  const properties = {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.flush.interval.ms': '30',
  };
  const worker = await startWorker({ properties, plugins: [sink], report: silent });
  await worker.put(name, {
    'connector.class': 'Blocked',
    topics: topics.join(),
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': `${name}-dead`,
    'errors.retry.delay.max.ms': '10',
    'consumer.override.fetch.max.wait.ms': '20',
    'consumer.override.metadata.max.age.ms': '100',
  });
  const status = () => JSON.stringify(worker.status(name));
  const offsetOf = async (topic: string) => {
    const { offsets } = await askWorker<{ offsets: Record<string, Record<string, unknown>>[] }>(
      worker.url,
      `GET /connectors/${name}/offsets`,
    );
    const found = offsets.find((each) => each['partition']?.['kafka_topic'] === topic);
    return found?.['offset']?.['kafka_offset'];
  };
  return { worker, written, refusals, status, offsetOf };
}

const fill = (topic: string, values: readonly string[]) =>
  client.producer().sendAll(values.map((value) => ({ topic, value })));

test('partitions wait and catch up one by one, and each record is written or skipped once', async () => {
  const kinds = await fc.sample(fc.array(fc.nat(9), { minLength: 30, maxLength: 30 }), {
    seed: 1,
    numRuns: 4,
  });
  const logs = new Map(
    kinds.map((each, index) => [
      `t${index}`,
      each.map((kind, offset) =>
        kind === 0 ? 'bad' : `${kind === 1 ? '!' : ''}${index}/${offset}`,
      ),
    ]),
  );
  const all = [...logs.values()].flat();
  const obstacles = new Set(all.filter((value) => value.startsWith('!')));
  assert.ok(obstacles.size > 4 && all.includes('bad'));
  for (const [topic, values] of logs) await fill(topic, values);
  const { worker, written, refusals, status, offsetOf } = await start(
    'model',
    [...logs.keys()],
    obstacles,
  );
  await using _ = worker;
  for (const next of [...obstacles, undefined]) {
    await eventually(async () => {
      for (const [topic, values] of logs) {
        const at = values.findIndex((value) => obstacles.has(value));
        const before = at < 0 ? values : values.slice(0, at);
        assert.deepEqual(
          written.get(topic),
          before.filter((value) => value !== 'bad'),
        );
        assert.equal(await offsetOf(topic), before.length);
        const [, shown = -1] = new RegExp(`${topic}-0 waits at offset (\\d+)`).exec(status()) ?? [];
        assert.equal(Number(shown), at);
      }
      // It has been tried again.
      if (next !== undefined) assert.ok(refusals.filter((value) => value === next).length > 1);
    });
    obstacles.delete(String(next));
  }
  assert.doesNotMatch(status(), /test\.blocked|FAILED/);
  const [end] = await client.consumer({}).endOffsets([{ topic: 'model-dead', partition: 0 }]);
  assert.equal(end?.offset, all.filter((value) => value === 'bad').length);
});

test('a topic that is recreated while it waits is read from its beginning', async () => {
  await fill('again', ['a', 'b', '!']);
  const { worker, written, status } = await start('recreated', ['again'], new Set('!'));
  await using _ = worker;
  await eventually(() => assert.match(status(), /again-0 waits at offset 2/));
  await client.admin().deleteTopics(['again']);
  await using other = new Client({ bootstrapServers: broker.bootstrapServers });
  await other.producer().sendAll([...'cdef'].map((value) => ({ topic: 'again', value })));
  await eventually(() => assert.equal(written.get('again')?.join(''), 'abcdef'));
  await eventually(() => assert.doesNotMatch(status(), /test\.blocked/));
});
