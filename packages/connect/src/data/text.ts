/** Values as text and back, as Java's Connect has them in headers and in plain files. */
import { Decimal } from './decimal.ts';
import { parseJson, toJsonText } from './json.ts';
import { DAY_MS, type Schema, schemas, type Typed } from './schema.ts';
import { asBuffer, asInt64, fieldOf, isNull, isStruct } from './values.ts';

/** What Java's `toString` gives, such as `Struct{id=1}`; but bytes are in Base64, and dates ISO. */
export function toDisplayText(value: unknown, schema?: Schema): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value))
    return `[${value.map((item) => toDisplayText(item, schema?.items)).join(', ')}]`;
  if (isStruct(value) && schema?.fields !== undefined) {
    const present = schema.fields.filter(({ name }) => !isNull(fieldOf(value, name)));
    return `Struct{${present.map((field) => `${field.name}=${toDisplayText(value[field.name], field.schema)}`).join()}}`;
  }
  if (!(isStruct(value) || value instanceof Map)) return toLiteral(value, schema);
  const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value);
  return `{${entries.map(([key, each]) => `${toDisplayText(key)}=${toDisplayText(each, schema?.values)}`).join(', ')}}`;
}

/** The text from which `parseLiteral` gets the value back. */
export function toLiteral(value: unknown, schema?: Schema): string {
  if (value instanceof Uint8Array) return asBuffer(value).toString('base64');
  if (value instanceof Date) return dateText(value);
  if (typeof value === 'number' && schema?.type.startsWith('float') === true)
    return floatText(value);
  const isScalar = typeof value !== 'object' || value instanceof Decimal;
  return isScalar ? String(value ?? null) : toJsonText(value, schema);
}

/** Guesses the type, and takes the smallest one that fits a number. */
export function parseLiteral(text: string): Typed {
  if (text === 'null') return { value: null };
  if (/^(true|false)$/i.test(text)) return { value: text.length === 4, schema: schemas.boolean };
  if (/^-?\d{1,100}(\.0+)?$/.test(text))
    return integerOf(Decimal.parse(text).withScale(0).unscaled);
  if (/^-?\d+\.\d+(e[+-]?\d{1,2})?$/i.test(text)) {
    const value = Number(text);
    return { value, schema: Math.fround(value) === value ? schemas.float32 : schemas.float64 };
  }
  return dateOf(text) ?? collectionOf(text) ?? { value: text, schema: schemas.string };
}

function integerOf(value: bigint): Typed {
  const bits = ([8, 16, 32, 64] as const).find((each) => BigInt.asIntN(each, value) === value);
  if (bits === undefined) return { value: new Decimal(value, 0), schema: schemas.decimal(0) };
  return { value: asInt64(value), schema: schemas[`int${bits}`] };
}

function dateOf(text: string): Typed | undefined {
  const [, day, time] =
    /^(\d{4}-\d\d-\d\d)?(?:(?:^|(?<=\d)T)(\d\d:\d\d:\d\d\.\d{3}Z))?$/.exec(text) ?? [];
  if (day === undefined && time === undefined) return undefined;
  const value = new Date(`${day ?? '1970-01-01'}T${time ?? '00:00Z'}`);
  const schema =
    time === undefined ? schemas.date : day === undefined ? schemas.time : schemas.timestamp;
  return Number.isNaN(value.getTime()) ? undefined : { value, schema };
}

function collectionOf(text: string): Typed | undefined {
  try {
    return /^[[{]/.test(text) ? { value: parseJson(text) } : undefined;
  } catch {
    return undefined;
  }
}

function dateText(date: Date): string {
  const [day = '', time = ''] = date.toISOString().split('T');
  if (day === '1970-01-01') return time;
  return date.getTime() % DAY_MS === 0 ? day : `${day}T${time}`;
}

function floatText(value: number): string {
  const size = Math.abs(value);
  const text = size === 0 || (size >= 1e-3 && size < 1e7) ? String(value) : value.toExponential();
  return text.replace(/^(-?\d+)(?=e|$)/, '$1.0').replace(/e\+?/, 'E');
}
