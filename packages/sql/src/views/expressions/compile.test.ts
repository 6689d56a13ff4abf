import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { masked, maskedHeaders } from '../../catalog/masks.ts';
import { expressionOf } from '../../engine/planner/bound-expression.ts';
import { cellOf, readableType } from '../../engine/result-types.ts';
import { SqlError } from '../../model/sql-error.ts';
import { quotedText, type SqlType, typeText } from '../../model/types.ts';
import { call, column, constant, type Expression } from '../plan/expression.ts';
import { cellWriter } from './cells.ts';
import { compileExpression, folded } from './compile.ts';
import { supportedFunctions } from './functions.ts';
import { exactCases, transcendentalCases, zonedCases } from './testing/cases.ts';
import { compared } from './testing/differences.ts';
import { edgeValues } from './testing/edge-values.ts';
import { planOf, rowsOf, seed, valueOf } from './testing/oracle.ts';
import { lowerOf, upperOf } from './text/letter-case.ts';
import { bytesOf } from './text/utf8.ts';

/** With `SEED` in the environment, a run has all cases and many more rows. */
const isThorough = process.env['SEED'] !== undefined;
const rowCount = isThorough ? 2000 : 120;
const zones = ['Europe/Prague', 'America/Sao_Paulo'];
if (isThorough)
  zones.push('UTC', 'Australia/Lord_Howe', 'America/New_York', 'Asia/Kathmandu', 'Pacific/Apia');

const namesSeen = new Set<string>();

function note(expression: Expression): void {
  if (expression.op !== 'call') return;
  namesSeen.add(expression.name);
  expression.arguments.forEach(note);
}

