import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NodeRandom } from '@odradek/world/node';
import { Content } from '../format/manifests.ts';
import { currentSchema, type PartitionField, specOf } from '../format/metadata.ts';
import type { Field } from '../format/schema.ts';
import type { TableFailure } from '../format/table-error.ts';
import { thisMachine } from '../format/world.ts';
import { layoutOfFields } from '../parquet/layout.ts';
import { idField, listedFile, MemoryLake, reachedBy } from '../testing/memory-lake.ts';
import { PROGRESS } from './progress.ts';
import { type Change, Table } from './table.ts';

const append = (): Change => ({ operation: 'append' });
const layout = layoutOfFields([idField]);

function storeFile(table: Table) {
  return table.store(table.newFile(layout).finish(), { specId: 3, partition: [7] }, Content.data);
}

test('each commit adds a snapshot with the next sequence number, and the progress', async () => {
  const lake = new MemoryLake({ 'last-sequence-number': 4 });
  const table = await lake.take();
  const startMs = Date.now();
  const reached = { positions: [{ next: 9 }] };
  assert.equal(await table.commit(() => ({ operation: 'replace', reached })), true);
  const [first, second] = lake.commits.map(({ snapshot }) => snapshot);
  const timeMs = second?.['timestamp-ms'] ?? 0;
  assert.ok(timeMs >= startMs && timeMs <= Date.now());
  const progress = {
    ...{ ...reachedBy('sink'), ...reached },
    ...{ version: 1, epoch: 5, sequence: 6, timeMs },
  };
  assert.deepEqual([table.progress, lake.open().progress], [progress, progress]);
  assert.deepEqual(JSON.parse(lake.metadata.properties?.[PROGRESS] ?? ''), progress);
  assert.equal(table.metadata, lake.metadata);
  assert.deepEqual([first?.['parent-snapshot-id'], first?.['sequence-number']], [undefined, 5]);
  const { 'snapshot-id': id, 'manifest-list': list, summary, ...rest } = second!;
  assert.deepEqual(rest, {
    'parent-snapshot-id': first?.['snapshot-id'],
    'sequence-number': 6,
    'timestamp-ms': timeMs,
    'schema-id': 0,
  });
  assert.equal(summary?.['operation'], 'replace');
  assert.doesNotMatch(Object.keys(summary ?? {}).join(), /added|removed|deleted/);
  assert.ok(list.endsWith(`-5-1-${id}.avro`), list);
});

test('the time of snapshots does not go back with the clock', async () => {
  const laterMs = Date.now() + 86_400_000;
  const table = await new MemoryLake({ 'last-updated-ms': laterMs }).take();
  assert.equal(table.metadata.snapshots?.[0]?.['timestamp-ms'], laterMs);
});

test('a commit removes the snapshots that have expired', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  await table.commit(append);
  const snapshots = lake.metadata.snapshots!.map((each) => ({ ...each, 'timestamp-ms': 0 }));
  lake.metadata = { ...lake.metadata, snapshots };
  await table.commit(append);
  const sequences = lake.metadata.snapshots?.map((each) => each['sequence-number']);
  assert.deepEqual(sequences, [2, 3]);
});

test('without a change nothing is committed', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  assert.equal(await table.commit(() => undefined), false);
  assert.equal(lake.commits.length, 1);
});

test('after a conflict, the change is prepared again on the new state, 20 times at most', async (t) => {
  t.mock.method(thisMachine.random, 'fraction', () => 1 / 1024);
  const { mock: sleeps } = t.mock.method(thisMachine.clock, 'sleep');
  const lake = new MemoryLake();
  const table = await lake.take();
  let seen: (string | undefined)[] = [];
  const commitWith = (conflictCount: number) => {
    seen = [];
    return table.commit(({ metadata }) => {
      const count = seen.push(metadata.properties?.['other']);
      if (count <= conflictCount)
        lake.metadata = { ...metadata, properties: { other: `${count}` } };
      return append();
    });
  };
  assert.equal(await commitWith(2), true);
  assert.deepEqual(seen, [undefined, '1', '2']);
  // Each wait is a random part of a time that doubles. Longer ones are those of other test files.
  const waitsMs = sleeps.calls.map(({ arguments: [ms] }) => ms).filter((ms) => ms < 1);
  assert.deepEqual(waitsMs, [20 / 1024, 40 / 1024]);
  await assert.rejects(commitWith(20), {
    code: 'iceberg.commit-conflict',
    message: /changed the table during each of 20 commits/,
  });
  assert.deepEqual([seen.length, lake.commits.length, table.progress?.sequence], [20, 2, 2]);
});

test('a writer cannot commit after another has taken the table, and is told which', async () => {
  const lake = new MemoryLake();
  const [untaken, first] = [lake.open(), await lake.take('first')];
  const second = await lake.take('second');
  for (const table of [untaken, first])
    await assert.rejects(table.commit(append), {
      code: 'iceberg.fenced',
      message: /of the connector second, has taken the table/,
    });
  assert.equal(await second.commit(append), true);
  assert.equal(second.progress?.epoch, 2);
});

