/** Filters, sorts and pages long lists. */
import * as z from 'zod/mini';
import { index } from './operation.ts';
import { sorted } from './sorting.ts';

export const paging = {
  filter: z.optional(z.string()),
  page: z.optional(index),
  /** A field of the rows, with a leading `-` for descending. */
  sort: z.optional(z.string()),
};

type Paging = z.output<z.ZodMiniObject<typeof paging>>;

/** A list whose rows cost requests. */
interface Measurable<Row> {
  /** In the usual order. */
  readonly names: readonly string[];
  readonly nameField: keyof Row & string;
  measure(names: readonly string[]): Promise<readonly Row[]>;
  /** May answer from a cache, since it only decides which rows are on the page. */
  measureAll(field: string): Promise<readonly Partial<NoInfer<Row>>[]>;
  /** Of what `measureAll` has just given, if it has a cache. */
  ageMsOf?(field: string): number;
}

const PAGE_SIZE = 25;

export function pageOf<Row>(
  all: readonly Row[],
  { filter = '', page = 0, sort = '' }: Paging,
  textOf: (row: Row) => string,
) {
  const wanted = filter.trim().toLowerCase();
  const found =
    wanted === '' ? all : all.filter((row) => textOf(row).toLowerCase().includes(wanted));
  const pageCount = Math.max(1, Math.ceil(found.length / PAGE_SIZE));
  const shown = Math.min(page, pageCount - 1);
  return {
    rows: sorted(found, sort).slice(shown * PAGE_SIZE, (shown + 1) * PAGE_SIZE),
    count: found.length,
    page: shown,
    pageCount,
  };
}

/** Measures the rows on the page now, and the others only if the order depends on them. */
export async function measuredPageOf<Row>(list: Measurable<Row>, input: Paging) {
  const { names, nameField } = list;
  const { sort = '' } = input;
  const field = sort.replace(/^-/, '');
  const needsAll =
    field !== '' &&
    field !== nameField &&
    pageOf(names, { filter: input.filter }, String).pageCount > 1;
  const nameOf = (row: Partial<Row>): string => String(row[nameField]);
  const known = new Map(
    (needsAll ? await list.measureAll(field) : []).map((row) => [nameOf(row), row]),
  );
  const orderAgeMs = needsAll ? list.ageMsOf?.(field) : undefined;
  const all = names.map((name) => known.get(name) ?? ({ [nameField]: name } as Partial<Row>));
  const page = pageOf(all, input, nameOf);
  const measured = new Map(
    (await list.measure(page.rows.map(nameOf))).map((row) => [nameOf(row), row]),
  );
  return {
    ...page,
    ...(orderAgeMs !== undefined && { orderAgeMs }),
    rows: sorted(
      page.rows.flatMap((row) => measured.get(nameOf(row)) ?? []),
      sort,
    ),
  };
}
