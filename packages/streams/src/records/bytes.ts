/**
 * Bytes as texts with one character for each byte. Stores take and return them: they compare as Java
 * compares bytes, and a short one is cheaper to create than a `Buffer`.
 */
import { Buffer } from 'node:buffer';
import type { Content } from '@odradek/wire/records';

/** Characters from 0 to 255. */
export type ByteString = string;

const BYTE = 0xff;
const WORD = 2 ** 32;
/** Up to this size, a loop is faster than a call into the runtime. */
const SHORT_SIZE = 24;
const SHORT_WRITE_SIZE = 12;
/** An argument list of each short size, for reuse. */
const codeLists = Array.from({ length: SHORT_SIZE + 1 }, (_, length) =>
  Array.from({ length }, () => 0),
);

/** What `toString` and `write` call after they have looked at their arguments. */
const { latin1Slice, latin1Write } = Buffer.prototype as {
  readonly latin1Slice: (this: Buffer, start: number, end: number) => string;
  readonly latin1Write: (this: Buffer, text: string, at: number, size: number) => number;
};

/** Texts become UTF-8. */
export function byteString(content: Content): ByteString {
  if (typeof content !== 'string') return readByteString(viewOf(content), 0, content.length);
  if (isAscii(content)) return content;
  return Buffer.from(content).toString('latin1');
}

export function bufferOf(bytes: ByteString): Buffer {
  const buffer = Buffer.allocUnsafe(bytes.length);
  writeByteString(buffer, 0, bytes);
  return buffer;
}

export function readByteString(buffer: Buffer, at: number, size: number): ByteString {
  const codes = codeLists[size];
  if (codes === undefined) return latin1Slice.call(buffer, at, at + size);
  for (let index = 0; index < size; index++) codes[index] = buffer[at + index] ?? 0;
  return String.fromCharCode.apply(undefined, codes);
}

/** Returns the position after the bytes. */
export function writeByteString(buffer: Buffer, at: number, bytes: ByteString): number {
  const size = bytes.length;
  if (size > SHORT_WRITE_SIZE) latin1Write.call(buffer, bytes, at, size);
  else for (let index = 0; index < size; index++) buffer[at + index] = bytes.charCodeAt(index);
  return at + size;
}

/** What was given, if it is bytes; else its UTF-8. */
export function contentBytes(content: Content): Buffer {
  return typeof content === 'string' ? Buffer.from(content) : viewOf(content);
}

/** A Java `long`, eight bytes. */
export function longBytes(value: number): ByteString {
  const high = Math.floor(value / WORD);
  const low = value - high * WORD;
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & BYTE,
    (high >>> 8) & BYTE,
    high & BYTE,
    low >>> 24,
    (low >>> 16) & BYTE,
    (low >>> 8) & BYTE,
    low & BYTE,
  );
}

/** The UTF-8 text of the bytes. */
export function textOf(bytes: ByteString): string {
  return isAscii(bytes) ? bytes : bufferOf(bytes).toString();
}

/** For a record. Plain ASCII needs no buffer. */
export function contentOf(bytes: ByteString): Content {
  return isAscii(bytes) ? bytes : bufferOf(bytes);
}

function isAscii(text: string): boolean {
  if (text.length > SHORT_SIZE) return Buffer.byteLength(text) === text.length;
  let bits = 0;
  for (let index = 0; index < text.length; index++) bits |= text.charCodeAt(index);
  return bits < 0x80;
}

/** A Java `int`, four bytes. */
export function intBytes(value: number): ByteString {
  return String.fromCharCode(
    (value >>> 24) & BYTE,
    (value >>> 16) & BYTE,
    (value >>> 8) & BYTE,
    value & BYTE,
  );
}

export function longAt(bytes: ByteString, at: number): number {
  return intAt(bytes, at) * WORD + (intAt(bytes, at + 4) >>> 0);
}

export function intAt(bytes: ByteString, at: number): number {
  return (
    (bytes.charCodeAt(at) << 24) |
    (bytes.charCodeAt(at + 1) << 16) |
    (bytes.charCodeAt(at + 2) << 8) |
    bytes.charCodeAt(at + 3)
  );
}

function viewOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
