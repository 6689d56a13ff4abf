/**
 * One task's part in making a view's topic equal to its state, after another version has written that topic.
 * It is told each key that the topic has, deletes those that it lacks, and then writes all its rows.
 * All of that may be repeated, so a task that moves simply begins again.
 */
import type { Buffer } from 'node:buffer';
import type { Budget } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import type { TableOutput, Write } from './table-output.ts';

export interface FoundKey {
  readonly bytes: Buffer;
  /** `undefined` if this version writes other keys. */
  readonly read: { readonly key: Row; readonly copy: number } | undefined;
}

export class Handover {
  /** Whoever adds to it waits while it is long. */
  readonly found: FoundKey[] = [];
  hasAllKeys = false;
  readonly #output: TableOutput;
  readonly #write: Write;
  #rewrittenUpTo = '';

  constructor(output: TableOutput, write: Write) {
    this.#output = output;
    this.#write = write;
  }

  /** Called after the output's flush. Returns whether the work is done. */
  step(budget: Budget): boolean {
    for (const { bytes, read } of this.found.splice(0))
      if (read === undefined || this.#output.rowsOf(read.key).length <= read.copy)
        this.#write(bytes, null);
    if (!this.hasAllKeys) return false;
    const next = this.#output.rewrite(this.#rewrittenUpTo, budget);
    this.#rewrittenUpTo = next ?? '';
    return next === undefined;
  }
}
