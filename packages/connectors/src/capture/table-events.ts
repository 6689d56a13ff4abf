/** Makes Debezium's change events of the rows of one table. */
import { isDeepStrictEqual } from 'node:util';
import {
  ConfigError,
  DataError,
  type Schema,
  type SourceRecord,
  type Struct,
  schemas,
} from '@odradek/connect';
import { type Cell, type Column, parseCell, structOf } from '../sql/columns.ts';
import { envelopeSchema, hasPlaceholder, holdsText, placeholderOf, zeroOf } from './envelope.ts';
import { anyOf, isIncluded } from './filters.ts';
import { KeySchemas } from './key-schemas.ts';
import { lossOf, type ValueLoss } from './losses.ts';
import { masked } from './masks.ts';
import { fieldsAfter, mayBeRequired } from './sent-fields.ts';
import type { CaptureConfig } from './settings.ts';
import type { TableStates } from './table-states.ts';

/** Undefined is a value that the log does not have. */
export type Row = readonly (Cell | undefined)[];

/** A constant, or null for an expression such as `now()`. */
export type ColumnDefault = Cell;

export interface CapturedColumn extends Column {
  readonly default?: ColumnDefault | undefined;
  /** The most characters, if the type has a limit. */
  readonly length?: number | undefined;
  /** A mask also hides whether there is a value. */
  readonly inPlaceOfNull?: string;
}

interface Table {
  /** Such as `public.orders`. */
  readonly name: string;
  /** In the order of a row's cells. Undefined for one that is left out. */
  readonly columns: readonly (CapturedColumn | undefined)[];
  readonly key: readonly string[];
  /** Of all columns, if some may be left out. */
  readonly names?: readonly string[];
}

export interface Change {
  readonly op: 'c' | 'u' | 'd' | 't';
  readonly before?: Row | undefined;
  readonly after?: Row | undefined;
}

type Placed = Omit<CapturedColumn, 'optional'> & { readonly index: number; optional: boolean };

/** Defaults in place of an expression, which a sink's column of the same type accepts. */
const emptyTexts: Readonly<Record<string, string>> = {
  'io.debezium.data.Uuid': '00000000-0000-0000-0000-000000000000',
  'io.debezium.data.Json': '{}',
  'io.debezium.time.ZonedTime': '00:00:00Z',
  'io.debezium.time.Interval': 'P0Y0M0DT0H0M0S',
};

export class TableEvents {
  readonly table: string;
  /** Also of those that the settings leave out. */
  readonly columnNames: readonly string[];
  /** Set it before the first event, so that the schema can follow those that the table has had. */
  states: TableStates | undefined;
  readonly #config: CaptureConfig;
  readonly #topic: string;
  readonly #sourceSchema: Schema;
  readonly #keyColumns: readonly Placed[];
  readonly #valueColumns: readonly Placed[];
  /** The key columns that are watched for values that their type cannot hold. */
  #lossyColumns: readonly Placed[];
  #keyLoss: string | undefined;
  /** The columns whose type may drop a part of a value, and has not yet. */
  #watchedColumns: readonly Placed[];
  readonly #valueLosses: ValueLoss[] = [];
  #placeholders: 'none' | 'new' | 'taken' = 'none';
  #schemas: { readonly keys: KeySchemas; readonly value: Schema } | undefined;

