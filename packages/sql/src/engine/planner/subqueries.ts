/**
 * Subqueries that refer to the rows around them. DuckDB computes one for the distinct values that it refers to,
 * and joins the result. That works here too, but the usual cases need much less state as a direct join or `unnest`.
 */
import {
  booleanType,
  call,
  column,
  constant,
  type Expression,
} from '../../views/plan/expression.ts';
import { isUniqueIn } from '../../views/plan/properties.ts';
import {
  type JoinKind,
  type Relation,
  relationsIn,
  typesOf,
  type Values,
} from '../../views/plan/relation.ts';
import type { Builder } from './builder.ts';
import { readsClock } from './clocks.ts';
import { withJoinKeys } from './joins.ts';
import { refuse } from './refusal.ts';
import { columnsOf, comparisonOf, conjunctsOf, inlined, isEqual, shifted } from './terms.ts';

interface Correlated {
  readonly kind: JoinKind | 'single';
  readonly left: Relation;
  /** What the subquery refers to, over the left columns. */
  readonly references: readonly Expression[];
  /** Over the columns of both sides. */
  readonly conditions: readonly Expression[];
  /** Makes the subquery, given a relation that has those references. */
  right(referenced: Relation): Relation;
}

/** Inner joins, conditions and projections, pulled apart. */
interface Flat {
  readonly tables: readonly Relation[];
  /** Both are over the columns of all tables. */
  readonly conditions: readonly Expression[];
  readonly columns: readonly Expression[];
}

export function correlatedJoin(builder: Builder, join: Correlated): Relation {
  const { kind, left, references, conditions } = join;
  const placeholder: Values = { op: 'values', types: references.map(({ type }) => type), rows: [] };
  const trial = join.right(placeholder);
  const plain = { ...join, left: withoutNumbers(builder, left) };
  const direct = kind === 'inner' && forEachRow(builder, plain, trial, placeholder);
  if (direct) return builder.filter(direct, conditions);
  const outer = kind === 'left' && outerUnnest(builder, plain, flattened(trial), placeholder);
  if (outer) return outer;
  const tested = kind === 'mark' && directTest(builder, plain, flattened(trial), placeholder);
  if (tested) return tested;
  if (plain.left !== left)
    refuse(
      'a subquery that refers to an outer list, and groups or joins its items, or one that refers to outer rows and has a function that may raise an error',
      'Write FROM t, unnest(t.items), or a join.',
    );
  const input = builder.project(left, references);
  const right = join.right({ op: 'aggregate', input, keyCount: references.length, calls: [] });
  return kind === 'single'
    ? singleJoin(builder, left, right, conditions)
    : builder.join(kind, left, right, conditions);
}

/** One-off, it is an error if the subquery has two rows. A view must be sure that this cannot happen. */
export function singleJoin(
  builder: Builder,
  left: Relation,
  right: Relation,
  conditions: readonly Expression[],
): Relation {
  const keys = conditions.flatMap((condition) => {
    const operand = comparisonOf(condition, typesOf(left).length)?.right;
    return operand?.op === 'column' ? operand.index : [];
  });
  if (!isUniqueIn(withJoinKeys(builder, right), keys)) refuseSeveralRows();
  return builder.join('left', left, right, conditions);
}

export function refuseSeveralRows(): never {
  refuse(
    'a scalar subquery that may return several rows',
    'Use an aggregate such as max() in it, or a join.',
  );
}

/** DuckDB numbers the left rows if it cannot join them again by their values. The direct forms do not join them again. */
function withoutNumbers(builder: Builder, left: Relation): Relation {
  if (left.op !== 'rank' || left.order.length + left.partition.length > 0) return left;
  return builder.project(left.input, [...columnsOf(left.input), constant(0, { kind: 'bigint' })]);
}

/** If the subquery needs only the one row that it refers to: the left columns, and then its own. */
function forEachRow(
  builder: Builder,
  join: Correlated,
  right: Relation,
  placeholder: Values,
): Relation | undefined {
  const { left, references } = join;
  const own = columnsOf(left);
  if (right === placeholder) return builder.project(left, [...own, ...references]);
  if (right.op !== 'project' && right.op !== 'filter' && right.op !== 'unnest') return undefined;
  const input = forEachRow(builder, join, right.input, placeholder);
  if (input === undefined) return undefined;
  const moved = (all: readonly Expression[]) => all.map((each) => shifted(each, own.length));
  if (right.op === 'project') return builder.project(input, [...own, ...moved(right.columns)]);
  if (right.op === 'filter') return builder.filter(input, moved(right.conditions));
  const { lists, outerConditions } = right;
  const outer = outerConditions && { outerConditions: moved(outerConditions) };
  return { op: 'unnest', input, lists: moved(lists), ...outer };
}

