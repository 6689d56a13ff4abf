/** Limits a rate by making callers wait, so that no viewer can keep the brokers busy. */
import { setTimeout as sleep } from 'node:timers/promises';
import { HttpError } from '@odradek/rest';

const BURST_MS = 1000;
const WAIT_MS_MAX = 10_000;

export class Pace {
  readonly #perSecond: number;
  #paidUntilMs = Number.NEGATIVE_INFINITY;

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  /** Throws 429 if the wait would be too long. */
  async take(amount = 1): Promise<void> {
    const nowMs = performance.now();
    const waitMs = Math.max(this.#paidUntilMs - nowMs, -BURST_MS);
    if (waitMs > WAIT_MS_MAX) throw new HttpError(429, 'Too many requests. Try again shortly.');
    this.#paidUntilMs = nowMs + waitMs + (1000 * amount) / this.#perSecond;
    if (waitMs > 0) await sleep(waitMs);
  }
}
