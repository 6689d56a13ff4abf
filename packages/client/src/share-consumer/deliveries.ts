/**
 * Ends the lock of a record that this member has acquired again. A lock ends at the broker a little before it ends
 * here, and the broker would take a late acknowledgement of the earlier delivery for one of the later delivery.
 */
import type { Acquired } from './acquired.ts';

export class Deliveries {
  /** Those that may still be acknowledged in time, the oldest first. */
  readonly #all = new Set<Acquired>();

  add(acquired: Acquired, nowMs: number): void {
    const isRepeated = acquired.deliveryCountMax > 1;
    for (const earlier of this.#all) {
      if (earlier.hasExpired(nowMs)) this.#all.delete(earlier);
      else if (isRepeated) earlier.loseTo(acquired);
      else break;
    }
    this.#all.add(acquired);
  }

  /** All of these are acknowledged, and the broker has answered. */
  delete(acquired: Acquired): void {
    this.#all.delete(acquired);
  }
}
