/** From Connect to Parquet: the elements of the schema, depth first, and values as the library takes them. */
import { Decimal, type Schema, schemas } from '@odradek/connect';
import type { SchemaElement } from 'hyparquet';
import {
  type Convert,
  eachField,
  eachItem,
  entriesOf,
  orNull,
  partOf,
  same,
  when,
} from '../../registry/mapping.ts';

interface Column {
  readonly elements: SchemaElement[];
  readonly convert: Convert;
}

type Type = Omit<SchemaElement, 'name'>;

const scalars = {
  int8: { type: 'INT32', converted_type: 'INT_8' },
  int16: { type: 'INT32', converted_type: 'INT_16' },
  int32: { type: 'INT32' },
  int64: { type: 'INT64' },
  float32: { type: 'FLOAT' },
  float64: { type: 'DOUBLE' },
  boolean: { type: 'BOOLEAN' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  bytes: { type: 'BYTE_ARRAY' },
} satisfies Record<string, Type>;

export function columnOf(name: string, schema: Schema): Column {
  const column = (type: Type, convert: Convert, ...children: SchemaElement[]): Column => ({
    elements: [
      { name, ...type, repetition_type: schema.optional === true ? 'OPTIONAL' : 'REQUIRED' },
      ...children,
    ],
    convert:
      schema.optional === true ? orNull(convert) : (value) => convert(value ?? schema.default),
  });
  if (schema.name === schemas.date.name)
    return column({ type: 'INT32', converted_type: 'DATE' }, same);
  if (schema.name === schemas.time.name)
    return column({ type: 'INT32', converted_type: 'TIME_MILLIS' }, Number);
  if (schema.name === schemas.timestamp.name)
    return column({ type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }, same);
  if (schema.name === schemas.decimal(0).name) {
    const scale = Number(schema.parameters?.['scale']);
    const precision = Number(schema.parameters?.['connect.decimal.precision'] ?? 38);
    return column(
      { type: 'BYTE_ARRAY', converted_type: 'DECIMAL', scale, precision },
      when(Decimal, (value) => value.withScale(scale).unscaled),
    );
  }
  switch (schema.type) {
    case 'struct': {
      const fields = (schema.fields ?? []).map((field) => ({
        name: field.name,
        ...columnOf(field.name, field.schema),
      }));
      return column(
        { num_children: fields.length },
        eachField(fields),
        ...fields.flatMap(({ elements }) => elements),
      );
    }
    case 'array': {
      const items = columnOf('element', partOf(schema, 'items'));
      return column(
        { converted_type: 'LIST', num_children: 1 },
        eachItem(items.convert),
        { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
        ...items.elements,
      );
    }
    case 'map': {
      const keys = columnOf('key', { ...partOf(schema, 'keys'), optional: false });
      const values = columnOf('value', partOf(schema, 'values'));
      const convert: Convert = (map) => new Map(entriesOf(map, keys.convert, values.convert));
      return column(
        { converted_type: 'MAP', num_children: 1 },
        convert,
        { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 },
        ...keys.elements,
        ...values.elements,
      );
    }
    default:
      return column(
        scalars[schema.type],
        schema.type === 'int64' ? (value) => BigInt(String(value)) : same,
      );
  }
}
