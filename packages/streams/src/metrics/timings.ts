/** Counts operations and their durations. Averages and maximums cover the last two sample periods. */

interface Period {
  count: number;
  sumMs: number;
  maxMs: number;
}

export class Timings {
  total = 0;
  #current: Period = { count: 0, sumMs: 0, maxMs: 0 };
  #previous: Period = { ...this.#current };

  get averageMs(): number {
    const count = this.#current.count + this.#previous.count;
    return count === 0 ? 0 : this.recentMs / count;
  }

  get maxMs(): number {
    return Math.max(this.#current.maxMs, this.#previous.maxMs);
  }

  get recentMs(): number {
    return this.#current.sumMs + this.#previous.sumMs;
  }

  /** Operations that were timed together count as equally long. */
  add(durationMs: number, count = 1): void {
    const period = this.#current;
    this.total += count;
    period.count += count;
    period.sumMs += durationMs;
    period.maxMs = Math.max(period.maxMs, durationMs / count);
  }

  startPeriod(): void {
    this.#previous = this.#current;
    this.#current = { count: 0, sumMs: 0, maxMs: 0 };
  }
}
