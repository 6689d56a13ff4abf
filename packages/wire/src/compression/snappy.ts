/**
 * Snappy (codec 2): raw blocks in the frame that the Java client writes ("xerial", after the author
 * of snappy-java). Reading accepts a single raw block as well, which some clients send.
 *
 * Not snappy's own framing format, which Kafka never used.
 * Spec: https://github.com/google/snappy/blob/main/format_description.txt; the frame is
 * magic (8 bytes), version and lowest compatible version (int32 each), then (int32 size, block)*.
 */

import { MALFORMED, readUnsignedVarint } from '../codec/varint.ts';
import { snappy } from '../native.ts';
import { appendSnappy } from './blocks.ts';
import { malformed, tooLarge } from './error.ts';
import { output } from './output.ts';
import { appendAnySnappy } from './plain-blocks.ts';
import { compressSnappyBlock } from './snappy-block.ts';

const MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00]);
const MAGIC_HEAD = MAGIC.readInt32BE(0);
const MAGIC_TAIL = MAGIC.readInt32BE(4);
const HEADER = Buffer.concat([MAGIC, Buffer.from([0, 0, 0, 1, 0, 0, 0, 1])]);
const VERSION = 1;
/** snappy-java's own: each block is compressed alone. */
const BLOCK_SIZE = 32 * 1024;
/** No element of a block yields more: three bytes copy at most 64. */
const EXPANSION_MAX = 22;

export function compressSnappy(bytes: Uint8Array): Buffer {
  const parts: Uint8Array[] = [HEADER];
  for (let at = 0; at < bytes.length; at += BLOCK_SIZE) {
    const content = bytes.subarray(at, at + BLOCK_SIZE);
    const block = snappy()?.compressSync(content) ?? compressSnappyBlock(content);
    const size = Buffer.allocUnsafe(4);
    size.writeInt32BE(block.length);
    parts.push(size, block);
  }
  return Buffer.concat(parts);
}

/** The result is lent: see `output.ts`. */
export function decompressSnappy(bytes: Buffer, bytesMax: number): Buffer {
  output.begin(bytesMax);
  if (startsWithMagic(bytes, 0)) appendFrames(bytes);
  else appendBlock(bytes);
  return output.finish();
}

function appendFrames(bytes: Buffer): void {
  let at = readHeader(bytes, 0);
  while (at < bytes.length) {
    if (bytes.length - at < 4) throw malformed('snappy: ends within a block size');
    const size = bytes.readInt32BE(at);
    if (size === MAGIC_HEAD && startsWithMagic(bytes, at)) {
      // Streams written one after the other: each brings its header.
      at = readHeader(bytes, at);
      continue;
    }
    at += 4;
    if (size < 0 || size > bytes.length - at) throw malformed('snappy: ends within a block');
    appendBlock(bytes.subarray(at, at + size));
    at += size;
  }
}

function startsWithMagic(bytes: Buffer, at: number): boolean {
  if (bytes.length - at < MAGIC.length) return false;
  return bytes.readInt32BE(at) === MAGIC_HEAD && bytes.readInt32BE(at + 4) === MAGIC_TAIL;
}

function readHeader(bytes: Buffer, at: number): number {
  if (bytes.length - at < HEADER.length) throw malformed('snappy: ends within the header');
  const compatible = bytes.readInt32BE(at + MAGIC.length + 4);
  if (compatible > VERSION) throw malformed(`snappy: frame of version ${compatible}`);
  return at + HEADER.length;
}

function appendBlock(block: Buffer): void {
  // The block says first how long its content is, and so much room is made.
  const cursor = { at: 0 };
  const size = readUnsignedVarint(block, cursor, block.length);
  if (cursor.at === MALFORMED || size > block.length * EXPANSION_MAX) {
    throw malformed('snappy: a block that cannot be that long');
  }
  if (size > output.bytesMax - output.size) throw tooLarge(output.bytesMax);
  if (appendSnappy(block.subarray(cursor.at), size)) return;
  const library = snappy();
  if (library === undefined) {
    if (appendAnySnappy(block.subarray(cursor.at), size)) return;
    throw malformed('snappy: a damaged block');
  }
  try {
    const content = library.uncompressSync(block, { asBuffer: true });
    output.append(typeof content === 'string' ? Buffer.from(content, 'latin1') : content);
  } catch (error) {
    throw malformed(error instanceof Error ? error.message : 'snappy');
  }
}
