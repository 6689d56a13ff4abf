/** Collects the results of a `sendEach` call, with a promise for each batch and not for each record. */
import { asError } from '../errors/errors.ts';
import type { Acknowledgement, Delivery } from './delivery.ts';

type Result = Acknowledgement | Error;

export class EachResult {
  /** By record: its batch, or the result of one that had to wait for a batch. */
  readonly #sources: (Delivery | Promise<Result>)[] = [];
  readonly #indexes: number[] = [];
  readonly #timestamps: number[] = [];

  add(source: Delivery | Promise<Result>, index: number, timestamp: number): void {
    this.#sources.push(source);
    this.#indexes.push(index);
    this.#timestamps.push(timestamp);
  }

  addLater(sending: Promise<Acknowledgement>): void {
    this.add(sending.catch(asError), -1, -1);
  }

  async all(): Promise<Result[]> {
    const results: Result[] = [];
    for (const source of this.#sources) {
      if (source instanceof Promise) {
        results.push(await source);
        continue;
      }
      if (!source.isSettled) await source.promise;
      const at = results.length;
      try {
        results.push(source.acknowledgement(this.#indexes[at] ?? -1, this.#timestamps[at] ?? -1));
      } catch (error) {
        results.push(asError(error));
      }
    }
    return results;
  }
}
