import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cell, Column } from '@odradek/sql';
import { displayWidth, excerptAt } from './display-text.ts';
import { csvPrinter, jsonPrinter, type RowPrinter } from './formats.ts';
import { TablePrinter } from './table.ts';

const columns: Column[] = [
  { name: 'name', type: { kind: 'varchar' } },
  { name: 'n', type: { kind: 'bigint' } },
  { name: 'n', type: { kind: 'blob' } },
];
const rows: Cell[][] = [
  ['東京', '9007199254740993', 'YVz/'],
  ['"a",\n\x1b', '-1', null],
  ['', null, ''],
];

function linesOf(printer: RowPrinter, all = rows): string[] {
  return (printer.add(all) + printer.end()).split('\n').slice(0, -1);
}

test('a table aligns what a terminal shows, and has no control characters', () => {
  assert.deepEqual(linesOf(new TablePrinter(columns)), [
    'name                       n  n',
    '----------  ----------------  ---------',
    '東京        9007199254740993  a\\x5c\\xff',
    '"a",\\n\\x1b                -1  NULL',
    '                        NULL  ',
  ]);
  assert.deepEqual(
    ['e\u0301', '👩‍👩‍👧', '🇨🇿', '❤️', '한', '\u200b'].map(displayWidth),
    [1, 2, 2, 2, 2, 0],
  );
});

test('rows that are wider than the terminal get a line for each value', () => {
  assert.deepEqual(linesOf(new TablePrinter(columns, 20), rows.slice(0, 1)), [
    'name  東京',
    'n     9007199254740993',
    'n     a\\x5c\\xff',
  ]);
});

test('a table holds back only its first rows', () => {
  const table = new TablePrinter(columns);
  const lineCounts = Array.from({ length: 400 }, () => table.add(rows).split('\n').length - 1);
  assert.deepEqual(new Set(lineCounts), new Set([0, 1004, 3]));
  assert.equal(table.end(), '');
});

test('CSV and JSON keep digits, nulls and columns of one name', () => {
  assert.equal(
    linesOf(csvPrinter(columns)).join('\n'),
    'name,n,n_1\n東京,9007199254740993,YVz/\n"""a"",\n\x1b",-1,\n"",,""',
  );
  assert.deepEqual(linesOf(csvPrinter(columns), []), ['name,n,n_1']);
  assert.equal(
    linesOf(jsonPrinter(columns))[0],
    '{"name":"東京","n":9007199254740993,"n_1":"YVz/"}',
  );
});

test('the caret is below the place of an error', () => {
  const script = "SELECT 1;\r\n\tSELECT '東' FORM t\r\nLIMIT 1";
  assert.equal(
    excerptAt(script, script.indexOf('FORM')),
    `line 2:  SELECT '東' FORM t\n${' '.repeat(21)}^`,
  );
  const long = excerptAt(`${'a'.repeat(999)}!${'b'.repeat(999)}`, 999).split('\n');
  assert.equal(long[0]?.indexOf('!'), long[1]?.indexOf('^'));
  assert.ok(long.every((line) => line.length < 100));
});
