/**
 * Measures for how long the event loop is stalled, by how late a timer is. The timer is slow, and so
 * costs nothing, until there is a reason to look closely.
 */
import type { Clock, Timer } from '@odradek/world';

const IDLE_EVERY_MS = 500;
const CLOSE_EVERY_MS = 25;
const CLOSE_FOR_MS = 8000;
/** Timers are this late on any machine. */
const LATE_MS_MIN = 5;
/** Processes that share a core wait less than this for their turn. */
const LONG_MS = 75;

export class Stalls {
  /** The sum of the long stalls. */
  longMs = 0;
  readonly #clock: Clock;
  #totalMs = 0;
  #dueMs = Number.POSITIVE_INFINITY;
  #closeUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Includes a stall that has just ended, and whose timer has not run yet. */
  get totalMs(): number {
    const lateMs = this.#clock.monotonicMs() - this.#dueMs;
    return this.#totalMs + (lateMs >= LATE_MS_MIN ? lateMs : 0);
  }

  start(): void {
    const nowMs = this.#clock.monotonicMs();
    const delayMs = nowMs < this.#closeUntilMs ? CLOSE_EVERY_MS : IDLE_EVERY_MS;
    this.#dueMs = nowMs + delayMs;
    this.#timer = this.#clock.after(delayMs, () => this.#measure());
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#dueMs = Number.POSITIVE_INFINITY;
  }

  lookClosely(): void {
    const nowMs = this.#clock.monotonicMs();
    const wasIdle = nowMs >= this.#closeUntilMs;
    this.#closeUntilMs = nowMs + CLOSE_FOR_MS;
    if (!wasIdle || this.#timer === undefined) return;
    this.#timer.cancel();
    this.#measure();
  }

  #measure(): void {
    const nowMs = this.#clock.monotonicMs();
    const lateMs = nowMs - this.#dueMs;
    if (lateMs >= LATE_MS_MIN) this.#totalMs += lateMs;
    if (lateMs >= LONG_MS) this.longMs += lateMs;
    // The slow timer sees only the end of a stall.
    if (lateMs >= LONG_MS / 3) this.#closeUntilMs = nowMs + CLOSE_FOR_MS;
    this.start();
  }
}