/** `LEFT JOIN unnest`, which needs no state. */
function outerUnnest(
  builder: Builder,
  { left, references, conditions }: Correlated,
  flat: Flat,
  placeholder: Values,
): Relation | undefined {
  const [unnest, ...others] = flat.tables;
  if (unnest?.op !== 'unnest' || unnest.outerConditions || others.length > 0) return undefined;
  const below = flattened(unnest.input);
  if (below.tables.length > 1 || below.tables[0] !== placeholder) return undefined;
  const own = columnsOf(left);
  const passed = below.columns.map((each) => inlined(each, references));
  const items = typesOf(unnest)
    .slice(passed.length)
    .map((type, index) => column(own.length + index, type));
  const ofRight = (each: Expression) => inlined(each, [...passed, ...items]);
  const columns = flat.columns.map(ofRight);
  const all = [
    ...below.conditions.map((each) => inlined(each, references)),
    ...flat.conditions.map(ofRight),
    ...conditions.map((each) => inlined(each, [...own, ...columns])),
  ];
  const outer: Relation = {
    op: 'unnest',
    input: left,
    lists: unnest.lists.map((each) => inlined(each, passed)),
    outerConditions: all.flatMap(conjunctsOf),
  };
  const isMatched = column(own.length + items.length, booleanType);
  const orNull = (each: Expression) =>
    items.some((item) => isEqual(item, each))
      ? each
      : call('case', each.type, isMatched, each, constant(null, each.type));
  return builder.project(outer, [...own, ...columns.map(orNull)]);
}

/** `EXISTS` and `IN`, if only their conditions refer to the left row. */
function directTest(
  builder: Builder,
  { left, references, conditions }: Correlated,
  flat: Flat,
  placeholder: Values,
): Relation | undefined {
  const [first, ...others] = flat.tables.filter((table) => table !== placeholder);
  if (first === undefined || others.length + 2 !== flat.tables.length) return undefined;
  if ([first, ...others].some((table) => relationsIn(table).includes(placeholder)))
    return undefined;
  const right = others.reduce((all, table) => builder.join('inner', all, table, []), first);
  const ofRight = columnsOf(right).map((each) => shifted(each, typesOf(left).length));
  const sources = flat.tables.flatMap((table) =>
    table === placeholder ? references : ofRight.splice(0, typesOf(table).length),
  );
  const joined = [...columnsOf(left), ...flat.columns.map((each) => inlined(each, sources))];
  const test = builder.join('mark', left, right, [
    ...flat.conditions.map((each) => inlined(each, sources)),
    ...conditions.map((each) => inlined(each, joined)),
  ]);
  // Only an inner join can keep a condition with `now()` current, and the general form has one.
  return test.conditions.some(readsClock) ? undefined : test;
}

function flattened(relation: Relation): Flat {
  if (relation.op === 'project' || relation.op === 'filter') {
    const inner = flattened(relation.input);
    const over = (all: readonly Expression[]) => all.map((each) => inlined(each, inner.columns));
    return relation.op === 'project'
      ? { ...inner, columns: over(relation.columns) }
      : { ...inner, conditions: [...inner.conditions, ...over(relation.conditions)] };
  }
  if (relation.op !== 'join' || relation.kind !== 'inner')
    return { tables: [relation], conditions: [], columns: columnsOf(relation) };
  const [left, right] = [flattened(relation.left), flattened(relation.right)];
  const width = left.tables.flatMap(typesOf).length;
  const columns = [...left.columns, ...right.columns.map((each) => shifted(each, width))];
  return {
    tables: [...left.tables, ...right.tables],
    conditions: [
      ...left.conditions,
      ...right.conditions.map((each) => shifted(each, width)),
      ...relation.conditions.map((each) => inlined(each, columns)),
    ],
    columns,
  };
}
