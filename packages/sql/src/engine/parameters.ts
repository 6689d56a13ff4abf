/** Writes parameters into a query as constants, so that conditions with them narrow the fetches too. */
import { type DuckDBPreparedStatement, DuckDBTypeId } from '@duckdb/node-api';
import type { Parameter } from '../model/session.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { quotedText, type SqlType, typeText } from '../model/types.ts';
import type { References } from './references.ts';
import { sqlTypeOf } from './result-types.ts';
import type { Edit, Text } from './text.ts';

const exactKinds = ['tinyint', 'smallint', 'integer', 'bigint', 'ubigint', 'hugeint', 'decimal'];
/** That of PostgreSQL's protocol. */
const PARAMETERS_MAX = 65_535;

export function parameterCount({ parameters }: References): number {
  const count = parameters.reduce((most, { number }) => Math.max(most, number), 0);
  if (count <= PARAMETERS_MAX) return count;
  throw new SqlError(
    sqlStates.syntaxError,
    `Write parameters as $1, $2 and so on, up to $${PARAMETERS_MAX}.`,
  );
}

/** The type that its place in the statement gives to a parameter. */
export function expectedType(
  statement: DuckDBPreparedStatement,
  number: number,
): SqlType | undefined {
  try {
    const index = statement.parameterIndex(String(number));
    if (statement.parameterTypeId(index) === DuckDBTypeId.INVALID) return undefined;
    return sqlTypeOf(statement.parameterType(index));
  } catch {
    // DuckDB has no other way to say that it knows no type.
    return undefined;
  }
}

/**
 * Leaves only the parameters with these indexes in a query, numbered from 1. DuckDB finds no type
 * for `= ANY($1)`, so that becomes `= ($1)`, and the parameter is one of the `lists`.
 */
export function probeOf(
  query: Text,
  { parameters: places }: References,
  indexes: readonly number[],
  types: readonly (SqlType | undefined)[],
): { changes: Edit[]; lists: ReadonlySet<number> } {
  const bytes = Buffer.from(query.value);
  const numbers = new Map(indexes.map((index, at) => [index, at + 1]));
  const lists = new Set<number>();
  const changes = places.map(({ number, span: { start, end } }) => {
    const index = number - 1;
    if (!numbers.has(index))
      return { start, end, text: ` ${constantOf({ text: null }, types[index])} ` };
    const text = ` $${numbers.get(index)} `;
    const before = bytes.toString('latin1', Math.max(0, start - 64), start);
    const opening = /\b(?:any|some|all)\s*\(\s*$/i.exec(before)?.[0];
    if (opening === undefined || !/^\s*\)/.test(bytes.toString('latin1', end, end + 64)))
      return { start, end, text };
    lists.add(index);
    return { start: start - opening.length, end, text: `(${text}` };
  });
  return { changes, lists };
}

export function parameterEdits(
  { parameters: places }: References,
  given: readonly Parameter[],
  expected: readonly (SqlType | undefined)[],
): Edit[] {
  return places.map(({ number, span }) => ({
    ...span,
    text: ` ${constantOf(given[number - 1] ?? { text: null }, expected[number - 1])} `,
  }));
}

function constantOf({ text, type }: Parameter, expected: SqlType | undefined): string {
  if (text?.includes('\0'))
    throw new SqlError(
      sqlStates.invalidParameter,
      'A parameter has a NUL character. Pass it as a BLOB.',
    );
  // A cast would round 1.5 before it is compared with an integer.
  const isFraction = text !== null && /^-?\d*\.\d+(?:e[+-]?\d+)?$/i.test(text);
  if (type === undefined && isFraction && exactKinds.includes(expected?.kind ?? ''))
    return `(${text})`;
  const literal = text === null ? 'NULL' : quotedText(text);
  const target = type ?? expected;
  return target === undefined ? literal : `CAST(${literal} AS ${typeText(target)})`;
}
