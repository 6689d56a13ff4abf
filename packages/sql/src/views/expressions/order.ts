/** DuckDB's order of values. Null is the highest, and NaN is equal to itself and above all numbers. */
import type { SqlType } from '../../model/types.ts';
import type { SortKey } from '../plan/expression.ts';
import { at } from '../plan/relation.ts';
import type { Int, Row, Value } from '../values/value.ts';
import { type Interval, lengthOfInterval } from './time/intervals.ts';

type Comparator = (a: Value, b: Value) => number;

/** Whether `===` and `<` of JavaScript give the order of two values that are not null. */
export function hasNativeOrder({ kind }: SqlType): boolean {
  return !['float', 'double', 'interval', 'list', 'map', 'struct'].includes(kind);
}

export function comparatorOf(type: SqlType): Comparator {
  const compare = presentComparatorOf(type) as Comparator;
  return (a, b) =>
    a === null || b === null ? Number(a === null) - Number(b === null) : compare(a, b);
}

export function rowComparatorOf(
  order: readonly SortKey[],
  types: readonly SqlType[],
): (a: Row, b: Row) => number {
  return order.reduceRight(
    (next: (a: Row, b: Row) => number, { index, isDescending, hasNullsFirst }) => {
      const compare = presentComparatorOf(at(types, index)) as Comparator;
      return (a, b) => {
        const first = a[index] ?? null;
        const second = b[index] ?? null;
        if (first === second) return next(a, b);
        if (first === null || second === null) return (first === null) === hasNullsFirst ? -1 : 1;
        return (isDescending ? compare(second, first) : compare(first, second)) || next(a, b);
      };
    },
    () => 0,
  );
}

function presentComparatorOf(type: SqlType): (a: never, b: never) => number {
  switch (type.kind) {
    case 'float':
    case 'double':
      return (a: number, b: number) =>
        natively(a, b) || Number(Number.isNaN(a)) - Number(Number.isNaN(b));
    case 'interval':
      return (a: Interval, b: Interval) => natively(lengthOfInterval(a), lengthOfInterval(b));
    case 'list':
      return inOrder([comparatorOf(type.items)]);
    case 'map':
      return inOrder([inOrder([type.keys, type.values].map(comparatorOf)) as Comparator]);
    case 'struct':
      return inOrder(type.fields.map((field) => comparatorOf(field.type)));
    default:
      return natively;
  }
}

function natively(a: Int, b: Int): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function inOrder(comparators: readonly Comparator[]): (a: Row, b: Row) => number {
  return (a, b) => {
    for (let index = 0; index < a.length && index < b.length; index++) {
      const order = comparators[index % comparators.length]?.(a[index] ?? null, b[index] ?? null);
      if (order) return order;
    }
    return a.length - b.length;
  };
}
