/** PostgreSQL, MariaDB and MySQL, each with the database, user and password of the docs' examples. */
import { chmodSync, globSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { createConnection } from 'mysql2/promise';
import { Client } from 'pg';
import { publicCacheFolder, temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import {
  fromCondaForge,
  installed,
  type ServerProcess,
  startProcess,
} from '../../harness/programs/servers.ts';
import { withKeyring } from './mysql-keyring.ts';

export type SqlKind = 'postgresql' | 'mariadb' | 'mysql';

export interface SqlServer extends ServerProcess {
  readonly kind: SqlKind;
  readonly port: number;
  /** On a new connection. A single query returns its rows as text. */
  sql(text: string, database?: string): Promise<(string | null)[][]>;
}

/** `more` are further arguments for MySQL or MariaDB. */
export async function startSqlServer(
  kind: SqlKind,
  more: readonly string[] = [],
): Promise<SqlServer> {
  const port = await freePort();
  const folder = temporaryFolder(kind);
  return {
    kind,
    port,
    ...(await (kind === 'postgresql'
      ? startPostgres(port, folder)
      : startMysql(kind, port, folder, more))),
  };
}

/** Debian's PostgreSQL is 15. */
export async function startPostgres18(): Promise<SqlServer> {
  const [port, folder] = [await freePort(), temporaryFolder('postgresql')];
  return { kind: 'postgresql', port, ...(await startPostgres(port, folder, await programsOf18())) };
}

/** A physical standby of PostgreSQL 18, which copies the failover slots. */
export async function startStandby(primary: SqlServer): Promise<SqlServer> {
  const [port, folder] = [await freePort(), temporaryFolder('standby')];
  const program = await programsOf18();
  const source = `host=127.0.0.1 port=${primary.port} user=postgres password=secret dbname=postgres`;
  const options = `-D data --write-recovery-conf --create-slot --slot=standby_${port} --checkpoint=fast --no-sync`;
  chmodSync(folder, 0o777);
  await runOrThrow(
    'env',
    [...asUser, program('pg_basebackup'), '-d', source, ...options.split(' ')],
    { cwd: folder },
  );
  const more = ['--sync_replication_slots=on', '--hot_standby_feedback=on'];
  return { kind: 'postgresql', port, ...(await runPostgres(port, folder, program, more)) };
}

type Programs = (name: string) => string;

/** PostgreSQL refuses to run as root. */
const asUser =
  userInfo().uid === 0 ? ['setpriv', '--reuid=nobody', '--regid=65534', '--clear-groups'] : [];
const debianPrograms: Programs = (name) =>
  installed(name, ...globSync('/usr/lib/postgresql/*/bin'));

async function programsOf18(): Promise<Programs> {
  const folder = dirname(await fromCondaForge('postgres', publicCacheFolder));
  return (name) => join(folder, name);
}

async function startPostgres(port: number, folder: string, program = debianPrograms) {
  chmodSync(folder, 0o777);
  writeFileSync(join(folder, 'password'), 'secret');
  const options =
    '-D data -U postgres -A scram-sha-256 --pwfile=password -E UTF8 --no-locale --no-sync';
  await runOrThrow('env', [...asUser, program('initdb'), ...options.split(' ')], { cwd: folder });
  const server = await runPostgres(port, folder, program);
  await server.sql("CREATE USER shop PASSWORD 'secret'", 'postgres');
  await server.sql('CREATE DATABASE shop OWNER shop', 'postgres');
  return server;
}

async function runPostgres(
  port: number,
  folder: string,
  program: Programs,
  more: readonly string[] = [],
) {
  const sql = async (text: string, database = 'shop') => {
    const client = new Client({
      host: '127.0.0.1',
      port,
      user: 'postgres',
      password: 'secret',
      database,
      types: { getTypeParser: () => String },
    });
    await client.on('error', () => undefined).connect();
    await using _closing = { [Symbol.asyncDispose]: () => client.end() };
    return (await client.query({ text, rowMode: 'array' })).rows;
  };
  const settings = [
    '--wal_level=logical',
    '--max_replication_slots=128',
    '--max_wal_senders=32',
    '--listen_addresses=127.0.0.1',
    '--unix_socket_directories=',
    '--dynamic_shared_memory_type=mmap',
    '--timezone=Asia/Kolkata',
  ];
  const server = await startProcess(
    [
      ...asUser,
      program('postgres'),
      '-D',
      join(folder, 'data'),
      `--port=${port}`,
      ...settings,
      ...more,
    ],
    folder,
    () => sql('SELECT 1', 'postgres'),
  );
  return { ...server, sql };
}

async function startMysql(kind: SqlKind, port: number, folder: string, more: readonly string[]) {
  const common = [`--datadir=${join(folder, 'data')}`, `--user=${userInfo().username}`];
  const program = kind === 'mysql' ? await fromCondaForge('mysqld') : installed('mariadbd');
  if (kind === 'mysql')
    await runOrThrow(program, ['--no-defaults', ...common, '--initialize-insecure']);
  else
    await runOrThrow(installed('mariadb-install-db'), [
      '--no-defaults',
      ...common,
      '--auth-root-authentication-method=normal',
      '--skip-test-db',
    ]);
  const sql = async (text: string, database = 'shop') => {
    await using connection = await createConnection({
      host: '127.0.0.1',
      port,
      user: 'root',
      database,
      multipleStatements: true,
      rowsAsArray: true,
      typeCast: (field) => field.string('utf8'),
    });
    const [rows] = await connection.query(text);
    return rows as unknown as string[][];
  };
  const settings =
    '--bind-address=127.0.0.1 --loose-mysqlx=OFF --server-id=1 --log-bin=bin --binlog-format=ROW --binlog-row-metadata=FULL --sql-mode= --secure-file-priv= --default-time-zone=+05:30';
  const server = await startProcess(
    [
      ...(kind === 'mysql' ? withKeyring(program, folder) : [program, '--no-defaults']),
      ...common,
      `--port=${port}`,
      `--socket=${join(folder, 'socket')}`,
      ...settings.split(' '),
      ...more,
    ],
    folder,
    () => sql('SELECT 1', ''),
  );
  await sql(
    `CREATE DATABASE shop CHARACTER SET utf8mb4; CREATE USER shop IDENTIFIED BY 'secret';
    GRANT ALL ON shop.* TO shop; GRANT RELOAD, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO shop`,
    '',
  );
  return { ...server, sql };
}
