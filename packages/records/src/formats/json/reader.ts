/** Reads JSON into builders, with a closure for each builder. */
import { Buffer } from 'node:buffer';
import type {
  Builder,
  BytesBuilder,
  ListBuilder,
  MapEntries,
  StructBuilder,
} from '../../columns/builder.ts';
import { fromBoolean, fromNumeral, fromText, isText } from '../../columns/conversions.ts';
import { Misfit, quotation, wrongKind } from '../../columns/misfit.ts';
import type { ConnectSchema } from '../connect/schema.ts';
import { FieldMatcher, type Hints } from '../hints.ts';
import { connectScalarReader, pairsReader, rewritingReader } from './connect-reader.ts';
import { isAt, Keys } from './keys.ts';
import {
  CLOSE_ARRAY,
  CLOSE_OBJECT,
  firstMember,
  LETTER_F,
  LETTER_N,
  LETTER_T,
  nextMember,
  OPEN_ARRAY,
  OPEN_OBJECT,
  passed,
  QUOTE,
  skipColon,
  skipField,
  skipKey,
  skipNumber,
  skipSpace,
  skipValue,
  skipWord,
  unescaped,
  wordsOf,
} from './scanner.ts';
import { withShortWay } from './short-ways.ts';
import { fromBase64, type ReadJson, readString } from './strings.ts';

/** `schema` is the one that the JSON was written with, if Kafka Connect wrote it. */
export function jsonReader(target: Builder, hints?: Hints, schema?: ConnectSchema): ReadJson {
  if (schema !== undefined && 'type' in schema)
    return connectScalarReader(target, schema, jsonReader(target, hints));
  switch (target.layout) {
    case 'struct':
      return structReader(target, hints, schema);
    case 'list':
      return target.entries
        ? mapReader(target, target.entries, hints, schema)
        : listReader(target, hints, schema);
    default:
      if (schema !== undefined && isText(target))
        return rewritingReader(target, schema, (each, inner) => jsonReader(each, undefined, inner));
      if (target.type.isUntyped && target.type.isStrict) return untypedReader(target);
      return target.layout === 'bytes' && target.type.kind === 'json'
        ? verbatimReader(target)
        : withShortWay(target, scalarReader(target));
  }
}

/** For values that another format has turned into JSON. */
export function fromJsonText(target: Builder, hints?: Hints): (json: string) => void {
  const read = jsonReader(target, hints);
  return (json) => {
    const bytes = Buffer.from(json);
    read(bytes, 0, bytes.length);
  };
}

/** For each child, what appends its value if a record of the given type has no field for it. */
export function absentValues(
  { children }: StructBuilder,
  { hints }: FieldMatcher,
  recordName: string,
): (() => void)[] {
  return children.map((child, index) => {
    const hint = hints[index];
    if (hint?.default?.recordName !== recordName) return () => child.appendNull();
    const read = jsonReader(child, hint.inner);
    const bytes = Buffer.from(hint.default.json);
    return () => void read(bytes, 0, bytes.length);
  });
}

/** Takes any value that the column can hold. */
export function scalarReader(target: Builder): ReadJson {
  const appendText =
    target.type.kind === 'blob' ? fromBase64(target, fromText(target)) : fromText(target);
  const appendNumeral = fromNumeral(target);
  const appendBoolean = fromBoolean(target);
  const readOther = isText(target) ? verbatimReader(target) : nullReader(target);
  return (bytes, at, end) => {
    const byte = bytes[at] ?? 0;
    if (byte === QUOTE) return readString(bytes, at, end, appendText);
    if (byte <= 0x39) {
      const next = skipNumber(bytes, at, end);
      appendNumeral(bytes, at, next);
      return next;
    }
    if (byte !== LETTER_T && byte !== LETTER_F) return readOther(bytes, at, end);
    const next = skipWord(bytes, at, end);
    appendBoolean(byte === LETTER_T);
    return next;
  };
}

function untypedReader(target: Builder): ReadJson {
  const read = scalarReader(target);
  return (bytes, at, end) => {
    if (bytes[at] === QUOTE || bytes[at] === LETTER_N) return read(bytes, at, end);
    const found = quotation(bytes, at, Math.min(skipValue(bytes, at, end, 0), end));
    throw new Misfit(
      'the field had only been null and was taken for text, but now has another type',
      found,
    );
  };
}

function verbatimReader(target: BytesBuilder): ReadJson {
  return (bytes, at, end) => {
    const { escapes } = passed;
    const next = skipValue(bytes, at, end, 0);
    // DuckDB's JSON functions would fail on half of a surrogate pair, without naming the record.
    if (escapes !== passed.escapes) unescaped(bytes, at, next);
    if (bytes[at] === LETTER_N) target.appendNull();
    else target.appendBytes(bytes, at, Math.min(next, end));
    return next;
  };
}

const kindNames = new Map([
  [QUOTE, 'text'],
  [OPEN_OBJECT, 'an object'],
  [OPEN_ARRAY, 'an array'],
  [LETTER_T, 'a boolean'],
  [LETTER_F, 'a boolean'],
]);

