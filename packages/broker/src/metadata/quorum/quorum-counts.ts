/** What the metrics of the quorum are made of. */
import type { Clock } from '@odradek/world';

export class QuorumCounts {
  appendedRecords = 0;
  fetchedRecords = 0;
  requests = 0;
  responses = 0;
  /** Of the appends that were timed, which is one at a time. */
  commits = 0;
  commitMs = 0;
  readonly #clock: Clock;
  #timed: { readonly endOffset: number; readonly sinceMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  appended(recordCount: number, endOffset: number): void {
    this.appendedRecords += recordCount;
    this.#timed ??= { endOffset, sinceMs: this.#clock.monotonicMs() };
  }

  committed(offset: number): void {
    if (this.#timed === undefined || offset < this.#timed.endOffset) return;
    this.commits++;
    this.commitMs += this.#clock.monotonicMs() - this.#timed.sinceMs;
    this.#timed = undefined;
  }
}
