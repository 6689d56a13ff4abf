/** Hands the values of builders to DuckDB, with a few native calls for each column. */
import * as api from '@duckdb/node-api';
import duckdb from '@duckdb/node-bindings';
import { type ColumnData, INLINE_BYTES_MAX } from '@odradek/records';
import { assert } from '@odradek/world/assert';
import type { ScalarKind, SqlType } from '../model/types.ts';

const WORD = 2 ** 32;

/** `vector` is empty, and has room for `data.count` values. `data` is not changed. */
export function fillVector(vector: duckdb.Vector, data: ColumnData): void {
  const { layout, count, validity, heap, children } = data;
  if (count === 0) return;
  const slots = heap && data.slots ? withPointers(vector, data.slots, heap) : data.slots;
  if (slots !== undefined) duckdb.copy_data_to_vector(vector, 0, slots, 0, slots.byteLength);
  if (validity !== undefined) {
    duckdb.vector_ensure_validity_writable(vector);
    duckdb.copy_data_to_vector_validity(vector, 0, validity, 0, validity.byteLength);
  }
  for (const [index, child] of children.entries()) {
    if (layout === 'list') {
      duckdb.list_vector_reserve(vector, child.count);
      duckdb.list_vector_set_size(vector, child.count);
      fillVector(duckdb.list_vector_get_child(vector), child);
    } else fillVector(duckdb.struct_vector_get_child(vector, index), child);
  }
}

export function duckTypeOf(type: SqlType): api.DuckDBType {
  switch (type.kind) {
    case 'decimal':
      return api.DECIMAL(type.precision, type.scale);
    case 'list':
      return api.LIST(duckTypeOf(type.items));
    case 'map':
      return api.MAP(duckTypeOf(type.keys), duckTypeOf(type.values));
    case 'struct':
      // Not from an object, which would move the names that are numbers to the front.
      return new api.DuckDBStructType(
        type.fields.map((field) => field.name),
        type.fields.map((field) => duckTypeOf(field.type)),
      );
    default:
      return scalarTypes[type.kind];
  }
}

const scalarTypes: Readonly<Record<ScalarKind, api.DuckDBType>> = {
  boolean: api.BOOLEAN,
  tinyint: api.TINYINT,
  smallint: api.SMALLINT,
  integer: api.INTEGER,
  bigint: api.BIGINT,
  ubigint: api.UBIGINT,
  hugeint: api.HUGEINT,
  float: api.FLOAT,
  double: api.DOUBLE,
  varchar: api.VARCHAR,
  json: api.DuckDBVarCharType.create('JSON'),
  blob: api.BLOB,
  uuid: api.UUID,
  date: api.DATE,
  time: api.TIME,
  timestamp: api.TIMESTAMP,
  timestamp_ns: api.TIMESTAMP_NS,
  timestamptz: api.TIMESTAMPTZ,
  timestamptz_ns: api.TIMESTAMPTZ_NS,
  interval: api.INTERVAL,
};

/**
 * A native call for each string would cost more than decoding it. So the vector gets all long
 * strings as one, which it then owns, and the slots point into that.
 */
function withPointers(vector: duckdb.Vector, slots: ArrayBuffer, heap: ArrayBuffer): ArrayBuffer {
  duckdb.vector_assign_string_element_len(vector, 0, new Uint8Array(heap));
  const first = duckdb.vector_get_data(vector, 16);
  const view = new DataView(first.buffer, first.byteOffset, 16);
  assert(view.getUint32(0, true) === heap.byteLength, 'DuckDB has copied the strings');
  const [low, high] = [view.getUint32(8, true), view.getUint32(12, true)];
  const words = new Uint32Array(slots.slice(0));
  for (let word = 0; word < words.length; word += 4) {
    if ((words[word] ?? 0) <= INLINE_BYTES_MAX) continue;
    const address = low + (words[word + 2] ?? 0);
    words[word + 2] = address;
    words[word + 3] = address < WORD ? high : high + 1;
  }
  return words.buffer;
}
