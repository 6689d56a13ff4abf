/** Records as actions of the bulk API, and schemas as mappings. */
import {
  asBuffer,
  bySchema,
  DataError,
  isNull,
  isStruct,
  type Schema,
  type SinkRecord,
  schemas,
  toJsonText,
  wrongType,
} from '@odradek/connect';
import { originId } from '../tasks/each-record.ts';
import type { SearchConfig } from './settings.ts';

/** For a longer ID, the server would refuse the whole request. */
const ID_BYTES_MAX = 512;

export interface Action {
  readonly record: SinkRecord;
  readonly index: string;
  readonly lines: string;
}

const fieldTypes = {
  int8: 'byte',
  int16: 'short',
  int32: 'integer',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  bytes: 'binary',
  map: 'object',
};
const dateNames = [
  schemas.date.name,
  schemas.time.name,
  schemas.timestamp.name,
  'io.debezium.time.Timestamp',
  'io.debezium.time.ZonedTimestamp',
];

/** From `10`, the server would guess an integer field, and cut off the fractions of later values. */
const markingFloats = { decimals: 'NUMERIC', usesDefaults: false, marksFloats: true } as const;

/** The server reads a date in milliseconds, which is also how it is written without a schema. */
const withTimestamps: (schema: Schema) => Schema = bySchema((schema) => ({
  ...schema,
  optional: true,
  keys: undefined,
  ...(schema.name === schemas.date.name && schemas.timestamp),
  ...(schema.items && { items: withTimestamps(schema.items) }),
  ...(schema.values && { values: withTimestamps(schema.values) }),
  ...(schema.fields && {
    fields: schema.fields.map((field) => ({ ...field, schema: withTimestamps(field.schema) })),
  }),
}));

/** The offset is the document's version, so a record that comes again cannot undo a later one. */
export function actionOf(record: SinkRecord, config: SearchConfig): Action | undefined {
  const { value } = record;
  const onNull = config['behavior.on.null.values'];
  if (isNull(value) && onNull === 'ignore') return undefined;
  const index = record.topic.toLowerCase().replace(/^[-_]+/, '');
  const merges = config['write.method'] === 'upsert';
  const target = JSON.stringify({
    _index: index,
    _id: config['key.ignore'] ? originId(record) : idOf(record.key),
    ...(!merges && { version: record.origin.offset, version_type: 'external' }),
  });
  if (isNull(value)) {
    if (onNull === 'delete') return { record, index, lines: `{"delete":${target}}\n` };
    throw new DataError(
      'the record is a tombstone: set behavior.on.null.values to delete or ignore',
    );
  }
  if (!(isStruct(value) || value instanceof Map))
    throw wrongType('a struct as the document', value);
  const document =
    record.valueSchema !== undefined
      ? toJsonText(value, withTimestamps(record.valueSchema), markingFloats)
      : toJsonText(value);
  if (!document.startsWith('{')) throw new DataError('the keys of a document must be strings');
  const lines = merges
    ? `{"update":${target}}\n{"doc":${document},"doc_as_upsert":true}\n`
    : `{"index":${target}}\n${document}\n`;
  return { record, index, lines };
}

export function mappingOf({ type, name, fields = [], items = schemas.string }: Schema): object {
  if (dateNames.includes(name)) return { type: 'date' };
  if (name === schemas.decimal(0).name) return { type: 'double' };
  if (type === 'array') return mappingOf(items);
  if (type === 'struct')
    return {
      properties: Object.fromEntries(fields.map((field) => [field.name, mappingOf(field.schema)])),
    };
  if (type === 'string')
    return { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } };
  return { type: fieldTypes[type] };
}

/** A struct with one field stands for that field. */
function idOf(key: unknown): string {
  const parts = isStruct(key) ? Object.values(key) : [];
  const only = parts.length === 1 ? parts[0] : key;
  const plain = only instanceof Uint8Array ? asBuffer(only).toString('base64') : only;
  if (isNull(plain) || plain === '')
    throw new DataError('the record has no key: set key.ignore=true');
  const id = typeof plain === 'string' ? plain : toJsonText(plain);
  if (Buffer.byteLength(id) > ID_BYTES_MAX)
    throw new DataError(`the key has more than the ${ID_BYTES_MAX} bytes of a document's ID`);
  return id;
}
