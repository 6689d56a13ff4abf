/**
 * Reads JSON as bytes, and hands out values without parsing them. So a record keeps the digits of its numbers and
 * the order of its fields, and is not built as objects only to be written as text again.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import { HttpError } from '@odradek/rest';
import { decodeText, TextError } from '@odradek/world/text';
import { codes } from '../base/errors.ts';
import {
  ARRAY,
  afterColon,
  afterSpace,
  afterString,
  afterValue,
  CLOSING,
  COMMA,
  hasAt,
  JsonError,
  OBJECT,
  seen,
  unexpected,
} from './json-scan.ts';

const stringOrSpace = /"[^"\\]*(?:\\.[^"\\]*)*"|[ \t\n\r]+/g;

export class JsonReader {
  readonly #bytes: Buffer;
  /** Never at white space. */
  #at: number;

  /** The bytes must be UTF-8. */
  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#at = afterSpace(bytes, 0);
  }

  /** Also takes a body as editors save it: with a byte order mark, in UTF-16 or in Latin-1. */
  static ofBody(bytes: Buffer): JsonReader {
    if (bytes[0] === OBJECT && bytes[1] !== 0 && isUtf8(bytes)) return new JsonReader(bytes);
    try {
      return new JsonReader(Buffer.from(decodeText(bytes)));
    } catch (error) {
      throw error instanceof TextError ? new JsonError(error.message) : error;
    }
  }

  /** Enters an object, and returns whether it has a member. `what` names it if there is something else. */
  enterObject(what: string): boolean {
    return this.#enter(OBJECT, what);
  }

  enterArray(what: string): boolean {
    return this.#enter(ARRAY, what);
  }

  /** After a member. Leaves the object if there is no other. */
  hasMoreMembers(): boolean {
    return this.#hasMore(OBJECT);
  }

  hasMoreItems(): boolean {
    return this.#hasMore(ARRAY);
  }

  /** The name of the next member. An unknown one is refused, since a misspelled `value` would delete a key. */
  name<Name extends string>(names: readonly Name[], what: string): Name {
    const bytes = this.#bytes;
    const start = this.#at;
    const end = afterString(bytes, start);
    this.#at = afterColon(bytes, end);
    for (const name of names)
      if (name.length === end - start - 2 && hasAt(bytes, start + 1, name)) return name;
    return knownName(JSON.parse(bytes.toString('utf8', start, end)), names, what);
  }

  /**
   * The next value as compact JSON, or `null` for null. Without white space and needless escapes, the same key has
   * the same bytes, and so the same partition, whichever library has written it.
   */
  compact(): Buffer | null {
    if (this.skipsNull()) return null;
    const bytes = this.#bytes;
    const start = this.#at;
    seen.isLoose = false;
    const end = afterValue(bytes, start, 0);
    const json = seen.isLoose
      ? Buffer.from(bytes.toString('utf8', start, end).replace(stringOrSpace, compactToken))
      : bytes.subarray(start, end);
    this.#at = afterSpace(bytes, end);
    return json;
  }

  /** Passes the next value if it is null, and returns whether it was. */
  skipsNull(): boolean {
    return hasAt(this.#bytes, this.#at, 'null') && this.#pass('null'.length);
  }

  parsed(): unknown {
    return JSON.parse(this.compact()?.toString() ?? 'null');
  }

  expectEnd(): void {
    if (this.#at < this.#bytes.length) throw unexpected(this.#bytes, this.#at);
  }

  #enter(bracket: number, what: string): boolean {
    if (this.#bytes[this.#at] !== bracket) {
      afterValue(this.#bytes, this.#at, 0);
      const kind = bracket === OBJECT ? 'an object' : 'an array';
      throw new HttpError(codes.invalidPayload, `${what} must be ${kind}.`);
    }
    this.#pass(1);
    return !(this.#bytes[this.#at] === bracket + CLOSING && this.#pass(1));
  }

  #hasMore(bracket: number): boolean {
    const next = this.#bytes[this.#at];
    if (next !== COMMA && next !== bracket + CLOSING) throw unexpected(this.#bytes, this.#at);
    this.#pass(1);
    return next === COMMA;
  }

  #pass(count: number): true {
    this.#at = afterSpace(this.#bytes, this.#at + count);
    return true;
  }
}

/** The same JSON on one line, or `undefined` if the bytes are something else. */
export function compactJson(bytes: Buffer): string | undefined {
  // Most texts are told by their first letter, which saves building an error.
  if (!/^[\s"{[\-\dtfn]/.test(String.fromCharCode(bytes[0] ?? 0)) || !isUtf8(bytes))
    return undefined;
  try {
    const reader = new JsonReader(bytes);
    const json = reader.compact();
    reader.expectEnd();
    return json?.toString() ?? 'null';
  } catch (error) {
    if (error instanceof JsonError) return undefined;
    throw error;
  }
}

/** Libraries differ in which of the two they take. */
export function repeatedField(what: string, name: string): HttpError {
  return new HttpError(codes.invalidPayload, `${what} has the field ${name} twice. Send it once.`);
}

function knownName<Name extends string>(given: string, names: readonly Name[], what: string): Name {
  const known = names.find((name) => name === given);
  if (known !== undefined) return known;
  throw new HttpError(
    codes.invalidPayload,
    `${what} has the unknown field ${JSON.stringify(given)}. It may have ${names.join(', ')}.`,
  );
}

function compactToken(token: string): string {
  if (!token.startsWith('"')) return '';
  return token.includes('\\') ? JSON.stringify(JSON.parse(token)) : token;
}
