/** Looks after a table between its commits, in short turns. */
import type { OwnName } from '../table/files.ts';
import { mergeFiles } from './merge.ts';
import type { Upkeep } from './rewrite.ts';
import { sweep } from './sweep.ts';

const TURN_MS = 100;
/** A sweep lists all files of the table. */
const COMMITS_PER_SWEEP = 50;

export class Housekeeping {
  readonly #upkeep: Upkeep;
  #steps: AsyncGenerator<void> | undefined;
  #sweepDueAt = 0;

  constructor(upkeep: Upkeep) {
    this.#upkeep = upkeep;
  }

  get isBusy(): boolean {
    return this.#steps !== undefined;
  }

  /** Call it only when no stored file waits for a commit, apart from its own. */
  begin(): void {
    this.#steps ??= this.#round(this.#upkeep.table.nextName);
  }

  /** A later sweep removes what it has stored. */
  cancel(): void {
    this.#steps = undefined;
  }

  async work(): Promise<void> {
    const endMs = performance.now() + TURN_MS;
    while (this.#steps !== undefined && performance.now() < endMs)
      if ((await this.#steps.next()).done) this.#steps = undefined;
  }

  async *#round(settled: Omit<OwnName, 'tag'>): AsyncGenerator<void> {
    const { table } = this.#upkeep;
    yield* mergeFiles(this.#upkeep);
    const sequence = table.metadata['last-sequence-number'];
    if (sequence < this.#sweepDueAt) return;
    this.#sweepDueAt = sequence + COMMITS_PER_SWEEP;
    yield* sweep(table, settled);
  }
}
