/** `list_aggregate`, on which DuckDB builds `list_sum`, `array_to_string` and their like. */
import type { SqlType } from '../../../model/types.ts';
import type { Int, Row, Value } from '../../values/value.ts';
import {
  constantAt,
  type Functions,
  isOf,
  named,
  type Site,
  strict,
  typeAt,
} from '../definition.ts';
import { refusal } from '../errors.ts';
import { add, rangeCheck } from '../integers.ts';
import { comparatorOf } from '../order.ts';

type Combine = (a: never, b: never) => Value;

export const listAggregateFunctions: Functions = named(
  'list_aggregate list_aggr array_aggregate array_aggr aggregate',
  strict('list varchar varchar?', (site) => {
    const name = String(constantAt(site, 1)).toLowerCase();
    if (name === 'first') return (items: Row) => items[0] ?? null;
    if (name === 'last') return (items: Row) => items.at(-1) ?? null;
    if (name === 'count') return (items: Row) => present(items).length;
    const list = typeAt(site, 0);
    const combine = list.kind === 'list' ? combinerOf(name, list.items, site) : undefined;
    if (combine === undefined) throw refusal(`The aggregate ${name} of this list`);
    return (items: Row) => {
      const values = present(items);
      return values.length === 0 ? null : values.reduce(combine as (a: Value, b: Value) => Value);
    };
  }),
);

function present(items: Row): Row {
  return items.filter((item) => item !== null);
}

function combinerOf(name: string, items: SqlType, site: Site): Combine | undefined {
  switch (name) {
    case 'min':
    case 'max': {
      const [compare, sign] = [comparatorOf(items), name === 'max' ? 1 : -1];
      return (a: Value, b: Value) => (sign * compare(b, a) > 0 ? b : a);
    }
    case 'sum': {
      if (items.kind === 'double') return (a: number, b: number) => a + b;
      const check = rangeCheck(site.type, 'list_sum');
      const isExact = isOf(items, 'int|decimal') && isOf(site.type, 'int|decimal');
      return isExact ? (a: Int, b: Int) => check(add(a, b)) : undefined;
    }
    case 'string_agg': {
      const given = constantAt(site, 2);
      if (given === null) return undefined;
      const separator = String(given ?? ',');
      return isOf(items, 'text') ? (a: string, b: string) => a + separator + b : undefined;
    }
    default:
      return undefined;
  }
}
