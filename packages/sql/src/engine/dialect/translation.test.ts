/** The values are those of PostgreSQL 15. The suite `sql-clients` compares many more with a real server. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { sqlStates } from '../../model/sql-error.ts';
import { withHint } from '../../postgres/hint.ts';
import { jsonRecords, resultOf, rowsOf, testCluster } from '../../testing/test-cluster.ts';
import { quickGroups, untilRows } from '../../testing/views.ts';

const cluster = await testCluster(quickGroups);
const session = await cluster.sessionWith();
after(() => cluster.stop());
const rows = (statement: string) => rowsOf(session, withHint(statement));

await cluster.fill('sales', jsonRecords({ cents: 7, n: 2 }, { cents: 6, n: 3 }, { n: 1 }));

test('operators and casts have the answers of PostgreSQL', async () => {
  const answers = {
    '7 / 2': '3',
    '(7 / 2) / 2.0': '1.5',
    'round(2.01 / 2, 2)': '1.01',
    'floor(0.3 / 0.1)': '3',
    '(7 / 100.0) * (2 / 100.0) * (7 / 2.0)': '0.0049',
    "extract(minute FROM TIME '10:06') / 15": '0.4',
    '1.23456::numeric': '1.23456',
    'round(2.675::float8::numeric, 2)': '2.68',
    '1::float / 3': '0.3333333333333333',
    '1.1::real = 1.1': 'false',
    "1::float8 || 'x'": '1x',
    "'abc'::varchar(2)": 'ab',
    "ARRAY['a b', NULL]": '{"a b",NULL}',
    "TIMESTAMP '2026-03-01 10:00:00+05'": '2026-03-01 10:00:00',
    "'a_' LIKE 'a\\_' AND 'abc' SIMILAR TO 'a%' AND E'a\\nc' ~ 'a.c'": 'true',
    "NULL::text[] || ARRAY['a']": '{a}',
    'ARRAY[1, NULL] @> ARRAY[NULL::int]': 'false',
    '(ARRAY[1, 2])[-1]': null,
    '(1, NULL) > (1, 2)': null,
    'corr(1, 2) OVER ()': null,
    "SELECT avg(i::interval) FROM unnest(ARRAY['13 months 47 days -33:39:53.5', '0s', '0s', '0s', '0s', '0s']) t(i)":
      '2 mons 12 days 14:23:21.083333',
    '1 <> ALL(NULL::int[])': null,
    "'{\"a\":{\"b\":1}}'::json->'a'->>'b' = '1'": 'true',
  };
  const list = Object.keys(answers).map((expression) => `(${expression})::text`);
  assert.deepEqual(await rows(`SELECT ${list.join(', ')}`), [Object.values(answers)]);
  assert.deepEqual(await rowsOf(session, 'SELECT 7 / 2'), [[3.5]]);
});

test('what has no such answer is an error, with its place', async () => {
  await assert.rejects(rows('SELECT 1.5::float8 / 0'), /Division by zero/);
  await assert.rejects(rows('SELECT 1.5 / 0'), /Division by zero/);
  await assert.rejects(rows('SELECT concat(n, ARRAY[1]) FROM sales'), {
    message: /^concat cannot write a list/,
  });
  await assert.rejects(rows('SELECT 1e18 / 0.5'), /more than 18 digits/);
  for (const [statement, word, code] of [
    ["SELECT 1, now() AT TIME ZONE 'CET'", 'now', sqlStates.notSupported],
    ['SELECT n / 2, missing / 2 FROM sales', 'missing', sqlStates.unknownColumn],
    ['SELECT n / 2 FROM sales, duckdb_settings()', 'duckdb_', sqlStates.notPermitted],
  ] as const)
    await assert.rejects(rows(statement), { code, position: withHint(statement).indexOf(word) });
});

test('types are found in groups, subqueries, windows and constants, and columns keep their names', async () => {
  const { columns, rows: found } = await resultOf(
    session,
    withHint(`WITH unused AS (SELECT n / 2 FROM sales)
      SELECT cents / 2, round(avg(n)), sum(n / 2) OVER (), (SELECT count(*) FROM generate_series(1, (10 + 2) / 2 / 3)) AS c
      FROM (SELECT cents, n, n AS m FROM sales) s GROUP BY s.cents / 2, n / 2 ORDER BY cents / 2 DESC LIMIT 4 / 2`),
  );
  assert.deepEqual(
    columns.map(({ name }) => name),
    ['(cents / 2)', 'round(avg(n))', 'sum((n / 2)) OVER ()', 'c'],
  );
  assert.deepEqual(found, [
    [null, '1', '1', '2'],
    ['3', '3', '1', '2'],
  ]);
});

test('a view keeps its dialect, whoever reads it', async () => {
  await rows('CREATE VIEW halves AS SELECT cents / 2 AS half FROM sales');
  await rows(`CREATE MATERIALIZED VIEW means AS
    SELECT round(avg(cents)) AS mean, sum(cents / 2) AS halves, max(n::float8::numeric / 4)::text AS quarter FROM sales`);
  assert.deepEqual(await rowsOf(session, 'SELECT max(half) / 2 FROM halves'), [[1.5]]);
  await untilRows(session, 'FROM means', [['7', '6', '0.75']]);
  await rows('DROP MATERIALIZED VIEW means');
});

test('a correlated subquery of a view may write its values as text', async () => {
  await rows(`CREATE MATERIALIZED VIEW labels AS
    SELECT n, (SELECT max(concat(to_json(r.n), r.cents > 6)) FROM sales r WHERE r.n > l.n) AS label FROM sales l`);
  await untilRows(session, 'SELECT label FROM labels ORDER BY n', [['3f'], ['3f'], [null]]);
  await rows('DROP MATERIALIZED VIEW labels');
});
