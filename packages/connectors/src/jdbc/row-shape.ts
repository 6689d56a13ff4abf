/** Which columns a record has, and where in the record their values are. */
import {
  DataError,
  fieldOf,
  isNull,
  isStruct,
  type Schema,
  type SinkRecord,
  schemas,
  wrongType,
} from '@odradek/connect';
import type { TableName, Write } from './database.ts';
import type { SinkConfig } from './sink-settings.ts';

export interface RowField {
  readonly name: string;
  readonly schema: Schema | undefined;
  read(record: SinkRecord): unknown;
}

export interface RowShape {
  readonly mode: Write['mode'];
  readonly table: TableName;
  readonly keys: readonly RowField[];
  readonly others: readonly RowField[];
}

/** Throws `DataError`. */
export function shapeOf(record: SinkRecord, config: SinkConfig): RowShape {
  const table = config['table.name.format']
    .split('.')
    .map((part) => part.replaceAll('${topic}', () => record.topic));
  if (isNull(record.value)) {
    if (config['delete.enabled'])
      return { mode: 'delete', table, keys: keysOf(record, config), others: [] };
    throw new DataError(
      'the record is a tombstone: set delete.enabled=true, or filter tombstones out',
    );
  }
  const keys = keysOf(record, config);
  const { 'fields.whitelist': wanted, 'insert.mode': mode } = config;
  const others = fieldsOf(record, 'value').filter(
    ({ name }) =>
      (wanted.length === 0 || wanted.includes(name)) && keys.every((key) => key.name !== name),
  );
  if (others.length === 0 && (keys.length === 0 || mode === 'update'))
    throw new DataError('the record has no field to write');
  return { mode, table, keys, others };
}

export function haveSameShape(a: SinkRecord, b: SinkRecord): boolean {
  return (
    a.topic === b.topic &&
    a.keySchema === b.keySchema &&
    a.valueSchema === b.valueSchema &&
    outline(a.key, a.keySchema) === outline(b.key, b.keySchema) &&
    outline(a.value, a.valueSchema) === outline(b.value, b.valueSchema)
  );
}

function outline(value: unknown, schema: Schema | undefined): string | boolean {
  return schema === undefined && isStruct(value)
    ? JSON.stringify(Object.keys(value))
    : isNull(value);
}

function keysOf(
  record: SinkRecord,
  { 'pk.mode': mode, 'pk.fields': names }: SinkConfig,
): readonly RowField[] {
  if (mode === 'none') return [];
  if (mode === 'kafka') {
    const parts = [
      ['topic', schemas.string],
      ['partition', schemas.int32],
      ['offset', schemas.int64],
    ] as const;
    return parts.map(([part, schema], index) => ({
      name: names[index] ?? `__connect_${part}`,
      schema,
      read: ({ origin }) => origin[part],
    }));
  }
  const part = mode === 'record_key' ? 'key' : 'value';
  if (part === 'key' && !isStruct(record.key)) {
    if (isNull(record.key)) throw new DataError('pk.mode is record_key, but the record has no key');
    if (names.length !== 1)
      throw new DataError('the key is not a struct, so pk.fields must name one column for it');
    return names.map((name) => ({ name, schema: record.keySchema, read: ({ key }) => key }));
  }
  const fields = fieldsOf(record, part);
  if (fields.length === 0) throw new DataError(`the ${part} has no fields`);
  if (names.length === 0) return fields;
  return names.map((name) => {
    const field = fields.find((each) => each.name === name);
    if (field === undefined)
      throw new DataError(`the ${part} lacks ${name}, which pk.fields names`);
    return field;
  });
}

function fieldsOf(record: SinkRecord, part: 'key' | 'value'): readonly RowField[] {
  const sample = record[part];
  if (!isStruct(sample)) throw wrongType(`a struct as the ${part}`, sample);
  const fields =
    record[`${part}Schema`]?.fields ??
    Object.keys(sample).map((name) => ({ name, schema: undefined }));
  return fields.map(({ name, schema }) => ({
    name,
    schema,
    read: ({ [part]: struct }) => (isStruct(struct) ? fieldOf(struct, name) : null),
  }));
}
