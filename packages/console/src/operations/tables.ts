/** The Iceberg tables of a topic. */
import { describeTables } from '@odradek/operations/iceberg';
import { HttpError } from '@odradek/rest';
import { connectorsInUse } from './connect.ts';
import { name, query } from './operation.ts';

export const tableOperations = {
  topicTables: query({ topic: name }, async ({ topic }, session) => {
    const groups = await session.groups.get();
    const tables = await describeTables(session.admin, { topic, groups, nowMs: Date.now() });
    if (tables.length === 0) return [];
    // The condition of a table matters most while Connect fails.
    const connectors = await connectorsInUse(session).catch((error: unknown) => {
      if (!(error instanceof HttpError)) throw error;
      return undefined;
    });
    return tables.map(({ group, connector, report, condition }) => {
      const own = connectors?.find((each) => each.name === connector);
      return {
        group,
        connector,
        condition,
        table: report.table,
        isCreated: report.uuid !== undefined,
        intervalMs: report.intervalMs,
        connectorState: own?.state,
        isLeftOver: connector !== undefined && connectors !== undefined && own === undefined,
      };
    });
  }),
};
