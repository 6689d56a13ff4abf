/**
 * From the bytes of a file that somebody wrote to its text, in whatever encoding it was saved: what a
 * mark at its beginning says, UTF-8 where the bytes are valid in it, and Latin-1 elsewhere.
 *
 * Windows writes UTF-16 where a shell redirects output, and marks before UTF-8; Java's own files are
 * Latin-1. What is no text is refused, with the reason.
 * Spec: The Unicode Standard §23.8 (byte order marks), java.util.Properties#load (Latin-1).
 */
import { isUtf8 } from 'node:buffer';

/** What a file holds cannot be read as text; the message says why. */
export class TextError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'TextError';
  }
}

export interface Encoding {
  readonly name: 'utf8' | 'utf16le' | 'utf16be';
  /** How many bytes at the beginning are the mark. */
  readonly markBytes: number;
}

const utf8: Encoding = { name: 'utf8', markBytes: 0 };
/** So much shows whether every second byte is zero. */
const SAMPLE_BYTES = 1024;
let windowsDecoder: TextDecoder | undefined;

/** Throws `TextError` when the bytes are no text. */
export function decodeText(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const { name, markBytes } = encodingOf(buffer);
  const content = buffer.subarray(markBytes);
  if (name !== 'utf8') return utf16Text(content, name);
  const zeroAt = content.indexOf(0);
  if (zeroAt >= 0) {
    throw new TextError(`this is no text: byte ${zeroAt + markBytes + 1} is zero`);
  }
  return isUtf8(content) ? content.toString() : windows1252(content);
}

export function windows1252(bytes: Buffer): string {
  windowsDecoder ??= new TextDecoder('windows-1252');
  return windowsDecoder.decode(bytes);
}

/** By the mark, or by the zeros that Latin letters have in UTF-16. Throws `TextError` for UTF-32. */
export function encodingOf(start: Buffer): Encoding {
  const mark = start.toString('hex', 0, 4);
  if (mark === 'fffe0000' || mark === '0000feff') {
    throw new TextError('this is written in UTF-32: save it as UTF-8');
  }
  if (mark.startsWith('efbbbf')) return { name: 'utf8', markBytes: 3 };
  if (mark.startsWith('fffe')) return { name: 'utf16le', markBytes: 2 };
  if (mark.startsWith('feff')) return { name: 'utf16be', markBytes: 2 };
  return unmarkedUtf16(start.subarray(0, SAMPLE_BYTES)) ?? utf8;
}

function unmarkedUtf16(sample: Buffer): Encoding | undefined {
  const zeros = [0, 0];
  for (const [at, byte] of sample.entries()) {
    if (byte === 0) zeros[at % 2] = (zeros[at % 2] ?? 0) + 1;
  }
  const [even = 0, odd = 0] = zeros;
  const isMost = (count: number): boolean => count * 4 > sample.length;
  if (even === 0 && isMost(odd)) return { name: 'utf16le', markBytes: 0 };
  return odd === 0 && isMost(even) ? { name: 'utf16be', markBytes: 0 } : undefined;
}

function utf16Text(content: Buffer, name: 'utf16le' | 'utf16be'): string {
  if (content.length % 2 !== 0) {
    throw new TextError('this is written in UTF-16 and ends within a character: save it as UTF-8');
  }
  return littleEndian(content, name).toString('utf16le');
}

/** The same characters as Node reads them; an even number of bytes. */
export function littleEndian(content: Buffer, name: 'utf16le' | 'utf16be'): Buffer {
  return name === 'utf16le' ? content : Buffer.from(content).swap16();
}
