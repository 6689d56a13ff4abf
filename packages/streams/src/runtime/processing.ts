/** Runs the active tasks in turns, and commits their work. One commit covers all that are ready for it. */

import { InfrastructureError } from '../errors.ts';
import { Timings } from '../metrics/timings.ts';
import { type AssignedTask } from './assigned-task.ts';
import type { AssignedTasks } from './assigned-tasks.ts';
import type { InstanceParts } from './parts.ts';
import { Purge } from './purge.ts';
import type { RecordOutput } from './record-output.ts';
import { type RunningTask } from './running-task.ts';

/** After this time, the consumer is polled although records are left. */
const ROUND_MS_MAX = 1000;
/** How often waiting calls are checked for their timeout. */
const CALL_CHECK_MS = 10;
/** A backlog is processed for this many times as long as the last commit took. */
const WORK_PER_COMMIT = 3;

export class Processing {
  readonly timings = { process: new Timings(), commit: new Timings(), poll: new Timings() };
  readonly #parts: InstanceParts;
  readonly #tasks: AssignedTasks;
  readonly #purge: Purge;
  /** Tasks that were left out of a commit when their checkpoint was due. */
  readonly #unsaved = new WeakSet<AssignedTask>();
  #commitAtMs: number;
  /** Until then, a backlog puts off the next commit. */
  #backlogUntilMs = -Infinity;
  #checkpointAtMs: number;
  #isWoken = false;
  #wake: (() => void) | undefined;
  commitCount = 0;
  /** How often work was discarded since the last commit, and why. */
  failures: { readonly count: number; readonly last: string } | undefined;

