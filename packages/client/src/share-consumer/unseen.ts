/**
 * The records that are locked for this member, and that the application has not seen. A delivery counts
 * only if it has, so these are given back as unseen whenever the reader will not get to them: the end of
 * their lock or of the session would use up one of their attempts.
 */
import type { Acquired } from './acquired.ts';

export class UnseenRecords {
  /** Bounded by the records that brokers lock at a time. */
  readonly #all = new Set<Acquired>();
  readonly #isLocked: (acquired: Acquired) => boolean;
  readonly #send: (acquired: Acquired) => void;

  constructor(parts: {
    readonly isLocked: (acquired: Acquired) => boolean;
    readonly send: (acquired: Acquired) => void;
  }) {
    this.#isLocked = parts.isLocked;
    this.#send = parts.send;
  }

  add(acquired: Acquired): void {
    for (const each of this.#all) {
      if (!each.hasUnseen || !this.#isLocked(each)) this.#all.delete(each);
    }
    this.#all.add(acquired);
  }

  /** Gives back what the application has not seen of these. */
  giveBack(acquired: Acquired): void {
    this.#all.delete(acquired);
    if (!acquired.hasUnseen || !this.#isLocked(acquired)) return;
    acquired.giveBackUnseen();
    this.#send(acquired);
  }

  /** Except for batches that the application has, and may still be going through. */
  giveBackWaiting(): void {
    for (const acquired of this.#all) if (!acquired.isHandedOut) this.giveBack(acquired);
  }

  giveBackAll(): void {
    for (const acquired of this.#all) this.giveBack(acquired);
  }
}