/** Each form once, and a third of those that differ from it only in types and constants. */
function someOf(cases: readonly string[]): string[] {
  const forms = cases.map((text) => text.replaceAll(/#\w+|'[^']*'|::.*|-?\b\d+/g, ''));
  return cases.filter((_, index) => index % 3 === 0 || forms.indexOf(forms[index]!) === index);
}

async function check(cases: readonly string[], timeZone = 'UTC', tolerance = 0): Promise<void> {
  await rowsOf(`SET TimeZone = '${timeZone}'`);
  const problems: string[] = [];
  for (const text of isThorough ? cases : someOf(cases)) {
    const outcome = await compared(text.replace("'ZONE'", `'${timeZone}'`), {
      timeZone,
      rowCount,
      tolerance,
    });
    note(outcome.expression);
    problems.push(...outcome.differences.slice(0, 3));
    if (outcome.agreementCount === 0) problems.push(`${text} never has a value`);
  }
  assert.deepEqual(problems, []);
}

async function boundOf(text: string, options?: { optimize: boolean }): Promise<Expression> {
  const plan = await planOf(`SELECT ${text} FROM edges`, options);
  return expressionOf(plan.expressions[0]!);
}

for (const [subject, cases] of Object.entries(exactCases))
  test(`the functions of ${subject} give DuckDB's results and errors`, () => check(cases));

for (const zone of zones)
  test(`times in ${zone} give DuckDB's results and errors`, () => check(zonedCases, zone));

test('transcendental functions differ only in the last digits', () =>
  check(transcendentalCases, 'UTC', 1e-14));

test('each supported function was compared', () => {
  const names = Object.values(supportedFunctions()).flat();
  assert.deepEqual(
    names.filter((name) => !namesSeen.has(name)),
    [],
  );
});

test('masks hide the same as in a one-off query', async () => {
  const sorts = ['varchar', 'json', 'blob', 'struct', 'map', 'texts'] as const;
  const cases = [];
  for (const sort of sorts) {
    const { type } = await boundOf(`"${sort}"[1]`);
    // A mask repeats its value, and each `#` would be another one.
    const { text } = masked('value', { text: 'it', type }, ['a', 'é']);
    cases.push(`list_transform([#${sort}], lambda it: ${text})`);
  }
  const headers = { text: '[{key: #varchar, value: #blob}]', type: { kind: 'json' } } as const;
  await check([...cases, maskedHeaders(headers, ['a']).text]);
});

test('nested expressions give the same values', async () => {
  const forms: Record<string, string[]> = {
    N: `(N + N);(N - N);(N * N);(N // N);(N % N);abs(N);round(N, 1);length(S);hour(T);coalesce(N, N)
      greatest(N, N);CASE WHEN B THEN N ELSE N END;TRY_CAST(N AS INTEGER);N::DOUBLE;TRY_CAST(S AS DECIMAL(9,2))`.split(
      /;|\n/,
    ),
    S: `(S || S);upper(S);N::DECIMAL(30,4)::VARCHAR;T::VARCHAR;substring(S, 2, 3);replace(S, S, S);concat(S, B);[S, S][2]
      regexp_replace(S, '[0-4]+', '-');to_json({a: N, b: S})::VARCHAR;strftime(T, '%j %H')`.split(
      /;|\n/,
    ),
    T: "(T + #width);(T - #span);date_trunc('day', T);time_bucket(#width, T);least(T, T)".split(
      ';',
    ),
    B: '(N < N);(S >= S);(T = T);(B AND B);(B OR B);(NOT B);(N IS NULL);(N IN (N, N));contains(S, S)'.split(
      ';',
    ),
  };
  const leaves: Record<string, string[]> = {
    N: ['#count', '#bigint', '#price', '#fraction', '#measure', '7', '0.25'],
    S: ['#varchar', "'a'"],
    T: ['#timestamptz'],
    B: ['#boolean'],
  };
  const textOf = (sort: string, depth: number): fc.Arbitrary<string> =>
    fc.constantFrom(...(depth === 0 ? leaves : forms)[sort]!).chain((form) => {
      const parts = form.split(/\b([NSTB])\b/);
      return fc
        .tuple(...parts.map((part, at) => (at % 2 ? textOf(part, depth - 1) : fc.constant(part))))
        .map((texts) => texts.join(''));
    });
  const texts = fc.constantFrom('N', 'S', 'T', 'B').chain((sort) => textOf(sort, 3));
  await rowsOf("SET TimeZone = 'Europe/Prague'");
  const options = { timeZone: 'Europe/Prague', rowCount: 50, errors: 'ignored' } as const;
  let agreementCount = 0;
  for (const text of await fc.sample(texts, { seed, numRuns: isThorough ? 600 : 40 })) {
    const outcome = await compared(text, options);
    assert.deepEqual(outcome.differences, []);
    agreementCount += outcome.agreementCount;
  }
  assert.ok(agreementCount > 500);
});

test('constants of all types are read exactly, and written as the cells of a query', async () => {
  await rowsOf("SET TimeZone = 'America/Sao_Paulo'");
  for (const [sort, [name, texts]] of Object.entries(edgeValues)) {
    const literal = `[${texts.map(quotedText).join()}, NULL]::VARCHAR[]::${name}[]`;
    const bound = await boundOf(literal, { optimize: true });
    const { type } = bound;
    const [[value, readable] = []] = await rowsOf(
      `SELECT ${literal}, ${literal}::${typeText(readableType(type))}`,
    );
    assert.deepEqual(bound, constant(valueOf(value!, type), type), sort);
    const cell = cellWriter(type, 'America/Sao_Paulo')(valueOf(value!, type));
    assert.deepEqual(cell, cellOf(readable!, type), sort);
  }
});

test('lower and upper agree for all characters', async () => {
  const rows =
    await rowsOf(`SELECT c, lower(c), upper(c) FROM (SELECT chr(n::INTEGER) AS c FROM range(128, 131072) AS t(n)
    WHERE n NOT BETWEEN 12288 AND 40959 AND n NOT BETWEEN 44032 AND 63743)`);
  const differing = (rows as string[][]).filter(([letter, lower, upper]) => {
    const bytes = bytesOf(letter!);
    return lowerOf(bytes) !== bytesOf(lower!) || upperOf(bytes) !== bytesOf(upper!);
  });
  assert.deepEqual(differing, []);
});

test('random patterns match as in RE2', async () => {
  const tokens = String.raw`a b X , . \s \w \W \d \. [ab] [^a,] [a-c\s] [\w-] ^ $ \b | ( ) (?: (a) (b|) (a|ab) * + ? *? ?? {2} {0,1} {1,}`;
  const patterns = fc.array(fc.constantFrom(...tokens.split(' ')), { minLength: 1, maxLength: 6 });
  await rowsOf("SET TimeZone = 'UTC'");
  let count = 0;
  for (const parts of await fc.sample(patterns, { seed, numRuns: isThorough ? 2000 : 80 })) {
    const pattern = quotedText(`(${parts.join('')})`);
    const text = `[regexp_replace(#varchar, ${pattern}, '<\\1>', 'g'), regexp_extract(#varchar, ${pattern}, 2, 'i')]`;
    const outcome = await compared(text, { timeZone: 'UTC', rowCount: 60 }).catch((error) => {
      // The pattern is refused.
      if (!(error instanceof SyntaxError || error instanceof SqlError)) throw error;
    });
    assert.deepEqual(outcome?.differences ?? [], []);
    count += Number(outcome !== undefined);
  }
  assert.ok(count > 20);
});

test('patterns that would backtrack for years give their result', () => {
  const text: SqlType = { kind: 'varchar' };
  const cases = [
    ['regexp_matches', '(a+)+b'],
    ['regexp_matches', 'a*a*a*a*a*a*b'],
    ['regexp_full_match', `${'(a|a)'.repeat(60)}b`],
    ['~~', `${'%a'.repeat(30)}%b`],
  ] as const;
  for (const [name, pattern] of cases) {
    const matches = call(name, { kind: 'boolean' }, column(0, text), constant(pattern, text));
    assert.equal(compileExpression(matches, 'UTC')(['a'.repeat(5000)]), false);
  }
});

test('what cannot be exact is refused with its name', async () => {
  const cases = [
    ['now()', /now\(\) is not supported.*would not stay equal/],
    ['random() < 0.5', /random\(\).*would not stay equal/],
    ['uuid()', /uuid\(\).*would not stay equal/],
    ['current_date', /current_date\(\).*would not stay equal/],
    ['"count"[1]::UINTEGER + 1', /type UINTEGER/],
    ['"timestamp"[1]::TIMESTAMP_S::DATE', /type TIMESTAMP_S/],
    ["'a'::ENUM('a')", /type ENUM/],
    ['array_value(1, 2)', /type ARRAY/],
    ['(1, 2)::VARCHAR', /tuple.*\{a: a, b: b\}/],
    [`"varchar"[1] COLLATE nocase = 'a'`, /COLLATE nocase/],
    [`levenshtein("varchar"[1], 'a')`, /function levenshtein\(VARCHAR, VARCHAR\)/],
    ['"varchar"[1]::INTEGER[]', /cast from VARCHAR to INTEGER\[\]/],
    [`strftime("timestamptz"[1], '%Z')`, /specifier %Z/],
    [`"json"[1] -> '$.*'`, /JSON path \$\.\*/],
    [`"timestamp"[1] AT TIME ZONE 'UTC+1'`, /time zone UTC\+1/],
    [`array_to_string(list[1], NULL)`, /aggregate string_agg of this list/],
    [`regexp_extract("varchar"[1], 'a', NULL)`, /group that is null/],
    ['list_reduce(list[1], lambda a, b: a + b)', /list_reduce/],
  ] as const;
  for (const [text, message] of cases) {
    const expression = await boundOf(text);
    assert.throws(() => compileExpression(expression, 'UTC'), { code: '0A000', message });
  }
});

test('constant parts are folded, unless they fail', async () => {
  const integer: SqlType = { kind: 'integer' };
  const chosen = await boundOf("CASE WHEN 1 < 2 THEN 1 + 2 ELSE error('no') END");
  assert.deepEqual(folded(chosen, 'UTC'), constant(3, integer));
  const failing = folded(await boundOf('(1 + 1) // 0'), 'UTC');
  assert.deepEqual(failing, call('//', integer, constant(2, integer), constant(0, integer)));
});

test('TRY does not hide a value that only DuckDB could compute', async () => {
  for (const text of ["try(reverse('é'))", "TRY_CAST('1.5 months' AS INTERVAL)"]) {
    const evaluate = compileExpression(await boundOf(text), 'UTC');
    assert.throws(() => evaluate([]), /A continuous query cannot compute/);
  }
});
