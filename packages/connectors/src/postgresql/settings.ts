import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { UNCHANGED } from '@odradek/records/change-events';
import type { CapturedTable } from '../capture/change-log.ts';
import { isIncluded, namePatterns } from '../capture/filters.ts';
import { type CaptureConfig, captureSettings } from '../capture/settings.ts';
import { type Server, tlsMode } from '../sql/server.ts';

export const postgresSettings = {
  ...captureSettings,
  'database.port': setting.positive("The server's port.", 5432),
  'database.dbname': setting.string('The database.'),
  'database.sslmode': tlsMode('Whether to use TLS, and what to check.', 'prefer'),
  'database.sslrootcert': setting.string(
    'A PEM file with the certificates to trust. They are then checked in every mode with TLS.',
    null,
  ),
  'database.sslcert': setting.string("A PEM file with the client's certificate.", null),
  'database.sslkey': setting.string('A PEM file with its key.', null),
  'plugin.name': setting.oneOf('pgoutput')(
    'The output plugin, which is part of PostgreSQL.',
    'pgoutput',
  ),
  'slot.name': setting.parsed(slotName)(
    'The replication slot. Each connector needs its own.',
    'debezium',
  ),
  'slot.failover': setting.boolean(
    'Whether the slot is copied to standbys. It needs PostgreSQL 17.',
    false,
  ),
  'slot.warning.bytes': setting.long(
    'The log that the slot may keep without a warning. At most half of `max_slot_wal_keep_size` counts.',
    1024 ** 3,
  ),
  'publication.name': setting.string('The publication.', 'dbz_publication'),
  'publication.autocreate.mode': setting.oneOf(
    'all_tables',
    'filtered',
    'disabled',
  )(
    'The first two create a publication of the captured tables, and keep it up to date. `filtered` also does that with one that exists.',
    'all_tables',
  ),
  'publish.via.partition.root': setting.boolean(
    'Whether the publication reports partitions under the name of their table.',
    false,
  ),
  'schema.include.list': namePatterns('Regular expressions for the schemas to capture.', null),
  'schema.exclude.list': namePatterns('Schemas to leave out.', null),
  'hstore.handling.mode': setting.oneOf('json', 'map')('The type of `hstore` columns.', 'json'),
  'interval.handling.mode': setting.oneOf('numeric', 'string')(
    'Microseconds, or ISO 8601.',
    'numeric',
  ),
  'include.unknown.datatypes': setting.boolean(
    'Whether columns of other types are sent as the bytes of their text, or left out.',
    false,
  ),
  'unavailable.value.placeholder': setting.string(
    'Stands for an unchanged TOAST value.',
    UNCHANGED,
  ),
  'unavailable.value.warning': setting.boolean(
    'Whether the status names the tables whose events have the placeholder.',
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
