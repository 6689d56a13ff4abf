/** A value in the plain JSON form that the codec of an Avro schema takes. */
import { type AvroSchema, AvroUnion, type RecordSchema, type UnionSchema } from '@odradek/schemas';
import { Misfit } from '../columns/misfit.ts';
import { branchName, recordsOf } from '../formats/avro/reader.ts';
import { connectTypeOf, isScalar, type ScalarSchema } from '../formats/avro/scalars.ts';
import { avroTimeTypes, unitNanosOf } from '../model/time-types.ts';
import {
  asNumber,
  countOf,
  type Datum,
  type Entry,
  fieldNamed,
  jsonOf,
  objectOf,
  textOf,
  unscaledOf,
  withoutField,
} from './datum.ts';
import { logicalJson } from './json.ts';

/** For a union of several types: those that a kind of value prefers. */
const preferred: Readonly<Record<Datum['kind'], readonly AvroSchema['type'][]>> = {
  boolean: ['boolean'],
  number: ['long', 'int', 'double', 'float'],
  text: ['string', 'enum'],
  json: [],
  bytes: ['bytes', 'fixed'],
  time: ['long', 'int'],
  duration: ['fixed'],
  list: ['array'],
  map: ['map'],
  struct: ['record'],
};

export function avroJson(datum: Datum | null, schema: AvroSchema): unknown {
  if (datum === null) return null;
  if (schema.type === 'union') return unionJson(datum, schema);
  const logical = connectTypeOf(schema);
  if (logical !== undefined) return logicalJson(datum, logical, 'latin1');
  if (isScalar(schema)) return scalarJson(datum, schema);
  if (schema.type === 'array' && datum.kind === 'list')
    return datum.items.map((item) => avroJson(item, schema.items));
  if (schema.type === 'array' || !('entries' in datum)) return jsonOf(datum);
  if (schema.type === 'record') return recordJson(datum.entries, schema);
  return objectOf(datum.entries, (name, value) => [name, avroJson(value, schema.values)]);
}

function recordJson(entries: readonly Entry[], { fields }: RecordSchema): unknown {
  return objectOf(entries, (name, value) => {
    const field =
      fieldNamed(fields, (each) => each.name, name) ??
      fields.find(({ aliases }) => aliases.includes(name));
    return field === undefined ? withoutField(value) : [field.name, avroJson(value, field.schema)];
  });
}

function unionJson(datum: Datum, schema: UnionSchema): unknown {
  const branches = schema.branches.filter(({ type }) => type !== 'null');
  const inBranch = (value: Datum | null, branch: AvroSchema): unknown => {
    const json = avroJson(value, branch);
    const name = 'name' in branch ? branch.name : branch.type;
    return AvroUnion.of(schema).isWrappedInJson ? { [name]: json } : json;
  };
  const records = recordsOf(schema);
  if (records.length > 1 && datum.kind === 'struct') {
    const [only, other] = datum.entries.filter(([, each]) => each !== null);
    const record = only && !other ? fieldNamed(records, branchName, only[0]) : undefined;
    if (!only || !record) throw new Misfit('exactly one record of a union must have a value');
    return inBranch(only[1], record);
  }
  if (branches.length > 1 && datum.kind === 'json') return jsonOf(datum);
  const isFraction = datum.kind === 'number' && datum.text.includes('.');
  const types = isFraction ? ['double', 'float'] : preferred[datum.kind];
  const [branch = branches[0]] = types.flatMap((type) =>
    branches.filter((each) => each.type === type),
  );
  return branch === undefined ? jsonOf(datum) : inBranch(datum, branch);
}

function scalarJson(datum: Datum, schema: ScalarSchema): unknown {
  const logical = schema.type === 'enum' ? undefined : schema.logicalType?.name;
  const time = avroTimeTypes.get(logical);
  if (time !== undefined) return countOf(datum, unitNanosOf(time));
  switch (schema.type) {
    case 'null':
    case 'boolean':
      return jsonOf(datum);
    case 'string':
    case 'enum':
      return datum.kind === 'json' ? jsonOf(datum) : textOf(datum);
    case 'bytes':
    case 'fixed':
      if (logical === 'decimal' || logical === 'uuid') return textOf(datum);
      return bytesOf(datum, logical).toString('latin1');
    default:
      return asNumber(datum);
  }
}

function bytesOf(datum: Datum, logical: string | undefined): Buffer {
  if (datum.kind === 'bytes') return datum.bytes;
  if (logical === 'big-decimal') {
    const { bytes, scale } = unscaledOf(datum);
    return Buffer.concat([varintOf(bytes.length), bytes, varintOf(scale)]);
  }
  if (datum.kind !== 'duration') return Buffer.from(textOf(datum));
  const parts = [datum.months, datum.days, Number(datum.nanos) / 1e6];
  if (parts.some((part) => part !== part >>> 0))
    throw new Misfit("Avro's duration has no sign, and whole milliseconds", textOf(datum));
  const bytes = Buffer.alloc(4 * parts.length);
  for (const [index, part] of parts.entries()) bytes.writeUInt32LE(part, 4 * index);
  return bytes;
}

/** For a count, which is never negative. */
function varintOf(count: number): Buffer {
  const bytes: number[] = [];
  let rest = 2 * count;
  for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  return Buffer.from([...bytes, rest]);
}
