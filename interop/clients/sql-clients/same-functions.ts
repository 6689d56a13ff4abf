/** Each function that PostgreSQL and the service both have gives PostgreSQL's answer, or an error. */
import { DuckDBInstance } from '@duckdb/node-api';
import { addedFunctions } from '@odradek/sql/postgres-functions';
import { type Client, DatabaseError } from 'pg';
import { callsOf, type Signature } from './sample-calls.ts';

export interface Pair {
  readonly postgres: Client;
  readonly ours: Client;
}

type Text = string | null;

interface Comparison {
  equalCount: number;
  refusedCount: number;
  readonly differences: string[];
}

/** Their answers are about the server, the session or the moment. */
const aboutServer =
  /^(pg_(?!size_pretty)|has_|current_|session_|inet_|txid_)|_description$|^(version|now|transaction_timestamp|format_type)$/;
const NO_SUCH_SIGNATURE =
  /No function matches|Function with name .* does not exist|syntax error|does not support the supplied|Could not choose/;

const asTexts = { getTypeParser: () => String };
/** By the OIDs of their types. */
const families: Readonly<Record<number, string>> = {
  ...{ 20: 'integer', 21: 'integer', 23: 'integer' },
  ...{ 700: 'floating', 701: 'floating', 1700: 'numeric' },
};

const SIGNATURES = `SELECT proname AS name, prokind AS kind, proretset AS "isSet", provariadic <> 0 AS "isVariadic",
    ARRAY(SELECT typname::text FROM unnest(proargtypes) WITH ORDINALITY argument(id, place)
      JOIN pg_type ON oid = CASE WHEN place = pronargs AND provariadic <> 0 THEN provariadic ELSE id END
      ORDER BY place) AS types
  FROM pg_proc WHERE proname = ANY($1) AND provolatile <> 'v' ORDER BY proname, proargtypes`;

const IS_VALID = `CREATE OR REPLACE FUNCTION pg_temp.is_valid(query text) RETURNS boolean LANGUAGE plpgsql AS
  $$ BEGIN EXECUTE query; RETURN true; EXCEPTION WHEN OTHERS THEN RETURN false; END $$`;

export async function sharedFunctions(): Promise<string[]> {
  const instance = await DuckDBInstance.create(':memory:', { threads: '1' });
  const connection = await instance.connect();
  const listed = await connection.runAndReadAll(
    'SELECT DISTINCT function_name FROM duckdb_functions()',
  );
  connection.closeSync();
  instance.closeSync();
  const names = [...listed.getRows().map(([name]) => String(name)), ...addedFunctions];
  return names.filter((name) => !aboutServer.test(name));
}

export async function compareFunctions(pair: Pair, names: readonly string[]): Promise<Comparison> {
  type Row = Signature & { kind: string; isSet: boolean };
  const { rows } = await pair.postgres.query<Row>(SIGNATURES, [names]);
  return compareCalls(pair, rows.flatMap(valuesOf));
}

/** Each list is tried as one statement. Calls that PostgreSQL refuses are left out: they are DuckDB's. */
export async function compareCalls(
  pair: Pair,
  lists: readonly (readonly string[])[],
): Promise<Comparison> {
  const { postgres } = pair;
  await postgres.query(IS_VALID);
  const comparison: Comparison = { equalCount: 0, refusedCount: 0, differences: [] };
  for (const calls of lists) {
    const valid = await postgres.query<{ call: string }>(
      "SELECT call FROM unnest($1::text[]) call WHERE pg_temp.is_valid('SELECT ' || call)",
      [calls],
    );
    await compare(
      pair,
      valid.rows.map(({ call }) => call),
      comparison,
    );
  }
  return comparison;
}

/** Expressions with one value each. */
function valuesOf(signature: Signature & { kind: string; isSet: boolean }): string[][] {
  const { name, kind, isSet, types } = signature;
  if (kind === 'f' && !isSet) return callsOf(signature);
  if (isSet) {
    // The limit ends a series without an end.
    const rows = (call: string) => `(SELECT array_agg(x) FROM (SELECT ${call} AS x LIMIT 9) rows)`;
    return callsOf(signature).map((calls) =>
      calls
        .filter((call) => !/Inf|NaN|9007199/.test(call))
        .slice(-12)
        .map(rows),
    );
  }
  // Aggregates and window functions get the values of each list of calls as rows.
  const columns = types.map((_, index) => `c${index}`);
  return callsOf({ ...signature, name: '' }).map((tuples) => {
    const rows = tuples
      .filter((tuple) => !/Inf|NaN|1e15|ARRAY/.test(tuple))
      .slice(0, 12)
      .map(
        (tuple, at) => `(${(at / 2) | 0}, ${at}${types.length > 0 ? ', ' : ''}${tuple.slice(1)}`,
      );
    const from = `FROM (VALUES ${rows.join(', ')}) rows(${['rank', 'place', ...columns].join(', ')})`;
    const call = `${name}(${columns.join(', ') || (kind === 'a' ? '*' : '')})`;
    if (kind === 'a')
      return ['true', 'place = 1', 'false'].map(
        (where) => `(SELECT ${call} ${from} WHERE ${where})`,
      );
    return [
      `(SELECT array_agg(x ORDER BY place) FROM (SELECT place, ${call} OVER (ORDER BY place) AS x ${from}) ranked)`,
    ];
  });
}

