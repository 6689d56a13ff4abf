/** Questions about expressions that several steps of the planner ask. */
import type { SqlType } from '../../model/types.ts';
import {
  booleanType,
  type Call,
  call,
  column,
  columnsIn,
  constant,
  type Expression,
  renumbered,
  substituted,
} from '../../views/plan/expression.ts';
import { storedText } from '../../views/plan/plan.ts';
import { type AggregateCall, at, type Relation, typesOf } from '../../views/plan/relation.ts';

export type Side = 'left' | 'right';

/** `left name right`, where each is over the columns of its own side of a join. */
export interface Comparison {
  readonly name: string;
  readonly left: Expression;
  readonly right: Expression;
}

const mirrored: Readonly<Record<string, string>> = {
  '=': '=',
  'is not distinct from': 'is not distinct from',
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
};

export function isEqual(a: Expression, b: Expression): boolean {
  return storedText(a) === storedText(b);
}

export function asCall(expression: Expression, name: string): Call | undefined {
  return expression.op === 'call' && expression.name === name ? expression : undefined;
}

/** True if `isTrue` is, and otherwise null if `isUnknown` is true. Neither is ever null. */
export function orUnknown(isTrue: Expression, isUnknown: Expression): Expression {
  const unknown = call('and', booleanType, isUnknown, constant(null, booleanType));
  return call('or', booleanType, isTrue, unknown);
}

/** The conditions that must all hold, without those that always do. */
export function conjunctsOf(condition: Expression): Expression[] {
  const parts = asCall(condition, 'and')?.arguments ?? decisivePartsOf(condition);
  if (parts !== undefined) return parts.flatMap(conjunctsOf);
  const [first, second] = asCall(condition, 'is not distinct from')?.arguments ?? [];
  if (first !== undefined && second !== undefined && isEqual(first, second)) return [];
  return condition.op === 'constant' && condition.value === true ? [] : [condition];
}

/** Of `orUnknown` or its negation, where null is as good as false. */
function decisivePartsOf(condition: Expression): Expression[] | undefined {
  const negated = asCall(condition, 'not')?.arguments[0];
  const whole = negated ?? condition;
  const [isTrue, rest] = asCall(whole, 'or')?.arguments ?? [];
  const isUnknown = rest && asCall(rest, 'and')?.arguments[0];
  if (!isTrue || !isUnknown || !isEqual(whole, orUnknown(isTrue, isUnknown))) return undefined;
  return negated ? [isTrue, isUnknown].map((each) => call('not', booleanType, each)) : [isTrue];
}

export function columnsOf(relation: Relation): Expression[] {
  return typesOf(relation).map((type, index) => column(index, type));
}

/** `expression` is over the results of `columns`. */
export function inlined(expression: Expression, columns: readonly Expression[]): Expression {
  return substituted(expression, ({ index }) => at(columns, index));
}

export function shifted(expression: Expression, by: number): Expression {
  return renumbered(expression, (index) => index + by);
}

export function renumberedCall(
  aggregate: AggregateCall,
  placeOf: (index: number) => number,
): AggregateCall {
  return {
    ...aggregate,
    arguments: aggregate.arguments.map(placeOf),
    filter: aggregate.filter === undefined ? undefined : placeOf(aggregate.filter),
    order: aggregate.order.map((key) => ({ ...key, index: placeOf(key.index) })),
  };
}

export function sizeOf(expression: Expression): number {
  if (expression.op !== 'call') return 1;
  return expression.arguments.reduce((sum, each) => sum + sizeOf(each), 1);
}

export function isTime({ kind }: SqlType): boolean {
  return kind === 'timestamp' || kind === 'timestamptz';
}

/** `undefined` if it reads both sides, or neither. */
export function sideOf(expression: Expression, leftWidth: number): Side | undefined {
  const indexes = columnsIn(expression);
  if (indexes.length === 0) return undefined;
  if (indexes.every((index) => index < leftWidth)) return 'left';
  return indexes.every((index) => index >= leftWidth) ? 'right' : undefined;
}

/** A comparison as it is written, and with its operands exchanged. */
export function readingsOf(condition: Expression): Comparison[] {
  if (condition.op !== 'call') return [];
  const { name, arguments: operands } = condition;
  const other = mirrored[name];
  if (other === undefined) return [];
  const [first, second] = [at(operands, 0), at(operands, 1)];
  return [
    { name, left: first, right: second },
    { name: other, left: second, right: first },
  ];
}

export function comparisonOf(condition: Expression, leftWidth: number): Comparison | undefined {
  const found = readingsOf(condition).find(
    ({ left, right }) => sideOf(left, leftWidth) === 'left' && sideOf(right, leftWidth) === 'right',
  );
  return found && { ...found, right: shifted(found.right, -leftWidth) };
}

/** Collects the expressions that an operator wants as columns of its input. */
export class Columns {
  readonly all: Expression[];

  constructor(first: readonly Expression[]) {
    this.all = [...first];
  }

  readonly indexOf = (expression: Expression): number => {
    const known = this.all.findIndex((each) => isEqual(each, expression));
    return known >= 0 ? known : this.all.push(expression) - 1;
  };
}
