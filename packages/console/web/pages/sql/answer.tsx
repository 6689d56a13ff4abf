/** The result of a statement, as a chart where it has that shape, and as a table. */
import type { Answer } from '../../../src/sql/answer.ts';
import { count } from '../../components/format.ts';
import { Code } from '../../components/layout.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { AnswerChart } from './chart.tsx';

type Row = Answer['rows'][number];

export function AnswerView({ answer, elapsedMs }: { answer: Answer; elapsedMs: number }) {
  const { command, rows, summary } = answer;
  if (command === 'EXPLAIN') return <Code text={rows.join('\n')} />;
  if (command !== 'SELECT')
    return (
      <p class={`notice ${summary?.warnings.length ? 'warning' : ''}`} role="status">
        {summary?.warnings.map((warning) => `${warning}\n`)}
        {command === 'CREATE TABLE'
          ? 'The columns are declared.'
          : 'The declaration is removed. The topic is unchanged.'}
      </p>
    );
  const columns = answer.columns.map(
    ({ name, role }, index): Column<{ cells: Row }> => [
      name,
      undefined,
      ({ cells }) =>
        cells[index] === null ? (
          <i class="muted">null</i>
        ) : (
          <span class="cell" title={cells[index]}>
            {cells[index]}
          </span>
        ),
      role === 'number' ? 'number' : 'label',
    ],
  );
  const rowCount = `${count(rows.length)} ${rows.length === 1 ? 'row' : 'rows'}`;
  const warnings = summary?.warnings ?? [
    `These are only the first ${rowCount}, and the query was stopped there. odradek sql writes a whole result to a file.`,
  ];
  return (
    <>
      {warnings.map((warning) => (
        <p class="notice warning" key={warning}>
          {warning}
        </p>
      ))}
      <p class="muted" role="status">
        {rowCount}
        {summary && ` from ${count(summary.recordCount)} records`} in{' '}
        {(elapsedMs / 1000).toFixed(2)} s
      </p>
      {summary && <AnswerChart answer={answer} />}
      <Table of="rows" rows={rows.map((cells) => ({ cells }))} columns={columns} />
    </>
  );
}
