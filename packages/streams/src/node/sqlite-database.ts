/**
 * State on disk in SQLite, which is part of Node: see docs/decisions/0025-streams-state-in-sqlite.md.
 *
 * Byte strings are bound as text, which needs no buffer for each value. UTF-8 keeps their order.
 */
import { join } from 'node:path';
import { getBuiltinModule } from 'node:process';
import type { DatabaseSync, SQLOutputValue, StatementSync } from 'node:sqlite';
import {
  DamagedStoreError,
  type Database,
  type Entry,
  InfrastructureError,
  type Seek,
  type Table,
} from '../index.ts';

/** With a write-ahead log, `normal` may lose the last commits in a power cut, but corrupts nothing. */
const SETUP = `
  PRAGMA locking_mode = exclusive;
  PRAGMA journal_mode = wal;
  PRAGMA synchronous = normal;
  PRAGMA journal_size_limit = 16777216;
  BEGIN;
  CREATE TABLE IF NOT EXISTS checkpoint (id INTEGER PRIMARY KEY, content TEXT NOT NULL)`;
const ROWS_PER_INSERT = 64;
const SQLITE_CORRUPT = 11;
const SQLITE_NOTADB = 26;

export class SqliteDatabase implements Database {
  readonly checkpoint: string | undefined;
  readonly #directory: string;
  readonly #sqlite: DatabaseSync;
  /** SQLite may roll back after an error, so no later call may succeed, even if that error was caught. */
  #failure: Error | undefined;

  constructor(directory: string) {
    this.#directory = directory;
    // Loaded on first use, because Node 22 prints a warning for it.
    const sqlite = getBuiltinModule('node:sqlite');
    this.#sqlite = this.#guard(() => new sqlite.DatabaseSync(join(directory, 'store.sqlite')));
    try {
      const row = this.#guard(() => {
        this.#sqlite.exec(SETUP);
        return this.#sqlite.prepare('SELECT content FROM checkpoint').get();
      });
      this.checkpoint = row === undefined ? undefined : textOf(row['content']);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  table(name: string): Table {
    const table = this.#guard(() => new SqliteTable(this.#sqlite, quoted(name)));
    return {
      count: () => this.#guard(() => table.count()),
      get: (key) => this.#guard(() => table.get(key)),
      seek: (where, key) => this.#guard(() => table.seek(where, key)),
      write: (keys, valueOf) => this.#guard(() => table.write(keys, valueOf)),
    };
  }

  drop(name: string): void {
    this.#guard(() => this.#sqlite.exec(`DROP TABLE ${quoted(name)}`));
  }

  commit(checkpoint: string): void {
    this.#guard(() => {
      this.#sqlite.prepare('REPLACE INTO checkpoint VALUES (0, ?)').run(checkpoint);
      this.#sqlite.exec('COMMIT; BEGIN');
    });
  }

  close(): void {
    this.#sqlite.close();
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

class SqliteTable implements Table {
  readonly #statements: Readonly<
    Record<Seek | 'count' | 'get' | 'put' | 'putMany' | 'delete', StatementSync>
  >;

  constructor(sqlite: DatabaseSync, table: string) {
    sqlite.exec(`CREATE TABLE IF NOT EXISTS ${table} (k TEXT PRIMARY KEY, v TEXT) WITHOUT ROWID`);
    // Older versions of Node cut text off at a zero byte when they read it.
    const readsZeros = sqlite.prepare('SELECT char(0) AS zero').get()?.['zero'] === '\0';
    const [k, v] = readsZeros ? ['k', 'v'] : ['CAST(k AS BLOB)', 'CAST(v AS BLOB)'];
    const seek = (condition: string): StatementSync =>
      sqlite.prepare(`SELECT ${k} AS key, ${v} AS value FROM ${table} ${condition} LIMIT 1`);
    const put = (rows: number): StatementSync =>
      sqlite.prepare(`REPLACE INTO ${table} VALUES (?, ?)${', (?, ?)'.repeat(rows - 1)}`);
    this.#statements = {
      count: sqlite.prepare(`SELECT count(*) AS count FROM ${table}`),
      get: sqlite.prepare(`SELECT ${v} AS value FROM ${table} WHERE k = ?`),
      from: seek('WHERE k >= ? ORDER BY k'),
      after: seek('WHERE k > ? ORDER BY k'),
      before: seek('WHERE k < ? ORDER BY k DESC'),
      last: seek('ORDER BY k DESC'),
      put: put(1),
      putMany: put(ROWS_PER_INSERT),
      delete: sqlite.prepare(`DELETE FROM ${table} WHERE k = ?`),
    };
  }

  count(): number {
    return Number(this.#statements.count.get()?.['count']);
  }

  get(key: string): string | undefined {
    const row = this.#statements.get.get(key);
    return row === undefined ? undefined : textOf(row['value']);
  }

  seek(where: Seek, key: string): Entry | undefined {
    const statement = this.#statements[where];
    const row = where === 'last' ? statement.get() : statement.get(key);
    return row === undefined ? undefined : { key: textOf(row['key']), value: textOf(row['value']) };
  }

  write(keys: Iterable<string>, valueOf: (key: string) => string | undefined): void {
    const statements = this.#statements;
    const rows: string[] = [];
    for (const key of keys) {
      const value = valueOf(key);
      if (value === undefined) statements.delete.run(key);
      else if (rows.push(key, value) === 2 * ROWS_PER_INSERT)
        statements.putMany.run(...rows.splice(0));
    }
    while (rows.length > 0) statements.put.run(...rows.splice(0, 2));
  }
}

function quoted(name: string): string {
  return `"store ${name.replaceAll('"', '""')}"`;
}

function textOf(column: SQLOutputValue | undefined): string {
  return column instanceof Uint8Array ? Buffer.from(column).toString() : String(column);
}

function isCorruption(error: unknown): boolean {
  if (!(error instanceof Error && 'errcode' in error)) return false;
  // The upper bits say in which way.
  const code = Number(error.errcode) & 0xff;
  return code === SQLITE_CORRUPT || code === SQLITE_NOTADB;
}
