/**
 * What an operator has in hand until the next flush, by key. Nearly each key is a new text, which a `Map` would
 * first enter into V8's table of all names. That costs more than the rest of the work for a row.
 */
import { hashOf, hashSeed } from '@odradek/streams/operators';

const SLOTS_MIN = 64;

export class KeyMap<Item> {
  readonly #seed = hashSeed();
  /** Each is a pair of a hash, and an index plus 1. At most half of them are used. */
  #slots = new Int32Array(2 * SLOTS_MIN);
  #keys: string[] = [];
  #items: Item[] = [];
  /** The last lookup, because the same key often follows. */
  #key: string | undefined;
  #hash = 0;
  #slot = 0;

  get(key: string): Item | undefined {
    const number = this.#slots[this.#find(key) + 1] ?? 0;
    return number === 0 ? undefined : this.#items[number - 1];
  }

  /** The key must be new. */
  add(key: string, item: Item): Item {
    const slot = this.#find(key);
    this.#slots[slot] = this.#hash;
    this.#slots[slot + 1] = this.#keys.push(key);
    this.#items.push(item);
    if (4 * this.#keys.length > this.#slots.length) this.#grow();
    return item;
  }

  /** Empties it, and then visits what it had, in the order in which that was added. */
  drain(visit: (key: string, item: Item) => void): void {
    const [keys, items] = [this.#keys, this.#items];
    if (keys.length === 0) return;
    const isRoomy = this.#slots.length > 16 * Math.max(SLOTS_MIN, keys.length);
    this.#slots = isRoomy ? new Int32Array(2 * SLOTS_MIN) : this.#slots.fill(0);
    this.#keys = [];
    this.#items = [];
    this.#key = undefined;
    for (let index = 0; index < keys.length; index++)
      visit(keys[index] as string, items[index] as Item);
  }

  /** The slot of the key, or an empty one. */
  #find(key: string): number {
    if (key === this.#key) return this.#slot;
    const slots = this.#slots;
    const hash = hashOf(key, this.#seed);
    const mask = slots.length - 2;
    for (let slot = (hash << 1) & mask; ; slot = (slot + 2) & mask) {
      const number = slots[slot + 1] ?? 0;
      if (number !== 0 && (slots[slot] !== hash || this.#keys[number - 1] !== key)) continue;
      this.#key = key;
      this.#hash = hash;
      return (this.#slot = slot);
    }
  }

  #grow(): void {
    const old = this.#slots;
    const slots = (this.#slots = new Int32Array(4 * old.length));
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let slot = ((old[from] ?? 0) << 1) & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[from] ?? 0;
      slots[slot + 1] = old[from + 1] ?? 0;
    }
    this.#key = undefined;
  }
}
