/** From Connect to proto3. Fields are numbered by their order, and values are in Protobuf's JSON form. */

import { asBuffer, DataError, Decimal, type Field, type Schema, schemas } from '@odradek/connect';
import { PLACEHOLDER_PARAMETER } from '@odradek/records/change-events';
import {
  type Convert,
  demandDistinctNames,
  eachField,
  eachItem,
  entriesOf,
  legalFieldName,
  legalName,
  orNull,
  partOf,
  same,
  when,
} from './mapping.ts';

interface Writer {
  readonly type: string;
  readonly convert: Convert;
  readonly file?: string;
}

const float: Convert = (value) => (Number.isFinite(value) ? value : String(value));
/** By the name of a logical type, or by the type. */
const scalars = new Map<string | undefined, Writer>([
  ...['int8', 'int16', 'int32'].map((type) => [type, { type: 'int32', convert: same }] as const),
  ['int64', { type: 'int64', convert: String }],
  ['float32', { type: 'float', convert: float }],
  ['float64', { type: 'double', convert: float }],
  ['boolean', { type: 'bool', convert: same }],
  ['string', { type: 'string', convert: same }],
  [
    'bytes',
    { type: 'bytes', convert: when(Uint8Array, (bytes) => asBuffer(bytes).toString('base64')) },
  ],
  [
    schemas.timestamp.name,
    {
      type: '.google.protobuf.Timestamp',
      file: 'google/protobuf/timestamp',
      convert: when(Date, (date) => date.toISOString()),
    },
  ],
  [
    schemas.date.name,
    {
      type: '.google.type.Date',
      file: 'google/type/date',
      convert: when(Date, (date) => ({
        year: date.getUTCFullYear(),
        month: date.getUTCMonth() + 1,
        day: date.getUTCDate(),
      })),
    },
  ],
  [
    schemas.time.name,
    {
      type: '.google.type.TimeOfDay',
      file: 'google/type/timeofday',
      convert: when(Date, (date) => ({
        hours: date.getUTCHours(),
        minutes: date.getUTCMinutes(),
        seconds: date.getUTCSeconds(),
        nanos: date.getUTCMilliseconds() * 1e6,
      })),
    },
  ],
  [
    schemas.decimal(0).name,
    {
      type: '.confluent.type.Decimal',
      file: 'confluent/type/decimal',
      convert: when(Decimal, (value) => ({
        value: value.toBytes().toString('base64'),
        scale: value.scale,
      })),
    },
  ],
]);

export function protobufWriter(root: Schema): { text: string; convert: Convert } {
  if (root.type !== 'struct')
    throw new DataError(`Protobuf needs a struct, not ${root.type}: use the transform HoistField`);
  const files = new Set<string>();
  const path = (root.name ?? 'ConnectDefault1').split('.').map(legalName);
  const { text, convert } = messageOf(path.pop() ?? '', root, files);
  const head = [
    ...(path.length > 0 ? [`package ${path.join('.')};`] : []),
    ...[...files].map((file) => `import "${file}.proto";`),
  ];
  return { text: ['syntax = "proto3";', ...head, text].join('\n'), convert };
}

function messageOf(
  name: string,
  { fields = [] }: Schema,
  files: Set<string>,
): { text: string; convert: Convert } {
  const lines: string[] = [];
  demandDistinctNames(fields);
  const single = ({ name: field, schema }: Field): Writer => {
    if (schema.type === 'struct') {
      const type = `${legalFieldName(field).replace(/^./, (first) => first.toUpperCase())}Message`;
      const { text, convert } = messageOf(type, schema, files);
      lines.push(text);
      return { type, convert };
    }
    const scalar = scalars.get(schema.name) ?? scalars.get(schema.type);
    if (scalar === undefined)
      throw new DataError(`${field}: Protobuf has no ${schema.type} within an array or a map`);
    if (scalar.file !== undefined) files.add(scalar.file);
    return scalar;
  };
  const converted = fields.map((field, index) => {
    const { type, convert } = fieldWriter(field.schema, (schema) =>
      single({ name: field.name, schema }),
    );
    const scale = (field.schema.items ?? field.schema.values ?? field.schema).parameters?.['scale'];
    const placeholder = field.schema.parameters?.[PLACEHOLDER_PARAMETER];
    const [key, value] =
      scale === undefined ? [PLACEHOLDER_PARAMETER, placeholder] : ['scale', `${Number(scale)}`];
    if (value !== undefined) files.add('confluent/meta');
    const option =
      value === undefined
        ? ''
        : ` [(confluent.field_meta) = { params: [{ key: "${key}", value: ${JSON.stringify(value)} }] }]`;
    lines.push(`${type} ${legalFieldName(field.name)} = ${index + 1}${option};`);
    return { name: legalFieldName(field.name), from: field.name, convert: orNull(convert) };
  });
  return { text: `message ${name} {\n${lines.join('\n')}\n}`, convert: eachField(converted) };
}

function fieldWriter(schema: Schema, single: (schema: Schema) => Writer): Writer {
  if (schema.type === 'map') {
    const [keys, values] = [single(partOf(schema, 'keys')), single(partOf(schema, 'values'))];
    return {
      type: `map<${keys.type}, ${values.type}>`,
      convert: (map) => Object.fromEntries(entriesOf(map, String, values.convert)),
    };
  }
  const { type, convert } = single(schema.items ?? schema);
  if (schema.type === 'array') return { type: `repeated ${type}`, convert: eachItem(convert) };
  return { type: schema.optional === true ? `optional ${type}` : type, convert };
}
