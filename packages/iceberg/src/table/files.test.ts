import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Properties } from '../format/metadata.ts';
import { MemoryLake } from '../testing/memory-lake.ts';

const PREFIX = 'odradek-0123456789ab-';
const name = { epoch: 12, number: 345, tag: 'f00' };
const bytes = Buffer.from('content');

test('data and manifests go to their folders, under a name that says who wrote them', async () => {
  const { files } = new MemoryLake({ location: 's3://bucket/t//' }).open();
  const path = await files.write('parquet', name, bytes);
  assert.equal(path, `s3://bucket/t/data/${PREFIX}12-345-f00.parquet`);
  assert.equal(
    await files.write('avro', name, bytes),
    `s3://bucket/t/metadata/${PREFIX}12-345-f00.avro`,
  );
  assert.deepEqual(files.ownNameOf(path), name);
  assert.deepEqual(await files.read(path), bytes);
  assert.equal(String(await files.read(path, { position: 1, length: 2 })), 'on');
});

test('the name has twelve letters or digits of the UUID, however that is written', async () => {
  const { files } = new MemoryLake({ 'table-uuid': '{0-0123-4567-89ab}' }).open();
  assert.equal(await files.write('avro', name, bytes), `/lake/t/metadata/${PREFIX}12-345-f00.avro`);
});

test('the files of other writers, and of another table in the same folder, are not ours', () => {
  const { files } = new MemoryLake().open();
  for (const other of [
    '00000-0-abc.parquet',
    'odradek-ba9876543210-1-2-f00.parquet',
    `${PREFIX}copy-1-2-f00.parquet`,
    `${PREFIX}1-2-f00.parquet.crc`,
  ])
    assert.equal(files.ownNameOf(`/lake/t/data/${other}`), undefined, other);
});

test('our own files are listed, also by a store that lists keys alone, and can be deleted', async () => {
  const lake = new MemoryLake();
  const { files } = lake.open();
  const data = await files.write('parquet', name, bytes);
  const manifest = await files.write('avro', name, bytes);
  lake.objects.set('/lake/t/data/other.parquet', bytes);
  assert.deepEqual(await files.listOwn(), [data, manifest]);
  await files.delete(data);
  await assert.rejects(files.read(data), {
    code: 'iceberg.file-unreadable',
    message: `the table refers to ${data}, which does not exist`,
  });
  const store = lake.stores[0]!;
  Object.assign(store, { keys: store.list, list: assert.fail });
  assert.deepEqual(await files.listOwn(), [manifest]);
});

test('each folder outside of the table has a store, which gets the newest access and is closed', async () => {
  const lake = new MemoryLake({ location: 's3://bucket/t' });
  const { files } = lake.open();
  for (const path of ['t/data/a', 't/data/day=1/b', 't2/data/c', 't2/data/d']) {
    lake.objects.set(`s3://bucket/${path}`, Buffer.from(path));
    assert.equal(String(await files.read(`s3a://bucket/${path}`)), path);
  }
  files.access = { token: 'new' };
  files.close();
  assert.deepEqual(
    lake.stores.map((store) => [store.url, store.access(), store.isClosed]),
    [
      ['s3://bucket/t', { token: 'new' }, true],
      ['s3://bucket/t2/data', { token: 'new' }, true],
    ],
  );
});

/** As after the commit that records the folders. */
function filesWith(properties: Properties, lake = new MemoryLake()) {
  const { files } = lake.open();
  files.follow(properties);
  files.follow({ ...properties, ...files.updates });
  return files;
}

const spread = { 'write.data.path': '/wide', 'write.object-storage.enabled': 'true' };

test('data files are spread over subfolders if the table asks for it, and are still listed', async () => {
  const lake = new MemoryLake();
  const files = filesWith(spread, lake);
  const paths: string[] = [];
  for (const number of [1, 2, 3])
    paths.push(await files.write('parquet', { ...name, number }, bytes));
  for (const path of paths) assert.match(path, /^\/wide\/[\da-f]{2}\/odradek-[^/]+$/);
  assert.equal(new Set(paths.map((path) => path.split('/')[2])).size, 3);
  lake.objects.set('/wide/00/other.parquet', bytes);
  assert.deepEqual(await files.listOwn(), paths);
});

test("a file is the table's by its folder or its name, and a leftover if no listing finds it", () => {
  const files = filesWith(spread);
  const own = `${PREFIX}1-2-f00.parquet`;
  for (const [path, isWithinTable, isLeftover] of [
    ['/lake/t/other', true, true],
    ['file:///lake/t/data/day=1/other', true, true],
    ['/wide/00/other', true, true],
    ['/lake/t/data/other..parquet', true, true],
    ['/lake/t2/data/other', false, false],
    ['/lake/t/../t2/other', false, false],
    [`/lake/t/data/${own}`, true, false],
    [`/wide/${own}`, true, false],
    [`/wide/00/${own}`, true, false],
    [`/lake/t/data/00/${own}`, true, true],
    [`/wider/${own}`, true, true],
  ] as const)
    assert.deepEqual(
      [files.isWithinTable(path), files.isLeftover(path)],
      [isWithinTable, isLeftover],
      path,
    );
});
