/** The sink against a server that fails. `interop/` tests it against OpenSearch. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { schemas } from '@odradek/connect';
import { testSink } from '@odradek/connect/testing';
import { mockServer } from '../testing/mock-server.ts';
import { opensearchSink } from './sink.ts';

const ok = { index: { status: 201 } };
const failed = (status: number, type: string, reason = 'no') => ({
  index: { status, error: { type, reason } },
});
const records = ['a', 'b', 'c'].map((key) => ({ key, value: { n: 1 } }));

/** Each request gets the next response: the outcomes of its items, a status, or a body. */
async function setUp(t: TestContext, responses: (object[] | number | string)[], more = {}) {
  const sent: string[] = [];
  const bodies: string[] = [];
  const url = await mockServer(
    t,
    ({ method, headers: { authorization = 'ApiKey YTpi' } }, body) => {
      if (authorization !== 'ApiKey YTpi') return [401];
      if (method === 'GET') return [200];
      bodies.push(String(body));
      sent.push(Array.from(String(body).matchAll(/"_id":"(\w)"/g), ([, id]) => id).join(''));
      const planned = responses.shift() ?? 500;
      if (typeof planned === 'number') return [planned, 'no'];
      return [200, typeof planned === 'string' ? planned : JSON.stringify({ items: planned })];
    },
  );
  const sink = await testSink(opensearchSink, {
    topics: 't',
    'connection.url': url,
    'max.retries': '2',
    'retry.backoff.ms': '0',
    ...more,
  });
  t.after(() => sink.stop());
  return { sink, sent, bodies };
}

test('everything from the first overloaded item on is sent again, in order', async (t) => {
  const { sink, sent } = await setUp(t, [
    503,
    [ok, failed(429, 'rejected_execution'), ok],
    [ok, ok],
  ]);
  await sink.write(records);
  assert.deepEqual(sent, ['abc', 'abc', 'bc']);
});

test('an index that stays blocked fails the write, even if bad records are tolerated', async (t) => {
  const blocked = records.map(() => failed(403, 'cluster_block_exception'));
  const { sink } = await setUp(t, [blocked, blocked, blocked], { 'errors.tolerance': 'all' });
  await assert.rejects(sink.write(records), /cluster_block_exception.*attempt 3/);
  assert.deepEqual(sink.rejected, []);
});

test('a malformed document is rejected once, also if others are repeated', async (t) => {
  const first = [failed(400, 'mapper_parsing_exception'), failed(429, 'busy'), ok];
  const { sink, sent } = await setUp(t, [first, [ok, ok]], { 'errors.tolerance': 'all' });
  await sink.write(records);
  assert.deepEqual(sent, ['abc', 'bc']);
  assert.deepEqual(
    sink.rejected.map(({ record }) => record.key),
    ['a'],
  );
});

test('a success that does not confirm each document is an error', async (t) => {
  for (const response of [[ok, ok], '{}', '<html>Please sign in</html>', 'null', [{}, {}, {}]]) {
    const { sink } = await setUp(t, [response]);
    await assert.rejects(sink.write(records), /connection.url does not answer as OpenSearch/);
  }
});

test('a request that is too large is split, and a document that is too large rejected', async (t) => {
  const { sink, sent } = await setUp(t, [413, [ok], 413, [ok]], { 'errors.tolerance': 'all' });
  await sink.write(records);
  assert.deepEqual(
    [sent, sink.rejected.map(({ record }) => record.key)],
    [['abc', 'a', 'b', 'c'], ['b']],
  );
});

test('an API key is sent, and validation finds a wrong one', async (t) => {
  const { sink, sent } = await setUp(t, [[ok, ok, ok]], { 'connection.api.key': 'a:b' });
  await sink.write(records);
  assert.deepEqual(sent, ['abc']);
  await assert.rejects(sink.restart({ 'connection.api.key': 'YTpj' }), /connection.url: .* 401/);
});

test('a key of bytes is plain Base64, and a float looks like one', async (t) => {
  const { sink, bodies } = await setUp(t, [[ok]], { 'schema.ignore': 'true' });
  const valueSchema = schemas.struct({ price: schemas.float64, day: schemas.date });
  await sink.write([
    { key: Buffer.of(255), value: { price: 10, day: new Date(86_400_000) }, valueSchema },
  ]);
  assert.match(bodies.join(), /"_id":"\/w==".*\n\{"price":10\.0,"day":86400000\}\n$/);
});

test('the status shows records that lose against higher versions, until the task has caught up', async (t) => {
  const conflict = failed(409, 'version_conflict', 'current version [3] is higher');
  const { sink } = await setUp(t, [[conflict, ok, ok], [conflict]]);
  await sink.write(records);
  assert.match([...sink.problems.values()].join(), /records of t-0 are not written/);
  await sink.write(records.slice(0, 1));
  assert.equal(sink.problems.size, 0);
});

test('the placeholder for a long value is in the status', async (t) => {
  const { sink } = await setUp(t, [[ok]]);
  await sink.write([{ key: 'a', value: { note: '__debezium_unavailable_value' } }]);
  assert.match([...sink.problems.values()].join(), /a record of t .*REPLICA IDENTITY FULL/);
});
