/**
 * State on disk in SQLite, which is part of Node: see docs/internals/decisions/0025-streams-state-in-sqlite.md.
 *
 * SQLite notices damage to the structure of its pages only, so each row has a checksum.
 */
import { join } from 'node:path';
import { getBuiltinModule } from 'node:process';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { DamagedStoreError, type Database, InfrastructureError, type Table } from '../index.ts';
import { bufferOf, contentBytes } from '../records/bytes.ts';

/** With a write-ahead log, `normal` may lose the last commits in a power cut, but corrupts nothing. */
const SETUP = `
  PRAGMA locking_mode = exclusive;
  PRAGMA journal_mode = wal;
  PRAGMA synchronous = normal;
  PRAGMA journal_size_limit = 16777216;
  PRAGMA secure_delete = on;
  BEGIN;
  CREATE TABLE IF NOT EXISTS checkpoint (id INTEGER PRIMARY KEY, content TEXT NOT NULL)`;
/** The write-ahead log keeps old pages, with deleted values, until it is emptied. That waits for the disk. */
const COMMITS_PER_TRUNCATION = 10;
const SQLITE_CORRUPT = 11;
const SQLITE_NOTADB = 26;

export class SqliteDatabase implements Database {
  readonly checkpoint: string | undefined;
  readonly #directory: string;
  readonly #sqlite: DatabaseSync;
  /** SQLite may roll back after an error, so no later call may succeed, even if that error was caught. */
  #failure: Error | undefined;
  /** Since the first change that the write-ahead log has. After a crash it has those of the last run. */
  #commitCount: number | undefined;

  constructor(directory: string) {
    this.#directory = directory;
    // Loaded on first use, so that an application without stores on disk does not pay for it.
    const sqlite = getBuiltinModule('node:sqlite');
    this.#sqlite = this.#guard(() => new sqlite.DatabaseSync(join(directory, 'store.sqlite')));
    try {
      const row = this.#guard(() => {
        this.#sqlite.exec(SETUP);
        return this.#sqlite.prepare('SELECT content FROM checkpoint').get();
      });
      this.checkpoint = row === undefined ? undefined : String(row['content']);
      if (row !== undefined) this.#commitCount = 0;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  table(name: string): Table {
    const table = quoted(name);
    const prepare = (sql: string): StatementSync => this.#guard(() => this.#sqlite.prepare(sql));
    this.#guard(() =>
      this.#sqlite.exec(
        `CREATE TABLE IF NOT EXISTS ${table} (key BLOB UNIQUE, crc INTEGER, value BLOB)`,
      ),
    );
    const select = (rest: string): StatementSync =>
      prepare(`SELECT crc, value FROM ${table} ${rest} LIMIT 1`);
    const from = select('WHERE key >= ? ORDER BY key');
    const before = select('WHERE key < ? ORDER BY key DESC');
    const last = select('ORDER BY key DESC');
    const remove = prepare(`DELETE FROM ${table} WHERE key = ?`);
    const put = prepare(`INSERT INTO ${table} VALUES (?, ?, ?)
      ON CONFLICT (key) DO UPDATE SET crc = excluded.crc, value = excluded.value`);
    return {
      from: (key) => this.#read(from, bound(key)),
      before: (key) => (key === undefined ? this.#read(last) : this.#read(before, bound(key))),
      put: (key, value) => this.#change(() => put.run(bound(key), crc32(value), value)),
      delete: (key) => this.#change(() => remove.run(bound(key))),
    };
  }

  drop(name: string): void {
    this.#change(() => this.#sqlite.exec(`DROP TABLE ${quoted(name)}`));
  }

  commit(checkpoint: string): void {
    this.#guard(() => {
      this.#sqlite.prepare('REPLACE INTO checkpoint VALUES (0, ?)').run(checkpoint);
      this.#sqlite.exec('COMMIT');
      if (this.#commitCount !== undefined && ++this.#commitCount >= COMMITS_PER_TRUNCATION) {
        this.#sqlite.exec('PRAGMA wal_checkpoint(TRUNCATE)');
        this.#commitCount = undefined;
      }
      this.#sqlite.exec('BEGIN');
    });
  }

  close(): void {
    this.#sqlite.close();
  }

  #read(statement: StatementSync, ...keys: Buffer[]): Buffer | undefined {
    const row = this.#guard(() => statement.get(...keys));
    if (row === undefined) return undefined;
    const { crc, value } = row;
    if (value instanceof Uint8Array && crc32(value) === crc) return contentBytes(value);
    this.#failure = new DamagedStoreError(this.#directory, 'a block has a wrong checksum');
    throw this.#failure;
  }

  #change(work: () => unknown): void {
    this.#commitCount ??= 0;
    this.#guard(work);
  }

  #guard<Result>(work: () => Result): Result {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      return work();
    } catch (error) {
      this.#failure = isCorruption(error)
        ? new DamagedStoreError(this.#directory, error)
        : new InfrastructureError(`cannot use the store in ${this.#directory}`, error);
      throw this.#failure;
    }
  }
}

/** With a prefix, because some versions of Node bind an empty buffer as NULL. */
function bound(key: string): Buffer {
  return bufferOf(`k${key}`);
}

function quoted(name: string): string {
  return `"store ${name.replaceAll('"', '""')}"`;
}

function isCorruption(error: unknown): boolean {
  if (!(error instanceof Error && 'errcode' in error)) return false;
  // The upper bits say in which way.
  const code = Number(error.errcode) & 0xff;
  return code === SQLITE_CORRUPT || code === SQLITE_NOTADB;
}
