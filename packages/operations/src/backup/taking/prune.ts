/** Deletes old backups, and the objects that no remaining one uses. */
import { some } from '@odradek/world/text';
import { warn } from '../../context/context.ts';
import { type Job, unlessDamaged } from '../job.ts';
import { chunksOf } from '../manifest.ts';

/** A running backup writes a checkpoint twice a minute. The rest allows for clocks that differ. */
const ABANDONED_MS = 15 * 60_000;

/** Keeps the newest `keep` backups, and returns the ids of the deleted ones. `ownId` stays, also if a later one has overtaken it. */
export async function pruneBackups(
  job: Job,
  keep: number,
  ownId: string,
): Promise<readonly string[]> {
  const { archive } = job;
  const ids = await archive.ids('backups');
  if (ids.at(-1) !== ownId)
    warn(
      job,
      'backup.objects-kept',
      `the backup ${ids.at(-1)} ran at the same time, and may keep older objects in use`,
    );
  const expired = (await olderThanKept(job, ids, keep)).filter((id) => id !== ownId);
  await warnOfLastCopies(job, expired);
  for (const id of expired) await archive.delete('backups', id);
  // In this order: a backup has a checkpoint before its first chunk, and until it has a manifest.
  const unused = new Set((await archive.chunkSizes()).keys());
  for (const id of await archive.ids('unfinished')) {
    const checkpoint = await unlessDamaged(job, archive.checkpoint(id));
    if (job.world.clock.nowMs() - (checkpoint?.timeMs ?? 0) < ABANDONED_MS) {
      warn(
        job,
        'backup.objects-kept',
        `the backup ${id} may still be running, so unused objects are deleted next time`,
      );
      return expired;
    }
    await archive.delete('unfinished', id);
  }
  for (const id of await archive.ids('backups')) {
    const manifest = await unlessDamaged(job, archive.manifest(id));
    if (manifest === undefined) {
      warn(job, 'backup.objects-kept', `unused objects are kept as long as the backup ${id} is`);
      return expired;
    }
    for (const { key } of chunksOf(manifest.topics)) unused.delete(key);
  }
  await job.limiter.runEach(unused, (key) => archive.deleteChunk(key));
  return expired;
}

/** A backup whose manifest cannot be read does not count as one that is kept. */
async function olderThanKept(
  job: Job,
  ids: readonly string[],
  keep: number,
): Promise<readonly string[]> {
  if (ids.length <= keep) return [];
  let keptCount = 0;
  for (const [index, id] of [...ids.entries()].reverse()) {
    if ((await unlessDamaged(job, job.archive.manifest(id))) !== undefined) keptCount++;
    if (keptCount === keep) return ids.slice(0, index);
  }
  return [];
}

async function warnOfLastCopies(job: Job, expired: readonly string[]): Promise<void> {
  const names = new Map<string, string>();
  for (const id of await job.archive.ids('backups')) {
    const isExpired = expired.includes(id);
    if (!isExpired && names.size === 0) return;
    for (const topic of (await unlessDamaged(job, job.archive.manifest(id)))?.topics ?? []) {
      if (isExpired) names.set(topic.id, topic.name);
      else names.delete(topic.id);
    }
  }
  if (names.size > 0)
    warn(
      job,
      'backup.last-copy-deleted',
      `--keep deletes the last backup of these deleted or excluded topics, not counting new ones of the same name: ${some([...names.values()])}`,
    );
}
