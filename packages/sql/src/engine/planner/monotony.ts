/** Functions of a time that never decrease, so that a lower bound of their argument gives one of their result. */
import { call, constant, type Expression } from '../../views/plan/expression.ts';
import { at } from '../../views/plan/relation.ts';
import type { Row } from '../../views/values/value.ts';
import { isEqual, isTime } from './terms.ts';

interface Monotone {
  readonly argument: Expression;
  boundFrom(ofArgument: Expression): Expression;
  /** The other way round. Only known for the addition of an interval. */
  boundOfArgument?(ofResult: Expression): Expression;
}

export const HOUR_MICROS = 3_600_000_000;
export const DAY_MICROS = 24 * HOUR_MICROS;

export function monotoneOf(expression: Expression, timeZone: string): Monotone | undefined {
  if (expression.op !== 'call') return undefined;
  const { name, type, arguments: all } = expression;
  const [argument, ...others] = all.filter(({ op }) => op !== 'constant');
  if (argument === undefined || others.length > 0 || !isTime(argument.type)) return undefined;
  const isUtc = timeZone === 'UTC';
  if (name === '+' || (name === '-' && argument === all[0])) {
    const interval = at(all, argument === all[0] ? 1 : 0);
    if (interval.op !== 'constant' || interval.type.kind !== 'interval' || interval.value === null)
      return undefined;
    const hasFixedDays = isUtc || argument.type.kind === 'timestamp';
    return shiftOf(argument, interval.value as Row, name === '+' ? 1 : -1, hasFixedDays);
  }
  // A local time goes back when summer time ends, but a local date does not.
  const keepsOrder =
    name === 'cast'
      ? type.kind === 'date' || (isTime(type) && isUtc)
      : ['time_bucket', 'date_trunc', 'datetrunc', 'epoch', 'epoch_ms', 'epoch_us'].includes(name);
  if (!keepsOrder) return undefined;
  return {
    argument,
    boundFrom: (bound) =>
      call(name, type, ...all.map((each) => (each === argument ? bound : each))),
  };
}

export function lowerOf(
  a: Expression | undefined,
  b: Expression | undefined,
): Expression | undefined {
  if (a === undefined || b === undefined) return undefined;
  return isEqual(a, b) ? a : call('least', a.type, a, b);
}

/** Months and local days differ in length, so the bounds take the shortest or the longest. */
function shiftOf(
  argument: Expression,
  interval: Row,
  sign: number,
  hasFixedDays: boolean,
): Monotone | undefined {
  const [months = 0, days = 0, micros = 0] = interval.map((part) => sign * Number(part));
  const slack = hasFixedDays || (months === 0 && days === 0) ? 0 : 2 * HOUR_MICROS;
  const lengths = [28, 31].map((each) => (months * each + days) * DAY_MICROS + micros);
  const [least, most] = [Math.min(...lengths) - slack, Math.max(...lengths) + slack];
  if (!Number.isSafeInteger(least) || !Number.isSafeInteger(most)) return undefined;
  const plus = (bound: Expression, by: number) =>
    call('+', bound.type, bound, constant([0, 0, by + 0], { kind: 'interval' }));
  return {
    argument,
    boundFrom: (bound) => plus(bound, least),
    boundOfArgument: (bound) => plus(bound, 0 - most),
  };
}