test('a writer cannot commit after a rollback', async () => {
  const lake = new MemoryLake();
  const empty = lake.metadata;
  const table = await lake.take();
  const taken = lake.metadata;
  await table.commit(append);
  for (lake.metadata of [taken, empty])
    await assert.rejects(table.commit(append), {
      code: 'iceberg.rolled-back',
      message: /the table was rolled back/,
    });
});

test('a commit whose response was lost is not repeated', async (t) => {
  const lake = new MemoryLake();
  const table = await lake.take();
  const commit = lake.commit.bind(lake);
  t.mock.method(lake, 'commit', async (...args: Parameters<typeof commit>) => {
    await commit(...args);
    throw new Error('timed out');
  });
  await assert.rejects(table.commit(append), /timed out/);
  await assert.rejects(table.commit(append), {
    code: 'iceberg.commit-unconfirmed',
    message: /succeeded, although the catalog did not confirm it/,
  });
  assert.equal(lake.commits.length, 2);
});

test('a writer cannot commit to a table that was replaced or dropped', async (t) => {
  const lake = new MemoryLake();
  const table = await lake.take();
  lake.metadata = { ...lake.metadata, 'table-uuid': 'other' };
  await assert.rejects(table.commit(append), {
    code: 'iceberg.table-gone',
    message: /dropped or replaced/,
  });
  t.mock.method(lake, 'load', async () => undefined);
  await assert.rejects(table.commit(append), /dropped or replaced/);
});

test('only the writer stores files, which are numbered in its epoch', async () => {
  const lake = new MemoryLake({ 'last-sequence-number': 6 });
  await assert.rejects(storeFile(lake.open()), /only the writer of a table stores files/);
  const table = await lake.take();
  // The list of its first snapshot has the number 0.
  assert.deepEqual(table.nextName, { epoch: 7, number: 1 });
  const { specId, file } = await storeFile(table);
  assert.match(file.file_path, /^\/lake\/t\/data\/odradek-\w+-7-1-\w+\.parquet$/);
  assert.deepEqual(
    [specId, file.partition, file.content, file.file_size_in_bytes],
    [3, [7], Content.data, lake.objects.get(file.file_path)?.length],
  );
  assert.deepEqual(table.nextName, { epoch: 7, number: 2 });
});

test('the age of a table counts from when it was last loaded', async () => {
  const table = await new MemoryLake().take();
  const startMs = performance.now();
  await table.refresh();
  assert.ok(table.ageMs >= 0 && table.ageMs <= performance.now() - startMs);
});

test('credentials that are older than five minutes are renewed before a file is stored', async (t) => {
  const lake = new MemoryLake();
  lake.access = { token: 'old' };
  assert.deepEqual(lake.open().files.access, { token: 'old' });
  const table = await lake.take();
  lake.access = { token: 'new' };
  let ageMs = 300_000;
  t.mock.getter(table, 'ageMs', () => ageMs);
  await storeFile(table);
  assert.deepEqual(table.files.access, { token: 'old' });
  ageMs++;
  await storeFile(table);
  assert.deepEqual(table.files.access, { token: 'new' });
});

test('the properties of the table choose the codec, and can only lower the size of files', () => {
  const withProperty = (name: string, value: string) =>
    new MemoryLake({ properties: { [name]: value } }).open();
  const sizeWith = (value: string) =>
    withProperty('write.target-file-size-bytes', value).rules.fileBytesMax;
  const usual = 128 * 2 ** 20;
  assert.deepEqual(['1000', '536870912', '0', 'x'].map(sizeWith), [1000, usual, usual, usual]);
  const plain = new MemoryLake().open();
  assert.deepEqual([plain.rules.fileBytesMax, plain.newFile(layout).rowCount], [usual, 0]);
  assert.throws(
    () => withProperty('write.parquet.compression-codec', 'lzo').newFile(layout),
    /compression-codec is lzo/,
  );
});

test('a file that cannot be read is named, with the cause', async () => {
  const table = await new MemoryLake().take();
  await table.commit(() => ({ operation: 'append', added: [listedFile('/lake/t/data/a')] }));
  const { files } = await table.refresh();
  await assert.rejects(Array.fromAsync(table.rowsOf(files[0]!)), (error: TableFailure) => {
    assert.equal(error.code, 'iceberg.file-unreadable');
    assert.match(error.message, /^cannot read \/lake\/t\/data\/a as Parquet: .*does not exist/);
    return error.cause instanceof Error;
  });
});

test('a new schema gets the next id and keeps the identifier, and an earlier one gets its id again', async () => {
  const schema = { type: 'struct', 'schema-id': 0, fields: [idField] } as const;
  const identified = { ...schema, 'identifier-field-ids': [1] };
  const table = await new MemoryLake({ schemas: [identified] }).take();
  const evolve = async (...names: string[]) => {
    const more = names.map((name, index): Field => ({ ...idField, id: 2 + index, name }));
    const fields = [idField, ...more];
    await table.commit(() => ({ operation: 'append', fields }));
    const id = table.metadata.snapshots?.at(-1)?.['schema-id'];
    assert.deepEqual(currentSchema(table.metadata), { ...identified, 'schema-id': id, fields });
    return id;
  };
  assert.deepEqual(
    [await evolve('a'), await evolve('a', 'b'), await evolve('a'), await evolve('c')],
    [1, 2, 1, 3],
  );
});

