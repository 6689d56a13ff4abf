/**
 * Truncates a follower's log. Records that may have been acknowledged are set aside, not deleted.
 * Spec: KIP-101, KIP-279.
 */
import { type EpochEnd, truncationFor } from '../follower.ts';
import type { Discard } from './events.ts';
import type { Transition } from './transition.ts';

/** Afterwards, the log is checked like that of a replica that begins to follow. */
export function discard<R>(next: Transition<R>, task: Discard<R>): void {
  next.enter({ type: 'discarding', next: 'check' }, task);
}

export function truncateToAgreement<R>(next: Transition<R>, diverging: EpochEnd): void {
  truncate(next, truncationFor(diverging, next.view));
}

export function truncate<R>(next: Transition<R>, wanted: number): void {
  const { state, view } = next;
  const { endOffset } = view;
  if (wanted >= endOffset) return discard(next, { type: 'truncate', offset: wanted });
  // Logs of different histories may end within each other's batches.
  const offset = Math.min(wanted, view.batchStartOf(wanted));
  if (offset < wanted) next.note('truncated to the start of a batch');
  if (view.isCompacted && offset < view.basisOffset) {
    next.note('truncated below what its gaps rely on');
    next.emit({ type: 'loseBasis', offset: view.basisOffset });
  }
  // If the records cannot be set aside now, the next attempt must still know that they matter.
  const highWatermark = Math.max(view.highWatermark, state.uncutHighWatermark);
  state.unconfirmedEndOffset = Math.max(state.unconfirmedEndOffset, highWatermark);
  if (offset >= state.unconfirmedEndOffset) {
    next.note('truncated', { from: endOffset, to: offset });
    return discard(next, { type: 'truncate', offset });
  }
  state.uncutHighWatermark = highWatermark;
  const isCommitted = offset < highWatermark;
  next.note(isCommitted ? 'committed records set aside' : 'unconfirmed records set aside');
  discard(next, { type: 'setAside', offset, highWatermark });
}
