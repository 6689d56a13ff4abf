/** `DROP`, and `ALTER … PAUSE | RESUME`. They mark the view in the catalog, which the workers follow. */
import { pauseOn } from '@odradek/world';
import { some } from '@odradek/world/text';
import { nextOf, type StoredView, versionsOf, withVersions } from '../../catalog/stored-view.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';
import { beingDropped } from './creation.ts';
import { plainReadersOf, readersOf } from './dependencies.ts';
import type { Actor, OwnParts } from './parts.ts';
import { areStopped, SETTLING_MS_MAX, settle } from './transitions.ts';
import { demand, listOf, visibleNames } from './user-rights.ts';

const STOP_POLL_MS = 100;

/** Each resolves with its warnings. */
export async function dropView(
  parts: OwnParts,
  { admin, registry }: Actor,
  { name, topicId }: StoredView,
): Promise<string[]> {
  await demand(admin, name, 'delete', 'drop this view');
  let readers: string[] = [];
  await parts.catalog.changeView(name, (now, contents) => {
    if (now?.topicId !== topicId || now.phase.type === 'dropping') return now;
    readers = readersOf(contents, name).map((reader) => reader.name);
    if (readers.length > 0) return now;
    const retired = now.retired.concat(nextOf(now)?.applicationId ?? []);
    return { ...now, retired, phase: { type: 'dropping', sinceMs: parts.platform.clock.nowMs() } };
  });
  if (readers.length > 0) {
    const visible = await visibleNames(admin, readers);
    const which = visible.length > 0 ? `: ${some(visible)}` : '';
    const hidden =
      visible.length < readers.length
        ? ' You may not see all of them, so ask an administrator.'
        : '';
    throw new SqlError(
      sqlStates.invalidStatement,
      `Other views read ${name}${which}. Drop those first.${hidden}`,
    );
  }
  const plain = plainReadersOf(parts.catalog.known, name);
  const warnings =
    plain.length === 0
      ? []
      : [`Plain views fail until ${name} exists again${await listOf(admin, plain)}`];
  if (await settle({ ...parts, registry }, name, 'dropping')) return warnings;
  return [`A worker has not stopped ${name} yet. Its topics are deleted when it has.`, ...warnings];
}

export async function pauseView(
  parts: OwnParts,
  actor: Actor,
  view: StoredView,
): Promise<string[]> {
  await alter(parts, actor, view, (now) => ({ ...now, isPaused: true }));
  const ids = versionsOf(view).map(({ applicationId }) => applicationId);
  const { clock } = parts.platform;
  const dueMs = clock.monotonicMs() + SETTLING_MS_MAX;
  while (!(await areStopped(parts.catalog.admin, ids))) {
    if (clock.monotonicMs() > dueMs || parts.stopping.aborted)
      return [`A worker has not stopped ${view.name} yet.`];
    await pauseOn(clock, STOP_POLL_MS, parts.stopping);
  }
  return [];
}

export async function resumeView(
  parts: OwnParts,
  actor: Actor,
  view: StoredView,
): Promise<string[]> {
  await alter(parts, actor, view, (now) =>
    withVersions({ ...now, isPaused: false }, ({ problem, ...version }) => ({
      ...version,
      ...(problem?.gaps && { acceptedGaps: { ...version.acceptedGaps, ...problem.gaps } }),
    })),
  );
  return versionsOf(view).some(({ problem }) => problem?.gaps !== undefined)
    ? [`${view.name} goes on without the records that were deleted before it had read them.`]
    : [];
}

async function alter(
  { catalog }: OwnParts,
  { admin }: Actor,
  { name, topicId }: StoredView,
  change: (view: StoredView) => StoredView,
): Promise<void> {
  await demand(admin, name, 'write', 'pause or resume this view');
  await catalog.changeView(name, (now) => {
    if (now?.topicId !== topicId || now.phase.type === 'dropping') throw beingDropped(name);
    return change(now);
  });
}
