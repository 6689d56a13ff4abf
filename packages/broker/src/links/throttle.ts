/** Limits the bytes that the fetchers of one link take in a second, and counts them. */
import type { AbortSignalLike, Clock } from '@odradek/world';

export class Throttle {
  totalBytes: number;
  readonly #clock: Clock;
  readonly #bytesPerSecond: number;
  /** When all that was counted is paid for. */
  #freeMs = 0;

  constructor(clock: Clock, bytesPerSecond: number, totalBytes: number) {
    this.#clock = clock;
    this.#bytesPerSecond = bytesPerSecond;
    this.totalBytes = totalBytes;
  }

  get bytesAtOnce(): number {
    return Math.ceil(this.#bytesPerSecond / 4);
  }

  count(bytes: number): void {
    this.totalBytes += bytes;
    if (this.#bytesPerSecond === Number.POSITIVE_INFINITY) return;
    this.#freeMs =
      Math.max(this.#freeMs, this.#clock.monotonicMs()) + (1000 * bytes) / this.#bytesPerSecond;
  }

  admitted(signal: AbortSignalLike): Promise<void> | undefined {
    const delayMs = this.#freeMs - this.#clock.monotonicMs();
    return delayMs > 0 ? this.#clock.sleep(delayMs, signal) : undefined;
  }
}
