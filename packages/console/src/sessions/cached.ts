/** An answer that is expensive for the cluster. The longer it took, the longer it is reused. */
import { setTimeout as sleep } from 'node:timers/promises';

const REUSE_FACTOR = 100;
const FRESH_MS_MIN = 1000;
const FRESH_MS_MAX = 20_000;
/** Up to this age, an answer is still used while the next one loads. */
const STALE_MS_MAX = 30_000;
/** What usually loads in half this time is worth waiting for. */
const PATIENCE_MS = 50;

export class Cached<Value> {
  readonly #load: () => Promise<Value>;
  #known: { value: Value; loadedMs: number; costMs: number } | undefined;
  #loading: Promise<Value> | undefined;
  /** The first answer is slow because connections are opened, so it does not count as expensive. */
  #lastLoadMs = 0;

  constructor(load: () => Promise<Value>) {
    this.#load = load;
  }

  /** Of the answer that `get` has just given. */
  get ageMs(): number {
    return this.#known === undefined ? 0 : performance.now() - this.#known.loadedMs;
  }

  async get(): Promise<Value> {
    const known = this.#known;
    if (known === undefined || this.ageMs > STALE_MS_MAX) return this.refresh();
    if (this.ageMs <= freshMsOf(known.costMs)) return known.value;
    const next = this.refresh();
    // After a failure the next caller waits, and so gets to see the error.
    next.catch(() => this.clear());
    if (known.costMs > PATIENCE_MS / 2) return known.value;
    return Promise.race([next, sleep(PATIENCE_MS, known.value)]);
  }

  /** For what only orders a list. Unlike `get`, it does not replace a single slow answer soon. */
  async getForOrder(): Promise<Value> {
    const known = this.#known;
    return known !== undefined && this.ageMs <= freshMsOf(this.#lastLoadMs)
      ? known.value
      : this.get();
  }

  clear(): void {
    this.#known = undefined;
    this.#loading = undefined;
  }

  /** For an answer that is cached in its turn, whose age would otherwise add to this one's. */
  async refresh(): Promise<Value> {
    if (this.#loading !== undefined) return this.#loading;
    const startMs = performance.now();
    const loading = this.#load();
    this.#loading = loading;
    try {
      const value = await loading;
      const loadedMs = performance.now();
      // One slow answer, as when a broker has just failed, should be replaced soon.
      const costMs = Math.min(this.#lastLoadMs, loadedMs - startMs);
      this.#lastLoadMs = loadedMs - startMs;
      if (this.#loading === loading) this.#known = { value, loadedMs, costMs };
      return value;
    } finally {
      if (this.#loading === loading) this.#loading = undefined;
    }
  }
}

function freshMsOf(costMs: number): number {
  return Math.min(FRESH_MS_MAX, FRESH_MS_MIN + REUSE_FACTOR * costMs);
}
