/** Reads Avro's binary encoding into builders, with closures that are made for a writer's schema. */
import type {
  ArraySchema,
  AvroSchema,
  MapSchema,
  RecordSchema,
  UnionSchema,
} from '@odradek/schemas';
import {
  type Builder,
  builderOf,
  type ListBuilder,
  type StructBuilder,
} from '../../columns/builder.ts';
import { type AppendBytes, fromText } from '../../columns/conversions.ts';
import { Misfit } from '../../columns/misfit.ts';
import { Cursor } from '../cursor.ts';
import { FieldMatcher, type Hints } from '../hints.ts';
import { absentValues, fromJsonText } from '../json/reader.ts';
import {
  bytesAppender,
  connectTypeOf,
  isScalar,
  type Read,
  readBoolean,
  readChoice,
  scalarReader,
  scalarRecordReader,
} from './scalars.ts';

export function avroDecoder(root: AvroSchema, target: Builder, hints?: Hints): AppendBytes {
  // Confluent's serializers write a top-level `bytes` value without its length.
  if (root.type === 'bytes') return bytesAppender(root, target);
  const read = readerOf(root, target, hints);
  const cursor = new Cursor('Avro');
  return (bytes, start, end) => {
    cursor.open(bytes, start, end);
    read(cursor);
    if (cursor.at !== end) throw cursor.malformed('bytes are left after the value');
  };
}

/** The name of a union's branch as a field of a struct. */
export function branchName({ name }: RecordSchema): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** Reads a value as JSON, in which a record among several in a union is wrapped with its name. */
export function readAsJson(schema: AvroSchema, cursor: Cursor): string {
  if (isScalar(schema)) return scalarAsJson(schema, cursor);
  if (connectTypeOf(schema) !== undefined) return scalarAsJson(schema, cursor);
  if (schema.type === 'union') {
    const branch = readChoice(cursor, schema.branches);
    const json = readAsJson(branch, cursor);
    const isWrapped = branch.type === 'record' && recordsOf(schema).length > 1;
    return isWrapped ? `{${JSON.stringify(branchName(branch))}:${json}}` : json;
  }
  const parts: string[] = [];
  cursor.enter();
  if (schema.type === 'record') {
    cursor.countValues(schema.fields.length);
    for (const field of schema.fields)
      parts.push(`${JSON.stringify(field.name)}:${readAsJson(field.schema, cursor)}`);
  } else {
    for (let count = readBlock(cursor); count > 0; count = readBlock(cursor)) {
      while (count-- > 0) {
        if (schema.type === 'array') parts.push(readAsJson(schema.items, cursor));
        else parts.push(`${scalarAsJson(mapKeys, cursor)}:${readAsJson(schema.values, cursor)}`);
      }
    }
  }
  cursor.leave();
  return schema.type === 'array' ? `[${parts.join(',')}]` : `{${parts.join(',')}}`;
}

export function recordsOf({ branches }: UnionSchema): RecordSchema[] {
  return branches.filter((branch) => branch.type === 'record');
}

const mapKeys = { type: 'string' } as const;
const scratch = builderOf({ kind: 'json' });
const scratchReaders = new WeakMap<AvroSchema, Read>();

function scalarAsJson(schema: AvroSchema, cursor: Cursor): string {
  if (schema.type === 'null') return 'null';
  let read = scratchReaders.get(schema);
  if (read === undefined) {
    read = readerOf(schema, scratch, undefined);
    scratchReaders.set(schema, read);
  }
  scratch.truncate(0);
  read(cursor);
  return scratch.textAt(0);
}

function readerOf(schema: AvroSchema, target: Builder, hints: Hints | undefined): Read {
  if (isScalar(schema)) return scalarReader(schema, target);
  if (schema.type === 'record' && target.layout === 'struct')
    return recordReader(schema, target, hints);
  const readScalar = schema.type === 'record' ? scalarRecordReader(schema, target) : undefined;
  if (readScalar !== undefined) return readScalar;
  if (schema.type === 'union' && (target.layout !== 'bytes' || recordsOf(schema).length < 2))
    return unionReader(schema, target, hints);
  if (target.layout === 'list' && schema.type === (target.entries ? 'map' : 'array'))
    return blocksReader(schema as ArraySchema | MapSchema, target, hints);
  if (target.layout === 'list' && schema.type === 'array' && areEntries(schema, target))
    return entriesReader(schema, target);
  const append = fromJsonText(target, hints);
  return (cursor) => append(readAsJson(schema, cursor));
}

function recordReader(schema: RecordSchema, target: StructBuilder, hints: Hints | undefined): Read {
  const matcher = new FieldMatcher(target, hints);
  const indexes = matcher.assign(schema.fields.map(({ name, aliases }) => [name, ...aliases]));
  const reads = schema.fields.map((field, position) => {
    const index = indexes[position] ?? -1;
    const child = target.children[index];
    return child
      ? readerOf(field.schema, child, matcher.hints[index]?.inner)
      : skipper(field.schema);
  });
  const names = schema.fields.map(
    (field, position) => target.type.fields[indexes[position] ?? -1]?.name ?? field.name,
  );
  for (const [index, append] of absentValues(target, matcher, schema.name).entries()) {
    if (indexes.includes(index)) continue;
    reads.push(append);
    names.push(target.type.fields[index]?.name ?? '');
  }
  return (cursor) => {
    let position = 0;
    try {
      for (; position < reads.length; position++) (reads[position] as Read)(cursor);
    } catch (error) {
      throw Misfit.within(names[position], error);
    }
    target.appendStruct();
  };
}

