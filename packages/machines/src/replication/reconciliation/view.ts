/** What the rules read of a replica, its log and the metadata. Reading may fail with the disk. */
import type { EpochEnd } from '../follower.ts';

export interface ReplicaView {
  readonly nowMs: number;
  readonly leaderEpoch: number;
  /** Of the whole log, with its remote records. */
  readonly logStartOffset: number;
  readonly localStartOffset: number;
  readonly endOffset: number;
  readonly highWatermark: number;
  /** The local log has no bytes. */
  readonly isEmpty: boolean;
  readonly hasRemotePart: boolean;
  /** −1 if the local log has none. */
  readonly latestEpoch: number;
  readonly lastRecordEpoch: { readonly epoch: number; readonly startOffset: number } | undefined;
  endOf(epoch: number): EpochEnd;
  /** Where the batch with this offset begins; the offset itself if there is none. */
  batchStartOf(offset: number): number;

  readonly isCompacted: boolean;
  readonly deleteRetentionMs: number;
  /** The gaps of a compacted log rely on the records below this point (`compaction-basis`). */
  readonly basis: { readonly offset: number; readonly epoch: number };
  /** The same, but also for a log that was compacted without that file. */
  readonly basisOffset: number;
  /** It was last in sync `deleteRetentionMs` ago or earlier. */
  readonly isOverdue: boolean;

  /** The metadata has the registration of this process. */
  readonly isMetadataCurrent: boolean;
  /**
   * Whether the controller would elect the replica without looking at its log. A replica that lacks
   * committed records does not stay so.
   */
  readonly electable: 'yes' | 'no' | 'unknown';
  /** A reassignment deletes the other copies as soon as this one is in sync. */
  readonly mustSyncFirst: boolean;
  readonly hasRoom: boolean;
  /** There is enough room to go on without stopping again at once. */
  readonly hasRoomAgain: boolean;
}

/** Whether the gaps of a compacted log rely on records that the log itself does not have. */
export function endsBeforeBasis(
  log: Pick<ReplicaView, 'isCompacted' | 'endOffset' | 'localStartOffset' | 'basis'>,
): boolean {
  const { endOffset } = log;
  // Nothing but a gap may be left of it.
  return log.isCompacted && endOffset > log.localStartOffset && log.basis.offset > endOffset;
}

export function hasNoRecords(log: ReplicaView): boolean {
  return log.isEmpty || log.localStartOffset === log.endOffset;
}
