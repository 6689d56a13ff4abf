/** The leader epoch of a log's last record. A leader's own epoch may not have any records yet. */
import type { EpochStart, Log } from '@odradek/log';

export function lastRecordEpoch({ remote, endOffset }: Log): EpochStart | undefined {
  return remote.epochs.starts.findLast(({ startOffset }) => startOffset < endOffset);
}

/** Whether the log is newer than the metadata, which was then restored from an older copy. */
export function isAheadOf(log: Log, leaderEpoch: number): boolean {
  return (lastRecordEpoch(log)?.epoch ?? -1) > leaderEpoch;
}
