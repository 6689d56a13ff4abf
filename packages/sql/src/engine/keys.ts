/** Reads from DuckDB's optimized plan which keys of a view a query can depend on. DuckDB still checks every row. */
import * as z from 'zod/mini';
import { LOOK_UP_KEYS_MAX as KEYS_MAX } from '../model/limits.ts';
import type { Column } from '../model/types.ts';
import type { PlannedRead } from '../scan/bounds.ts';
import { type Row, type Value } from '../views/values/value.ts';
import { type BoundExpression, expressionOf } from './planner/bound-expression.ts';

/** Equal values of these have several forms, or parts that have. */
const inexactKinds = ['float', 'double', 'interval', 'list', 'map', 'struct'];
const integerKinds = ['tinyint', 'smallint', 'integer', 'bigint', 'ubigint', 'hugeint', 'date'];

const constant = z.looseObject({ type: z.unknown() });
const filterShape = z.object({
  filter_type: z.string(),
  comparison_type: z.optional(z.string()),
  constant: z.optional(constant),
  values: z.optional(z.array(constant)),
  child_filter: z.optional(z.unknown()),
  child_filters: z._default(z.array(z.unknown()), []),
});

/** Each key once. `undefined` if a read may need more than a few. The plan must have exact integers. */
export function keysOf(reads: readonly PlannedRead[], key: readonly Column[]): Row[] | undefined {
  if (reads.length === 0 || key.some(({ type }) => inexactKinds.includes(type.kind)))
    return undefined;
  const keys = new Map<string, Row>();
  for (const { filters } of reads) {
    let rows: Row[] = [[]];
    for (const column of key) {
      const values = valuesOf(filters.get(column.name), column);
      if (values === undefined || rows.length * values.length > KEYS_MAX) return undefined;
      rows = rows.flatMap((row) => values.map((value) => [...row, value]));
    }
    for (const row of rows) keys.set(JSON.stringify(row.map(String)), row);
  }
  return keys.size > KEYS_MAX ? undefined : [...keys.values()];
}

/** At least the values that can pass a filter. */
function valuesOf(json: unknown, column: Column): Value[] | undefined {
  const filter = filterShape.safeParse(json).data;
  const children = filter?.child_filters.map((child) => valuesOf(child, column)) ?? [];
  switch (filter?.filter_type) {
    case 'LEGACY_CONSTANT_COMPARISON':
      return allKnown([comparedWith(filter, 'COMPARE_EQUAL')]);
    case 'LEGACY_IN_FILTER':
      return filter.values && allKnown(filter.values.map(valueOf));
    case 'LEGACY_OPTIONAL_FILTER':
      return valuesOf(filter.child_filter, column);
    case 'LEGACY_CONJUNCTION_OR':
      return allKnown(children)?.flat(1);
    case 'LEGACY_CONJUNCTION_AND':
      return (
        children.find((values) => values !== undefined) ??
        (integerKinds.includes(column.type.kind) ? rangeOf(filter.child_filters) : undefined)
      );
    default:
      return undefined;
  }
}

/** DuckDB turns `IN (1, 2, 3)` into two bounds. */
function rangeOf(filters: readonly unknown[]): Value[] | undefined {
  const bound = (comparison: string) =>
    filters
      .map((filter) => comparedWith(filterShape.safeParse(filter).data, comparison))
      .find((value) => typeof value === 'number');
  const [min, max] = [bound('COMPARE_GREATERTHANOREQUALTO'), bound('COMPARE_LESSTHANOREQUALTO')];
  if (min === undefined || max === undefined || max - min >= KEYS_MAX) return undefined;
  return Array.from({ length: max - min + 1 }, (_, index) => min + index);
}

function comparedWith(
  filter: z.infer<typeof filterShape> | undefined,
  comparison: string,
): Value | undefined {
  return filter?.comparison_type === comparison && filter.constant !== undefined
    ? valueOf(filter.constant)
    : undefined;
}

function valueOf(value: z.infer<typeof constant>): Value | undefined {
  const bound = { expression_class: 'BOUND_CONSTANT', type: 'VALUE_CONSTANT', value };
  const expression = expressionOf(bound as BoundExpression);
  return expression.op === 'constant' ? expression.value : undefined;
}

function allKnown<Item>(items: readonly (Item | undefined)[]): Item[] | undefined {
  return items.every((item) => item !== undefined) ? [...items] : undefined;
}
