/**
 * The storage of one store of one task on disk. Its content and the changelog offsets that it reflects
 * are committed together, so after a crash it opens exactly as it was at its last checkpoint.
 */
import { crc32 } from 'node:zlib';
import { DamagedStoreError } from '../errors.ts';
import type { ByteStores, SavedNumber } from '../stores/byte-store.ts';
import { BlockTable } from './block-table.ts';
import { BufferedTable } from './buffered-table.ts';
import type { Database } from './database.ts';

export interface Checkpoint {
  /** Names the format, the changelog's topic id and the retention. Other state cannot be reused. */
  readonly identity: string;
  /** The offset of the first record that is not in the store, by `topic-partition`. */
  readonly offsets: Readonly<Record<string, number>>;
  /** By the wall clock. Files of earlier versions lack it. */
  readonly savedAtMs?: number;
}

interface Saved extends Checkpoint {
  readonly tables: readonly string[];
  readonly numbers: readonly (readonly [string, SavedNumber])[];
}

export class DiskStore implements ByteStores {
  readonly directory: string;
  /** What it was opened with; undefined if it is new. */
  readonly checkpoint: Checkpoint | undefined;
  readonly #database: Database;
  readonly #tables = new Map<string, BufferedTable>();
  readonly #numbers: Map<string, SavedNumber>;

  constructor(directory: string, database: Database) {
    this.directory = directory;
    this.#database = database;
    const { checkpoint } = database;
    const saved = checkpoint === undefined ? undefined : decode(checkpoint, directory);
    this.checkpoint = saved;
    this.#numbers = new Map(saved?.numbers);
    for (const name of saved?.tables ?? []) this.open(name);
  }

  get names(): readonly string[] {
    return Array.from(this.#tables.keys());
  }

  get tables(): Iterable<BufferedTable> {
    return this.#tables.values();
  }

  open(name: string): BufferedTable {
    const table =
      this.#tables.get(name) ??
      new BufferedTable(new BlockTable(this.#database.table(name), this.number(sizeName(name), 0)));
    this.#tables.set(name, table);
    return table;
  }

  drop(name: string): void {
    if (this.#tables.delete(name)) this.#database.drop(name);
    this.#numbers.delete(sizeName(name));
  }

  number(name: string, initial: number): SavedNumber {
    const number = this.#numbers.get(name) ?? { value: initial };
    this.#numbers.set(name, number);
    return number;
  }

  /** Only allowed while all its content is committed in the cluster. */
  save(checkpoint: Checkpoint): void {
    for (const table of this.tables) table.writeOut();
    this.#database.commit(
      encode({ ...checkpoint, tables: this.names, numbers: [...this.#numbers] }),
    );
  }

  /** Discards the changes since the last `save`. */
  close(): void {
    this.#database.close();
  }
}

function sizeName(table: string): string {
  return `size of ${table}`;
}

/** With a checksum, because a wrong offset would silently skip a part of the changelog. */
function encode(saved: Saved): string {
  const json = JSON.stringify(saved);
  return `${crc32(json)}\n${json}`;
}

function decode(text: string, directory: string): Saved {
  const [checksum, json = ''] = text.split('\n');
  if (checksum === `${crc32(json)}`) return JSON.parse(json) as Saved;
  throw new DamagedStoreError(directory, 'its checkpoint has a wrong checksum');
}
