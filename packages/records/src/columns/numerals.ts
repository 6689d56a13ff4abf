/** Numbers in decimal digits, and their exact way into numeric columns. */
import type { FixedBuilder } from './builder.ts';
import { outOfRange, quotation, tooPrecise } from './misfit.ts';

/** The number that was scanned last is `digits * 10 ** exponent`, if `digits` is a safe integer. */
export const numeral = { digits: 0.5, exponent: 0 };

/** The powers that a double holds exactly. */
const powers = Float64Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));

/** No column has as many digits, so that a longer number needs no arithmetic. */
const DIGITS_MAX = 40;

/** Scans a number of JSON, also with leading zeros. Returns its end, or -1 if there is none. */
export function scanNumeral(bytes: Buffer, start: number, end: number): number {
  const first = bytes[start] === 0x2d ? start + 1 : start;
  let at = first;
  let digits = 0;
  let point = -1;
  let byte = 0;
  for (; at < end; at++) {
    byte = bytes[at] ?? 0;
    if (byte >= 0x30 && byte <= 0x39) digits = digits * 10 + (byte - 0x30);
    else if (byte === 0x2e && point < 0) point = at;
    else break;
  }
  if (at === first || point === first || point === at - 1) return -1;
  numeral.digits = first === start ? digits : -digits;
  numeral.exponent = point < 0 ? 0 : point + 1 - at;
  return at < end && (byte | 0x20) === 0x65 ? scanExponent(bytes, at + 1, end) : at;
}

function scanExponent(bytes: Buffer, start: number, end: number): number {
  const first = bytes[start] === 0x2d || bytes[start] === 0x2b ? start + 1 : start;
  let at = first;
  let value = 0;
  for (; at < end; at++) {
    const digit = (bytes[at] ?? 0) - 0x30;
    if (digit < 0 || digit > 9) break;
    value = Math.min(value * 10 + digit, 1e8);
  }
  numeral.exponent += bytes[start] === 0x2d ? -value : value;
  return at === first ? -1 : at;
}

/** Appends `digits * 10 ** shift` if that is a safe integer, and says whether it was. */
export function appendShifted(target: FixedBuilder, digits: number, shift: number): boolean {
  const power = powers[Math.abs(shift)];
  if (power === undefined || Math.abs(digits) > Number.MAX_SAFE_INTEGER) return false;
  if (shift < 0 && digits % power !== 0) return false;
  const value = shift < 0 ? digits / power : digits * power;
  if (Math.abs(value) > Number.MAX_SAFE_INTEGER) return false;
  target.appendInteger(value);
  return true;
}

/** The number of a numeral times `10 ** scale`. Throws a `Misfit` unless that is an integer. */
export function scaledInteger(text: string, scale: number, { type }: FixedBuilder): bigint {
  const [mantissa = '', exponent = '0'] = text.split(/e/i);
  const [whole = '', fraction = ''] = mantissa.split('.');
  const all = `${whole}${fraction}`.replace(/^-?0*/, '');
  let size = all.length;
  while (all[size - 1] === '0') size--;
  if (size === 0) return 0n;
  const shift = Number(exponent) + scale - fraction.length + all.length - size;
  if (size + shift > DIGITS_MAX) throw outOfRange(type, text);
  if (shift < 0) throw tooPrecise(type, text);
  const magnitude = BigInt(all.slice(0, size)) * 10n ** BigInt(shift);
  return text.startsWith('-') ? -magnitude : magnitude;
}

/** The double nearest to the number that was scanned last. An integer must keep its digits. */
export function scannedDouble(
  bytes: Buffer,
  start: number,
  end: number,
  { type }: FixedBuilder,
): number {
  const { digits, exponent } = numeral;
  const power = powers[Math.abs(exponent)];
  // Both are exact, so that the one operation rounds correctly.
  if (power !== undefined && Math.abs(digits) <= Number.MAX_SAFE_INTEGER)
    return exponent < 0 ? digits / power : digits * power;
  const text = bytes.toString('latin1', start, end);
  const value = Number(text);
  if (!Number.isFinite(value) || (value === 0 && digits !== 0))
    throw outOfRange(type, quotation(bytes, start, end));
  if (exponent === 0 && /^-?\d+$/.test(text) && !isSameInteger(value, text))
    throw tooPrecise(type, text);
  return value;
}

/** Programs write a large double either with all of its digits, or with zeros after the first 17. */
function isSameInteger(value: number, text: string): boolean {
  const [mantissa = '', exponent = ''] = value.toExponential().split('e');
  const shortest = mantissa.replace('.', '').padEnd(Number(exponent) + (value < 0 ? 2 : 1), '0');
  return BigInt(text) === BigInt(value) || BigInt(text) === BigInt(shortest);
}

/** The shortest digits that give the same `float`. */
export function floatText(value: number): string {
  for (let precision = 1; precision < 9; precision++) {
    const shorter = Number(value.toPrecision(precision));
    if (Math.fround(shorter) === value) return String(shorter);
  }
  return String(Number(value.toPrecision(9)));
}

export function decimalText(unscaled: number | bigint, scale: number): string {
  if (scale <= 0 || scale > DIGITS_MAX) return `${unscaled}${scale === 0 ? '' : `e${-scale}`}`;
  const digits = String(unscaled < 0 ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0 ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}
