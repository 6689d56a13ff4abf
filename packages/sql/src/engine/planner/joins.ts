/** The conditions of DuckDB's joins, and the keys by which ours find matching rows. */
import { booleanType, call, type Expression, renumbered } from '../../views/plan/expression.ts';
import {
  type Inequality,
  type JoinKey,
  type Relation,
  typesOf,
  withInputs,
} from '../../views/plan/relation.ts';
import { expressionOf } from './bound-expression.ts';
import type { BoundOperator } from './bound-operator.ts';
import type { Builder } from './builder.ts';
import { refuse } from './refusal.ts';
import { Columns, type Comparison, columnsOf, comparisonOf, shifted } from './terms.ts';

const comparisons: Readonly<Record<string, string>> = {
  COMPARE_EQUAL: '=',
  COMPARE_NOTEQUAL: '<>',
  COMPARE_LESSTHAN: '<',
  COMPARE_LESSTHANOREQUALTO: '<=',
  COMPARE_GREATERTHAN: '>',
  COMPARE_GREATERTHANOREQUALTO: '>=',
  COMPARE_NOT_DISTINCT_FROM: 'is not distinct from',
  COMPARE_DISTINCT_FROM: 'is not distinct from',
};

/** Over the columns of both sides. */
export function conditionsOf(
  { condition, conditions }: BoundOperator,
  leftWidth: number,
): Expression[] {
  if (condition) return [expressionOf(condition)];
  return (conditions ?? []).map(({ left, right, comparison }) => {
    const name = comparisons[comparison];
    if (name === undefined || !right) return expressionOf(left);
    const test = call(
      name,
      booleanType,
      expressionOf(left),
      shifted(expressionOf(right), leftWidth),
    );
    return comparison === 'COMPARE_DISTINCT_FROM' ? call('not', booleanType, test) : test;
  });
}

export function asofJoin(
  builder: Builder,
  kind: string,
  [left, right]: readonly [Relation, Relation],
  conditions: readonly Expression[],
): Relation {
  if (kind !== 'inner' && kind !== 'left') refuse('a right or full ASOF JOIN');
  const sides = new Sides(builder, left, right);
  const all = conditions.map((each) => comparisonOf(each, typesOf(left).length));
  const keys = all.filter(isEquality).map((each) => sides.keyOf(each));
  const [nearest, ...others] = all.filter((each) => !isEquality(each));
  if (nearest === undefined || others.length > 0)
    refuse(
      'an ASOF JOIN with other conditions than equal keys and one inequality',
      'Move those to WHERE.',
    );
  const { matchesNull: _, ...columns } = sides.keyOf(nearest);
  const order = { ...columns, comparison: nearest.name as Inequality };
  return sides.restored({ op: 'asof', kind, ...sides.inputs(), keys, order });
}

/** Turns the equalities of all joins into keys. No condition may be added afterwards. */
export function withJoinKeys(builder: Builder, whole: Relation): Relation {
  const relation = withInputs(whole, (input) => withJoinKeys(builder, input));
  if (relation.op === 'project') return builder.project(relation.input, relation.columns);
  if (relation.op !== 'join') return relation;
  const sides = new Sides(builder, relation.left, relation.right);
  const width = typesOf(relation.left).length;
  const keys: JoinKey[] = [];
  const rest = relation.conditions.filter((condition) => {
    const comparison = comparisonOf(condition, width);
    return !(isEquality(comparison) && keys.push(sides.keyOf(comparison)));
  });
  const conditions = rest.map((each) => renumbered(each, sides.indexOf));
  return sides.restored({ ...relation, ...sides.inputs(), keys, conditions });
}

function isEquality(
  comparison: Comparison | undefined,
): comparison is Comparison & { name: '=' | 'is not distinct from' } {
  return comparison?.name === '=' || comparison?.name === 'is not distinct from';
}

/** The inputs of a join, which get a column for each key that is computed. */
class Sides {
  readonly #builder: Builder;
  readonly #left: Relation;
  readonly #right: Relation;
  readonly #leftColumns: Columns;
  readonly #rightColumns: Columns;

  constructor(builder: Builder, left: Relation, right: Relation) {
    this.#builder = builder;
    this.#left = left;
    this.#right = right;
    this.#leftColumns = new Columns(columnsOf(left));
    this.#rightColumns = new Columns(columnsOf(right));
  }

  keyOf({ name, left, right }: Comparison): JoinKey {
    return {
      left: this.#leftColumns.indexOf(left),
      right: this.#rightColumns.indexOf(right),
      matchesNull: name !== '=',
    };
  }

  inputs(): { left: Relation; right: Relation } {
    return {
      left: this.#builder.project(this.#left, this.#leftColumns.all),
      right: this.#builder.project(this.#right, this.#rightColumns.all),
    };
  }

  /** Where a column of the join is now. */
  readonly indexOf = (index: number): number => {
    const width = typesOf(this.#left).length;
    return index < width ? index : index - width + this.#leftColumns.all.length;
  };

  /** Without the added columns. */
  restored(join: Extract<Relation, { op: 'join' | 'asof' }>): Relation {
    const types = typesOf({ ...join, left: this.#left, right: this.#right });
    return this.#builder.pick(join, [...types.keys()].map(this.indexOf));
  }
}
