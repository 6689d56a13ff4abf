/** Reads and writes JSON as DuckDB does, which also takes trailing commas, `NaN` and `Infinity`. */
import { intOf } from '../../values/value.ts';
import { unsupported } from '../errors.ts';
import { bytesOf, textOf } from '../text/utf8.ts';

/** A number keeps its text. Keys and strings are bytes, like all text values. */
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject;

export interface JsonNumber {
  readonly digits: string;
}

/** A key may be repeated. */
interface JsonObject {
  readonly keys: readonly string[];
  readonly values: readonly Json[];
}

const DEPTH_MAX = 1000;

const numberToken = /-?(?:(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d+)?|inf(?:inity)?|nan)/iy;
// oxlint-disable-next-line no-control-regex
const beyondPlainText = /["\\\0-\x1f]/g;

const words = [true, false, null];

/** Several functions in a query usually read the same document. */
let last: { readonly text: string; readonly json: Json | undefined } | undefined;

/** `undefined` if it is not valid. */
export function parseJson(text: string): Json | undefined {
  if (last?.text !== text) last = { text, json: new Parser(text).document() };
  return last.json;
}

export function isArray(json: Json | undefined): json is readonly Json[] {
  return Array.isArray(json);
}

export function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === 'object' && json !== null && 'values' in json && !isArray(json);
}

export function isNumber(json: Json | undefined): json is JsonNumber {
  return typeof json === 'object' && json !== null && 'digits' in json;
}

/** `raw` is what neither 64 bits nor a finite double can hold. DuckDB keeps its text. */
export function kindOfNumber({ digits }: JsonNumber): 'signed' | 'unsigned' | 'real' | 'raw' {
  if (!/^-?\d+$/.test(digits)) return Number.isFinite(Number(digits)) ? 'real' : 'raw';
  const value = digits.length < 16 ? 0 : intOf(BigInt(digits));
  if (value >= 2n ** 64n || value < -(2n ** 63n)) return 'raw';
  return digits.startsWith('-') ? 'signed' : 'unsigned';
}

/** Without spaces. */
export function jsonText(json: Json): string {
  if (typeof json === 'string') return stringJson(json);
  if (isArray(json)) return `[${json.map(jsonText).join(',')}]`;
  if (isNumber(json)) {
    if (json.digits === '-0') return '0';
    return kindOfNumber(json) === 'real' ? doubleJson(Number(json.digits)) : json.digits;
  }
  if (!isObject(json)) return String(json);
  const members = json.keys.map(
    (key, at) => `${stringJson(key)}:${jsonText(json.values[at] ?? null)}`,
  );
  return `{${members.join(',')}}`;
}

export function stringJson(bytes: string): string {
  return JSON.stringify(bytes).replaceAll(/\\(?:u(....)|.)/g, (all, hex?: string) =>
    hex === undefined ? all : `\\u${hex.toUpperCase()}`,
  );
}

export function doubleJson(value: number): string {
  if (Object.is(value, -0)) return '-0.0';
  const text = String(value).replace('e+', 'e');
  return /^-?\d+$/.test(text) ? `${text}.0` : text;
}

/** Its methods give `undefined` for what is not valid. */
class Parser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  document(): Json | undefined {
    const json = this.#value(0);
    return this.#next() === '' ? json : undefined;
  }

  /** Skips white space. */
  #next(): string {
    for (; ; this.#at++) {
      const next = this.#text.charAt(this.#at);
      if (next !== ' ' && next !== '\n' && next !== '\r' && next !== '\t') return next;
    }
  }

  #take(mark: string): boolean {
    if (this.#next() !== mark) return false;
    this.#at++;
    return true;
  }

  #value(depth: number): Json | undefined {
    if (depth > DEPTH_MAX) unsupported(`JSON that is nested more than ${DEPTH_MAX} levels deep`);
    if (this.#take('"')) return this.#string();
    if (this.#take('{')) return this.#object(depth);
    if (this.#take('[')) return this.#array(depth);
    numberToken.lastIndex = this.#at;
    if (numberToken.test(this.#text)) {
      const digits = this.#text.slice(this.#at, numberToken.lastIndex);
      this.#at = numberToken.lastIndex;
      return { digits };
    }
    const word = words.find((each) => this.#text.startsWith(String(each), this.#at));
    if (word !== undefined) this.#at += String(word).length;
    return word;
  }

  #array(depth: number): Json | undefined {
    const items: Json[] = [];
    while (!this.#take(']')) {
      const item = this.#value(depth + 1);
      if (item === undefined || !(this.#take(',') || this.#next() === ']')) return undefined;
      items.push(item);
    }
    return items;
  }

  #object(depth: number): Json | undefined {
    const keys: string[] = [];
    const values: Json[] = [];
    while (!this.#take('}')) {
      const key = this.#take('"') ? this.#string() : undefined;
      if (key === undefined || !this.#take(':')) return undefined;
      const value = this.#value(depth + 1);
      if (value === undefined || !(this.#take(',') || this.#next() === '}')) return undefined;
      keys.push(key);
      values.push(value);
    }
    return { keys, values };
  }

  #string(): string | undefined {
    const start = this.#at;
    for (let hasEscapes = false; ; hasEscapes = true, this.#at++) {
      beyondPlainText.lastIndex = this.#at;
      if (!beyondPlainText.test(this.#text)) return undefined;
      this.#at = beyondPlainText.lastIndex;
      const mark = this.#text.charAt(this.#at - 1);
      if (mark === '\\') continue;
      if (mark !== '"') return undefined;
      const bytes = this.#text.slice(start, this.#at - 1);
      return hasEscapes ? unescaped(bytes) : bytes;
    }
  }
}

function unescaped(bytes: string): string | undefined {
  try {
    const text = JSON.parse(`"${textOf(bytes)}"`) as string;
    return text.isWellFormed() ? bytesOf(text) : undefined;
  } catch {
    return undefined;
  }
}
