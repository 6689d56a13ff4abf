import { ConfigError, type ConfigOf, setting } from '@odradek/connect';
import { captureSettings, namePatterns } from '../capture/settings.ts';
import { type Server, tlsMode } from '../sql/server.ts';

export const postgresSettings = {
  ...captureSettings,
  'database.port': setting.positive("The server's port.", 5432),
  'database.dbname': setting.string('The database.'),
  'database.sslmode': tlsMode('Whether to use TLS, and what to check.', 'prefer'),
  'database.sslrootcert': setting.string('A PEM file with the certificates to trust.', null),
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
  'publication.name': setting.string('The publication.', 'dbz_publication'),
  'publication.autocreate.mode': setting.oneOf(
    'all_tables',
    'filtered',
    'disabled',
  )(
    '`all_tables` needs a superuser. `filtered` publishes the captured tables that exist at each start.',
    'all_tables',
  ),
  'publish.via.partition.root': setting.boolean(
    'Whether a new publication reports partitions under the name of their table.',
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
    '__debezium_unavailable_value',
  ),
};

export type PostgresConfig = ConfigOf<typeof postgresSettings>;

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
