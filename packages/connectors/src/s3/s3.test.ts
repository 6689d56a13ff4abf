/** The connectors against a store that fails. `interop/` tests them against SeaweedFS. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import test, { type TestContext } from 'node:test';
import { Decimal, type Properties, schemas } from '@odradek/connect';
import { testSink, testSource } from '@odradek/connect/testing';
import { eventually } from '@odradek/world/testing';
import {
  preciseTime,
  preciseTimestamp,
  timeOfDayOf,
  timestampOf,
} from '../registry/precise-date.ts';
import { valuesOf } from '../testing/examples.ts';
import { mockServer, type Reply } from '../testing/mock-server.ts';
import { s3Sink } from './sink.ts';
import { s3Source } from './source.ts';

const failure = (status: number, code: string): Reply => [
  status,
  `<Error><Code>${code}</Code></Error>`,
];
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, n) => from + n);
const records = (from: number, to: number) =>
  range(from, to).map((offset) => ({
    value: offset,
    origin: { topic: 't', partition: 0, offset },
  }));

/** The next requests get the replies of `planned`. A sink sees no objects of earlier runs. */
async function setUp(t: TestContext) {
  const objects = new Map<string, { body: Buffer; digest: string; time: Date }>();
  const planned: Reply[] = [];
  const calls: string[] = [];
  const url = await mockServer(t, ({ method, url: path = '', headers }, body) => {
    const key = decodeURIComponent(path).slice('/lake/'.length);
    if (method === 'HEAD') return [404];
    if (path.includes('start-after')) return failure(403, 'AccessDenied');
    calls.push(`${method} ${path.split('?')[1] ?? ''}`);
    if (planned.length > 0) return planned.shift()!;
    if (method === 'PUT') {
      if (headers['content-md5'] !== hash('md5', body, 'base64'))
        return failure(400, 'InvalidRequest');
      objects.set(key, {
        body,
        digest: String(headers['x-amz-meta-sha256']),
        time: new Date(calls.length * 1000),
      });
      return [200];
    }
    const found = objects.get(key);
    if (found) return [200, found.body, { 'x-amz-meta-sha256': found.digest }];
    const contents = [...objects].map(
      ([name, { digest, time }]) =>
        `<Contents><Key>${name}</Key><ETag>"${digest}"</ETag><LastModified>${time.toISOString()}</LastModified></Contents>`,
    );
    return [200, `<ListBucketResult>${contents.join('')}</ListBucketResult>`];
  });
  const bucket = {
    'store.url': url,
    's3.bucket.name': 'lake',
    'aws.access.key.id': 'id',
    'aws.secret.access.key': 'secret',
    's3.retry.backoff.ms': '1',
  };
  const sink = (more: Properties) =>
    testSink(s3Sink, { ...bucket, topics: 't', 'flush.size': '1', ...more });
  const source = (options = {}) =>
    testSource(s3Source, { ...bucket, topic: 'o', 's3.poll.interval.ms': '20' }, options);
  return { objects, planned, calls, sink, source };
}

function listingOf(paths: readonly string[], url: string): string {
  const query = new URLSearchParams(url.split('?')[1]);
  const contents = paths
    .map((path) => decodeURIComponent(path).slice('/lake/'.length))
    .filter((key) => key.startsWith(query.get('prefix') ?? ''))
    .filter((key) => key > (query.get('start-after') ?? ''))
    .toSorted()
    .map((key) => `<Contents><Key>${key}</Key></Contents>`);
  return `<ListBucketResult>${contents.join('')}</ListBucketResult>`;
}

/** A store that keeps metadata, and obeys conditions. */
async function sinkWithMetadata(t: TestContext, { mayRead = true, conditions = 'obeyed' } = {}) {
  const objects = new Map<string, { body: string; headers: Record<string, string> }>();
  const url = await mockServer(t, ({ method, url: key = '', headers }, body) => {
    const found = objects.get(key);
    if (method === 'GET') return [200, listingOf([...objects.keys()], key)];
    if (method === 'HEAD' && !mayRead) return [403];
    if (method === 'HEAD') return found ? [200, '', found.headers] : [404];
    const condition = headers['if-match'] ?? headers['if-none-match'];
    if (condition && conditions === 'refused') return failure(501, 'NotImplemented');
    if (found && condition && conditions === 'obeyed' && condition !== found.headers['etag'])
      return failure(412, 'PreconditionFailed');
    const metadata = Object.entries(headers).filter(([name]) => name.startsWith('x-amz-meta-'));
    const kept = { ...Object.fromEntries(metadata), etag: hash('md5', body) } as Record<
      string,
      string
    >;
    objects.set(key, { body: String(body), headers: kept });
    return [200];
  });
  const common = { 'store.url': url, 's3.bucket.name': 'lake', topics: 't', name: 'first' };
  const keys = { 'aws.access.key.id': 'id', 'aws.secret.access.key': 'secret' };
  return {
    open: (size: number, more = {}) =>
      testSink(s3Sink, { ...common, ...keys, 'flush.size': `${size}`, ...more }),
    contents: () => Array.from(objects.values(), ({ body }) => body.replaceAll('\n', '')),
  };
}

