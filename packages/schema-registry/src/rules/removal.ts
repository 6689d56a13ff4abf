/** A version may go only if nothing that stays refers to it. */
import { errors } from '../model/errors.ts';
import type { SchemaVersion } from '../model/schema.ts';
import type { Entry } from '../store/entries.ts';
import type { RegistryState } from '../store/state.ts';
import { type DeletedFilter, visible } from './find.ts';

export function checkUnreferenced(
  state: RegistryState,
  versions: readonly SchemaVersion[],
  filter?: DeletedFilter,
): void {
  const going = new Set(versions);
  for (const each of versions) {
    const staying = visible(state.referrersOf(each), filter).filter((other) => !going.has(other));
    const ids = [...new Set(staying.map(({ id }) => id))];
    if (ids.length > 0) throw errors.referenced(each.subject, each.version, ids);
  }
}

/** The entries that delete versions permanently. */
export function removalOf(
  state: RegistryState,
  versions: readonly SchemaVersion[],
): readonly Entry[] {
  if (versions.length === 0) return [];
  checkUnreferenced(state, versions, { deleted: true });
  // The latest first, because it may refer to earlier ones.
  const removals = versions
    .toReversed()
    .map(({ subject, version }): Entry => ({ type: 'remove version', subject, version }));
  const ids = Object.fromEntries(state.highestIds);
  return [{ type: 'highest ids', ids, term: state.termOfIds }, ...removals];
}
