/** Compares the values of fields and literals. */
import { Decimal } from '@odradek/connect';

type Numeric = number | bigint | Decimal;

export const orderTests: Readonly<Record<string, (order: number) => boolean>> = {
  '<': (order) => order < 0,
  '<=': (order) => order <= 0,
  '>': (order) => order > 0,
  '>=': (order) => order >= 0,
};

export function isNumeric(value: unknown): value is Numeric {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal;
}

/** Negative, zero or positive. Undefined unless both are numbers, or both are text. */
export function orderOf(a: unknown, b: unknown): number | undefined {
  if (typeof a === 'string' && typeof b === 'string') return signOf(a, b);
  if (!isNumeric(a) || !isNumeric(b)) return undefined;
  // As in Java, NaN is greater than all other numbers.
  if (Number.isNaN(a) || Number.isNaN(b)) return signOf(+Number.isNaN(a), +Number.isNaN(b));
  if (isInfinite(a) || isInfinite(b)) return signOf(isInfinite(a) ? a : 0, isInfinite(b) ? b : 0);
  const [x, y] = [decimalOf(a), decimalOf(b)];
  const scale = Math.max(x.scale, y.scale);
  return signOf(x.withScale(scale).unscaled, y.withScale(scale).unscaled);
}

function isInfinite(value: Numeric): value is number {
  return typeof value === 'number' && !Number.isFinite(value);
}

function decimalOf(value: Numeric): Decimal {
  return value instanceof Decimal ? value : Decimal.parse(String(value));
}

function signOf<Value extends string | number | bigint>(a: Value, b: Value): number {
  return a < b ? -1 : Number(a > b);
}
