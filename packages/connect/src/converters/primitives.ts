/** Converters for single values: text, bytes, booleans and big-endian numbers. */
import { DataError } from '../data/errors.ts';
import { type Schema, schemas } from '../data/schema.ts';
import { parseLiteral, toDisplayText, toLiteral } from '../data/text.ts';
import { asInt64, isNull, wrongType } from '../data/values.ts';
import { type Conversion, type Converter, converter } from '../plugin/plugin.ts';
import { setting } from '../plugin/settings.ts';

const PACKAGE = 'org.apache.kafka.connect';
const encodings = {
  'UTF-8': 'utf8',
  UTF8: 'utf8',
  'UTF-16LE': 'utf16le',
  'ISO-8859-1': 'latin1',
  'US-ASCII': 'ascii',
} as const;

const stringConverter = converter({
  name: `${PACKAGE}.storage.StringConverter`,
  summary: 'Reads and writes data as strings.',
  settings: {
    'converter.encoding': setting.oneOf(
      'UTF-8',
      'UTF8',
      'UTF-16LE',
      'ISO-8859-1',
      'US-ASCII',
    )('The character set.', 'UTF-8'),
  },
  create: (config) => {
    const encoding = encodings[config['converter.encoding']];
    const inOtherEncoding = (value: unknown, schema?: Schema) =>
      Buffer.from(toDisplayText(value, schema), encoding);
    return nullable(
      schemas.string,
      encoding === 'utf8' ? toDisplayText : inOtherEncoding,
      (bytes) => bytes.toString(encoding),
    );
  },
});

const headerConverter = converter({
  name: `${PACKAGE}.storage.SimpleHeaderConverter`,
  summary:
    'Writes values as text, and infers the type of a value from its text when reading. This is the default converter for headers.',
  settings: {},
  create: () => ({
    encode: (value, schema) => (isNull(value) ? null : toLiteral(value, schema)),
    decode: (bytes) => (bytes === null ? { value: null } : parseLiteral(bytes.toString())),
  }),
});

const bytesConverter = converter({
  name: `${PACKAGE}.converters.ByteArrayConverter`,
  summary: 'Passes bytes through unchanged.',
  settings: {},
  create: () => {
    const checked = (value: unknown): Uint8Array => {
      if (value instanceof Uint8Array) return value;
      throw wrongType('bytes', value);
    };
    return nullable(schemas.bytes, checked, (bytes) => bytes);
  },
});

export const primitiveConverters: readonly Converter[] = [
  stringConverter,
  headerConverter,
  bytesConverter,
  fixed(
    'Boolean',
    schemas.boolean,
    1,
    (to, value) => to.writeInt8(Number(value)),
    (from) => from[0] !== 0,
  ),
  fixed(
    'Short',
    schemas.int16,
    2,
    (to, value) => to.writeInt16BE(Number(value)),
    (from) => from.readInt16BE(),
  ),
  fixed(
    'Integer',
    schemas.int32,
    4,
    (to, value) => to.writeInt32BE(Number(value)),
    (from) => from.readInt32BE(),
  ),
  fixed(
    'Long',
    schemas.int64,
    8,
    (to, value) => to.writeBigInt64BE(BigInt(value)),
    (from) => asInt64(from.readBigInt64BE()),
  ),
  fixed(
    'Float',
    schemas.float32,
    4,
    (to, value) => to.writeFloatBE(Number(value)),
    (from) => from.readFloatBE(),
  ),
  fixed(
    'Double',
    schemas.float64,
    8,
    (to, value) => to.writeDoubleBE(Number(value)),
    (from) => from.readDoubleBE(),
  ),
];

function fixed(
  name: string,
  schema: Schema,
  size: number,
  write: (to: Buffer, value: number | bigint | boolean) => void,
  read: (from: Buffer) => unknown,
): Converter {
  const { type } = schema;
  const fits = (value: unknown): value is number | bigint | boolean => {
    if (!type.startsWith('int')) return typeof value === (type === 'boolean' ? type : 'number');
    const whole = typeof value === 'number' && Number.isInteger(value) ? BigInt(value) : value;
    return typeof whole === 'bigint' && BigInt.asIntN(8 * size, whole) === whole;
  };
  const encode = (value: unknown): Buffer => {
    if (!fits(value)) throw wrongType(type, value);
    const bytes = Buffer.allocUnsafe(size);
    write(bytes, value);
    return bytes;
  };
  const decode = (bytes: Buffer): unknown => {
    if (bytes.length !== size)
      throw new DataError(`expected ${type} in ${size} bytes, but found ${bytes.length}`);
    return read(bytes);
  };
  return converter({
    name: `${PACKAGE}.converters.${name}Converter`,
    summary: `Reads and writes ${type} values in binary form.`,
    settings: {},
    create: () => nullable(schema, encode, decode),
  });
}

function nullable(
  required: Schema,
  encode: (value: unknown, schema?: Schema) => Uint8Array | string,
  decode: (bytes: Buffer) => unknown,
): Conversion {
  const optional = schemas.optional(required);
  return {
    encode: (value, schema) => (isNull(value) ? null : encode(value, schema)),
    decode: (bytes) => ({ value: bytes === null ? null : decode(bytes), schema: optional }),
  };
}
