import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Parameter } from '../../model/session.ts';
import { SqlError } from '../../model/sql-error.ts';
import { query } from '../../testing/in-duckdb.ts';
import { rewriteForEngine } from '../catalog/index.ts';
import { inPostgresDialect } from '../dialect.ts';
import { macrosFor } from './index.ts';

/** The text that the service gets from a connection with these settings. */
async function sent(statement: string, settings: Record<string, string> = {}): Promise<string> {
  let text = '';
  const describe = async (given: string) => {
    text = given;
    if (given.includes('mistake'))
      throw new SqlError('42601', 'A mistake.', given.indexOf('mistake'));
    return { parameters: [], columns: [] };
  };
  const connection = { processId: 1, settings: new Map(Object.entries(settings)) };
  await inPostgresDialect({ describe, run: assert.fail as never }).describe(statement, {
    connection,
  });
  return text;
}

async function answer(statement: string, parameters: Parameter[] = []) {
  const { edits, macros } = macrosFor(statement, parameters);
  for (const macro of macros) await query(macro);
  const text = edits
    .toSorted((a, b) => b.start - a.start)
    .reduce((all, edit) => all.slice(0, edit.start) + edit.text + all.slice(edit.end), statement);
  return (
    await query(
      rewriteForEngine(text),
      parameters.map((each) => String(each.text)),
    )
  )[0];
}

test('a call that only makes sense in DuckDB, or means the same in both, is unchanged', async () => {
  for (const statement of [
    "SELECT format('{} %', a), substr(a, -4), substr(a, 2, n), round(a, 2), a.round(), 'round(a)'",
    "SELECT json_extract_path(a, '$.b'), unnest(generate_series(1, 3)), concat(*COLUMNS(*)), concat('a', lower(b))",
    "SELECT date_trunc('day', t), regexp_matches(a, 'b') OR c, a ->> 'b' FROM generate_series(1, 2)",
    "FROM t WHERE f(a, regexp_matches(a, 'b')) ORDER BY 1, regexp_matches(a, 'b')",
    'CREATE TABLE round (a INTEGER)',
    'INSERT INTO concat (a, b) VALUES (1, 2)',
  ])
    assert.deepEqual(macrosFor(await sent(statement), []).edits, []);
});

test("only PostgreSQL's protocol changes a function that both have, and the text then says so", async () => {
  const statement =
    "SELECT round(2.5::DOUBLE), to_hex(255), date_part('second', TIME '00:00:01.5')";
  const hinted = await sent(statement);
  assert.equal(hinted, statement.replace('SELECT', 'SELECT /*+ postgres */'));
  assert.equal(await sent(hinted), hinted);
  assert.equal(await sent(statement, { dialect: 'duckdb' }), statement);
  assert.deepEqual(await answer(statement), [3, 'FF', '1']);
  assert.deepEqual(await answer(hinted), [2, 'ff', 1.5]);
  assert.deepEqual(await answer('SELECT pg_catalog.to_hex(255), to_hex(255)'), ['ff', 'FF']);
  const wrong = 'SELECT round(a), to_hex(mistake)';
  await assert.rejects(sent(wrong), { position: wrong.indexOf('mistake') });
});

test('every statement has the functions that DuckDB lacks', async () => {
  const statement = `SELECT format('%s''%L', 1, 'a''b'), to_char(DATE '2026-03-01', $1),
    to_char(-1234.5, 'FM9,999.00'), to_timestamp(0)::DATE, to_date('1.3.2026', 'DD.MM.YYYY')`;
  assert.deepEqual(
    await answer(statement.replace('$1)', '$1), $1'), [{ text: 'Mon "it\'s" YYYY' }]),
    [...["1''a''b'", "Mar it's 2026", 'Mon "it\'s" YYYY', '-1,234.50', '1970-01-01', '2026-03-01']],
  );
  for (const call of ["to_char(a, 'DDth')", 'to_char(a, b)', "format('%d', 1)", "to_date(a, 'YY')"])
    assert.throws(() => macrosFor(`SELECT ${call}`, []), { name: 'SqlError', position: 7 }, call);
});

test('any sequence of words is rewritten or refused', async () => {
  const word = fc.constantFrom(
    ...`select pg_catalog . ( ( ( ) ) ) , , [ ] extract substring to_char format concat round regexp_replace
    json_extract_path from for second 'a' '%s' '9' $1 1 - * ' / ->`.split(/\s+/),
  );
  const property = fc.property(fc.array(word, { maxLength: 12, size: 'max' }), async (words) => {
    try {
      macrosFor(await sent(words.join(' ')), []);
    } catch (error) {
      assert.ok(error instanceof SqlError, String(error));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});

test('a regular expression is refused unless it matches as in PostgreSQL, also as a parameter', async () => {
  const statement = await sent('SELECT regexp_replace($1, $2, $3)');
  const replaced = (...texts: string[]) =>
    answer(
      statement,
      texts.map((text) => ({ text })),
    );
  assert.deepEqual(await replaced('abc', '(ab|a)c?', '\\1-\\&'), ['ab-abc']);
  await assert.rejects(replaced('abc', 'a|ab', ''), /hide a longer match/);
  await assert.rejects(replaced('a b', '\\bb', ''), /since it has \\b/);
  await assert.rejects(replaced('a', '((a|b){99}){99}', ''), /too complex/);
  assert.deepEqual(await replaced('až', '\\pL\\z', ''), ['a']);
});

test('json_build_object writes its values as to_json does', async () => {
  const call = "json_build_object('n', 1, 'at', '2026-03-01 10:00'::timestamp, 'no', NULL)";
  assert.deepEqual(await answer(await sent(`SELECT ${call}::text`)), [
    '{"n":1,"at":"2026-03-01T10:00:00","no":null}',
  ]);
});
