/** Turns the parameters of a Bind message into texts that the engine can cast to their types. */
import { Buffer } from 'node:buffer';
import type { Parameter } from '../../model/session.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { SqlType } from '../../model/types.ts';
import { Reader, textOf, violation } from '../bytes.ts';
import { readNumeric } from './numeric.ts';
import type { Format } from './results.ts';
import { dateText, timestampText, timeText } from './times.ts';
import type { PostgresType, TypeName } from './types.ts';

interface BoundValue {
  readonly bytes: Buffer | null;
  readonly format: Format;
}

type Items = readonly (string | null)[];

const PRECISION_MAX = 38;

/** JDBC adds its time zone to a date. */
const zonedDate = /^(\d+-\d\d-\d\d(?: BC)?) [+-][\d:]+$/;

/** Whether the engine could misread the value as a plain text: it may be an array, bytes or a date. */
export function dependsOnType({ bytes, format }: BoundValue): boolean {
  if (bytes === null) return false;
  const start = bytes.toString('latin1', 0, 64);
  return format === 'binary' || /^\{|^\\x| BC$/.test(start) || zonedDate.test(start);
}

export function parameterOf(value: BoundValue, type: PostgresType | undefined): Parameter {
  const { bytes, format } = value;
  if (type === undefined) return { text: bytes && textOf(bytes) };
  if (bytes === null) return { text: null, type: sqlTypeOf(type, []) };
  if (!type.isArray) {
    const text = format === 'text' ? fromText(textOf(bytes), type) : fromBinary(bytes, type);
    return { text, type: sqlTypeOf(type, [text]) };
  }
  const items =
    format === 'text'
      ? textItems(textOf(bytes)).map((item) => item && fromText(item, type))
      : binaryItems(bytes).map((item) => item && fromBinary(item, type));
  const texts = items.map((item) =>
    item === null ? 'NULL' : `"${item.replace(/["\\]/g, '\\$&')}"`,
  );
  return { text: `[${texts.join(',')}]`, type: sqlTypeOf(type, items) };
}

function sqlTypeOf({ kind, isArray }: PostgresType, values: Items): SqlType {
  const items = kind === 'decimal' ? decimalFor(values) : { kind };
  return isArray ? { kind: 'list', items } : items;
}

/** A `numeric` has no fixed scale, so the type is the one that holds these values exactly. */
function decimalFor(values: Items): SqlType {
  let [wholeCount, scale] = [0, 0];
  for (const value of values) {
    const match = /^[+-]?(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(value?.trim() ?? '');
    // NaN and the infinities. The engine refuses any other text.
    if (match === null) return { kind: 'double' };
    const [, whole = '', fraction = '', exponent = '0'] = match;
    wholeCount = Math.max(wholeCount, whole.replace(/^0+/, '').length + Number(exponent));
    scale = Math.max(scale, fraction.length - Number(exponent));
  }
  const precision = Math.max(1, wholeCount + scale);
  if (precision <= PRECISION_MAX) return { kind: 'decimal', precision, scale };
  throw new SqlError(
    sqlStates.invalidParameter,
    `A numeric parameter has more than ${PRECISION_MAX} digits. Round it, or send it as a double.`,
  );
}

function fromText(text: string, { name, category }: PostgresType): string {
  if (category === 'D') {
    const zoned =
      name === 'timestamptz' ? text.replace(/^(\d+-\d\d-\d\d) ([+-])/, '$1 00:00:00$2') : text;
    return zoned.replace(zonedDate, '$1').replace(/^(\d+-\d\d-\d\d)(.*) BC$/s, '$1 (BC)$2');
  }
  if (name === 'interval') return text.replaceAll('+', '');
  if (name !== 'bytea') return text;
  const hex = text.slice(2);
  if (text.startsWith('\\x') && hex.length % 2 === 0 && !/[^\da-f]/i.test(hex))
    return blobText(hex);
  if (!text.includes('\\')) return blobText(Buffer.from(text).toString('hex'));
  throw new SqlError(
    sqlStates.invalidParameter,
    'A bytea parameter must be binary, or in hex format such as \\x01ff.',
  );
}

function fromBinary(bytes: Buffer, { name }: PostgresType): string {
  const reader = new Reader(bytes, `A binary parameter of type ${name}`);
  const text = binaryFormats[name](reader);
  reader.end();
  return text;
}

const readText = (reader: Reader): string => textOf(reader.rest());

const binaryFormats: Record<TypeName, (reader: Reader) => string> = {
  bool: (reader) => String(reader.character() !== '\0'),
  bytea: (reader) => blobText(reader.rest().toString('hex')),
  int2: (reader) => String(reader.int16()),
  int4: (reader) => String(reader.int32()),
  int8: (reader) => String(reader.int64()),
  oid: (reader) => String(reader.uint32()),
  float4: (reader) => String(reader.bytes(4).readFloatBE()),
  float8: (reader) => String(reader.bytes(8).readDoubleBE()),
  numeric: readNumeric,
  name: readText,
  text: readText,
  bpchar: readText,
  varchar: readText,
  json: readText,
  // The first byte is a version.
  jsonb: (reader) => readText(reader).slice(1),
  uuid: (reader) => reader.bytes(16).toString('hex'),
  date: (reader) => dateText(reader.int32()),
  time: (reader) => timeText(reader.int64()),
  timestamp: (reader) => timestampText(reader.int64(), ''),
  timestamptz: (reader) => timestampText(reader.int64(), '+00'),
  interval: (reader) =>
    `${reader.int64()} microseconds ${reader.int32()} days ${reader.int32()} months`,
};

function blobText(hex: string): string {
  return hex.replace(/../g, '\\x$&');
}

export function textItems(text: string): Items {
  const inner = /^\{(.*)\}$/s.exec(text.trim())?.[1];
  if (inner === undefined) throw invalidArray();
  if (inner.trim() === '') return [];
  const items: (string | null)[] = [];
  const pattern = /(?:\s*"([^"\\]*(?:\\.[^"\\]*)*)"\s*|([^"\\{},]+)),/sy;
  const list = `${inner},`;
  while (pattern.lastIndex < list.length) {
    const match = pattern.exec(list);
    if (match === null) throw invalidArray();
    const plain = match[2]?.trim() ?? '';
    items.push(match[1]?.replace(/\\(.)/gs, '$1') ?? (/^null$/i.test(plain) ? null : plain));
  }
  return items;
}

function binaryItems(bytes: Buffer): (Buffer | null)[] {
  const reader = new Reader(bytes, 'A binary array');
  const dimensionCount = reader.uint32();
  if (dimensionCount > 1) throw invalidArray();
  // Whether it has nulls, and the type of its items.
  reader.bytes(8);
  const length = dimensionCount === 0 ? 0 : reader.bytes(8).readUInt32BE();
  if (length > bytes.length) throw violation('A binary array is too short.');
  const items = Array.from({ length }, () => reader.value());
  reader.end();
  return items;
}

function invalidArray(): SqlError {
  return new SqlError(
    sqlStates.invalidParameter,
    'An array parameter must have one dimension, as in {1,2} or {"a b",NULL}.',
  );
}
