/** Collects the effects of one event, and asserts what no rule may break. */
import type { ReportFields } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import type { Effect, Note, Task } from './events.ts';
import type { MutableReconciliation, Phase } from './state.ts';
import { hasNoRecords, type ReplicaView } from './view.ts';

/** The only phases of a log that may differ from the leader's although their epochs agree. */
const WHILE_UNVERIFIED: ReadonlySet<Phase['type']> = new Set([
  'settling',
  'comparing',
  'checkingLeader',
  'discarding',
  'failed',
]);
/** Before a leader that has not responded is asked again. */
const ASK_AGAIN_MS = 200;

export class Transition<Remote> {
  readonly state: MutableReconciliation;
  readonly view: ReplicaView;
  readonly effects: Effect<Remote>[] = [];

  constructor(state: MutableReconciliation, view: ReplicaView) {
    this.state = state;
    this.view = view;
  }

  emit(effect: Effect<Remote>): void {
    assert(this.effects.at(-1)?.type !== 'run', 'a task is the last effect', effect.type);
    this.effects.push(effect);
  }

  note(note: Note, fields?: ReportFields): void {
    this.emit({ type: 'note', note, fields });
  }

  /** From now on, the results of all earlier tasks are stale. */
  enter(phase: Phase, task?: Task<Remote>): void {
    const { state } = this;
    const { type } = phase;
    const needsTask = type !== 'fetching' && type !== 'failed';
    assert(task !== undefined || !needsTask, 'a follower that waits has a task', type);
    assert(!state.isUnverified || WHILE_UNVERIFIED.has(type), 'a log is compared first', type);
    state.phase = phase;
    state.taskId++;
    if (task === undefined) return;
    this.#assertSafe(task);
    this.emit({ type: 'run', taskId: state.taskId, task });
  }

  pause(phase: Phase, ms: number = ASK_AGAIN_MS): void {
    this.enter(phase, { type: 'pause', ms });
  }

  #assertSafe(task: Task<Remote>): void {
    const { state, view } = this;
    if (task.type === 'truncate') {
      const { unconfirmedEndOffset, uncutHighWatermark } = state;
      const kept = Math.max(view.highWatermark, uncutHighWatermark, unconfirmedEndOffset);
      const rule = 'records that may be acknowledged are set aside: truncation offset ≥ their end';
      assert(task.offset >= Math.min(kept, view.endOffset), rule, task.offset, kept);
    } else if (task.type === 'restart') {
      const { leaderStart } = task;
      const rule = "a restart only drops deleted records: leader's start offset ≥ end offset";
      assert(
        leaderStart >= view.endOffset || hasNoRecords(view),
        rule,
        leaderStart,
        view.endOffset,
      );
    } else if (task.type === 'refill') {
      assert(view.electable === 'no', 'an electable replica keeps its log', view.electable);
    }
  }
}
