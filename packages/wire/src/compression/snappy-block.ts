/**
 * Compresses a snappy block in JavaScript, for where the native library is missing.
 *
 * Only for blocks of less than 64 KiB, as our frames have: every match is then in reach.
 * Spec: https://github.com/google/snappy/blob/main/format_description.txt
 */
import { viewOf } from './output.ts';

const BLOCK_SIZE_MAX = 0xffff;
const MATCH_MIN = 4;
const COPY_LENGTH_MAX = 64;
const SHORT_LITERAL_MAX = 60;
/** The tag of a literal whose length follows in two bytes, and the type of a copy whose distance does. */
const LONG_LITERAL = 61 << 2;
const COPY = 2;
const HASH_BITS = 14;
const HASH_MULTIPLIER = 0x9e3779b1;

/** Where each hash was seen last. */
const newest = new Uint16Array(1 << HASH_BITS);

export function compressSnappyBlock(content: Uint8Array): Buffer {
  const size = content.length;
  if (size > BLOCK_SIZE_MAX) throw new RangeError(`a block of ${size} bytes`);
  const view = viewOf(content);
  const block = Buffer.allocUnsafe(32 + size + Math.ceil(size / 6));
  let written = 0;
  let rest = size;
  for (; rest >= 0x80; rest >>>= 7) block[written++] = rest | 0x80;
  block[written++] = rest;
  newest.fill(0);
  let literalsFrom = 0;
  for (let at = 1; at + MATCH_MIN <= size;) {
    const word = view.getInt32(at, true);
    const hash = Math.imul(word, HASH_MULTIPLIER) >>> (32 - HASH_BITS);
    const from = newest[hash] as number;
    newest[hash] = at;
    if (view.getInt32(from, true) !== word) {
      at++;
      continue;
    }
    let length = MATCH_MIN;
    const lengthMax = Math.min(COPY_LENGTH_MAX, size - at);
    while (length < lengthMax && content[from + length] === content[at + length]) length++;
    written = writeLiteral(block, written, content, literalsFrom, at);
    block[written] = ((length - 1) << 2) | COPY;
    written = block.writeUInt16LE(at - from, written + 1);
    at += length;
    literalsFrom = at;
  }
  return block.subarray(0, writeLiteral(block, written, content, literalsFrom, size));
}

function writeLiteral(
  block: Buffer,
  at: number,
  content: Uint8Array,
  from: number,
  end: number,
): number {
  const count = end - from;
  if (count === 0) return at;
  const isShort = count <= SHORT_LITERAL_MAX;
  block[at] = isShort ? (count - 1) << 2 : LONG_LITERAL;
  const start = isShort ? at + 1 : block.writeUInt16LE(count - 1, at + 1);
  block.set(content.subarray(from, end), start);
  return start + count;
}
