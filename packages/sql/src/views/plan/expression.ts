/** The expressions of a stored plan. A name or a meaning in here must never change, since running views have them. */
import type { SqlType } from '../../model/types.ts';
import type { Value } from '../values/value.ts';

export type Expression = ColumnReference | Constant | Call;

interface ColumnReference {
  readonly op: 'column';
  readonly type: SqlType;
  readonly index: number;
}

export interface Constant {
  readonly op: 'constant';
  readonly type: SqlType;
  readonly value: Value;
}

/**
 * A function has DuckDB's name. The rest is `cast`, `try_cast`, `and`, `or`, `not`, `is null`, `in`, `coalesce`,
 * `case` (pairs of a condition and a result, then the default), `=`, `<>`, `<`, `<=`, `>`, `>=` and `is not distinct from`.
 */
export interface Call {
  readonly op: 'call';
  readonly type: SqlType;
  readonly name: string;
  readonly arguments: readonly Expression[];
}

export interface SortKey {
  readonly index: number;
  readonly isDescending: boolean;
  readonly hasNullsFirst: boolean;
}

export const booleanType: SqlType = { kind: 'boolean' };

export function column(index: number, type: SqlType): ColumnReference {
  return { op: 'column', type, index };
}

export function constant(value: Value, type: SqlType): Constant {
  return { op: 'constant', type, value };
}

export function call(name: string, type: SqlType, ...args: readonly Expression[]): Call {
  return { op: 'call', type, name, arguments: args };
}

/** The indexes of the columns that it reads, with repetitions. */
export function columnsIn(expression: Expression): number[] {
  if (expression.op === 'call') return expression.arguments.flatMap(columnsIn);
  return expression.op === 'column' ? [expression.index] : [];
}

export function substituted(
  expression: Expression,
  replace: (reference: ColumnReference) => Expression,
): Expression {
  if (expression.op !== 'call')
    return expression.op === 'column' ? replace(expression) : expression;
  return {
    ...expression,
    arguments: expression.arguments.map((each) => substituted(each, replace)),
  };
}

export function renumbered(expression: Expression, indexOf: (index: number) => number): Expression {
  return substituted(expression, ({ index, type }) => column(indexOf(index), type));
}
