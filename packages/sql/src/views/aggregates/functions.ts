/** All aggregate functions, by name. */
import { type SqlType, typeText } from '../../model/types.ts';
import { isOf } from '../expressions/definition.ts';
import { refusal } from '../expressions/errors.ts';
import type { SortKey } from '../plan/expression.ts';
import { type AggregateCall, at } from '../plan/relation.ts';
import type { Row, Value } from '../values/value.ts';
import type { AggregateFunction, Collecting, Extreme } from './aggregate-function.ts';
import { distinctSketch } from './distinct-sketch.ts';
import { quantile } from './quantiles.ts';
import {
  averageOfDoubles,
  averageOfIntegers,
  countOfRows,
  countOfValues,
  ofBooleans,
  sumOfDoubles,
  sumOfIntegers,
  variance,
} from './running.ts';
import { histogram, quantileSketch } from './value-counts.ts';

/** A call, with the column and the type of its first argument. */
interface Use extends AggregateCall {
  readonly column: number;
  readonly input: SqlType;
}

type Definition = (use: Use) => AggregateFunction | undefined;

/** A change reads the whole list. */
const COUNT_MAX = 10_000;

/** By the number of arguments, and then by names that mean the same. */
const definitions: readonly Readonly<Record<string, Definition>>[] = [
  { 'count_star count': countOfRows },
  {
    count: ({ column }) => countOfValues(column),
    'count_if countif': ({ column }) => ofBooleans(column, (trueCount) => trueCount),
    bool_and: ({ column }) => ofBooleans(column, (trueCount, count) => trueCount === count),
    bool_or: ({ column }) => ofBooleans(column, (trueCount) => trueCount > 0),
    'sum fsum kahan_sum sumkahan': ({ column, input, type }) => {
      if (input.kind === 'boolean') return ofBooleans(column, (trueCount) => trueCount);
      if (input.kind === 'double') return sumOfDoubles(column);
      return isOf(input, 'int|decimal') ? sumOfIntegers(column, type) : undefined;
    },
    'avg mean favg': ({ column, input }) => {
      if (input.kind === 'double') return averageOfDoubles(column);
      return isOf(input, 'int|decimal') ? averageOfIntegers(column, input) : undefined;
    },
    'var_samp variance': ({ column }) => variance(column, 'sample', Number),
    var_pop: ({ column }) => variance(column, 'population', Number),
    'stddev_samp stddev': ({ column }) => variance(column, 'sample', Math.sqrt),
    stddev_pop: ({ column }) => variance(column, 'population', Math.sqrt),
    min: (use) => counted(use, extreme(use.column, [ascending(use.column)], [use.column])),
    max: (use) => counted(use, extreme(use.column, [descending(use.column)], [use.column])),
    'first arbitrary': (use) => extreme(use.column, orderOf(use), []),
    last: (use) => extreme(use.column, orderOf(use).map(reversed), []),
    any_value: (use) => extreme(use.column, orderOf(use), [use.column]),
    'list array_agg': (use) =>
      collecting(use, (values) => (values.length > 0 ? [...values] : null)),
    'string_agg group_concat listagg': (use) =>
      collecting(use, (values) => {
        const texts = values.filter((value) => value !== null);
        return texts.length > 0 ? texts.join(String(use.parameters[0] ?? ',')) : null;
      }),
    median: (use) =>
      quantile(
        use,
        use.input,
        isOf(use.input, 'text|boolean|uuid|blob') ? 'discrete' : 'continuous',
      ),
    quantile_cont: (use) => quantile(use, use.input, 'continuous'),
    quantile_disc: (use) => quantile(use, use.input, 'discrete'),
    histogram: ({ column, input }) => histogram(column, input),
    approx_count_distinct: ({ column, input }) => distinctSketch(column, input),
    // An error that is a share of the value would mean months for a time.
    approx_quantile: (use) =>
      isOf(use.input, 'int|decimal|real')
        ? quantileSketch(use)
        : quantile(use, use.input, 'discrete'),
  },
  {
    'arg_min argmin min_by': (use) => extremeBy(use, ascending, use.arguments),
    'arg_max argmax max_by': (use) => extremeBy(use, descending, use.arguments),
    arg_min_null: (use) => extremeBy(use, ascending, use.arguments.slice(1)),
    arg_max_null: (use) => extremeBy(use, descending, use.arguments.slice(1)),
  },
];

/** `inputTypes` has the types of all columns of the input. Throws a `SqlError` for what is not supported. */
export function aggregateFunctionOf(
  call: AggregateCall,
  inputTypes: readonly SqlType[],
): AggregateFunction {
  const types = call.arguments.map((index) => at(inputTypes, index));
  const [, define] =
    Object.entries(definitions[types.length] ?? {}).find(([names]) =>
      names.split(' ').includes(call.name),
    ) ?? [];
  const found = define?.({ ...call, column: call.arguments[0] ?? 0, input: types[0] ?? call.type });
  if (found !== undefined) return found;
  const advice = call.name === 'reservoir_quantile' ? 'Use approx_quantile.' : '';
  throw refusal(`The aggregate ${call.name}(${types.map(typeText).join(', ')})`, advice);
}

/** Equal values do not change a single extreme. */
export function needsDistinct({ isDistinct }: AggregateCall, kept: AggregateFunction): boolean {
  return isDistinct && (kept.type !== 'extreme' || kept.count !== undefined);
}

/** In alphabetical order. */
export function supportedAggregates(): string[] {
  const names = definitions.flatMap(Object.keys).flatMap((each) => each.split(' '));
  return [...new Set(names)].sort();
}

function ascending(index: number): SortKey {
  return { index, isDescending: false, hasNullsFirst: false };
}

function descending(index: number): SortKey {
  return reversed(ascending(index));
}

function reversed({ index, isDescending, hasNullsFirst }: SortKey): SortKey {
  return { index, isDescending: !isDescending, hasNullsFirst: !hasNullsFirst };
}

function orderOf({ name, order }: Use): readonly SortKey[] {
  if (order.length > 0) return order;
  throw refusal(
    `${name} without ORDER BY`,
    `Its result would depend on the order in which rows arrive. Write ${name}(… ORDER BY …).`,
  );
}

function extreme(result: number, order: readonly SortKey[], required: readonly number[]): Extreme {
  return { type: 'extreme', order: withTieBreak(order, result), result, required };
}

function extremeBy(use: Use, keyOf: (index: number) => SortKey, required: readonly number[]) {
  return counted(use, extreme(use.column, [keyOf(at(use.arguments, 1)), ...use.order], required));
}

function counted({ name, parameters: [count] }: Use, one: Extreme): Extreme {
  if (typeof count !== 'number') return one;
  if (count > COUNT_MAX) throw refusal(`${name} with a count of more than ${COUNT_MAX}`);
  return { ...one, count };
}

function collecting(use: Use, result: (values: Row) => Value): Collecting {
  const order = withTieBreak(orderOf(use), use.column);
  return { type: 'collecting', order, argument: use.column, result };
}

/** DuckDB leaves the order of ties open, but a view must not depend on the order of arrival. */
function withTieBreak(order: readonly SortKey[], column: number): readonly SortKey[] {
  return order.some(({ index }) => index === column) ? order : [...order, ascending(column)];
}
