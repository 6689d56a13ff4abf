/** `jdbc:` URLs, and the settings that both JDBC connectors have. */
import {
  ConfigError,
  type ConfigOf,
  type ConnectorContext,
  type Properties,
  setting,
} from '@odradek/connect';
import { identityFault, mysqlTlsModes, type Server, tlsMode } from '../sql/server.ts';
import type { Database } from './database.ts';
import { openMysql } from './mysql.ts';
import { openPostgres } from './postgresql.ts';
import { tlsParameterIgnored } from './problems.ts';
import { openSqlite } from './sqlite.ts';
import { timeZoneSetting } from './time-zone.ts';

type Address =
  | { readonly type: 'sqlite'; readonly path: string }
  | {
      readonly type: 'postgresql' | 'mysql';
      readonly server: Server;
      readonly schema: string | null;
      /** Of a parameter that asks for security, and has no effect. */
      readonly tlsFault: string | undefined;
    };

export const connectionSettings = {
  'connection.url': setting.parsed(
    parseUrl,
    'PASSWORD',
  )(
    '`jdbc:postgresql://HOST/DB`, `jdbc:mysql://HOST/DB`, `jdbc:mariadb://HOST/DB` or `jdbc:sqlite:FILE`.',
  ),
  'connection.user': setting.string(
    'The database user, unless the connection URL contains a user.',
    '',
  ),
  'connection.password': setting.password(
    'The database password, unless the connection URL contains a password.',
    '',
  ),
  'db.timezone': timeZoneSetting,
  'quote.sql.identifiers': setting.oneOf('always')(
    'When table and column names are quoted in SQL statements. They are always quoted.',
    'always',
  ),
};

/** They tune Java's connectors. The dialect follows from the URL. */
export const otherConnectionSettings = [
  'connection.attempts',
  'connection.backoff.ms',
  'dialect.name',
];

type ConnectionConfig = ConfigOf<typeof connectionSettings>;
type Context = ConnectorContext<ConnectionConfig>;

const securityWords = /ssl|tls|trust|cert|keystore|verify/i;
const readParameters =
  /^(ssl|sslrootcert|sslcert|sslkey|serverSslCert|useSSL|requireSSL|verifyServerCertificate)$/;
/** The mode is read in any spelling. The others relax a check, or ask for no more than Node does. */
const otherParameters =
  /^(ssl[-_]?mode|sslfactory|trustServerCertificate|disableSslHostnameVerification|enabledTLSProtocols|tlsVersions)$/i;

export async function checkConnection(
  config: ConnectionConfig,
  access: 'read' | 'write',
  signal: AbortSignal,
): Promise<Properties> {
  const address = config['connection.url'];
  // That would create the file.
  if (address.type === 'sqlite' && access === 'write') return {};
  if (address.type !== 'sqlite' && address.tlsFault !== undefined)
    return { 'connection.url': address.tlsFault };
  try {
    (await openDatabase({ config, signal }, access))[Symbol.dispose]();
    return {};
  } catch (error) {
    return { 'connection.url': error instanceof Error ? error.message : String(error) };
  }
}

export function openDatabase(
  {
    config,
    signal,
    setProblem,
  }: Pick<Context, 'config' | 'signal'> & Partial<Pick<Context, 'setProblem'>>,
  access: 'read' | 'write',
): Promise<Database> {
  const address = config['connection.url'];
  if (address.type === 'sqlite') return openSqlite(address.path, access);
  // Validation refuses it, but a stored connector keeps running.
  setProblem?.(tlsParameterIgnored(), address.tlsFault);
  const { user, password } = address.server;
  const server = {
    ...address.server,
    user: user || config['connection.user'],
    password: password || config['connection.password'],
  };
  return address.type === 'mysql'
    ? openMysql(server, signal)
    : openPostgres(server, address.schema, signal);
}

/** Without the login and other parameters, which do not change what is read. */
export function addressOf({ 'connection.url': address }: ConnectionConfig): string {
  if (address.type === 'sqlite') return address.path;
  const { host, port, database } = address.server;
  return `${host}:${port}/${database}/${address.schema ?? ''}`;
}

function parseUrl(text: string): Address {
  const path = /^jdbc:sqlite:(.+)/.exec(text)?.[1];
  if (path !== undefined) return { type: 'sqlite', path };
  const url = /^jdbc:(postgresql|mysql|mariadb):\/\//.test(text)
    ? URL.parse(text.slice('jdbc:'.length))
    : null;
  if (url === null || url.host.includes(','))
    throw new ConfigError(
      'expected a jdbc: URL of PostgreSQL, MySQL or MariaDB with one host, or jdbc:sqlite:FILE',
    );
  const type = url.protocol === 'postgresql:' ? 'postgresql' : 'mysql';
  const given = url.searchParams;
  const server = {
    host: url.hostname.replaceAll(/[[\]]/g, ''),
    port: Number(url.port || (type === 'mysql' ? 3306 : 5432)),
    database: decodeURIComponent(url.pathname.slice(1)),
    user: given.get('user') ?? decodeURIComponent(url.username),
    password: given.get('password') ?? decodeURIComponent(url.password),
    tls: tlsOf(given),
    files: {
      ca: given.get('sslrootcert') ?? given.get('serverSslCert'),
      cert: given.get('sslcert'),
      key: given.get('sslkey'),
    },
  };
  return { type, server, schema: given.get('currentSchema'), tlsFault: tlsFaultOf(given, server) };
}

function tlsFaultOf(given: URLSearchParams, server: Server): string | undefined {
  if (server.tls === 'disable') return undefined;
  const unread = given
    .keys()
    .find(
      (name) =>
        securityWords.test(name) && !readParameters.test(name) && !otherParameters.test(name),
    );
  return unread === undefined
    ? identityFault(server)
    : `the parameter ${unread} of connection.url has no effect. For TLS, use sslmode, sslrootcert, sslcert and sslkey, with PEM files`;
}

/** Each Java driver has its own words, and older ones besides. */
function tlsOf(given: URLSearchParams): Server['tls'] {
  const mode = given
    .entries()
    .find(([name]) => /^ssl[-_]?mode$/i.test(name))?.[1]
    .toLowerCase();
  const synonyms = new Map(Object.entries({ ...mysqlTlsModes, trust: 'require', allow: 'prefer' }));
  if (mode !== undefined) return tlsMode('').parse(synonyms.get(mode) ?? mode);
  if (given.has('ssl') && given.get('ssl') !== 'false') return 'verify-full';
  if (given.has('verifyServerCertificate', 'true')) return 'verify-ca';
  if (given.has('useSSL', 'false')) return 'disable';
  return given.has('useSSL', 'true') || given.has('requireSSL', 'true') ? 'require' : 'prefer';
}
