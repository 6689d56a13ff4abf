/** The events and effects of a follower's reconciliation. */
import type { ReportFields } from '@odradek/world';
import type { EpochEnd } from '../follower.ts';
import type { FetchTime, RefillCause } from './state.ts';

/** The leader's records that are only in remote storage. The rules pass it on as it came. */
export interface RemotePart {
  readonly endOffset: number;
}

export type Event<Remote = RemotePart> =
  /** A new leader or epoch. `continuesFill`: the leader is the same, and was not caught up with. */
  | { readonly type: 'follow'; readonly continuesFill: boolean }
  | { readonly type: 'ended'; readonly taskId: number; readonly result: Result<Remote> }
  | { readonly type: 'diskFailed'; readonly isShortage: boolean }
  | FetchEvent<Remote>;

/** A response to a fetch that cannot simply be appended. */
export type FetchEvent<Remote = RemotePart> =
  | { readonly type: 'diverged'; readonly end: EpochEnd }
  | { readonly type: 'outOfRange' }
  /** The records that this replica lacks are only in remote storage, and stay there. */
  | { readonly type: 'moved'; readonly remote: Remote }
  /**
   * After DeleteRecords the leader's log may start within a batch, which is sent whole. This log is
   * empty, or ends where the leader's starts.
   */
  | { readonly type: 'batchOverlaps'; readonly baseOffset: number; readonly leaderStart: number }
  | { readonly type: 'noRoom' }
  /** It has copied all committed records, and `mustSyncFirst`. */
  | { readonly type: 'caughtUp' }
  | CompactedRecords;

/** Records of a topic that is or may be compacted. They are appended unless an effect stops that. */
export interface CompactedRecords {
  readonly type: 'compactedRecords';
  readonly hasGaps: boolean;
  readonly highWatermark: number;
  /** The response before left nothing committed to copy. */
  readonly wasCaughtUp: boolean;
  /** Responses in a row that were not appended. */
  readonly refusals: number;
}

/** What the host does, in this order. A `run` comes last. */
export type Effect<Remote = RemotePart> =
  /** An `ended` event with this id must follow, or `diskFailed`. */
  | { readonly type: 'run'; readonly taskId: number; readonly task: Task<Remote> }
  | { readonly type: 'fetch'; readonly when: FetchTime }
  | { readonly type: 'stopFetching' }
  /** The records of the response are not appended, and are fetched again later. */
  | { readonly type: 'backOff' }
  | { readonly type: 'reportFull' }
  | { readonly type: 'deleteBefore'; readonly offset: number }
  | { readonly type: 'extendBasis'; readonly offset: number; readonly epoch: number }
  | { readonly type: 'loseBasis'; readonly offset: number }
  | { readonly type: 'clearBasis' }
  /** Names the rule that was applied, for the operator's log and the simulator. */
  | { readonly type: 'note'; readonly note: Note; readonly fields: ReportFields | undefined };

export type Task<Remote = RemotePart> =
  /** Waits for writes and truncations, and forgets an epoch that it led without records. */
  | { readonly type: 'settle' }
  | { readonly type: 'pause'; readonly ms: number }
  | { readonly type: 'sync'; readonly isCaughtUp: boolean }
  | { readonly type: 'compareLastBatch' }
  | { readonly type: 'askRange' }
  /** `isUrgent` is false if the question must not delay the fetches of other partitions. */
  | { readonly type: 'askStart'; readonly isUrgent: boolean }
  | { readonly type: 'askEpochEnd'; readonly epoch: number }
  | { readonly type: 'readLeader'; readonly offset: number }
  | Discard<Remote>;

/** Every way in which a follower loses records, apart from `deleteBefore`. */
export type Discard<Remote = RemotePart> =
  | { readonly type: 'truncate'; readonly offset: number }
  /** Truncates, and keeps the records in a folder of their own. */
  | { readonly type: 'setAside'; readonly offset: number; readonly highWatermark: number }
  /** Sets all records aside. */
  | { readonly type: 'refill'; readonly cause: RefillCause }
  /** Empties the log; the next record gets `offset`. */
  | { readonly type: 'restart'; readonly offset: number; readonly leaderStart: number }
  | { readonly type: 'startAfterRemote'; readonly remote: Remote };

export type Result<Remote = RemotePart> =
  /** Of the tasks that change or sync the log. */
  | { readonly type: 'done' }
  | { readonly type: 'paused' }
  /** Of any question. */
  | { readonly type: 'unanswered' }
  | { readonly type: 'range'; readonly startOffset: number; readonly endOffset: number }
  /** Of `askStart` and `askEpochEnd` (−1 for an epoch not reached), and where `readLeader` ended. */
  | { readonly type: 'offset'; readonly offset: number }
  | { readonly type: 'damaged'; readonly error: string }
  | Comparison<Remote>;

/** Of the last batch with the leader's at that offset. */
export type Comparison<Remote = RemotePart> =
  | { readonly type: 'same' }
  | { readonly type: 'different' }
  /** Compaction has removed the batch on one side, or some of its records. */
  | { readonly type: 'compacted' }
  | Extract<FetchEvent<Remote>, { type: 'diverged' | 'outOfRange' | 'moved' }>;

export const NOTES = [
  'stale result ignored',
  'log is ahead of the metadata',
  'log is compared after a recovery',
  'log has no epochs',
  'last batch is the same',
  'last batch differs',
  'last batch diverges by its epoch',
  'last batch is in an epoch that the leader lacks',
  'last batch is before the start of the leader',
  'last batch is in remote storage',
  'last batch is compacted, and the replica electable',
  'last batch is compacted',
  'comparison is repeated',
  'truncated',
  'truncated to the start of a batch',
  'truncated below what its gaps rely on',
  'committed records set aside',
  'unconfirmed records set aside',
  'outside of the range of the leader',
  'new replica starts with the leader',
  'within the range of the leader after all',
  'range of the leader is unknown',
  'starts after remote records',
  'starts within a batch',
  'deleted offsets are copied again',
  'leader has what the gaps rely on',
  'leader lacks what the gaps rely on',
  'gaps wait for the metadata',
  'gaps are among uncommitted records',
  'may have missed deletions',
  'fill is slow',
  'refill waits',
  'refill has waited long',
  'leader is checked',
  'leader is damaged',
  'leader stays damaged',
  'leader stays unreadable',
  'electable again before the refill',
  'refilled',
  'syncs before it fetches',
  'syncs after catching up',
  'waits for room',
  'deletes with the leader while it waits for room',
  'has room again',
  'tries again after a shortage',
] as const;

export type Note = (typeof NOTES)[number];
