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
import type { FieldHistory } from '@odradek/records/field-history';
import { FORMER_KEY_ADVICE, type TableName, type Write } from './database.ts';
import { NO_FIELDS } from './placeholders.ts';
import type { SinkConfig } from './sink-settings.ts';

export interface RowField {
  readonly name: string;
  readonly schema: Schema | undefined;
  /** If its schema is from a registry. */
  readonly history?: FieldHistory;
  /** Set if `name` is a former one, which its column still has. */
  readonly newName?: string | undefined;
  read(record: SinkRecord): unknown;
}

/** Debezium's sink chooses the table itself. Records of one table have the same object. */
export type RowRecord = SinkRecord & {
  readonly table?: TableName;
  /** When the source has made the change. Unlike the record's timestamp, it stays when an event is sent again. */
  readonly changedMs?: number | undefined;
  /** Set if its source keeps a key in its partition when the key's schema changes. */
  readonly keepsPartition?: boolean;
  /** Set for a row of a snapshot: text in it that equals the placeholder is real. */
  readonly isWhole?: boolean;
  /** With the key column and its value, if only the rows of one of several merged tables go. */
  readonly truncates?: true | { readonly name: string; readonly value: string };
};

export interface RowShape {
  readonly mode: Write['mode'];
  readonly table: TableName;
  readonly keys: readonly RowField[];
  readonly others: readonly RowField[];
  /** The fields whose values the record lacks. If there are any, the row must exist. */
  readonly unchanged: readonly string[];
}

/** Throws `DataError`. */
export function shapeOf(record: RowRecord, config: SinkConfig): RowShape {
  const table = tableOf(record, config);
  const { truncates } = record;
  if (truncates !== undefined) {
    const keys =
      truncates === true
        ? []
        : [{ name: truncates.name, schema: schemas.string, read: () => truncates.value }];
    return { mode: 'delete', table, keys, others: [], unchanged: [] };
  }
  if (isNull(record.value)) {
    if (config['delete.enabled'])
      return { mode: 'delete', table, keys: keysOf(record, config), others: [], unchanged: [] };
    throw new DataError(
      'the record is a tombstone: set delete.enabled=true, or filter tombstones out',
    );
  }
  const keys = keysOf(record, config);
  const mode = config['insert.mode'];
  const all = fieldsOf(record, 'value').filter(
    ({ name }) => isWanted(name, record, config) && keys.every((key) => key.name !== name),
  );
  if (all.length === 0 && (keys.length === 0 || mode === 'update'))
    throw new DataError('the record has no field to write');
  const unchanged = unchangedIn(record, config).filter((name) =>
    all.some((each) => each.name === name),
  );
  if (unchanged.length === 0) return { mode, table, keys, others: all, unchanged };
  // An insert would fail for a required column before it finds the row.
  const others = all.filter(({ name }) => !unchanged.includes(name));
  return { mode: 'update', table, keys, others, unchanged };
}

/** Whether the field lists let this field of the value through. */
export function isWanted(name: string, record: SinkRecord, config: SinkConfig): boolean {
  const wanted = config['fields.whitelist'];
  return (
    (wanted.length === 0 || wanted.includes(name)) &&
    config.asDebezium?.isWanted(record, name) !== false
  );
}

/** The fields of the record's key that the table's key leaves out, if it has only fields of that key. */
export function unusedKeyFields(record: SinkRecord, { mode, keys }: RowShape): readonly string[] {
  if (mode === 'insert' || keys.length === 0 || !isStruct(record.key)) return NO_FIELDS;
  const names = fieldsOf(record, 'key').map(({ name }) => name);
  const used = keys.map(({ name }) => name);
  return used.every((name) => names.includes(name))
    ? names.filter((name) => !used.includes(name))
    : NO_FIELDS;
}

export function unchangedIn(record: RowRecord, config: SinkConfig): readonly string[] {
  return config['insert.mode'] === 'insert' || record.isWhole === true
    ? NO_FIELDS
    : config['unavailable.value.placeholder'].fieldsIn(record);
}

export function spelledTableOf({ table, topic }: RowRecord, config: SinkConfig): TableName {
  return (
    table ??
    config['table.name.format'].split('.').map((part) => part.replaceAll('${topic}', () => topic))
  );
}

export function tableOf(record: RowRecord, config: SinkConfig): TableName {
  const parts = spelledTableOf(record, config);
  return config.asDebezium?.foldsNames === true ? parts.map(folded) : parts;
}

/** As PostgreSQL does with a name that has no quotes. */
export function folded(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase());
}

export function haveSameShape(a: RowRecord, b: RowRecord): boolean {
  return (
    a.topic === b.topic &&
    a.origin.topic === b.origin.topic &&
    a.table === b.table &&
    a.truncates === b.truncates &&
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
  { 'pk.mode': mode, 'pk.fields': names, asDebezium }: SinkConfig,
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
    if (isNull(record.key))
      throw new DataError(
        `${asDebezium ? 'primary.key.mode' : 'pk.mode'} is record_key, but the record has no key. Records without one need a second sink with insert.mode=insert`,
      );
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
      throw new DataError(
        `the ${part} lacks ${name}, which ${asDebezium === undefined ? 'pk.fields' : 'primary.key.fields'} names. ${FORMER_KEY_ADVICE}`,
      );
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
