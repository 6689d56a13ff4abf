/**
 * Chooses the ids of new schemas. A site that was lost may have given out ids that this registry has
 * never seen, so each term (decision 67) begins by skipping ids.
 */
import { SCHEMA_IDS_PER_TERM } from '@odradek/wire/sites';
import type { Entry } from '../store/entries.ts';
import type { Catalog } from './catalog.ts';

export const ID_MAX: number = 2 ** 31 - 1;

export function nextId(catalog: Catalog, context: string): number {
  const { state, term = 0 } = catalog;
  const highest = (state.highestIds.get(context) ?? 0) + countToSkip(catalog);
  // Even a context that is unknown here may have had ids at the lost site.
  return Math.max(highest + 1, term * SCHEMA_IDS_PER_TERM);
}

/** Must precede each new version. Is empty unless the version is the first of its term. */
export function entriesOfNewTerm(catalog: Catalog): readonly Entry[] {
  const { state, term = 0 } = catalog;
  if (state.termOfIds === term) return [];
  const ids = Array.from(state.highestIds.keys(), (context) => [
    context,
    Math.min(nextId(catalog, context) - 1, ID_MAX),
  ]);
  return [{ type: 'highest ids', ids: Object.fromEntries(ids), term }];
}

/** Counts from the highest id and not from zero, because imported ids can be of any size. */
function countToSkip({ state, term = 0 }: Catalog): number {
  // A later term than the present one came with a backup or a copy of another cluster.
  const since = state.termOfIds <= term ? state.termOfIds : 0;
  return (term - since) * SCHEMA_IDS_PER_TERM;
}