  constructor({ name, columns, key, names }: Table, config: CaptureConfig, sourceSchema: Schema) {
    this.#config = config;
    this.table = name;
    this.#topic = topicOf(config, name);
    this.#sourceSchema = sourceSchema;
    const chosen = config['message.key.columns'].find(({ table }) => table(name));
    const placed = columns.flatMap((column, index) => {
      if (column === undefined) return [];
      const isKey = key.includes(column.name) || chosen?.column(column.name) === true;
      return { ...column, index, parse: (isKey ? column.parseKey : undefined) ?? column.parse };
    });
    this.columnNames = names ?? placed.map((column) => column.name);
    this.#keyColumns =
      chosen === undefined
        ? key.flatMap((part) => placed.filter((column) => column.name === part))
        : placed.filter((column) => chosen.column(column.name));
    this.#lossyColumns = this.#keyColumns.filter((column) => lossOf(column) !== undefined);
    const lacking = key.filter((part) => !placed.some((column) => column.name === part));
    if (chosen === undefined && ![0, key.length].includes(lacking.length))
      throw new ConfigError(
        `the key column ${lacking.join(', ')} of ${name} is generated, not published, or left out for its type (see include.unknown.datatypes), so rows would share keys: name columns that are unique in message.key.columns`,
      );
    if (chosen !== undefined) checkChosenKey(chosen, this.#keyColumns, { name, key });
    const maskOf = (column: Placed) =>
      config.masks?.find(({ columns }) => columns(`${name}.${column.name}`));
    for (const column of this.#keyColumns) {
      const mask = maskOf(column);
      if (mask !== undefined)
        throw new ConfigError(
          `${mask.setting} matches ${name}.${column.name}, which is in the key and would be published there: choose another key with message.key.columns`,
        );
    }
    this.#valueColumns = placed
      .filter((column) => isIncluded(config, 'column', `${name}.${column.name}`))
      .map((column) => {
        const mask = maskOf(column);
        return mask === undefined ? column : masked(column, mask, name);
      });
    this.#watchedColumns = [...new Set([...this.#keyColumns, ...this.#valueColumns])].filter(
      ({ lossIn }) => lossIn !== undefined,
    );
  }

  get hasKey(): boolean {
    return this.#keyColumns.length > 0;
  }

  /** With the present types of the columns. An event may have an earlier one. */
  get keySchema(): Schema {
    return structOf(this.#keyColumns, `${this.#schemaName()}.Key`);
  }

  /** What the first key has lost that lost anything, once. */
  takeKeyLoss(): string | undefined {
    const loss = this.#keyLoss;
    this.#keyLoss = undefined;
    return loss;
  }

  /** The first loss of each column, once. */
  takeValueLoss(): ValueLoss | undefined {
    return this.#valueLosses.shift();
  }

  /** True once, after the first event that has a placeholder. */
  takeFirstPlaceholder(): boolean {
    if (this.#placeholders !== 'new') return false;
    this.#placeholders = 'taken';
    return true;
  }

  /** Whether the key has a column that is not among these. */
  hasKeyOutside(names: readonly string[]): boolean {
    return this.#keyColumns.some(({ name }) => !names.includes(name));
  }

  /** MySQL's statements may spell a name in another case. */
  hasKeyAmong(names: readonly string[]): boolean {
    const lowered = names.map((name) => name.toLowerCase());
    return this.#keyColumns.some(({ name }) => lowered.includes(name.toLowerCase()));
  }

  hasOldKey({ before }: Change): boolean {
    return (
      before !== undefined && this.#keyColumns.every(({ index }) => before[index] !== undefined)
    );
  }

  changesKey({ before, after }: Change): boolean {
    if (before === undefined || after === undefined) return false;
    return this.#keyColumns.some(
      ({ index }) => before[index] !== undefined && before[index] !== after[index],
    );
  }

  /**
   * The cells that an update lacks and for which a placeholder will not do: it would look like
   * data, or no reader has the old value, because the row gets a new key or has not been sent.
   */
  cellsToFetch(change: Change, mayBeUnsent: boolean): readonly number[] {
    const { after = [] } = change;
    const isUnknown = mayBeUnsent || this.changesKey(change);
    return this.#valueColumns
      .filter(
        ({ index, schema }) => after[index] === undefined && (isUnknown || !holdsText(schema)),
      )
      .map(({ index }) => index);
  }

  /** A column that the update lacks, and for which no placeholder can stand. */
  columnWithoutPlaceholder({ after = [] }: Change): string | undefined {
    return this.#valueColumns.find(
      ({ index, schema }) => after[index] === undefined && !hasPlaceholder(schema),
    )?.name;
  }

  /** The event for a row of a snapshot. */
  read(after: Row, source: Struct): SourceRecord {
    return this.#event('r', { after }, source);
  }

