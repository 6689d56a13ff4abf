/** `GROUPING SETS`, `ROLLUP` and `CUBE`. One grouping gets each row once for each set, with null for the keys that the set lacks. */
import {
  booleanType,
  call,
  column,
  constant,
  type Expression,
} from '../../views/plan/expression.ts';
import { type Aggregate, at, type Relation, typesOf } from '../../views/plan/relation.ts';
import type { Builder } from './builder.ts';
import { refuse } from './refusal.ts';
import { columnsOf, renumberedCall } from './terms.ts';

/** Indexes of keys. */
type Keys = readonly number[];

/** Each row is processed once for each. */
const SETS_MAX = 256;
const bigint = { kind: 'bigint' } as const;
const bigints = { kind: 'list', items: bigint } as const;

/** The columns of `whole`, which groups by all keys, and then one for each call of `grouping()`. */
export function withGroupingSets(
  builder: Builder,
  whole: Aggregate,
  sets: readonly Keys[],
  groupings: readonly Keys[],
): Relation {
  if (sets.length > SETS_MAX) refuse(`more than ${SETS_MAX} grouping sets`, 'Use fewer columns.');
  const keyed = sets.filter((set) => set.length > 0);
  const inputs = [
    ...(keyed.length > 0 ? [ofKeyedSets(builder, whole, keyed, groupings)] : []),
    // The total has a row even without input, so it is a grouping of its own.
    ...sets.filter((set) => set.length === 0).map(() => ofEmptySet(builder, whole, groupings)),
  ];
  return inputs.length === 1 ? at(inputs, 0) : { op: 'union', inputs };
}

function ofKeyedSets(
  builder: Builder,
  whole: Aggregate,
  sets: readonly Keys[],
  groupings: readonly Keys[],
): Relation {
  const { input, keyCount } = whole;
  const columns = columnsOf(input);
  const numbers = sets.map((_, index) => index + 1);
  const bySet = (number: Expression, values: readonly number[]) =>
    call('list_extract', bigint, constant(values, bigints), number);
  const number = column(columns.length, bigint);
  const keys = columns.slice(0, keyCount).map((key, index) => {
    // A window that all sets have stays as it is, so that it can close.
    if (sets.every((set) => set.includes(index))) return key;
    const bits = sets.map((set) => bitsOf([index], set));
    const isIn = call('=', booleanType, bySet(number, bits), constant(0, bigint));
    return call('case', key.type, isIn, key, constant(null, key.type));
  });
  const copies: Relation = { op: 'unnest', input, lists: [constant(numbers, bigints)] };
  const grouped = regrouped(builder, whole, copies, [...keys, number]);
  const results = columnsOf(grouped);
  return builder.project(grouped, [
    ...results.toSpliced(keyCount, 1),
    ...groupings.map((asked) =>
      bySet(
        at(results, keyCount),
        sets.map((set) => bitsOf(asked, set)),
      ),
    ),
  ]);
}

function ofEmptySet(builder: Builder, whole: Aggregate, groupings: readonly Keys[]): Relation {
  const total = regrouped(builder, whole, whole.input, []);
  return builder.project(total, [
    ...typesOf(whole)
      .slice(0, whole.keyCount)
      .map((type) => constant(null, type)),
    ...columnsOf(total),
    ...groupings.map((asked) => constant(bitsOf(asked, []), bigint)),
  ]);
}

/** `rows` begins with the columns of the grouping's input. An aggregate of a key gets its value in each set. */
function regrouped(
  builder: Builder,
  { input, calls }: Aggregate,
  rows: Relation,
  keys: readonly Expression[],
): Aggregate {
  return {
    op: 'aggregate',
    input: builder.project(rows, [...keys, ...columnsOf(input)]),
    keyCount: keys.length,
    calls: calls.map((each) => renumberedCall(each, (index) => index + keys.length)),
  };
}

/** The result of `grouping()`: a bit for each key that the set lacks. */
function bitsOf(asked: Keys, set: Keys): number {
  return asked.reduce((bits, key) => 2 * bits + Number(!set.includes(key)), 0);
}
