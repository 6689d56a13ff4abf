/**
 * Finds the end of a JSON value in bytes, and checks it on the way. Each function takes a position and returns the
 * next. Spec: RFC 8259.
 */
import { HttpError } from '@odradek/rest';

const code = (character: string): number => character.charCodeAt(0);
export const QUOTE = code('"');
export const COMMA = code(',');
const COLON = code(':');
export const OBJECT = code('{');
export const ARRAY = code('[');
/** A closing bracket is two after its opening one. */
export const CLOSING = 2;
export const BACKSLASH = code('\\');
const SPACE = code(' ');
const ZERO = code('0');
const NINE = code('9');
const MINUS = code('-');
const PLUS = code('+');
const POINT = code('.');
const EXPONENT = code('e');
const LOWER_CASE = 0x20;
const DEPTH_MAX = 1000;
const literals = ['true', 'false', 'null'];

/** Set on white space and on unnecessary escapes. A caller clears it before a scan, and reads it afterwards. */
export const seen = { isLoose: false };

export class JsonError extends HttpError {
  constructor(reason: string) {
    super(400, `This is not JSON: ${reason}`);
  }
}

export function afterValue(bytes: Buffer, start: number, depth: number): number {
  const first = bytes[start] ?? 0;
  if (first === QUOTE) return afterString(bytes, start);
  if (first <= NINE) return afterNumber(bytes, start);
  if (first !== OBJECT && first !== ARRAY) return afterLiteral(bytes, start);
  if (depth >= DEPTH_MAX) throw new JsonError(`it has more than ${DEPTH_MAX} levels`);
  let at = afterSpace(bytes, start + 1);
  if (bytes[at] === first + CLOSING) return at + 1;
  for (;;) {
    if (first === OBJECT) at = afterColon(bytes, afterString(bytes, at));
    at = afterSpace(bytes, afterValue(bytes, at, depth + 1));
    if (bytes[at] === first + CLOSING) return at + 1;
    if (bytes[at] !== COMMA) throw unexpected(bytes, at);
    at = afterSpace(bytes, at + 1);
  }
}

export function afterString(bytes: Buffer, start: number): number {
  if (bytes[start] !== QUOTE) throw unexpected(bytes, start);
  for (let at = start + 1; ; at++) {
    const byte = bytes[at] ?? 0;
    if (byte === QUOTE) return at + 1;
    if (byte === BACKSLASH) at += escapeLength(bytes, at + 1);
    else if (byte < SPACE) throw unexpected(bytes, at);
  }
}

/** With the white space around it. */
export function afterColon(bytes: Buffer, start: number): number {
  const at = afterSpace(bytes, start);
  if (bytes[at] !== COLON) throw unexpected(bytes, at);
  return afterSpace(bytes, at + 1);
}

export function afterSpace(bytes: Buffer, start: number): number {
  let at = start;
  for (; at < bytes.length && isSpace(bytes[at] ?? 0); at++) seen.isLoose = true;
  return at;
}

export function isSpace(byte: number): boolean {
  return byte <= SPACE && (byte === SPACE || byte === 0x0a || byte === 0x0d || byte === 0x09);
}

export function hasAt(bytes: Buffer, at: number, ascii: string): boolean {
  for (let index = 0; index < ascii.length; index++)
    if (bytes[at + index] !== ascii.charCodeAt(index)) return false;
  return true;
}

export function unexpected(bytes: Buffer, at: number): JsonError {
  if (at >= bytes.length) return new JsonError('it ends too early');
  const near = JSON.stringify(bytes.toString('utf8', at, at + 12));
  return new JsonError(`byte ${at + 1} is unexpected, at ${near}`);
}

/** Without the backslash. */
function escapeLength(bytes: Buffer, at: number): number {
  const letter = String.fromCharCode(bytes[at] ?? 0);
  if ('"\\bfnrt'.includes(letter)) return 1;
  seen.isLoose = true;
  if (letter === '/') return 1;
  if (/^u[\da-fA-F]{4}/.test(bytes.toString('latin1', at, at + 5))) return 5;
  throw unexpected(bytes, at);
}

function afterNumber(bytes: Buffer, start: number): number {
  let at = bytes[start] === MINUS ? start + 1 : start;
  at = bytes[at] === ZERO ? at + 1 : afterDigits(bytes, at);
  if (bytes[at] === POINT) at = afterDigits(bytes, at + 1);
  if (((bytes[at] ?? 0) | LOWER_CASE) !== EXPONENT) return at;
  return afterDigits(bytes, bytes[at + 1] === PLUS || bytes[at + 1] === MINUS ? at + 2 : at + 1);
}

function afterDigits(bytes: Buffer, start: number): number {
  let at = start;
  for (; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    if (byte < ZERO || byte > NINE) break;
  }
  if (at === start) throw unexpected(bytes, at);
  return at;
}

function afterLiteral(bytes: Buffer, at: number): number {
  for (const literal of literals) if (hasAt(bytes, at, literal)) return at + literal.length;
  throw unexpected(bytes, at);
}
