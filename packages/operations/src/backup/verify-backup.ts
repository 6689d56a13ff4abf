/** Reads all that a restore would write, without a cluster. */
import {
  batchBaseOffset,
  batchRecordCount,
  checkRecords,
  RecordsFault,
} from '@odradek/wire/records';
import { endOffsetOf } from '@odradek/wire/stored-batches';
import { Limiter } from '@odradek/world';
import type { Context } from '../context/context.ts';
import { isOperationError } from '../context/errors.ts';
import { Progress } from '../context/progress.ts';
import { type Archive, damagedBackup } from './archive.ts';
import { TASKS_MAX } from './job.ts';
import type { Manifest, PartitionCopy } from './manifest.ts';
import { restoredLog } from './restoring/restored-log.ts';

export interface BackupVerification {
  readonly backup: Manifest;
  readonly partitionCount: number;
  /** In the intact partitions. */
  readonly recordCount: number;
  /** The partitions that cannot be restored, such as `orders-0`. */
  readonly damaged: readonly { readonly partition: string; readonly reason: string }[];
}

/** The newest backup by default. Rejects if its manifest is damaged. */
export async function verifyBackup(
  context: Context,
  archive: Archive,
  id?: string,
): Promise<BackupVerification> {
  const [chosen] = await archive.choose(id);
  const backup = await archive.manifest(chosen);
  const copies = backup.topics.flatMap(({ name, partitions }) =>
    partitions.map((copy, index) => ({ partition: `${name}-${index}`, copy })),
  );
  const progress = new Progress(context, copies.length, 'checked');
  const damaged: { partition: string; reason: string }[] = [];
  let recordCount = 0;
  await new Limiter(() => TASKS_MAX).runEach(copies, async ({ partition, copy }) => {
    try {
      const count = await countRecords(archive, copy, progress);
      recordCount += count;
      progress.partitions++;
    } catch (error) {
      if (!isOperationError(error, 'backup.damaged')) throw error;
      damaged.push({ partition, reason: error.message });
    }
  });
  return { backup, partitionCount: copies.length, recordCount, damaged };
}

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
        throw damagedBackup(`the batch at offset ${next} is invalid`);
      next = endOffsetOf(batch);
      count += batchRecordCount(batch, 0);
      progress.read(batch.length);
    }
  }
  return count;
}
