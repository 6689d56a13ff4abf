import { type SourceRecord, type SourceTask, sourceConnector } from '@odradek/connect';
import { pause } from '@odradek/world/node';
import { markingOutages } from '../sql/outage.ts';
import { eachUnlessSilent, unlessSilent } from '../tasks/silence.ts';
import { checkConnection, openDatabase, otherConnectionSettings } from './connection.ts';
import type { Database, TableName } from './database.ts';
import { type Origin, PolledQuery } from './polled-query.ts';
import { tablesUnclear } from './problems.ts';
import { type SourceConfig, sourceSettings, validateSource } from './source-settings.ts';

const USE_QUERY = 'write your own SELECT in the setting query instead';
const USE_LISTS = 'use table.whitelist and table.blacklist, with qualified names if necessary';

export const jdbcSource = sourceConnector({
  name: 'io.confluent.connect.jdbc.JdbcSourceConnector',
  aliases: ['io.aiven.connect.jdbc.JdbcSourceConnector'],
  summary:
    'Polls PostgreSQL, MySQL, MariaDB or SQLite for new rows in tables or in the result of a query.',
  settings: sourceSettings,
  unsupported: {
    'query.suffix': { reason: USE_QUERY, unless: [''] },
    'timestamp.initial': USE_QUERY,
    'timestamp.granularity': { reason: USE_QUERY, unless: ['connect_logical'] },
    'schema.pattern': USE_LISTS,
    'catalog.pattern': USE_LISTS,
    'table.include.list': USE_LISTS,
    'table.exclude.list': USE_LISTS,
    'transaction.isolation.mode': {
      reason: 'the connector uses the default isolation level of the database',
      unless: ['DEFAULT'],
    },
  },
  otherSettings: [
    ...otherConnectionSettings,
    'validate.non.null',
    'table.poll.interval.ms',
    'query.retry.attempts',
  ],
  validate: (config, { signal }) =>
    validateSource(config) ?? checkConnection(config, 'read', signal),

  read: (task) => markingOutages(read(task)),
});

async function* read(task: SourceTask<SourceConfig>): AsyncGenerator<readonly SourceRecord[]> {
  const { config } = task;
  using database = await openDatabase(task, 'read');
  const queries = new Map<string, PolledQuery>();
  do {
    for (const origin of await unlessSilent(task, originsOf(database, task))) {
      const query =
        queries.get(origin.from) ??
        new PolledQuery(database, task, origin, await task.offsetOf(origin.partition));
      queries.set(origin.from, query);
      yield* eachUnlessSilent(task, query.poll(origin.identity));
    }
  } while (await pause(config['poll.interval.ms'], task.signal));
}

async function originsOf(
  database: Database,
  task: SourceTask<SourceConfig>,
): Promise<readonly Origin[]> {
  const { config } = task;
  const { query, 'table.whitelist': wanted, 'table.blacklist': unwanted } = config;
  // The line break ends a comment.
  if (query !== '')
    return [{ name: '', from: `(${query.replace(/;$/, '')}\n)`, partition: { source: 'query' } }];
  const isIn = (list: readonly string[], table: TableName): boolean =>
    list.some((name) => name === table.at(-1) || name === table.join('.'));
  const tables = await database.tables();
  const missing = wanted.find((each) => !tables.some(({ name }) => isIn([each], name)));
  if (missing !== undefined)
    throw new Error(`the table ${missing} of table.whitelist does not exist`);
  const isOfType = (isView: boolean): boolean =>
    config['table.types'].some((type) => /view/i.test(type) === isView);
  const origins = tables
    .filter(({ name, isView }) => (wanted.length === 0 ? isOfType(isView) : isIn(wanted, name)))
    .filter(({ name }) => !isIn(unwanted, name))
    .map(({ name: table, identity }) => ({
      identity,
      name: table.at(-1) ?? '',
      from: table.map(database.quote).join('.'),
      partition: { table: table.join('.') },
    }));
  const twins = Map.groupBy(origins, ({ name }) => name)
    .values()
    .find((each) => each.length > 1);
  const shared = twins && `${twins.map(({ from }) => from).join(' and ')} share a topic`;
  task.setProblem(tablesUnclear(), origins.length === 0 ? 'there is no table to read' : shared);
  return origins;
}
