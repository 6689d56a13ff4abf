/** Evaluates an expression over edge values, here and in DuckDB. */
import { inspect, isDeepStrictEqual } from 'node:util';
import type { DuckDBStructValue, DuckDBValue } from '@duckdb/node-api';
import { expressionOf } from '../../../engine/planner/bound-expression.ts';
import { type Expression, renumbered } from '../../plan/expression.ts';
import { at } from '../../plan/relation.ts';
import { EvaluationError, type Value } from '../../values/value.ts';
import { compileExpression } from '../compile.ts';
import { UnsupportedValue } from '../errors.ts';
import { edgeValues, type Sort } from './edge-values.ts';
import { isClose, planOf, rowsOf, seed, valueOf } from './oracle.ts';

interface Options {
  readonly timeZone: string;
  readonly rowCount: number;
  readonly tolerance?: number;
  /** DuckDB may evaluate, or leave out, a part that does not decide the result. */
  readonly errors?: 'same' | 'ignored';
}

interface Outcome {
  readonly expression: Expression;
  readonly differences: string[];
  /** The rows for which both have the same value, and it is not null. */
  readonly agreementCount: number;
}

export const FAILS = Symbol('fails');
const UNSUPPORTED = Symbol('unsupported');

/** In `template`, each `#sort` stands for a column of its own. The session must have the time zone. */
export async function compared(template: string, options: Options): Promise<Outcome> {
  const { text, names, source } = queryOf(template, options.rowCount);
  const plan = await planOf(`SELECT ${text}, ${names} FROM ${source}`);
  const [bound, ...columns] = plan.expressions.map(expressionOf) as [Expression, ...Expression[]];
  const indexes = columns.map((each) => (each.op === 'column' ? each.index : -1));
  const expression = renumbered(bound, (i) => indexes.indexOf(i));
  const evaluate = compileExpression(expression, options.timeZone);
  const differences: string[] = [];
  let agreementCount = 0;
  for (const [result = null, ...inputs] of await resultsOf(text, names, source)) {
    const row = inputs.map((input, index) => valueOf(input, at(columns, index).type));
    const wrapped = result as DuckDBStructValue | null;
    const expected = wrapped ? valueOf(wrapped.entries['v'] ?? null, expression.type) : FAILS;
    const actual = attempt(() => evaluate(row));
    if (actual === UNSUPPORTED) continue;
    if (isDeepStrictEqual(actual, expected) || isClose(actual, expected, options.tolerance ?? 0))
      agreementCount += Number(actual !== null && actual !== FAILS);
    else if (options.errors !== 'ignored' || (actual !== FAILS && expected !== FAILS))
      differences.push(
        `${template} in ${options.timeZone} of ${inputs
          .slice(1)
          .map((each) => `<${each}>`)
          .join(' ')}: ${shown(actual)}, not ${shown(expected)}`,
      );
  }
  return { expression, differences, agreementCount };
}

function shown(value: unknown): string {
  return inspect(value, { breakLength: Infinity, depth: 5 });
}

export function queryOf(template: string, rowCount: number) {
  const sorts: Sort[] = [];
  const text = template.replaceAll(/#([a-z]+)/g, (_, sort: Sort) => `c${sorts.push(sort) - 1}`);
  const sizes = sorts.map((sort) => edgeValues[sort][1].length + 1);
  const total = sizes.reduce((a, b) => a * b, 1);
  // All combinations, if there are few enough.
  const picks = sizes.map((size, index) => {
    const step = sizes.slice(0, index).reduce((a, b) => a * b, 1);
    const pick = total > rowCount ? `hash(n || ' ${index} ${seed}')` : `n // ${step}`;
    return `, "${sorts[index]}"[1 + (${pick} % ${size})::INTEGER] AS c${index}`;
  });
  return {
    text,
    names: ['n', ...sorts.map((_, index) => `c${index}`)].join(),
    source: `(SELECT n ${picks.join('')} FROM range(${Math.min(total, rowCount)}) AS t(n), edges)`,
  };
}

/** The result is in a struct, which is null for a failure. */
async function resultsOf(text: string, names: string, source: string): Promise<DuckDBValue[][]> {
  const select = (result: string, where = '') =>
    rowsOf(`SELECT ${result}, ${names} FROM (FROM ${source} ${where} OFFSET 0)`);
  try {
    return await select(`try({v: ${text}})`);
  } catch {
    // `TRY` does not take all functions, nor catch all errors.
    const rows = (await select('NULL')).slice(0, 30);
    const results = [];
    for (const row of rows)
      results.push(...(await select(`{v: ${text}}`, `WHERE n = ${row[1]}`).catch(() => [row])));
    return results;
  }
}

export function attempt(evaluate: () => Value) {
  try {
    return evaluate();
  } catch (error) {
    if (!(error instanceof EvaluationError)) throw error;
    return error instanceof UnsupportedValue ? UNSUPPORTED : FAILS;
  }
}
