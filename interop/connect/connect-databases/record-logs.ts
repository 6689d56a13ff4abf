/** `node interop/connect/connect-databases/record-logs.ts` writes `vectors/database-logs.json`. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startSqlServer } from './sql-servers.ts';

const BINLOG_MAGIC_BYTES = 4;
const EVENT_SIZE_AT = 9;

const logs = { postgresql: await postgresql(), mysql: await mysql() };
const file = join(import.meta.dirname, '../../../vectors/database-logs.json');
writeFileSync(file, `${JSON.stringify(logs, null, 2)}\n`);

async function postgresql(): Promise<unknown> {
  await using server = await startSqlServer('postgresql');
  await server.sql(`CREATE TABLE items (id int PRIMARY KEY, name text, price numeric(8, 2));
    CREATE PUBLICATION everything FOR ALL TABLES`);
  await server.sql("SELECT pg_create_logical_replication_slot('recorder', 'pgoutput')");
  const statements = `INSERT INTO items VALUES (1, 'cívka 🧵', -12.50), (2, '', NULL);
    UPDATE items SET id = 3 WHERE id = 2; DELETE FROM items WHERE id = 1; TRUNCATE items`;
  await server.sql(statements);
  const rows = await server.sql(`SELECT encode(data, 'hex') FROM pg_logical_slot_get_binary_changes(
    'recorder', NULL, NULL, 'proto_version', '1', 'publication_names', 'everything')`);
  const [[version] = []] = await server.sql('SHOW server_version');
  return { version, statements, messages: rows.flat() };
}

async function mysql(): Promise<unknown> {
  await using server = await startSqlServer('mysql');
  await server.sql(`CREATE TABLE items (id int PRIMARY KEY, big bigint, small tinyint unsigned,
    price decimal(20, 3), ratio double, name varchar(300), old char(4) CHARACTER SET latin1,
    size enum('s', 'm'), tags set('a', 'b', 'c'), day date, moment datetime(6), span time(3),
    extra json); FLUSH BINARY LOGS`);
  const statements = `INSERT INTO items VALUES (1, -9007199254740991, 255, -12345678901234.567, 0.1,
    'cívka 🧵', 'été', 'm', 'a,c', '1969-12-31', '2024-02-29 23:59:58.000007', '-01:02:03.004',
    '{"a": [1, -70000, 2.5, true, null], "b": {"c": "é"}}');
    INSERT INTO items (id) VALUES (2); UPDATE items SET name = '' WHERE id = 2;
    DELETE FROM items WHERE id = 2`;
  await server.sql(statements);
  const [[name] = []] = (await server.sql('SHOW BINARY LOGS')).slice(-1);
  const [[folder, version] = []] = await server.sql('SELECT @@datadir, @@version');
  const log = readFileSync(`${folder}${name}`);
  const messages: string[] = [];
  for (let at = BINLOG_MAGIC_BYTES; at < log.length;) {
    const end = at + log.readUInt32LE(at + EVENT_SIZE_AT);
    messages.push(log.toString('hex', at, end));
    at = end;
  }
  return { version, statements, messages };
}
