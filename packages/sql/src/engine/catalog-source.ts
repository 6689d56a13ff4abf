/** What PostgreSQL's system catalog lists: the topics and views that the user may read. */
import { listedColumns } from '../catalog/listed-columns.ts';
import { listedTopics } from '../catalog/listed-topics.ts';
import { visiblePlainViews } from '../catalog/plain-views.ts';
import type { TableSources } from '../catalog/table.ts';
import type { CatalogSource, Relation } from '../postgres/catalog/index.ts';
import type { Task } from './messages.ts';

export function catalogSourceOf(sources: TableSources, task: Task): CatalogSource {
  const { user, timeZone, connection, views, plainViews } = task;
  const relationOf = (name: string): Relation => {
    const view = views.get(name);
    if (view?.kind !== 'table') return { name, kind: 'table' };
    return { name, kind: 'materialized view', inputs: view.inputs ?? [] };
  };
  return {
    ...{ user, timeZone, connection },
    async relations(isNamed) {
      const isWanted = (name: string) => views.has(name) || isNamed(name);
      const admin = sources.client.admin();
      const [topics, plain] = await Promise.all([
        listedTopics(admin, isWanted),
        visiblePlainViews(admin, plainViews),
      ]);
      return [
        ...topics.filter((name) => !plain.some((view) => view.name === name)).map(relationOf),
        ...plain.map(
          ({ name, query, inputs }): Relation => ({
            name,
            kind: 'view',
            definition: query,
            inputs,
          }),
        ),
      ];
    },
    async columnsOf(names) {
      const stored = names.flatMap((name) => plainViews.get(name) ?? []);
      const topics = names.filter((name) => plainViews.get(name) === undefined);
      const ofViews = stored.map(({ name, columns }) => [name, columns] as const);
      return new Map([...(await listedColumns(sources, user, topics)), ...ofViews]);
    },
  };
}