/** Several records go into the fields that are named after them, if the struct has any such. */
function unionReader(schema: UnionSchema, target: Builder, hints: Hints | undefined): Read {
  const records = recordsOf(schema);
  const isByBranch = (struct: StructBuilder): boolean =>
    records.length > 1 &&
    records.some((record) => new FieldMatcher(struct, hints).match(branchName(record)));
  const wraps = target.layout === 'struct' && isByBranch(target);
  const reads = schema.branches.map((branch) => {
    if (!wraps || branch.type !== 'record') return readerOf(branch, target, hints);
    const field = { name: branchName(branch), aliases: [], schema: branch, default: undefined };
    return readerOf({ type: 'record', name: '', aliases: [], fields: [field] }, target, hints);
  });
  return (cursor) => readChoice(cursor, reads)(cursor);
}

function blocksReader(
  schema: ArraySchema | MapSchema,
  target: ListBuilder,
  hints: Hints | undefined,
): Read {
  const { entries } = target;
  const items = schema.type === 'map' ? schema.values : schema.items;
  const readItem = readerOf(items, entries?.values ?? target.items, hints);
  const appendKey = entries && fromText(entries.keys, 'the key');
  return (cursor) => {
    try {
      for (let count = readBlock(cursor); count > 0; count = readBlock(cursor)) {
        while (count-- > 0) {
          appendKey?.(cursor.bytes, cursor.take(cursor.zigzag32()), cursor.at);
          readItem(cursor);
          entries?.pairs.appendStruct();
        }
      }
    } catch (error) {
      throw Misfit.within('[]', error);
    }
    target.appendList();
  };
}

/** Avro's maps have only strings as keys, so Connect and views write other maps as arrays. */
function areEntries({ items }: ArraySchema, { entries }: ListBuilder): boolean {
  const layout = entries?.keys.layout;
  const names = items.type === 'record' ? items.fields.map(({ name }) => name) : [];
  return (layout === 'fixed' || layout === 'bytes') && names.join() === 'key,value';
}

function entriesReader({ items }: ArraySchema, target: ListBuilder): Read {
  const readEntry = readerOf(items, target.items, undefined);
  const keys = target.entries?.keys;
  return (cursor) => {
    for (let count = readBlock(cursor); count > 0; count = readBlock(cursor)) {
      while (count-- > 0) {
        readEntry(cursor);
        if (keys?.isNullAt(keys.count - 1)) throw new Misfit('a map has a key that is null');
      }
    }
    target.appendList();
  };
}

/** The number of items in the next block of an array or a map; 0 at its end. */
function readBlock(cursor: Cursor): number {
  const count = cursor.zigzag32();
  // A negative count is followed by the size of the block.
  if (count < 0) cursor.skipVarint();
  cursor.countValues(Math.abs(count));
  return Math.abs(count);
}

const scalarSkippers = {
  null: () => {},
  boolean: (cursor) => void readBoolean(cursor),
  int: (cursor) => void cursor.uint32(),
  long: (cursor) => cursor.skipVarint(),
  float: (cursor) => void cursor.take(4),
  double: (cursor) => void cursor.take(8),
  string: (cursor) => void cursor.take(cursor.zigzag32()),
  bytes: (cursor) => void cursor.take(cursor.zigzag32()),
} satisfies Record<string, Read>;

const recordSkippers = new WeakMap<RecordSchema, Read>();

function skipper(schema: AvroSchema): Read {
  switch (schema.type) {
    case 'fixed':
      return (cursor) => void cursor.take(schema.size);
    case 'enum':
      return (cursor) => void readChoice(cursor, schema.symbols);
    case 'union': {
      const skips = schema.branches.map(skipper);
      return (cursor) => readChoice(cursor, skips)(cursor);
    }
    case 'record':
      return recordSkippers.get(schema) ?? recordSkipper(schema);
    case 'array':
    case 'map': {
      const skip = skipper(schema.type === 'map' ? schema.values : schema.items);
      return (cursor) => {
        cursor.enter();
        for (let count = readBlock(cursor); count > 0; count = readBlock(cursor)) {
          while (count-- > 0) {
            if (schema.type === 'map') scalarSkippers.string(cursor);
            skip(cursor);
          }
        }
        cursor.leave();
      };
    }
    default:
      return scalarSkippers[schema.type];
  }
}

function recordSkipper(schema: RecordSchema): Read {
  // Made with the first value, since the fields may contain the record.
  let skips: readonly Read[] | undefined;
  const skipRecord: Read = (cursor) => {
    skips ??= schema.fields.map((field) => skipper(field.schema));
    cursor.enter();
    cursor.countValues(skips.length);
    for (const skip of skips) skip(cursor);
    cursor.leave();
  };
  recordSkippers.set(schema, skipRecord);
  return skipRecord;
}