/** For a value of another kind than the column's, which can only be null. */
function nullReader(target: Builder): ReadJson {
  return (bytes, at, end) => {
    const next = skipValue(bytes, at, end, 0);
    if (bytes[at] !== LETTER_N) {
      const what = kindNames.get(bytes[at] ?? 0) ?? 'a number';
      throw wrongKind(what, target.type, quotation(bytes, at, Math.min(next, end)));
    }
    target.appendNull();
    return next;
  };
}

function listReader(
  target: ListBuilder,
  hints: Hints | undefined,
  schema?: ConnectSchema,
): ReadJson {
  const readItem = jsonReader(
    target.items,
    hints,
    schema?.form === 'array' ? schema.items : undefined,
  );
  const readOther = nullReader(target);
  return (bytes, start, end) => {
    if (bytes[start] !== OPEN_ARRAY) return readOther(bytes, start, end);
    let at = firstMember(bytes, start, end, CLOSE_ARRAY);
    try {
      while (at >= 0) at = nextMember(bytes, readItem(bytes, at, end), end, CLOSE_ARRAY);
    } catch (error) {
      throw Misfit.within('[]', error);
    }
    target.appendList();
    return -at;
  };
}

function mapReader(
  target: ListBuilder,
  entries: MapEntries,
  hints: Hints | undefined,
  schema?: ConnectSchema,
): ReadJson {
  const appendKey = fromText(entries.keys, 'the key');
  const map = schema?.form === 'map' ? schema : undefined;
  const readValue = jsonReader(entries.values, hints, map?.values);
  const readNull = nullReader(target);
  const readPairs =
    map && pairsReader(target, entries, [jsonReader(entries.keys, undefined, map.keys), readValue]);
  const readOther: ReadJson = (bytes, at, end) =>
    (readPairs && bytes[at] === OPEN_ARRAY ? readPairs : readNull)(bytes, at, end);
  return (bytes, start, end) => {
    if (bytes[start] !== OPEN_OBJECT) return readOther(bytes, start, end);
    let at = firstMember(bytes, start, end, CLOSE_OBJECT);
    try {
      while (at >= 0) {
        if (bytes[at] !== QUOTE) skipKey(bytes, at, end);
        at = skipColon(bytes, readString(bytes, at, end, appendKey), end);
        at = nextMember(bytes, readValue(bytes, at, end), end, CLOSE_OBJECT);
        entries.pairs.appendStruct();
      }
    } catch (error) {
      throw Misfit.within('[]', error);
    }
    target.appendList();
    return -at;
  };
}

/** Of two fields with the same name the last counts, as in `JSON.parse`. */
function structReader(
  target: StructBuilder,
  hints: Hints | undefined,
  schema?: ConnectSchema,
): ReadJson {
  const matcher = new FieldMatcher(target, hints);
  const fields = schema?.form === 'struct' ? [...schema.fields] : [];
  const indexes = matcher.assign(fields.map(([name]) => [name]));
  const schemaOf = (index: number): ConnectSchema | undefined =>
    schema?.form === 'map' ? schema.values : fields[indexes.indexOf(index)]?.[1];
  const columns = target.children.map((builder, index) => ({
    builder,
    name: target.type.fields[index]?.name,
    read: jsonReader(builder, matcher.hints[index]?.inner, schemaOf(index)),
    /** The number of the object that last had the field, and how well its name matched. */
    visit: 0,
    rank: 0,
  }));
  const keys = new Keys(matcher, columns);
  const readOther = nullReader(target);
  let visits = 0;
  return (bytes, start, end) => {
    if (bytes[start] !== OPEN_OBJECT) return readOther(bytes, start, end);
    const visit = ++visits;
    let filled = 0;
    let at = start;
    const words = wordsOf(bytes);
    for (let key = keys.start; ;) {
      let next = key.next;
      if (!isAt(next, words, at, end))
        next = bytes[at] === CLOSE_OBJECT ? undefined : keys.after(key, bytes, at, end);
      if (next === undefined) break;
      key = next;
      at = (at + key.size) | 0;
      if ((bytes[at] ?? 0) <= 0x20) at = skipSpace(bytes, at, end);
      const { column } = key;
      if (
        column === undefined ||
        (column.visit === visit && matcher.keepsFirst(column.rank, key))
      ) {
        at = skipField(bytes, words, at, end);
        if (!keys.hasManyUnread) continue;
        at = keys.skipUnread(key, words, at, end);
        key = keys.lastSkipped;
      } else {
        if (column.visit === visit) column.builder.truncate(target.count);
        else filled++;
        column.visit = visit;
        column.rank = key.rank;
        try {
          at = column.read(bytes, at, end);
        } catch (error) {
          throw Misfit.within(column.name, error);
        }
      }
    }
    if (filled < columns.length)
      for (const column of columns) if (column.visit !== visit) column.builder.appendNull();
    target.appendStruct();
    // Only the opening brace and white space can still come before it.
    while (bytes[at] !== CLOSE_OBJECT) at++;
    return at + 1;
  };
}
