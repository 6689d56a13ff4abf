/** Tells the cluster of a finished backup, for its metrics and the doctor. */
import { ClientError } from '@odradek/client/any-world';
import {
  BACKUP_GROUP,
  type BackupMark,
  backupMarkPlace,
  encodeBackupMark,
} from '@odradek/wire/backup-mark';
import { warn } from '../../context/context.ts';
import type { Job } from '../job.ts';

const MARK_MS_MAX = 30_000;

/** The backup is good without its mark, so a failure is a warning. */
export async function markBackup(job: Job, mark: BackupMark): Promise<void> {
  const { admin, ask } = job;
  const commit = { ...backupMarkPlace, offset: -1, metadata: encodeBackupMark(mark) };
  const timeoutMs = Math.min(ask.timeoutMs, MARK_MS_MAX);
  try {
    await admin.alterGroupOffsets(BACKUP_GROUP, [commit], { ...ask, timeoutMs });
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    warn(
      job,
      'backup.mark-failed',
      `the backup is complete, but the cluster's metrics will not show it: ${error.message}. That needs Read on the group ${BACKUP_GROUP} and the topic ${commit.topic}`,
    );
  }
}
