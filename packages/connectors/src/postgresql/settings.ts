import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { UNCHANGED } from '@odradek/records/change-events';
import type { CapturedTable } from '../capture/change-log.ts';
import { isIncluded, namePatterns } from '../capture/filters.ts';
import { type CaptureConfig, captureSettings } from '../capture/settings.ts';
import { type Server, tlsMode } from '../sql/server.ts';

export const postgresSettings = {
  ...captureSettings,
  'database.port': setting.positive("The server's port.", 5432),
  'database.dbname': setting.string('The name of the database.'),
  'database.sslmode': tlsMode(
    "Whether the connection uses TLS, and how the server's certificate is verified.",
    'prefer',
  ),
  'database.sslrootcert': setting.string(
    "A PEM file with the certificates to trust. If this is set, the server's certificate is verified in every mode that uses TLS.",
    null,
  ),
  'database.sslcert': setting.string("A PEM file with the client's certificate.", null),
  'database.sslkey': setting.string(
    "A PEM file with the private key of the client's certificate.",
    null,
  ),
  'plugin.name': setting.oneOf('pgoutput')(
    'The logical decoding output plugin. `pgoutput` is built into PostgreSQL.',
    'pgoutput',
  ),
  'slot.name': setting.parsed(slotName)(
    'The name of the replication slot. Each connector needs its own slot.',
    'debezium',
  ),
  'slot.failover': setting.boolean(
    'Whether the replication slot is synchronized to standby servers. This requires PostgreSQL 17 or later.',
    false,
  ),
  'slot.warning.bytes': setting.long(
    'How much write-ahead log the replication slot may retain before the connector warns. If half of `max_slot_wal_keep_size` is less, that amount is the limit instead.',
    1024 ** 3,
  ),
  'publication.name': setting.string(
    'The name of the PostgreSQL publication from which the connector reads changes.',
    'dbz_publication',
  ),
  'publication.autocreate.mode': setting.oneOf(
    'all_tables',
    'filtered',
    'disabled',
  )(
    '`all_tables` and `filtered` create a publication of the captured tables, and keep it up to date. `filtered` also updates an existing publication that the connector did not create.',
    'all_tables',
  ),
  'publish.via.partition.root': setting.boolean(
    'Whether the publication reports changes to a partition under the name of the partitioned table.',
    false,
  ),
  'schema.include.list': namePatterns('Regular expressions for the schemas to capture.', null),
  'schema.exclude.list': namePatterns('Schemas to leave out.', null),
  'hstore.handling.mode': setting.oneOf('json', 'map')(
    'How `hstore` columns are represented in events.',
    'json',
  ),
  'interval.handling.mode': setting.oneOf('numeric', 'string')(
    'How intervals are represented in events: `numeric` is a number of microseconds, and `string` is ISO 8601 text.',
    'numeric',
  ),
  'include.unknown.datatypes': setting.boolean(
    'Whether columns of unsupported types are sent as the bytes of their text form. With `false`, such columns are omitted.',
    false,
  ),
  'unavailable.value.placeholder': setting.string(
    'The placeholder that an event contains instead of an unchanged TOAST value.',
    UNCHANGED,
  ),
  'unavailable.value.warning': setting.boolean(
    "Whether the connector's status reports the tables whose events contain `unavailable.value.placeholder`.",
    true,
  ),
};

export type PostgresConfig = ConfigOf<typeof postgresSettings> & CaptureConfig;

type Named = Pick<CapturedTable, 'space' | 'name'>;

export function isCaptured(config: PostgresConfig, { space, name }: Named): boolean {
  return isIncluded(config, 'schema', space) && isIncluded(config, 'table', name);
}

/** The signal table is read even if it is not captured. */
export function isRead(config: PostgresConfig, table: Named): boolean {
  return table.name === config['signal.data.collection'] || isCaptured(config, table);
}

export function serverOf(config: PostgresConfig): Server {
  return {
    host: config['database.hostname'],
    port: config['database.port'],
    user: config['database.user'],
    password: config['database.password'],
    database: config['database.dbname'],
    tls: config['database.sslmode'],
    files: {
      ca: config['database.sslrootcert'],
      cert: config['database.sslcert'],
      key: config['database.sslkey'],
    },
  };
}

function slotName(text: string): string {
  if (/^[a-z\d_]{1,63}$/.test(text)) return text;
  throw new ConfigError('must be 1 to 63 lower-case letters, digits and underscores');
}
