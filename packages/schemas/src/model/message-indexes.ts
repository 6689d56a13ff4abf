/**
 * A Protobuf record names its message by a path of indexes into the file: a count, then the indexes,
 * all as zigzag varints. A count of 0 is short for the first message.
 */
import { noBytes } from './bytes.ts';
import { output } from './output.ts';
import { ValueError } from './value-error.ts';

const COUNT_MAX = 32;

const first: readonly number[] = [0];

export function encodeMessageIndexes(indexes: readonly number[]): Uint8Array {
  if (indexes.length === 1 && indexes[0] === 0) return Uint8Array.of(0);
  output.begin(noBytes);
  for (const value of [indexes.length, ...indexes]) output.zigzag(value);
  return Uint8Array.from(output.end());
}

/** Throws a `ValueError`. */
export function decodeMessageIndexes(
  bytes: Uint8Array,
  start: number,
): { readonly indexes: readonly number[]; readonly end: number } {
  if (bytes[start] === 0) return { indexes: first, end: start + 1 };
  let end = start;
  const next = (max: number): number => {
    for (let value = 0, shift = 0; shift < 28 && end < bytes.length; shift += 7) {
      const byte = bytes[end++] ?? 0;
      value |= (byte & 0x7f) << shift;
      if (value % 2 === 1 || value / 2 > max) break;
      if (byte < 0x80) return value / 2;
    }
    throw new ValueError('the message indexes after the schema id are invalid');
  };
  const indexes = Array.from({ length: next(COUNT_MAX) }, () => next(Infinity));
  return { indexes, end };
}
