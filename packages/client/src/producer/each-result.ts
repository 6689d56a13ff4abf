/** Collects the results of a `sendEach` call, with a promise for each batch and not for each record. */
import { asError } from '../errors/errors.ts';
import type { Acknowledgement, Delivery } from './delivery.ts';

type Result = Acknowledgement | Error;
type Source = Delivery | Promise<Result>;

export class EachResult {
  /** By record: its batch, or the result of one that had to wait for a batch. */
  readonly #sources: Source[];
  readonly #indexes: number[];
  readonly #timestamps: number[];
  #count = 0;

  /** There may be more records than expected. Arrays that grow one by one are copied several times. */
  constructor(expectedCount = 0) {
    this.#sources = Array<Source>(expectedCount);
    this.#indexes = Array<number>(expectedCount);
    this.#timestamps = Array<number>(expectedCount);
  }

  add(source: Source, index: number, timestamp: number): void {
    const at = this.#count++;
    this.#sources[at] = source;
    this.#indexes[at] = index;
    this.#timestamps[at] = timestamp;
  }

  addLater(sending: Promise<Acknowledgement>): void {
    this.add(sending.catch(asError), -1, -1);
  }

  async all(): Promise<Result[]> {
    const results = Array<Result>(this.#count);
    for (let at = this.#fill(results, 0); at < this.#count; at = this.#fill(results, at)) {
      const source = this.#sources[at];
      if (source instanceof Promise) results[at++] = await source;
      else await source?.promise;
    }
    return results;
  }

  /** Returns the index of the first record whose result is not there yet. */
  #fill(results: Result[], from: number): number {
    for (let at = from; at < this.#count; at++) {
      const source = this.#sources[at];
      if (source instanceof Promise || source?.isSettled !== true) return at;
      try {
        results[at] = source.acknowledgement(this.#indexes[at] ?? -1, this.#timestamps[at] ?? -1);
      } catch (error) {
        results[at] = asError(error);
      }
    }
    return this.#count;
  }
}
