/** The content of JSON's strings. */
import { Buffer } from 'node:buffer';
import type { Builder } from '../../columns/builder.ts';
import type { AppendBytes } from '../../columns/conversions.ts';
import { quotation, wrongKind } from '../../columns/misfit.ts';
import { passed, skipString, unescaped } from './scanner.ts';

/** Appends the value that starts at `at`, and returns its end. */
export type ReadJson = (bytes: Buffer, at: number, end: number) => number;

export function readString(bytes: Buffer, at: number, end: number, append: AppendBytes): number {
  const { escapes } = passed;
  const next = skipString(bytes, at, end);
  if (escapes === passed.escapes) append(bytes, at + 1, next - 1);
  else {
    const text = unescaped(bytes, at + 1, next - 1);
    append(text, 0, text.length);
  }
  return next;
}

export function fromBase64(target: Builder, append: AppendBytes): AppendBytes {
  return (bytes, start, end) => {
    const text = bytes.toString('latin1', start, end);
    const decoded = Buffer.from(text, 'base64');
    const plain = text
      .replace(/={1,2}$/, '')
      .replaceAll('+', '-')
      .replaceAll('/', '_');
    if (decoded.toString('base64url') !== plain)
      throw wrongKind('text that is not Base64', target.type, quotation(bytes, start, end));
    append(decoded, 0, decoded.length);
  };
}
