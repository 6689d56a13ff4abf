import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Content, Status } from '../format/manifests.ts';
import { currentSnapshot } from '../format/metadata.ts';
import { emptyTable, listedFile, MemoryLake } from '../testing/memory-lake.ts';
import { PROGRESS } from './progress.ts';
import type { NewFile } from './snapshot-writer.ts';

async function takenTable() {
  const specs = [...emptyTable['partition-specs'], { 'spec-id': 1, fields: [] }];
  const lake = new MemoryLake({ 'partition-specs': specs });
  const table = await lake.take();
  return {
    table,
    async commit(added: NewFile[], removedPaths: string[] = []) {
      await table.commit(({ files }) => {
        const removed = files.filter(({ path }) => removedPaths.includes(path));
        return { operation: 'overwrite', added, removed };
      });
      return currentSnapshot(lake.metadata)!;
    },
    /** The writer then sees these fields in the first manifest of the current list. */
    async changeList(fields: object): Promise<void> {
      const { metadata, manifests } = await table.refresh();
      const changed = manifests.with(0, { ...manifests[0]!, ...fields });
      table.contents.rememberList(currentSnapshot(metadata)!['manifest-list'], changed);
    },
    /** The entries of each manifest, as another reader finds them. */
    async entries() {
      const reader = lake.open();
      const { manifests } = await reader.refresh();
      return Promise.all(manifests.map((each) => reader.contents.entriesOf(each)));
    },
    async paths(): Promise<string[]> {
      const { files } = await lake.open().refresh();
      const byManifest = Map.groupBy(files, ({ manifestPath }) => manifestPath);
      return Array.from(byManifest.values(), (own) =>
        own
          .map(({ path }) => path)
          .sort()
          .join(' '),
      ).sort();
    },
  };
}

const positions = { content: Content.positionDeletes, record_count: 3, file_size_in_bytes: 20 };
const equalities = { content: Content.equalityDeletes, record_count: 1, file_size_in_bytes: 5 };

test('a manifest has one spec, and either data files or delete files', async () => {
  const { commit, paths } = await takenTable();
  await commit([
    ...[listedFile('a'), listedFile('p', positions), listedFile('other', {}, 1)],
    ...[listedFile('b'), listedFile('e', equalities)],
  ]);
  assert.deepEqual(await paths(), ['a b', 'e p', 'other']);
});

test('a removed file is noted as deleted in one snapshot, and the others keep their numbers', async () => {
  const { commit, entries } = await takenTable();
  const facts = async () =>
    (await entries()).map((own) =>
      own.map((each) => [
        each.data_file.file_path,
        ...[each.status, each.snapshot_id, each.sequence_number, each.file_sequence_number],
      ]),
    );
  const { 'snapshot-id': first } = await commit([listedFile('a'), listedFile('b')]);
  const { 'snapshot-id': second } = await commit([listedFile('c')], ['a']);
  assert.deepEqual(await facts(), [
    [
      ['a', Status.deleted, second, 2, 2],
      ['b', Status.existing, first, 2, 2],
      ['c', Status.added, second, 3, 3],
    ],
  ]);
  const { 'snapshot-id': third } = await commit([], ['b', 'c']);
  assert.deepEqual(await facts(), [
    [
      ['b', Status.deleted, third, 2, 2],
      ['c', Status.deleted, third, 3, 3],
    ],
  ]);
  await commit([]);
  assert.deepEqual(await facts(), []);
});

test('a manifest that loses no file is not written again', async () => {
  const { commit, paths } = await takenTable();
  await commit([listedFile('a'), listedFile('b')]);
  await commit([listedFile('c')]);
  await commit([], ['a']);
  assert.deepEqual(await paths(), ['b', 'c']);
});

test('four small manifests of one spec and kind are joined by the next commit', async () => {
  const { commit, paths } = await takenTable();
  await commit([listedFile('p', positions), listedFile('other', {}, 1)]);
  for (const path of ['a', 'b', 'c', 'd']) await commit([listedFile(path)]);
  assert.deepEqual(await paths(), ['a', 'b', 'c', 'd', 'other', 'p']);
  await commit([listedFile('e'), listedFile('q', positions), listedFile('second', {}, 1)]);
  assert.deepEqual(await paths(), ['a b c d e', 'other', 'p', 'q', 'second']);
});

