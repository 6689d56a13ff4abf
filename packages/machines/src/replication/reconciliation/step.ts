/**
 * Makes a follower's log agree with its leader's, before and between fetches (decision 52).
 *
 *   settling → comparing → checkingGaps → checkingStart → syncing → awaitingRoom → fetching
 *
 * A replica goes through these in order, and skips those that do not concern it: usually all. A check
 * or a fetch may lead to `discarding`, directly or by `realigning` or `checkingLeader`. After that,
 * the checks begin again.
 *
 * Pure: `broker/replicas/reconciler.ts` runs the effects.
 * Spec: KIP-101, KIP-279, KIP-405, KIP-595 (divergence in answers).
 */
import { AssertionError, assert } from '@odradek/world/assert';
import { realignment } from '../follower.ts';
import type { Effect, Event, FetchEvent, RemotePart, Result } from './events.ts';
import { admitRecords, afterLeaderRead, beginLeaderCheck, mayRefill } from './refill.ts';
import type { CheckingLeader, FetchTime, Reconciliation, RefillCause } from './state.ts';
import { Transition } from './transition.ts';
import { discard, truncate, truncateToAgreement } from './truncation.ts';
import { endsBeforeBasis, hasNoRecords, type ReplicaView } from './view.ts';

const ROOM_CHECK_MS = 1000;
/** After a lack of space or file handles. */
const SHORTAGE_RETRY_MS = 10_000;

/** If reading `view` throws, the next event must be `diskFailed`. */
export function step<R extends RemotePart>(
  state: Reconciliation,
  event: Event<R>,
  view: ReplicaView,
): readonly Effect<R>[] {
  const next = new Transition<R>(state, view);
  const phase = state.phase.type;
  if (event.type === 'follow') {
    assert(phase === 'idle', 'a replica follows one leader at a time', phase);
    follow(next, event.continuesFill);
  } else if (event.type === 'ended') {
    if (event.taskId === state.taskId) ended(next, event.result);
    else next.note('stale result ignored');
  } else if (event.type === 'diskFailed') {
    assert(phase !== 'idle', 'only a follower fails', phase);
    if (event.isShortage) next.pause({ type: 'failed' }, SHORTAGE_RETRY_MS);
    else next.enter({ type: 'failed' });
  } else {
    assert(phase === 'fetching', 'only a fetching replica gets responses', phase, event.type);
    fetched(next, event);
  }
  return next.effects;
}

function follow<R>(next: Transition<R>, continuesFill: boolean): void {
  const { state, view } = next;
  if (!continuesFill) state.fill = undefined;
  // A leader that was not in sync may be a restored copy, with other records in the same epochs.
  if (state.isInRecovery && !view.isEmpty) {
    next.note('log is compared after a recovery');
    state.isUnverified = true;
  }
  state.isInRecovery = false;
  // The metadata was then restored from an older copy.
  if ((view.lastRecordEpoch?.epoch ?? -1) > view.leaderEpoch) {
    next.note('log is ahead of the metadata');
    state.isUnverified = true;
  }
  settle(next);
}

function fetched<R extends RemotePart>(next: Transition<R>, event: FetchEvent<R>): void {
  if (event.type === 'batchOverlaps') {
    // The response stays in use: a fetch from the start of the batch would be out of range.
    const { baseOffset: offset, leaderStart } = event;
    if (next.view.isEmpty) next.note('starts within a batch');
    else next.note('outside of the range of the leader', { from: next.view.endOffset, to: offset });
    const restart = { type: 'restart', offset, leaderStart } as const;
    return next.enter({ type: 'discarding', next: 'append' }, restart);
  }
  if (event.type === 'compactedRecords') {
    const verdict = admitRecords(next, event);
    if (verdict === 'append') return;
    if (verdict === 'wait') return next.emit({ type: 'backOff' });
  }
  next.emit({ type: 'stopFetching' });
  switch (event.type) {
    case 'compactedRecords':
      return refill(next, 'overdue');
    case 'diverged':
      return truncateToAgreement(next, event.end);
    case 'outOfRange':
      return realign(next);
    case 'moved':
      next.note('starts after remote records', {
        from: next.view.endOffset,
        to: event.remote.endOffset,
      });
      return discard(next, { type: 'startAfterRemote', remote: event.remote });
    case 'noRoom':
      return awaitRoom(next);
    case 'caughtUp':
      next.note('syncs after catching up');
      return next.enter({ type: 'syncing', fetch: 'now' }, { type: 'sync', isCaughtUp: true });
  }
}

