/** The columns that a scan of a topic can deliver. The tables that users see are views of them. */

import type { Column, SqlType } from '../model/types.ts';
import type { Shapes } from './shapes.ts';

export interface ScanColumn extends Column {
  readonly source: RecordSource | { readonly field: string };
}

/** An identity is the bytes that tell a key from others. For `identity`, every record must have a key. */
export type RecordSource =
  | 'partition'
  | 'offset'
  | 'timestamp'
  | 'headers'
  | 'key'
  | 'value'
  | 'key bytes'
  | 'value bytes'
  | 'identity'
  | 'identity or null'
  | 'has value';

export const headersType = {
  kind: 'list',
  items: {
    kind: 'struct',
    fields: [
      { name: 'key', type: { kind: 'varchar' } },
      { name: 'value', type: { kind: 'blob' } },
    ],
  },
} as const satisfies SqlType;

/** Where a query uses no column, DuckDB asks for the first, so that one needs no decoding. */
export function scanColumns({ key, value }: Pick<Shapes, 'key' | 'value'>): ScanColumn[] {
  const columns: ScanColumn[] = [
    { name: '_partition', type: { kind: 'integer' }, source: 'partition' },
    { name: '_offset', type: { kind: 'bigint' }, source: 'offset' },
    { name: '_timestamp', type: { kind: 'timestamptz' }, source: 'timestamp' },
    { name: '_headers', type: headersType, source: 'headers' },
    { name: '_key', type: key.type, source: 'key' },
    { name: '_key_bytes', type: { kind: 'blob' }, source: 'key bytes' },
    { name: '_value_bytes', type: { kind: 'blob' }, source: 'value bytes' },
    { name: '_identity', type: { kind: 'blob' }, source: 'identity' },
    { name: '_has_value', type: { kind: 'boolean' }, source: 'has value' },
  ];
  if (key.isComparedByValues)
    columns.push({
      name: keyColumnOf({ key }),
      type: { kind: 'blob' },
      source: 'identity or null',
    });
  if (value.type.kind !== 'struct')
    return [...columns, { name: '_value', type: value.type, source: 'value' }];
  for (const { name, type } of value.type.fields)
    columns.push({ name: unusedName(name, columns), type, source: { field: name } });
  return columns;
}

/** The column that is equal for equal keys, and null for a record without one. */
export function keyColumnOf({ key }: Pick<Shapes, 'key'>): string {
  return key.isComparedByValues ? '_identity_or_null' : '_key_bytes';
}

/** A field may have the name of one of the record's own columns. */
export function unusedName(name: string, others: readonly { readonly name: string }[]): string {
  const isUsed = others.some((other) => other.name.toLowerCase() === name.toLowerCase());
  return isUsed ? unusedName(`${name}_1`, others) : name;
}
