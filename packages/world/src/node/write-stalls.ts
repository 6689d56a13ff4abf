/**
 * Notices when writes wait for the disk. Usually a write only copies into the page cache. When the disk
 * falls behind, the system pauses the writer, which should then not be the event loop.
 */
const STALL_MS = 20;
/** How long writes are left to the thread pool after a stall, as a multiple of its duration. */
const PAUSE_FACTOR = 20;

export class WriteStalls {
  readonly #nowMs: () => number;
  #stalledUntilMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Returns whether `write` was called. */
  runUnlessStalled(write: () => void): boolean {
    const startMs = this.#nowMs();
    if (startMs < this.#stalledUntilMs) return false;
    write();
    const tookMs = this.#nowMs() - startMs;
    if (tookMs >= STALL_MS) this.#stalledUntilMs = startMs + tookMs * PAUSE_FACTOR;
    return true;
  }
}
