/**
 * Limits work to a number of bytes a second, on average over a short time: its user reports each
 * piece that is done, and waits if it was too fast.
 */
import type { Clock } from '@odradek/world';

/** The time over which the average is taken, as in Kafka's cleaner. */
const PERIOD_MS = 300;

export class Throttle {
  readonly #clock: Clock;
  readonly #bytesPerSecond: () => number;
  #startMs: number;
  #bytes = 0;
  #waitCount = 0;
  #stopped = false;

  constructor(clock: Clock, bytesPerSecond: () => number) {
    this.#clock = clock;
    this.#bytesPerSecond = bytesPerSecond;
    this.#startMs = clock.monotonicMs();
  }

  /** Answers a promise to wait for, or undefined when there is no need to wait. */
  did(bytes: number): void | Promise<void> {
    this.#bytes += bytes;
    const passedMs = this.#clock.monotonicMs() - this.#startMs;
    const dueMs = (this.#bytes / this.#bytesPerSecond()) * 1000;
    // A single large step must not wait for the period to end before it waits.
    if (passedMs < PERIOD_MS && dueMs < PERIOD_MS) return;
    if (dueMs > passedMs) return this.#waitUntilDue();
    this.#beginAgain();
  }

  /** Ends all waits soon. */
  stop(): void {
    this.#stopped = true;
  }

  /** Looks at the rate again and again, since it may be raised meanwhile. */
  async #waitUntilDue(): Promise<void> {
    const startMs = this.#startMs;
    const bytes = this.#bytes;
    const number = ++this.#waitCount;
    // Work that is reported meanwhile counts from the end of this wait on.
    this.#startMs += (bytes / this.#bytesPerSecond()) * 1000;
    this.#bytes = 0;
    while (!this.#stopped) {
      const untilMs = startMs + (bytes / this.#bytesPerSecond()) * 1000;
      const leftMs = untilMs - this.#clock.monotonicMs();
      // Otherwise it would cancel the time that later waits have reserved.
      if (number === this.#waitCount) this.#startMs = Math.min(this.#startMs, untilMs);
      if (leftMs <= 0) return;
      await this.#clock.sleep(Math.min(leftMs, PERIOD_MS));
    }
  }

  #beginAgain(): void {
    this.#startMs = this.#clock.monotonicMs();
    this.#bytes = 0;
  }
}
