/** Protobuf's scalars and enums: their columns, and how they are read. */

import { Buffer } from 'node:buffer';
import { type DescEnum, ScalarType } from '@bufbuild/protobuf';
import type { Builder } from '../../columns/builder.ts';
import {
  fromBoolean,
  fromBytes,
  fromFloat,
  fromInteger,
  fromText,
} from '../../columns/conversions.ts';
import type { ScalarKind } from '../../model/types.ts';
import type { Cursor } from '../cursor.ts';
import type { Symbols } from '../hints.ts';

export type Read = (cursor: Cursor) => void;

export const VARINT = 0;
const FIXED64 = 1;
export const SIZED = 2;
export const GROUP_START = 3;
const GROUP_END = 4;
const FIXED32 = 5;

export const scalars: Readonly<Record<ScalarType, { kind: ScalarKind; wireType: number }>> = {
  [ScalarType.DOUBLE]: { kind: 'double', wireType: FIXED64 },
  [ScalarType.FLOAT]: { kind: 'float', wireType: FIXED32 },
  [ScalarType.INT64]: { kind: 'bigint', wireType: VARINT },
  [ScalarType.UINT64]: { kind: 'ubigint', wireType: VARINT },
  [ScalarType.INT32]: { kind: 'integer', wireType: VARINT },
  [ScalarType.FIXED64]: { kind: 'ubigint', wireType: FIXED64 },
  [ScalarType.FIXED32]: { kind: 'bigint', wireType: FIXED32 },
  [ScalarType.BOOL]: { kind: 'boolean', wireType: VARINT },
  [ScalarType.STRING]: { kind: 'varchar', wireType: SIZED },
  [ScalarType.BYTES]: { kind: 'blob', wireType: SIZED },
  [ScalarType.UINT32]: { kind: 'bigint', wireType: VARINT },
  [ScalarType.SFIXED32]: { kind: 'integer', wireType: FIXED32 },
  [ScalarType.SFIXED64]: { kind: 'bigint', wireType: FIXED64 },
  [ScalarType.SINT32]: { kind: 'integer', wireType: VARINT },
  [ScalarType.SINT64]: { kind: 'bigint', wireType: VARINT },
};

export function scalarReader(type: ScalarType, target: Builder): Read {
  switch (type) {
    case ScalarType.DOUBLE: {
      const append = fromFloat(target, 'double');
      return (cursor) => append(cursor.double());
    }
    case ScalarType.FLOAT: {
      const append = fromFloat(target, 'float');
      return (cursor) => append(cursor.float());
    }
    case ScalarType.BOOL: {
      const append = fromBoolean(target);
      return (cursor) => append(cursor.uint64() !== 0);
    }
    case ScalarType.STRING:
    case ScalarType.BYTES: {
      const append = type === ScalarType.STRING ? fromText(target) : fromBytes(target);
      return (cursor) => append(cursor.bytes, cursor.take(cursor.uint32()), cursor.at);
    }
    default:
      return integerReader(type, target);
  }
}

/** Of several names for a number, the first counts. */
export function symbolsOf({ values }: DescEnum): Symbols {
  return Object.fromEntries(values.toReversed().map(({ number, name }) => [number, name]));
}

/** Numeric columns get the number. So do text columns, if the enum has no name for it. `kept` replaces its names. */
export function enumReader(type: DescEnum, target: Builder, kept: Symbols | undefined): Read {
  const appendNumber = fromInteger(target);
  if (target.layout !== 'bytes') return (cursor) => appendNumber(readInt32(cursor));
  const appendName = fromText(target);
  const symbols = Object.entries({ ...symbolsOf(type), ...kept });
  const names = new Map(symbols.map(([number, name]) => [Number(number), Buffer.from(name)]));
  return (cursor) => {
    const number = readInt32(cursor);
    const name = names.get(number);
    if (name === undefined) appendNumber(number);
    else appendName(name, 0, name.length);
  };
}

/** Writers extend a negative value to 64 bits, though a few stop at 32. */
function readInt32(cursor: Cursor): number {
  const value = cursor.int64();
  if (typeof value === 'number' && value >= -(2 ** 31) && value < 2 ** 32) return value | 0;
  throw cursor.malformed('a number has more than 32 bits');
}

export function readTag(cursor: Cursor): number {
  const tag = cursor.uint32();
  if (tag < 8) throw cursor.malformed('a field has the number 0');
  return tag;
}

/** Moves past the value of a field, and returns where its content ends. */
export function skipField(cursor: Cursor, tag: number): number {
  switch (tag & 7) {
    case VARINT:
      cursor.skipVarint();
      break;
    case FIXED64:
      cursor.take(8);
      break;
    case SIZED:
      cursor.take(cursor.uint32());
      break;
    case FIXED32:
      cursor.take(4);
      break;
    case GROUP_START:
      return skipGroup(cursor, tag - GROUP_START + GROUP_END);
    default:
      throw cursor.malformed('a field has an invalid wire type');
  }
  return cursor.at;
}

function skipGroup(cursor: Cursor, endTag: number): number {
  cursor.enter();
  let end = cursor.at;
  for (let tag = readTag(cursor); tag !== endTag; tag = readTag(cursor)) {
    skipField(cursor, tag);
    end = cursor.at;
  }
  cursor.leave();
  return end;
}

function integerReader(type: ScalarType, target: Builder): Read {
  const append = fromInteger(target);
  switch (type) {
    case ScalarType.INT32:
      return (cursor) => append(readInt32(cursor));
    case ScalarType.UINT32:
      return (cursor) => append(cursor.uint32());
    case ScalarType.SINT32:
      return (cursor) => append(cursor.zigzag32());
    case ScalarType.UINT64:
      return (cursor) => append(cursor.uint64());
    case ScalarType.SINT64:
      return (cursor) => append(cursor.zigzag64());
    case ScalarType.FIXED32:
      return (cursor) => append(cursor.fixed32() >>> 0);
    case ScalarType.SFIXED32:
      return (cursor) => append(cursor.fixed32());
    case ScalarType.FIXED64:
      return (cursor) => append(cursor.fixed64('unsigned'));
    case ScalarType.SFIXED64:
      return (cursor) => append(cursor.fixed64('signed'));
    default:
      return (cursor) => append(cursor.int64());
  }
}
