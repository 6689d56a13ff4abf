/**
 * A table on disk behind a buffer in memory, which collects writes and keeps what was read. A table
 * that has fitted into the buffer since it was created is never read from disk.
 */
import type { ByteString } from '../records/bytes.ts';
import { type ByteStore, MemoryByteStore } from '../stores/byte-store.ts';
import type { Entry, Seek, Table } from './database.ts';

/** The heap that an entry takes in addition to its key and value. */
const ENTRY_BYTES = 100;

export class BufferedTable implements ByteStore {
  readonly #table: Table;
  #buffer = new MemoryByteStore();
  /** Keys whose last change is not in the table yet. Deleted ones are missing from the buffer. */
  readonly #dirty = new Set<ByteString>();
  /** Whether the buffer has all entries. */
  #isComplete: boolean;
  /** The result of the last seek, whose value is usually read next. */
  #found: Entry | undefined;
  bufferBytes = 0;

  constructor(table: Table) {
    this.#table = table;
    this.#isComplete = table.seek('last', '') === undefined;
  }

  get size(): number {
    if (this.#isComplete) return this.#buffer.size;
    this.writeOut();
    return this.#table.count();
  }

  get(key: ByteString): ByteString | undefined {
    const buffered = this.#buffer.get(key);
    if (buffered !== undefined || this.#isComplete || this.#dirty.has(key)) return buffered;
    if (this.#found?.key === key) return this.#found.value;
    const value = this.#table.get(key);
    if (value !== undefined) this.#keep(key, value);
    return value;
  }

  set(key: ByteString, value: ByteString): void {
    this.#keep(key, value);
    this.#dirty.add(key);
  }

  delete(key: ByteString): void {
    this.#buffer.delete(key);
    this.#dirty.add(key);
    this.bufferBytes += ENTRY_BYTES + key.length;
  }

  keyFrom(key: ByteString): ByteString | undefined {
    return this.#isComplete ? this.#buffer.keyFrom(key) : this.#seek('from', key);
  }

  keyAfter(key: ByteString): ByteString | undefined {
    return this.#isComplete ? this.#buffer.keyAfter(key) : this.#seek('after', key);
  }

  keyBefore(key: ByteString | undefined): ByteString | undefined {
    if (this.#isComplete) return this.#buffer.keyBefore(key);
    return key === undefined ? this.#seek('last', '') : this.#seek('before', key);
  }

  /** Writes the changes into the database's open transaction. */
  writeOut(): void {
    if (this.#dirty.size === 0) return;
    this.#table.write(Array.from(this.#dirty).sort(), (key) => this.#buffer.get(key));
    this.#dirty.clear();
    this.#found = undefined;
  }

  /** Frees the buffer. */
  evict(): void {
    this.writeOut();
    this.#buffer = new MemoryByteStore();
    this.#isComplete = false;
    this.bufferBytes = 0;
  }

  #keep(key: ByteString, value: ByteString): void {
    const old = this.#buffer.get(key);
    this.bufferBytes += value.length + (old === undefined ? ENTRY_BYTES + key.length : -old.length);
    this.#buffer.set(key, value);
  }

  #seek(where: Seek, key: ByteString): ByteString | undefined {
    this.writeOut();
    this.#found = this.#table.seek(where, key);
    return this.#found?.key;
  }
}
