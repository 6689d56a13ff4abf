/** The state of one task: numbered tables of sorted bytes, which share a changelog. */
import type { ByteStore, ByteStores } from '@odradek/streams/operators';
import { AFTER } from './key-format.ts';

/** `key` begins with the number of its table. */
type Log = (key: string, value: string | undefined) => void;

export const TABLES_MAX = 256;

export class Tables {
  /** Of all keys and values. Whoever restores the tables sets it. */
  byteCount = 0;
  /** By their numbers. */
  readonly names: string[] = [];
  readonly #stores: ByteStores;
  readonly #log: Log;

  constructor(stores: ByteStores, log: Log) {
    this.#stores = stores;
    this.#log = log;
  }

  open(number: number, name: string): Table {
    this.names[number] = name;
    const prefix = String.fromCharCode(number);
    return new Table(this.#storeOf(number), (key, value, growth) => {
      this.byteCount += growth;
      this.#log(prefix + key, value);
    });
  }

  restore(key: string, value: string | undefined): void {
    const store = this.#storeOf(key.charCodeAt(0));
    if (value === undefined) store.delete(key.slice(1));
    else store.set(key.slice(1), value);
  }

  #storeOf(number: number): ByteStore {
    return this.#stores.open(`table${number}`);
  }
}

type OnChange = (key: string, value: string | undefined, growth: number) => void;

export class Table {
  readonly #store: ByteStore;
  readonly #onChange: OnChange;

  constructor(store: ByteStore, onChange: OnChange) {
    this.#store = store;
    this.#onChange = onChange;
  }

  get(key: string): string | undefined {
    return this.#store.get(key);
  }

  /** `undefined` deletes the key. */
  put(key: string, value: string | undefined): void {
    const before = this.#store.get(key);
    if (value === before) return;
    if (value === undefined) this.#store.delete(key);
    else this.#store.set(key, value);
    this.#onChange(key, value, sizeOf(key, value) - sizeOf(key, before));
  }

  /** Adds an entry whose key is `place` and a number, after the others that are there. Returns that key. */
  append(place: string, value: string): string {
    const last = this.last(place, place + AFTER);
    const number = last === undefined ? 0 : Number.parseInt(last.slice(place.length + 1), 36) + 1;
    const digits = number.toString(36);
    // With the length first, the keys sort as the numbers do.
    const key = place + String.fromCharCode(digits.length) + digits;
    this.put(key, value);
    return key;
  }

  /** The first key from `start` on, if it is below `end`. A table is only sorted once this is asked. */
  first(start: string, end: string): string | undefined {
    const key = this.#store.keyFrom(start);
    return key !== undefined && key < end ? key : undefined;
  }

  next(after: string, end: string): string | undefined {
    const key = this.#store.keyAfter(after);
    return key !== undefined && key < end ? key : undefined;
  }

  /** The last key below `end`, if it is not below `start`. */
  last(start: string, end: string): string | undefined {
    const key = this.#store.keyBefore(end);
    return key !== undefined && key >= start ? key : undefined;
  }

  /** Returns false if the budget ended first. `visit` sees each entry before it is deleted, and returns false to stop. */
  deleteRange(
    start: string,
    end: string,
    budget: Budget,
    visit?: (key: string) => boolean,
  ): boolean {
    for (let key = this.first(start, end); key !== undefined; key = this.next(key, end)) {
      if (budget.left-- <= 0 || visit?.(key) === false) return false;
      this.put(key, undefined);
    }
    return true;
  }
}

/** How many entries may still be visited before the next commit, which must not wait too long. */
export interface Budget {
  left: number;
}

function sizeOf(key: string, value: string | undefined): number {
  return value === undefined ? 0 : key.length + value.length;
}
