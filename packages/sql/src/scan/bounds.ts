/**
 * Reads from DuckDB's optimized plan which records a query can depend on. DuckDB has already moved
 * each condition as far down as is correct, and computed its constants. It still checks every row,
 * so a bound may be too wide, and a condition that is not understood here is left out.
 */
import * as z from 'zod/mini';

export interface Bounds {
  partitions(this: void, partition: number): boolean;
  readonly offsets: Interval;
  /** In milliseconds. */
  readonly times: Interval;
}

/** Inclusive, and infinite where there is no bound. */
export interface Interval {
  readonly min: number;
  readonly max: number;
}

/** One place in the plan at which a table is read. */
export interface PlannedRead {
  readonly table: string;
  readonly columns: readonly string[];
  readonly bounds: Bounds;
  /** DuckDB's filters, by column. */
  readonly filters: ReadonlyMap<string, unknown>;
}

const all: Interval = { min: -Infinity, max: Infinity };
const unbounded: Bounds = { partitions: () => true, offsets: all, times: all };

const constant = z.object({ value: z.number() });
const filterShape = z.object({
  filter_type: z.string(),
  comparison_type: z.optional(z.string()),
  constant: z.optional(constant),
  values: z.optional(z.array(constant)),
  child_filter: z.optional(z.unknown()),
  child_filters: z.optional(z.array(z.unknown())),
});
const readShape = z.object({
  type: z.literal('LOGICAL_GET'),
  function_data: z.object({ table: z.string() }),
  names: z.array(z.string()),
  column_indexes: z.array(z.object({ index: z._default(z.number(), 0) })),
  table_filters: z.object({
    filters: z._default(z.array(z.object({ key: z.number(), value: z.unknown() })), []),
  }),
});

/** `undefined` if the plan has a read that is not understood, which might be of any table. */
export function plannedReads(plan: unknown): PlannedRead[] | undefined {
  const reads = Array.from(tableScans(plan), (node) => readShape.safeParse(node).data);
  return reads.every((read) => read !== undefined) ? reads.map(plannedRead) : undefined;
}

/** Bounds that hold for all reads of one table. */
export function widest(bounds: readonly Bounds[]): Bounds {
  if (bounds.length === 0) return unbounded;
  return {
    partitions: (partition) => bounds.some((each) => each.partitions(partition)),
    offsets: hull(bounds.map(({ offsets }) => offsets)),
    times: hull(bounds.map(({ times }) => times)),
  };
}

function* tableScans(node: unknown): Generator<object> {
  if (typeof node !== 'object' || node === null) return;
  if ('qname' in node && JSON.stringify(node.qname).includes('"seq_scan"')) yield node;
  for (const child of Object.values(node)) yield* tableScans(child);
}

function plannedRead(read: z.infer<typeof readShape>): PlannedRead {
  const columns = read.column_indexes.map(({ index }) => read.names[index] ?? '');
  const filters = new Map(
    read.table_filters.filters.map(({ key, value }) => [columns[key] ?? '', value]),
  );
  const allowed = (column: string): Interval[] => intervalsOf(filters.get(column));
  const partitions = allowed('_partition');
  const micros = hull(allowed('_timestamp'));
  return {
    table: read.function_data.table,
    columns,
    filters,
    bounds: {
      partitions: (partition) =>
        partitions.some(({ min, max }) => min <= partition && partition <= max),
      offsets: hull(allowed('_offset')),
      times: { min: Math.floor(micros.min / 1000), max: Math.ceil(micros.max / 1000) },
    },
  };
}

/** The integers that can pass a filter. */
function intervalsOf(json: unknown): Interval[] {
  const filter = filterShape.safeParse(json).data;
  const children = (filter?.child_filters ?? [undefined]).map((child) => () => intervalsOf(child));
  switch (filter?.filter_type) {
    case 'LEGACY_CONSTANT_COMPARISON':
      return [filter.constant ? compared(filter.comparison_type, filter.constant.value) : all];
    case 'LEGACY_IN_FILTER':
      return filter.values?.map(({ value }) => ({ min: value, max: value })) ?? [all];
    case 'LEGACY_OPTIONAL_FILTER':
      return intervalsOf(filter.child_filter);
    case 'LEGACY_CONJUNCTION_OR':
      return children.flatMap((child) => child());
    case 'LEGACY_CONJUNCTION_AND':
      return children.reduce((common, child) => intersection(common, child()), [all]);
    default:
      return [all];
  }
}

function compared(comparison: string | undefined, value: number): Interval {
  switch (comparison) {
    case 'COMPARE_EQUAL':
      return { min: value, max: value };
    case 'COMPARE_GREATERTHAN':
      return { ...all, min: value + 1 };
    case 'COMPARE_GREATERTHANOREQUALTO':
      return { ...all, min: value };
    case 'COMPARE_LESSTHAN':
      return { ...all, max: value - 1 };
    case 'COMPARE_LESSTHANOREQUALTO':
      return { ...all, max: value };
    default:
      return all;
  }
}

/** Keeps the intervals of the longer list, so that the result cannot grow with each condition. */
function intersection(a: readonly Interval[], b: readonly Interval[]): Interval[] {
  const [longer, limit] = a.length > b.length ? [a, hull(b)] : [b, hull(a)];
  return longer
    .map(({ min, max }) => ({ min: Math.max(min, limit.min), max: Math.min(max, limit.max) }))
    .filter(({ min, max }) => min <= max);
}

function hull(intervals: readonly Interval[]): Interval {
  return intervals.reduce(
    (a, b) => ({ min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) }),
    { min: Infinity, max: -Infinity },
  );
}
