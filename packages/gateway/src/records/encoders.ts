/** From the JSON of a request to the bytes of a key, a value or a header. */
import { Buffer } from 'node:buffer';
import { HttpError } from '@odradek/rest';
import * as z from 'zod/mini';
import { codes } from '../base/errors.ts';
import { BACKSLASH, QUOTE } from './json-scan.ts';

const base64 = /^[\w+/-]*={0,2}$/;

/** Node's decoder alone would skip what is not base64, and so write garbage for a text that was sent as it is. */
export const base64Text = z.string().check(z.refine(isBase64, 'expected base64'));

/** `json` is compact, as `JsonReader` returns it. */
export function fromBase64(json: Buffer, what: string): Buffer {
  const text = stringIn(json, what, 'a string in base64');
  if (isBase64(text)) return Buffer.from(text, 'base64');
  throw new HttpError(codes.notConvertible, `${what} must be in base64, or have another format.`);
}

export function fromString(json: Buffer, what: string): Buffer {
  const text = stringIn(json, what, 'a string');
  if (text.isWellFormed()) return Buffer.from(text);
  throw new HttpError(
    codes.notConvertible,
    `${what} has half of a surrogate pair, which UTF-8 cannot store. Was the text cut within a character?`,
  );
}

/** The text of a string, and any other JSON as it is. */
export function unquoted(json: Buffer): Buffer {
  if (json[0] !== QUOTE) return json;
  return json.includes(BACKSLASH) ? fromString(json, 'The key') : json.subarray(1, -1);
}

export function headerOf(key: string, value: string | null | undefined) {
  return { key, value: typeof value === 'string' ? Buffer.from(value, 'base64') : null };
}

function isBase64(text: string): boolean {
  return base64.test(text) && (text.endsWith('=') ? text.length % 4 === 0 : text.length % 4 !== 1);
}

function stringIn(json: Buffer, what: string, expected: string): string {
  const value: unknown = JSON.parse(json.toString());
  if (typeof value === 'string') return value;
  throw new HttpError(codes.notConvertible, `${what} must be ${expected}, or have another format.`);
}
