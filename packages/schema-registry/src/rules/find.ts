/** Finds versions by number and by id. */
import { errors } from '../model/errors.ts';
import { LATEST, type SchemaVersion } from '../model/schema.ts';
import {
  contextOf,
  DEFAULT_CONTEXT,
  normalized,
  qualified,
  relativeTo,
  unqualified,
} from '../model/subjects.ts';
import type { RegistryState } from '../store/state.ts';

export interface DeletedFilter {
  /** Includes soft-deleted versions. */
  readonly deleted?: boolean;
}

export function visible(
  versions: readonly SchemaVersion[],
  { deleted = false }: DeletedFilter = {},
): readonly SchemaVersion[] {
  return versions.filter((version) => deleted || !version.deleted);
}

/** The subject that a request means. An alias of an alias is not followed. */
export function resolveSubject(state: RegistryState, name: string): string {
  const subject = normalized(name);
  const alias = state.configs.get(subject)?.alias ?? '';
  return alias === '' ? subject : relativeTo(subject, alias);
}

/** Clients that know nothing of contexts find a subject in any of them, the default one first. */
export function inAnyContext(state: RegistryState, subject: string): readonly string[] {
  if (state.contexts.size === 1 || contextOf(subject) !== DEFAULT_CONTEXT) return [subject];
  return [...state.contexts].sort().map((context) => qualified(context, subject));
}

/** Throws 40401 if there are none. */
export function existingVersions(
  state: RegistryState,
  subject: string,
  filter?: DeletedFilter,
): readonly SchemaVersion[] {
  const versions = visible(state.versionsOf(subject), filter);
  if (versions.length === 0) throw errors.subjectNotFound(subject);
  return versions;
}

/** The latest version is never a deleted one. */
export function pickVersion(
  versions: readonly SchemaVersion[],
  number: number,
): SchemaVersion | undefined {
  return versions.findLast((each) => (number === LATEST ? !each.deleted : each.version === number));
}

/** Throws 40401 and 40402. */
export function findVersion(
  state: RegistryState,
  subject: string,
  number: number,
  filter?: DeletedFilter,
): SchemaVersion {
  for (const candidate of inAnyContext(state, subject)) {
    const found = pickVersion(visible(state.versionsOf(candidate), filter), number);
    if (found !== undefined) return found;
  }
  existingVersions(state, subject, filter);
  throw errors.versionNotFound(number);
}

/** All versions with the id. Since each context has its own ids, `subject` chooses the context. */
export function findById(
  state: RegistryState,
  id: number,
  subject: string,
): readonly SchemaVersion[] {
  if (unqualified(subject) !== '') {
    for (const candidate of inAnyContext(state, subject)) {
      const versions = state.withId(contextOf(candidate), id);
      if (versions.some((version) => version.subject === candidate)) return versions;
    }
  }
  return state.withId(contextOf(subject), id);
}
