/**
 * Builders collect the values of a column in DuckDB's memory layout. Each has `type`, `count`,
 * `byteSize`, `appendNull()`, `isNullAt(row)`, `truncate(count)`, which also drops a value that is
 * half built, and `take()`, after which it is empty.
 */
import type { SqlType } from '../model/types.ts';
import { BytesBuilder, type BytesType } from './bytes-builder.ts';
import type { ColumnData } from './column-data.ts';
import { FixedBuilder, type FixedType } from './fixed-builder.ts';
import { Misfit } from './misfit.ts';
import { Nulls } from './nulls.ts';

export { buffersOf, type ColumnData } from './column-data.ts';
export type { BytesBuilder, FixedBuilder };

export type Builder = FixedBuilder | BytesBuilder | ListBuilder | StructBuilder;

type ListType = Extract<SqlType, { kind: 'list' | 'map' }>;
type StructType = Extract<SqlType, { kind: 'struct' }>;

export function builderOf(type: StructType): StructBuilder;
export function builderOf(type: ListType): ListBuilder;
export function builderOf(type: BytesType): BytesBuilder;
export function builderOf(type: FixedType): FixedBuilder;
export function builderOf(type: SqlType): Builder;
export function builderOf(type: SqlType): Builder {
  switch (type.kind) {
    case 'struct':
      return new StructBuilder(type);
    case 'list':
    case 'map':
      return new ListBuilder(type);
    case 'varchar':
    case 'json':
    case 'blob':
      return new BytesBuilder(type as BytesType);
    default:
      return new FixedBuilder(type as FixedType);
  }
}

export class StructBuilder {
  readonly layout = 'struct';
  readonly type: StructType;
  readonly children: readonly Builder[];
  /** Some of the fields that values had, and for which there is no child. */
  readonly unreadFields = new Set<string>();
  count = 0;
  readonly #nulls = new Nulls();

  constructor(type: StructType) {
    this.type = type;
    this.children = type.fields.map((field) => builderOf(field.type));
  }

  get byteSize(): number {
    let size = 0;
    for (const child of this.children) size += child.byteSize;
    return size;
  }

  appendNull(): void {
    for (const child of this.children) child.appendNull();
    this.#nulls.add(this.count++);
  }

  /** After each child got its value. */
  appendStruct(): void {
    this.count++;
  }

  isNullAt(row: number): boolean {
    return this.#nulls.has(row);
  }

  truncate(count: number): void {
    this.count = Math.min(this.count, count);
    this.#nulls.truncate(count);
    for (const child of this.children) child.truncate(this.count);
  }

  take(): ColumnData {
    const { count } = this;
    this.count = 0;
    const children = this.children.map((child) => child.take());
    const validity = this.#nulls.take(count);
    return { layout: 'struct', count, validity, slots: undefined, heap: undefined, children };
  }
}

/** A map is a list of structs, each with a key and a value. */
export class ListBuilder {
  readonly layout = 'list';
  readonly type: ListType;
  readonly items: Builder;
  /** The parts of `items`, if this is a map. */
  readonly entries: MapEntries | undefined;
  count = 0;
  readonly #nulls = new Nulls();
  /** For each list, the number of items up to its end. */
  readonly #ends: number[] = [];

  constructor(type: ListType) {
    this.type = type;
    this.entries = type.kind === 'map' ? entriesOf(type.keys, type.values) : undefined;
    this.items = this.entries?.pairs ?? builderOf(type.kind === 'list' ? type.items : type.values);
  }

  get byteSize(): number {
    return 16 * this.count + this.items.byteSize;
  }

  appendNull(): void {
    this.#nulls.add(this.count);
    this.appendList();
  }

  /** Closes the list of the items since the last one. Throws a `Misfit` if a map repeats a key. */
  appendList(): void {
    if (this.entries !== undefined) checkUnique(this.entries.keys, this.endOf(this.count));
    this.#ends[this.count++] = this.items.count;
  }

  isNullAt(row: number): boolean {
    return this.#nulls.has(row);
  }

  truncate(count: number): void {
    this.count = Math.min(this.count, count);
    this.#nulls.truncate(count);
    this.items.truncate(this.endOf(this.count));
  }

  take(): ColumnData {
    const { count } = this;
    // The offset and the length of each list, of 64 bits each.
    const words = new Uint32Array(4 * count);
    for (let row = 0; row < count; row++) {
      words[4 * row] = this.endOf(row);
      words[4 * row + 2] = this.endOf(row + 1) - this.endOf(row);
    }
    this.count = 0;
    const validity = this.#nulls.take(count);
    const children = [this.items.take()];
    return { layout: 'list', count, validity, slots: words.buffer, heap: undefined, children };
  }

  /** The number of items in the first lists. */
  endOf(listCount: number): number {
    return listCount === 0 ? 0 : (this.#ends[listCount - 1] ?? 0);
  }
}

export interface MapEntries {
  readonly pairs: StructBuilder;
  readonly keys: Builder;
  readonly values: Builder;
}

function entriesOf(keyType: SqlType, valueType: SqlType): MapEntries {
  const fields = [
    { name: 'key', type: keyType },
    { name: 'value', type: valueType },
  ];
  const pairs = new StructBuilder({ kind: 'struct', fields });
  const [keys, values] = pairs.children as [Builder, Builder];
  return { pairs, keys, values };
}

/** DuckDB relies on it. No format has keys that are lists or structs. */
function checkUnique(keys: Builder, start: number): void {
  if (keys.count - start < 2 || keys.layout === 'list' || keys.layout === 'struct') return;
  const seen = new Set<string>();
  for (let row = start; row < keys.count; row++) seen.add(keys.keyAt(row));
  if (seen.size < keys.count - start) throw new Misfit('a map has the same key twice');
}
