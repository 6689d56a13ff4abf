import { ConfigError, sourceConnector } from '@odradek/connect';
import { capture } from '../capture/phases.ts';
import { unsupportedInCapture } from '../capture/settings.ts';
import { PostgresLog } from './change-log.ts';
import { PostgresConnection } from './connection.ts';
import { postgresSettings, serverOf } from './settings.ts';

export const postgresSource = sourceConnector({
  name: 'io.debezium.connector.postgresql.PostgresConnector',
  summary: 'Captures the rows of PostgreSQL tables, and then each change to them.',
  settings: postgresSettings,
  supportsExactlyOnce: true,
  unsupported: {
    ...unsupportedInCapture,
    'slot.drop.on.stop':
      'drop the slot with pg_drop_replication_slot when the connector is deleted',
    'slot.failover': 'create a failover slot before the first start',
    'flush.lsn.source': 'the slot always follows the stored offsets',
    'replica.identity.autoset.values': 'use ALTER TABLE … REPLICA IDENTITY',
    'database.initial.statements': 'use ALTER ROLE … SET',
    'database.sslpassword': 'use a key without a password',
    'message.prefix.include.list': 'logical decoding messages are not captured',
    'money.fraction.digits': 'money has two digits after the point',
  },

  async *read(task) {
    using sql = await PostgresConnection.open(serverOf(task.config), task.signal);
    const level = (await sql.query('SHOW wal_level'))[0]?.[0];
    if (level !== 'logical')
      throw new ConfigError(
        `PostgreSQL has wal_level=${level}: run ALTER SYSTEM SET wal_level = logical, and restart it`,
      );
    yield* capture(task, new PostgresLog(sql, task));
  },
});
