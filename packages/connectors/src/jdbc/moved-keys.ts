/** Producers choose a partition by the bytes of a key, so another schema moves a key away from its earlier records. */
import { isDeepStrictEqual } from 'node:util';
import type { ProblemReporter, Schema } from '@odradek/connect';
import { isRegistered } from '../registry/histories.ts';
import { keysOutOfOrder } from './problems.ts';
import type { RowRecord } from './row-shape.ts';

export class MovedKeys {
  readonly #task: ProblemReporter;
  /** The topics with several partitions that have not been reported, with the schema of their last key. */
  readonly #watched = new Map<string, Schema | undefined>();
  readonly #settled = new Set<string>();

  constructor(task: ProblemReporter) {
    this.#task = task;
  }

  notePartitions(topic: string, count: number): void {
    if (count > 1 && !this.#settled.has(topic)) this.#watched.set(topic, this.#watched.get(topic));
  }

  note({ origin: { topic }, keySchema, keepsPartition }: RowRecord): void {
    if (keepsPartition) return this.#forget(topic);
    const last = this.#watched.get(topic);
    if (keySchema === undefined || keySchema === last || !this.#watched.has(topic)) return;
    this.#watched.set(topic, keySchema);
    if (last === undefined) return;
    // Two ids may differ only in what Connect's schemas leave out, such as a comment.
    if (!(isRegistered(last) && isRegistered(keySchema)) && isDeepStrictEqual(last, keySchema))
      return;
    this.#forget(topic);
    this.#task.setProblem(
      keysOutOfOrder(topic),
      `the keys of ${topic} have several schemas, so the records of one row may be in several partitions, and an older one may have been written last`,
    );
  }

  #forget(topic: string): void {
    this.#watched.delete(topic);
    this.#settled.add(topic);
  }
}
