/** Counts what a verification or a copy has read, and reports it while that takes long. */
import type { Context } from './context.ts';
import type { RecordProgress } from './events.ts';

const REPORT_MS = 2000;

export class Progress implements RecordProgress {
  readonly activity: RecordProgress['activity'];
  readonly total: number;
  partitions = 0;
  bytes = 0;
  readonly #context: Context;
  #reportedMs: number;

  constructor(context: Context, total: number, activity: RecordProgress['activity']) {
    this.activity = activity;
    this.total = total;
    this.#context = context;
    this.#reportedMs = context.world.clock.monotonicMs();
  }

  /** Throws if the operation was aborted. */
  read(size: number): void {
    const { world, signal, onEvent } = this.#context;
    signal.throwIfAborted();
    this.bytes += size;
    const nowMs = world.clock.monotonicMs();
    if (nowMs - this.#reportedMs < REPORT_MS) return;
    this.#reportedMs = nowMs;
    const { activity, partitions, total, bytes } = this;
    onEvent({ type: 'progress', activity, partitions, total, bytes });
  }
}