async function compare(
  pair: Pair,
  calls: readonly string[],
  comparison: Comparison,
): Promise<void> {
  if (calls.length === 0) return;
  const ours = await answersOf(pair.ours, calls);
  const expected = await rowOf(pair.postgres, calls);
  for (const [index, call] of calls.entries()) {
    const [answer, wanted = null] = [ours[index], expected[index]];
    if (answer === undefined) comparison.refusedCount++;
    else if (isSame(answer, wanted)) comparison.equalCount++;
    else
      comparison.differences.push(
        `${call} is ${JSON.stringify(answer)}, not ${JSON.stringify(wanted)}`,
      );
  }
}

/** `undefined` for an error. One error fails its whole statement, so the calls are then split. */
async function answersOf(client: Client, calls: readonly string[]): Promise<(Text | undefined)[]> {
  const row = await rowOf(client, calls).catch(refusal);
  if (Array.isArray(row)) return row;
  if (calls.length === 1 || NO_SUCH_SIGNATURE.test(row.message)) return calls.map(() => undefined);
  // A pattern that is refused is refused with any value.
  const pattern = /pattern "(.*)"/.exec(row.code === '0A000' ? row.message : '')?.[1];
  const rest = calls.filter((call) => !call.endsWith(`, '${pattern}')`));
  if (rest.length < calls.length) {
    const answers = rest.length === 0 ? [] : await answersOf(client, rest);
    return calls.map((call) => answers[rest.indexOf(call)]);
  }
  const tried = calls.flatMap((call) => [`try(${call})`, `try(${call} IS NULL)`]);
  const pairs = await rowOf(client, tried).catch(refusal);
  if (Array.isArray(pairs))
    return calls.map((_, index) => (pairs[2 * index + 1] === null ? undefined : pairs[2 * index]));
  const half = calls.length >> 1;
  return [
    ...(await answersOf(client, calls.slice(0, half))),
    ...(await answersOf(client, calls.slice(half))),
  ];
}

function refusal(error: unknown): DatabaseError {
  if (error instanceof DatabaseError && error.code !== 'XX000') return error;
  throw error;
}

/** A number begins with its family, which decides what a division or a rounding of it gives. */
async function rowOf(client: Client, calls: readonly string[]): Promise<Text[]> {
  const text = `SELECT ${calls.map((call, at) => `${call} AS c${at}`).join(', ')}`;
  const { rows, fields } = await client.query<Text[]>({ text, rowMode: 'array', types: asTexts });
  return (rows[0] ?? []).map((value, index) => {
    const family = families[fields[index]?.dataTypeID ?? 0];
    return value === null || family === undefined ? value : `${family},${value}`;
  });
}

export async function textRowsOf(client: Client, text: string): Promise<Text[][]> {
  return (await client.query<Text[]>({ text, rowMode: 'array', types: asTexts })).rows;
}

/** A number may have other last digits, or another scale. */
function isSame(answer: Text, wanted: Text): boolean {
  if (answer === wanted || answer === null || wanted === null) return answer === wanted;
  // DuckDB does not write the seconds of a zone's offset, which only times before standard time have.
  if (answer === wanted.replace(/(\+\d\d:\d\d):\d\d$/, '$1')) return true;
  const [items = [], others = []] = [answer, wanted].map((text) => text.split(/[{,}]/));
  return (
    items.length === others.length &&
    items.every((item, index) => {
      const other = others[index] ?? '';
      if (item === other || !/^-?\d[\d.e+-]*$/.test(other)) return item === other;
      const [a, b] = [Number(item), Number(other)];
      return a === b || Math.abs(a - b) <= 1e-12 * Math.abs(b) + 1e-16;
    })
  );
}
