/** Turns records into the columns that a scan was asked for, and decodes nothing else. */

import type { RecordView } from '@odradek/wire/records';
import { assert } from '@odradek/world/assert';
import type { FieldWatch } from '../changes/following.ts';
import { type Builder, builderOf, type ColumnData } from '../columns/builder.ts';
import { Misfit } from '../columns/misfit.ts';
import type { Draft } from '../formats/draft.ts';
import { headersType, type RecordSource, type ScanColumn } from './columns.ts';
import { IdentityReader } from './identity-reader.ts';
import { PartReader } from './part-reader.ts';
import type { Shapes } from './shapes.ts';
import type { RecordPart } from './writers.ts';

type Parts = Pick<Shapes, 'key' | 'value'>;

type Needed = Partial<Record<RecordPart, FieldWatch>>;

interface Wanted {
  readonly table: Parts;
  readonly columns: readonly ScanColumn[];
  /** Without it, a field that a record's schema lacks is null. */
  readonly needed?: Needed | undefined;
  /** Called before the first record of each schema is decoded. */
  readonly onSchema?: Partial<Record<RecordPart, (writer: Draft) => void>>;
}

interface Filler {
  readonly builder: Builder;
  append(record: RecordView, partition: number): void;
}

/** The size of DuckDB's vectors. */
const ROWS_MAX = 2048;
const BYTES_MAX = 2 * 1024 * 1024;

export class RowBuilder {
  rowCount = 0;
  readonly #columns: readonly ScanColumn[];
  /** One for each column that is no field, and then one for all fields. */
  readonly #fillers: Filler[];
  /** The builders of the values that are read with all of their fields, by their paths. */
  readonly #wholeValues: (readonly [string, Builder])[] = [];
  #byteCount = 0;

  constructor({ table, columns, needed = {}, onSchema = {} }: Wanted) {
    this.#columns = columns;
    this.#fillers = columns.flatMap(({ source }) =>
      typeof source === 'string' ? fillerOf(source, table, needed, onSchema) : [],
    );
    const fields = columns.flatMap(({ source, type }) =>
      typeof source === 'object' ? { name: source.field, type } : [],
    );
    if (fields.length === 0) return;
    const { type } = table.value;
    const filler = new PartReader(
      'value',
      { ...table.value, type: { kind: 'struct', fields } },
      needed.value,
      onSchema.value,
    );
    const hasAllFields = type.kind === 'struct' && type.fields.length === fields.length;
    this.#fillers.push(filler);
    this.#wholeValues = hasAllFields ? [['', filler.builder]] : partsOf('', filler.builder);
  }

  /** In the order of the columns. */
  get builders(): Builder[] {
    const builders = this.#fillers.map(({ builder }) => builder);
    const last = builders.at(-1);
    return this.#inOrder(builders, last?.layout === 'struct' ? [...last.children] : []);
  }

  get missingFields(): string[] {
    return this.#wholeValues.flatMap(([path, builder]) => unreadFields(path, builder));
  }

  get isFull(): boolean {
    return this.rowCount === ROWS_MAX || this.#byteCount > BYTES_MAX;
  }

  /** Throws `Misfit` or `MissingSchema`, and has then added nothing. */
  append(record: RecordView, partition: number): void {
    try {
      const fillers = this.#fillers;
      for (let index = 0; index < fillers.length; index++)
        fillers[index]?.append(record, partition);
    } catch (error) {
      for (const { builder } of this.#fillers) builder.truncate(this.rowCount);
      throw error;
    }
    this.rowCount++;
    this.#byteCount += record.size;
  }

  /** In the order of the columns. */
  take(): ColumnData[] {
    const taken = this.#fillers.map(({ builder }) => builder.take());
    const fields = [...(taken.at(-1)?.children ?? [])];
    this.rowCount = 0;
    this.#byteCount = 0;
    return this.#inOrder(taken, fields);
  }

  clear(): void {
    const fillers = this.#fillers;
    for (let index = 0; index < fillers.length; index++) fillers[index]?.builder.truncate(0);
    this.rowCount = 0;
    this.#byteCount = 0;
  }

  #inOrder<Part>(ofFillers: Part[], ofFields: Part[]): Part[] {
    return this.#columns.map(({ source }) => {
      const part = (typeof source === 'string' ? ofFillers : ofFields).shift();
      assert(part !== undefined, 'each column has a builder');
      return part;
    });
  }
}

/** Some of the fields that values had, and for which the builder has no place. Each begins with `path`. */
export function unreadFields(path: string, builder: Builder): string[] {
  const own =
    builder.layout === 'struct' ? [...builder.unreadFields].map((name) => path + name) : [];
  return [...own, ...partsOf(path, builder).flatMap((part) => unreadFields(...part))];
}

function partsOf(path: string, builder: Builder): (readonly [string, Builder])[] {
  if (builder.layout === 'list') return [[path, builder.entries?.values ?? builder.items]];
  if (builder.layout !== 'struct') return [];
  return builder.children.map((child, index) => [
    `${path}${builder.type.fields[index]?.name}.`,
    child,
  ]);
}

function fillerOf(
  source: RecordSource,
  table: Parts,
  needed: Needed,
  onSchema: Wanted['onSchema'] = {},
): Filler {
  switch (source) {
    case 'partition': {
      const builder = builderOf({ kind: 'integer' });
      return { builder, append: (_, partition) => builder.appendInteger(partition) };
    }
    case 'offset': {
      const builder = builderOf({ kind: 'bigint' });
      return { builder, append: ({ offset }) => builder.appendInteger(offset) };
    }
    case 'timestamp': {
      const builder = builderOf({ kind: 'timestamptz' });
      return {
        builder,
        append: ({ timestamp }) =>
          timestamp === -1 ? builder.appendNull() : builder.appendMillis(timestamp),
      };
    }
    case 'has value': {
      const builder = builderOf({ kind: 'boolean' });
      return { builder, append: ({ hasValue }) => builder.appendBoolean(hasValue) };
    }
    case 'headers':
      return headers();
    case 'key':
    case 'value':
      return new PartReader(source, table[source], needed[source], onSchema[source]);
    case 'key bytes':
      return new PartReader('key', asBytes);
    case 'value bytes':
      return new PartReader('value', asBytes);
    case 'identity':
      return withKey(fillerOf('identity or null', table, needed));
    case 'identity or null':
      return table.key.isComparedByValues
        ? new IdentityReader(table.key)
        : new PartReader('key', asBytes);
  }
}

const asBytes = { type: { kind: 'blob' }, hasSchemaIds: false } as const;

function withKey(filler: Filler): Filler {
  return {
    builder: filler.builder,
    append(record, partition) {
      if (!record.hasKey) throw new Misfit('it has no key, which latest() needs');
      filler.append(record, partition);
    },
  };
}

function headers(): Filler {
  const builder = builderOf(headersType);
  const header = builder.items;
  assert(header.layout === 'struct', 'a header is a struct');
  const [keys, values] = header.children;
  return {
    builder,
    append(record) {
      if (record.headerCount > 0)
        for (const { key, value } of record.headers) {
          appendAll(keys, Buffer.from(key));
          appendAll(values, value);
          header.appendStruct();
        }
      builder.appendList();
    },
  };
}

function appendAll(builder: Builder | undefined, bytes: Uint8Array | null): void {
  assert(builder?.layout === 'bytes', 'a header has a text and bytes');
  if (bytes === null) builder.appendNull();
  else
    builder.appendBytes(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), 0, bytes.length);
}
