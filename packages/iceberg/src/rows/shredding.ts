/** From the columns that SQL's decoders fill to Parquet's leaves, one column at a time. */
import { type ColumnData, INLINE_BYTES_MAX } from '@odradek/records';
import { childrenOf, decimalOf, type Field } from '../format/schema.ts';
import type { Layout } from '../parquet/layout.ts';
import { type Leaf, viewOf } from '../parquet/leaf.ts';
import { Rows } from '../parquet/rows.ts';

/** The places of a column at some depth, with the levels that they have reached there. */
interface Places {
  /** Into the column's values; -1 where something above is null or empty. */
  readonly indexes: Int32Array;
  readonly definitions: Uint8Array;
  readonly repetitions: Uint8Array;
}

interface Shredding {
  readonly leaves: Iterator<Leaf, undefined>;
  /** A text that stands for a missing value. */
  readonly placeholders: readonly Buffer[];
  readonly faults: Map<number, Fault>;
}

export interface Fault {
  readonly field: string;
  readonly kind: 'null' | 'placeholder';
}

/** `columns` are in the order of the fields. A struct may have further children at its end. `faults` are by row. */
export function shred(
  { fields, layout }: { readonly fields: readonly Field[]; readonly layout: Layout },
  columns: readonly ColumnData[],
  placeholders: readonly Buffer[],
): { readonly rows: Rows; readonly faults: ReadonlyMap<number, Fault> } {
  const count = columns[0]?.count ?? 0;
  const rows = new Rows(layout, undefined, count);
  const shredding: Shredding = { leaves: rows.leaves.values(), placeholders, faults: new Map() };
  const places = placesOf(count);
  for (let row = 0; row < count; row++) places.indexes[row] = row;
  for (const [index, field] of fields.entries())
    shredField(shredding, field, columns[index] as ColumnData, places, 0);
  return { rows, faults: shredding.faults };
}

export function isNullAt({ validity }: ColumnData): (index: number) => boolean {
  if (validity === undefined) return () => false;
  const bits = new Uint8Array(validity);
  return (index) => (((bits[index >> 3] ?? 0) >> (index & 7)) & 1) === 0;
}

function shredField(
  shredding: Shredding,
  field: Field,
  data: ColumnData,
  above: Places,
  depth: number,
): void {
  const { type } = field;
  const places = field.required ? above : withoutNulls(above, data);
  if (field.required && data.validity !== undefined) {
    const isNull = isNullAt(data);
    addFaults(shredding, above, isNull, { field: field.name, kind: 'null' });
  }
  if (typeof type === 'string') return shredLeaf(shredding, { ...field, type }, data, places);
  const [items = data] = data.children;
  const inner = type.type === 'struct' ? places : itemsOf(places, data, depth + 1);
  const children = type.type === 'map' ? items.children : data.children;
  for (const [index, child] of childrenOf(type).entries())
    shredField(
      shredding,
      child,
      children[index] as ColumnData,
      inner,
      depth + Number(inner !== places),
    );
}

function placesOf(count: number): Places {
  return {
    indexes: new Int32Array(count),
    definitions: new Uint8Array(count),
    repetitions: new Uint8Array(count),
  };
}

function withoutNulls(above: Places, data: ColumnData): Places {
  const isNull = data.validity && isNullAt(data);
  // All places that have a value have the same level.
  if (isNull === undefined && !above.indexes.includes(-1))
    return {
      ...above,
      definitions: above.definitions.slice().fill((above.definitions[0] ?? 0) + 1),
    };
  const indexes = isNull ? above.indexes.slice() : above.indexes;
  const definitions = above.definitions.slice();
  for (let place = 0; place < indexes.length; place++) {
    const index = indexes[place] ?? -1;
    if (index < 0) continue;
    if (isNull?.(index)) indexes[place] = -1;
    else definitions[place] = (definitions[place] ?? 0) + 1;
  }
  return { indexes, definitions, repetitions: above.repetitions };
}

