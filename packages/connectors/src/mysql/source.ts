import { type Properties, sourceConnector } from '@odradek/connect';
import { capture } from '../capture/phases.ts';
import { unsupportedInCapture } from '../capture/settings.ts';
import { mysqlTlsModes } from '../sql/server.ts';
import { examineServer } from './catalog.ts';
import { MysqlLog } from './change-log.ts';
import { MysqlConnection } from './connection.ts';
import { mysqlSettings } from './settings.ts';

const NO_GTIDS = 'offsets are positions in the files of one server';

export const mysqlSource = sourceConnector({
  name: 'io.debezium.connector.mysql.MySqlConnector',
  aliases: ['io.debezium.connector.mariadb.MariaDbConnector'],
  summary: 'Captures the rows of MySQL or MariaDB tables, and then each change to them.',
  settings: mysqlSettings,
  supportsExactlyOnce: true,
  unsupported: {
    ...unsupportedInCapture,
    'gtid.source.includes': NO_GTIDS,
    'gtid.source.excludes': NO_GTIDS,
    'include.query': 'events do not have the SQL statement',
    'database.initial.statements': "use the server's init_connect",
    'database.ssl.truststore': 'use database.ssl.ca',
    'database.ssl.keystore': 'there is no login by certificate',
  },

  validate: (config): Properties =>
    config['skipped.operations'].includes('t')
      ? {}
      : {
          'skipped.operations':
            'skipped.operations must include t: TRUNCATE is not captured on MySQL',
        },

  async *read(task) {
    const { config } = task;
    const server = {
      host: config['database.hostname'],
      port: config['database.port'],
      user: config['database.user'],
      password: config['database.password'],
      database: '',
      tls: mysqlTlsModes[config['database.ssl.mode']],
      files: { ca: config['database.ssl.ca'] },
    };
    using sql = await MysqlConnection.open(server, task.signal);
    yield* capture(task, new MysqlLog(sql, config, await examineServer(sql)));
  },
});
