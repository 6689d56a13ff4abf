/**
 * Chooses the ids of new schemas. A site that was lost may have given out ids that this registry has
 * never seen, so each term (decision 67) begins by skipping ids.
 */
import { SCHEMA_IDS_PER_TERM } from '@odradek/wire/sites';
import type { Entry, Term } from '../store/entries.ts';
import type { Catalog } from './catalog.ts';

export const ID_MAX: number = 2 ** 31 - 1;
const FIRST_TERM: Term = { number: 0 };

export function nextId(catalog: Catalog, context: string): number {
  const { state, term = FIRST_TERM } = catalog;
  // The skip counts from the highest id and not from zero, because imported ids can be of any size.
  const highest =
    (state.highestIds.get(context) ?? 0) + newTermCount(catalog) * SCHEMA_IDS_PER_TERM;
  // Even a context that is unknown here may have had ids at the lost site.
  return Math.max(highest + 1, term.number * SCHEMA_IDS_PER_TERM);
}

/** Must precede each new version. Is empty unless the version is the first of its term. */
export function entriesOfNewTerm(catalog: Catalog): readonly Entry[] {
  if (newTermCount(catalog) === 0) return [];
  const { state, term = FIRST_TERM } = catalog;
  const ids = Array.from(state.highestIds.keys(), (context) => [
    context,
    Math.min(nextId(catalog, context) - 1, ID_MAX),
  ]);
  return [{ type: 'highest ids', ids: Object.fromEntries(ids), term }];
}

/** The number of takeovers for which no ids have been skipped yet. */
function newTermCount({ state: { termOfIds }, term = FIRST_TERM }: Catalog): number {
  // The term in a backup or a copy of another cluster says nothing about this one's takeovers.
  const since = termOfIds.topicId === term.topicId ? termOfIds.number : 0;
  return Math.max(0, term.number - since);
}