test('a manifest is not small with 200 live files', async () => {
  for (const [existingCount, expected] of [
    [99, ['a b c d']],
    [100, ['a', 'b', 'c', 'd']],
  ] as const) {
    const { commit, paths, changeList } = await takenTable();
    for (const path of ['a', 'b', 'c', 'd']) await commit([listedFile(path)]);
    await changeList({ added_files_count: 100, existing_files_count: existingCount });
    await commit([]);
    assert.deepEqual(await paths(), expected);
  }
});

test('a manifest is written again if a list of format 1 lacks one of its counts', async () => {
  const { commit, paths, changeList } = await takenTable();
  await commit([listedFile('a'), listedFile('b')]);
  for (const status of ['added', 'existing', 'deleted']) {
    await changeList({ [`${status}_files_count`]: null });
    await commit([]);
    await changeList({ [`${status}_rows_count`]: undefined });
    await commit([]);
  }
  assert.deepEqual(await paths(), ['a b']);
});

test('the summary has what was added and removed, and all totals', async () => {
  const { commit } = await takenTable();
  const summaryAfter = async (added: NewFile[], removed: string[] = []) => {
    const { summary } = await commit(added, removed);
    const { [PROGRESS]: _progress, operation: _operation, ...counts } = summary ?? {};
    return counts;
  };
  assert.deepEqual(await summaryAfter([listedFile('a'), listedFile('b')]), {
    ...{ 'added-data-files': '2', 'added-records': '20', 'added-files-size': '200' },
    ...{ 'total-data-files': '2', 'total-records': '20', 'total-files-size': '200' },
    ...{ 'total-delete-files': '0', 'total-position-deletes': '0', 'total-equality-deletes': '0' },
  });
  assert.deepEqual(await summaryAfter([listedFile('p', positions), listedFile('e', equalities)]), {
    ...{ 'added-delete-files': '2', 'added-position-deletes': '3', 'added-equality-deletes': '1' },
    ...{ 'added-files-size': '25' },
    ...{ 'total-data-files': '2', 'total-records': '20', 'total-files-size': '225' },
    ...{ 'total-delete-files': '2', 'total-position-deletes': '3', 'total-equality-deletes': '1' },
  });
  assert.deepEqual(await summaryAfter([], ['a', 'p']), {
    ...{ 'deleted-data-files': '1', 'deleted-records': '10', 'removed-files-size': '120' },
    ...{ 'removed-delete-files': '1', 'removed-position-deletes': '3' },
    ...{ 'total-data-files': '1', 'total-records': '10', 'total-files-size': '105' },
    ...{ 'total-delete-files': '1', 'total-position-deletes': '0', 'total-equality-deletes': '1' },
  });
});

test('an added entry states its snapshot and the sequence number of its file itself', async () => {
  const { table, commit } = await takenTable();
  const { 'snapshot-id': id } = await commit([{ ...listedFile('a'), sequence: 1 }]);
  const { manifests } = await table.refresh();
  const withoutNumbers = { ...manifests[0]!, added_snapshot_id: 0, sequence_number: 0 };
  const [entry] = await table.contents.entriesOf(withoutNumbers);
  assert.deepEqual(
    [entry?.snapshot_id, entry?.sequence_number, entry?.file_sequence_number],
    [id, 1, 2],
  );
});

test('the entry of a removed file stays until a commit is to forget it', async () => {
  const { table, commit, entries } = await takenTable();
  const listed = async () =>
    (await entries()).map((own) => own.map((each) => each.data_file.file_path).join(' ')).sort();
  await commit([listedFile('a'), listedFile('b')]);
  await commit([], ['a']);
  await commit([listedFile('c')]);
  assert.deepEqual(await listed(), ['a b', 'c']);
  await table.commit(() => ({ operation: 'replace', forgetsRemoved: true }));
  assert.deepEqual(await listed(), ['b', 'c']);
});
