/**
 * Lets event time advance without records (`idleTimeoutMs`). It stays that timeout behind the latest
 * record, plus the time for which no input has had one. So it never runs faster than the wall clock.
 * Nor does it pass the wall clock: it reaches operators that a wrong timestamp has never reached.
 */
import type { Topology } from '../topology/topology.ts';
import { upstreamDelayMs } from '../topology/upstream-delay.ts';
import type { Incoming } from './incoming.ts';
import type { Task } from './task.ts';

/** Committed with the offsets, so that a window that has closed stays closed. No store has this name. */
const MARK = 'idle time';

/** How long ago the broker had no more records of an input; undefined if it has some. */
type CaughtUp = (input: Incoming) => number | undefined;

export class IdleTime {
  readonly #task: Task;
  readonly #inputs: readonly Incoming[];
  readonly #timeoutMs: number;
  /** For each input. A quiet topic may still get results that an earlier task holds back. */
  readonly #delaysMs: readonly number[];
  readonly #quiet = new Map<Incoming, { readonly count: number; readonly sinceMs: number }>();
  readonly #reachedMs = new Map<Incoming, number>();
  #floorMs: number;
  #lastMs = -Infinity;

  constructor(topology: Topology, task: Task, inputs: readonly Incoming[], timeoutMs: number) {
    this.#task = task;
    this.#inputs = inputs;
    this.#timeoutMs = timeoutMs;
    const { marks, environment } = task.state;
    // The earlier task may itself wait for idleness, which it notices and acts on at intervals.
    const extraMs = timeoutMs + 2 * environment.emitEveryMs;
    this.#delaysMs = inputs.map(({ source }) => upstreamDelayMs(topology, source, extraMs));
    const markMs = marks.get(MARK) ?? -1;
    this.#floorMs = markMs > environment.nowMs() ? -1 : markMs;
  }

  /** `nowMs` measures durations; `wallClockMs` is compared with timestamps. */
  advance(nowMs: number, wallClockMs: number, caughtUpAgoMs: CaughtUp): void {
    const { environment, marks } = this.#task.state;
    // Time must not overtake records that wait for a call.
    if (Math.abs(nowMs - this.#lastMs) < environment.emitEveryMs || this.#task.isAwaiting) return;
    // The clock was set back.
    if (nowMs < this.#lastMs) this.#quiet.clear();
    this.#lastMs = nowMs;
    const inputs = this.#inputs;
    const quietMs = inputs.map((input) => this.#quietMs(input, nowMs, caughtUpAgoMs(input)));
    const reachedMs = inputs.map((input) => this.#reached(input, wallClockMs));
    const allQuietMs = Math.min(...quietMs);
    const highestMs = Math.max(...inputs.map((input) => input.partitionTimeMs));
    if (highestMs < 0) return;
    const taskTimeMs = this.#isIdle(allQuietMs) ? highestMs : Math.max(...reachedMs);
    const idleMs = Math.min(taskTimeMs + allQuietMs, wallClockMs);
    const times = new Map<string, number>();
    for (const [index, { source }] of inputs.entries()) {
      const latestMs = this.#isIdle(quietMs[index] ?? 0) ? idleMs : (reachedMs[index] ?? -1);
      const behindMs = this.#timeoutMs + (this.#delaysMs[index] ?? 0);
      const timeMs = Math.max(Math.floor(latestMs - behindMs), this.#floorMs);
      times.set(source.name, Math.min(timeMs, times.get(source.name) ?? timeMs));
    }
    this.#floorMs = Math.min(...times.values());
    marks.set(MARK, this.#floorMs);
    this.#task.advanceTime(times);
  }

  #isIdle(quietMs: number): boolean {
    return quietMs > 0 && quietMs >= this.#timeoutMs;
  }

  /** The time of a busy input: that of its earliest recent record, so that an outlier does not count. */
  #reached(input: Incoming, wallClockMs: number): number {
    const { earliestRecentMs } = input;
    if (earliestRecentMs !== Infinity && earliestRecentMs <= wallClockMs) {
      this.#reachedMs.set(input, earliestRecentMs);
      input.earliestRecentMs = Infinity;
    }
    return this.#reachedMs.get(input) ?? -1;
  }

  /** Time without a response from the broker does not count: records may have arrived there. */
  #quietMs(input: Incoming, nowMs: number, agoMs: number | undefined): number {
    const known = this.#quiet.get(input);
    const count = input.processedCount;
    if (known?.count === count && input.isEmpty && !input.isPending && agoMs !== undefined)
      return Math.max(0, nowMs - agoMs - known.sinceMs);
    this.#quiet.set(input, { count, sinceMs: nowMs });
    return 0;
  }
}