function ended<R>(next: Transition<R>, result: Result<R>): void {
  const { phase } = next.state;
  const isPaused = result.type === 'paused';
  switch (phase.type) {
    case 'settling':
      return settled(next);
    case 'comparing':
      return isPaused ? compare(next) : compared(next, result);
    case 'checkingGaps':
      if (isPaused) return checkGaps(next, phase.refusals);
      return gapsChecked(next, phase.refusals, offsetIn(result));
    case 'checkingStart':
      return isPaused ? checkStart(next) : startChecked(next, offsetIn(result));
    case 'syncing':
      return fetch(next, phase.fetch);
    case 'realigning':
      return realigned(next, result);
    case 'checkingLeader': {
      if (isPaused) return checkLeader(next, phase);
      const check = afterLeaderRead(next, phase, result);
      return check.failures > 0 ? next.pause(check) : checkLeader(next, check);
    }
    case 'discarding':
      if (phase.next === 'append') return next.enter({ type: 'fetching' });
      return phase.next === 'check' ? compare(next) : resume(next, 'now');
    case 'awaitingRoom':
      return isPaused ? checkRoom(next) : deleteWithLeader(next, offsetIn(result));
    case 'failed':
      next.note('tries again after a shortage');
      next.emit({ type: 'stopFetching' });
      return settle(next);
    case 'idle':
    case 'fetching':
      throw new AssertionError('no task is under way', [phase.type, result.type]);
  }
}

function settle<R>(next: Transition<R>): void {
  next.enter({ type: 'settling' }, { type: 'settle' });
}

function settled<R>(next: Transition<R>): void {
  const { view } = next;
  const { highWatermark } = view;
  if (view.latestEpoch >= 0 || view.endOffset <= highWatermark) return compare(next);
  // Records of old formats have no epochs to compare: only what is committed is certain.
  next.note('log has no epochs');
  truncate(next, Math.max(highWatermark, view.basisOffset));
}

function compare<R>(next: Transition<R>): void {
  if (!next.state.isUnverified) return checkGaps(next, 0);
  next.enter({ type: 'comparing' }, { type: 'compareLastBatch' });
}

function compared<R>(next: Transition<R>, result: Result<R>): void {
  const { view } = next;
  const last = view.lastRecordEpoch;
  if (result.type === 'same' || last === undefined) {
    next.note('last batch is the same');
    return verified(next);
  }
  switch (result.type) {
    case 'different':
      next.note('last batch differs');
      return truncate(next, last.startOffset);
    case 'diverged':
      next.note('last batch diverges by its epoch');
      return truncateToAgreement(next, result.end);
    case 'outOfRange':
      if (last.epoch > view.leaderEpoch) {
        next.note('last batch is in an epoch that the leader lacks');
        return truncate(next, last.startOffset);
      }
      // The leader's log will replace this one as a whole.
      next.note('last batch is before the start of the leader');
      return verified(next);
    case 'moved':
      next.note('last batch is in remote storage');
      return discard(next, { type: 'startAfterRemote', remote: result.remote });
    case 'compacted':
      if (view.electable === 'unknown') break;
      // The controller only counts on a replica whose disk belongs to the metadata.
      if (view.electable === 'yes') {
        next.note('last batch is compacted, and the replica electable');
        return verified(next);
      }
      next.note('last batch is compacted');
      return refill(next, endsBeforeBasis(view) ? 'basisLost' : 'incomparable');
    default:
      assert(result.type === 'unanswered', 'the result is that of a comparison', result.type);
  }
  next.note('comparison is repeated');
  next.pause({ type: 'comparing' });
}

function verified<R>(next: Transition<R>): void {
  next.state.isUnverified = false;
  checkGaps(next, 0);
}

/** A compacted log is refilled unless the leader has the records that its gaps rely on. */
function checkGaps<R>(next: Transition<R>, refusals: number): void {
  if (!endsBeforeBasis(next.view)) return checkStart(next);
  const { epoch } = next.view.basis;
  if (epoch < 0) return gapsChecked(next, refusals, -1);
  next.enter({ type: 'checkingGaps', refusals }, { type: 'askEpochEnd', epoch });
}

function gapsChecked<R>(next: Transition<R>, refusals: number, end: number | undefined): void {
  if (end === undefined) return next.pause({ type: 'checkingGaps', refusals });
  if (end >= next.view.basis.offset) {
    next.note('leader has what the gaps rely on');
    return checkStart(next);
  }
  next.note('leader lacks what the gaps rely on');
  if (mayRefill(next, refusals)) return refill(next, 'basisLost');
  next.pause({ type: 'checkingGaps', refusals: refusals + 1 });
}

/**
 * A log without records has no epoch to compare. The leader may have other, newer records at the
 * offsets that it has deleted, and would delete them once this replica leads.
 */
