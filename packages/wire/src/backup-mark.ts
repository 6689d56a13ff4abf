/**
 * How `odradek backup` tells the cluster of a finished backup: by a commit of one group, which needs no
 * permission beyond those for reading. Its offset is −1, so it is no position and has no lag.
 */

export const BACKUP_GROUP = 'odradek-last-backup';
/** Has an offset in each topic that is being restored, with the options of the restore as its metadata. */
export const RESTORE_GROUP = 'odradek-unfinished-restore';
/** It exists wherever a group does, and is never deleted. */
export const backupMarkPlace = { topic: '__consumer_offsets', partition: 0 } as const;

export interface BackupMark {
  /** The backup has all that was committed before this time. */
  readonly timeMs: number;
  /** The next one is overdue after this. */
  readonly ageMsMax: number;
}

/** The metadata of the commit. */
export function encodeBackupMark({ timeMs, ageMsMax }: BackupMark): string {
  return `time.ms=${timeMs} max.age.ms=${ageMsMax}`;
}

export function decodeBackupMark(metadata: string): BackupMark | undefined {
  const found = /^time\.ms=(\d+) max\.age\.ms=(\d+)/.exec(metadata);
  return found === null ? undefined : { timeMs: Number(found[1]), ageMsMax: Number(found[2]) };
}
