/** What decides which arguments are evaluated, and what becomes of a failure. */
import { at } from '../../plan/relation.ts';
import { EvaluationError } from '../../values/value.ts';
import { castOf } from '../casts/casts.ts';
import {
  type Functions,
  inputAt,
  inputsOf,
  type Overload,
  plain,
  strict,
  typeAt,
} from '../definition.ts';
import { fail, UnsupportedValue } from '../errors.ts';
import { textOf } from '../text/utf8.ts';

export const controlFunctions: Functions = {
  and: connective({ decisive: false }),
  or: connective({ decisive: true }),
  not: plain('boolean', (value: boolean) => !value),
  'is null': (site) => {
    const input = inputAt(site, 0);
    return (row) => input(row) === null;
  },
  coalesce: (site) =>
    inputsOf(site).reduceRight((otherwise, input) => (row) => input(row) ?? otherwise(row)),
  case: (site) => {
    const inputs = inputsOf(site);
    let evaluate = at(inputs, inputs.length - 1);
    for (let index = inputs.length - 3; index >= 0; index -= 2) {
      const [condition, result, otherwise] = [at(inputs, index), at(inputs, index + 1), evaluate];
      evaluate = (row) => (condition(row) === true ? result(row) : otherwise(row));
    }
    return evaluate;
  },
  try: (site) => {
    const input = inputAt(site, 0);
    return (row) => {
      try {
        return input(row);
      } catch (error) {
        if (error instanceof EvaluationError && !(error instanceof UnsupportedValue)) return null;
        throw error;
      }
    };
  },
  error: plain('text', (message: string) => fail(textOf(message))),
  cast: cast('fail'),
  try_cast: cast('null'),
};

function connective({ decisive }: { decisive: boolean }): Overload {
  return (site) =>
    inputsOf(site).reduceRight((second, first) => (row) => {
      const a = first(row);
      if (a === decisive) return a;
      const b = second(row);
      return a === null && b !== decisive ? null : b;
    });
}

function cast(onMisfit: 'fail' | 'null'): Overload {
  return strict('any', (site) => castOf(typeAt(site, 0), site.type, { zone: site.zone, onMisfit }));
}
