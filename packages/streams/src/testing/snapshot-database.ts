/** A database for simulated disks, which SQLite cannot use: each commit replaces one file. */
import type { Disk } from '@odradek/world';
import { DamagedStoreError, type Database, type Table } from '../index.ts';

type Rows = Map<string, string>;

interface Snapshot {
  readonly checkpoint?: string;
  readonly tables: readonly (readonly [string, readonly (readonly [string, string])[]])[];
}

export function snapshotDatabase(disk: Disk, directory: string): Database {
  const path = `${directory}/snapshot.json`;
  const saved = parse(disk.readFile(path), directory);
  const tables = new Map<string, Rows>(saved.tables.map(([name, rows]) => [name, new Map(rows)]));
  return {
    checkpoint: saved.checkpoint,
    table(name) {
      const rows = tables.get(name) ?? new Map<string, string>();
      tables.set(name, rows);
      return tableOf(rows);
    },
    drop: (name) => void tables.delete(name),
    commit(checkpoint) {
      const snapshot: Snapshot = {
        checkpoint,
        tables: Array.from(tables, ([name, rows]) => [name, [...rows]]),
      };
      disk.replaceFile(path, Buffer.from(JSON.stringify(snapshot)), { durable: false });
    },
    close: () => tables.clear(),
  };
}

function parse(content: Uint8Array | undefined, directory: string): Snapshot {
  try {
    return content === undefined ? { tables: [] } : JSON.parse(Buffer.from(content).toString());
  } catch (error) {
    throw new DamagedStoreError(directory, error);
  }
}

function tableOf(rows: Rows): Table {
  const sorted = () => Array.from(rows).sort(([a], [b]) => (a < b ? -1 : 1));
  const valueOf = (row: [string, string] | undefined) => row && Buffer.from(row[1], 'base64');
  return {
    from: (key) => valueOf(sorted().find(([each]) => each >= key)),
    before: (key) => valueOf(sorted().findLast(([each]) => key === undefined || each < key)),
    put: (key, value) => void rows.set(key, value.toString('base64')),
    delete: (key) => void rows.delete(key),
  };
}
