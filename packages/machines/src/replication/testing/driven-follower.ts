/** A follower's reconciliation for tests of single rules: the test says what the rules read. */
import type { Effect, Event, Result } from '../reconciliation/events.ts';
import { applyChange, newReconciliation, type Reconciliation } from '../reconciliation/state.ts';
import { step } from '../reconciliation/step.ts';
import type { ReplicaView } from '../reconciliation/view.ts';

/** Offsets 0 to 9 of epoch 2, one in each batch, of which 4 are committed. */
export const VIEW: ReplicaView = {
  nowMs: 5000,
  leaderEpoch: 3,
  logStartOffset: 0,
  localStartOffset: 0,
  endOffset: 10,
  highWatermark: 4,
  isEmpty: false,
  hasRemotePart: false,
  latestEpoch: 2,
  lastRecordEpoch: { epoch: 2, startOffset: 0 },
  endOf: () => ({ epoch: 2, endOffset: 10 }),
  batchStartOf: (offset) => offset,
  isCompacted: false,
  deleteRetentionMs: 1000,
  basis: { offset: 0, epoch: 0 },
  basisOffset: 0,
  isOverdue: false,
  isMetadataCurrent: true,
  electable: 'no',
  mustSyncFirst: false,
  hasRoom: true,
  hasRoomAgain: true,
};

export const FETCH = { type: 'fetch', when: 'now' } as const;
export const STOP = { type: 'stopFetching' } as const;
export const ASK_AGAIN = { type: 'pause', ms: 200 } as const;

/** A log without records, that starts and ends at the offset. */
export function emptyAt(offset: number): Partial<ReplicaView> {
  return {
    logStartOffset: offset,
    localStartOffset: offset,
    endOffset: offset,
    highWatermark: offset,
    isEmpty: true,
    latestEpoch: -1,
    lastRecordEpoch: undefined,
  };
}

/** Each method answers the effects: of a `run` its task, and of a note its text and fields. */
export class DrivenFollower {
  readonly state: Reconciliation = newReconciliation();
  #view: ReplicaView;

  constructor(view: Partial<ReplicaView> = {}) {
    this.#view = { ...VIEW, ...view };
  }

  /** One that fetches already, whatever its checks would say about `view`. */
  static fetching(view: Partial<ReplicaView> = {}): DrivenFollower {
    const follower = new DrivenFollower();
    follower.begin();
    follower.set(view);
    return follower;
  }

  /** One that waits for the comparison of its last batch. */
  static comparing(view: Partial<ReplicaView> = {}): DrivenFollower {
    const follower = new DrivenFollower(view);
    applyChange(follower.state, { type: 'opened', endOffset: 0, isUnverified: true });
    follower.begin();
    return follower;
  }

  set(view: Partial<ReplicaView>): void {
    this.#view = { ...this.#view, ...view };
  }

  /** Follows a new leader, and lets the log settle. */
  begin({ continuesFill = false } = {}): unknown[] {
    applyChange(this.state, { type: 'unfollowed' });
    const notes = this.send({ type: 'follow', continuesFill }).slice(0, -1);
    return [...notes, ...this.end({ type: 'done' })];
  }

  /** Ends the task that is under way. */
  end(result: Result): unknown[] {
    return this.send({ type: 'ended', taskId: this.state.taskId, result });
  }

  send(event: Event): unknown[] {
    return step(this.state, event, this.#view).map(shown);
  }
}

function shown(effect: Effect): unknown {
  if (effect.type === 'run') return effect.task;
  if (effect.type !== 'note') return effect;
  return effect.fields === undefined ? effect.note : [effect.note, effect.fields];
}
