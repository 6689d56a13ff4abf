/**
 * What a replica knows about the agreement of its log with its leader's. It lasts as long as the
 * replica is open, across leaders. `step.ts` has the rules.
 */
import { assert } from '@odradek/world/assert';

/** Why the whole log of a compacted topic is set aside, and fetched again. */
export type RefillCause =
  /** It may have missed tombstones or markers, so the records that they cancelled would count again. */
  | 'overdue'
  /** Compaction has dropped older values for newer records, which the leader lacks. */
  | 'basisLost'
  /** Compaction has changed the last batch, which had to be compared. */
  | 'incomparable';

export type FetchTime = 'now' | 'afterBackoff';

/** In every phase but `idle`, `fetching` and `failed`, exactly one task is under way. */
export type Phase =
  /** The replica leads, has no leader, or is closed. */
  | { readonly type: 'idle' }
  /** Writes and truncations of its former role are not finished. */
  | { readonly type: 'settling' }
  /** Epochs are removed from the end of the log until its last batch is the leader's. */
  | { readonly type: 'comparing' }
  /** Does the leader have the records that the gaps of this compacted log rely on? */
  | { readonly type: 'checkingGaps'; readonly refusals: number }
  /** Does the leader have offsets that this empty log has deleted? */
  | { readonly type: 'checkingStart' }
  /** The log must be durable before a fetch may bring the replica into sync. */
  | { readonly type: 'syncing'; readonly fetch: FetchTime }
  | { readonly type: 'fetching' }
  /** The leader lacks the fetch offset, and is asked where its log lies. */
  | { readonly type: 'realigning' }
  | CheckingLeader
  /** Records are being removed. Nothing is appended until that is durable. */
  | { readonly type: 'discarding'; readonly next: 'check' | 'resume' | 'append' }
  /** The disk is full. Meanwhile the replica deletes what its leader does. */
  | { readonly type: 'awaitingRoom' }
  | { readonly type: 'failed' };

/**
 * Before a refill, the leader's version of the log is read. That makes a damaged leader repair
 * itself while the follower still has its copy, which may be the last.
 */
export interface CheckingLeader {
  readonly type: 'checkingLeader';
  readonly cause: RefillCause;
  /** The leader's log is intact below. */
  readonly offset: number;
  /** Reads in a row that ended with `damage`, or without records if that is undefined. */
  readonly failures: number;
  readonly damage: string | undefined;
}

export interface MutableReconciliation {
  phase: Phase;
  /** Only the result of this task counts. It changes with each phase, so older ones are stale. */
  taskId: number;
  /** Its epochs do not prove that it agrees with a leader: the records must be compared. */
  isUnverified: boolean;
  /** No replica is in sync or eligible, so the next leader may be a restored copy. */
  isInRecovery: boolean;
  /**
   * Records below may have been acknowledged, even above the high watermark: that comes from a
   * checkpoint until a leader has confirmed the log.
   */
  unconfirmedEndOffset: number;
  /** The high watermark before a truncation that could not set its records aside yet. */
  uncutHighWatermark: number;
  /**
   * Set while a compacted log that was empty catches up with one leader. Another leader may have
   * dropped the tombstones of records that this one still had.
   */
  fill: { readonly startMs: number; readonly isReportedSlow: boolean } | undefined;
}

/** Only the functions of this folder change it. */
export type Reconciliation = Readonly<MutableReconciliation>;

/** What happens to a replica and has no effects. */
type ReplicaChange =
  | { readonly type: 'opened'; readonly endOffset: number; readonly isUnverified: boolean }
  | { readonly type: 'unfollowed' }
  | { readonly type: 'recoveryBegan' }
  /** Before its broker is registered, it leads only in the name of the last process. */
  | { readonly type: 'leads'; readonly isRegistered: boolean }
  /** A `setAside` task has copied the records. That counts even if the leader has changed since. */
  | { readonly type: 'recordsSetAside'; readonly offset: number };

const IDLE: Phase = { type: 'idle' };

export function newReconciliation(): Reconciliation {
  return {
    phase: IDLE,
    taskId: 0,
    isUnverified: false,
    isInRecovery: false,
    unconfirmedEndOffset: 0,
    uncutHighWatermark: 0,
    fill: undefined,
  };
}

export function applyChange(state: MutableReconciliation, change: ReplicaChange): void {
  switch (change.type) {
    case 'opened':
      assert(state.phase === IDLE, 'a replica is opened before it follows', state.phase.type);
      state.unconfirmedEndOffset = change.endOffset;
      state.isUnverified = change.isUnverified;
      return;
    case 'unfollowed':
      state.phase = IDLE;
      state.taskId++;
      return;
    case 'recoveryBegan':
      state.isInRecovery = true;
      return;
    case 'leads':
      assert(state.phase === IDLE, 'a leader does not follow', state.phase.type);
      state.isInRecovery = false;
      if (change.isRegistered) state.isUnverified = false;
      return;
    case 'recordsSetAside':
      state.uncutHighWatermark = 0;
      state.unconfirmedEndOffset = change.offset;
      return;
  }
}

/** For each response to a fetch, and therefore no event. */
export function confirmLog(state: MutableReconciliation, leaderHighWatermark: number): void {
  if (leaderHighWatermark >= state.unconfirmedEndOffset) state.unconfirmedEndOffset = 0;
}
