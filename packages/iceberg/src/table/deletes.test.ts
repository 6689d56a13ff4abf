import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parquetMetadata, parquetReadObjects } from 'hyparquet';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { Content } from '../format/manifests.ts';
import { unpackers } from '../parquet/compression.ts';
import { Rows } from '../parquet/rows.ts';
import { listedFile, MemoryLake } from '../testing/memory-lake.ts';
import { Deletes } from './deletes.ts';
import type { NewFile } from './snapshot-writer.ts';
import type { Base } from './table.ts';

/** Iceberg reserves these ids for the columns of position deletes. */
const [PATH_ID, POSITION_ID] = [2147483546, 2147483545];
const place = { specId: 0, partition: [] };

async function takenTable() {
  const lake = new MemoryLake();
  const table = await lake.take();
  const deletes = new Deletes(table);
  return {
    ...{ lake, table, deletes },
    store: (path: string, ...rows: number[]) =>
      deletes.store(
        place,
        path,
        Uint8Array.from({ length: 10 }, (_, row) => Number(rows.includes(row))),
      ),
    async commit(...added: NewFile[]): Promise<Base> {
      await table.commit(() => ({ operation: 'overwrite', added }));
      return table.refresh();
    },
  };
}

async function deletedIn(deletes: Deletes, base: Base, path: string): Promise<number[]> {
  const flags = await deletes.flagsOf(base, base.files.find((each) => each.path === path)!);
  return [...flags.keys()].filter((row) => flags[row] === 1);
}

/** Of another writer: it names no data file in its entry, and has a further column. */
function foreignDeletes(
  lake: MemoryLake,
  rows: [path: string, position: number][],
  ids = [PATH_ID, POSITION_ID],
): NewFile {
  const required = { repetition_type: 'REQUIRED' } as const;
  const buffer = parquetWriteBuffer({
    schema: [
      { name: 'root', num_children: 3 },
      { name: 'file_path', type: 'BYTE_ARRAY', field_id: ids[0]!, ...required },
      { name: 'pos', type: 'INT64', field_id: ids[1]!, ...required },
      { name: 'id', type: 'INT32', field_id: 1, ...required },
    ],
    columnData: [
      { name: 'file_path', data: rows.map(([path]) => Buffer.from(path)) },
      { name: 'pos', data: rows.map(([, position]) => BigInt(position)) },
      { name: 'id', data: rows.map(() => 0) },
    ],
  });
  const path = `/lake/t/data/foreign-${lake.objects.size}.parquet`;
  lake.objects.set(path, new Uint8Array(buffer));
  return listedFile(path, {
    content: Content.positionDeletes,
    file_size_in_bytes: buffer.byteLength,
  });
}

test('a delete file has the columns of the specification, and the whole path as its bounds', async () => {
  const { lake, store } = await takenTable();
  const path = `/lake/t/data/${'long '.repeat(20)}é.parquet`;
  const { specId, file: entry } = await store(path, 0, 3, 4, 9);
  const { buffer: file } = new Uint8Array(lake.objects.get(entry.file_path)!);
  assert.deepEqual(
    await parquetReadObjects({ file, compressors: unpackers }),
    [0n, 3n, 4n, 9n].map((pos) => ({ file_path: path, pos })),
  );
  assert.deepEqual(
    parquetMetadata(file)
      .schema.slice(1)
      .map((each) => [each.field_id, each.type, each.repetition_type]),
    [
      [PATH_ID, 'BYTE_ARRAY', 'REQUIRED'],
      [POSITION_ID, 'INT64', 'REQUIRED'],
    ],
  );
  const bounds = [{ key: PATH_ID, value: Buffer.from(path) }];
  assert.deepEqual(
    [specId, entry.content, entry.record_count, entry.referenced_data_file],
    [0, Content.positionDeletes, 4, path],
  );
  assert.deepEqual([entry.lower_bounds, entry.upper_bounds], [bounds, bounds]);
  assert.deepEqual(
    entry.value_counts,
    [PATH_ID, POSITION_ID].map((key) => ({ key, value: 4 })),
  );
});

test('another process reads each of many positions', async () => {
  const { lake, deletes, commit } = await takenTable();
  const flags = new Uint8Array(9000).fill(1, 500);
  const stored = await deletes.store(place, 'a', flags);
  assert.equal(stored.file.record_count, 8500);
  const base = await commit(listedFile('a', { record_count: flags.length }), stored);
  const read = await new Deletes(lake.open()).flagsOf(base, base.files[0]!);
  assert.equal(Buffer.compare(read, flags), 0);
});

