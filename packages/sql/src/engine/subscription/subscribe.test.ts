import assert from 'node:assert/strict';
import { after, type TestContext, test } from 'node:test';
import type { StatementOptions } from '../../model/session.ts';
import type { Cell } from '../../model/types.ts';
import { jsonRecords, rowsOf, testCluster } from '../../testing/test-cluster.ts';

const cluster = await testCluster();
after(() => cluster.stop());
const session = await cluster.sessionWith();
const producer = cluster.client.producer();

async function subscribed(t: TestContext, query: string, options?: StatementOptions) {
  const { batches } = await session.run(`SUBSCRIBE ${query}`, options);
  t.after(() => (batches as AsyncIterator<unknown>).return?.());
  const next = async () => (await batches.next()).value as Cell[][];
  const present: Cell[][] = [];
  for (let batch = await next(); batch.length > 0; batch = await next()) present.push(...batch);
  return { present, next };
}

test('the present rows are netted, and an update is one batch', async (t) => {
  await cluster.fill(
    'orders',
    jsonRecords({ country: 'CZ' }, { country: 'DE' }, { country: 'CZ' }),
    3,
  );
  const { present, next } = await subscribed(
    t,
    'SELECT country, count(*) FROM orders GROUP BY ALL',
  );
  assert.deepEqual(present.map(String).sort(), ['1,CZ,2', '1,DE,1']);
  await producer.send({ topic: 'orders', value: '{"country":"DE"}' });
  assert.deepEqual(await next(), [
    [-1, 'DE', '1'],
    [1, 'DE', '2'],
  ]);
});

test('an empty result has only the empty batch, and equal rows come one by one', async (t) => {
  await cluster.fill('prices', [
    { key: 'a', value: '{"price":1}' },
    { key: 'b', value: '{"price":1}' },
  ]);
  assert.deepEqual((await subscribed(t, 'FROM prices WHERE price > 1')).present, []);
  const { present, next } = await subscribed(t, 'SELECT price FROM latest(prices)');
  assert.deepEqual(present, [
    [1, '1'],
    [1, '1'],
  ]);
  await producer.send({ topic: 'prices', key: 'a', value: null });
  assert.deepEqual(await next(), [[-1, '1']]);
});

test('while records arrive, it gives each of them exactly once', async (t) => {
  const count = 3000;
  await cluster.fill('numbers', jsonRecords({ n: 0 }), 4);
  const writing = (async () => {
    for (let n = 1; n < count; n++) {
      const sent = producer.send({ topic: 'numbers', partition: n % 4, value: `{"n":${n}}` });
      if (n % 20 === 0) await sent;
    }
  })();
  const { present: rows, next } = await subscribed(t, 'SELECT n FROM numbers');
  while (rows.length < count) rows.push(...(await next()));
  await writing;
  const once = await rowsOf(session, 'SELECT 1, n FROM numbers');
  assert.deepEqual(rows.map(String).sort(), once.map(String).sort());
});

test('a comparison with now() changes without any record', async (t) => {
  await cluster.fill('leases', jsonRecords({ ms: Date.parse('2100-01-01') }));
  const { next } = await subscribed(t, 'SELECT ms > epoch_ms(now()) FROM leases');
  await producer.send({ topic: 'leases', value: `{"ms":${Date.now() + 1000}}` });
  const changes: string[] = [];
  while (!changes.includes('1,false')) changes.push(...(await next()).map(String));
  // On a slow machine, the lease may have ended before its record is read.
  assert.deepEqual(changes, changes.length === 1 ? ['1,false'] : ['1,true', '-1,true', '1,false']);
});

test('a bad record ends it, or is skipped with a warning', async (t) => {
  await cluster.fill('notes', jsonRecords({ id: 1 }, { id: 'two' }, { id: 'three' }));
  await rowsOf(session, 'CREATE TABLE notes (id INTEGER)');
  await assert.rejects(subscribed(t, 'SELECT id FROM notes'), {
    code: '22P04',
    message: /notes does not fit, at partition 0, offset 1: id/,
  });
  const warnings: string[] = [];
  const onWarning = (message: string) => warnings.push(message);
  const { present } = await subscribed(t, 'SELECT id FROM notes', {
    badRecords: 'skip',
    onWarning,
  });
  assert.deepEqual(present, [[1, 1]]);
  assert.match(warnings.join(), /^Skipped 2 records. The first: notes, partition 0, offset 1: id/);
});
