/**
 * The steps that finish a replacement or a drop. Each follows from the catalog and may be repeated, so the service
 * that got the statement and all workers take them, and any of them may die.
 */
import { type Admin, isBrokerError } from '@odradek/client';
import { type RegistryClient, RegistryError } from '@odradek/client/schema-registry';
import { pauseOn } from '@odradek/world';
import { nextOf, type StoredView, versionIdOf, versionsOf } from '../../catalog/stored-view.ts';
import type { OwnParts } from './parts.ts';

/** With the registry of whoever takes the step. */
type Parts = OwnParts & { readonly registry: RegistryClient | undefined };

/** More than a dead worker needs to lose its place in a group. */
export const SETTLING_MS_MAX = 30_000;
const SETTLING_POLL_MS = 100;
/** Until then, a worker whom the registry refuses leaves a drop to those that it may accept. */
const SUBJECTS_MS_MAX = 60_000;

/** Takes the steps that are possible now. */
export async function advance(parts: Parts, view: StoredView): Promise<void> {
  if (view.phase.type === 'dropping') return finishDrop(parts, view);
  if (view.phase.type === 'switching') await finishSwitch(parts, view);
  for (const id of view.retired)
    if (await deleteApplication(parts.catalog.admin, id))
      await parts.catalog.changeView(
        view.name,
        (now) => now && { ...now, retired: now.retired.filter((each) => each !== id) },
      );
}

/** Resolves with whether the view has left that phase in time. */
export async function settle(
  parts: Parts,
  name: string,
  phase: 'switching' | 'dropping',
): Promise<boolean> {
  const { clock } = parts.platform;
  const dueMs = clock.monotonicMs() + SETTLING_MS_MAX;
  for (let pauseMs = 0; ; pauseMs = SETTLING_POLL_MS) {
    const view = (await parts.catalog.contents()).views.get(name);
    if (view?.phase.type !== phase) return true;
    if (clock.monotonicMs() > dueMs || parts.stopping.aborted) return false;
    await pauseOn(clock, pauseMs, parts.stopping);
    await advance(parts, view);
  }
}

/** Deletes its internal topics and its group. Resolves with `false` if a worker still runs it. */
export async function deleteApplication(admin: Admin, id: string): Promise<boolean> {
  if (!(await areStopped(admin, [id]))) return false;
  for (const topic of await admin.listTopics())
    if (topic.name.startsWith(`${id}-`)) await deleteTopic(admin, topic.id);
  try {
    await admin.deleteGroups([id]);
  } catch (error) {
    if (isBrokerError(error, 'NON_EMPTY_GROUP')) return false;
    if (!isBrokerError(error, 'GROUP_ID_NOT_FOUND')) throw error;
  }
  return true;
}

/** By its id, so that a later topic of the same name stays. */
export async function deleteTopic(admin: Admin, id: string): Promise<void> {
  try {
    await admin.deleteTopics([{ id }]);
  } catch (error) {
    const names = ['UNKNOWN_TOPIC_ID', 'UNKNOWN_TOPIC_OR_PARTITION'] as const;
    if (!names.some((name) => isBrokerError(error, name))) throw error;
  }
}

export async function areStopped(admin: Admin, ids: readonly string[]): Promise<boolean> {
  const groups = await admin.describeGroups([...new Set(ids)], { skipMissing: true });
  return groups.every(({ members }) => members.length === 0);
}

async function finishSwitch({ catalog }: OwnParts, view: StoredView): Promise<void> {
  const ids = versionsOf(view).map(({ applicationId }) => applicationId);
  if (!(await areStopped(catalog.admin, ids))) return;
  const stopped = versionsOf(view).map(versionIdOf).join();
  await catalog.changeView(view.name, (now) => {
    const next = now && nextOf(now);
    if (now?.phase.type !== 'switching' || next === undefined) return now;
    if (versionsOf(now).map(versionIdOf).join() !== stopped) return now;
    const { applicationId } = now.current;
    const retired = next.applicationId === applicationId ? [] : [applicationId];
    return {
      ...now,
      current: next,
      phase: { type: 'steady' },
      retired: [...now.retired, ...retired],
    };
  });
}

async function finishDrop(parts: Parts, view: StoredView): Promise<void> {
  const { catalog } = parts;
  const { name, topicId, rejectedTopicId } = view;
  for (const id of [...versionsOf(view).map((each) => each.applicationId), ...view.retired])
    if (!(await deleteApplication(catalog.admin, id))) return;
  // Subjects have no ids. They may by now belong to a new view, or to another topic of that name.
  const successor = (await catalog.admin.listTopics()).find((topic) => topic.name === name);
  if ((await catalog.contents()).views.get(name)?.topicId !== topicId) return;
  if (successor === undefined || successor.id === topicId) await deleteSubjects(parts, view);
  if (rejectedTopicId !== undefined) await deleteTopic(catalog.admin, rejectedTopicId);
  await deleteTopic(catalog.admin, topicId);
  await catalog.changeView(name, (now) => (now?.topicId === topicId ? undefined : now));
}

async function deleteSubjects(
  { platform, registry, report }: Parts,
  { name, phase }: StoredView,
): Promise<void> {
  const isOverdue = 'sinceMs' in phase && platform.clock.nowMs() - phase.sinceMs > SUBJECTS_MS_MAX;
  for (const subject of [`${name}-key`, `${name}-value`])
    for (const permanent of [false, true])
      await registry?.delete(subject, { permanent }).catch((error: unknown) => {
        const status = error instanceof RegistryError ? error.status : undefined;
        if (status === 404) return;
        // With 422, another schema refers to it, or the subject is read-only.
        if (status !== 422 && !isOverdue) throw error;
        report.warn('a subject of a dropped view stays', { subject, error: String(error) });
      });
}
