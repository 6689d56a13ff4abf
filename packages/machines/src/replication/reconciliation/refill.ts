/**
 * Keeps a follower from continuing a compacted log that would differ from its leader's. The log is
 * set aside instead, and fetched from the start (decision 41).
 */
import { assert } from '@odradek/world/assert';
import type { CompactedRecords, Result } from './events.ts';
import type { CheckingLeader, RefillCause } from './state.ts';
import type { Transition } from './transition.ts';
import type { ReplicaView } from './view.ts';

const REFUSALS_BEFORE_WARNING = 8;
/** A repair usually ends sooner. */
const FAILURES_BEFORE_WARNING = 25;

export function admitRecords<R>(
  next: Transition<R>,
  records: CompactedRecords,
): 'append' | 'wait' | 'refill' {
  const { state, view } = next;
  const { highWatermark } = records;
  if (view.isEmpty) {
    // A log that is nothing but a gap still relies on the records that made the gap.
    if (view.endOffset === view.localStartOffset) next.emit({ type: 'clearBasis' });
    state.fill = { startMs: view.nowMs, isReportedSlow: false };
  } else if (records.wasCaughtUp) state.fill = undefined;
  if (!records.hasGaps) return 'append';
  if (state.fill !== undefined) warnIfSlow(next);
  else if (!view.isMetadataCurrent) {
    next.note('gaps wait for the metadata');
    return 'wait';
  } else if (view.isOverdue) {
    if (!lacksOnlyUncommitted(view, highWatermark)) {
      next.note('may have missed deletions');
      return mayRefill(next, records.refusals) ? 'refill' : 'wait';
    }
    next.note('gaps are among uncommitted records');
  }
  next.emit({ type: 'extendBasis', offset: highWatermark, epoch: view.leaderEpoch });
  return 'append';
}

/** `refusals` is how often it was refused before. */
export function mayRefill<R>(next: Transition<R>, refusals: number): boolean {
  if (next.view.electable === 'no') return true;
  next.note(refusals === REFUSALS_BEFORE_WARNING ? 'refill has waited long' : 'refill waits');
  return false;
}

export function beginLeaderCheck<R>(next: Transition<R>, cause: RefillCause): CheckingLeader {
  next.note('leader is checked');
  const offset = next.view.localStartOffset;
  return { type: 'checkingLeader', cause, offset, failures: 0, damage: undefined };
}

/** Where the check stands after a read of the leader's log. */
export function afterLeaderRead<R>(
  next: Transition<R>,
  check: CheckingLeader,
  read: Result<R>,
): CheckingLeader {
  const { offset } = check;
  if (read.type === 'offset') {
    assert(read.offset > offset, 'a read of the leader advances', read.offset, offset);
    return { ...check, offset: read.offset, failures: 0 };
  }
  const damage = read.type === 'damaged' ? read.error : undefined;
  const failures = damage === check.damage ? check.failures + 1 : 1;
  if (damage !== undefined) next.note('leader is damaged');
  if (failures === FAILURES_BEFORE_WARNING) {
    if (damage === undefined) next.note('leader stays unreadable', { offset });
    else next.note('leader stays damaged', { offset, error: damage });
  }
  return { ...check, failures, damage };
}

/**
 * Uncommitted records are never compacted, so gaps among them come from a restore. The high watermark
 * alone is no proof, since a new leader may have compacted beyond it. But an electable replica has those
 * records already, and so has one that has reached the leader's epoch.
 */
function lacksOnlyUncommitted(view: ReplicaView, highWatermark: number): boolean {
  if (view.endOffset < highWatermark) return false;
  return view.latestEpoch === view.leaderEpoch || view.electable === 'yes';
}

/** Another attempt would be as slow, and the replica would never come into sync. */
function warnIfSlow<R>(next: Transition<R>): void {
  const { state, view } = next;
  const { fill } = state;
  const { deleteRetentionMs } = view;
  if (fill === undefined || fill.isReportedSlow || view.isEmpty) return;
  if (view.nowMs - fill.startMs < deleteRetentionMs) return;
  state.fill = { ...fill, isReportedSlow: true };
  next.note('fill is slow', { deleteRetentionMs });
}
