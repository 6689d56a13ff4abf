/**
 * The embedded ordered store that keeps state on disk. Node's is SQLite (`node/sqlite-database.ts`).
 *
 * A transaction is always open. It may be larger than memory, and reads see its writes.
 */
import type { ByteString } from '../records/bytes.ts';

/** Opens or creates the database in an existing directory. */
export type OpenDatabase = (directory: string) => Database;

/** All methods throw a `DamagedStoreError` if the files are corrupt. */
export interface Database {
  /** The text that was given to the last `commit`; undefined for a new database. */
  readonly checkpoint: string | undefined;
  /** Opens or creates a table. */
  table(name: string): Table;
  drop(name: string): void;
  /** Saves all changes and the checkpoint atomically. */
  commit(checkpoint: string): void;
  /** Discards the changes since the last commit. */
  close(): void;
}

export interface Entry {
  readonly key: ByteString;
  readonly value: ByteString;
}

/** `last` ignores the key. */
export type Seek = 'from' | 'after' | 'before' | 'last';

export interface Table {
  count(): number;
  get(key: ByteString): ByteString | undefined;
  seek(where: Seek, key: ByteString): Entry | undefined;
  /** Writes distinct keys, fastest in ascending order. A key without a value is deleted. */
  write(keys: Iterable<ByteString>, valueOf: (key: ByteString) => ByteString | undefined): void;
}
