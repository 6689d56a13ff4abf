/** Reads Protobuf's binary encoding into builders, with closures that are made for each message. */
import { Buffer } from 'node:buffer';
import { type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf';
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt';
import type { ParsedSchema } from '@odradek/schemas';
import type { Builder, ListBuilder, StructBuilder } from '../../columns/builder.ts';
import type { AppendBytes } from '../../columns/conversions.ts';
import { Misfit } from '../../columns/misfit.ts';
import { Cursor } from '../cursor.ts';
import { FieldMatcher, type Hints } from '../hints.ts';
import { absentValues, fromJsonText } from '../json/reader.ts';
import { jsonDecoderOf, type Message, messageAt, messageIndexesOf } from './messages.ts';
import {
  enumReader,
  GROUP_START,
  type Read,
  readTag,
  SIZED,
  scalarReader,
  scalars,
  skipField,
  VARINT,
} from './scalars.ts';
import { isDynamic, isWrapper, wellKnown } from './well-known.ts';

export function protobufDecoder(writer: ParsedSchema, target: Builder, hints?: Hints): AppendBytes {
  const reads = new Map<string, Read>();
  const readerAt = (indexes: readonly number[]): Read => {
    const key = indexes.join();
    const read = reads.get(key) ?? messageReader(messageAt(writer, indexes), target, hints);
    reads.set(key, read);
    return read;
  };
  let readFirst: Read | undefined;
  const cursor = new Cursor('Protobuf');
  return (bytes, start, end) => {
    if (start < end && bytes[start] === 0) {
      cursor.open(bytes, start + 1, end);
      readFirst ??= readerAt([0]);
      readFirst(cursor);
    } else {
      const found = messageIndexesOf(bytes.subarray(start, end));
      cursor.open(bytes, start + found.end, end);
      readerAt(found.indexes)(cursor);
    }
  };
}

/** The fields of a message, or the two of a map's entry, as far as reading goes. */
interface Field {
  readonly number: number;
  /** For the path of a misfit. */
  name: string | undefined;
  readonly wireType: number;
  readonly form: 'scalar' | 'message' | 'repeated';
  readonly oneof: object | undefined;
  readonly column: Column | undefined;
}

interface Column {
  readonly builder: Builder;
  readonly read: Read;
  /** Appends the value if the message has not had one, or closes the list. */
  readonly finish: (cursor: Cursor, start: number) => void;
}

/** What it returns reads up to the cursor's end. */
function messageReader(message: Message, target: Builder, hints: Hints | undefined): Read {
  const { type } = message;
  if (target.layout === 'struct' && !isDynamic(type)) return structReader(message, target, hints);
  const known = wellKnown.get(type.typeName);
  if (known !== undefined) return known.reader(target);
  const [value] = type.fields;
  if (isWrapper(type) && value !== undefined)
    return fieldsReader([fieldOf(message, value, target, undefined)], target);
  const append = fromJsonText(target, hints);
  const decode = jsonDecoderOf(message);
  return (cursor) => {
    const bytes = cursor.bytes.subarray(cursor.take(cursor.end - cursor.at), cursor.end);
    append(JSON.stringify(decode(bytes)));
  };
}

function structReader(message: Message, target: StructBuilder, hints: Hints | undefined): Read {
  const { fields, typeName } = message.type;
  const matcher = new FieldMatcher(target, hints);
  const indexes = matcher.assign(
    fields.map(({ name }) => [name]),
    fields.map(({ number }) => number),
  );
  const read = fieldsReader(
    fields.map((field, position) => {
      const index = indexes[position] ?? -1;
      const hint = matcher.hints[index];
      const made = fieldOf(
        { ...message, symbols: hint?.symbols },
        field,
        target.children[index],
        hint?.inner,
      );
      made.name = target.type.fields[index]?.name ?? field.name;
      return made;
    }),
    target,
  );
  const absent = absentValues(target, matcher, typeName).filter(
    (_, index) => !indexes.includes(index),
  );
  return (cursor) => {
    read(cursor);
    for (const append of absent) append();
    target.appendStruct();
  };
}

/** Gives each column one value more than `parent` has. Fields come in any order, and may repeat. */
function fieldsReader(fields: readonly Field[], parent: Builder): Read {
  const byNumber: (Field | undefined)[] = [];
  for (const field of fields) byNumber[field.number] = field;
  const used = fields.filter(({ column }) => column !== undefined);
  return (cursor) => {
    const start = cursor.at;
    const row = parent.count;
    let field: Field | undefined;
    try {
      while (cursor.at < cursor.end) {
        field = undefined;
        const tag = readTag(cursor);
        field = byNumber[tag >>> 3];
        if (field?.oneof !== undefined) clearOthers(used, field, row);
        const isUnused = field?.column === undefined && field?.wireType === (tag & 7);
        if (field === undefined || isUnused) skipField(cursor, tag);
        else readField(cursor, field, tag, start, row);
      }
      for (let index = 0; index < used.length; index++) {
        field = used[index] as Field;
        const column = field.column as Column;
        if (column.builder.count === row) column.finish(cursor, start);
      }
    } catch (error) {
      throw Misfit.within(field?.name, error);
    }
  };
}

function readField(cursor: Cursor, field: Field, tag: number, start: number, row: number): void {
  const { column, form } = field;
  const isPacked = (tag & 7) !== field.wireType;
  if (isPacked && (form !== 'repeated' || (tag & 7) !== SIZED || field.wireType === GROUP_START))
    throw cursor.malformed('a field has the wrong wire type');
  if (column === undefined) skipField(cursor, tag);
  else if (isPacked) {
    const outerEnd = narrow(cursor);
    while (cursor.at < cursor.end) column.read(cursor);
    cursor.end = outerEnd;
  } else if (column.builder.count === row) column.read(cursor);
  else {
    column.builder.truncate(row);
    if (form === 'message') readMerged(cursor, column, tag, start);
    else column.read(cursor);
  }
}

/** Of the members of a oneof, the last counts. */
function clearOthers(used: readonly Field[], field: Field, row: number): void {
  for (const other of used)
    if (other.oneof === field.oneof && other !== field) other.column?.builder.truncate(row);
}

/** A message that occurs again is merged with what came before, as if their bytes were joined. */
function readMerged(cursor: Cursor, column: Column, tag: number, start: number): void {
  skipField(cursor, tag);
  const { bytes, at, end } = cursor;
  // The work grows with the square of the occurrences.
  cursor.countValues(at - start);
  const parts: Buffer[] = [];
  for (cursor.at = start; cursor.at < at;) {
    const found = readTag(cursor);
    if (found !== tag) skipField(cursor, found);
    else if ((tag & 7) === SIZED)
      parts.push(bytes.subarray(cursor.take(cursor.uint32()), cursor.at));
    else parts.push(bytes.subarray(cursor.at, skipField(cursor, tag)));
  }
  const joined = Buffer.concat(parts);
  const framed = (tag & 7) === SIZED ? [varint(joined.length), joined] : [joined, varint(tag + 1)];
  cursor.bytes = Buffer.concat(framed);
  cursor.at = 0;
  cursor.end = cursor.bytes.length;
  column.read(cursor);
  Object.assign(cursor, { bytes, at, end });
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  return Buffer.from([...bytes, rest]);
}

/** Reads a size, and ends the cursor after so many bytes. Returns the end that it had. */
function narrow(cursor: Cursor): number {
  const { end } = cursor;
  const start = cursor.take(cursor.uint32());
  cursor.end = cursor.at;
  cursor.at = start;
  return end;
}

function fieldOf(
  message: Message,
  field: DescField,
  target: Builder | undefined,
  hints: Hints | undefined,
): Field {
  const isRepeated = field.fieldKind === 'list' || field.fieldKind === 'map';
  return {
    number: field.number,
    name: undefined,
    wireType: field.fieldKind === 'map' ? SIZED : wireTypeOf(field),
    form: isRepeated ? 'repeated' : field.message ? 'message' : 'scalar',
    oneof: field.oneof,
    column: target && (isRepeated ? repeatedColumn : singleColumn)(message, field, target, hints),
  };
}

function singleColumn(
  message: Message,
  field: DescField,
  builder: Builder,
  hints: Hints | undefined,
): Column {
  const read = valueReader(message, field, builder, hints);
  if (field.presence === Presence.IMPLICIT) return { builder, read, finish: zeroReader(read) };
  const finish = (cursor: Cursor): void => {
    if (field.presence === Presence.LEGACY_REQUIRED)
      throw cursor.malformed('a required field is missing');
    builder.appendNull();
  };
  return { builder, read, finish };
}

function repeatedColumn(
  message: Message,
  field: DescField,
  builder: Builder,
  hints: Hints | undefined,
): Column {
  if (builder.layout === 'list' && builder.type.kind === field.fieldKind) {
    const read =
      field.fieldKind === 'map'
        ? entryReader(message, field, builder, hints)
        : valueReader(message, field, builder.items, hints);
    return { builder, read, finish: () => builder.appendList() };
  }
  const append = fromJsonText(builder, hints);
  const decode = jsonDecoderOf(message);
  const tag = 8 * field.number + (field.fieldKind === 'map' ? SIZED : wireTypeOf(field));
  return {
    builder,
    read: (cursor) => void skipField(cursor, tag),
    finish: (cursor, start) => {
      const json = decode(cursor.bytes.subarray(start, cursor.end));
      append(JSON.stringify((json as Record<string, unknown>)[field.name] ?? null));
    },
  };
}

function entryReader(
  message: Message,
  field: DescField & { fieldKind: 'map' },
  target: ListBuilder,
  hints: Hints | undefined,
): Read {
  const { pairs, keys, values } = target.entries as NonNullable<ListBuilder['entries']>;
  const part = (number: number, wireType: number, builder: Builder, read: Read): Field => ({
    number,
    name: undefined,
    wireType,
    form: number === 2 && field.message ? 'message' : 'scalar',
    oneof: undefined,
    column: { builder, read, finish: zeroReader(read) },
  });
  const read = fieldsReader(
    [
      part(1, scalars[field.mapKey].wireType, keys, scalarReader(field.mapKey, keys)),
      part(2, wireTypeOf(field), values, valueReader(message, field, values, hints)),
    ],
    pairs,
  );
  return (cursor) => {
    const outerEnd = narrow(cursor);
    read(cursor);
    cursor.end = outerEnd;
    pairs.appendStruct();
  };
}

/** For a single value of the field: an item of a list, or a value of a map. */
function valueReader(
  parent: Message,
  field: DescField,
  target: Builder,
  hints: Hints | undefined,
): Read {
  if (field.enum !== undefined) return enumReader(field.enum, target, parent.symbols);
  if (field.message === undefined) return scalarReader(field.scalar ?? ScalarType.BYTES, target);
  const read = messageReader({ ...parent, type: field.message as DescMessage }, target, hints);
  if (wireTypeOf(field) === SIZED) {
    return (cursor) => {
      const outerEnd = narrow(cursor);
      read(cursor);
      cursor.end = outerEnd;
    };
  }
  return (cursor) => {
    const { at, end } = cursor;
    const contentEnd = skipField(cursor, 8 * field.number + GROUP_START);
    const next = cursor.at;
    Object.assign(cursor, { at, end: contentEnd });
    read(cursor);
    Object.assign(cursor, { at: next, end });
  };
}

const zeros = Buffer.alloc(8);

/** The default of every type is what zero bytes decode to. */
function zeroReader(read: Read): () => void {
  const cursor = new Cursor('Protobuf');
  return () => {
    cursor.open(zeros, 0, zeros.length);
    read(cursor);
  };
}

function wireTypeOf(field: DescField): number {
  if (field.scalar !== undefined) return scalars[field.scalar].wireType;
  if (field.message === undefined) return VARINT;
  return 'delimitedEncoding' in field && field.delimitedEncoding ? GROUP_START : SIZED;
}
