/**
 * The table of `order.table`, which has the partition and the time of the last record of each key, also of
 * a deleted one. Within a partition offsets decide, and between partitions the times of the records.
 */
import { hash } from 'node:crypto';
import { PermanentError, toJsonText } from '@odradek/connect';
import { slices } from '../tasks/each-record.ts';
import type { Database, TableColumn, TableName } from './database.ts';
import type { RowField, RowRecord } from './row-shape.ts';

const IDS_PER_QUERY = 500;
const kinds = { id: 'string', origin: 'string', time_ms: 'int64', changed_ms: 'int64' } as const;

interface Entry {
  readonly record: RowRecord;
}

interface KeyedStep {
  readonly target: { readonly table: TableName };
  readonly keyFields: readonly RowField[];
  readonly entries: readonly Entry[];
}

interface Last {
  readonly origin: string;
  readonly timeMs: number;
  /** A source may send many change events in one millisecond. */
  readonly changedMs: number;
}

export class OrderTable {
  readonly #database: Database;
  readonly #name: TableName;
  #columns: readonly TableColumn[] | undefined;

  constructor(database: Database, name: string) {
    this.#database = database;
    this.#name = name.split('.');
  }

  /**
   * Leaves out the records that a newer one has overtaken, and stores the others as the last of their keys.
   * That needs no common transaction: a record that is stored here and then not written comes again.
   */
  async withoutOvertaken<Step extends KeyedStep>(steps: readonly Step[]): Promise<Step[]> {
    const columns = (this.#columns ??= await this.#open());
    const ids = new Map(
      steps
        .filter(({ keyFields }) => keyFields.length > 0)
        .flatMap((step) => step.entries.map((entry) => [entry, idOf(step, entry)] as const)),
    );
    const lasts = await this.#read([...new Set(ids.values())]);
    const isNewest = (entry: Entry): boolean => {
      const id = ids.get(entry);
      if (id === undefined || entry.record.truncates !== undefined) return true;
      const next = following(lasts.get(id), entry.record);
      if (next !== undefined) lasts.set(id, next);
      return next !== undefined;
    };
    const kept = steps.map((step) => ({ ...step, entries: step.entries.filter(isNewest) }));
    const rows = Array.from(lasts, ([id, last]) => [id, last.origin, last.timeMs, last.changedMs]);
    const [keys, others] = [columns.slice(0, 1), columns.slice(1)];
    if (rows.length > 0)
      await this.#database.write({ mode: 'upsert', table: this.#name, keys, others, rows });
    return kept.filter(({ entries }) => entries.length > 0);
  }

  get #quoted(): string {
    return this.#name.map(this.#database.quote).join('.');
  }

  async #open(): Promise<readonly TableColumn[]> {
    const database = this.#database;
    const definitions = Object.entries(kinds).map(
      ([name, kind]) => `${name} ${database.typeOf(kind, { isKey: name === 'id', scale: 0 })}`,
    );
    if ((await database.describe(this.#name)) === undefined)
      await database.run(
        database.creation(this.#quoted, `${definitions.join()}, PRIMARY KEY (id)`),
      );
    const { columns = [] } = (await database.describe(this.#name)) ?? {};
    return Object.keys(kinds).map((name) => {
      const column = columns.find((each) => each.name === name);
      if (column !== undefined) return column;
      throw new PermanentError(
        `${this.#quoted} has no column ${name}: give order.table the name of a table that does not exist yet`,
      );
    });
  }

  async #read(ids: readonly string[]): Promise<Map<string, Last>> {
    const lasts = new Map<string, Last>();
    for (const some of slices(ids, IDS_PER_QUERY)) {
      const query = `SELECT ${Object.keys(kinds).join()} FROM ${this.#quoted} WHERE id IN ('${some.join("','")}')`;
      for await (const { rows } of this.#database.select(query, IDS_PER_QUERY))
        for (const [id, origin, timeMs, changedMs] of rows)
          lasts.set(String(id), {
            origin: String(origin),
            timeMs: Number(timeMs),
            changedMs: Number(changedMs),
          });
    }
    return lasts;
  }
}

/** Undefined if the record is older. */
function following(last: Last | undefined, record: RowRecord): Last | undefined {
  const origin = `${record.origin.topic}-${record.origin.partition}`;
  const timeMs = record.timestamp ?? 0;
  const isElsewhere = last !== undefined && last.origin !== origin;
  // A tombstone has the time of the delete event before it.
  const changedMs = record.changedMs ?? (isElsewhere ? 0 : (last?.changedMs ?? 0));
  const isOlder = isElsewhere && (timeMs - last.timeMs || changedMs - last.changedMs) < 0;
  return isOlder ? undefined : { origin, timeMs, changedMs };
}

/** It stays when a field of the key is renamed or widened, or when the key gets a field with a default. */
function idOf({ target, keyFields }: KeyedStep, { record }: Entry): string {
  const parts = keyFields.flatMap(({ name, history, read }) => {
    const value = read(record);
    const text = typeof value === 'object' ? toJsonText(value) : String(value);
    const isDefault = (history?.absent ?? null) !== null && text === String(history?.absent);
    return isDefault ? [] : JSON.stringify([history?.firstName ?? name, text]);
  });
  return hash('sha256', JSON.stringify([target.table, parts.sort()]));
}
