/** Resumes subscriptions through the library and HTTP. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { HttpListener } from '@odradek/rest';
import { NodeReport } from '@odradek/world/node';
import { isLongRun } from '@odradek/world/testing/run-length';
import { type Changes, SqlClient } from '../../client/sql-client.ts';
import { httpApi } from '../../http/routes.ts';
import { jsonRecords, testCluster } from '../../testing/test-cluster.ts';

const cluster = await testCluster();
const report = new NodeReport({ level: 'error' });
const handle = httpApi({ sessions: cluster.serviceWith(), report });
const load = async () => ({ handle, stop: async () => undefined });
const listener = await HttpListener.open({ host: '127.0.0.1', port: 0, report, load });
after(async () => {
  await listener.close();
  await cluster.stop();
});
const sql = new SqlClient({ url: listener.url });
const admin = cluster.client.admin();
const producer = cluster.client.producer();

/** The changes up to the first batch that has any, and the cursor of that. */
async function changesOf(query: string, cursor?: string) {
  for await (const changes of sql.subscribe(query, [], { resumable: true, cursor }))
    if (changes.length > 0) return { texts: textsOf(changes), cursor: changes.cursor };
  assert.fail('a subscription has no end');
}

function textsOf(changes: Changes): string[] {
  return changes.map(({ diff, row }) => [diff, ...Object.values(row)].join(' '));
}

test('a query with state goes on with what has changed since the cursor', async () => {
  await cluster.fill('orders', jsonRecords({ country: 'CZ' }, { country: 'CZ' }), 2);
  const query = `SELECT country, count(*) FROM orders
    WHERE _timestamp > now() - INTERVAL 1 HOUR GROUP BY ALL`;
  const first = await changesOf(query);
  assert.deepEqual(first.texts, ['1 CZ 2']);
  await admin.createPartitions([{ name: 'orders', count: 3 }]);
  await admin.describeTopics(['orders']);
  await producer.send({ topic: 'orders', partition: 2, value: '{"country":"CZ"}' });
  const second = await changesOf(query, first.cursor);
  assert.deepEqual(second.texts, ['-1 CZ 2', '1 CZ 3']);

  await admin.deleteRecords([{ topic: 'orders', partition: 2, beforeOffset: 1 }]);
  await assert.rejects(changesOf(query, second.cursor), {
    code: '72000',
    message: /cannot be resumed, because its rows at the cursor cannot be computed again/,
  });
});

if (isLongRun)
  test('a row that time has removed meanwhile is taken back', async () => {
    await cluster.fill('leases', jsonRecords({ ms: 0 }));
    const query = 'SELECT count(*) FROM leases WHERE ms > epoch_ms(now())';
    let cursor: string | undefined;
    for await (const changes of sql.subscribe(query, [], { resumable: true })) {
      cursor = changes.cursor;
      if (textsOf(changes).includes('1 1')) break;
      await producer.send({ topic: 'leases', value: JSON.stringify({ ms: Date.now() + 3000 }) });
    }
    assert.deepEqual((await changesOf(query, cursor)).texts, ['-1 1', '1 0']);
  });

test('a query without state needs only the records after the cursor', async () => {
  await cluster.fill('numbers', jsonRecords({ n: 1 }));
  const query = 'SELECT n FROM numbers';
  const { cursor } = await changesOf(query);
  await producer.send({ topic: 'numbers', value: '{"n":2}' });
  await producer.send({ topic: 'numbers', value: '{"n":3}' });
  await admin.deleteRecords([{ topic: 'numbers', partition: 0, beforeOffset: 1 }]);
  assert.deepEqual((await changesOf(query, cursor)).texts, ['1 2', '1 3']);

  await assert.rejects(changesOf(`${query} WHERE n > 0`, cursor), /of another query/);
  await assert.rejects(changesOf(query, cursor?.slice(1)), { code: '22023' });
  await assert.rejects(sql.run(query, { cursor }), /Only SUBSCRIBE/);
  await admin.deleteRecords([{ topic: 'numbers', partition: 0, beforeOffset: 2 }]);
  await assert.rejects(changesOf(query, cursor), /records of numbers-0 that came after the cursor/);
  await admin.deleteTopics(['numbers']);
  await cluster.fill('numbers', jsonRecords({ n: 4 }, { n: 5 }));
  await assert.rejects(changesOf(query, cursor), /numbers was deleted and created again/);
});
