/** Runs the active tasks in turns, and commits their work. One commit covers all of them. */
import { Timings } from '../metrics/timings.ts';
import type { AssignedTasks } from './assigned-tasks.ts';
import type { InstanceParts } from './parts.ts';
import { Purge } from './purge.ts';
import type { RecordOutput } from './record-output.ts';

/** After this time, the consumer is polled although records are left. */
const ROUND_MS_MAX = 1000;
/** How often waiting calls are checked for their timeout. */
const CALL_CHECK_MS = 10;

export class Processing {
  readonly timings = { process: new Timings(), commit: new Timings(), poll: new Timings() };
  readonly #parts: InstanceParts;
  readonly #tasks: AssignedTasks;
  readonly #purge: Purge;
  #commitAtMs: number;
  #checkpointAtMs: number;
  #isWoken = false;
  #wake: (() => void) | undefined;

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
  async process(output: RecordOutput, isPaused: () => boolean): Promise<boolean> {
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
    if (this.untilCommitMs > 0 && !wishes.includes(true)) return;
    await this.commit(output);
    this.#purge.startIfDue();
    if (this.#nowMs() < this.#checkpointAtMs) return;
    this.#tasks.checkpoint();
    this.#checkpointAtMs = this.#nowMs() + this.#parts.settings.checkpointIntervalMs;
  }

  async commit(output: RecordOutput): Promise<void> {
    const { consumer, settings } = this.#parts;
    const { running } = this.#tasks;
    const startMs = this.#nowMs();
    await this.#completeRecords(output);
    // Without a transaction, state that is logged late must not get ahead of the output it caused.
    if (!settings.isExactlyOnce && output.isDirty) await output.flush();
    for (const { task } of running) task.flush();
    if (running.some(({ hasAdvanced }) => hasAdvanced || output.isDirty)) {
      const offsets = running.flatMap((task) => task.offsets);
      await output.commit(offsets, consumer);
      for (const task of this.#tasks.all) task.noteCommit(output);
      this.#purge.note(offsets);
      this.timings.commit.add(this.#nowMs() - startMs);
    }
    this.#commitAtMs = this.#nowMs() + settings.commitIntervalMs;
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

  /** Empties the record caches and the asynchronous operators, which can feed each other. */
  async #completeRecords(output: RecordOutput): Promise<void> {
    const tasks = this.#tasks.running.map(({ task }) => task);
    for (;;) {
      for (const task of tasks) {
        task.expireCalls();
        while (task.processResult()) task.punctuateByStreamTime();
        if (!task.isAwaiting) task.state.flushCaches();
        if (output.isFull) await output.drain();
      }
      if (tasks.some(({ isAwaiting }) => isAwaiting)) await this.waitForCall();
      else if (tasks.every(({ cacheBytes }) => cacheBytes === 0)) return;
    }
  }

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