const timed = (from: number, to: number, more = {}) =>
  records(from, to).map((record) => ({ ...record, timestamp: record.value, ...more }));

test('records that come again end their objects where those ended before', async (t) => {
  const { open, contents } = await sinkWithMetadata(t);
  for (const [size, count] of [
    [3, 6],
    [2, 8],
    [9, 8],
  ] as const) {
    await using sink = await open(size);
    await sink.write(timed(0, count));
  }
  assert.deepEqual(contents(), ['012', '345', '67']);
});

test('a rewind stores no record twice', async (t) => {
  const { open, contents } = await sinkWithMetadata(t);
  const write = async (from: number, more = {}): Promise<void> => {
    await using sink = await open(3, more);
    await sink.write(timed(from, 10));
  };
  await write(4);
  await assert.rejects(write(5), /offset 5 is in .*004.json already.* such as 7,/);
  await assert.rejects(write(9), /offset 9 is in .*007.json already/);
  await assert.rejects(write(4, { 's3.compression.type': 'gzip' }), /offset 4 is in/);
  await write(0);
  assert.deepEqual(contents().toSorted(), ['012', '3', '456', '789']);
});

test('a rewind into objects with directories by time is in the status', async (t) => {
  const { open } = await sinkWithMetadata(t);
  for (const from of [0, 6, 1]) {
    await using sink = await open(3, {
      'partitioner.class': 'DailyPartitioner',
      'timestamp.extractor': 'Record',
    });
    await sink.write(timed(from, from + 6));
    assert.equal(sink.problems.has('s3.overlap'), from === 1);
  }
});

test('a sink that may not read says when it replaces an object', async (t) => {
  const { open, contents } = await sinkWithMetadata(t, { mayRead: false });
  await using sink = await open(2);
  await sink.write(timed(0, 2));
  assert.equal(sink.problems.size, 0);
  await sink.write(timed(0, 4));
  assert.match(
    sink.problems.get('s3.replaced-unread') ?? '',
    /t\+0\+0000000000.json existed and was replaced/,
  );
  assert.deepEqual(contents(), ['01', '23']);
});

test('a store without conditional writes gets its objects, and the status says what is missing', async (t) => {
  for (const conditions of ['refused', 'ignored', 'obeyed']) {
    const { open, contents } = await sinkWithMetadata(t, { conditions });
    await using sink = await open(2);
    await sink.write(timed(0, 4));
    assert.equal(
      sink.problems.has('s3.no-conditional-writes'),
      conditions !== 'obeyed',
      conditions,
    );
    assert.deepEqual(contents(), ['01', '23']);
  }
});

test('a late upload, another connector and a recreated topic replace nothing', async (t) => {
  const { open, contents } = await sinkWithMetadata(t);
  await using late = await open(2);
  await late.write(timed(0, 1));
  await using current = await open(3);
  await current.write(timed(0, 3));
  await assert.rejects(late.write(timed(1, 2)), /written by somebody else/);
  await using other = await open(3, { name: 'second' });
  await assert.rejects(other.write(timed(0, 3, { value: 7 })), /written by the connector first/);
  await assert.rejects(current.write(timed(0, 3, { value: 7, timestamp: 9 })), /was recreated/);
  assert.deepEqual(contents(), ['012']);
});

for (const isRestarted of [false, true]) {
  test(`a source that ${isRestarted ? 'is restarted' : 'runs'} reads what the sink adds by writing objects again`, async (t) => {
    const store = await setUp(t);
    await using sink = await store.sink({ 'flush.size': '3' });
    await sink.write(records(0, 6));
    await using source = await store.source();
    assert.deepEqual(await valuesOf(source, 6), range(0, 6));
    source.commit();
    if (isRestarted) await source.stop();
    await sink.restart({ 'flush.size': '10' });
    await sink.write(records(0, 20));
    if (isRestarted) await source.restart();
    assert.deepEqual(await valuesOf(source, 17), range(3, 20));
  });
}

