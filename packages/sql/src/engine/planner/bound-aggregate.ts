/** From the aggregates in the result of DuckDB's `json_serialize_plan` to ours. */
import { folded } from '../../views/expressions/compile.ts';
import { bytesOf } from '../../views/expressions/text/utf8.ts';
import type { Expression, SortKey } from '../../views/plan/expression.ts';
import type { AggregateCall } from '../../views/plan/relation.ts';
import type { Row } from '../../views/values/value.ts';
import {
  type BoundExpression,
  type BoundValue,
  expressionOf,
  lackingTypeIn,
  typeOfBound,
  valueOfBound,
} from './bound-expression.ts';
import { refuse } from './refusal.ts';

interface BoundOrder {
  readonly type: string;
  readonly null_order: string;
  readonly expression: BoundExpression;
}

interface FunctionData {
  readonly separator?: string;
  readonly quantiles?: readonly (BoundValue | number)[];
  readonly desc?: boolean;
}

/** `columnOf` adds an expression to the input of the aggregate, and returns its index. */
export function aggregateCallOf(
  bound: BoundExpression,
  columnOf: (expression: Expression) => number,
): AggregateCall {
  const filter = bound['filter'] as BoundExpression | null | undefined;
  const name = (bound.qname?.path.at(-1) ?? bound.type).toLowerCase();
  const children = (bound.children ?? []).map(expressionOf);
  const given = parametersOf((bound['function_data'] ?? {}) as FunctionData);
  const inputs = given.length > 0 ? children.slice(0, 1) : children;
  const count = inputs.length === extremeArityOf(name) + 1 ? inputs.pop() : undefined;
  const parameters = count ? [countOf(count, `the count of ${name}`, 1)] : given;
  const lacking = lackingTypeIn(bound.return_type);
  return {
    name: lacking === undefined ? name : `${name} with a result of the type ${lacking}`,
    type: typeOfBound(bound.return_type),
    arguments: inputs.map((input) => columnOf(input)),
    parameters,
    isDistinct: bound['aggregate_type'] === 'DISTINCT',
    filter: filter ? columnOf(expressionOf(filter)) : undefined,
    order: sortKeysOf(bound['order_bys'], columnOf),
  };
}

/** For an argument that must be the same in all rows. */
export function countOf(argument: Expression, what: string, least: number): number {
  const count = folded(argument, 'UTC');
  if (count.op === 'constant' && typeof count.value === 'number' && count.value >= least)
    return count.value;
  refuse(
    `this value as ${what}`,
    `Write a constant integer${least > -Infinity ? ` of at least ${least}` : ''}.`,
  );
}

/** With one more argument, these give a list of so many values. */
function extremeArityOf(name: string): number {
  if (name === 'min' || name === 'max') return 1;
  return /^(arg_?(min|max)|(min|max)_by)$/.test(name) ? 2 : Infinity;
}

/** `orders` is a list of them, an object that has that list, or nothing. */
export function sortKeysOf(
  orders: unknown,
  columnOf: (expression: Expression) => number,
): SortKey[] {
  const list = Array.isArray(orders) ? orders : (orders as { orders?: unknown } | null)?.orders;
  return ((list ?? []) as readonly BoundOrder[]).map((order) => ({
    index: columnOf(expressionOf(order.expression)),
    isDescending: order.type.startsWith('DESC'),
    hasNullsFirst: order.null_order.endsWith('FIRST'),
  }));
}

/** A separator, or whether the order is descending and then each quantile: its value, and its scale if it is a decimal. */
function parametersOf({ separator, quantiles, desc }: FunctionData): Row {
  if (separator !== undefined) return [bytesOf(separator)];
  if (quantiles === undefined) return [];
  const fractions = quantiles.map((quantile) => {
    // An estimate has it as a float, so 0.9 comes as 0.8999999762.
    if (typeof quantile === 'number') return [Math.round(quantile * 1e7), 7];
    const type = typeOfBound(quantile.type);
    return [valueOfBound(quantile, type), type.kind === 'decimal' ? type.scale : null];
  });
  return [desc === true, ...fractions];
}
