import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { isIncluded, namePatterns } from '../capture/filters.ts';
import { isHelper } from '../capture/helper-tables.ts';
import { type CaptureConfig, captureSettings } from '../capture/settings.ts';
import { mysqlTlsModes, type Server } from '../sql/server.ts';

const systemDatabases = new Set(['mysql', 'sys', 'information_schema', 'performance_schema']);

export const mysqlSettings = {
  ...captureSettings,
  'database.port': setting.positive("The server's port.", 3306),
  'database.server.id': setting.parsed(
    serverId,
    'LONG',
  )(
    "The connector's server id for replication. No server or other connector may use the same number.",
  ),
  'database.ssl.mode': setting.oneOf(
    'disabled',
    'preferred',
    'required',
    'verify_ca',
    'verify_identity',
  )("Whether the connection uses TLS, and how the server's certificate is verified.", 'preferred'),
  'database.ssl.ca': setting.string(
    "A PEM file with the certificates to trust. If this is set, the server's certificate is verified in every mode that uses TLS.",
    null,
  ),
  'database.include.list': namePatterns('Regular expressions for the databases to capture.', null),
  'database.exclude.list': namePatterns('Databases to leave out.', null),
  'snapshot.locking.mode': setting.oneOf('minimal', 'none')(
    'On MySQL, `minimal` briefly blocks writes when the snapshot begins, if the connector can get the lock. Without the lock, and with `none`, a change made at that moment may appear both in the snapshot and as a change event.',
    'minimal',
  ),
  'bigint.unsigned.handling.mode': setting.oneOf('long', 'precise')(
    'How `BIGINT UNSIGNED` columns are represented in events. With `long`, values of 2^63 and above become negative.',
    'long',
  ),
  'include.schema.changes': setting.boolean(
    'Whether the DDL statements of captured tables are written to the topic whose name is the value of `topic.prefix`.',
    false,
  ),
};

export type MysqlConfig = ConfigOf<typeof mysqlSettings> & CaptureConfig;

export function serverOf(config: MysqlConfig): Server {
  return {
    host: config['database.hostname'],
    port: config['database.port'],
    user: config['database.user'],
    password: config['database.password'],
    database: '',
    tls: mysqlTlsModes[config['database.ssl.mode']],
    files: { ca: config['database.ssl.ca'] },
  };
}

/** The signal table is read even if it is not captured. */
export function isRead(config: MysqlConfig, db: string, table: string): boolean {
  return `${db}.${table}` === config['signal.data.collection'] || isCaptured(config, db, table);
}

export function isCaptured(config: MysqlConfig, db: string, table: string): boolean {
  return isListed(config, db, table) && !isHelper(config['table.include.list']?.entries, db, table);
}

export function isListed(config: MysqlConfig, db: string, table: string): boolean {
  return (
    !systemDatabases.has(db) &&
    isIncluded(config, 'database', db) &&
    isIncluded(config, 'table', `${db}.${table}`)
  );
}

function serverId(text: string): number {
  if (/^[1-9]\d*$/.test(text) && Number(text) < 2 ** 32) return Number(text);
  throw new ConfigError('must be from 1 to 4294967295');
}