  /** An event with nulls for all values, which shows where the table's rows would go. */
  blank(source: Struct): SourceRecord {
    const row: Cell[] = [];
    for (const { index } of [...this.#keyColumns, ...this.#valueColumns]) row[index] = null;
    return this.read(row, source);
  }

  /** The columns that have a value in the row, such as NaN, and null in its event. */
  nulledIn(row: Row, { value }: SourceRecord): readonly string[] {
    const { after } = value as { readonly after: Struct };
    return this.#valueColumns
      .filter(({ name, index }) => after[name] === null && row[index] !== null)
      .map(({ name }) => name);
  }

  /** An update of the key is a delete and a create, so that compaction removes the old key. */
  changed(change: Change, source: Struct): readonly SourceRecord[] {
    const { op, before, after } = change;
    if (this.#config['skipped.operations'].includes(op)) return [];
    const event = this.#event(op, change, source);

    const hasOldKey = this.hasOldKey(change);
    if (op === 'd') {
      if (hasOldKey) return this.#withTombstone(event);
      throw new DataError(
        `the log lacks the key of a row that was deleted from ${this.table}: set message.key.columns to columns of its replica identity`,
      );
    }
    if (
      before === undefined ||
      !hasOldKey ||
      isDeepStrictEqual(this.#struct(this.#keyColumns, before, 'before'), event.key)
    )
      return [event];
    const deleted = this.#event('d', { before }, source);
    const header = (name: string, other: SourceRecord) => [
      { key: `__debezium.${name}`, value: other.key, schema: other.keySchema },
    ];
    return [
      ...this.#withTombstone({ ...deleted, headers: header('newkey', event) }),
      { ...this.#event('c', { after }, source), headers: header('oldkey', deleted) },
    ];
  }

  #withTombstone(event: SourceRecord): readonly SourceRecord[] {
    return this.#config['tombstones.on.delete']
      ? [event, { ...event, value: null, valueSchema: undefined }]
      : [event];
  }

  #event(op: string, rows: Omit<Change, 'op'>, source: Struct): SourceRecord {
    const key = this.#struct(this.#keyColumns, rows.after ?? rows.before, 'before');
    if (this.#lossyColumns.length > 0) this.#watchKey(rows.after ?? rows.before);
    if (this.#watchedColumns.length > 0) this.#watchValues(rows.after);
    const now = Date.now();
    const value = {
      before: this.#struct(this.#valueColumns, rows.before, 'before'),
      after: this.#struct(this.#valueColumns, rows.after, 'after'),
      source,
      transaction: null,
      op,
      ts_ms: now,
      ts_us: now * 1000,
      ts_ns: BigInt(now) * 1_000_000n,
    };
    this.#schemas ??= this.#describe();
    const keySchema = key === null ? undefined : this.#schemas.keys.schemaOf(key);
    if (op === 't') this.#schemas.keys.noteTruncated();
    return { topic: this.#topic, key, keySchema, value, valueSchema: this.#schemas.value };
  }

  #watchKey(row: Row | undefined): void {
    for (const column of this.#lossyColumns) {
      const cell = row?.[column.index];
      const loss = typeof cell === 'string' ? lossOf(column)?.(cell) : undefined;
      if (loss === undefined) continue;
      this.#keyLoss = `the key column ${column.name} of ${this.table} has ${loss}`;
      this.#lossyColumns = [];
    }
  }

  #watchValues(row: Row | undefined): void {
    for (const column of this.#watchedColumns) {
      const loss = column.lossIn?.(row?.[column.index] ?? '');
      if (loss === undefined) continue;
      this.#valueLosses.push({ column: `${this.table}.${column.name}`, loss });
      this.#watchedColumns = this.#watchedColumns.toSpliced(
        this.#watchedColumns.indexOf(column),
        1,
      );
    }
  }

  #struct(
    columns: readonly Placed[],
    row: Row | undefined,
    image: 'before' | 'after',
  ): Struct | null {
    if (row === undefined || columns.length === 0) return null;
    let struct: Record<string, unknown> = {};
    for (const column of columns) {
      // An assignment would set the prototype, unless the object has such a property of its own.
      if (column.name === '__proto__') struct = { ...struct, [column.name]: null };
      const cell = row[column.index];
      const value =
        cell === undefined
          ? this.#missing(column, image)
          : parseCell(column, cell, this.table, 'with column.exclude.list');
      struct[column.name] = value ?? column.inPlaceOfNull ?? null;
      if (value === null && !column.optional) {
        // The row is older than the constraint, or its value, such as NaN, has no equivalent.
        column.optional = true;
        this.#schemas = undefined;
      }
    }
    return struct;
  }

  #missing({ name, schema, optional }: Column, image: 'before' | 'after'): unknown {
    if (image === 'before') return optional ? null : zeroOf(schema);
    if (this.#placeholders === 'none') this.#placeholders = 'new';
    return placeholderOf(
      schema,
      this.#config['unavailable.value.placeholder'] ?? '',
      `${this.table}.${name}`,
    );
  }

  #schemaName(): string {
    const forAvro = this.#config['schema.name.adjustment.mode'] === 'avro';
    return forAvro ? this.#topic.replaceAll(/-|(?<=^|\.)(?=\d)/g, '_') : this.#topic;
  }

  #describe(): { keys: KeySchemas; value: Schema } {
    const name = this.#schemaName();
    const sent = this.states?.get(this.table)?.fields;
    const columns = this.#valueColumns.map((column) => {
      // A default in the key's schema would change the bytes of keys, and thus their partitions.
      const full = this.#keyColumns.includes(column) ? column : withDefault(column);
      return mayBeRequired(sent, full) ? full : { ...column, optional: true };
    });
    this.states?.update(this.table, { fields: fieldsAfter(sent, columns) });
    const row = schemas.optional(structOf(columns, `${name}.Value`));
    return {
      keys: new KeySchemas(this.table, this.keySchema, this.states),
      value: envelopeSchema(
        name,
        row,
        this.#sourceSchema,
        this.#config['unavailable.value.placeholder'],
      ),
    };
  }
}