test('a new spec gets the next id, an earlier one its id again, and the current one is not sent', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  const partitionBy = async (transform: string) => {
    const fields: PartitionField[] = [{ 'source-id': 1, 'field-id': 1000, name: 'p', transform }];
    await table.commit(() => ({ operation: 'append', partitionFields: fields }));
    assert.deepEqual(specOf(table.metadata).fields, fields);
    return lake.commits.at(-1)?.spec?.['spec-id'];
  };
  const ids = [];
  for (const transform of ['identity', 'bucket[4]', 'bucket[4]', 'identity', 'bucket[8]'])
    ids.push(await partitionBy(transform));
  assert.deepEqual(ids, [1, 2, undefined, 1, 3]);
});

test('the id of a snapshot is positive and has at most 48 bits', async (t) => {
  const lake = new MemoryLake();
  const world = { ...thisMachine, random: new NodeRandom() };
  const table = new Table(lake, lake, lake.openStore, { world });
  await table.take(() => ({ operation: 'append', reached: reachedBy('sink') }));
  const { mock } = t.mock.method(world.random, 'integer');
  for (const draw of [() => 0, (limit: number) => limit - 1]) {
    mock.mockImplementation(draw);
    await table.commit(append);
    const id = table.metadata['current-snapshot-id'] ?? 0;
    assert.ok(id > 0 && id < 2 ** 48, String(id));
  }
});

test('the rules for writing are kept until the metadata changes', async () => {
  const lake = new MemoryLake();
  const table = lake.open();
  const { rules } = table;
  assert.equal(table.rules, rules);
  lake.metadata = { ...lake.metadata, properties: { 'write.merge.mode': 'copy-on-write' } };
  await table.refresh();
  assert.deepEqual([rules.copiesOnWrite, table.rules.copiesOnWrite], [false, true]);
});

test('data files go to a new folder after the next commit, and another process finds them there', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  const properties = { ...lake.metadata.properties, 'write.data.path': '/new' };
  lake.metadata = { ...lake.metadata, properties };
  await table.refresh();
  assert.match((await storeFile(table)).file.file_path, /^\/lake\/t\/data\//);
  await table.commit(append);
  const { file_path: path } = (await storeFile(table)).file;
  assert.match(path, /^\/new\//);
  assert.ok((await lake.open().files.listOwn()).includes(path));
});

test('the fields of the columns are recorded when the table is taken, and with each new schema', async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  await table.commit(append);
  const added = { ...idField, id: 2, name: 'a_b' };
  const fields = [idField, { ...added, origin: { source: 'a b', isJson: true } }];
  await table.commit(() => ({ operation: 'append', fields }));
  assert.deepEqual(
    lake.commits.map(({ properties }) => properties['odradek.fields']),
    ['[[1,0,"id",false]]', undefined, '[[1,0,"id",false],[2,0,"a b",true]]'],
  );
  assert.deepEqual(currentSchema(lake.metadata).fields, [idField, added]);
});

test("the rules for expiry have the sink's age for snapshots, and the catalog that maintains the table", () => {
  const lake = new MemoryLake();
  const restrictions = { catalog: 'S3 Tables', readsPositionDeletes: true, maintainsTables: true };
  const catalog = Object.assign(lake, { restrictions });
  const table = new Table(catalog, lake, lake.openStore, { snapshotAgeMsMax: 1000 });
  const { nowMs: _, ...rules } = table.expiryRules;
  assert.deepEqual(rules, { ageMsMax: 1000, erasedBefore: 0, maintainer: 'S3 Tables' });
});

test("a request to erase expires the earlier snapshots, and a note has other writers' files in them", async () => {
  const lake = new MemoryLake();
  const table = await lake.take();
  await table.commit(() => ({ operation: 'append', added: [listedFile('/lake/t/data/a')] }));
  const purge = { timeMs: 0, sequence: 3, droppedCount: 0 };
  await table.commit(({ files }) => ({ operation: 'replace', removed: files, reached: { purge } }));
  assert.equal(lake.metadata.snapshots?.length, 3);
  const reached = { purge: { ...purge, request: { id: 'r', sequence: 3 } } };
  await table.commit(() => ({ operation: 'replace', reached }));
  const sequences = lake.metadata.snapshots?.map((each) => each['sequence-number']);
  assert.deepEqual(sequences, [3, 4]);
  const notes = [...lake.objects].filter(([path]) => path.endsWith('.note'));
  assert.deepEqual(
    notes.map(([path, bytes]) => [table.files.ownNameOf(path)?.tag, String(bytes)]),
    [[String(lake.metadata['current-snapshot-id']), '["/lake/t/data/a"]']],
  );
});
