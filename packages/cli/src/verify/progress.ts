/** Counts what a verification or a copy has read, and shows it on standard error while it takes long. */
import type { Context } from '../process/context.ts';

const SHOW_MS = 2000;

export class Progress {
  readonly #context: Context;
  readonly #total: number;
  readonly #verb: string;
  #shownMs = performance.now();
  partitions = 0;
  bytes = 0;

  constructor(context: Context, total: number, verb = 'checked') {
    this.#verb = verb;
    this.#context = context;
    this.#total = total;
  }

  get text(): string {
    return `${this.partitions} of ${this.#total} partitions, ${(this.bytes / 1e6).toFixed(1)} MB`;
  }

  /** Throws if the command was interrupted. */
  read(bytes: number): void {
    this.#context.signal.throwIfAborted();
    this.bytes += bytes;
    if (performance.now() - this.#shownMs < SHOW_MS) return;
    this.#shownMs = performance.now();
    this.#context.printError(`${this.#verb} ${this.text}`);
  }
}