test("a row is deleted by our file or another writer's, each of which names its data file", async () => {
  const { lake, deletes, store, commit } = await takenTable();
  await commit(listedFile('a'), listedFile('longer'), listedFile('c'));
  const foreign = foreignDeletes(lake, [
    ['a', 2],
    ['a', 7],
    ['longer', 0],
  ]);
  const base = await commit(await store('a', 1, 2), foreign);
  assert.deepEqual(await deletedIn(deletes, base, 'a'), [1, 2, 7]);
  assert.deepEqual(await deletedIn(deletes, base, 'longer'), [0]);
  assert.deepEqual(await deletedIn(deletes, base, 'c'), []);
  // Ours is known since it was stored, and the other is read once.
  assert.deepEqual(lake.readPaths, [foreign.file.file_path]);
});

test('the deleted rows that another writer has put beside the positions are not decoded', async (t) => {
  const { lake, deletes, commit } = await takenTable();
  const base = await commit(listedFile('a'), foreignDeletes(lake, [['a', 0]]));
  const { mock } = t.mock.method(Rows.prototype, 'leafOf');
  assert.deepEqual(await deletedIn(deletes, base, 'a'), [0]);
  const { leaves } = mock.calls[0]!.this as Rows;
  assert.deepEqual(
    leaves.map(({ column }) => column.id),
    [PATH_ID, POSITION_ID],
  );
});

test('a delete applies to data files of its own commit, but not of a later one', async () => {
  const { deletes, store, commit } = await takenTable();
  await commit(listedFile('same'), await store('same', 1), await store('later', 1));
  const base = await commit(listedFile('later'));
  assert.deepEqual(await deletedIn(deletes, base, 'same'), [1]);
  assert.deepEqual(await deletedIn(deletes, base, 'later'), []);
});

test('a delete file that lacks one of its columns is an error', async () => {
  for (const ids of [
    [PATH_ID, 2],
    [2, POSITION_ID],
  ]) {
    const { lake, deletes, commit } = await takenTable();
    const base = await commit(listedFile('a'), foreignDeletes(lake, [['a', 0]], ids));
    await assert.rejects(deletedIn(deletes, base, 'a'), {
      code: 'iceberg.file-unreadable',
      message: /foreign.* lacks the columns of a delete/,
    });
  }
});

test('a data file takes only its own delete files with it, and only ours are dangling', async () => {
  const { lake, table, deletes, store, commit } = await takenTable();
  const [live, dangling] = [await store('a', 1), await store('gone', 1)];
  const ownData = await table.files.write(
    'parquet',
    { epoch: 1, number: 99, tag: 'x' },
    Buffer.of(),
  );
  const base = await commit(
    ...[listedFile('a'), listedFile(ownData), live, dangling, foreignDeletes(lake, [['a', 2]])],
    listedFile('foreign', { content: Content.positionDeletes, referenced_data_file: 'gone' }),
  );
  const pathsOf = (files: Base['files']) => files.map(({ path }) => path);
  assert.deepEqual(pathsOf(deletes.filesOf(base, 'a')), [live.file.file_path]);
  assert.deepEqual(deletes.filesOf(base, ownData), []);
  assert.deepEqual(pathsOf(deletes.danglingIn(base)), [dangling.file.file_path]);
});

test('positions are forgotten when a later state of the table lacks their file', async () => {
  const { lake, deletes, store, commit } = await takenTable();
  const before = await commit(listedFile('a'));
  assert.deepEqual(await deletedIn(deletes, before, 'a'), []);
  const stored = await store('a', 1);
  // The commit that is being prepared still asks about the state before it.
  assert.deepEqual(await deletedIn(deletes, before, 'a'), []);
  const base = await commit(stored);
  assert.deepEqual([await deletedIn(deletes, base, 'a'), lake.readPaths.length], [[1], 0]);
  assert.deepEqual(await deletedIn(deletes, { ...before }, 'a'), []);
  assert.deepEqual([await deletedIn(deletes, base, 'a'), lake.readPaths.length], [[1], 1]);
});

test("any writer's delete file is unused once none of its data files is in the table", async () => {
  const { lake, deletes, store, commit } = await takenTable();
  const foreign = (...paths: string[]) =>
    foreignDeletes(
      lake,
      paths.map((path) => [path, 0]),
    );
  const naming = (path: string) =>
    listedFile(`of-${path}`, { content: Content.positionDeletes, referenced_data_file: path });
  const unused = [await store('gone', 1), naming('gone'), foreign('gone', 'lost')];
  const used = [await store('a', 1), naming('a'), foreign('a', 'gone')];
  const base = await commit(listedFile('a'), ...used, ...unused);
  assert.deepEqual(
    new Set((await deletes.unusedIn(base)).map(({ path }) => path)),
    new Set(unused.map(({ file }) => file.file_path)),
  );
});
