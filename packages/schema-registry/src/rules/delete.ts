/** Deletion has two steps: a soft one that hides a version, and a permanent one that removes it. */
import { errors } from '../model/errors.ts';
import type { SchemaVersion, SubjectVersion } from '../model/schema.ts';
import { qualified } from '../model/subjects.ts';
import type { Entry } from '../store/entries.ts';
import type { RegistryState } from '../store/state.ts';
import type { Decision } from './catalog.ts';
import { existingVersions, pickVersion, visible } from './find.ts';
import { checkWritable } from './mode.ts';
import { checkUnreferenced, removalOf } from './removal.ts';

interface DeleteOptions {
  readonly permanent: boolean;
}

export function deleteVersion(
  state: RegistryState,
  { subject, version: number }: SubjectVersion,
  { permanent }: DeleteOptions,
): Decision<number> {
  const found = pickVersion(existingVersions(state, subject, { deleted: true }), number);
  if (found === undefined) throw errors.versionNotFound(number);
  const { version, deleted } = found;
  if (deleted && !permanent) throw errors.versionSoftDeleted(subject, version);
  checkWritable(state, subject);
  checkUnreferenced(state, [found]);
  if (!permanent) {
    return {
      entries: [{ type: 'version', version: { ...found, deleted: true } }],
      result: version,
    };
  }
  if (!deleted) throw errors.versionNotSoftDeleted(subject, version);
  return { entries: remove(state, subject, [found]), result: version };
}

export function deleteSubject(
  state: RegistryState,
  subject: string,
  { permanent }: DeleteOptions,
): Decision<readonly number[]> {
  const all = existingVersions(state, subject, { deleted: true });
  const versions = visible(all, { deleted: permanent });
  const latest = versions.at(-1);
  if (latest === undefined) throw errors.subjectSoftDeleted(subject);
  checkWritable(state, subject);
  checkUnreferenced(state, versions);
  const result = versions.map(({ version }) => version);
  if (!permanent) {
    return { entries: [{ type: 'delete subject', subject, version: latest.version }], result };
  }
  if (visible(all).length > 0) throw errors.subjectNotSoftDeleted(subject);
  return { entries: remove(state, subject, all), result };
}

export function deleteContext(state: RegistryState, context: string): Decision<undefined> {
  if (state.versionsIn(qualified(context)).length > 0) throw errors.contextNotEmpty(context);
  return { entries: [{ type: 'context', context, exists: false }], result: undefined };
}

/** The subject's config and mode go with its last version. */
function remove(
  state: RegistryState,
  subject: string,
  versions: readonly SchemaVersion[],
): Entry[] {
  const entries = [...removalOf(state, versions)];
  if (versions.length < state.versionsOf(subject).length) return entries;
  if (state.configs.has(subject))
    entries.push({ type: 'config', scope: subject, config: undefined });
  if (state.modes.has(subject)) entries.push({ type: 'mode', scope: subject, mode: undefined });
  return entries;
}
