/**
 * `IN`, `ANY` and `ALL` with a subquery. Without a match their result is null, and not false, if a comparison with
 * any row is unknown. A second test finds those rows.
 */

import { assert } from '@odradek/world/assert';
import {
  booleanType,
  call,
  column,
  constant,
  type Expression,
} from '../../views/plan/expression.ts';
import { type Join, type Relation, typesOf } from '../../views/plan/relation.ts';
import type { Builder } from './builder.ts';
import { Columns, columnsOf, orUnknown, shifted, sideOf } from './terms.ts';

/** Makes the mark join of the left rows with the subquery, for these conditions. */
type Test = (conditions: readonly Expression[]) => Relation;

const operators = ['=', '<>', '<', '<=', '>', '>='];

/** The left columns, and then the result. Conditions that are never unknown tie the subquery to its left row. */
export function withMembership(
  builder: Builder,
  conditions: readonly Expression[],
  test: Test,
): Relation {
  const matches = test(conditions);
  const count = conditions.filter(isComparison).length;
  if (count === 0) return matches;
  const doubts = test(
    conditions.map((each) => {
      if (!isComparison(each)) return each;
      const nulls = each.arguments.map((operand) => call('is null', booleanType, operand));
      // Of several columns, one that differs decides.
      return call('or', booleanType, ...nulls, ...(count > 1 ? [each] : []));
    }),
  );
  assert(doubts.op === 'join', 'a test is a join');
  const width = typesOf(matches).length - 1;
  return builder.project(withFewestRows(builder, matches, doubts), [
    ...columnsOf(matches).slice(0, width),
    orUnknown(column(width, booleanType), column(width + 1, booleanType)),
  ]);
}

function isComparison(condition: Expression): condition is Extract<Expression, { op: 'call' }> {
  return condition.op === 'call' && operators.includes(condition.name);
}

/** The same test for the rows of `left`. Of the subquery it keeps only what the conditions tell apart: often two rows. */
function withFewestRows(builder: Builder, left: Relation, test: Join): Join {
  const width = typesOf(test.left).length;
  const start = typesOf(left).length;
  const columns = new Columns([]);
  const reduced = (part: Expression): Expression => {
    if (sideOf(part, width) === 'right')
      return column(start + columns.indexOf(shifted(part, -width)), part.type);
    return part.op === 'call' ? { ...part, arguments: part.arguments.map(reduced) } : part;
  };
  const conditions = test.conditions.map(reduced);
  // A grouping without keys would have a row even if the subquery has none.
  const keys = columns.all.length > 0 ? columns.all : [constant(true, booleanType)];
  const input = builder.project(test.right, keys);
  const right: Relation = { op: 'aggregate', input, keyCount: keys.length, calls: [] };
  return { ...test, left, right, conditions };
}
