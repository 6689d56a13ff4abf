/** The Avro schemas of manifests and their lists. Spec: Apache Iceberg, "Manifests", version 2. */
import { decimalOf, type Type } from './schema.ts';

export interface PartitionColumn {
  readonly id: number;
  readonly type: Type;
}

const field = (id: number, name: string, type: unknown) => ({ name, type, 'field-id': id });
const optional = (id: number, name: string, type: unknown) => ({
  ...field(id, name, ['null', type]),
  default: null,
});
const record = (name: string, fields: readonly object[]) => ({ type: 'record', name, fields });
const list = (id: number, items: unknown) => ({ type: 'array', items, 'element-id': id });
const byColumn = (keyId: number, type: string) => ({
  type: 'array',
  logicalType: 'map',
  items: record(`k${keyId}_v${keyId + 1}`, [
    field(keyId, 'key', 'int'),
    field(keyId + 1, 'value', type),
  ]),
});

export const listSchema: string = JSON.stringify(
  record('manifest_file', [
    field(500, 'manifest_path', 'string'),
    field(501, 'manifest_length', 'long'),
    field(502, 'partition_spec_id', 'int'),
    field(517, 'content', 'int'),
    field(515, 'sequence_number', 'long'),
    field(516, 'min_sequence_number', 'long'),
    field(503, 'added_snapshot_id', 'long'),
    field(504, 'added_files_count', 'int'),
    field(505, 'existing_files_count', 'int'),
    field(506, 'deleted_files_count', 'int'),
    field(512, 'added_rows_count', 'long'),
    field(513, 'existing_rows_count', 'long'),
    field(514, 'deleted_rows_count', 'long'),
    optional(
      507,
      'partitions',
      list(
        508,
        record('r508', [
          field(509, 'contains_null', 'boolean'),
          optional(518, 'contains_nan', 'boolean'),
          optional(510, 'lower_bound', 'bytes'),
          optional(511, 'upper_bound', 'bytes'),
        ]),
      ),
    ),
    optional(519, 'key_metadata', 'bytes'),
  ]),
);

/** `names` are those of the partition's fields. */
export function entrySchema(columns: readonly PartitionColumn[], names: readonly string[]): string {
  const partition = columns.map((column, index) =>
    optional(column.id, names[index] ?? '', avroTypeOf(column)),
  );
  const file = record('r2', [
    field(134, 'content', 'int'),
    field(100, 'file_path', 'string'),
    field(101, 'file_format', 'string'),
    field(102, 'partition', record('r102', partition)),
    field(103, 'record_count', 'long'),
    field(104, 'file_size_in_bytes', 'long'),
    optional(108, 'column_sizes', byColumn(117, 'long')),
    optional(109, 'value_counts', byColumn(119, 'long')),
    optional(110, 'null_value_counts', byColumn(121, 'long')),
    optional(137, 'nan_value_counts', byColumn(138, 'long')),
    optional(125, 'lower_bounds', byColumn(126, 'bytes')),
    optional(128, 'upper_bounds', byColumn(129, 'bytes')),
    optional(131, 'key_metadata', 'bytes'),
    optional(132, 'split_offsets', list(133, 'long')),
    optional(135, 'equality_ids', list(136, 'int')),
    optional(140, 'sort_order_id', 'int'),
    optional(143, 'referenced_data_file', 'string'),
  ]);
  return JSON.stringify(
    record('manifest_entry', [
      field(0, 'status', 'int'),
      optional(1, 'snapshot_id', 'long'),
      optional(3, 'sequence_number', 'long'),
      optional(4, 'file_sequence_number', 'long'),
      field(2, 'data_file', file),
    ]),
  );
}

/** Avro's names have only letters, digits and `_`. Iceberg writes the others by their codes. */
export function avroName(name: string): string {
  return name
    .replace(/\W/g, (other) => `_x${other.charCodeAt(0).toString(16).toUpperCase()}`)
    .replace(/^\d/, '_$&');
}

/** Dates and decimals then stay counts and bytes, which lose nothing. */
export function withoutLogicalTypes(schema: string): string {
  return schema.replaceAll('"logicalType"', '"formerLogicalType"');
}

function avroTypeOf({ id, type }: PartitionColumn): unknown {
  const fixed = (size: number) => ({ type: 'fixed', name: `fixed_${id}`, size });
  const decimal = decimalOf(type);
  if (decimal !== undefined) {
    const { byteCount, precision, scale } = decimal;
    return { ...fixed(byteCount), logicalType: 'decimal', precision, scale };
  }
  if (type === 'date') return { type: 'int', logicalType: 'date' };
  if (type === 'time') return { type: 'long', logicalType: 'time-micros' };
  if (type === 'timestamp' || type === 'timestamptz')
    return { type: 'long', logicalType: 'timestamp-micros', 'adjust-to-utc': type !== 'timestamp' };
  if (type === 'uuid') return { ...fixed(16), logicalType: 'uuid' };
  return type === 'binary' ? 'bytes' : type;
}
