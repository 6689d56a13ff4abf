import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AnswerColumn } from '../../../src/sql/cells.ts';
import { chartOf, measuresOf } from './chart-data.ts';

const columnsOf = (...roles: AnswerColumn['role'][]) =>
  roles.map((role, index) => ({ name: `c${index}`, type: '', role }));

test('labels and a number are bars, unless a label repeats', () => {
  const columns = columnsOf('label', 'number', 'number');
  assert.deepEqual(measuresOf({ columns }), [1, 2]);
  const chart = chartOf(
    {
      columns,
      rows: [
        ['CZ', '1', '-2.5'],
        [null, '2', null],
      ],
    },
    2,
  );
  assert.deepEqual(chart?.type === 'bars' && chart.bars.map(({ label, value }) => [label, value]), [
    ['CZ', -2.5],
    ['null', Number.NaN],
  ]);
  assert.equal(
    chartOf(
      {
        columns,
        rows: [
          ['CZ', '1', '1'],
          ['CZ', '2', '2'],
        ],
      },
      2,
    ),
    undefined,
  );
});

test('a time gives a line for each label, in the order of instants', () => {
  const rows = [
    ['2026-10-25 02:10:00+01', 'a', '2'],
    ['2026-10-25 02:50:00+02', 'a', '1'],
    ['2026-10-25 07:00:00.5+05:30', 'b', '3'],
  ];
  const columns = columnsOf('time', 'label', 'number');
  const chart = chartOf({ columns, rows }, 2);
  assert.ok(chart?.type === 'lines');
  assert.deepEqual(
    chart.lines.map(({ label, points }) => [label, points.map(({ value }) => value)]),
    [
      ['a', [1, 2]],
      ['b', [3]],
    ],
  );
  assert.equal(chart.lines[1]?.points[0]?.atMs, Date.parse('2026-10-25T01:30:00.500Z'));
  assert.equal(chartOf({ columns, rows: [...rows, ['infinity', 'b', '1']] }, 2), undefined);
});
