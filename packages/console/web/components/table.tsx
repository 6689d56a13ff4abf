/** Tables, and the filter and pager of long ones. */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { parameter, setParameters } from '../state/location.ts';
import { count } from './format.ts';
import { Empty } from './layout.tsx';

export type Column<Row> = readonly [
  title: string,
  cell: (row: Row) => ComponentChildren,
  style?: 'number' | 'code' | 'wide' | 'actions',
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
  readonly page?: number;
  readonly pageCount?: number;
}

export function Table<Row>({
  of,
  rows,
  columns,
  keyOf,
  hint = '',
  count: total,
  page = 0,
  pageCount = 1,
}: TableProps<Row>) {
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
              {columns.map(([title, , style]) => (
                <th scope="col" class={style}>
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, index) => (
              <tr key={keyOf?.(row) ?? index}>
                {columns.map(([, cell, style]) => (
                  <td class={style}>{cell(row)}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      {pageCount > 1 && (
        <div class="row">
          <span class="muted grow" role="status">
            {count(total)} {of}, page {page + 1} of {pageCount}
          </span>
          <button
            type="button"
            disabled={page === 0}
            onClick={() => setParameters({ page: page - 1 })}
          >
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
      )}
    </>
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
