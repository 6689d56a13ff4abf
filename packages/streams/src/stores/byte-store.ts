/**
 * What all stores are built on: bytes by key, in the order of Java's `Bytes`. This file has the
 * implementation in memory, and `disk/` the one on disk.
 */
import type { ByteString } from '../records/bytes.ts';
import { valueAt } from './packed-entry.ts';
import { ABSENT, PackedMap } from './packed-map.ts';
import { SortedKeys } from './sorted-keys.ts';

export interface ByteStore {
  readonly size: number;
  get(key: ByteString): ByteString | undefined;
  set(key: ByteString, value: ByteString): void;
  delete(key: ByteString): void;
  /** The first key from this one on. */
  keyFrom(key: ByteString): ByteString | undefined;
  /** The first key after this one. */
  keyAfter(key: ByteString): ByteString | undefined;
  /** The last key before this one; without one, the last of all. */
  keyBefore(key: ByteString | undefined): ByteString | undefined;
}

/** The storage of one store in one task. Opening a name again returns the same object. */
export interface ByteStores {
  /** The byte stores that exist, including those of an earlier run. */
  readonly names: readonly string[];
  open(name: string): ByteStore;
  /** Deletes a byte store with its content. */
  drop(name: string): void;
  /** A number that is saved with the content, such as the latest timestamp. */
  number(name: string, initial: number): SavedNumber;
}

export interface SavedNumber {
  value: number;
}

class MemoryByteStore implements ByteStore {
  readonly #values = new PackedMap();
  /** Made when somebody first asks for it: many stores are only asked for single keys. */
  #sorted: SortedKeys | undefined;

  get size(): number {
    return this.#values.size;
  }

  get(key: ByteString): ByteString | undefined {
    const at = this.#values.find(key);
    return at === ABSENT ? undefined : valueAt(this.#values.buffer, at);
  }

  set(key: ByteString, value: ByteString | undefined): void {
    const values = this.#values;
    const { size } = values;
    values.set(key, value);
    this.#sorted?.follow(key, values.size - size);
    if (values.isSparse) values.compact();
  }

  delete(key: ByteString): void {
    if (this.#values.find(key) !== ABSENT) this.set(key, undefined);
  }

  keyFrom(key: ByteString): ByteString | undefined {
    return this.#order().from(key);
  }

  keyAfter(key: ByteString): ByteString | undefined {
    return this.#order().after(key);
  }

  keyBefore(key: ByteString | undefined): ByteString | undefined {
    return this.#order().before(key);
  }

  #order(): SortedKeys {
    this.#sorted ??= new SortedKeys(this.#values.keys());
    return this.#sorted;
  }
}

export class MemoryByteStores implements ByteStores {
  readonly #stores = new Map<string, MemoryByteStore>();
  readonly #numbers = new Map<string, SavedNumber>();

  get names(): readonly string[] {
    return Array.from(this.#stores.keys());
  }

  number(name: string, initial: number): SavedNumber {
    const number = this.#numbers.get(name) ?? { value: initial };
    this.#numbers.set(name, number);
    return number;
  }

  open(name: string): ByteStore {
    const known = this.#stores.get(name);
    if (known !== undefined) return known;
    const made = new MemoryByteStore();
    this.#stores.set(name, made);
    return made;
  }

  drop(name: string): void {
    this.#stores.delete(name);
  }
}
