/**
 * Checks JSON as bytes, and hands out values without parsing them. So a record keeps the digits of its numbers
 * and the order of its fields, and is not built as objects only to be written as text again.
 *
 * Spec: RFC 8259.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import { HttpError } from '@odradek/rest';
import { decodeText, TextError } from '@odradek/world/text';
import { codes } from '../errors.ts';

const code = (character: string): number => character.charCodeAt(0);
const QUOTE = code('"');
const BACKSLASH = code('\\');
const COMMA = code(',');
const COLON = code(':');
const SPACE = code(' ');
const OBJECT = code('{');
const ARRAY = code('[');
/** A closing bracket is two after its opening one. */
const CLOSING = 2;
const ZERO = code('0');
const NINE = code('9');
const END = -1;
const DEPTH_MAX = 1000;
const literals = ['true', 'false', 'null'];
const stringOrSpace = /"[^"\\]*(?:\\.[^"\\]*)*"|[ \t\n\r]+/g;

export class JsonError extends HttpError {
  constructor(reason: string) {
    super(400, `This is not JSON: ${reason}`);
  }
}

export class JsonReader {
  readonly #bytes: Buffer;
  #at = 0;
  /** Whether white space or an escape has been passed since the value began. */
  #isLoose = false;

  /** The bytes must be UTF-8. */
  constructor(bytes: Buffer) {
    this.#bytes = bytes;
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
    return this.#enterExpected(OBJECT, what);
  }

  enterArray(what: string): boolean {
    return this.#enterExpected(ARRAY, what);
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
    if (this.#peek() !== QUOTE) throw this.#unexpected();
    const start = this.#at;
    this.#skipString();
    const end = this.#at;
    this.#expect(COLON);
    for (const name of names)
      if (name.length === end - start - 2 && this.#has(name, start + 1)) return name;
    const given: string = JSON.parse(this.#bytes.toString('utf8', start, end));
    const known = names.find((name) => name === given);
    if (known !== undefined) return known;
    throw new HttpError(
      codes.invalidPayload,
      `${what} has the unknown field ${JSON.stringify(given)}. It may have ${names.join(', ')}.`,
    );
  }

  /**
   * The next value as compact JSON, or `null` for null. Without white space and needless escapes, the same key has
   * the same bytes, and so the same partition, whichever library has written it.
   */
  compact(): Buffer | null {
    if (this.skipsNull()) return null;
    const start = this.#at;
    this.#isLoose = false;
    this.#skipValue(0);
    if (!this.#isLoose) return this.#bytes.subarray(start, this.#at);
    const text = this.#bytes.toString('utf8', start, this.#at);
    return Buffer.from(text.replace(stringOrSpace, compactToken));
  }

  /** Passes the next value if it is null, and returns whether it was. */
  skipsNull(): boolean {
    if (this.#peek() !== code('n')) return false;
    this.#skipLiteral();
    return true;
  }

  parsed(): unknown {
    return JSON.parse(this.compact()?.toString() ?? 'null');
  }

  expectEnd(): void {
    if (this.#peek() !== END) throw this.#unexpected();
  }

  #enterExpected(bracket: number, what: string): boolean {
    if (this.#peek() === bracket) return this.#enter(bracket);
    this.#skipValue(0);
    const kind = bracket === OBJECT ? 'an object' : 'an array';
    throw new HttpError(codes.invalidPayload, `${what} must be ${kind}.`);
  }

  #enter(bracket: number): boolean {
    this.#at++;
    if (this.#peek() !== bracket + CLOSING) return true;
    this.#at++;
    return false;
  }

  #hasMore(bracket: number): boolean {
    const next = this.#peek();
    if (next !== COMMA && next !== bracket + CLOSING) throw this.#unexpected();
    this.#at++;
    return next === COMMA;
  }

  #skipValue(depth: number): void {
    const first = this.#peek();
    if (first === QUOTE) return this.#skipString();
    if (first !== OBJECT && first !== ARRAY)
      return first > NINE ? this.#skipLiteral() : this.#skipNumber();
    if (depth >= DEPTH_MAX) throw new JsonError(`it has more than ${DEPTH_MAX} levels`);
    for (let more = this.#enter(first); more; more = this.#hasMore(first)) {
      if (first === OBJECT) {
        if (this.#peek() !== QUOTE) throw this.#unexpected();
        this.#skipString();
        this.#expect(COLON);
      }
      this.#skipValue(depth + 1);
    }
  }

  #skipString(): void {
    const bytes = this.#bytes;
    let at = this.#at + 1;
    for (let byte = bytes[at] ?? END; byte !== QUOTE; byte = bytes[at] ?? END) {
      if (byte < SPACE) throw this.#unexpected(at);
      at += byte === BACKSLASH ? this.#escapeLength(at) : 1;
    }
    this.#at = at + 1;
  }

  #escapeLength(at: number): number {
    const letter = String.fromCharCode(this.#bytes[at + 1] ?? 0);
    if ('"\\bfnrt'.includes(letter)) return 2;
    this.#isLoose = true;
    if (letter === '/') return 2;
    if (/^u[\da-fA-F]{4}/.test(this.#bytes.toString('latin1', at + 1, at + 6))) return 6;
    throw this.#unexpected(at + 1);
  }

  #skipNumber(): void {
    this.#skipIf(code('-'));
    if (!this.#skipIf(ZERO)) this.#skipDigits();
    if (this.#skipIf(code('.'))) this.#skipDigits();
    if (!this.#skipIf(code('e')) && !this.#skipIf(code('E'))) return;
    if (!this.#skipIf(code('+'))) this.#skipIf(code('-'));
    this.#skipDigits();
  }

  #skipDigits(): void {
    const bytes = this.#bytes;
    let at = this.#at;
    for (let byte = bytes[at] ?? END; byte >= ZERO && byte <= NINE; byte = bytes[at] ?? END) at++;
    if (at === this.#at) throw this.#unexpected();
    this.#at = at;
  }

  #skipLiteral(): void {
    for (const literal of literals) {
      if (!this.#has(literal, this.#at)) continue;
      this.#at += literal.length;
      return;
    }
    throw this.#unexpected();
  }

  #skipIf(byte: number): boolean {
    if (this.#bytes[this.#at] !== byte) return false;
    this.#at++;
    return true;
  }

  #expect(byte: number): void {
    if (this.#peek() !== byte) throw this.#unexpected();
    this.#at++;
  }

  /** The next byte that is no white space. */
  #peek(): number {
    for (;;) {
      const byte = this.#bytes[this.#at] ?? END;
      if (byte > SPACE || !isSpace(byte)) return byte;
      this.#isLoose = true;
      this.#at++;
    }
  }

  #has(ascii: string, at: number): boolean {
    for (let index = 0; index < ascii.length; index++)
      if (this.#bytes[at + index] !== ascii.charCodeAt(index)) return false;
    return true;
  }

  #unexpected(at = this.#at): JsonError {
    if (at >= this.#bytes.length) return new JsonError('it ends too early');
    const near = JSON.stringify(this.#bytes.toString('utf8', at, at + 12));
    return new JsonError(`byte ${at + 1} is unexpected, at ${near}`);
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

export function isSpace(byte: number): boolean {
  return byte === SPACE || byte === code('\n') || byte === code('\r') || byte === code('\t');
}

function compactToken(token: string): string {
  if (!token.startsWith('"')) return '';
  return token.includes('\\') ? JSON.stringify(JSON.parse(token)) : token;
}
