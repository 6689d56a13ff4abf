/** The S3 connectors against SeaweedFS, which checks signatures. Python reads what they write. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Decimal, type Properties, schemas } from '@odradek/connect';
import { exampleSink, exampleSource, order, valuesOf } from '@odradek/connectors/testing';
import { eventually } from '@odradek/world/testing';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { killGroup, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { fromCondaForge } from '../../harness/programs/servers.ts';
import { pythonWith } from '../../harness/programs/toolchains.ts';
import type { Score } from '../../harness/suite.ts';
import { checkS3Contracts } from './contract-s3.ts';

const programs = import.meta.dirname;
/** Keeps boto3 from asking a cloud's metadata service for credentials or a region. */
const env = { AWS_EC2_METADATA_DISABLED: 'true' };
const ROW = "9007199254740993 -12345678901234567890.50 ['a', 'ü'] {'a': 1} {'city': 'Praha'}";
const cases = [
  ['year=2024/month=03/day=01', 'snappy.parquet', { timezone: 'Europe/Prague' }],
  [
    'partition=0',
    'avro',
    {
      'format.class': 'AvroFormat',
      'avro.codec': 'deflate',
      'partitioner.class': 'DefaultPartitioner',
    },
  ],
  [
    'from.city=Brno%2F..%2F+ ü&',
    'json.gz',
    {
      'format.class': 'JsonFormat',
      's3.compression.type': 'gzip',
      'partitioner.class': 'FieldPartitioner',
      'partition.field.name': 'from.city',
    },
  ],
] as const;

const records = (...offsets: number[]) =>
  offsets.map((offset) => ({
    ...order,
    value: { ...order.value, count: offset },
    timestamp: order.value.at.getTime(),
    origin: { topic: 'orders', partition: 0, offset },
  }));

export async function checkS3(score: Score): Promise<void> {
  const python = await pythonWith([join(programs, 'requirements.txt')]);
  if (!python.ok) return score.skip('S3', python.missing);
  using server = await startSeaweed();
  const inPython = async (...prefix: string[]) =>
    (await runOrThrow(python.value, [join(programs, 'bucket.py'), server.url, ...prefix], { env }))
      .stdout;
  await eventually(() => fetch(server.url));
  await inPython();
  const access = {
    'store.url': server.url,
    'aws.access.key.id': 'test',
    'aws.secret.access.key': 'secret',
    'flush.size': '2',
  };

  for (const [directory, extension, own] of cases) {
    await score.check(
      `S3 with ${extension}: each record once after crashes, for Python and the source`,
      async () => {
        await storeAndReplay({ ...access, ...own, 'topics.dir': extension });
        const lines = [0, 1, 2, 3, 4].map(
          (n) =>
            `${extension}/orders/${directory}/orders+0+000000000${n & ~1}.${extension} ${n} ${ROW}\n`,
        );
        assert.equal(await inPython(`${extension}/`), lines.join(''));
      },
    );
  }
  await score.check('S3 with a wrong secret says so', () =>
    assert.rejects(
      exampleSink('s3#lake', { ...access, 'aws.secret.access.key': 'wrong' }),
      /403.*SignatureDoesNotMatch/s,
    ),
  );
  await score.check('S3: Arrow reads edge decimals from an upload in parts', async () => {
    const expected = await storeInParts({ ...access, 'topics.dir': 'columns' });
    assert.equal(await inPython('columns/'), expected);
  });
  await checkS3Contracts(score, server.url);
}

/** Returns what Python should print. */
async function storeInParts(properties: Properties): Promise<string> {
  await using sink = await exampleSink('s3#lake', { ...properties, 's3.part.size': '5242880' });
  const stated = (scale: number, precision: number) => ({
    ...schemas.decimal(scale),
    parameters: { scale: String(scale), 'connect.decimal.precision': String(precision) },
  });
  const valueSchema = schemas.struct({
    plain: schemas.decimal(2),
    short: stated(0, 2),
    long: stated(1, 76),
    hundreds: stated(-2, 3),
    text: schemas.string,
  });
  const rows = [
    ['0.00', '0', '0.0', '0'],
    [`-${'9'.repeat(36)}.99`, '-99', `${'9'.repeat(75)}.9`, '99900'],
  ].map((numbers) => ({ numbers, text: randomBytes(3_000_000).toString('base64') }));
  const values = rows.map(({ numbers, text }) => {
    const [plain, short, long, hundreds] = numbers.map((each) => Decimal.parse(each));
    return { plain, short, long, hundreds, text };
  });
  await sink.write(values.map((value) => ({ value, valueSchema, timestamp: 0 })));
  await using source = await exampleSource('s3#replay', properties);
  assert.deepEqual(await valuesOf(source, 2), values);
  return `${rows.flatMap(({ numbers, text }) => [...numbers, text.slice(-90)]).join(' ')}\n`;
}

async function storeAndReplay(properties: Properties): Promise<void> {
  await using sink = await exampleSink('s3#lake', properties);
  await sink.write(records(0, 1, 2));
  assert.deepEqual(await sink.flush(), [{ topic: 'orders', partition: 0, offset: 2 }]);
  await using source = await exampleSource('s3#replay', {
    ...properties,
    's3.poll.interval.ms': '100',
  });
  const values = await valuesOf(source, 1);
  source.commit();
  await source.restart();
  await sink.restart({ 'rotate.schedule.interval.ms': '1' });
  await sink.write(records(0, 1, 2, 3, 4));
  await eventually(async () => assert.deepEqual(await sink.flush(), []));
  values.push(...(await valuesOf(source, 4)));
  assert.partialDeepStrictEqual(
    values,
    [0, 1, 2, 3, 4].map((count) => ({ count, id: order.value.id, price: order.value.price })),
  );
}

async function startSeaweed(): Promise<Disposable & { url: string }> {
  const folder = temporaryFolder('s3');
  const identity = {
    name: 'test',
    credentials: [{ accessKey: 'test', secretKey: 'secret' }],
    actions: ['Admin'],
  };
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities: [identity] }));
  const args = [
    'server',
    '-s3',
    '-master.telemetry=false',
    `-dir=${folder}`,
    `-s3.config=${folder}/s3.json`,
    '-ip=127.0.0.1',
    '-ip.bind=127.0.0.1',
    '-s3.port.iceberg=0',
    '-master.volumeSizeLimitMB=16',
    '-volume.max=50',
    '-volume.minFreeSpace=1MiB',
    `-filer.localSocket=${folder}/filer.socket`,
    `-s3.localSocket=${folder}/s3.socket`,
  ];
  let port = 0;
  for (const part of ['master', 'volume', 'filer', 's3']) {
    port = await freePort();
    args.push(`-${part}.port=${port}`, `-${part}.port.grpc=${await freePort()}`);
  }
  const child = startInBackground(await fromCondaForge('weed'), args, {
    logFile: join(folder, 'log'),
  });
  return { url: `http://127.0.0.1:${port}`, [Symbol.dispose]: () => killGroup(child, 'SIGKILL') };
}
