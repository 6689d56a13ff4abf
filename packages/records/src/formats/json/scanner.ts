/**
 * Moves through the bytes of JSON (RFC 8259) and checks them. Each function gets a position and
 * returns the next one. Loops stop at `end`. A single byte may be read beyond it, but the position
 * is then beyond it too, which `expectEnd` refuses.
 */
import { Buffer } from 'node:buffer';
import { Misfit, quotation } from '../../columns/misfit.ts';
import { scanNumeral } from '../../columns/numerals.ts';
import { bitsBefore, stringMarks } from './plain-values.ts';

export const QUOTE = 0x22;
const COMMA = 0x2c;
const POINT = 0x2e;
export const OPEN_ARRAY = 0x5b;
export const CLOSE_ARRAY = 0x5d;
export const OPEN_OBJECT = 0x7b;
export const CLOSE_OBJECT = 0x7d;
export const LETTER_N = 0x6e;
export const LETTER_T = 0x74;
export const LETTER_F = 0x66;
const COLON = 0x3a;
const BACKSLASH = 0x5c;

/** The limit of Java's JSON parser. */
const DEPTH_MAX = 1000;

/** `escapes` counts the escapes that were skipped, so that a caller can tell whether it passed one. */
export const passed = { escapes: 0 };

function malformed(bytes: Buffer, at: number, end: number): Misfit {
  return at >= end
    ? new Misfit('the JSON ends too early')
    : new Misfit('the record is not valid JSON', quotation(bytes, at, end));
}

/** Skips a byte order mark and white space. */
export function skipStart(bytes: Buffer, start: number, end: number): number {
  if (bytes[start] === OPEN_OBJECT) return start;
  const hasMark = bytes[start] === 0xef && bytes[start + 1] === 0xbb && bytes[start + 2] === 0xbf;
  return skipSpace(bytes, hasMark ? start + 3 : start, end);
}

export function expectEnd(bytes: Buffer, at: number, end: number): void {
  if (at !== end && skipSpace(bytes, at, end) !== end)
    throw malformed(bytes, skipSpace(bytes, at, end), end);
}

export function isJson(bytes: Buffer, start: number, end: number): boolean {
  try {
    return skipSpace(bytes, skipValue(bytes, skipStart(bytes, start, end), end, 0), end) === end;
  } catch (error) {
    if (error instanceof Misfit) return false;
    throw error;
  }
}

export function skipSpace(bytes: Buffer, start: number, end: number): number {
  let at = start;
  for (; at < end; at++) {
    const byte = bytes[at] ?? 0;
    if (byte > 0x20 || (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09)) break;
  }
  return at;
}

export function skipValue(bytes: Buffer, at: number, end: number, depth: number): number {
  const byte = bytes[at];
  if (byte === QUOTE) return skipString(bytes, at, end);
  if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) return skipContainer(bytes, at, end, depth);
  if (byte === LETTER_N || byte === LETTER_T || byte === LETTER_F) return skipWord(bytes, at, end);
  return skipNumber(bytes, at, end);
}

/** As `skipValue`, with short ways for the usual values of a field. It is small enough to be inlined. */
export function skipField(bytes: Buffer, words: DataView, at: number, end: number): number {
  const first = bytes[at] ?? 0;
  if (first === QUOTE) return skipStringIn(bytes, words, at, end);
  if (first > 0x30 && first <= 0x39) {
    let next = skipDigits(bytes, at, end);
    if (bytes[next] === POINT && isDigit(bytes[next + 1] ?? 0))
      next = skipDigits(bytes, (next + 1) | 0, end);
    const after = bytes[next];
    if (after === COMMA || after === CLOSE_OBJECT) return next;
  }
  return skipValue(bytes, at, end, 0);
}

