import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { aggregateCallOf } from '../../engine/planner/bound-aggregate.ts';
import { expressionOf } from '../../engine/planner/bound-expression.ts';
import type { SqlType } from '../../model/types.ts';
import { compileExpression } from '../expressions/compile.ts';
import { comparatorOf } from '../expressions/order.ts';
import { attempt, FAILS, queryOf } from '../expressions/testing/differences.ts';
import { isClose, planOf, rowsOf, valueOf } from '../expressions/testing/oracle.ts';
import type { Expression } from '../plan/expression.ts';
import { intOf, type Row, type Value } from '../values/value.ts';
import type { AggregateFunction, Running } from './aggregate-function.ts';
import { aggregateFunctionOf, supportedAggregates } from './functions.ts';

function each(names: string, ...argumentLists: string[]): string[] {
  return names.split(' ').flatMap((name) => argumentLists.map((list) => `${name}(${list})`));
}

const cases = [
  ...each('count', '', '*', '#varchar'),
  ...each('count_if countif bool_and bool_or sum', '#boolean'),
  ...each('sum avg mean', '#tinyint', '#integer', '#bigint', '#price', '#decimal', '#measure'),
  ...each('sum avg', '#bigint::HUGEINT * 1000000007', '#price::DECIMAL(38,20)'),
  ...each('fsum kahan_sum sumkahan favg', '#measure'),
  ...each('var_samp variance var_pop stddev_samp stddev stddev_pop', '#count', '#price'),
  ...each('min max', '#bigint', '#measure', '#varchar', '#timestamptz', '#list', '#uuid'),
  ...each('first arbitrary last any_value', '#boolean ORDER BY n DESC'),
  ...each('first last list array_agg', '#count ORDER BY #boolean NULLS FIRST, n'),
  ...each('string_agg group_concat listagg', '#varchar ORDER BY n', "#varchar, 'é' ORDER BY -n"),
  'string_agg(#varchar, NULL ORDER BY n)',
  ...each('median', '#count', '#bigint', '#price', '#wide', '#measure', '#float', '#varchar'),
  ...each(
    'quantile_cont',
    '#count, 0.3',
    '#price, [0.1, 0.75]',
    '#measure, -0.25',
    '#double, 0.6',
    '#decimal, 0.9',
  ),
  ...each('quantile_disc quantile', '#count, 0.2', '#varchar, [0, 0.6, 1]', '#date, -0.4::DOUBLE'),
  ...each('min max', '#bigint, 3', '#varchar, 1'),
  ...each('arg_min max_by', '#varchar, n, 2'),
  ...each('histogram', '#varchar', '#count', '#date'),
  ...each(
    'arg_min argmin min_by arg_max argmax max_by arg_min_null arg_max_null',
    '#boolean, CASE WHEN #boolean THEN n END',
  ),
];

async function planned(query: string) {
  let operator = await planOf(query);
  while (operator.expressions[0]?.expression_class !== 'BOUND_AGGREGATE')
    operator = operator.children[0]!;
  const inputs: Expression[] = [];
  const call = aggregateCallOf(operator.expressions[0], (input) => inputs.push(input) - 1);
  const types = inputs.map(({ type }) => type);
  return { call, inputs, types, aggregate: aggregateFunctionOf(call, types), operator };
}

/** As the operator would. A running aggregate also gets each row once too often, and then loses it. */
function resultOf(aggregate: AggregateFunction, rows: Row[], types: SqlType[]): Value {
  if (aggregate.type === 'running') {
    const state = aggregate.initial();
    for (const row of rows) aggregate.add(state, row, 2);
    for (const row of rows) aggregate.add(state, row, -1);
    return aggregate.result(state);
  }
  const sorted = rows.toSorted((a, b) => {
    for (const { index, isDescending, hasNullsFirst } of aggregate.order) {
      const order = comparatorOf(types[index]!)(a[index]!, b[index]!);
      const isReversed = a[index] === null || b[index] === null ? hasNullsFirst : isDescending;
      if (order !== 0) return isReversed ? -order : order;
    }
    return 0;
  });
  if (aggregate.type === 'collecting')
    return aggregate.result(sorted.map((row) => row[aggregate.argument]!));
  const values = sorted
    .filter((row) => aggregate.required.every((index) => row[index] !== null))
    .map((row) => row[aggregate.result]!);
  return aggregate.count && values.length > 0
    ? values.slice(0, aggregate.count)
    : (values[0] ?? null);
}

