/**
 * What a follower does when its log diverges from the leader's: how far it truncates, and where it
 * fetches again. And what the leader's errors mean to it.
 *
 * Pure: offsets and epochs in, a decision out. `reconciliation/` decides when these rules apply.
 * Spec: KIP-101 and KIP-279 (divergence), KIP-320 (epochs in fetches), KIP-595 (diverging epochs in
 * answers).
 */
import { errorCode } from '@odradek/wire/errors';

export interface EpochEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The follower's log. */
interface FollowerLog {
  readonly endOffset: number;
  readonly highWatermark: number;
  /** The end offset of an epoch in this log; −1 for both when no epoch up to it is known. */
  readonly endOf: (epoch: number) => EpochEnd;
}

/**
 * Where to truncate the log, after the leader has answered with `diverging`: the last epoch that it
 * knows up to the one it was asked for, and the end of that. If the follower has no records of that
 * epoch, the logs diverge even earlier, and the next fetch tells where.
 */
export function truncationFor(diverging: EpochEnd, log: FollowerLog): number {
  // The leader does not know epochs that old: only committed records are safe to keep.
  if (diverging.endOffset < 0) return Math.min(log.highWatermark, log.endOffset);
  if (diverging.epoch < 0) return Math.min(diverging.endOffset, log.endOffset);
  const own = log.endOf(diverging.epoch);
  if (own.endOffset < 0) return Math.min(diverging.endOffset, log.endOffset);
  if (own.epoch !== diverging.epoch) return Math.min(own.endOffset, log.endOffset);
  return Math.min(own.endOffset, diverging.endOffset, log.endOffset);
}

/** What to do when the leader does not have the offset that was asked for. */
type Realignment =
  /** Truncate the log to an offset. */
  | { readonly type: 'truncate'; readonly offset: number }
  /** Delete everything, and start the log at an offset. */
  | { readonly type: 'restart'; readonly offset: number }
  /** The offset is in the leader's log after all: fetch again. */
  | { readonly type: 'goOn' };

/** The leader does not have the offset; its log lies between these two. */
export function realignment(
  leader: { readonly startOffset: number; readonly endOffset: number },
  endOffset: number,
): Realignment {
  // After an unclean leader election: what the leader does not have does not count as committed.
  if (leader.endOffset < endOffset) return { type: 'truncate', offset: leader.endOffset };
  // The follower was offline so long that the leader has deleted what it needs next.
  if (leader.startOffset > endOffset) return { type: 'restart', offset: leader.startOffset };
  return { type: 'goOn' };
}

/** What an error of a partition in the leader's answer means. */
type FetchVerdict =
  /** Ask again after a while. */
  | 'retry'
  /** Ask where the leader's log lies, and realign. */
  | 'realign'
  /** The leader epoch has changed: wait for the metadata. */
  | 'fenced';

export function fetchVerdict(
  code: number,
  epochs: { readonly asked: number; readonly current: number },
): FetchVerdict {
  if (code === errorCode.OFFSET_OUT_OF_RANGE) return 'realign';
  const isFenced = code === errorCode.FENCED_LEADER_EPOCH && epochs.asked === epochs.current;
  return isFenced ? 'fenced' : 'retry';
}
