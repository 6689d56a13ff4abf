/** The newest change of each key since the last commit: a hash table in typed arrays. */
import { emptyKeys, HASH_WORDS, type Keys } from './keys.ts';

/** In place of the number of a row. */
export const DELETED = -1;
/** The table has a newer row, from another partition. */
export const OUTDATED = -2;

export class Changes {
  count = 0;
  keys: Keys = emptyKeys(1024);
  /** For each change, the number of its row among those that wait for the commit. */
  rows = new Int32Array(1024);
  /** The index of a change, plus 1. */
  #slots = new Int32Array(4096);

  /** The index of the change with the key of that row, or -1. */
  find({ hashes }: Keys, row: number): number {
    return (this.#slots[this.#slotOf(hashes, HASH_WORDS * row)] ?? 0) - 1;
  }

  /** Does nothing if the key has a newer change. */
  put(keys: Keys, row: number, rowNumber: number): void {
    if (this.count === this.rows.length) this.#grow();
    const slot = this.#slotOf(keys.hashes, HASH_WORDS * row);
    let index = (this.#slots[slot] ?? 0) - 1;
    if (index >= 0 && isNewer(this.keys, index, keys, row)) return;
    if (index < 0) this.#slots[slot] = (index = this.count++) + 1;
    for (let word = 0; word < HASH_WORDS; word++)
      this.keys.hashes[HASH_WORDS * index + word] = keys.hashes[HASH_WORDS * row + word] ?? 0;
    this.keys.partitions[index] = keys.partitions[row] ?? 0;
    this.keys.timesMs[index] = keys.timesMs[row] ?? 0;
    this.rows[index] = rowNumber;
  }

  #slotOf(hashes: Int32Array, at: number): number {
    const slots = this.#slots;
    const own = this.keys.hashes;
    const mask = slots.length - 1;
    for (let slot = (hashes[at] ?? 0) & mask; ; slot = (slot + 1) & mask) {
      const start = HASH_WORDS * ((slots[slot] ?? 0) - 1);
      if (start < 0) return slot;
      let word = 0;
      while (word < HASH_WORDS && own[start + word] === hashes[at + word]) word++;
      if (word === HASH_WORDS) return slot;
    }
  }

  #grow(): void {
    const { keys, rows, count } = this;
    this.count = 0;
    this.keys = emptyKeys(2 * count);
    this.rows = new Int32Array(2 * count);
    this.#slots = new Int32Array(8 * count);
    for (let index = 0; index < count; index++) this.put(keys, index, rows[index] ?? 0);
  }
}

/**
 * Whether a row goes before one that was read after it. Within a partition the order of reading counts.
 * A key has records in several if the topic got more partitions, and there the time counts.
 */
export function isNewer(earlier: Keys, earlierRow: number, later: Keys, laterRow: number): boolean {
  return (
    earlier.partitions[earlierRow] !== later.partitions[laterRow] &&
    (earlier.timesMs[earlierRow] ?? 0) > (later.timesMs[laterRow] ?? 0)
  );
}
