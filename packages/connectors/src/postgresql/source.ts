import {
  ConfigError,
  type Properties,
  type SourceRecord,
  type SourceTask,
  sourceConnector,
} from '@odradek/connect';
import { matcherOf } from '../capture/filters.ts';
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
import { identityFault } from '../sql/server.ts';
import { PostgresLog } from './change-log.ts';
import { PostgresConnection } from './connection.ts';
import { isCaptured, type PostgresConfig, postgresSettings, serverOf } from './settings.ts';
import { keptLog, leftovers } from './traces.ts';

export const postgresSource = sourceConnector({
  name: 'io.debezium.connector.postgresql.PostgresConnector',
  summary: 'Captures the rows of PostgreSQL tables, and then each change to them.',
  settings: postgresSettings,
  supportsExactlyOnce: true,
  unsupported: {
    ...unsupportedInCapture,
    'slot.drop.on.stop': only(
      'false',
      'the connector never drops its slot; odradek connect delete prints the statements that do',
    ),
    'flush.lsn.source': only(
      'true',
      'the connector always advances the replication slot to its committed offsets',
    ),
    'replica.identity.autoset.values':
      'set the replica identity of each table yourself, with ALTER TABLE … REPLICA IDENTITY',
    'database.initial.statements':
      'set session parameters for the database user with ALTER ROLE … SET',
    'database.sslpassword': 'use a private key that is not encrypted',
    'message.prefix.include.list': 'logical decoding messages are not captured',
    'money.fraction.digits': only('2', 'money values are always read with two decimal places'),
  },
  otherSettings: [
    ...otherInCapture,
    'schema.whitelist',
    'schema.blacklist',
    'database.whitelist',
    'database.include.list',
    'database.server.id',
    'database.tcpKeepAlive',
    // As in Debezium, there is no such topic for PostgreSQL.
    'include.schema.changes',
    'lsn.flush.timeout.*',
    'message.prefix.exclude.list',
    'schema.refresh.mode',
    'slot.max.retries',
    'slot.retry.delay.ms',
    'status.update.interval.ms',
    'xmin.fetch.interval.ms',
  ],

  async validate(_, context): Promise<Properties> {
    const faults = settingFaults(context.properties);
    if (Object.keys(faults).length > 0) return faults;
    const { config, properties } = resolved(postgresSettings, context.properties);
    const ofIdentity = identityFault(serverOf(config));
    if (ofIdentity !== undefined) return { 'database.sslcert': ofIdentity };
    const rivals = rivalsOf(context, /postgres/i);
    const conflicts = { ...databaseFault(config, properties), ...slotFault(properties, rivals) };
    if (Object.keys(conflicts).length > 0) return conflicts;
    try {
      using sql = await PostgresConnection.open(serverOf(config), context.signal);
      await checkServer(sql, config);
      const rows = await sql.query<[string, string]>(
        "SELECT schemaname, tablename FROM pg_tables WHERE schemaname !~ '^(pg_|information_schema$)'",
      );
      const tables = rows
        .map(([space, table]) => ({ space, table, name: `${space}.${table}` }))
        .filter((table) => isCaptured(config, table));
      return topicFaults(properties, rivals, 'schema', tables);
    } catch (error) {
      return connectionFault(error, context.properties);
    }
  },

  read: (task) => markingOutages(read(task)),
  keptLog,
  leftovers,
});

async function* read(given: SourceTask<unknown>): AsyncGenerator<readonly SourceRecord[]> {
  const task = { ...given, ...resolved(postgresSettings, given.properties) };
  using sql = await PostgresConnection.open(serverOf(task.config), task.signal);
  await checkServer(sql, task.config);
  yield* capture(task, await PostgresLog.open(sql, task));
}

async function checkServer(sql: PostgresConnection, config: PostgresConfig): Promise<void> {
  const version = await sql.version();
  if (config['slot.failover'] && version < 17)
    throw new ConfigError(`slot.failover needs PostgreSQL 17 or later, and this is ${version}`);
  const level = (await sql.query('SHOW wal_level'))[0]?.[0];
  // From version 19 on, creating the slot raises the level.
  if (level !== 'logical' && !(level === 'replica' && version >= 19))
    throw new ConfigError(
      `PostgreSQL has wal_level=${level}: run ALTER SYSTEM SET wal_level = logical, and restart it`,
    );
}

/** MySQL's list is often copied along. It is harmless if it has the database. */
function databaseFault(config: PostgresConfig, properties: Properties): Properties {
  const list = properties['database.include.list'];
  if (!list || matcherOf(list)(config['database.dbname'])) return {};
  return {
    'database.include.list':
      'this list, formerly database.whitelist, leaves out database.dbname. Remove it; schemas are chosen by schema.include.list',
  };
}

function slotFault(own: Properties, rivals: readonly Properties[]): Properties {
  const slotOf = (each: Properties): string => each['slot.name'] ?? 'debezium';
  const rival = rivals.find(
    (each) => isSameServer(own, each, 5432) && slotOf(each) === slotOf(own),
  );
  if (rival === undefined) return {};
  return {
    'slot.name': `the connector ${rival['name']} has the same slot, and each would take changes away from the other: choose another name`,
  };
}
