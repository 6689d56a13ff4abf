/** Modes: whether a subject takes new schemas, none, or those with ids from another registry. */
import { type Mode, modes } from '../model/config.ts';
import { errors } from '../model/errors.ts';
import { checkScope, contextOf, GLOBAL_SCOPE, isInScope, qualified } from '../model/subjects.ts';
import type { Entry } from '../store/entries.ts';
import type { RegistryState } from '../store/state.ts';
import type { Decision } from './catalog.ts';
import { removalOf } from './removal.ts';

/** The scopes whose settings apply, the nearest first. */
export function scopesOf(scope: string): readonly string[] {
  return [scope, qualified(contextOf(scope)), GLOBAL_SCOPE];
}

/** These have a config and a mode even if none was set. */
export function isTopScope(scope: string): boolean {
  return scope === '' || scope === GLOBAL_SCOPE;
}

export function modeInForce(state: RegistryState, scope: string): Mode {
  const all = scopesOf(scope).flatMap((each) => state.modes.get(each) ?? []);
  return all.includes('READONLY_OVERRIDE') ? 'READONLY_OVERRIDE' : (all[0] ?? 'READWRITE');
}

export function ownMode(state: RegistryState, scope: string): Mode | undefined {
  return state.modes.get(scope) ?? (isTopScope(scope) ? 'READWRITE' : undefined);
}

export function checkWritable(state: RegistryState, scope: string): void {
  if (!modeInForce(state, scope).startsWith('READONLY')) return;
  const what = scope === '' ? 'The registry' : `Subject '${scope}'`;
  throw errors.notPermitted(`${what} is in read-only mode. Change that with PUT /mode.`);
}

export function setMode(
  state: RegistryState,
  scope: string,
  { mode: text, force }: { readonly mode?: string | undefined; readonly force: boolean },
): Decision<{ mode: Mode | undefined }> {
  checkScope(scope);
  const mode = modes.find((each) => each === text?.toUpperCase());
  if (text !== undefined && mode === undefined) throw errors.invalidMode(text, modes);
  const beginsImport = mode === 'IMPORT' && modeInForce(state, scope) !== 'IMPORT' && !force;
  const cleared = beginsImport ? clearForImport(state, scope) : [];
  return { entries: [...cleared, { type: 'mode', scope, mode }], result: { mode } };
}

/** Imported ids must not collide with existing ones. */
function clearForImport(state: RegistryState, scope: string): readonly Entry[] {
  const versions = state.versionsIn(scope);
  if (versions.every(({ deleted }) => deleted)) return removalOf(state, versions);
  throw errors.notPermitted('Cannot import where subjects exist. Delete them, or add force=true.');
}

export function deleteMode(
  state: RegistryState,
  scope: string,
  { recursive }: { readonly recursive: boolean },
): Decision<{ mode: Mode | undefined }> {
  const mode = ownMode(state, scope);
  if (mode === undefined && !recursive) throw errors.subjectNotFound(scope);
  const scopes = recursive
    ? [...state.modes.keys()].filter((each) => isInScope(each, scope))
    : [scope];
  return {
    entries: scopes.map((each) => ({ type: 'mode', scope: each, mode: undefined })),
    result: { mode },
  };
}
