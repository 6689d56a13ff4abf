/** Reads JSON to which a schema of Kafka Connect gives another meaning than it has by itself. */
import { Buffer } from 'node:buffer';
import {
  type Builder,
  type BytesBuilder,
  builderOf,
  type ListBuilder,
  type MapEntries,
} from '../../columns/builder.ts';
import { type AppendBytes, fromBytes, fromDecimal, fromText } from '../../columns/conversions.ts';
import { Misfit, quotation } from '../../columns/misfit.ts';
import { numeral } from '../../columns/numerals.ts';
import { fromCount, fromLogicalText, fromVariableScale } from '../connect/logical-types.ts';
import type { ConnectSchema } from '../connect/schema.ts';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  firstMember,
  LETTER_N,
  nextMember,
  OPEN_ARRAY,
  OPEN_OBJECT,
  QUOTE,
  skipColon,
  skipKey,
  skipNumber,
  skipValue,
} from './scanner.ts';
import { fromBase64, type ReadJson, readString } from './strings.ts';

type ScalarSchema = Extract<ConnectSchema, { type: unknown }>;

/** `readPlain` takes null and whatever else is not in the form of the schema, such as a numeric decimal. */
export function connectScalarReader(
  target: Builder,
  schema: ScalarSchema,
  readPlain: ReadJson,
): ReadJson {
  const ofString = (append: AppendBytes): ReadJson => {
    return (bytes, at, end) =>
      bytes[at] === QUOTE ? readString(bytes, at, end, append) : readPlain(bytes, at, end);
  };
  switch (schema.form) {
    case 'plain':
      return target.type.kind === 'blob' ? ofString(fromText(target)) : readPlain;
    case 'bytes':
      return ofString(fromBase64(target, fromBytes(target)));
    case 'text':
      return ofString(fromLogicalText(target, schema));
    case 'decimal': {
      const append = fromDecimal(target);
      const { scale } = schema;
      return ofString(fromBase64(target, (bytes, start, end) => append(bytes, start, end, scale)));
    }
    case 'variable scale':
      return variableScaleReader(target, readPlain);
    case 'count': {
      const append = fromCount(target, schema);
      return (bytes, at, end) => {
        if ((bytes[at] ?? 0) > 0x39 || bytes[at] === QUOTE) return readPlain(bytes, at, end);
        const next = skipNumber(bytes, at, end);
        const isSafe = numeral.exponent === 0 && Number.isSafeInteger(numeral.digits);
        append(isSafe ? numeral.digits : longInteger(bytes.toString('latin1', at, next)));
        return next;
      };
    }
  }
}

function longInteger(text: string): bigint {
  if (/^-?\d{1,19}$/.test(text)) return BigInt(text);
  throw new Misfit('the schema has a time here, but the number is not a 64-bit integer', text);
}

function variableScaleReader(target: Builder, readPlain: ReadJson): ReadJson {
  if (target.layout === 'struct') return readPlain;
  const append = fromVariableScale(target);
  let scale = 0;
  const appendDigits = fromBase64(target, (bytes, start, end) => append(bytes, start, end, scale));
  return (bytes, at, end) => {
    if (bytes[at] !== OPEN_OBJECT) return readPlain(bytes, at, end);
    const next = skipValue(bytes, at, end, 0);
    if (next > end) throw new Misfit('the JSON ends too early');
    const parts = JSON.parse(bytes.toString('utf8', at, next)) as Record<string, unknown>;
    const { value } = parts;
    scale = Number(parts['scale']) | 0;
    if (scale !== parts['scale'] || typeof value !== 'string')
      throw new Misfit('the decimal lacks its scale or its value', quotation(bytes, at, next));
    const digits = Buffer.from(value);
    appendDigits(digits, 0, digits.length);
    return next;
  };
}

/** For a map that is an array of pairs. `start` is at its opening bracket. */
export function pairsReader(
  target: ListBuilder,
  { pairs }: MapEntries,
  [readKey, readValue]: readonly [ReadJson, ReadJson],
): ReadJson {
  const notPair = (bytes: Buffer, at: number, end: number): Misfit =>
    new Misfit('an entry of a map is not a key and a value', quotation(bytes, at, end));
  return (bytes, start, end) => {
    let at = firstMember(bytes, start, end, CLOSE_ARRAY);
    while (at >= 0) {
      const key = bytes[at] === OPEN_ARRAY ? firstMember(bytes, at, end, CLOSE_ARRAY) : -1;
      if (key < 0 || bytes[key] === LETTER_N) throw notPair(bytes, at, end);
      const value = nextMember(bytes, readKey(bytes, key, end), end, CLOSE_ARRAY);
      const after =
        value < 0 ? 0 : nextMember(bytes, readValue(bytes, value, end), end, CLOSE_ARRAY);
      if (after >= 0) throw notPair(bytes, at, end);
      pairs.appendStruct();
      at = nextMember(bytes, -after, end, CLOSE_ARRAY);
    }
    target.appendList();
    return -at;
  };
}

/** For a container in a text column: JSON in which decimals are numbers, and times ISO 8601. */
export function rewritingReader(
  target: BytesBuilder,
  root: ConnectSchema,
  readerOf: (target: Builder, schema: ConnectSchema | undefined) => ReadJson,
): ReadJson {
  const scratch = builderOf({ kind: 'json' });
  const readVerbatim = readerOf(scratch, undefined);
  const reads = new Map<ConnectSchema, ReadJson>();
  let at = 0;
  const leaf = (bytes: Buffer, end: number, schema?: ScalarSchema): string => {
    if (schema && !reads.has(schema)) reads.set(schema, readerOf(scratch, schema));
    scratch.truncate(0);
    at = ((schema && reads.get(schema)) ?? readVerbatim)(bytes, at, end);
    return scratch.textAt(0) || 'null';
  };
  const rewrite = (bytes: Buffer, end: number, schema: ConnectSchema | undefined): string => {
    if (schema === undefined || 'type' in schema) return leaf(bytes, end, schema);
    const isArray = schema.form === 'array';
    if (bytes[at] !== (isArray ? OPEN_ARRAY : OPEN_OBJECT)) return leaf(bytes, end);
    const close = isArray ? CLOSE_ARRAY : CLOSE_OBJECT;
    const parts: string[] = [];
    for (at = firstMember(bytes, at, end, close); at >= 0; at = nextMember(bytes, at, end, close)) {
      if (schema.form === 'array') parts.push(rewrite(bytes, end, schema.items));
      else {
        skipKey(bytes, at, end);
        const key = leaf(bytes, end);
        at = skipColon(bytes, at, end);
        const inner =
          schema.form === 'map' ? schema.values : schema.fields.get(JSON.parse(key) as string);
        parts.push(`${key}:${rewrite(bytes, end, inner)}`);
      }
    }
    at = -at;
    return isArray ? `[${parts.join()}]` : `{${parts.join()}}`;
  };
  return (bytes, start, end) => {
    at = start;
    const text = rewrite(bytes, end, root);
    if (text === 'null') target.appendNull();
    else target.appendString(text);
    return at;
  };
}
