/** Between BSON and Connect's values. What JSON lacks is written as in Extended JSON: `{ $oid }`. */
import { asInt64, DataError, Decimal, isStruct } from '@odradek/connect';
import type { Bson } from './connection.ts';

/** MongoDB's own limit. */
const DEPTH_MAX = 100;

/** The driver's relaxed form would round long integers. */
export function fromBson(value: unknown, bson: Bson): unknown {
  if (typeof value === 'bigint') return asInt64(value);
  if (Array.isArray(value)) return value.map((item) => fromBson(item, bson));
  if (isStruct(value))
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [name, fromBson(item, bson)]),
    );
  return typeof value === 'string' || Number.isFinite(value)
    ? value
    : bson.EJSON.serialize(value ?? null);
}

/** Throws `DataError`, or the driver's `BSONError`. */
export function toBson(value: unknown, bson: Bson, depth = 0): unknown {
  if (depth > DEPTH_MAX) throw new DataError(`it has more than ${DEPTH_MAX} levels`);
  if (value instanceof Decimal || (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value))
    return bson.Decimal128.fromString(String(value));
  // The driver would store it as a double.
  if (typeof value === 'number' && Number.isSafeInteger(value) && value !== (value | 0))
    return BigInt(value);
  if (Array.isArray(value)) return value.map((item) => toBson(item, bson, depth + 1));
  if (value instanceof Map) return toBson(Object.fromEntries(value), bson, depth);
  if (!isStruct(value)) return value;
  const entries = Object.entries(value);
  if (entries[0]?.[0].startsWith('$')) return bson.EJSON.deserialize(value, { relaxed: false });
  return Object.fromEntries(entries.map(([name, item]) => [name, toBson(item, bson, depth + 1)]));
}
