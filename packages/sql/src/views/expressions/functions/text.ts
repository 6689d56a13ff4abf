/** Functions of text and of blobs. Positions count characters, from 1. */
import { Buffer, isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import type { Int, Row } from '../../values/value.ts';
import { type Functions, lenient, named, type Overload, plain } from '../definition.ts';
import { fail, unsupported } from '../errors.ts';
import { lowerOf, upperOf } from '../text/letter-case.ts';
import { bytesOf, charactersOf, isAscii, lengthOf, sliceOf, textOf } from '../text/utf8.ts';

/** Far more than a record can hold, and less than a string can. */
const TEXT_BYTES_MAX = 2 ** 26;
const POSITION_MAX = 2 ** 32 - 1;

export const textFunctions: Functions = {
  ...named('lower lcase', plain('text', lowerOf)),
  ...named('upper ucase', plain('text', upperOf)),
  ...named('length len char_length character_length', plain('text', lengthOf)),
  ...named(
    'strlen octet_length',
    plain('text|blob', (bytes: string) => bytes.length),
  ),
  '||': plain('text|blob text|blob', (a: string, b: string) => a + b),
  concat: lenient('text*', () => (texts: Row) => texts.join('')),
  concat_ws: lenient(
    'text*',
    () =>
      ([separator, ...texts]: readonly (string | null)[]) =>
        separator === null ? null : texts.filter((text) => text !== null).join(separator),
  ),
  ...named('substring substr', plain('text bigint bigint?', substring)),
  left: plain('text bigint', (text: string, count: Int) =>
    substring(text, 1, count < 0 ? Math.max(0, lengthOf(text) + Number(count)) : count),
  ),
  right: plain('text bigint', (text: string, count: Int) => {
    const length = lengthOf(text);
    return sliceOf(text, count < 0 ? -Number(count) : Math.max(0, length - Number(count)), length);
  }),
  trim: trimming('both'),
  ltrim: trimming('start'),
  rtrim: trimming('end'),
  lpad: plain('text integer text', (text: string, length: number, filler: string) => {
    return padding(text, length, filler) + sliceOf(text, 0, Math.max(0, length));
  }),
  rpad: plain('text integer text', (text: string, length: number, filler: string) => {
    return sliceOf(text, 0, Math.max(0, length)) + padding(text, length, filler);
  }),
  repeat: plain('text|blob bigint', (text: string, count: Int) => repeated(text, Number(count))),
  reverse: plain('text', (text: string) =>
    isAscii(text)
      ? charactersOf(text).reverse().join('')
      : unsupported('reverse of text that is not ASCII'),
  ),
  replace: plain('text text text', (text: string, old: string, replacement: string) => {
    if (old === '' || !text.includes(old)) return text;
    // Counting the matches is worth its time only if the result can be large.
    if (text.length * replacement.length > TEXT_BYTES_MAX)
      checkSize(text.split(old).length * replacement.length);
    return text.replaceAll(
      old,
      replacement.includes('$') ? replacement.replaceAll('$', '$$$$') : replacement,
    );
  }),
  translate: plain('text text text', (text: string, from: string, to: string) => {
    const [olds, news] = [charactersOf(from), charactersOf(to)];
    const replaced = (old: string) => (olds.includes(old) ? (news[olds.indexOf(old)] ?? '') : old);
    return charactersOf(text).map(replaced).join('');
  }),
  ...named(
    'string_split str_split string_to_array split',
    lenient('text text', () => ([text = null, separator = null]: readonly (string | null)[]) => {
      if (text === null) return null;
      if (separator === null || text === '') return [text];
      return separator === '' ? charactersOf(text) : text.split(separator);
    }),
  ),
  ...named(
    'starts_with prefix ^@',
    plain('text text', (text: string, start: string) => text.startsWith(start)),
  ),
  ...named(
    'ends_with suffix',
    plain('text text', (text: string, end: string) => text.endsWith(end)),
  ),
  contains: plain('text text', (text: string, part: string) => text.includes(part)),
  ...named(
    'strpos instr position',
    plain('text text', (text: string, part: string) => {
      const position = text.indexOf(part);
      return position < 0 ? 0 : lengthOf(text.slice(0, position)) + 1;
    }),
  ),
  ascii: plain('text', (text: string) => textOf(text).codePointAt(0) ?? 0),
  ...named(
    'unicode ord',
    plain('text', (text: string) => textOf(text).codePointAt(0) ?? -1),
  ),
  chr: plain('integer', (code: number) =>
    code < 0 || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)
      ? fail('The argument of chr is not a character of Unicode.')
      : bytesOf(String.fromCodePoint(code)),
  ),
  encode: plain('text', (text: string) => text),
  decode: plain('blob', decoded),
  ...named(
    'hex to_hex',
    plain('text|blob', (bytes: string) => bufferOf(bytes).toString('hex').toUpperCase()),
    plain('bigint|ubigint', (value: Int) =>
      BigInt.asUintN(64, BigInt(value)).toString(16).toUpperCase(),
    ),
  ),
  ...named(
    'unhex from_hex',
    plain('text', (text: string) =>
      /[^\da-f]/i.test(text)
        ? fail('The text is not hexadecimal.')
        : Buffer.from(text.length % 2 === 0 ? text : `0${text}`, 'hex').toString('latin1'),
    ),
  ),
  ...named(
    'base64 to_base64',
    plain('blob', (bytes: string) => btoa(bytes)),
  ),
  from_base64: plain('text', (text: string) => {
    if (text.length % 4 !== 0 || /[^\w+/=]|_/.test(text)) fail('The text is not Base64.');
    if (/=[^=]|===/.test(text)) unsupported('from_base64 of text with misplaced padding');
    return atob(text);
  }),
  url_encode: plain('text', (text: string) =>
    text.replaceAll(/[^\w.~-]/g, (byte) => `%${bufferOf(byte).toString('hex').toUpperCase()}`),
  ),
  url_decode: plain('text', (text: string) =>
    decoded(
      text.replaceAll(/%([\da-f]{2})/gi, (_, hex: string) =>
        String.fromCharCode(Number.parseInt(hex, 16)),
      ),
    ),
  ),
  md5: digest('md5'),
  sha1: digest('sha1'),
  sha256: digest('sha256'),
};

