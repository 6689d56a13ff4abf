import {
  type Properties,
  RetriableError,
  type SourceRecord,
  type SourceTask,
  sourceConnector,
} from '@odradek/connect';
import { only, otherInCapture, unsupportedInCapture } from '../capture/java-settings.ts';
import { capture } from '../capture/phases.ts';
import { resolved } from '../capture/settings.ts';
import {
  connectionFault,
  isSameServer,
  rivalsOf,
  settingFaults,
  topicFaults,
} from '../capture/validation.ts';
import { markingOutages } from '../sql/outage.ts';
import { allTables, examineServer } from './catalog.ts';
import { MysqlLog } from './change-log.ts';
import { MysqlConnection } from './connection.ts';
import { isCaptured, mysqlSettings, serverOf } from './settings.ts';

const ALL_GTIDS = 'the connector always reads the transactions of all servers';
const USE_SSL_MODE = 'use database.ssl.mode';
/** What a snapshot meets if a table is changed before its turn. */
const migrated = /^ER_(TABLE_DEF_CHANGED|NO_SUCH_TABLE|BAD_FIELD_ERROR|LOCK_WAIT_TIMEOUT)$/;

export const mysqlSource = sourceConnector({
  name: 'io.debezium.connector.mysql.MySqlConnector',
  aliases: ['io.debezium.connector.mariadb.MariaDbConnector'],
  summary: 'Captures the rows of MySQL or MariaDB tables, and then each change to them.',
  settings: mysqlSettings,
  supportsExactlyOnce: true,
  unsupported: {
    ...unsupportedInCapture,
    'gtid.source.includes': ALL_GTIDS,
    'gtid.source.excludes': ALL_GTIDS,
    'include.query': only('false', 'events never include the SQL statement'),
    'database.initial.statements': 'put the statements in the server variable init_connect',
    'database.ssl.truststore': 'use database.ssl.ca',
    'database.ssl.keystore': 'authentication with a client certificate is not supported',
    'database.useSSL': only('false', USE_SSL_MODE),
    'database.requireSSL': only('false', USE_SSL_MODE),
    'database.verifyServerCertificate': only('false', USE_SSL_MODE),
  },
  otherSettings: [
    ...otherInCapture,
    'database.whitelist',
    'database.blacklist',
    'connect.keep.alive*',
    'connect.timeout.ms',
    'database.allowPublicKeyRetrieval',
    'database.connectionTimeZone',
    'database.serverTimezone',
    'database.server.id.offset',
    'gtid.source.filter.dml.events',
    'min.row.count.to.stream.results',
    'use.nongraceful.disconnect',
  ],

  async validate(_, context): Promise<Properties> {
    const faults = settingFaults(context.properties);
    if (Object.keys(faults).length > 0) return faults;
    const { config, properties } = resolved(mysqlSettings, context.properties);
    const rivals = rivalsOf(context, /mysql|mariadb/i);
    const twin = rivals.find(
      (each) =>
        isSameServer(properties, each, 3306) &&
        Number(each['database.server.id']) === config['database.server.id'],
    );
    if (twin !== undefined)
      return {
        'database.server.id': `the connector ${twin['name']} has the same number, and the server would disconnect them in turn: choose another`,
      };
    try {
      using sql = await MysqlConnection.open(serverOf(config), context.signal);
      await examineServer(sql);
      const all = await allTables(sql);
      const tables = all.filter(({ space, table }) => isCaptured(config, space, table));
      return topicFaults(properties, rivals, 'database', tables);
    } catch (error) {
      return connectionFault(error, context.properties);
    }
  },

  read: (task) => markingOutages(read(task)),
});

async function* read(given: SourceTask<unknown>): AsyncGenerator<readonly SourceRecord[]> {
  const task = { ...given, ...resolved(mysqlSettings, given.properties) };
  using sql = await MysqlConnection.open(serverOf(task.config), task.signal);
  try {
    yield* capture(task, new MysqlLog(sql, task, await examineServer(sql)));
  } catch (cause) {
    if (!(cause instanceof Error && 'code' in cause && migrated.test(String(cause.code))))
      throw cause;
    throw new RetriableError(
      `a table was changed during the snapshot, which goes on: ${cause.message}`,
      { cause },
    );
  }
}
