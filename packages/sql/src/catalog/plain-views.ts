/**
 * A plain view is a query with a name. It has no topic, but shares the names of topics, so the
 * ACLs for its name say who sees it. Its rows are read with the rights of the querying user.
 */
import { createHash } from 'node:crypto';
import type { Admin } from '@odradek/client';
import { sqlColumns } from '@odradek/records/type-schema';
import { Limiter } from '@odradek/world';
import * as z from 'zod/mini';
import { namesOf } from '../model/names.ts';
import { SqlError, sqlStates } from '../model/sql-error.ts';
import { quotedName } from '../model/types.ts';
import { topicNamed } from './topics.ts';

export const PLAIN_VIEW_FORMAT = 1;
const REQUESTS_MAX = 16;

export const storedPlainView = z.object({
  version: z.literal(PLAIN_VIEW_FORMAT),
  name: z.string(),
  /** The names that its statement gives to the first columns. */
  columnNames: z.array(z.string()),
  query: z.string(),
  /** The name by which the query may know the database. */
  database: z.optional(z.string()),
  /** As they were at its creation. Only lists of columns use them. */
  columns: sqlColumns,
  /** The topics and views that the query names. */
  inputs: z.array(z.string()),
  owner: z.string(),
});

export type PlainView = z.infer<typeof storedPlainView>;

/** By name. A view in a format that this release does not know is `undefined`. */
export type PlainViews = ReadonlyMap<string, PlainView | undefined>;

/** How a materialized view or a stream remembers a plain view that went into its plan. */
export interface UsedView {
  readonly name: string;
  readonly digest: string;
}

/** Sorted by name. */
export async function visiblePlainViews(admin: Admin, views: PlainViews): Promise<PlainView[]> {
  const all = [...views.keys()].sort().flatMap((name) => views.get(name) ?? []);
  const limiter = new Limiter(() => REQUESTS_MAX);
  const topics = await Promise.all(
    all.map(({ name }) => limiter.run(() => topicNamed(admin, name))),
  );
  return all.filter((_, index) => topics[index] !== 'hidden');
}

/** The exact name comes before one in another case. */
export function plainViewName(views: PlainViews, wanted: readonly string[]): string | undefined {
  const folded = wanted.map((name) => name.toLowerCase());
  return (
    wanted.find((name) => views.has(name)) ??
    views.keys().find((name) => folded.includes(name.toLowerCase()))
  );
}

/** `undefined` if the path means a topic, or nothing that the user may see. */
export async function findPlainView(
  admin: Admin,
  views: PlainViews,
  path: readonly string[],
  database: string | undefined,
): Promise<PlainView | undefined> {
  const wanted = namesOf(path, database);
  const name = plainViewName(views, wanted);
  if (name === undefined) return undefined;
  for (const each of wanted) {
    if (each === name) break;
    if (typeof (await topicNamed(admin, each)) === 'object') return undefined;
  }
  const topic = await topicNamed(admin, name);
  if (topic === 'hidden') return undefined;
  if (topic === 'missing') return readablePlainView(views, name);
  throw new SqlError(
    sqlStates.duplicateTable,
    `${name} is a view, but a topic of that name has been created since. Drop the view, or delete the topic.`,
  );
}

export function readablePlainView(views: PlainViews, name: string): PlainView {
  const view = views.get(name);
  if (view === undefined) throw unreadableView(name);
  return view;
}

export function unreadableView(name: string): SqlError {
  return new SqlError(
    sqlStates.notSupported,
    `The view ${name} was stored by a later release of Odradek. Upgrade this SQL service.`,
  );
}

export function cycleText(name: string): string {
  return `The view ${name} would read itself, directly or through other views.`;
}

/** What follows the name in its statement. */
export function definitionOf({ columnNames, query }: Pick<PlainView, 'columnNames' | 'query'>) {
  const list = columnNames.length === 0 ? '' : `(${columnNames.map(quotedName).join(', ')}) `;
  return `${list}AS ${query}`;
}

export function usedViewOf(view: PlainView): UsedView {
  const digest = createHash('sha256').update(definitionOf(view)).digest('hex').slice(0, 16);
  return { name: view.name, digest };
}

/** What the user of a materialized view or a stream must know if these have been replaced since. */
export function outdatedText(
  reader: string,
  used: readonly UsedView[] | undefined,
  views: PlainViews,
): string | undefined {
  const isOutdated = used?.some(({ name, digest }) => {
    const view = views.get(name);
    return view === undefined || usedViewOf(view).digest !== digest;
  });
  return isOutdated
    ? `${reader} goes on with the former query of a plain view that it reads. Run its statement again with OR REPLACE.`
    : undefined;
}
