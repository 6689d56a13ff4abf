/**
 * The events of a simulation, one in each line, with a hash of all lines. Two runs with the same
 * seed must have the same hash; otherwise the first different line shows the cause.
 */
import type { Mark } from '@odradek/world/marks';

export interface TraceOptions {
  /** The number of last lines to keep; none by default. */
  readonly keep?: number;
  /** Called for each line. */
  readonly write?: (line: string) => void;
}

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;
/** The second half of the hash uses another start value and another odd factor. */
const OTHER_OFFSET = 0x2f4a9b11;
const OTHER_PRIME = 0x85ebca6b;

export class Trace {
  /** The rare branches that processes have reached. */
  readonly marks: Set<Mark> = new Set();
  readonly #keep: number;
  readonly #write: ((line: string) => void) | undefined;
  #lines: string[] = [];
  #count = 0;
  #left = FNV_OFFSET;
  #right = OTHER_OFFSET;

  constructor(options: TraceOptions = {}) {
    this.#keep = options.keep ?? 0;
    this.#write = options.write;
  }

  add(atMs: number, who: string, what: string): void {
    this.#count += 1;
    // Most runs only need the hash, so the line is not built for it.
    this.#left = Math.imul(this.#left ^ Math.round(atMs * 1000), FNV_PRIME);
    this.#updateHash(who);
    this.#updateHash(what);
    if (this.#write === undefined && this.#keep === 0) return;
    const line = `${atMs.toFixed(3)} ${who} ${what}`;
    this.#write?.(line);
    if (this.#keep === 0) return;
    this.#lines.push(line);
    if (this.#lines.length >= 2 * this.#keep) this.#lines = this.#lines.slice(-this.#keep);
  }

  get count(): number {
    return this.#count;
  }

  /** 16 hexadecimal digits for all lines so far. */
  get hash(): string {
    return hex(this.#left) + hex(this.#right);
  }

  /** The last lines. */
  get lines(): readonly string[] {
    return this.#keep === 0 ? [] : this.#lines.slice(-this.#keep);
  }

  #updateHash(line: string): void {
    let left = this.#left;
    let right = this.#right;
    for (let index = 0; index < line.length; index += 1) {
      const code = line.charCodeAt(index);
      left = Math.imul(left ^ code, FNV_PRIME);
      right = Math.imul(right ^ code, OTHER_PRIME) ^ (right >>> 13);
    }
    this.#left = Math.imul(left ^ 10, FNV_PRIME);
    this.#right = Math.imul(right ^ 10, OTHER_PRIME);
  }
}

function hex(value: number): string {
  return (value >>> 0).toString(16).padStart(8, '0');
}
