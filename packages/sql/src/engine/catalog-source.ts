/** What PostgreSQL's system catalog lists: the topics and views that the user may read. */
import { listedColumns } from '../catalog/listed-columns.ts';
import { listedTopics } from '../catalog/listed-topics.ts';
import type { TableSources } from '../catalog/table.ts';
import type { CatalogSource, Relation } from '../postgres/catalog/index.ts';
import type { Task } from './messages.ts';

export function catalogSourceOf(sources: TableSources, task: Task): CatalogSource {
  const { user, timeZone, connection, views } = task;
  const relationOf = (name: string): Relation => {
    const view = views.get(name);
    if (view?.kind !== 'table') return { name, kind: 'table' };
    return { name, kind: 'materialized view', inputs: view.inputs ?? [] };
  };
  return {
    ...{ user, timeZone, connection },
    async relations(isNamed) {
      const isWanted = (name: string) => views.has(name) || isNamed(name);
      return (await listedTopics(sources.client.admin(), isWanted)).map(relationOf);
    },
    columnsOf: (names) => listedColumns(sources, user, names),
  };
}
