/**
 * Decompresses the LZ4 and snappy blocks that `blocks.ts` leaves to the native libraries, where those
 * are missing. Apart from it, because its loops are slower when their input is not one fixed buffer.
 *
 * Both add to the end of `output.ts`, and return false for a damaged block.
 */
import { output } from './output.ts';

/** Adds at most `room` bytes. Matches may begin at `windowStart` of the output, or later. */
export function appendAnyLz4(block: Buffer, room: number, windowStart: number): boolean {
  const limit = output.size + room;
  output.reserve(room);
  let at = 0;
  const lengthFrom = (nibble: number): number => {
    let length = nibble;
    for (let more = nibble === 15 ? 255 : 0; more === 255; length += more) more = block[at++] ?? 0;
    return length;
  };
  while (at < block.length) {
    const token = block.readUInt8(at++);
    const literals = lengthFrom(token >> 4);
    if (!appendLiteral(block, at, literals, limit)) return false;
    at += literals;
    if (at + 2 > block.length) return at === block.length;
    const distance = block.readUInt16LE(at);
    at += 2;
    if (!appendMatch(distance, lengthFrom(token & 15) + 4, windowStart, limit)) return false;
  }
  // A block ends with literals.
  return false;
}

/** `elements` are the block without the `size` at its start. */
export function appendAnySnappy(elements: Buffer, size: number): boolean {
  const start = output.size;
  const limit = start + size;
  output.reserve(size);
  for (let at = 0; at < elements.length;) {
    const tag = elements.readUInt8(at++);
    const type = tag & 3;
    const length = (tag >> 2) + 1;
    // The bytes after the tag: a long literal's length, or a copy's distance.
    const count = type === 0 ? Math.max(0, length - 60) : 1 << (type - 1);
    if (at + count > elements.length) return false;
    const number = count === 0 ? 0 : elements.readUIntLE(at, count);
    at += count;
    if (type === 0) {
      const literals = count === 0 ? length : number + 1;
      if (!appendLiteral(elements, at, literals, limit)) return false;
      at += literals;
    } else if (type === 1) {
      if (!appendMatch(((tag >> 5) << 8) | number, ((tag >> 2) & 7) + 4, start, limit))
        return false;
    } else if (!appendMatch(number, length, start, limit)) return false;
  }
  return output.size === limit;
}

function appendLiteral(block: Buffer, at: number, length: number, limit: number): boolean {
  if (length > block.length - at || length > limit - output.size) return false;
  output.size += block.copy(output.bytes, output.size, at, at + length);
  return true;
}

function appendMatch(distance: number, length: number, start: number, limit: number): boolean {
  const { bytes, size } = output;
  if (distance === 0 || distance > size - start || length > limit - size) return false;
  for (let to = size; to < size + length; to++) bytes[to] = bytes[to - distance] as number;
  output.size += length;
  return true;
}
