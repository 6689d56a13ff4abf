/** Finds what earlier backups have stored, finished or not, so that only the rest is copied. */

import { warn } from '../../context/context.ts';
import { OperationError } from '../../context/errors.ts';
import { type Job, unlessDamaged } from '../job.ts';
import { copyKey, type Manifest, type PartitionCopy } from '../manifest.ts';

/** The newest backup that can be read. Throws if it is of another cluster. */
export async function previousBackup(job: Job, clusterId: string): Promise<Manifest | undefined> {
  const { archive } = job;
  for (const id of (await archive.ids('backups')).toReversed()) {
    const manifest = await unlessDamaged(job, archive.manifest(id));
    if (manifest === undefined) continue;
    if (manifest.clusterId === clusterId) return manifest;
    // A scheduled backup of a new, empty cluster must not displace what it is to be restored from.
    throw new OperationError(
      'backup.other-cluster',
      `${archive.url} has the backups of cluster ${manifest.clusterId}, and this is cluster ${clusterId}`,
      'Give each cluster its own directory or prefix, also a restored one.',
    );
  }
  return undefined;
}

/** By `copyKey`. */
export async function earlierCopies(
  job: Job,
  previous: Manifest | undefined,
): Promise<ReadonlyMap<string, PartitionCopy>> {
  const { archive } = job;
  const copies = new Map<string, PartitionCopy>();
  for (const { id, partitions } of previous?.topics ?? [])
    for (const [index, copy] of partitions.entries()) copies.set(copyKey(id, index), copy);
  for (const id of await archive.ids('unfinished')) {
    if (id <= (previous?.id ?? '')) continue;
    const checkpoint = await unlessDamaged(job, archive.checkpoint(id));
    for (const [key, copy] of Object.entries(checkpoint?.copies ?? {})) copies.set(key, copy);
  }
  const sizes = await archive.chunkSizes();
  for (const [key, { chunks }] of copies) {
    const lost = chunks.find((chunk) => sizes.get(chunk.key) !== chunk.size);
    if (lost === undefined) continue;
    warn(
      job,
      'backup.damaged',
      `${lost.key} of an earlier backup is missing or cut off. Its partition is copied again`,
    );
    copies.delete(key);
  }
  return copies;
}
