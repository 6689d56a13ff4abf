/** Tables, and the filter and pager of long ones. */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { sorted } from '../../src/operations/sorting.ts';
import { parameter, setParameters } from '../state/location.ts';
import { count, duration } from './format.ts';
import { Empty } from './layout.tsx';

/** A page is refreshed at this interval anyway. */
const FRESH_ORDER_MS = 3000;

type Field<Row> = keyof Row & string;

export type Column<Row> = readonly [
  title: string,
  /** The field that a click on the title sorts by; with `-` if the largest comes first. */
  order: Field<Row> | `-${Field<Row>}` | undefined,
  cell: (row: Row) => ComponentChildren,
  style?: 'number' | 'code' | 'label' | 'wide' | 'actions',
];

interface TableProps<Row> {
  /** What the rows are, in the plural. */
  readonly of: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  /** Needed if rows have dialogs, which must stay with their row when the list changes. */
  readonly keyOf?: (row: Row) => string;
  readonly hint?: string;
  readonly count?: number;
  /** Set if the server has cut the rows into pages, and so has to sort them too. */
  readonly page?: number;
  readonly pageCount?: number;
  /** The age of the figures that decided which rows are on this page. */
  readonly orderAgeMs?: number;
}

export function Table<Row>({
  of,
  rows,
  columns,
  keyOf,
  hint = '',
  count: total,
  page,
  pageCount = 1,
  orderAgeMs = 0,
}: TableProps<Row>) {
  const [ownOrder, setOwnOrder] = useState('');
  const order = page === undefined ? ownOrder : parameter('sort');
  const sortBy =
    page === undefined ? setOwnOrder : (sort: string) => setParameters({ sort, page: '' });
  if (rows.length === 0)
    return (
      <Empty title={`No ${of}`} text={parameter('filter') ? 'Nothing matches the filter.' : hint} />
    );
  return (
    <>
      <section class="table" aria-label={of} tabIndex={0}>
        <table>
          <thead>
            <tr>
              {columns.map((column) => (
                <Title column={column} order={order} sortBy={sortBy} />
              ))}
            </tr>
          </thead>
          <tbody>
            {sorted(rows, page === undefined ? order : '').map((row, index) => (
              <tr key={keyOf?.(row) ?? index}>
                {columns.map(([, , cell, style]) => (
                  <td class={style}>{cell(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      {page !== undefined && pageCount > 1 && (
        <Pager page={page} pageCount={pageCount} total={`${count(total)} ${of}`} />
      )}
      {orderAgeMs > FRESH_ORDER_MS && (
        <p class="muted">
          The rows of this page were chosen by figures from {duration(orderAgeMs)} ago.
        </p>
      )}
    </>
  );
}

function Title<Row>({
  column: [title, first, , style],
  order,
  sortBy,
}: {
  column: Column<Row>;
  order: string;
  sortBy: (order: string) => void;
}) {
  if (first === undefined)
    return (
      <th scope="col" class={style}>
        {title}
      </th>
    );
  const second = first.startsWith('-') ? first.slice(1) : `-${first}`;
  const direction = order.startsWith('-') ? 'descending' : 'ascending';
  return (
    <th
      scope="col"
      class={style}
      aria-sort={order === first || order === second ? direction : undefined}
    >
      <button type="button" onClick={() => sortBy(order === first ? second : first)}>
        {title}
      </button>
    </th>
  );
}

function Pager({ page, pageCount, total }: { page: number; pageCount: number; total: string }) {
  return (
    <div class="row">
      <span class="muted grow" role="status">
        {total}, page {page + 1} of {pageCount}
      </span>
      <button type="button" disabled={page === 0} onClick={() => setParameters({ page: page - 1 })}>
        Previous
      </button>
      <button
        type="button"
        disabled={page + 1 >= pageCount}
        onClick={() => setParameters({ page: page + 1 })}
      >
        Next
      </button>
    </div>
  );
}

export function Filter({ label, name = 'filter' }: { label: string; name?: string }) {
  const [text, setText] = useState(parameter(name));
  useLayoutEffect(() => setText(parameter(name)), [parameter(name)]);
  const change = (value: string): void => {
    setText(value);
    setParameters({ [name]: value, page: '' });
  };
  return (
    <input
      class="filter"
      type="search"
      aria-label={label}
      placeholder={label}
      value={text}
      onInput={({ currentTarget }) => change(currentTarget.value)}
    />
  );
}
