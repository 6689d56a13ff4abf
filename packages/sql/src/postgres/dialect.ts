/** What a session does differently because its client speaks PostgreSQL's protocol. See decision 0068. */
import type { Session, StatementOptions } from '../model/session.ts';
import { SqlError } from '../model/sql-error.ts';
import type { Column, SqlType } from '../model/types.ts';
import { hintPlace, withHint } from './hint.ts';
import { settingValue } from './settings.ts';
import { oidType } from './values/types.ts';

export type StatementRunner = Pick<Session, 'describe' | 'run'>;

export function inPostgresDialect(session: StatementRunner): StatementRunner {
  return {
    async describe(statement, options) {
      const found = await hinted(statement, options, (text) => session.describe(text, options));
      const typeOf = typesFor(statement);
      const parameters = found.parameters.map((type) => type && typeOf(type));
      return { parameters, columns: columnsFor(statement, found.columns) };
    },
    async run(statement, options) {
      const result = await hinted(statement, options, (text) => session.run(text, options));
      return { ...result, columns: columnsFor(statement, result.columns) };
    },
  };
}

/** The position of an error is that in `statement`. */
async function hinted<Result>(
  statement: string,
  options: StatementOptions | undefined,
  use: (text: string) => Promise<Result>,
): Promise<Result> {
  const dialect = settingValue(options?.connection?.settings ?? new Map(), 'dialect');
  const text = dialect === 'postgres' ? withHint(statement) : statement;
  try {
    return await use(text);
  } catch (error) {
    const place = hintPlace(statement) ?? Infinity;
    if (!(error instanceof SqlError) || (error.position ?? 0) <= place) throw error;
    const position = Math.max(place, (error.position ?? 0) + statement.length - text.length);
    throw new SqlError(error.code, error.message, position);
  }
}

function columnsFor(statement: string, columns: readonly Column[]): Column[] {
  const typeOf = typesFor(statement);
  return columns.map((column) => ({ ...column, type: typeOf(column.type) }));
}

/**
 * The engine has OIDs as `BIGINT`. A driver that asks the catalog how to read a type sends and
 * expects `oid[]`, and would have to ask again to read a `bigint[]`.
 */
function typesFor(statement: string): (type: SqlType) => SqlType {
  return (type) =>
    type.kind === 'list' && type.items.kind === 'bigint' && /\bpg_type\b/i.test(statement)
      ? { kind: 'list', items: oidType }
      : type;
}
