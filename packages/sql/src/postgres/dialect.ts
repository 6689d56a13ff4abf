/** What a session does differently because its client speaks PostgreSQL's protocol. */
import type { Session } from '../model/session.ts';
import type { Column, SqlType } from '../model/types.ts';
import { oidType } from './values/types.ts';

export type StatementRunner = Pick<Session, 'describe' | 'run'>;

export function inPostgresDialect(session: StatementRunner): StatementRunner {
  return {
    async describe(statement, options) {
      const { parameters, columns } = await session.describe(statement, options);
      const typeOf = typesFor(statement);
      return {
        parameters: parameters.map((type) => type && typeOf(type)),
        columns: columnsFor(statement, columns),
      };
    },
    async run(statement, options) {
      const result = await session.run(statement, options);
      return { ...result, columns: columnsFor(statement, result.columns) };
    },
  };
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