test("each aggregate gives DuckDB's results", async () => {
  const problems: string[] = [];
  const names = new Set<string>();
  for (const template of cases) {
    const query = queryOf(`${template} -- #bigint #bigint\n`, 300);
    // Groups of 1 to 20 rows, and an empty one.
    const source = `(SELECT *, (sqrt(n) * 3)::INTEGER AS g FROM ${query.source})`;
    const { call, inputs, types, aggregate, operator } = await planned(
      `SELECT ${query.text} FROM ${source}`,
    );
    names.add(call.name);
    const columns = operator.children[0]!.expressions.map(expressionOf);
    const evaluators = inputs.map((input) => compileExpression(input, 'UTC'));
    const groups = Map.groupBy(await rowsOf(`FROM ${source}`), (row) => row.at(-1));
    const results = await rowsOf(`SELECT g, ${query.text} FROM ${source} GROUP BY g
      UNION ALL SELECT -1, ${query.text} FROM ${source} WHERE n < 0`);
    for (const [key, result] of results) {
      const rows = (groups.get(key) ?? []).map((cells) => {
        const row = cells.map((cell, index) => valueOf(cell, columns[index]!.type));
        return evaluators.map((evaluate) => evaluate(row));
      });
      const [actual, expected] = [resultOf(aggregate, rows, types), valueOf(result!, call.type)];
      // DuckDB rounds at each step of a sum of doubles.
      const isRounded = aggregate.type === 'running' && call.type.kind === 'double';
      const noise = types[0]?.kind === 'double' ? 1e-5 : 0;
      const isNear =
        isClose(actual, expected, 1e-14) || Math.abs(Number(actual) - Number(expected)) < noise;
      // Either of 0 and -0 may come first.
      if (
        actual !== expected &&
        !isDeepStrictEqual(actual, expected) &&
        !(isRounded && isNear && actual !== null)
      )
        problems.push(`${template} of ${rows.join(' ')}: ${actual}, not ${expected}`);
    }
  }
  assert.deepEqual(problems, []);
  assert.deepEqual(
    [...names, 'approx_count_distinct', 'approx_quantile'].sort(),
    supportedAggregates(),
  );
});

test('a sum of doubles is exact, whatever was added and taken back', async () => {
  const values = [0.1, 1e300, 5e-324, Infinity, -3.5, Number.NaN, 1.7e308, -Infinity, 1.7e308, 0.2];
  const expectations = { sum: 0.1 + 0.2, avg: (0.1 + 0.2) / 2, var_pop: 0.0025000000000000005 };
  for (const [name, expected] of Object.entries(expectations)) {
    const running = (await planned(`SELECT ${name}(1::DOUBLE)`)).aggregate as Running;
    const [state, direct] = [running.initial(), running.initial()];
    for (const value of values) running.add(state, [value], 1);
    assert.deepEqual(
      attempt(() => running.result(state)),
      name === 'var_pop' ? FAILS : Number.NaN,
    );
    for (const value of values.slice(1, -1)) running.add(state, [value], -1);
    for (const value of [0.2, 0.1]) running.add(direct, [value], 1);
    assert.deepEqual(state, direct);
    assert.equal(running.result(state), expected);
    for (const value of [0.1, 0.2]) running.add(state, [value], -1);
    assert.deepEqual(state, running.initial());
  }
});

test('a sum fails only while it is out of range', async () => {
  const running = (await planned('SELECT sum(1::HUGEINT)')).aggregate as Running;
  const state = running.initial();
  running.add(state, [2n ** 126n], 2);
  assert.throws(() => running.result(state), /out of range for HUGEINT/);
  running.add(state, [2n ** 126n], -1);
  assert.equal(running.result(state), 2n ** 126n);
});

test('approx_count_distinct is exact up to 500 values, and then has a standard error of 1.6 %', async () => {
  const running = (await planned("SELECT approx_count_distinct('a')")).aggregate as Running;
  const sketchOf = (prefix: number, start: number, end: number) => {
    const state = running.initial();
    for (let value = start; value < end; value++) running.add(state, [`${prefix}-${value}`], 1);
    return state;
  };
  assert.equal(running.result(sketchOf(0, 0, 500)), 500);
  for (const count of [501, 5000, 20_000]) {
    const errors = Array.from(
      { length: 20 },
      (_, prefix) => Number(running.result(sketchOf(prefix, 0, count))) / count - 1,
    );
    assert.ok(Math.hypot(...errors) / Math.sqrt(errors.length) < 0.021, `${count}: ${errors}`);
  }
  for (const [end, start] of [
    [300, 200],
    [100, 50],
    [900, 800],
  ] as const) {
    const state = sketchOf(0, 0, end);
    running.merge(state, sketchOf(0, start, 900));
    running.merge(state, sketchOf(0, 0, 10));
    assert.deepEqual(state, sketchOf(0, 0, 900));
  }
});

test('approx_quantile is less than 0.8 % from the exact one, also after rows were taken back', async () => {
  for (const type of ['DOUBLE', 'BIGINT']) {
    const running = (await planned(`SELECT approx_quantile(1::${type}, [0, 0.1, 0.5, 0.99, 1])`))
      .aggregate as Running;
    const values = Array.from({ length: 5000 }, (_, index) =>
      type === 'DOUBLE' ? (index - 900) ** 3 / 7 : intOf(BigInt(index - 900) ** 5n),
    );
    const state = running.initial();
    for (const value of [...values.toReversed(), 77]) running.add(state, [value], 1);
    running.add(state, [77], -1);
    const results = running.result(state) as Row;
    for (const [index, position] of [0, 499, 2499, 4949, 4999].entries())
      assert.ok(Math.abs(Number(results[index]) / Number(values[position]) - 1) < 0.008, type);
  }
});

test('what depends on the order of arrival, or is a sample, is refused', async () => {
  const refusals = {
    'first(1)': /first without ORDER BY.*Write first\(… ORDER BY …\)/,
    "string_agg('a')": /string_agg without ORDER BY/,
    'reservoir_quantile(1, 0.5)': /reservoir_quantile.*Use approx_quantile/,
    'max(1, 0)': /the count of max.*at least 1/,
    "avg(INTERVAL '1 day')": /avg\(INTERVAL\)/,
  };
  for (const [text, message] of Object.entries(refusals))
    await assert.rejects(planned(`SELECT ${text}`), { code: '0A000', message });
});
