/** The result of a statement, as a chart where it has that shape, and as a table. */
import type { Answer } from '../../../src/sql/answer.ts';
import { count } from '../../components/format.ts';
import { Code } from '../../components/layout.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { AnswerChart } from './chart.tsx';

type Row = Answer['rows'][number];

const outcomes: Record<Exclude<Answer['command'], 'SELECT' | 'SUBSCRIBE' | 'EXPLAIN'>, string> = {
  INSERT: 'The rows are written.',
  'CREATE TABLE': 'The columns are declared.',
  'DROP TABLE': 'The declaration is removed. The topic is unchanged.',
  'CREATE VIEW': 'The view is defined.',
  'DROP VIEW': 'The view is dropped.',
  'CREATE MATERIALIZED VIEW': 'The view is defined. SHOW VIEWS tells how far it is.',
  'CREATE STREAM': 'The stream is defined. SHOW VIEWS tells how far it is.',
  'ALTER MATERIALIZED VIEW': 'The view is changed.',
  'ALTER STREAM': 'The stream is changed.',
  'DROP MATERIALIZED VIEW': 'The view is dropped.',
  'DROP STREAM': 'The stream is dropped.',
};

export function AnswerView({ answer, elapsedMs }: { answer: Answer; elapsedMs: number }) {
  const { command, rows, summary } = answer;
  if (command === 'EXPLAIN') return <Code text={rows.join('\n')} />;
  if (command !== 'SELECT' && command !== 'SUBSCRIBE')
    return (
      <p class={`notice ${summary?.warnings.length ? 'warning' : ''}`} role="status">
        {summary?.warnings.map((warning) => `${warning}\n`)}
        {outcomes[command]}
      </p>
    );
  const rowCount = rowsText(rows.length);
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
      <AnswerTable answer={answer} />
    </>
  );
}

export function AnswerTable({ answer }: { answer: Pick<Answer, 'columns' | 'rows'> }) {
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
  return <Table of="rows" rows={answer.rows.map((cells) => ({ cells }))} columns={columns} />;
}

export function rowsText(rowCount: number): string {
  return `${count(rowCount)} ${rowCount === 1 ? 'row' : 'rows'}`;
}
