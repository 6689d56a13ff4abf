/**
 * One process of a simulated machine. All of its events go through `after`: a dead process gets
 * none, so its promises never settle, and a paused one gets them later, in order.
 *
 * The system continues without it: it receives packets and writes files.
 */
import type { Scheduled, Scheduler } from './scheduler.ts';

export class SimulatedProcess {
  readonly name: string;
  readonly scheduler: Scheduler;
  #state: 'running' | 'paused' | 'dead' = 'running';
  #delayed: (() => void)[] = [];
  #blockedUntilMs = 0;
  readonly #onDeath: (() => void)[] = [];

  constructor(name: string, scheduler: Scheduler) {
    this.name = name;
    this.scheduler = scheduler;
  }

  get isAlive(): boolean {
    return this.#state !== 'dead';
  }

  get isPaused(): boolean {
    return this.#state === 'paused';
  }

  /** The simulated time, which for a blocked process is the end of its call. */
  get nowMs(): number {
    return Math.max(this.scheduler.nowMs, this.#blockedUntilMs);
  }

  /** A synchronous call takes this long. The running event ends, and the next ones wait. */
  block(ms: number): void {
    const untilMs = this.nowMs + ms;
    this.#blockedUntilMs = untilMs;
    this.pause();
    this.scheduler.after(untilMs - this.scheduler.nowMs, this.name, '', () => {
      if (this.#blockedUntilMs === untilMs) this.resume();
    });
  }

  /** Calls `task` as an event of this process, if it is alive, and after any pause. */
  after(delayMs: number, what: string, task: () => void): Scheduled {
    if (!this.isAlive) return NEVER;
    let isCancelled = false;
    const event = this.scheduler.after(delayMs, this.name, what, () => {
      if (this.#state === 'running') this.#run(task);
      else if (this.#state === 'paused') {
        // Another of the delayed events may cancel it.
        this.#delayed.push(() => {
          if (!isCancelled) this.#run(task);
        });
      }
    });
    return {
      cancel: (): void => {
        isCancelled = true;
        event.cancel();
      },
    };
  }

  // If the process was killed within the task, for example by a disk call, errors are ignored.
  #run(task: () => void): void {
    try {
      task();
    } catch (error) {
      if (this.isAlive) throw error;
    }
  }

  /** The event loop stops, as if the system did not schedule the process. */
  pause(): void {
    if (this.#state === 'running') this.#state = 'paused';
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'running';
    this.#catchUp();
  }

  /** `task` is called when the process dies, for cleaning up. */
  onDeath(task: () => void): void {
    this.#onDeath.push(task);
  }

  // Runs delayed events in order. Otherwise the seed would reorder them.
  #catchUp(): void {
    if (this.#delayed.length === 0) return;
    this.after(0, 'missed event', () => {
      this.#delayed.shift()?.();
      this.#catchUp();
    });
  }

  die(): void {
    if (!this.isAlive) return;
    this.#state = 'dead';
    this.#delayed = [];
    for (const task of this.#onDeath) task();
  }
}

const NEVER: Scheduled = { cancel: () => undefined };
