import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { gzipSync } from 'node:zlib';
import { Stage } from '../testing/stage.ts';

const stage = await Stage.start({ settings: { 'num.partitions': '1' } });
after(() => stage[Symbol.asyncDispose]());
const gateway = await stage.gateway();
const event = { specversion: '1.0', id: '1', source: '/shop', type: 'paid', subject: 'ann' };
const binary = Object.fromEntries(Object.entries(event).map(([name, is]) => [`ce-${name}`, is]));
const STRUCTURED = 'application/cloudevents+json';
const BATCH = 'application/cloudevents-batch+json';

function stored(topic: string) {
  return Array.fromAsync(stage.client.replay({ topics: [topic] }), ({ key, value, headers }) => ({
    key: key?.toString(),
    value: value?.toString('latin1'),
    headers: Object.fromEntries(headers.map((each) => [each.key, each.value?.toString()])),
  }));
}

test('a plain body is stored byte for byte, with the headers that are asked for', async () => {
  const body = Buffer.from('{ "a": "\xff" }\n', 'latin1');
  const headers = { 'x-event': 'push', 'x-other': 'no', 'x-delivery': 'd1' };
  const line = 'POST /topics/plain/record?key=k&header=X-Event&idempotency_header=X-Delivery';
  for (const _ of [1, 2])
    assert.deepEqual(await gateway.succeed(line, { body, headers }), {
      offsets: [{ partition: 0, offset: 0, error_code: null, error: null }],
    });
  const refusal = (query: string, more = {}) =>
    gateway.fail(`POST /topics/plain/record${query}`, { body, ...more });
  assert.match(await refusal('', { body: '' }), /^42206: The body is empty/);
  assert.match(await refusal('?header=Authorization'), /^40002.*credentials/);
  assert.match(await refusal('?idempotency_header=x-id'), /^40002.*lacks the header x-id/);
  assert.match(await refusal('?kye=k'), /^40002.*kye is unknown/);
  assert.match(await refusal('', { type: 'application/vnd.kafka.json.v2+json' }), /^415/);
  assert.deepEqual(await stored('plain'), [
    {
      key: 'k',
      value: body.toString('latin1'),
      headers: { 'content-type': 'application/json', 'x-event': 'push' },
    },
  ]);
});

test('CloudEvents keep their mode, and a batch becomes a record for each', async () => {
  const line = 'POST /topics/events/record?key_attribute=subject';
  const headers = { ...binary, 'ce-note': 'Euro%20%E2%82%AC 100%' };
  await gateway.succeed(line, { body: 'hi', type: 'text/plain', headers });
  await gateway.succeed(line, { headers: binary });
  const json = `${JSON.stringify(event).slice(0, -1)},"data":12345678901234567890}`;
  await gateway.succeed(line, { body: json, type: `${STRUCTURED}; charset=utf-8` });
  await gateway.succeed(line, { body: `[${json}, ${json}]`, type: BATCH });
  assert.deepEqual(await gateway.succeed(line, { body: [], type: BATCH }), { offsets: [] });
  const refusals = [
    [{ body: [event, { ...event, id: 7 }], type: BATCH }, /index 1 needs the attribute id/],
    [{ body: [event], type: STRUCTURED }, /must be an object/],
    [{ body: { ...event, data: 1, data_base64: 'AA==' }, type: STRUCTURED }, /both data and/],
    [{ body: { ...event, subject: null }, type: STRUCTURED }, /attribute subject as its key/],
    [{ body: 'x', type: 'application/cloudevents+avro' }, /^415/],
    [{ body: 'x', headers: { 'ce-id': '1' } }, /needs the header ce-specversion/],
    [{ body: 'x', headers: { ...binary, 'ce-note': '%C0%A0' } }, /must be UTF-8/],
  ] as const;
  for (const [asking, expected] of refusals)
    assert.match(await gateway.fail(line, asking), expected);
  const mapped = Object.fromEntries(Object.entries(event).map(([name, is]) => [`ce_${name}`, is]));
  const whole = {
    key: 'ann',
    value: json,
    headers: { 'content-type': `${STRUCTURED}; charset=UTF-8` },
  };
  assert.deepEqual(await stored('events'), [
    {
      key: 'ann',
      value: 'hi',
      headers: { ...mapped, ce_note: 'Euro € 100%', 'content-type': 'text/plain' },
    },
    { key: 'ann', value: undefined, headers: mapped },
    ...[whole, whole, whole],
  ]);
});

test('gzip is inflated within the limit of a body, and other encodings are refused', async () => {
  const { clusterId } = await stage.admin.describeCluster();
  const stream = `POST /v3/clusters/${clusterId}/topics/zipped/records`;
  const zipped = (text: string) => ({
    body: gzipSync(text),
    headers: { 'content-encoding': 'gzip' },
  });
  await gateway.succeed('POST /topics/zipped', zipped('{"records": [{"value": 1}]}'));
  await gateway.succeed('POST /topics/zipped/record', zipped('2'));
  await gateway.succeed(stream, zipped('{"value": {"type": "JSON", "data": 3}}'));
  const bomb = zipped(`{"value": "${' '.repeat(5_000_000)}"}`);
  assert.match(await gateway.fail('POST /topics/zipped/record', bomb), /^413.*inflated/);
  assert.equal((await gateway.ask(stream, bomb)).json.error_code, 413);
  const cut = { ...zipped(''), body: gzipSync('{"records": []}').subarray(0, 12) };
  assert.match(await gateway.fail('POST /topics/zipped', cut), /^400.*is not gzip/);
  assert.match((await gateway.ask(stream, cut)).json.message, /is not gzip/);
  for (const line of ['POST /topics/zipped', stream])
    assert.match(
      await gateway.fail(line, { body: '{}', headers: { 'content-encoding': 'br' } }),
      /^415: The Content-Encoding br/,
    );
  assert.deepEqual(await stage.read('zipped'), ['=1', '=2', '=3']);
});

test('requests without keys spread over the partitions, and each stays together', async () => {
  await stage.admin.createTopics([{ name: 'spread', partitions: 3 }]);
  const used = new Set<number>();
  for (let count = 0; count < 100 && used.size < 3; count++) {
    const body = { records: [{ value: 1 }, { value: 2 }] };
    const [first, second] = (await gateway.succeed('POST /topics/spread', { body })).offsets;
    assert.equal(first.partition, second.partition);
    used.add(first.partition);
  }
  assert.equal(used.size, 3);
});
