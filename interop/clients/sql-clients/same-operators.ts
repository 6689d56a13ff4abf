/** Expressions for each operator and each cast of PostgreSQL, and seeded ones that nest them. */
import * as fc from 'fast-check';
import type { Client } from 'pg';
import { callsOf, valuesByType } from './sample-calls.ts';

const OPERATORS = `SELECT oprname AS name,
    array_remove(ARRAY[(SELECT typname::text FROM pg_type WHERE oid = oprleft),
      (SELECT typname::text FROM pg_type WHERE oid = oprright)], NULL) AS types
  FROM pg_operator ORDER BY oprname, oprleft, oprright`;

const numberTypes = ['int2', 'int4', 'int8', 'float4', 'float8', 'numeric'];
const castTargets =
  `bool, int2, int4, int8, real, float, float(10), float8, numeric, numeric(12, 2), numeric[], text,
  varchar(2), char, char(2), bytea, date, time, timestamp, timestamp(0), timestamp(1), timestamp(3), timestamptz,
  interval, interval day, json, text[]`.split(/,\s+(?!\d)/);

/** What users cast from, beside the ordinary values of each type. */
const castTexts =
  `1| 12 |1.5|1.23456|-0.000012345|1e3|t|yes|off|\\x01ff|a\\001|2026-03-01|2026-03-01 10:00:00.56|2026-03-01 10:00:00+05
  |2026-03-01T23:30:00Z|2026-03-01 10:00 America/New_York|20260301|10:00:01+02|1 day|1.5 days|1 day -2 hours|-1 month 3 days|1-2|1 2:03|P1D|90|{a,"b c",NULL}`
    .split(/\s*\n\s*\||\|/)
    .map((text) => `'${text}'`);
const castNumbers = [
  '1.1::real',
  '1234567::real',
  '2.675::float8',
  '0.1::float8 + 0.2',
  '1e-7::float8',
  '1e3',
  '1.23456',
];

/** The catalog has no rows for these. */
export const syntaxCalls = [
  ...['=', '<>', '<', '>='].flatMap((operator) =>
    ['(1, 2)', '(1, NULL)', '(0, NULL)', '(NULL, 2)', '(2, 1)'].map(
      (row) => `${row} ${operator} (1, 2)`,
    ),
  ),
  ...['(1, 2)', '(1, NULL::int)', '(NULL::int, NULL::int)'].flatMap((row) =>
    [
      'IS NULL',
      'IS NOT NULL',
      'IN ((1, 2), (3, 4))',
      'NOT IN ((1, 3))',
      'BETWEEN (1, 1) AND (1, 5)',
    ].map((test) => `${row} ${test}`),
  ),
  ...['-1', '0', '2', '1 + 1', '5', 'NULL::int', '-1:2', '2:-1', '0:1', '2:', ':2', '3:1'].map(
    (index) => `(ARRAY[1, 2, 3])[${index}]`,
  ),
  ...['a%', 'a_c', 'a.c', '(a|b)%', 'a[b_]c', '%\\_', 'ab*c?', '^abc$', 'a\\%'].flatMap((pattern) =>
    ['abc', 'a.c', 'a%', 'a_', 'a\nc'].flatMap((text) =>
      ['SIMILAR TO', 'NOT SIMILAR TO', 'LIKE', 'NOT ILIKE', '~', '!~*'].map(
        (test) => `'${text}' ${test} '${pattern}'`,
      ),
    ),
  ),
  "'a%' SIMILAR TO 'a!%' ESCAPE '!'",
  ...['NULL::int[]', 'ARRAY[]::int[]', 'ARRAY[2, NULL]', "'{1}'::int[]"].flatMap((array) =>
    ['= ANY', '<> ALL'].map((test) => `1 ${test}(${array})`),
  ),
  ...['UTC', 'UTC+2', 'CET', 'PST', 'EST', 'Asia/Kolkata'].map(
    (zone) => `TIMESTAMPTZ '2026-07-01 10:00+00' AT TIME ZONE '${zone}'`,
  ),
  ...["->'a'->>'b' = '1'", "->'a' IS NULL", "->'x' IS NULL AND true"].map(
    (rest) => `'{"a":{"b":1}}'::json${rest}`,
  ),
  '1.1::real BETWEEN 1.1 AND 1.1',
  ...['year', 'minute', 'second', 'epoch'].map(
    (unit) => `extract(${unit} FROM TIMESTAMP '2026-03-01 10:07:02.5') / 15`,
  ),
];

export async function operatorCalls(postgres: Client): Promise<string[][]> {
  const { rows } = await postgres.query<{ name: string; types: string[] }>(OPERATORS);
  // PostgreSQL casts one side of these, so its catalog does not list them.
  const mixed = ['+', '*', '/', '%', '^', '='].flatMap((name) =>
    numberTypes.flatMap((left) => numberTypes.map((right) => ({ name, types: [left, right] }))),
  );
  const signatures = new Map([...rows, ...mixed].map((each) => [JSON.stringify(each), each]));
  return [...signatures.values()].flatMap(({ name, types }) =>
    callsOf({ name, types, isVariadic: false }, ([a, b]) =>
      b === undefined ? `${name} (${a})` : `(${a}) ${name} (${b})`,
    ),
  );
}

export function castCalls(): string[][] {
  const sources = [
    ...Object.values(valuesByType),
    castTexts,
    castTexts.map((text) => `lower(${text})`),
    castNumbers,
  ];
  return castTargets.flatMap((target) =>
    sources.map((values) => values.map((value) => `(${value})::${target}`)),
  );
}

/** Arithmetic over columns, in which the type of each step decides what the next one means. */
export async function nestedCalls(seed: number, count: number): Promise<string[][]> {
  const dice = await fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 100 * count });
  const below = (end: number): number => (dice.pop() ?? 0) % end;
  const pick = (items: readonly string[]): string => items[below(items.length)] ?? '';
  const expression = (depth: number, leaves: readonly string[]): string => {
    if (depth === 0) return pick(leaves);
    const [a, b] = [expression(depth - 1, leaves), expression(below(depth), leaves)];
    const operation = `(${a} ${pick(['+', '-', '*', '/', '/'])} ${b})`;
    return pick([
      operation,
      operation,
      operation,
      `abs(${a})`,
      `coalesce(${a}, ${b})`,
      `${a}::numeric`,
      `${a}::float`,
    ]);
  };
  const from =
    '(VALUES (7, 9::int8, 2.01, 2.5::float8), (-2, 4, 0.5, 0.25), (3, 5, 10.25, 8)) t(i, b, n, d)';
  const calls = Array.from({ length: count }, () => {
    const [x, y] = [0, 1].map(() =>
      expression(below(3), ['i', 'b', 'n', 'd', '2', '100.0', '1e2']),
    );
    const leaves = ['sum(x)', 'avg(y)', 'count(*)', 'max(y)', 'sum(y)', '3'];
    return `(SELECT ${expression(2, leaves)} FROM (SELECT ${x} AS x, ${y} AS y FROM ${from}) u HAVING count(*) > 0)`;
  });
  return Array.from({ length: Math.ceil(count / 10) }, (_, index) =>
    calls.slice(10 * index, 10 * index + 10),
  );
}
