/** A table is captured and copied while the database, the worker and the broker are killed. */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { readTopic } from '../../harness/brokers/read-topic.ts';
import { captureOf, jdbcOf } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';
import { startDatabaseWorker } from './workers.ts';

const exactlyOnce = {
  'group.id': 'kills',
  'exactly.once.source.support': 'enabled',
  'offset.flush.interval.ms': '500',
  'config.storage.topic': 'configs',
  'offset.storage.topic': 'offsets',
  'status.storage.topic': 'status',
  'session.timeout.ms': '6000',
  'consumer.session.timeout.ms': '6000',
  'scheduled.rebalance.max.delay.ms': '0',
};

export async function survivesKills(server: SqlServer): Promise<void> {
  const topic = `shop.${server.kind === 'postgresql' ? 'public' : 'shop'}.ledger`;
  await server.sql('CREATE TABLE ledger (id int PRIMARY KEY); INSERT INTO ledger VALUES (0)');
  await using node = await startNode({
    kind: 'odradek',
    properties: { 'group.initial.rebalance.delay.ms': 0 },
  });
  await using worker = await startDatabaseWorker('odradek', node.bootstrap, exactlyOnce);
  await worker.put('capture', { ...captureOf(server, 'ledger'), 'max.batch.size': '7' });
  await readTopic(node.bootstrap, topic, 1);
  await worker.put('copy', {
    ...jdbcOf(server, 'sink'),
    topics: topic,
    'table.name.format': 'copied',
    'retry.backoff.ms': '500',
    transforms: 'row',
    'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState',
  });
  const ids = async (table: string) =>
    (await server.sql(`SELECT id FROM ${table} ORDER BY id`)).map(Number);
  let lastId = 0;
  const insert = () =>
    server.sql(
      `BEGIN; ${Array.from({ length: 1000 }, () => `INSERT INTO ledger VALUES (${++lastId});`).join('')} COMMIT`,
    );
  const crashBroker = () => node.kill9().then(() => node.start());
  for (const crash of [worker.crash, server.crash, crashBroker, worker.crash, server.crash]) {
    await insert();
    // Somewhere in the many batches of this transaction.
    await delay(randomInt(150));
    await crash();
    await insert();
    await eventually(async () => assert.equal((await ids('copied')).at(-1), lastId));
  }
  const expected = await ids('ledger');
  assert.deepEqual(await ids('copied'), expected);
  const records = await readTopic(node.bootstrap, topic, expected.length);
  assert.deepEqual(
    records.map(({ key }) => JSON.parse(String(key)).payload.id),
    expected,
  );
}
