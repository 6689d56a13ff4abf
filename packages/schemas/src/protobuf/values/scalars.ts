/** The encoding of Protobuf's scalar types. Each writer throws a `ValueError` for a wrong value. */
import { ScalarType } from '@bufbuild/protobuf';
import { WireType } from '@bufbuild/protobuf/wire';
import { output } from '../../model/output.ts';
import { mismatch } from '../../model/value-error.ts';

export type Write = (value: unknown) => void;

export function wireTypeOf(type: ScalarType): WireType {
  const name = ScalarType[type];
  if (/STRING|BYTES/.test(name)) return WireType.LengthDelimited;
  if (/DOUBLE|FIXED64/.test(name)) return WireType.Bit64;
  return /FLOAT|FIXED32/.test(name) ? WireType.Bit32 : WireType.Varint;
}

export const scalarWriters: Readonly<Record<ScalarType, Write>> = {
  [ScalarType.DOUBLE]: (value) => output.double(number(value)),
  [ScalarType.FLOAT]: (value) => output.float(number(value)),
  [ScalarType.INT32]: (value) => {
    const integer = int32(value);
    if (integer < 0) output.varint64(BigInt(integer));
    else output.varint(integer);
  },
  [ScalarType.UINT32]: (value) => output.varint(uint32(value)),
  [ScalarType.SINT32]: (value) => output.zigzag(int32(value)),
  [ScalarType.FIXED32]: (value) => output.fixed32(uint32(value)),
  [ScalarType.SFIXED32]: (value) => output.fixed32(int32(value)),
  [ScalarType.INT64]: (value) => output.varint64(long(value, BigInt.asIntN)),
  [ScalarType.UINT64]: (value) => output.varint64(long(value, BigInt.asUintN)),
  [ScalarType.SINT64]: (value) => output.zigzag64(long(value, BigInt.asIntN)),
  [ScalarType.FIXED64]: (value) => output.fixed64(long(value, BigInt.asUintN)),
  [ScalarType.SFIXED64]: (value) => output.fixed64(long(value, BigInt.asIntN)),
  [ScalarType.BOOL]: (value) => {
    if (typeof value !== 'boolean') throw mismatch('a boolean', value);
    output.byte(Number(value));
  },
  [ScalarType.STRING]: (value) => {
    if (typeof value !== 'string') throw mismatch('a string', value);
    output.sizedText(value, 'varint');
  },
  [ScalarType.BYTES]: (value) => {
    if (!(value instanceof Uint8Array)) throw mismatch('bytes', value);
    output.varint(value.length);
    output.raw(value);
  },
};

/** The keys of a JavaScript object are strings, whatever the key type of the map. */
export function mapKeyOf(type: ScalarType, key: string): unknown {
  if (type === ScalarType.STRING) return key;
  if (key === 'true' || key === 'false') return key === 'true';
  return /^-?\d{1,10}$/.test(key) ? Number(key) : key;
}

function number(value: unknown): number {
  if (typeof value === 'number') return value;
  throw mismatch('a number', value);
}

function int32(value: unknown): number {
  if (typeof value === 'number' && (value | 0) === value) return value;
  throw mismatch('an integer of 32 bits', value);
}

function uint32(value: unknown): number {
  if (typeof value === 'number' && value >>> 0 === value) return value;
  throw mismatch('an unsigned integer of 32 bits', value);
}

/** Digits in a string are for map keys, and for fields with `jstype = JS_STRING`. */
function long(value: unknown, truncate: typeof BigInt.asIntN): bigint {
  const isExact =
    typeof value === 'string' ? /^-?\d{1,20}$/.test(value) : Number.isSafeInteger(value);
  const integer = isExact ? BigInt(value as string | number) : value;
  if (typeof integer === 'bigint' && truncate(64, integer) === integer) return integer;
  throw mismatch('a bigint in the range of its type', value);
}
