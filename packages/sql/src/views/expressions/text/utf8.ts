/** A text value has one character for each byte of its UTF-8. These convert it, and count in it. */
import { Buffer } from 'node:buffer';

export function isAscii(text: string): boolean {
  return Buffer.byteLength(text) === text.length;
}

/** From a string of JavaScript to a value. */
export function bytesOf(text: string): string {
  return isAscii(text) ? text : Buffer.from(text).toString('latin1');
}

/** From a value to a string of JavaScript. */
export function textOf(bytes: string): string {
  return isAscii(bytes) ? bytes : Buffer.from(bytes, 'latin1').toString();
}

export function lengthOf(bytes: string): number {
  if (isAscii(bytes)) return bytes.length;
  let count = 0;
  for (let at = 0; at < bytes.length; at++) if ((bytes.charCodeAt(at) & 0xc0) !== 0x80) count++;
  return count;
}

/** The position of the character after the one at `position`. */
export function nextCharacter(bytes: string, position: number): number {
  let at = position + 1;
  while (at < bytes.length && (bytes.charCodeAt(at) & 0xc0) === 0x80) at++;
  return at;
}

export function charactersOf(bytes: string): string[] {
  return bytes.match(/[^][\x80-\xbf]*/g) ?? [];
}

/** The characters from `start` up to `end`, neither of which is negative. */
export function sliceOf(bytes: string, start: number, end: number): string {
  if (isAscii(bytes)) return bytes.slice(start, end);
  let from = 0;
  for (let index = 0; index < start && from < bytes.length; index++)
    from = nextCharacter(bytes, from);
  let to = from;
  for (let index = start; index < end && to < bytes.length; index++) to = nextCharacter(bytes, to);
  return bytes.slice(from, to);
}

/** Reads the escapes of a blob, as in `\xFF`. */
export function blobOfText(text: string): string | undefined {
  if (/[^\0-\x7f]|\\(?!x[\da-fA-F]{2})/.test(text)) return undefined;
  return text.replaceAll(/\\x(..)/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

export function textOfBlob(bytes: string): string {
  return bytes.replaceAll(
    /[^ -~]|["'\\]/g,
    (byte) => `\\x${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`,
  );
}
