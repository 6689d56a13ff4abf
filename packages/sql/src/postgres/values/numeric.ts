/** The binary format of `numeric`: digits to the base 10,000, the weight of the first, a sign and a scale. */
import { type Reader, violation, type Writer } from '../bytes.ts';

const NEGATIVE = 0x4000;
const specialValues = new Map([
  [0xc000, 'NaN'],
  [0xd000, 'Infinity'],
  [0xf000, '-Infinity'],
]);
/** Far more than a decimal has, and it keeps a few bytes from becoming a long text. */
const DIGITS_MAX = 80;

export function writeNumeric(out: Writer, text: string): void {
  const isNegative = text.startsWith('-');
  const [whole = '', fraction = ''] = text.slice(isNegative ? 1 : 0).split('.');
  const wholeCount = Math.ceil(whole.length / 4);
  const decimals =
    whole.padStart(wholeCount * 4, '0') + fraction.padEnd(Math.ceil(fraction.length / 4) * 4, '0');
  const all = (decimals.match(/.{4}/g) ?? []).map(Number);
  const first = all.findIndex((digit) => digit !== 0);
  const digits =
    first === -1 ? [] : all.slice(first, all.findLastIndex((digit) => digit !== 0) + 1);
  out.int16(digits.length).int16(first === -1 ? 0 : wholeCount - 1 - first);
  out.int16(isNegative ? NEGATIVE : 0).int16(fraction.length);
  for (const digit of digits) out.int16(digit);
}

export function readNumeric(reader: Reader): string {
  const [count, weight] = [reader.uint16(), reader.int16()];
  const [sign, scale] = [reader.uint16(), reader.uint16()];
  const digits = Array.from({ length: count }, () => reader.uint16());
  const special = specialValues.get(sign);
  if (special !== undefined) return special;
  const isValid = (sign === 0 || sign === NEGATIVE) && digits.every((digit) => digit < 10_000);
  if (!isValid || weight * 4 > DIGITS_MAX || scale > DIGITS_MAX) {
    throw violation('A numeric parameter is invalid, or has too many digits.');
  }
  const decimals = (start: number, length: number): string =>
    Array.from({ length }, (_, index) => String(digits[start + index] ?? 0).padStart(4, '0')).join(
      '',
    );
  const whole = BigInt(decimals(0, Math.max(0, weight + 1)));
  const fraction = decimals(weight + 1, Math.ceil(scale / 4)).slice(0, scale);
  return `${sign === NEGATIVE ? '-' : ''}${whole}${scale > 0 ? '.' : ''}${fraction}`;
}
