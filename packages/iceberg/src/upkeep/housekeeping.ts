/** Looks after a table between its commits, in short turns. */
import type { OwnName } from '../table/files.ts';
import { mergeFiles } from './merge.ts';
import type { Upkeep } from './rewrite.ts';
import { sweep } from './sweep.ts';

const TURN_MS = 100;
/** A sweep lists all files of the table. */
const COMMITS_PER_SWEEP = 50;
const COMMITS_AFTER_FAILURE = 10;

export class Housekeeping {
  readonly #upkeep: Upkeep;
  readonly #onOutcome: (failure: string | undefined) => void;
  #steps: AsyncGenerator<void> | undefined;
  /** Both are sequence numbers. */
  #sweepDueAt = 0;
  #retryAt = 0;

  /** `onOutcome` gets the reason of a failure, and nothing after a success. */
  constructor(upkeep: Upkeep, onOutcome: (failure: string | undefined) => void) {
    this.#onOutcome = onOutcome;
    this.#upkeep = upkeep;
  }

  get isBusy(): boolean {
    return this.#steps !== undefined;
  }

  /** Call it right after a commit: no stored file then waits for one, and no earlier commit can still succeed. */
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

  /** Its failure must not keep records from the table. If it hides a commit, the next one finds that out. */
  async *#round(settled: Omit<OwnName, 'tag'>): AsyncGenerator<void> {
    const { table } = this.#upkeep;
    const sequence = table.metadata['last-sequence-number'];
    if (sequence < this.#retryAt) return;
    try {
      if (sequence >= this.#sweepDueAt) {
        yield* sweep(table, settled);
        this.#sweepDueAt = sequence + COMMITS_PER_SWEEP;
      }
      yield* mergeFiles(this.#upkeep);
      this.#onOutcome(undefined);
    } catch (error) {
      this.#retryAt = sequence + COMMITS_AFTER_FAILURE;
      this.#onOutcome((error as Error).message);
    }
  }
}
