/** How long the writes of logs take, which acknowledgements wait for. One is shared by all logs of a node. */
import type { Clock } from '@odradek/world';

export class WriteTimes {
  /** Of the writes that have ended. */
  count = 0;
  slowCount = 0;
  totalMs = 0;
  totalBytes = 0;
  /** How many of the latest writes were slow in a row. */
  #slowInRow = 0;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #slowMs: number;
  /** The start of each write that has not ended, oldest first. A log has at most one. */
  readonly #underWay = new Map<Promise<void>, number>();

  constructor(clock: Pick<Clock, 'monotonicMs'>, slowMs: number) {
    this.#clock = clock;
    this.#slowMs = slowMs;
  }

  /** The age of the oldest write that has not ended; 0 if there is none. */
  get waitingMs(): number {
    const [startMs] = this.#underWay.values();
    return startMs === undefined ? 0 : this.nowMs() - startMs;
  }

  /** A single slow write may only be a pause of the process. */
  get isSlow(): boolean {
    return this.#slowInRow > 1;
  }

  nowMs(): number {
    return this.#clock.monotonicMs();
  }

  /** `written` is what the write has returned. */
  add(startMs: number, bytes: number, written: void | Promise<void>): void {
    if (written === undefined) this.#ended(startMs, bytes);
    else this.#await(startMs, bytes, written);
  }

  #await(startMs: number, bytes: number, written: Promise<void>): void {
    this.#underWay.set(written, startMs);
    const ended = (): void => {
      this.#underWay.delete(written);
      this.#ended(startMs, bytes);
    };
    written.then(ended, ended);
  }

  #ended(startMs: number, bytes: number): void {
    this.count++;
    const tookMs = this.nowMs() - startMs;
    if (tookMs >= this.#slowMs) this.slowCount++;
    this.#slowInRow = tookMs >= this.#slowMs ? this.#slowInRow + 1 : 0;
    this.totalMs += tookMs;
    this.totalBytes += bytes;
  }
}
