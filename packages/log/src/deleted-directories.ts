/** Removes the directories of logs without holding the event loop. A start removes what is left of them. */
import { DiskError, type World } from '@odradek/world';
import { suffixedDirectoryName } from './directory-names.ts';

const IDS = 2 ** 31;

/** For a directory whose name ends in `-delete`. One that cannot be removed only takes space. */
export function removeDeleted({ disk, report }: World, path: string): void {
  void disk.removeDirectoryInBackground(path).catch((error: unknown) => {
    if (!(error instanceof DiskError)) throw error;
    const fields = { directory: path, reason: error.message };
    report.warn('a deleted partition still takes space', fields);
  });
}

/**
 * For a `-future` or `-stray` directory. It is renamed first, so that nothing finds a log of which some
 * segments are gone, or takes its partition for a deleted one. Throws a `DiskError`.
 */
export function discard(world: World, path: string): void {
  const id = world.random.integer(IDS).toString(16).padStart(32, '0');
  const name = suffixedDirectoryName('__discarded', 0, 'delete', id);
  const deleted = `${path.slice(0, path.lastIndexOf('/'))}/${name}`;
  world.disk.rename(path, deleted);
  removeDeleted(world, deleted);
}
