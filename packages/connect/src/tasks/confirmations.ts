/**
 * Holds back what tells a source that its records are safe, until the standby site has them too. The other system
 * may then forget them, and after a failover nobody would have them. Without a standby, nothing is held.
 */
import type { Tenure } from '@odradek/client/compacted-topic';
import type { Clock } from '@odradek/world';

interface Held {
  readonly acknowledgedMs: number;
  readonly bytes: number;
  readonly confirm: () => void;
}

/** A standby that is this far behind is not waited for, or it would fill the other system's disk. */
const HOLD_MS_MAX = 15 * 60_000;
const BYTES_MAX = 32 * 1024 * 1024;
const CHECK_MS = 100;

export class Confirmations implements Disposable {
  readonly #tenure: Tenure;
  readonly #clock: Clock;
  readonly #onError: (error: unknown) => void;
  readonly #held = new Set<Held>();
  #bytes = 0;
  #timer: ReturnType<Clock['after']> | undefined;

  constructor(tenure: Tenure, clock: Clock, onError: (error: unknown) => void) {
    this.#tenure = tenure;
    this.#clock = clock;
    this.#onError = onError;
  }

  /** They are called in this order. `bytesOf` estimates the memory that `confirm` keeps. */
  add(confirm: () => void, bytesOf: () => number): void {
    const acknowledgedMs = this.#clock.monotonicMs();
    if (this.#held.size === 0 && this.#isDue(acknowledgedMs)) return confirm();
    const bytes = bytesOf();
    this.#held.add({ acknowledgedMs, bytes, confirm });
    this.#bytes += bytes;
    this.#release();
  }

  /** The rest is never confirmed, so the other system keeps it for the next run. */
  [Symbol.dispose](): void {
    this.#timer?.cancel();
    this.#held.clear();
  }

  #isDue(acknowledgedMs: number): boolean {
    const tenure = this.#tenure;
    if (tenure.isAtStandby(acknowledgedMs)) return true;
    if (tenure.writableMs() <= 0) return false;
    return this.#bytes > BYTES_MAX || !tenure.isAtStandby(this.#clock.monotonicMs() - HOLD_MS_MAX);
  }

  #release(): void {
    for (const held of this.#held) {
      if (!this.#isDue(held.acknowledgedMs)) break;
      this.#held.delete(held);
      this.#bytes -= held.bytes;
      held.confirm();
    }
    if (this.#held.size > 0) this.#timer ??= this.#clock.after(CHECK_MS, () => this.#check());
  }

  #check(): void {
    this.#timer = undefined;
    try {
      this.#release();
    } catch (error) {
      this.#onError(error);
    }
  }
}
