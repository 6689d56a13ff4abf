/**
 * The comment with which a query says that it is meant as PostgreSQL means it. A view is stored with
 * its text, so it then means the same to every client. See decision 0068.
 */
import { tokensOf } from '../model/statements.ts';

const HINT = ' /*+ postgres */';

export function hasHint(statement: string): boolean {
  const place = statement.includes('/*+') ? hintPlace(statement) : undefined;
  return place !== undefined && /^\s*\/\*\+\s*postgres\s*\*\//i.test(statement.slice(place));
}

export function withHint(statement: string): string {
  const place = hasHint(statement) ? undefined : hintPlace(statement);
  return place === undefined
    ? statement
    : statement.slice(0, place) + HINT + statement.slice(place);
}

/** After the first keyword that only a query can have. It is the same place in a statement and in its query. */
export function hintPlace(statement: string): number | undefined {
  return tokensOf(statement).find(({ text }) => /^(select|values|from)$/i.test(text))?.end;
}
