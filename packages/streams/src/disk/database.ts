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

/** Rows in the order of their keys. */
export interface Table {
  /** The value of the first row whose key is not before this one. */
  from(key: ByteString): Buffer | undefined;
  /** The value of the last row before this key; without a key, of the last row. */
  before(key: ByteString | undefined): Buffer | undefined;
  /** Copies the value. */
  put(key: ByteString, value: Buffer): void;
  delete(key: ByteString): void;
}