/** A list that is null or empty keeps one place. */
function itemsOf(lists: Places, data: ColumnData, depth: number): Places {
  const words = new Uint32Array(data.slots ?? new ArrayBuffer(0));
  const lengthAt = (index: number): number => (index < 0 ? 0 : (words[4 * index + 2] ?? 0));
  let count = 0;
  for (const index of lists.indexes) count += Math.max(1, lengthAt(index));
  const items = placesOf(count);
  for (let list = 0, place = 0; list < lists.indexes.length; list++) {
    const index = lists.indexes[list] ?? -1;
    const length = lengthAt(index);
    for (let item = 0; item < Math.max(1, length); item++, place++) {
      items.indexes[place] = length === 0 ? -1 : (words[4 * index] ?? 0) + item;
      items.definitions[place] = (lists.definitions[list] ?? 0) + Math.min(1, length);
      items.repetitions[place] = item === 0 ? (lists.repetitions[list] ?? 0) : depth;
    }
  }
  return items;
}

function addFaults(
  { faults }: Shredding,
  places: Places,
  isFaulty: (index: number) => boolean,
  fault: Fault,
): void {
  for (let place = 0, row = -1; place < places.indexes.length; place++) {
    const index = places.indexes[place] ?? -1;
    if (places.repetitions[place] === 0) row++;
    if (index >= 0 && isFaulty(index)) faults.set(row, fault);
  }
}

function shredLeaf(
  shredding: Shredding,
  field: Field & { type: string },
  data: ColumnData,
  places: Places,
): void {
  const leaf = shredding.leaves.next().value as Leaf;
  const { indexes, definitions, repetitions } = places;
  const slots = new Uint8Array(data.slots ?? new ArrayBuffer(0));
  const heap = Buffer.from(data.heap ?? new ArrayBuffer(0));
  const { width } = leaf.column;
  leaf.reserve(indexes.length, width > 0 ? width * data.count : slots.length + heap.length);
  leaf.appendLevels(definitions, repetitions);
  if (width > 0) return appendFixed(leaf, field.type, slots, data.count, indexes);
  const words = new Int32Array(slots.buffer);
  const [inline, outside] = [viewOf(slots), viewOf(heap)];
  for (let place = 0; place < indexes.length; place++) {
    const index = indexes[place] ?? -1;
    if (index < 0) continue;
    const size = words[4 * index] ?? 0;
    const start = size <= INLINE_BYTES_MAX ? 16 * index + 4 : (words[4 * index + 2] ?? 0);
    leaf.appendValue(size <= INLINE_BYTES_MAX ? inline : outside, start, start + size);
  }
  for (const placeholder of shredding.placeholders) {
    const isInline = placeholder.length <= INLINE_BYTES_MAX;
    const bytes = isInline ? Buffer.from(words.buffer, words.byteOffset, words.byteLength) : heap;
    if (!bytes.includes(placeholder)) continue;
    const isPlaceholder = (index: number): boolean => {
      const start = isInline ? 16 * index + 4 : (words[4 * index + 2] ?? 0);
      return (
        words[4 * index] === placeholder.length &&
        placeholder.compare(bytes, start, start + placeholder.length) === 0
      );
    };
    addFaults(shredding, places, isPlaceholder, { field: field.name, kind: 'placeholder' });
  }
}

/** In memory all numbers have their lowest byte first, and a UUID has its highest bit flipped. */
function appendFixed(
  leaf: Leaf,
  type: string,
  slots: Uint8Array,
  count: number,
  indexes: Int32Array,
): void {
  const { values, column } = leaf;
  const { width } = column;
  const view = viewOf(slots);
  const slotWidth = slots.length / count;
  const isBigEndian = column.element.type === 'FIXED_LEN_BYTE_ARRAY';
  if (!isBigEndian && slotWidth === width && indexes.length === count && !indexes.includes(-1))
    return leaf.appendValue(view, 0, slots.length);
  const flipped = decimalOf(type) === undefined ? 0x80 : 0;
  for (const index of indexes) {
    if (index < 0) continue;
    const start = slotWidth * index;
    if (isBigEndian) {
      for (let byte = 0; byte < width; byte++)
        values[leaf.size++] = (slots[start + width - 1 - byte] ?? 0) ^ (byte === 0 ? flipped : 0);
    } else if (slotWidth === width) leaf.appendValue(view, start, start + width);
    else leaf.size = values.writeInt32LE(view.getInt16(start, true), leaf.size);
  }
}