  constructor(parts: InstanceParts, tasks: AssignedTasks) {
    const { world, admin, subtopologies, settings } = parts;
    this.#parts = parts;
    this.#tasks = tasks;
    const internal = subtopologies.flatMap(({ told }) => told.repartitionSourceTopics);
    this.#purge = new Purge(
      world,
      admin,
      internal.map(({ name }) => name),
    );
    this.#commitAtMs = this.#nowMs() + settings.commitIntervalMs;
    this.#checkpointAtMs = this.#nowMs() + settings.checkpointIntervalMs;
  }

  get isAwaiting(): boolean {
    return this.#tasks.running.some(({ task }) => task.isAwaiting || task.isDeserializing);
  }

  get untilCommitMs(): number {
    return this.#commitAtMs - this.#nowMs();
  }

  /** Processes the records that the tasks have. Returns whether there were any. */
  process(output: RecordOutput, isPaused: () => boolean): Promise<boolean> {
    return this.#process(output, isPaused).catch(this.#explain);
  }

  async #process(output: RecordOutput, isPaused: () => boolean): Promise<boolean> {
    const { consumer, signal } = this.#parts;
    const untilMs = this.#nowMs() + ROUND_MS_MAX;
    const queue = Array.from(this.#tasks.running);
    const firstTurns = queue.length;
    let hasProcessed = false;
    for (const [turn, running] of queue.entries()) {
      if (signal.aborted || isPaused()) break;
      const startMs = this.#nowMs();
      if (turn >= firstTurns && (startMs >= untilMs || consumer.isReaderWanted)) break;
      running.task.punctuateByWallClock();
      if (output.isFull) await output.drain();
      const count = running.process(output);
      if (count === 0) continue;
      this.timings.process.add(this.#nowMs() - startMs, count);
      hasProcessed = true;
      queue.push(running);
      this.#limitMemory();
      await (output.isFull ? output.drain() : this.endOfTurn());
      await this.commitIfDue(output);
    }
    return hasProcessed;
  }

  async commitIfDue(output: RecordOutput): Promise<void> {
    const wishes = this.#tasks.running.map(({ task }) => task.takeCommitWish());
    if (!this.#isCommitDue() && !wishes.includes(true)) return;
    await this.#commitFinished(output).catch(this.#explain);
    this.#purge.startIfDue();
    this.#checkpointIfDue();
  }

  /** Commits all records, and waits for their asynchronous calls to do so. */
  async commit(output: RecordOutput): Promise<void> {
    for (;;) {
      await this.#commitFinished(output).catch(this.#explain);
      if (!this.#tasks.running.some(({ task }) => task.isAwaiting)) return;
      await this.waitForCall();
      this.#parts.deadline.throwIfAborted();
    }
  }

  /** Resolves when an asynchronous call has ended, or after a short time. */
  async waitForCall(): Promise<void> {
    if (this.#isWoken) await this.endOfTurn();
    else {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = this.#parts.world.clock.after(CALL_CHECK_MS, resolve);
      this.#wake = resolve;
      await promise;
      timer.cancel();
    }
    this.#isWoken = false;
  }

  wake(): void {
    this.#isWoken = true;
    this.#wake?.();
  }

  endOfTurn(): Promise<void> {
    return new Promise((resolve) => this.#parts.world.clock.atEndOfTurn(resolve));
  }

  /** Commits up to the first record that waits for a call. A task that cannot do so is left out. */
  async #commitFinished(output: RecordOutput): Promise<void> {
    const { consumer, settings } = this.#parts;
    const startMs = this.#nowMs();
    const running: RunningTask[] = [];
    for (const each of this.#tasks.running) {
      if (!each.task.prepareCommit()) continue;
      running.push(each);
      each.task.state.output.release();
      if (output.isFull) await output.drain();
    }
    // Without a transaction, state that is logged late must not get ahead of the output it caused.
    if (!settings.isExactlyOnce && output.isDirty) await output.flush();
    for (const { task } of running) task.flush();
    if (running.some(({ hasAdvanced }) => hasAdvanced || output.isDirty)) {
      const offsets = running.flatMap((task) => task.offsets);
      const term = this.#parts.admin.terms.latest;
      await output.commit(offsets, consumer);
      this.failures = undefined;
      this.commitCount++;
      for (const each of this.#tasks.all) if (!each.task.isDraining) each.noteCommit(output);
      this.#purge.note(offsets, term);
      this.#noteCommitTime(this.#nowMs() - startMs);
    }
    for (const each of running) each.holdOutput();
    this.#commitAtMs = this.#nowMs() + settings.commitIntervalMs;
  }

  #isCommitDue(): boolean {
    if (this.untilCommitMs > 0) return false;
    if (this.#nowMs() >= this.#backlogUntilMs) return true;
    return !this.#tasks.running.some(({ hasBacklog }) => hasBacklog);
  }

  /** Nothing is processed during a commit, so slow commits at a short interval would starve a backlog. */
  #noteCommitTime(tookMs: number): void {
    const { commitIntervalMs, transactionTimeoutMs } = this.#parts.settings;
    this.timings.commit.add(tookMs);
    if (commitIntervalMs === 0) return;
    // The transaction must also have room for a commit that is slower than this one.
    const roomMs = (transactionTimeoutMs - tookMs) / 4;
    this.#backlogUntilMs = this.#nowMs() + Math.min(WORK_PER_COMMIT * tookMs, roomMs);
  }

  #checkpointIfDue(): void {
    const isDue = this.#nowMs() >= this.#checkpointAtMs;
    for (const each of this.#tasks.all) {
      if (!each.task.isDraining) {
        if (this.#unsaved.delete(each) && !isDue) each.storage.checkpoint();
      } else if (isDue) this.#unsaved.add(each);
    }
    if (!isDue) return;
    this.#tasks.checkpoint();
    this.#checkpointAtMs = this.#nowMs() + this.#parts.settings.checkpointIntervalMs;
  }

  /** The broker refuses an output record for its time, but the cause is an input record. */
  readonly #explain = (error: unknown): never => {
    const ahead = this.#tasks.running.find(({ task }) => task.state.ahead)?.task.state.ahead;
    const text = `${error}`;
    if (ahead === undefined || !text.includes('INVALID_TIMESTAMP') || text.includes(ahead))
      throw error;
    throw new InfrastructureError(ahead, error);
  };

  #limitMemory(): void {
    const { directory, settings } = this.#parts;
    directory?.limitBuffers();
    if (settings.cacheBytesMax === 0) return;
    const tasks = this.#tasks.running.map(({ task }) => task);
    const bytes = tasks.reduce((sum, { cacheBytes }) => sum + cacheBytes, 0);
    if (bytes <= settings.cacheBytesMax) return;
    tasks.reduce((a, b) => (b.cacheBytes > a.cacheBytes ? b : a)).state.flushCaches();
  }

  #nowMs(): number {
    return this.#parts.world.clock.monotonicMs();
  }
}