/** A pattern for many tables may name columns that only some have, as long as the key stays unique. */
function checkChosenKey(
  { table, column }: CaptureConfig['message.key.columns'][number],
  found: readonly Placed[],
  { name, key }: Pick<Table, 'name' | 'key'>,
): void {
  const names = found.map((each) => each.name);
  const unmatched = column.entries.filter((entry) => !names.some(anyOf([entry])));
  const isHarmless =
    key.length > 0
      ? key.every((part) => names.includes(part))
      : names.length === 0 && table.entries.some((entry) => /[*+|]/.test(entry));
  if (unmatched.length === 0 || isHarmless) return;
  throw new ConfigError(
    `message.key.columns names ${unmatched.join(', ')}, which ${name} does not have, so rows would share keys: correct it. For a column that was renamed, write OLD|NEW`,
  );
}

export function topicOf(config: CaptureConfig, table: string): string {
  return `${config['topic.prefix']}.${table}`.replaceAll(/[^\w.-]/g, '_');
}

/** Not for optional columns: converters would write the default in place of each NULL. */
function withDefault(column: CapturedColumn): Column {
  const { schema, default: text } = column;
  const isScalar = !['struct', 'array', 'map'].includes(schema.type);
  if (text === undefined || column.optional || !isScalar) return column;
  const value = text === null ? null : constantOf(column, text);
  return {
    ...column,
    schema: { ...schema, default: value ?? emptyTexts[schema.name ?? ''] ?? zeroOf(schema) },
  };
}

/** Null if the schema cannot hold it. The catalog may also be ahead of the log, with another type. */
function constantOf({ schema, parse }: Column, text: string): unknown {
  try {
    const value = parse(text);
    if (typeof value !== 'number') return value;
    return (schema.type.startsWith('int') ? Number.isInteger : Number.isFinite)(value)
      ? value
      : null;
  } catch {
    return null;
  }
}