function checkStart<R>(next: Transition<R>): void {
  const { view } = next;
  // A tiered log still has the epochs of its remote records.
  const isInDoubt = !view.hasRemotePart && view.localStartOffset > 0 && hasNoRecords(view);
  if (!isInDoubt || view.electable === 'yes') return resume(next, 'now');
  next.enter({ type: 'checkingStart' }, { type: 'askStart', isUrgent: true });
}

function startChecked<R>(next: Transition<R>, to: number | undefined): void {
  const { logStartOffset: from, electable } = next.view;
  if (to !== undefined && to >= from) return resume(next, 'now');
  if (to === undefined || electable !== 'no') return next.pause({ type: 'checkingStart' });
  next.note('deleted offsets are copied again', { from, to });
  next.enter(
    { type: 'discarding', next: 'resume' },
    { type: 'restart', offset: to, leaderStart: to },
  );
}

/** It may have caught up with an earlier leader, and would be in sync with its first fetch. */
function resume<R>(next: Transition<R>, when: FetchTime): void {
  if (!next.view.mustSyncFirst) return fetch(next, when);
  next.note('syncs before it fetches');
  next.enter({ type: 'syncing', fetch: when }, { type: 'sync', isCaughtUp: false });
}

function fetch<R>(next: Transition<R>, when: FetchTime): void {
  // A fetch would bring it into sync, until the next record arrives.
  if (!next.view.hasRoom) return awaitRoom(next);
  next.enter({ type: 'fetching' });
  next.emit({ type: 'fetch', when });
}

function realign<R>(next: Transition<R>): void {
  next.enter({ type: 'realigning' }, { type: 'askRange' });
}

function realigned<R>(next: Transition<R>, range: Result<R>): void {
  if (range.type !== 'range') {
    next.note('range of the leader is unknown');
    return resume(next, 'afterBackoff');
  }
  const { endOffset, isEmpty } = next.view;
  const change = realignment(range, endOffset);
  if (change.type === 'goOn') {
    next.note('within the range of the leader after all');
    return compare(next);
  }
  const isNew = endOffset === 0 && isEmpty;
  next.note(isNew ? 'new replica starts with the leader' : 'outside of the range of the leader', {
    from: endOffset,
    to: change.offset,
  });
  if (change.type === 'truncate') truncate(next, change.offset);
  else discard(next, { type: 'restart', offset: change.offset, leaderStart: range.startOffset });
}

function refill<R>(next: Transition<R>, cause: RefillCause): void {
  checkLeader(next, beginLeaderCheck(next, cause));
}

function checkLeader<R>(next: Transition<R>, check: CheckingLeader): void {
  const { offset, cause } = check;
  if (offset < next.view.endOffset) return next.enter(check, { type: 'readLeader', offset });
  if (next.view.electable !== 'no') {
    // An earlier fetch has brought it into sync, and the metadata has only said so now.
    next.note('electable again before the refill');
    return compare(next);
  }
  next.note('refilled');
  discard(next, { type: 'refill', cause });
}

function awaitRoom<R>(next: Transition<R>): void {
  next.note('waits for room');
  next.emit({ type: 'reportFull' });
  next.pause({ type: 'awaitingRoom' }, ROOM_CHECK_MS);
}

function checkRoom<R>(next: Transition<R>): void {
  if (next.view.hasRoomAgain) {
    next.note('has room again');
    return settle(next);
  }
  next.emit({ type: 'reportFull' });
  next.enter({ type: 'awaitingRoom' }, { type: 'askStart', isUrgent: false });
}

function deleteWithLeader<R>(next: Transition<R>, leaderStart: number = -1): void {
  const { endOffset, highWatermark, logStartOffset } = next.view;
  if (leaderStart > endOffset) return realign(next);
  // Only a fetch would raise a high watermark that a crash has set back, and that needs room.
  if (leaderStart === endOffset && highWatermark < endOffset) {
    next.note('deletes with the leader while it waits for room');
    return discard(next, { type: 'restart', offset: leaderStart, leaderStart });
  }
  const offset = Math.min(leaderStart, highWatermark);
  if (offset > logStartOffset) {
    next.note('deletes with the leader while it waits for room');
    next.emit({ type: 'deleteBefore', offset });
  }
  next.pause({ type: 'awaitingRoom' }, ROOM_CHECK_MS);
}

/** Undefined if the leader did not say. */
function offsetIn<R>(result: Result<R>): number | undefined {
  if (result.type === 'offset') return result.offset;
  assert(result.type === 'unanswered', 'the result is an offset', result.type);
  return undefined;
}
