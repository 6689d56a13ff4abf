import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../format/metadata.ts';
import { emptyTable, listedFile, MemoryLake } from '../testing/memory-lake.ts';
import { leftoversOf, noteOf, pathsInNote } from './leftovers.ts';

const pathOf = (name: string) => `/lake/t/data/${name}`;

/** Five snapshots. With another UUID, the names of their files are those of another writer. */
async function history(uuid = 'other-writer') {
  const lake = new MemoryLake({ 'table-uuid': uuid });
  const table = await lake.take();
  for (const [added, removed] of [['ab'], ['c'], ['d', 'a'], ['', 'bc']] as const)
    await table.commit(({ files }) => ({
      operation: 'overwrite',
      added: Array.from(added, (name) => listedFile(pathOf(name))),
      removed: files.filter(({ path }) => removed?.includes(path.slice(-1))),
    }));
  lake.metadata = { ...lake.metadata, 'table-uuid': emptyTable['table-uuid'] };
  lake.readPaths.length = 0;
  const snapshots = lake.metadata.snapshots!;
  return {
    ...{ lake, snapshots },
    leftovers: async (expiredCount: number) =>
      (await leftoversOf(lake.open(), lake.metadata, snapshots.slice(0, expiredCount))).sort(),
    async pathsIn(some: readonly Snapshot[]): Promise<Set<string>> {
      const paths = new Set(some.map((each) => each['manifest-list']));
      for (const snapshot of some) {
        const manifests = await table.contents.manifestsOf(snapshot);
        for (const each of manifests) paths.add(each.manifest_path);
        for (const each of await table.contents.filesOf(manifests)) paths.add(each.path);
      }
      return paths;
    },
  };
}

test("the leftovers are another writer's files that only expired snapshots have", async () => {
  const { snapshots, leftovers, pathsIn } = await history();
  for (const count of snapshots.keys()) {
    const expired = await pathsIn(snapshots.slice(0, count));
    const kept = await pathsIn(snapshots.slice(count));
    assert.deepEqual(await leftovers(count), [...expired.difference(kept)].sort());
  }
});

test('our own lists and manifests are no leftovers, since a listing finds them', async () => {
  const { leftovers } = await history(emptyTable['table-uuid']);
  assert.deepEqual(await leftovers(4), ['a', 'b', 'c'].map(pathOf));
});

test('nothing is read if nothing expires, and no kept manifest if nothing is left over', async () => {
  const { lake, snapshots, leftovers } = await history(emptyTable['table-uuid']);
  assert.deepEqual([await leftovers(0), lake.readPaths], [[], []]);
  assert.deepEqual(await leftovers(1), []);
  const lists = snapshots.slice(0, 2).map((each) => each['manifest-list']);
  assert.deepEqual(lake.readPaths.toSorted(), lists.sort());
});

test('the statistics files of an expired snapshot are leftovers', async () => {
  const { lake, snapshots, leftovers } = await history(emptyTable['table-uuid']);
  const of = (kind: string) =>
    snapshots.map((each, index) => ({
      'snapshot-id': each['snapshot-id'],
      'statistics-path': pathOf(`${kind}-${index}`),
    }));
  lake.metadata = { ...lake.metadata, statistics: of('all'), 'partition-statistics': of('parts') };
  assert.deepEqual(await leftovers(1), ['all-0', 'parts-0'].map(pathOf));
});

test('a list or manifest that is already deleted is passed over, but a damaged one is an error', async () => {
  const { lake, snapshots, leftovers, pathsIn } = await history();
  const [first, second] = snapshots.map((each) => each['manifest-list']);
  const manifest = [...(await pathsIn([snapshots[1]!]))][1]!;
  const all = await leftovers(4);
  for (const path of [first!, manifest]) lake.objects.delete(path);
  lake.readPaths.length = 0;
  // No other manifest has this file.
  assert.deepEqual(await leftovers(4), all.toSpliced(all.indexOf(pathOf('a')), 1));
  assert.equal(lake.readPaths.filter((path) => path === manifest).length, 1);
  lake.objects.set(second!, Buffer.from('damaged'));
  await assert.rejects(leftovers(4), /Avro/);
});

test('a note is a JSON array of paths, of which only those within the table count', async () => {
  const { files } = new MemoryLake().open();
  const paths = [pathOf('a'), '/elsewhere/b', pathOf('../../c')];
  const note = await files.write('note', { epoch: 1, number: 2, tag: 'x' }, noteOf(paths));
  assert.deepEqual(JSON.parse(String(await files.read(note))), paths);
  assert.deepEqual(await pathsInNote(files, note), [pathOf('a')]);
  await files.delete(note);
  assert.deepEqual(await pathsInNote(files, note), []);
});
