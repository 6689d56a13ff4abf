/** A source that begins at "now" would begin later after a crash, unless its first offset is stored at once. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { startWorker } from '../entries/worker.ts';
import { sourceConnector } from '../index.ts';
import { becomes, description, firstRecords, silent } from '../testing/stage.ts';
import { untilAborted } from '../waiting.ts';

const sourcePartition = { log: 'orders' };
const plugins = [
  sourceConnector({
    ...description,
    name: 'Idle',
    supportsExactlyOnce: true,
    async *read(task) {
      if ((await task.offsetOf(sourcePartition)) === undefined)
        task.advance(sourcePartition, { at: 7 });
      await untilAborted(task.signal);
      yield [];
    },
  }),
  sourceConnector({
    ...description,
    name: 'Busy',
    async *read({ name: topic, offsetOf, advance, signal }) {
      if ((await offsetOf(sourcePartition)) === undefined) advance(sourcePartition, { at: 7 });
      yield [{ topic, value: 'first', sourcePartition, sourceOffset: { at: 8 } }];
      advance(sourcePartition, { at: 9 });
      yield [{ topic, value: 'second' }];
      await untilAborted(signal);
    },
  }),
];

const broker = await startBroker({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
const client = new Client({ bootstrapServers: broker.bootstrapServers });
after(async () => {
  await client.close();
  await broker.stop();
});

/** Its regular commit never comes during a test. */
async function workerWith(support: 'disabled' | 'enabled') {
  const worker = await startWorker({
    properties: {
      'bootstrap.servers': broker.bootstrapServers,
      listeners: 'http://127.0.0.1:0',
      'group.id': support,
      'key.converter': 'StringConverter',
      'value.converter': 'StringConverter',
      'offset.flush.interval.ms': '3600000',
      'exactly.once.source.support': support,
    },
    plugins,
    report: silent,
  });
  const offsetsOf = async (name: string): Promise<unknown> =>
    (await fetch(`${worker.url}/connectors/${name}/offsets`)).json();
  return Object.assign(worker, { offsetsOf });
}

const start = { offsets: [{ partition: sourcePartition, offset: { at: 7 } }] };

for (const support of ['disabled', 'enabled'] as const) {
  test(`with exactly-once support ${support}, the start of a source without records is stored`, async () => {
    await using worker = await workerWith(support);
    await worker.put('idle', { 'connector.class': 'Idle' });
    await becomes(() => worker.offsetsOf('idle'), start);
  });
}

test('the start is stored before the first record, and later offsets wait for the regular commit', async () => {
  await using worker = await workerWith('disabled');
  await worker.put('busy', { 'connector.class': 'Busy' });
  await firstRecords(client, 'busy', 2);
  assert.deepEqual(await worker.offsetsOf('busy'), start);
});