function substring(text: string, start: Int, count: Int = POSITION_MAX): string {
  if (
    Math.max(Number(start), Number(count)) > POSITION_MAX ||
    Math.min(Number(start), Number(count)) < -POSITION_MAX - 1
  )
    fail('A position or a length in text is out of range.');
  const from = start < 0 ? lengthOf(text) + Number(start) : Number(start) - 1;
  const to = from + Number(count);
  return sliceOf(text, Math.max(0, Math.min(from, to)), Math.max(0, from, to));
}

function trimming(side: 'start' | 'end' | 'both'): Overload {
  return plain('text text?', (text: string, unwanted?: string) => {
    const characters = isAscii(text) ? text : charactersOf(text);
    const isUnwanted = (character = '') =>
      unwanted === undefined
        ? character === ' ' || (character.length > 1 && /\p{Zs}/u.test(textOf(character)))
        : unwanted.includes(character);
    let [start, end] = [0, characters.length];
    while (side !== 'end' && start < end && isUnwanted(characters[start])) start++;
    while (side !== 'start' && start < end && isUnwanted(characters[end - 1])) end--;
    return sliceOf(text, start, end);
  });
}

function padding(text: string, length: number, filler: string): string {
  const missing = length - lengthOf(text);
  if (missing <= 0) return '';
  if (filler === '') fail('The text to pad with is empty.');
  return sliceOf(repeated(filler, Math.ceil(missing / lengthOf(filler))), 0, missing);
}

function repeated(text: string, count: number): string {
  checkSize(text.length * count);
  return count <= 0 || text === '' ? '' : text.repeat(count);
}

export function checkSize(byteCount: number): void {
  if (byteCount > TEXT_BYTES_MAX) unsupported('text of more than 64 MiB');
}

function bufferOf(bytes: string): Buffer {
  return Buffer.from(bytes, 'latin1');
}

function decoded(bytes: string): string {
  return isAscii(bytes) || isUtf8(bufferOf(bytes)) ? bytes : fail('The bytes are not UTF-8.');
}

function digest(algorithm: string): Overload {
  return plain('text|blob', (bytes: string) => hash(algorithm, bufferOf(bytes)));
}
