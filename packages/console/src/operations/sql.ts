/** What the editor of the SQL page completes. Queries have a route of their own, since they report progress. */
import { HttpError } from '@odradek/rest';
import { quotedName, SqlError } from '@odradek/sql';
import { answerOf, restrictionsOf, sqlClientOf } from '../sql/answer.ts';
import { name, query } from './operation.ts';

export const sqlOperations = {
  sqlTables: query({}, (_, session) => sqlClientOf(session).tables(session.signal).catch(explain)),

  sqlColumns: query({ table: name }, async ({ table }, session) => {
    const options = { ...restrictionsOf(session), signal: session.signal };
    const describing = sqlClientOf(session).run(`FROM ${quotedName(table)} LIMIT 0`, options);
    return (await describing.then(answerOf).catch(explain)).columns;
  }),
};

function explain(error: unknown): never {
  throw error instanceof SqlError ? new HttpError(422, error.message) : error;
}
