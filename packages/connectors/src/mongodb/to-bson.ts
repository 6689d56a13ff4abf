/** From Connect's values, which may be in Extended JSON, to those of the driver. */
import {
  DataError,
  Decimal,
  isStruct,
  type Schema,
  type Struct,
  spellingOf,
  toJsonText,
} from '@odradek/connect';
import type { Bson } from './connection.ts';

/** MongoDB's own limit. */
const DEPTH_MAX = 100;
/** Only an object with exactly these names stands for a type. Any other is a document. */
const wrappers = new Set([
  ...[
    '$oid',
    '$symbol',
    '$numberInt',
    '$numberLong',
    '$numberDouble',
    '$numberDecimal',
    '$binary',
    '$uuid',
    '$code',
  ],
  ...[
    '$timestamp',
    '$regularExpression',
    '$regex',
    '$dbPointer',
    '$date',
    '$minKey',
    '$maxKey',
    '$undefined',
  ],
  ...['$code,$scope', '$options,$regex', '$binary,$type'],
]);

/** Throws `DataError`, or the driver's `BSONError`. */
export function toBson(value: unknown, schema: Schema | undefined, bson: Bson, depth = 0): unknown {
  if (depth > DEPTH_MAX) throw new DataError(`it has more than ${DEPTH_MAX} levels`);
  if (value instanceof Decimal || (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value))
    return bson.Decimal128.fromString(String(value));
  if (typeof value === 'number') {
    if (schema?.type.startsWith('float')) return new bson.Double(value);
    // The driver would store a long one as a double.
    const isLong = schema?.type === 'int64' || value !== (value | 0);
    return isLong && Number.isSafeInteger(value) ? BigInt(value) : value;
  }
  if (value instanceof Map) return toBson(Object.fromEntries(value), schema, bson, depth);
  const inner = (holder: object, key: string | number, item: unknown, own: Schema | undefined) =>
    typeof item === 'number' && spellingOf(holder, key) !== undefined
      ? new bson.Double(item)
      : toBson(item, own, bson, depth + 1);
  if (Array.isArray(value))
    return value.map((item, index) => inner(value, index, item, schema?.items));
  if (!isStruct(value)) return value;
  const names = Object.keys(value);
  if (names[0]?.startsWith('$') && wrappers.has(names.toSorted().join()))
    return unwrapped(value, bson);
  const schemaOf = (name: string, index: number): Schema | undefined => {
    const { fields, values } = schema ?? {};
    const field =
      fields?.[index]?.name === name ? fields[index] : fields?.find((each) => each.name === name);
    return field?.schema ?? values;
  };
  return Object.fromEntries(
    names.map((name, index) => [name, inner(value, name, value[name], schemaOf(name, index))]),
  );
}

/** The driver wraps integers around, and stores a date that it cannot read as 1970. */
function unwrapped(wrapper: Struct, bson: Bson): unknown {
  const value: unknown = bson.EJSON.parse(toJsonText(wrapper), { relaxed: false });
  const digits = wrapper['$numberInt'] ?? wrapper['$numberLong'];
  const isWrong =
    value instanceof Date
      ? Number.isNaN(value.getTime())
      : digits !== undefined && BigInt(String(digits)) !== BigInt(String(value));
  if (isWrong)
    throw new DataError(`the value of a ${Object.keys(wrapper)} is wrong, or out of range`);
  return value;
}
