/** Deletes the files that we wrote and no snapshot has: those of expired snapshots, and of commits that failed. */
import { mayRemoveFiles } from '../table/expiry.ts';
import { baseName, type OwnName } from '../table/files.ts';
import type { Table } from '../table/table.ts';

const DELETES_AT_ONCE = 8;

/**
 * No file before `limit` waits for a commit, and no earlier writer can commit any more. So such a file that
 * the table lacks now will never be part of it, whatever the clocks say.
 */
export async function* sweep(table: Table, limit: Omit<OwnName, 'tag'>): AsyncGenerator<void> {
  const { files, contents } = table;
  const listed = await files.listOwn();
  const { metadata } = await table.refresh();
  const { snapshots = [] } = metadata;
  contents.retain(snapshots);
  if (!mayRemoveFiles(metadata)) return;
  // By name, since writers spell the location of a table in several ways.
  const used = new Set<string>();
  for (const snapshot of snapshots) {
    used.add(baseName(snapshot['manifest-list']));
    const manifests = await contents.manifestsOf(snapshot);
    const unseen = manifests.filter((each) => !used.has(baseName(each.manifest_path)));
    for (const each of unseen) used.add(baseName(each.manifest_path));
    for (const { path } of await contents.filesOf(unseen)) used.add(baseName(path));
    yield;
  }
  const orphans = listed.filter((path) => {
    const name = files.ownNameOf(path);
    if (name === undefined || used.has(baseName(path))) return false;
    return name.epoch < limit.epoch || (name.epoch === limit.epoch && name.number < limit.number);
  });
  while (orphans.length > 0) {
    await Promise.all(orphans.splice(0, DELETES_AT_ONCE).map((path) => files.delete(path)));
    yield;
  }
}
