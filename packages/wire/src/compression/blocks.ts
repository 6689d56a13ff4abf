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
/** The largest block of LZ4. */
const CONTENT_BYTES_MAX = 4 * 1024 * 1024;
/** Copies move whole words, and may read and write less than this beyond their end. */
const SLACK_BYTES = 64;
/** How far back a block of LZ4 may refer when blocks are linked. */
export const LZ4_WINDOW_BYTES = 64 * 1024;
const CONTENT_START = BLOCK_BYTES_MAX + SLACK_BYTES + LZ4_WINDOW_BYTES;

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
 * The block, the window, and then the content. Only the parts that blocks fill take memory.
 *
 * V8 compiles the address and size of a constant view into the code, and needs no check for overflow
 * after `| 0`. Together they save a third of the time.
 */
const memory = Buffer.allocUnsafeSlow(CONTENT_START + CONTENT_BYTES_MAX + SLACK_BYTES);
const view = viewOf(memory);

/** Adds at most `room` bytes. Matches may begin at `windowStart` of the output, or later. */
export function appendLz4(block: Uint8Array, room: number, windowStart: number): boolean {
  if (!load(block, room)) return false;
  const lowest = CONTENT_START - (output.size - windowStart);
  if (lowest < CONTENT_START) output.bytes.copy(memory, lowest, windowStart, output.size);
  const end = decodeLz4(block.length, lowest, CONTENT_START + room);
  if (end >= 0) output.append(memory.subarray(CONTENT_START, end));
  return end >= 0;
}

/** `elements` are the block without the `size` at its start. */
export function appendSnappy(elements: Uint8Array, size: number): boolean {
  const end = CONTENT_START + size;
  if (!load(elements, size) || decodeSnappy(elements.length, end) !== end) return false;
  output.append(memory.subarray(CONTENT_START, end));
  return true;
}

function load(block: Uint8Array, room: number): boolean {
  if (block.length > BLOCK_BYTES_MAX || room > CONTENT_BYTES_MAX) return false;
  memory.set(block);
  return true;
}

/** Returns the end of the content, or −1. */
function decodeLz4(end: number, lowest: number, limit: number): number {
  let at = 0;
  let to = CONTENT_START;
  while (at < end) {
    const token = view.getUint8(at);
    at = (at + 1) | 0;
    let literals = token >> 4;
    if (literals === LZ4_CONTINUED) {
      for (let more = 255; more === 255 && at <= end; literals += more) more = view.getUint8(at++);
    }
    const from = at;
    const matchTo = (to + literals) | 0;
    at = (at + literals) | 0;
    if (at > end || matchTo > limit) return -1;
    copyWords(from, to, literals);
    if (at === end) return matchTo;

    const distance = view.getUint16(at, true);
    at = (at + 2) | 0;
    let length = (token & LZ4_CONTINUED) + LZ4_MATCH_MIN;
    if (length === LZ4_CONTINUED + LZ4_MATCH_MIN) {
      for (let more = 255; more === 255 && at <= end; length += more) more = view.getUint8(at++);
    }
    to = (matchTo + length) | 0;
    const matchFrom = (matchTo - distance) | 0;
    if (distance === 0 || matchFrom < lowest || to > limit) return -1;
    copyMatch(matchFrom, matchTo, length);
  }
  // A block ends with literals.
  return -1;
}

/** Returns the end of the content, or −1. */
function decodeSnappy(end: number, limit: number): number {
  let at = 0;
  let to = CONTENT_START;
  while (at < end) {
    const tag = view.getUint8(at);
    at = (at + 1) | 0;
    const type = tag & 3;
    const start = to;
    let length = (tag >> 2) + 1;
    if (type === SNAPPY_LITERAL) {
      if (length > SNAPPY_SHORT_LITERAL_MAX) {
        const count = length - SNAPPY_SHORT_LITERAL_MAX;
        if (count > 2) return -1;
        length = 1 + (count === 1 ? view.getUint8(at) : view.getUint16(at, true));
        at += count;
      }
      const from = at;
      at = (at + length) | 0;
      to = (to + length) | 0;
      if (at > end || to > limit) return -1;
      copyWords(from, start, length);
    } else {
      const word = view.getInt32(at, true);
      let distance = word & 0xffff;
      if (type === SNAPPY_NEAR_COPY) {
        length = ((tag >> 2) & 7) + 4;
        distance = ((tag >> 5) << 8) | (word & 0xff);
      } else if (type === SNAPPY_FAR_COPY) distance = word;
      at = (at + (1 << (type - 1))) | 0;
      to = (to + length) | 0;
      const from = (start - distance) | 0;
      if (at > end || distance <= 0 || from < CONTENT_START || to > limit) return -1;
      copyMatch(from, start, length);
    }
  }
  return to;
}

/** Repeats earlier content. The ranges may overlap. */
const copyMatch = (from: number, to: number, length: number): void => {
  if (((to - from) | 0) >= 8) copyWords(from, to, length);
  else
    for (let done = 0; done < length; done++) view.setUint8(to + done, view.getUint8(from + done));
};

/** Most copies are short, and then need no loop. */
const copyWords = (from: number, to: number, length: number): void => {
  copyWord(from, to, 0);
  copyWord(from, to, 8);
  if (length > 16) for (let done = 16; done < length; done += 8) copyWord(from, to, done);
};

/** V8 compiles this to plain moves, and creates no `bigint`. */
const copyWord = (from: number, to: number, offset: number): void =>
  view.setBigInt64((to + offset) | 0, view.getBigInt64((from + offset) | 0, true), true);
