/** Questions about values that converters, transforms and connectors share. */
import { Decimal } from './decimal.ts';
import { DataError } from './errors.ts';

export type Struct = Readonly<Record<string, unknown>>;

export function isNull(value: unknown): value is null | undefined {
  return value === null || value === undefined;
}

/** Also an object without a schema. */
export function isStruct(value: unknown): value is Struct {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** A field may be called `constructor`, too. */
export function fieldOf(struct: Struct, name: string): unknown {
  return Object.hasOwn(struct, name) ? (struct[name] ?? null) : null;
}

/** A number where that is exact. */
export function asInt64(value: bigint): number | bigint {
  return Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** The message does not contain the value, which may be private. */
export function wrongType(expected: string, value: unknown): DataError {
  return new DataError(`expected ${expected}, but found ${kindOf(value)}`);
}

function kindOf(value: unknown): string {
  if (isNull(value)) return 'null';
  if (Array.isArray(value)) return 'an array';
  if (value instanceof Uint8Array) return 'bytes';
  if (value instanceof Date) return 'a date';
  if (value instanceof Decimal) return 'a decimal';
  if (value instanceof Map) return 'a map';
  return typeof value === 'object' ? 'a struct' : `a ${typeof value}`;
}
