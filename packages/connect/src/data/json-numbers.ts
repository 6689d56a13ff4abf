/**
 * What `JSON.parse` loses of numbers. One that a double cannot hold becomes a `bigint` or a `Decimal`.
 * One such as `10.0` stays a number, and its spelling is kept with the object or array that holds it.
 */
import { Decimal } from './decimal.ts';
import { DataError } from './errors.ts';
import { asInt64 } from './values.ts';

type Key = string | number;

const DOUBLE_DIGITS = 17;
/** A few bytes must not become a number of any length. */
const EXPONENT_MAX = 1000;
const [QUOTE, BACKSLASH, COMMA, MINUS, ZERO, NINE] = [0x22, 0x5c, 0x2c, 0x2d, 0x30, 0x39];
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/** V8 skips ahead by the classes that are written out, which makes this far faster than `{16}`. */
const longNumber = /[\d.][\d.][\d.][\d.][\d.][\d.][\d.][\d.][\d.]{8}/;
const wholeOrExponent = /(?:\.0+|[eE][+-]?\d+)[\s,}\]]/;
/** Not enumerable, so that comparisons and copies do not see it. A `WeakMap` would be slower. */
const spellings = Symbol('spellings');

interface Spelled {
  readonly [spellings]?: Map<Key, { readonly value: unknown; readonly text: string }>;
}

/** Has the number at this place written as the text, for as long as it stays there unchanged. */
export function setSpelling(holder: object, key: Key, text: string): void {
  if (!hasSpellings(holder)) Object.defineProperty(holder, spellings, { value: new Map() });
  (holder as Spelled)[spellings]?.set(key, { value: Reflect.get(holder, key), text });
}

/** Such as `10.0` or `1e3`, if the number at this place was written so. */
export function spellingOf(holder: object, key: Key): string | undefined {
  const found = (holder as Spelled)[spellings]?.get(key);
  return found && Object.is(found.value, Reflect.get(holder, key)) ? found.text : undefined;
}

export function hasSpellings(holder: object): boolean {
  return spellings in holder;
}

/** `parsed` is what `JSON.parse` has made of the text, and is changed in place. */
export function withExactNumbers(parsed: unknown, text: string, exact: boolean): unknown {
  if (typeof parsed === 'number') return exactNumber(text.trim(), parsed, exact);
  if (typeof parsed !== 'object' || !(longNumber.test(text) || wholeOrExponent.test(text)))
    return parsed;
  // A reviver would take several times as long as this second pass.
  // For each open array its index; for each open object, minus the position of its current name.
  const path: number[] = [];
  let isName = false;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) {
      if (isName) path[path.length - 1] = -at;
      isName = false;
      at = endOfString(text, at);
    } else if (code === COMMA) {
      const step = path[path.length - 1] ?? 0;
      isName = step < 0;
      if (!isName) path[path.length - 1] = step + 1;
    } else if (code === OPEN_OBJECT || code === OPEN_ARRAY) {
      isName = code === OPEN_OBJECT;
      path.push(isName ? -1 : 0);
    } else if (code === CLOSE_OBJECT || code === CLOSE_ARRAY) path.pop();
    else if (code === MINUS || (code >= ZERO && code <= NINE)) {
      const start = at;
      let isPlain = true;
      for (let next = text.charCodeAt(at + 1); isInNumber(next); next = text.charCodeAt(++at + 1))
        isPlain &&= next >= ZERO && next <= NINE;
      if (!isPlain || at - start >= 15)
        repair(parsed, text, path, text.slice(start, at + 1), exact);
    }
  }
  return parsed;
}

function isInNumber(code: number): boolean {
  return code > 0x20 && code !== COMMA && code !== CLOSE_ARRAY && code !== CLOSE_OBJECT;
}

function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); ; end = text.indexOf('"', end + 1)) {
    let before = end - 1;
    while (text.charCodeAt(before) === BACKSLASH) before--;
    if ((end - before) % 2 === 1) return end;
  }
}

function repair(
  root: unknown,
  text: string,
  path: readonly number[],
  source: string,
  exact: boolean,
): void {
  const double = Number(source);
  const value = exactNumber(source, double, exact);
  const isSpelled =
    typeof value === 'number' ? Number.isInteger(value) && /[.e]/i.test(source) : /e/i.test(source);
  if (value === double && !isSpelled) return;
  let holder: object = {};
  let key: Key = 0;
  let found = root;
  for (const step of path) {
    key = step < 0 ? nameAt(text, -step) : step;
    // Of a name that is repeated, only the last value was kept.
    if (typeof found !== 'object' || found === null || !Object.hasOwn(found, key)) return;
    holder = found;
    found = Reflect.get(holder, key);
  }
  if (found !== double) return;
  if (value !== double) Reflect.set(holder, key, value);
  if (isSpelled) setSpelling(holder, key, source);
}

function nameAt(text: string, start: number): string {
  const name = text.slice(start + 1, endOfString(text, start));
  return name.includes('\\') ? JSON.parse(`"${name}"`) : name;
}

function exactNumber(source: string, double: number, exact: boolean): unknown {
  const size = Math.abs(double);
  if (source.length < 16 && size > 1e-300 && size < Infinity) return double;
  if (/^-?\d{1,1000}$/.test(source))
    return Number.isSafeInteger(double) ? double : asInt64(BigInt(source));
  if (exact && source.length >= 16) return Decimal.parse(source);
  if (String(double) === source || isPrintOf(double, source)) return double;
  if (Math.abs(Number(/e(.*)/i.exec(source)?.[1] ?? 0)) > EXPONENT_MAX)
    throw new DataError(`a number has an exponent beyond ${EXPONENT_MAX}`);
  return Decimal.parse(source);
}

/** Whether the text is what a program prints for this double, in its shortest form or with 17 digits. */
function isPrintOf(double: number, source: string): boolean {
  const digits = digitsOf(source);
  if (digits === '' || double === 0) return digits === '';
  return (
    digits.length <= DOUBLE_DIGITS &&
    (digits === digitsOf(String(double)) || digits === digitsOf(double.toPrecision(digits.length)))
  );
}

function digitsOf(number: string): string {
  const digits = number.replace(/e.*/i, '').replace('.', '');
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  return digits.slice(0, end).replace(/^-?0*/, '');
}
