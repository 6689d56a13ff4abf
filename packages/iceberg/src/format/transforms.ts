/** From the value of a column to that of its partition. Spec: Apache Iceberg, "Partition Transforms". */
import { type Long, longOf } from './metadata.ts';
import { murmur32 } from './murmur.ts';
import { isByTime } from './partition-terms.ts';
import type { Type } from './schema.ts';

/** Dates and times are their counts. Only the partitions of other writers have bytes. */
export type PartitionValue = null | boolean | Long | string | Uint8Array;

/** Takes a value in Parquet's plain encoding, without the length of a text. */
type Transform = (bytes: Buffer, start: number, end: number) => PartitionValue;

const HOUR_MICROS = 3_600_000_000;
const DAY_MICROS = 24 * HOUR_MICROS;
const WORD = 2 ** 32;
const integers = new Set<Type>(['int', 'long', 'date', 'time', 'timestamp', 'timestamptz']);

/** `undefined` if the transform does not apply to this type, or is not supported for it. */
export function transformOf(transform: string, type: Type): Transform | undefined {
  const [, name, parameter] = /^(\w+)(?:\[(\d+)\])?$/.exec(transform) ?? [];
  if (name === 'void') return () => null;
  if (name === 'bucket') return bucket(type, Number(parameter));
  if (name === 'truncate') return truncate(type, Number(parameter));
  if (isByTime(transform)) return byTime(transform, type);
  if (name !== 'identity') return undefined;
  if (type === 'boolean') return (bytes, start) => bytes[start] === 1;
  if (type === 'string') return (bytes, start, end) => bytes.toString('utf8', start, end);
  return integers.has(type) ? integerAt : undefined;
}

export function resultTypeOf(transform: string, source: Type): Type {
  if (transform === 'day') return 'date';
  return isByTime(transform) || transform.startsWith('bucket') ? 'int' : source;
}

export function integerAt(bytes: Buffer, start: number, end: number): Long {
  if (end - start === 4) return bytes.readInt32LE(start);
  const value = bytes.readInt32LE(start + 4) * WORD + bytes.readUInt32LE(start);
  return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? value : bytes.readBigInt64LE(start);
}

function bucket(type: Type, count: number): Transform | undefined {
  const ofBytes: Transform = (bytes, start, end) =>
    (murmur32(bytes, start, end) & 0x7fffffff) % count;
  if (!integers.has(type)) return /^(string|uuid|binary)$/.test(String(type)) ? ofBytes : undefined;
  // As a long, so that a promotion of the column keeps its buckets.
  const long = Buffer.alloc(8);
  return (bytes, start, end) => {
    if (end - start === 8) return ofBytes(bytes, start, end);
    const value = bytes.readInt32LE(start);
    long.writeInt32LE(value, 0);
    long.writeInt32LE(value >> 31, 4);
    return ofBytes(long, 0, 8);
  };
}

function truncate(type: Type, width: number): Transform | undefined {
  if (type === 'string')
    return (bytes, start, end) => {
      let at = start;
      for (let count = 0; at < end; at++)
        if (((bytes[at] ?? 0) & 0xc0) !== 0x80 && count++ === width) break;
      return bytes.toString('utf8', start, at);
    };
  if (type !== 'int' && type !== 'long') return undefined;
  // The lowest values wrap around, as in Java.
  return (bytes, start, end) => {
    const lowered = BigInt(floorDivide(integerAt(bytes, start, end), width)) * BigInt(width);
    return longOf(BigInt.asIntN(8 * (end - start), lowered));
  };
}

function byTime(unit: string, type: Type): Transform | undefined {
  const isDate = type === 'date';
  if (isDate ? unit === 'hour' : type !== 'timestamp' && type !== 'timestamptz') return undefined;
  const divisor = isDate ? 1 : unit === 'hour' ? HOUR_MICROS : DAY_MICROS;
  return (bytes, start, end) => {
    const count = Number(floorDivide(integerAt(bytes, start, end), divisor));
    if (unit === 'hour' || unit === 'day') return count | 0;
    return Math.floor(monthOf(count) / (unit === 'year' ? 12 : 1));
  };
}

function floorDivide(value: Long, divisor: number): Long {
  if (typeof value === 'number') return Math.floor(value / divisor);
  const big = BigInt(divisor);
  return value / big - (value % big < 0n ? 1n : 0n);
}

/** The Gregorian calendar repeats after this many days, which are 400 years. */
const ERA_DAYS = 146_097;
const calendar = new Date(0);

/** Since January 1970. */
function monthOf(day: number): number {
  const era = Math.floor(day / ERA_DAYS);
  calendar.setTime((day - era * ERA_DAYS) * 86_400_000);
  return 12 * (400 * era + calendar.getUTCFullYear() - 1970) + calendar.getUTCMonth();
}
