import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Content } from '../format/manifests.ts';
import { listedFile, MemoryLake } from '../testing/memory-lake.ts';
import { partitionKeyOf } from './contents.ts';

test('a live file has the facts of its entry, and the sequence number of its commit', async () => {
  const partitionFields = [{ 'source-id': 1, 'field-id': 1000, name: 'id', transform: 'identity' }];
  const deletes = { content: Content.positionDeletes, referenced_data_file: 'a' };
  const lake = new MemoryLake();
  const table = await lake.take();
  await table.commit(() => ({
    operation: 'overwrite',
    partitionFields,
    added: [listedFile('a', { partition: [7] }, 1), listedFile('d', deletes)],
  }));
  for (const each of [table, lake.open()]) {
    const { files, manifests } = await each.refresh();
    const same = { rowCount: 10, size: 100, sequence: 2 };
    const [first, second] = manifests.map(({ manifest_path: manifestPath }) => ({ manifestPath }));
    assert.deepEqual(files, [
      { path: 'a', content: 0, specId: 1, partition: [7], target: undefined, ...same, ...first },
      { path: 'd', content: 1, specId: 0, partition: [], target: 'a', ...same, ...second },
    ]);
  }
});

test('a writer never reads what it has written, and others read each file once', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  for (const path of ['a', 'b'])
    await table.commit(() => ({ operation: 'append', added: [listedFile(path)] }));
  await table.refresh();
  assert.equal(lake.readPaths.length, 0);
  const other = lake.open();
  await other.refresh();
  await other.refresh();
  // The list, and two manifests.
  assert.equal(lake.readPaths.length, 3);
});

test('what the retained snapshots do not have is forgotten', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  for (const path of ['a', 'b'])
    await table.commit(() => ({ operation: 'append', added: [listedFile(path)] }));
  const [, older, newer] = lake.metadata.snapshots ?? [];
  const { contents } = table;
  contents.retain([older!]);
  await contents.filesOf(await contents.manifestsOf(older));
  assert.equal(lake.readPaths.length, 0);
  const { files } = await table.refresh();
  const ofNewer = files.find(({ path }) => path === 'b')?.manifestPath;
  assert.deepEqual(lake.readPaths, [newer?.['manifest-list'], ofNewer]);
});

test('two partitions have the same key only with the same spec and values', () => {
  const partitions = [[], [null], ['null'], ['true'], [1], [2], ['a', 'b'], ['a,b']];
  const keys = [0, 1].flatMap((specId) => partitions.map((each) => partitionKeyOf(specId, each)));
  assert.equal(new Set(keys).size, keys.length);
  // A long is a number or a bigint, depending on who has read it.
  assert.equal(partitionKeyOf(0, [1n]), partitionKeyOf(0, [1]));
});
