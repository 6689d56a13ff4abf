/** Rounding and the functions of analysis. */
import type { Int } from '../../values/value.ts';
import {
  constantAt,
  type Functions,
  named,
  type Overload,
  plain,
  strict,
  typeAt,
} from '../definition.ts';
import {
  divide,
  divideDown,
  divideRounding,
  multiply,
  negate,
  powerOfTen,
  rangeCheck,
  roundHalfAway,
  scaleOf,
} from '../integers.ts';

type Division = (value: Int, unit: Int) => Int;

/** No exact type has more digits. */
const DIGITS_MAX = 40;

export const mathFunctions: Functions = {
  ...named(
    'abs @',
    plain('real', Math.abs),
    strict('int|decimal', (site) => {
      const check = rangeCheck(site.type, 'abs');
      return (value: Int) => (value < 0 ? check(negate(value)) : value);
    }),
  ),
  sign: plain('int|real', (value: Int) => (value > 0 ? 1 : value < 0 ? -1 : 0)),
  floor: [plain('real', Math.floor), exactRounding(divideDown)],
  ...named(
    'ceil ceiling',
    plain('real', Math.ceil),
    exactRounding((value, unit) => negate(divideDown(negate(value), unit))),
  ),
  round: [realRounding(roundHalfAway), exactRounding(divideRounding)],
  trunc: [realRounding(Math.trunc), exactRounding(divide)],
  isnan: plain('real', Number.isNaN),
  isinf: plain('real', (value: number) => Math.abs(value) === Infinity),
  isfinite: plain('real', Number.isFinite),
  pi: plain('any*', () => Math.PI),
  ...named(
    'pow power ** ^',
    plain('double double', (base: number, exponent: number) =>
      base === 1 || (base === -1 && Math.abs(exponent) === Infinity) ? 1 : base ** exponent,
    ),
  ),
  sqrt: plain('double', Math.sqrt),
  cbrt: plain('double', Math.cbrt),
  exp: plain('double', Math.exp),
  ln: plain('double', Math.log),
  log2: plain('double', Math.log2),
  log10: plain('double', Math.log10),
  log: [
    plain('double', Math.log10),
    plain('double double', (base: number, value: number) => Math.log10(value) / Math.log10(base)),
  ],
  sin: plain('double', Math.sin),
  cos: plain('double', Math.cos),
  tan: plain('double', Math.tan),
  asin: plain('double', Math.asin),
  acos: plain('double', Math.acos),
  atan: plain('double', Math.atan),
  atan2: plain('double double', Math.atan2),
  sinh: plain('double', Math.sinh),
  cosh: plain('double', Math.cosh),
  tanh: plain('double', Math.tanh),
  degrees: plain('double', (radians: number) => radians * (180 / Math.PI)),
  radians: plain('double', (degrees: number) => degrees * (Math.PI / 180)),
};

function realRounding(round: (value: number) => number): Overload {
  return strict('real integer?', ({ type }) => {
    const narrow = type.kind === 'float' ? Math.fround : Number;
    return (value: number, digits = 0) => {
      const unit = Math.abs(digits) < 16 ? 10 ** Math.abs(digits) : Number(`1e${Math.abs(digits)}`);
      const rounded = digits < 0 ? round(value / unit) * unit : round(value * unit) / unit;
      if (Number.isFinite(rounded)) return narrow(rounded);
      return digits < 0 && unit === Infinity && round === roundHalfAway && Number.isFinite(value)
        ? 0
        : value;
    };
  });
}

function exactRounding(division: Division): Overload {
  return strict('int|decimal integer?', (site) => {
    const scale = scaleOf(typeAt(site, 0));
    const digits = Number(constantAt(site, 1) ?? 0);
    if (digits >= scale) return (value: Int) => value;
    const unit = powerOfTen(Math.min(scale - digits, DIGITS_MAX));
    const factor = powerOfTen(Math.min(scaleOf(site.type) - digits, DIGITS_MAX));
    const check = rangeCheck(site.type, site.name);
    return (value: Int) => check(multiply(division(value, unit), factor));
  });
}
