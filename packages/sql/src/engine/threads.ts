/** How many threads of DuckDB a query gets. With several, rows reach an operator in no fixed order. */
import { availableParallelism } from 'node:os';
import type { Limits } from '../model/limits.ts';

interface PlanNode {
  readonly type?: unknown;
  readonly qname?: { readonly path: readonly string[] };
  readonly groups?: readonly unknown[];
}

const THREADS_MAX = 8;
/** Each thread builds its own hash table before it can spill. */
const BYTES_PER_THREAD = 256 * 1024 * 1024;
/** With fewer rows, the threads would mostly wait. */
const OFFSETS_MIN = 100_000;

/** `last` and `list`, for example, get the rows of a partition in the order of their offsets. */
const ignoresOrder =
  /^(count|count_star|count_if|sum|sum_no_overflow|avg|min|max|bool_and|bool_or|stddev\w*|var\w*|covar\w*|corr|median|quantile\w*|approx_count_distinct)$/;

/** `plan` is DuckDB's optimized one. */
export function threadCountFor(
  plan: unknown,
  offsetCount: number,
  { memoryBytesMax }: Pick<Limits, 'memoryBytesMax'>,
): number {
  if (offsetCount < OFFSETS_MIN) return 1;
  const nodes = nodesIn(plan);
  const needsOrder = nodes.some(
    ({ type, qname }) =>
      type === 'LOGICAL_WINDOW' ||
      type === 'LOGICAL_DISTINCT' ||
      (type === 'BOUND_AGGREGATE' && !ignoresOrder.test(qname?.path.at(-1) ?? '')),
  );
  const hasWork = nodes.some(
    ({ type, groups = [] }) => /^LOGICAL_\w*JOIN$/.test(String(type)) || groups.length > 0,
  );
  if (needsOrder || !hasWork) return 1;
  return Math.max(
    1,
    Math.min(availableParallelism(), THREADS_MAX, Math.floor(memoryBytesMax / BYTES_PER_THREAD)),
  );
}

function nodesIn(value: unknown): PlanNode[] {
  if (typeof value !== 'object' || value === null) return [];
  return [value, ...Object.values(value).flatMap(nodesIn)];
}
