/** Reads all that a restore would write. The exit status is 1 if anything is missing or damaged. */
import {
  batchBaseOffset,
  batchRecordCount,
  checkRecords,
  RecordsFault,
} from '@odradek/wire/records';
import { type Archive, DamagedBackup, withArchive } from '../../backup/archive.ts';
import { endOffsetOf } from '../../backup/batches.ts';
import { inLanes, warn } from '../../backup/job.ts';
import type { PartitionCopy } from '../../backup/manifest.ts';
import { restoredLog } from '../../backup/restoring/restored-log.ts';
import { command } from '../../command-line/command.ts';
import { Progress } from '../../verify/progress.ts';
import { contentsText, urlOf } from './options.ts';

export const backupVerify = command({
  name: 'backup verify',
  positionals: 'URL',
  options: { id: { type: 'string', value: 'ID', description: 'the backup (default: the newest)' } },
  examples: ['odradek backup verify /mnt/backups'],
  run: ({ options, positionals, context }) =>
    withArchive(urlOf('backup verify', positionals), context, async (archive) => {
      const [id] = await archive.choose(options.id);
      const manifest = await archive.manifest(id);
      const copies = manifest.topics.flatMap(({ name, partitions }) =>
        partitions.map((copy, index) => ({ name: `${name}-${index}`, copy })),
      );
      const progress = new Progress(context, copies.length);
      let recordCount = 0;
      await inLanes(copies, async ({ name, copy }) => {
        try {
          const count = await countRecords(archive, copy, progress);
          recordCount += count;
          progress.partitions++;
        } catch (error) {
          if (!(error instanceof DamagedBackup)) throw error;
          context.print(`${name}: ${error.message}`);
        }
      });
      const damaged = copies.length - progress.partitions;
      if (damaged > 0)
        throw new DamagedBackup(
          `backup ${id}: ${damaged} of ${copies.length} partitions cannot be restored`,
        );
      for (const omission of manifest.omissions) warn({ context }, `the backup lacks ${omission}`);
      context.print(`backup ${id} is intact: ${contentsText(manifest)}, ${recordCount} records`);
    }),
});

async function countRecords(
  archive: Archive,
  copy: PartitionCopy,
  progress: Progress,
): Promise<number> {
  let count = 0;
  let next = 0;
  for await (const batches of restoredLog(archive, { copy, untilMs: Infinity }, 0)) {
    for (const batch of batches) {
      const fault = checkRecords(batch, 0, batch.length);
      const isReadable = fault === RecordsFault.none || fault === RecordsFault.offsetOrder;
      if (!isReadable || batchBaseOffset(batch, 0) !== next)
        throw new DamagedBackup(`the batch at offset ${next} is invalid`);
      next = endOffsetOf(batch);
      count += batchRecordCount(batch, 0);
      progress.read(batch.length);
    }
  }
  return count;
}