test('the source goes on at an offset of an older version, and notices what it cannot follow', async (t) => {
  const store = await setUp(t);
  await using sink = await store.sink({ 'flush.size': '2' });
  await sink.write(records(0, 210));
  const offsets = [
    { partition: { topic: 't', partition: 0 }, offset: { startOffset: 2, read: 1 } },
  ];
  await using source = await store.source({ offsets });
  assert.deepEqual(await valuesOf(source, 207), range(3, 210));
  source.commit();
  await source.restart();
  await sink.write(records(210, 212));
  assert.deepEqual([await valuesOf(source, 2), source.problems.size], [[210, 211], 0]);
  await sink.write(records(0, 2));
  await eventually(() => assert.match([...source.problems.values()].join(), /are not read/));
  await source.restart({ 'topics.dir': 'other' });
  await assert.rejects(source.take(1), /offsets are of lake\/topics\//);
});

test('the source says that it finds nothing, and refuses a damaged object', async (t) => {
  const store = await setUp(t);
  await using source = await store.source();
  await eventually(() =>
    assert.match(source.problems.get('source.nothing-to-read') ?? '', /no object/),
  );
  await source.stop();
  await using sink = await store.sink({});
  await sink.write(records(1, 2));
  for (const { body } of store.objects.values()) body.write('7');
  await source.restart();
  await assert.rejects(source.take(1), /is damaged/);
});

test('a passing error is retried for one part, and a failed upload is removed', async (t) => {
  const { sink: open, planned, calls } = await setUp(t);
  await using sink = await open({ 's3.part.size': '5242880' });
  const large = [{ value: 'x'.repeat(5_242_880) }];
  const started: Reply = [
    200,
    '<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>',
  ];
  const completed: Reply = [200, '<CompleteMultipartUploadResult/>'];
  planned.push(
    started,
    [200],
    failure(400, 'RequestTimeout'),
    [200],
    failure(200, 'InternalError'),
    completed,
  );
  await sink.write(large);
  planned.push(started, failure(403, 'AccessDenied'), [204]);
  await assert.rejects(sink.write(large), /403 AccessDenied/);
  const part = (number: number) => `PUT uploadId=u&partNumber=${number}`;
  assert.deepEqual(calls.slice(1), [
    ...['POST uploads=', part(1), part(2), part(2), 'POST uploadId=u', 'POST uploadId=u'],
    ...['POST uploads=', part(1), 'DELETE uploadId=u'],
  ]);
});

test('validation finds a missing bucket, but a sink need not be allowed to list', async (t) => {
  const { sink, source, planned } = await setUp(t);
  planned.push(
    failure(404, 'NoSuchBucket'),
    failure(403, 'AccessDenied'),
    failure(403, 'AccessDenied'),
  );
  await assert.rejects(sink({}), /s3.bucket.name: .*NoSuchBucket/);
  await assert.rejects(source(), /AccessDenied/);
  await using _sink = await sink({ 'store.kafka.keys': 'false', 'storage.class': 'S3Storage' });
  await assert.rejects(sink({ 's3.sse.kms.key.id': 'k' }), /needs s3.ssea.name/);
});

test('the time in a field is parsed strictly, and in the zone of the connector', async (t) => {
  const { sink: open, objects } = await setUp(t);
  await using sink = await open({
    'partitioner.class': 'TimeBasedPartitioner',
    'path.format': 'YYYY-MM-dd-HH',
    'timestamp.extractor': 'RecordField',
    timezone: 'Asia/Tokyo',
    'errors.tolerance': 'all',
  });
  const wrong = ['order 12', '2023-02-30', 1.7e15, true, null];
  const right = [
    '2024-03-01T23:30:00',
    '2024-03-01 14:30:00.123456+00',
    'Fri, 01 Mar 2024 14:30:00 GMT',
    1_709_303_400_000,
  ];
  await sink.write([...wrong, ...right].map((timestamp) => ({ value: { timestamp } })));
  assert.deepEqual(
    [...objects.keys()].map((key) => key.split('/')[2]),
    right.map(() => '2024-03-01-23'),
  );
  assert.equal(sink.rejected.length, wrong.length);
});

test('decimals in JSON are in Base64 on request', async (t) => {
  const { sink: open, objects } = await setUp(t);
  await using sink = await open({ 'json.decimal.format': 'BASE64' });
  await sink.write([{ value: Decimal.parse('2.56'), valueSchema: schemas.decimal(2) }]);
  assert.deepEqual(
    [...objects.values()].map(({ body }) => String(body)),
    ['"AQA="\n'],
  );
});

test('a time of day with more than milliseconds is reported', async (t) => {
  const { sink } = await setUp(t);
  await using task = await sink({ 'format.class': 'ParquetFormat' });
  const valueSchema = schemas.struct({ opens: preciseTime });
  await task.write([{ valueSchema, value: { opens: timeOfDayOf(60, 1000) } }]);
  assert.match([...task.problems].join(), /s3.times-cut.*milliseconds.*such as opens/);
});

test('a timestamp with more digits than its format keeps is reported', async (t) => {
  const { sink } = await setUp(t);
  const valueSchema = schemas.struct({ times: { type: 'array', items: preciseTimestamp } });
  for (const [settings, kept, cut] of [
    [{ 'format.class': 'ParquetFormat' }, '123456', '123456789'],
    [{ 'format.class': 'ParquetFormat', 'parquet.time.format': 'INTEGER' }, '123', '123456'],
    [{ 'format.class': 'AvroFormat' }, '123000', '123456'],
    [{ 'format.class': 'JsonFormat' }, '123', '123000001'],
  ] as const) {
    await using task = await sink(settings);
    const write = (digits: string) =>
      task.write([
        { valueSchema, value: { times: [timestampOf(`2026-03-01T09:30:00.${digits}Z`)] } },
      ]);
    await write(kept);
    assert.doesNotMatch([...task.problems].join(), /times-cut/);
    await write(cut);
    assert.match([...task.problems].join(), /s3.times-cut.*such as times/);
  }
});