/** `start` is at a digit. */
function skipDigits(bytes: Buffer, start: number, end: number): number {
  let at = (start + 1) | 0;
  while (at < end && isDigit(bytes[at] ?? 0)) at = (at + 1) | 0;
  return at;
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

/** Leaves the number in `numeral`. */
export function skipNumber(bytes: Buffer, at: number, end: number): number {
  const next = scanNumeral(bytes, at, end);
  const first = bytes[at] === 0x2d ? at + 1 : at;
  if (next < 0) throw malformed(bytes, at, end);
  if (bytes[first] === 0x30 && first + 1 < next && ((bytes[first + 1] ?? 0) & 0xf0) === 0x30)
    throw malformed(bytes, at, end);
  return next;
}

export function skipWord(bytes: Buffer, at: number, end: number): number {
  const first = bytes[at];
  const word = first === LETTER_N ? 'null' : first === LETTER_T ? 'true' : 'false';
  for (let index = 1; index < word.length; index++)
    if (bytes[at + index] !== word.charCodeAt(index)) throw malformed(bytes, at, end);
  return at + word.length;
}

/** `start` is at the opening quote. UTF-8 is checked only where the text is used. */
export function skipString(bytes: Buffer, start: number, end: number): number {
  return skipStringIn(bytes, wordsOf(bytes), start, end);
}

/** `words` is `wordsOf(bytes)`. */
function skipStringIn(bytes: Buffer, words: DataView, start: number, end: number): number {
  let at = (start + 1) | 0;
  for (const last = (end - 4) | 0; at <= last; at = (at + 4) | 0) {
    const word = words.getInt32(at, true);
    const marks = stringMarks(word);
    if (marks === 0) continue;
    const shift = bitsBefore(marks);
    if (((word >> shift) & 0xff) === QUOTE) return (at + (shift >> 3) + 1) | 0;
    break;
  }
  return skipRestOfString(bytes, at, end);
}

function skipRestOfString(bytes: Buffer, start: number, end: number): number {
  for (let at = start; at < end; at++) {
    const byte = bytes[at] ?? 0;
    if (byte === QUOTE) return at + 1;
    if (byte === BACKSLASH) at = skipEscape(bytes, at, end) - 1;
    else if (byte < 0x20) throw malformed(bytes, at, end);
  }
  throw malformed(bytes, end, end);
}

const viewed = {
  bytes: Buffer.alloc(0) as Buffer,
  words: new DataView<ArrayBufferLike>(new ArrayBuffer(0)),
};

/** For reading four bytes at a time. The records of a batch share their buffer, and so the view. */
export function wordsOf(bytes: Buffer): DataView {
  if (viewed.bytes !== bytes) {
    viewed.bytes = bytes;
    viewed.words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }
  return viewed.words;
}

export function skipKey(bytes: Buffer, at: number, end: number): number {
  if (bytes[at] !== QUOTE) throw malformed(bytes, at, end);
  return skipString(bytes, at, end);
}

/** From the end of a key to the start of its value. */
export function skipColon(bytes: Buffer, start: number, end: number): number {
  const at = skipSpace(bytes, start, end);
  if (bytes[at] !== COLON) throw malformed(bytes, at, end);
  return skipSpace(bytes, at + 1, end);
}

/** From an opening bracket to the first member. Without one: minus the end of the container. */
export function firstMember(bytes: Buffer, start: number, end: number, close: number): number {
  const at = skipSpace(bytes, start + 1, end);
  return bytes[at] === close ? -(at + 1) : at;
}

/** From the end of a member to the next. After the last: minus the end of the container. */
export function nextMember(bytes: Buffer, start: number, end: number, close: number): number {
  const at = skipSpace(bytes, start, end);
  const byte = bytes[at];
  if (byte === close) return -(at + 1);
  if (byte !== COMMA || at >= end) throw malformed(bytes, at, end);
  return skipSpace(bytes, at + 1, end);
}

/** The UTF-8 of text whose escapes were checked by `skipString`. */
export function unescaped(bytes: Buffer, start: number, end: number): Buffer {
  const result = Buffer.allocUnsafe(end - start);
  let size = 0;
  for (let at = start; at < end;) {
    const byte = bytes[at] ?? 0;
    const escaped = byte === BACKSLASH ? escapes.get(bytes[at + 1] ?? 0) : byte;
    if (escaped !== undefined) {
      result[size++] = escaped;
      at += byte === BACKSLASH ? 2 : 1;
      continue;
    }
    let text = '';
    for (; at < end && bytes[at] === BACKSLASH && bytes[at + 1] === 0x75; at += 6)
      text += String.fromCharCode(codeUnitAt(bytes, at + 2));
    if (!text.isWellFormed())
      throw new Misfit('the text has half of a surrogate pair', quotation(bytes, start, end));
    size += result.write(text, size);
  }
  return result.subarray(0, size);
}

const escapes = new Map(
  Array.from('"\\/bfnrt', (letter, index) => [
    letter.charCodeAt(0),
    '"\\/\b\f\n\r\t'.charCodeAt(index),
  ]),
);

function skipEscape(bytes: Buffer, at: number, end: number): number {
  passed.escapes = (passed.escapes + 1) & 0x3fffffff;
  if (escapes.has(bytes[at + 1] ?? 0)) return at + 2;
  if (bytes[at + 1] === 0x75 && codeUnitAt(bytes, at + 2) >= 0) return at + 6;
  throw malformed(bytes, at, end);
}

/** -1 unless there are four hexadecimal digits. */
function codeUnitAt(bytes: Buffer, start: number): number {
  let unit = 0;
  for (let at = start; at < start + 4; at++) {
    const byte = bytes[at] ?? 0;
    const letter = byte | 0x20;
    if (byte >= 0x30 && byte <= 0x39) unit = 16 * unit + byte - 0x30;
    else if (letter >= 0x61 && letter <= 0x66) unit = 16 * unit + letter - 0x57;
    else return -1;
  }
  return unit;
}

function skipContainer(bytes: Buffer, start: number, end: number, depth: number): number {
  if (depth >= DEPTH_MAX) throw new Misfit(`the JSON is nested more than ${DEPTH_MAX} levels deep`);
  const close = bytes[start] === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_ARRAY;
  let at = firstMember(bytes, start, end, close);
  while (at >= 0) {
    if (close === CLOSE_OBJECT) at = skipColon(bytes, skipKey(bytes, at, end), end);
    at = nextMember(bytes, skipValue(bytes, at, end, depth + 1), end, close);
  }
  return -at;
}
