/** How many jobs a worker holds beyond those that run: none if they are slow, a batch if they are fast. */

/** Enough work to cover a fetch, and too little for another worker to be quicker. */
const AHEAD_MS = 20;
/** A quarter of the records that a broker locks of one partition by default. */
const JOBS_MAX = 500;
const NEW_WEIGHT = 1 / 16;

export class FetchAhead {
  readonly #concurrency: number;
  #averageMs = 0;
  /** A few fast jobs prove little, so it holds no more jobs than it has seen. */
  #seenCount = 0;

  constructor(concurrency: number) {
    this.#concurrency = concurrency;
  }

  get count(): number {
    if (this.#averageMs >= AHEAD_MS) return 0;
    const fitting = Math.floor((this.#concurrency * AHEAD_MS) / this.#averageMs);
    return Math.min(fitting, this.#seenCount);
  }

  note(durationMs: number): void {
    if (this.#seenCount < JOBS_MAX) this.#seenCount += 1;
    const weight = Math.max(NEW_WEIGHT, 1 / this.#seenCount);
    this.#averageMs += (durationMs - this.#averageMs) * weight;
  }
}
