/** Equality and divisibility as JSON Schema defines them. */
import { sortedJson } from '../../model/json-text.ts';

/** The same text for equal values, whatever the order of their keys. */
export function identityOf(value: unknown): string {
  return JSON.stringify(sortedJson(value)) ?? 'null';
}

/** In decimal arithmetic, where 19.99 is a multiple of 0.01. */
export function isMultiple(value: number, divisor: number): boolean {
  if (Number.isSafeInteger(value) && Number.isSafeInteger(divisor)) return value % divisor === 0;
  if (!Number.isFinite(value)) return false;
  const [a, b] = [decimalOf(value), decimalOf(divisor)];
  const shift = 10n ** BigInt(Math.abs(a.exponent - b.exponent));
  return (
    (a.exponent > b.exponent ? (a.digits * shift) % b.digits : a.digits % (b.digits * shift)) === 0n
  );
}

function decimalOf(value: number): { digits: bigint; exponent: number } {
  const [mantissa = '', exponent] = value.toExponential().split('e');
  const [whole, fraction = ''] = mantissa.split('.');
  return { digits: BigInt(`${whole}${fraction}`), exponent: Number(exponent) - fraction.length };
}
