/** A rule gives one kind of node of a syntax tree the meaning that it has in PostgreSQL. */
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import type { SqlType } from '../../model/types.ts';
import { DUCKDB_ADVICE } from '../../postgres/functions/text.ts';
import { type Node, operandsOf } from './tree.ts';

/** The rules have been applied to the nodes within `node`. `undefined` leaves it as it is. */
export type Rule = (node: Node, context: Context) => Node | undefined;

/** By the name of a function or an operator, and otherwise by the class or the type of the node. */
export type Rules = Readonly<Record<string, Rule>>;

/** `untyped` is a constant text or null, which gets its type from its place. */
export type OperandType = SqlType | { readonly kind: 'untyped' };

export interface Context {
  /** `undefined` until DuckDB has told it. The rule is then applied again. */
  typeOf(this: void, operand: Node): OperandType | undefined;
  /** The user's words for a node, in lower case. The parser makes the same node of some different ones. */
  wordsOf(this: void, node: Node): string;
  /** An expression in DuckDB's dialect, in which the operands are `a1`, `a2` and so on. */
  sql(this: void, template: string, ...operands: readonly Node[]): Node;
  /** The last attempt to learn types has failed, perhaps for a product with too many decimal places. */
  readonly isCautious: boolean;
}

export function forNames(names: string, rule: Rule): Rules {
  return Object.fromEntries(names.split(' ').map((name) => [name, rule]));
}

export function unary(rule: (node: Node, value: Node, context: Context) => Node | undefined): Rule {
  return (node, context) => {
    const [value, ...others] = operandsOf(node);
    return value && others.length === 0 ? rule(node, value, context) : undefined;
  };
}

export function binary(
  rule: (node: Node, a: Node, b: Node, context: Context) => Node | undefined,
): Rule {
  return (node, context) => {
    const [a, b, ...others] = operandsOf(node);
    return a && b && others.length === 0 ? rule(node, a, b, context) : undefined;
  };
}

export function refusal(message: string): SqlError {
  return new SqlError(sqlStates.notSupported, `${message} ${DUCKDB_ADVICE}`);
}
