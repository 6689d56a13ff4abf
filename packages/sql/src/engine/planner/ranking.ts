/** Window functions, `LIMIT` and `DISTINCT`. */
import {
  booleanType,
  call,
  column,
  constant,
  type Expression,
} from '../../views/plan/expression.ts';
import { at, type Rank, type Relation, sessionFields, typesOf } from '../../views/plan/relation.ts';
import { sortKeysOf } from './bound-aggregate.ts';
import { type BoundExpression, expressionOf } from './bound-expression.ts';
import type { BoundLimit, BoundOperator } from './bound-operator.ts';
import type { Builder } from './builder.ts';
import { withFrames } from './frames.ts';
import { refuse } from './refusal.ts';
import { Columns, columnsOf } from './terms.ts';

const rankFunctions: Readonly<Record<string, Rank['function']>> = {
  WINDOW_ROW_NUMBER: 'row_number',
  WINDOW_RANK: 'rank',
  WINDOW_RANK_DENSE: 'dense_rank',
};
const bigint = { kind: 'bigint' } as const;

/** Adds a column for each. DuckDB repeats a window that both the result and `QUALIFY` have, and its limit must reach both. */
export function withWindows(
  builder: Builder,
  input: Relation,
  windows: readonly BoundExpression[],
): Relation {
  const texts = windows.map(textOf);
  const different = [...new Set(texts)].map((text) => at(windows, texts.indexOf(text)));
  // Functions of frames that sort alike share an operator, so that they agree on the order of ties.
  // They come first, since the limit of a rank must not cut their rows.
  const sorted = different.toSorted((a, b) => Number(isOwnOperator(a)) - Number(isOwnOperator(b)));
  const groups = Map.groupBy(sorted, (window) =>
    isOwnOperator(window) ? window : textOf([window['partitions'], window['orders']]),
  );
  const all = groups.values().reduce((relation, group) => {
    const first = at(group, 0);
    return isOwnOperator(first)
      ? withWindow(builder, relation, first)
      : withFrames(builder, relation, group);
  }, input);
  const added = [...groups.values()].flat().map(textOf);
  const own = [...typesOf(input).keys()];
  return builder.pick(all, [...own, ...texts.map((text) => own.length + added.indexOf(text))]);
}

function textOf(bound: unknown): string {
  return JSON.stringify(bound, (key, value: unknown) => {
    if (key === 'alias' || key.startsWith('query_location')) return undefined;
    return typeof value === 'bigint' ? String(value) : value;
  });
}

function isOwnOperator(window: BoundExpression): boolean {
  return window.type in rankFunctions || spanOf(window) !== undefined;
}

/** The start and the end of a row's own session, for the window that `session()` has. */
function spanOf({ children = [] }: BoundExpression): readonly Expression[] | undefined {
  const [span] = children.map(expressionOf);
  if (span?.op !== 'call' || span.type.kind !== 'struct') return undefined;
  return span.type.fields[0]?.name === sessionFields[0] ? span.arguments : undefined;
}

function withWindow(builder: Builder, input: Relation, window: BoundExpression): Relation {
  const columns = new Columns(columnsOf(input));
  const partition = (window['partitions'] as BoundExpression[]).map(expressionOf);
  const name = rankFunctions[window.type];
  if (name !== undefined) {
    if (sortKeysOf(window['arg_orders'], columns.indexOf).length > 0)
      refuse(`${name}() with ORDER BY as its argument`);
    return ranked(builder, input, { function: name, partition, orders: window['orders'] });
  }
  const span = spanOf(window) ?? [];
  const session = {
    partition: partition.map(columns.indexOf),
    start: columns.indexOf(at(span, 0)),
    end: columns.indexOf(at(span, 1)),
  };
  const wider = builder.project(input, columns.all);
  return withLastColumn(builder, input, { op: 'session', input: wider, ...session });
}

export function limited(builder: Builder, input: Relation, node: BoundOperator): Relation {
  const { type, orders } = at(node.children, 0);
  if (type !== 'LOGICAL_ORDER_BY')
    refuse('LIMIT without ORDER BY, or EXISTS without a condition on the outer row');
  const [count, skipped] = [countOf(node.limit_val), countOf(node.offset_val) ?? 0];
  if (count === undefined) refuse('OFFSET without LIMIT');
  const rank = column(typesOf(input).length, bigint);
  const is = (name: string, value: number) =>
    call(name, booleanType, rank, constant(value, bigint));
  const numbered = ranked(builder, input, { function: 'row_number', partition: [], orders });
  const kept = builder.filter(numbered, [
    is('<=', skipped + count),
    ...(skipped > 0 ? [is('>', skipped)] : []),
  ]);
  return builder.project(kept, columnsOf(input));
}

export function distinct(builder: Builder, input: Relation, node: BoundOperator): Relation {
  const targets = (node.distinct_targets ?? []).map(expressionOf);
  const keyCount = typesOf(input).length;
  const named = new Set(targets.flatMap((each) => (each.op === 'column' ? each.index : [])));
  if (named.size === keyCount) return { op: 'aggregate', input, keyCount, calls: [] };
  if (!node.order_by)
    refuse('DISTINCT ON without ORDER BY', 'Say with ORDER BY which row of each key is meant.');
  const numbered = ranked(builder, input, {
    function: 'row_number',
    partition: targets,
    orders: node.order_by,
  });
  const isFirst = call('<=', booleanType, column(keyCount, bigint), constant(1, bigint));
  return builder.project(builder.filter(numbered, [isFirst]), columnsOf(input));
}

interface Ranking {
  readonly function: Rank['function'];
  readonly partition: readonly Expression[];
  readonly orders: unknown;
}

/** A condition on the added column gives it its limit. */
function ranked(builder: Builder, input: Relation, ranking: Ranking): Relation {
  const columns = new Columns(columnsOf(input));
  const partition = ranking.partition.map(columns.indexOf);
  const order = sortKeysOf(ranking.orders, columns.indexOf);
  return withLastColumn(builder, input, {
    op: 'rank',
    input: builder.project(input, columns.all),
    function: ranking.function,
    partition,
    order,
    limit: Infinity,
    isNumbered: true,
  });
}

function withLastColumn(builder: Builder, input: Relation, wider: Relation): Relation {
  return builder.pick(wider, [...typesOf(input).keys(), typesOf(wider).length - 1]);
}

function countOf(limit: BoundLimit | undefined): number | undefined {
  if (limit === undefined || limit.type === 'UNSET') return undefined;
  if (limit.type !== 'CONSTANT_VALUE') refuse('a LIMIT or OFFSET that is not a number of rows');
  return Number(limit.constant_integer);
}
