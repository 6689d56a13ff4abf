import assert from 'node:assert/strict';
import test from 'node:test';
import { mediaTypeOf } from '../consumers/formats.ts';
import { Stage } from '../testing/stage.ts';

test('records are written in each format, with headers, and get their offsets', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.admin.createTopics([{ name: 'a', partitions: 2 }]);
  const body =
    '{"records": [{"key": {"id": 1}, "value": 12345678901234567890}, {"key": "k", "value": null}]}';
  assert.deepEqual(
    await gateway.succeed('POST /topics/a/partitions/1', { body, type: mediaTypeOf('json') }),
    {
      offsets: [0, 1].map((offset) => ({ partition: 1, offset, error_code: null, error: null })),
      key_schema_id: null,
      value_schema_id: null,
    },
  );
  const headers = [
    { key: 'trace', value: btoa('t1') },
    { key: 'empty', value: null },
  ];
  const record = { partition: 1, key: btoa('b'), value: btoa('bytes'), headers, timestamp: 7 };
  await gateway.succeed('POST /topics/a', {
    body: { records: [record] },
    type: mediaTypeOf('binary'),
  });
  await gateway.succeed('POST /topics/a', {
    body: { records: [{ partition: 1, value: 'é' }] },
    type: mediaTypeOf('text'),
  });
  assert.deepEqual(await stage.read('a'), [
    '{"id":1}=12345678901234567890',
    '"k"=deleted',
    'b=bytes',
    '=é',
  ]);
  const { records } = await gateway.succeed('GET /topics/a/records?from=earliest&format=binary');
  assert.deepEqual(records[2], { topic: 'a', offset: 2, ...record });
});

test('a body is read as editors save it', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  const text = '{\r\n "records": [{"key": "a\\"b", "value": "Köln"}]\r\n}\r\n';
  const bodies = [
    Buffer.from(`\uFEFF${text}`),
    Buffer.from(`\uFEFF${text}`, 'utf16le'),
    Buffer.from(text, 'utf16le'),
    Buffer.from(text, 'latin1'),
  ];
  for (const body of bodies) await gateway.succeed('POST /topics/a', { body });
  assert.deepEqual(await stage.read('a'), Array(4).fill('a"b="Köln"'));
});

test('a mistake in a request is named, and nothing of it is written', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.admin.createTopics([{ name: 'a', partitions: 1 }]);
  const good = { value: 'AA==' };
  const refusal = (body: unknown, type = mediaTypeOf('binary')) =>
    gateway.fail('POST /topics/a', { body, type });
  assert.match(
    await refusal({ records: [good, { key: 'AA==', valeu: 1 }] }),
    /^42206.*unknown field "valeu"/,
  );
  assert.match(
    await refusal({ records: [good, { value: 'two words' }] }),
    /^42203: records.1.value must be in base64/,
  );
  assert.match(await refusal({ records: [good, { partition: 'x' }] }), /^42206: partition/);
  const ambiguous: [string, RegExp][] = [
    ['{"records": [{"key": "k"}]}', /records.0 has no value/],
    ['{"records": [{"value": 1, "value": 2}]}', /the field value twice/],
    ['{"records": [{"value": 1}], "records": [{"value": 2}]}', /the field records twice/],
    ['{"records": [{"value": 1, "timestamp": 1798761600}]}', /expected milliseconds/],
    ['{"records": [{"value": 1, "timestamp": 1798761600000000}]}', /expected milliseconds/],
    ['{"records": [{"value": 1, "key": "\\ud83d"}]}', /half of a surrogate pair/],
  ];
  for (const [body, expected] of ambiguous)
    assert.match(await refusal(body, 'application/json'), expected);
  assert.match(await refusal({ records: [good], value_schema_id: 1 }), /^42206.*names a schema/);
  assert.match(
    await gateway.fail('POST /topics/a/partitions/0', {
      body: { records: [{ ...good, partition: 1 }] },
    }),
    /^42206: records.0 names the partition 1, and the path 0/,
  );
  assert.match(await refusal({ records: [] }), /^42206: The body has no records/);
  assert.match(await refusal([good]), /^42206: The body must be an object/);
  assert.match(
    await refusal('{"records": [{"value": "AA=="},]}'),
    /^400: This is not JSON: byte 32/,
  );
  assert.match(await refusal({ records: [good] }, 'application/x-www-form-urlencoded'), /^415/);
  assert.match(await refusal({ records: [good] }, mediaTypeOf('avro')), /^42202/);
  assert.match(await refusal(`{"records":[{"value":"${'A'.repeat(5_000_000)}"}]}`), /^413/);
  assert.match(
    await refusal({ records: Array.from({ length: 100_001 }, () => ({})) }),
    /^41301.*at most 100000 records/,
  );
  assert.match(await refusal({ records: [{ value: 'A'.repeat(2_000_000) }] }), /^41301/);
  assert.match(
    await gateway.fail('POST /topics/a/partitions/1', { body: { records: [good] } }),
    /^40402/,
  );
  assert.deepEqual(await stage.read('a'), []);
});

test('a record that the broker refuses fails alone, also among those of other callers', async () => {
  await using stage = await Stage.start();
  const gateway = await stage.gateway();
  await stage.admin.createTopics([
    { name: 'a', partitions: 1, configs: { 'cleanup.policy': 'compact' } },
  ]);
  const send = (...keys: (number | null)[]) =>
    gateway.ask('POST /topics/a', { body: { records: keys.map((key) => ({ key, value: key })) } });
  const [mixed, ...single] = await Promise.all([send(1, null, 2), send(3), send(null), send(4)]);
  assert.deepEqual(
    mixed.json.offsets.map((each: { error_code: unknown }) => each.error_code),
    [null, 50002, null],
  );
  assert.deepEqual(
    single.map(({ status }) => status),
    [200, 400, 200],
  );
  assert.deepEqual((await stage.read('a')).sort(), ['1=1', '2=2', '3=3', '4=4']);
});

test('metadata', async () => {
  await using stage = await Stage.start({ settings: { 'auto.create.topics.enable': 'false' } });
  const gateway = await stage.gateway();
  await stage.admin.createTopics([
    { name: 'a', partitions: 1, configs: { 'retention.ms': '5000000' } },
  ]);
  await stage.write('a', 1, 2);
  const partition = {
    partition: 0,
    leader: 1,
    replicas: [{ broker: 1, leader: true, in_sync: true }],
  };
  assert.deepEqual(await gateway.succeed('GET /topics'), ['a']);
  assert.deepEqual(await gateway.succeed('GET /brokers'), { brokers: [1] });
  assert.partialDeepStrictEqual(await gateway.succeed('GET /topics/a'), {
    configs: { 'retention.ms': '5000000' },
    partitions: [partition],
  });
  assert.deepEqual(await gateway.succeed('GET /topics/a/partitions/0/offsets'), {
    beginning_offset: 0,
    end_offset: 2,
  });
  assert.match(await gateway.fail('GET /topics/b'), /^40401/);
  assert.match(await gateway.fail('GET /topics/a/partitions/1'), /^40402/);
  assert.match(
    await gateway.fail('POST /topics/b', { body: { records: [{ value: 1 }] } }),
    /^40401/,
  );
});
