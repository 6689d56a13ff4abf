/** Which views read which. */
import type { CatalogContents } from '../../catalog/stored-catalog.ts';
import { type StoredView, type ViewVersion, versionsOf } from '../../catalog/stored-view.ts';
import { SqlError, sqlStates } from '../../model/sql-error.ts';

export function readersOf({ views }: CatalogContents, name: string): StoredView[] {
  return [...views.values()].filter(
    (view) =>
      view.phase.type !== 'dropping' &&
      inputsOf(view).some((topic) => writerOf(views, topic)?.name === name),
  );
}

/** The plain views that read a topic or a view, directly or not. */
export function plainReadersOf({ plainViews }: CatalogContents, name: string): string[] {
  const names = new Set([name]);
  // The set grows while it is read.
  for (const each of names)
    for (const [reader, view] of plainViews) if (view?.inputs.includes(each)) names.add(reader);
  return [...names].slice(1);
}

/** The materialized views and streams that have a plain view in their plans. */
export function usersOf({ views }: CatalogContents, name: string): StoredView[] {
  return [...views.values()].filter(
    (view) =>
      view.phase.type !== 'dropping' &&
      versionsOf(view).some(({ plainViews }) => plainViews?.some((used) => used.name === name)),
  );
}

/** Refuses inputs through which a view would read its own records, and those that are about to vanish. */
export function checkInputs(
  { views }: CatalogContents,
  name: string,
  inputs: ViewVersion['inputs'],
): void {
  const topics = new Set(inputs.map(({ topic }) => topic));
  // The set grows while it is read.
  for (const topic of topics) {
    const writer = writerOf(views, topic);
    if (topic === name || writer?.name === name)
      throw new SqlError(
        sqlStates.invalidStatement,
        `${name} would read its own records, directly or through other views.`,
      );
    if (writer?.phase.type === 'dropping')
      throw new SqlError(sqlStates.unknownTable, `The view ${writer.name} is being dropped.`);
    for (const input of writer ? inputsOf(writer) : []) topics.add(input);
  }
}

function inputsOf(view: StoredView): string[] {
  return versionsOf(view).flatMap(({ inputs }) => inputs.map(({ topic }) => topic));
}

function writerOf(views: CatalogContents['views'], topic: string): StoredView | undefined {
  const rejecting = views.get(topic.replace(/-rejected$/, ''));
  return views.get(topic) ?? (rejecting?.rejectedTopicId === undefined ? undefined : rejecting);
}
