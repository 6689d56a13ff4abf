/** From Protobuf, in its JSON form, to Connect. The members of a `oneof` are optional fields. */

import {
  type DescField,
  type DescMessage,
  fromBinary,
  getExtension,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf';
import {
  type DescriptorProto,
  FeatureSet_FieldPresence,
  type FieldOptions,
  FileDescriptorProtoSchema,
  isWrapperDesc,
} from '@bufbuild/protobuf/wkt';
import { asInt64, Decimal, schemas } from '@odradek/connect';
import { assert } from '@odradek/world/assert';
import { valueAt } from '../text/json-pointer.ts';
import {
  eachItem,
  entriesOf,
  type Mapping,
  NamedTypes,
  optionalReader,
  type Reader,
  structReader,
} from './mapping.ts';
import { preciseTime, preciseTimestamp, timeOfDayOf, timestampOf } from './precise-date.ts';
import { protobufWriter } from './protobuf-writer.ts';

export const protobuf: Mapping = {
  json: true,
  writer: protobufWriter,
  reader(parsed, message) {
    const { descriptors, name = '' } = parsed.codec({ message });
    const root = descriptors?.getMessage(name);
    assert(descriptors !== undefined && root !== undefined, 'a Protobuf codec has its descriptor');
    // The codec's descriptors lack custom options, such as the scale of a decimal.
    const proto = fromBinary(
      FileDescriptorProtoSchema,
      Buffer.from(parsed.formatted('serialized'), 'base64'),
    );
    const options = new Map(optionsIn(proto.messageType, proto.package));
    return messageReader(root, { descriptors, options, messages: new NamedTypes() });
  },
};

interface File {
  readonly descriptors: Registry;
  readonly options: ReadonlyMap<string, FieldOptions>;
  readonly messages: NamedTypes<Reader>;
}

const text: Reader = {
  schema: schemas.string,
  convert: (json) => (typeof json === 'string' ? json : JSON.stringify(json)),
};
const at = (json: unknown, name: string): number => Number(valueAt(json, `/${name}`));
const temporal = new Map<string, Reader>([
  [
    'google.protobuf.Timestamp',
    { schema: preciseTimestamp, convert: (json) => timestampOf(String(json)) },
  ],
  [
    'google.type.Date',
    {
      schema: schemas.date,
      convert: (json) =>
        new Date(
          new Date(0).setUTCFullYear(at(json, 'year'), at(json, 'month') - 1, at(json, 'day')),
        ),
    },
  ],
  [
    'google.type.TimeOfDay',
    {
      schema: preciseTime,
      convert: (json) =>
        timeOfDayOf(
          3600 * at(json, 'hours') + 60 * at(json, 'minutes') + at(json, 'seconds'),
          at(json, 'nanos'),
        ),
    },
  ],
]);

function messageReader(message: DescMessage, file: File): Reader {
  const { typeName, fields } = message;
  if (isWrapperDesc(message)) return scalarReader(message.fields[0].scalar);
  const known =
    temporal.get(typeName) ?? (typeName.startsWith('google.protobuf.') ? text : undefined);
  return (
    known ??
    file.messages.of(typeName, () =>
      structReader(
        typeName,
        fields.map((field) => ({
          name: field.name,
          from: field.jsonName,
          ...fieldReader(field, file),
        })),
      ),
    )
  );
}

function fieldReader(field: DescField, file: File): Reader {
  const item = itemReader(field, file);
  if (field.fieldKind === 'list')
    return { schema: schemas.array(item.schema), convert: eachItem(item.convert) };
  if (field.fieldKind !== 'map')
    return field.presence === FeatureSet_FieldPresence.EXPLICIT ? optionalReader(item) : item;
  const key = scalarReader(field.mapKey);
  return {
    schema: schemas.map(key.schema, item.schema),
    convert: (map) => new Map(entriesOf(map, key.convert, item.convert)),
  };
}

function itemReader(field: DescField, file: File): Reader {
  if (field.message === undefined)
    return field.scalar === undefined ? text : scalarReader(field.scalar);
  if (field.message.typeName !== 'confluent.type.Decimal')
    return messageReader(field.message, file);
  const convert = (json: unknown): Decimal =>
    Decimal.fromBytes(Buffer.from(String(valueAt(json, '/value')), 'base64'), at(json, 'scale'));
  const meta = file.descriptors.getExtension('confluent.field_meta');
  const options = file.options.get(`${field.parent.typeName}.${field.name}`);
  const scale = at(meta && options && getExtension(options, meta), 'params/scale');
  // A decimal of Connect has one scale for all values.
  return Number.isNaN(scale)
    ? { schema: schemas.string, convert: (json) => String(convert(json)) }
    : { schema: schemas.decimal(scale), convert };
}

function scalarReader(type: ScalarType): Reader {
  switch (type) {
    case ScalarType.STRING:
      return text;
    case ScalarType.BOOL:
      return { schema: schemas.boolean, convert: (json) => json === true || json === 'true' };
    case ScalarType.BYTES:
      return { schema: schemas.bytes, convert: (json) => Buffer.from(String(json), 'base64') };
    case ScalarType.FLOAT:
      return { schema: schemas.float32, convert: Number };
    case ScalarType.DOUBLE:
      return { schema: schemas.float64, convert: Number };
    case ScalarType.INT32:
    case ScalarType.SINT32:
    case ScalarType.SFIXED32:
      return { schema: schemas.int32, convert: Number };
    default:
      return { schema: schemas.int64, convert: (json) => asInt64(BigInt(String(json))) };
  }
}

/** By the full names of their fields. */
function* optionsIn(
  messages: readonly DescriptorProto[],
  scope: string,
): Generator<[string, FieldOptions]> {
  for (const message of messages) {
    const path = scope === '' ? message.name : `${scope}.${message.name}`;
    for (const { name, options } of message.field)
      if (options !== undefined) yield [`${path}.${name}`, options];
    yield* optionsIn(message.nestedType, path);
  }
}
