/**
 * Decompresses LZ4 and snappy blocks in JavaScript, to the end of `output.ts`. The libraries are faster
 * for each byte, but return new buffers that only a full garbage collection frees, which costs more.
 *
 * The result is false for very large blocks and for all that is unusual or wrong, which the libraries
 * then decide.
 * Spec: https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md,
 * https://github.com/google/snappy/blob/main/format_description.txt
 */
import { Buffer } from 'node:buffer';
import { output, viewOf } from './output.ts';

const BLOCK_BYTES_MAX = 1024 * 1024;
/** Copies move this many bytes at a time, and may write as many beyond their end. */
const STRIDE = 16;

const LZ4_MATCH_MIN = 4;
/** A length in a token that goes on in further bytes. */
const LZ4_CONTINUED = 15;

const SNAPPY_LITERAL = 0;
const SNAPPY_NEAR_COPY = 1;
/** Go's encoder writes these in blocks above 64 KiB. */
const SNAPPY_FAR_COPY = 3;
/** Above this, a literal's tag only says in how many bytes its length follows. */
const SNAPPY_SHORT_LITERAL_MAX = 60;

/**
 * The block is copied here, so that words can be read beyond its end. Only the part that blocks
 * fill takes memory.
 */
const padded = Buffer.allocUnsafeSlow(BLOCK_BYTES_MAX + 2 * STRIDE);
const input = viewOf(padded);

/** Adds at most `room` bytes. Matches may begin at `windowStart` of the output, or later. */
export function appendLz4(block: Uint8Array, room: number, windowStart: number): boolean {
  if (!load(block, room)) return false;
  const end = decodeLz4(block.length, output.view, windowStart, output.size, output.size + room);
  if (end >= 0) output.size = end;
  return end >= 0;
}

/** `elements` are the block without the `size` at its start. */
export function appendSnappy(elements: Uint8Array, size: number): boolean {
  const end = output.size + size;
  if (!load(elements, size)) return false;
  if (decodeSnappy(elements.length, output.view, output.size, end) !== end) return false;
  output.size = end;
  return true;
}

function load(block: Uint8Array, room: number): boolean {
  if (block.length > BLOCK_BYTES_MAX) return false;
  padded.set(block);
  output.reserve(room + STRIDE);
  return true;
}

/** Returns the end of the content, or −1. */
function decodeLz4(
  end: number,
  view: DataView,
  windowStart: number,
  start: number,
  limit: number,
): number {
  let at = 0;
  let to = start;
  while (at < end) {
    const token = input.getUint8(at++);
    let literals = token >> 4;
    for (
      let more = literals === LZ4_CONTINUED ? 255 : 0;
      more === 255 && at <= end;
      literals += more
    )
      more = input.getUint8(at++);
    if (literals > end - at || literals > limit - to) return -1;
    copyWords(input, at, view, to, literals);
    at += literals;
    to += literals;
    if (at === end) return to;

    const distance = input.getUint16(at, true);
    at += 2;
    let length = token & LZ4_CONTINUED;
    for (let more = length === LZ4_CONTINUED ? 255 : 0; more === 255 && at <= end; length += more)
      more = input.getUint8(at++);
    length += LZ4_MATCH_MIN;
    if (distance === 0 || distance > to - windowStart || length > limit - to) return -1;
    copyMatch(view, to, distance, length);
    to += length;
  }
  // A block ends with literals.
  return -1;
}

/** Returns the end of the content, or −1. */
function decodeSnappy(end: number, view: DataView, start: number, limit: number): number {
  let at = 0;
  let to = start;
  while (at < end) {
    const tag = input.getUint8(at++);
    const type = tag & 3;
    let length = (tag >> 2) + 1;
    if (type === SNAPPY_LITERAL) {
      const count = Math.max(0, length - SNAPPY_SHORT_LITERAL_MAX);
      if (count > 2) return -1;
      if (count > 0) length = 1 + (count === 1 ? input.getUint8(at) : input.getUint16(at, true));
      at += count;
      if (length > end - at || length > limit - to) return -1;
      copyWords(input, at, view, to, length);
      at += length;
    } else {
      const isNear = type === SNAPPY_NEAR_COPY;
      if (isNear) length = ((tag >> 2) & 7) + 4;
      let distance = isNear ? ((tag >> 5) << 8) | input.getUint8(at) : input.getUint16(at, true);
      if (type === SNAPPY_FAR_COPY) distance = input.getInt32(at, true);
      at += type === SNAPPY_FAR_COPY ? 4 : type;
      if (at > end || distance <= 0 || distance > to - start || length > limit - to) return -1;
      copyMatch(view, to, distance, length);
    }
    to += length;
  }
  return to;
}

/** Repeats the output from `distance` bytes back. The ranges may overlap. */
function copyMatch(view: DataView, at: number, distance: number, length: number): void {
  if (distance >= 8) copyWords(view, at - distance, view, at, length);
  else for (let to = at; to < at + length; to++) view.setUint8(to, view.getUint8(to - distance));
}

/** V8 compiles these to plain moves, and creates no `bigint`. */
function copyWords(from: DataView, at: number, to: DataView, toAt: number, length: number): void {
  let done = 0;
  do {
    to.setBigInt64(toAt + done, from.getBigInt64(at + done, true), true);
    to.setBigInt64(toAt + done + 8, from.getBigInt64(at + done + 8, true), true);
    done += STRIDE;
  } while (done < length);
}
