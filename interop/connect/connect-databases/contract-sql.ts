/** The contracts of change capture and of the JDBC connectors. SQL writes and reads the values as text. */
import { type Struct, toJsonText } from '@odradek/connect';
import {
  type Place,
  type Row,
  sinkContract,
  sourceContract,
  startRelay,
  type ValueType,
} from '@odradek/connect/testing';
import {
  readJson,
  sinkNamed,
  sourceNamed,
  startConverters,
} from '@odradek/connectors/testing/contracts';
import { scoreContract } from '../../harness/contracts.ts';
import type { Score } from '../../harness/suite.ts';
import { captureOf, jdbcOf } from './examples.ts';
import type { SqlServer } from './sql-servers.ts';

/** For PostgreSQL, and for MySQL. */
const columnTypes: Record<ValueType, readonly [string, string]> = {
  string: ['text', 'text'],
  boolean: ['boolean', 'bit(1)'],
  int8: ['smallint', 'tinyint'],
  int16: ['smallint', 'smallint'],
  int32: ['int', 'int'],
  int64: ['bigint', 'bigint'],
  float32: ['real', 'float'],
  float64: ['float8', 'double'],
  decimal: ['numeric(30, 4)', 'decimal(30, 4)'],
  bytes: ['bytea', 'blob'],
  date: ['date', 'date'],
  time: ['time(3)', 'time(3)'],
  timestamp: ['timestamp(3)', 'datetime(3)'],
  array: ['json', 'json'],
  map: ['json', 'json'],
  struct: ['json', 'json'],
};
const jsonTypes: readonly ValueType[] = ['array', 'map', 'struct'];

export async function checkSqlContracts(score: Score, server: SqlServer): Promise<void> {
  const { kind, sql } = server;
  using relay = await startRelay(server.port);
  await using registry = await startConverters();
  const relayed = { ...server, port: relay.port };
  const shared = {
    converters: registry.converters,
    interrupt: relay.interrupt,
    describe: () => describe(server),
    async replace(place: Place) {
      await sql(`DROP TABLE ${place.name}`);
      // MySQL keeps the time of a table's creation in whole seconds.
      if (server.kind !== 'postgresql') await sql('DO SLEEP(1)');
      await create(server, place);
    },
  };
  const ofSources = {
    ...shared,
    write: (place: Place, rows: readonly Row[]) => insert(server, place, rows),
    leavesOut: (row: Row) => whyNotStored(server, row),
  };
  const capture = sourceContract({
    ...ofSources,
    connector: sourceNamed(kind === 'postgresql' ? '.PostgresConnector' : '.MySqlConnector'),
    async prepare(place) {
      await create(server, place);
      return { ...captureOf(relayed, place.name), 'time.precision.mode': 'connect' };
    },
    fieldsOf: (value) => withJson(Object(value).after),
  });
  await scoreContract(score, `${kind} capture`, capture);
  const polling = sourceContract({
    ...ofSources,
    connector: sourceNamed('.JdbcSourceConnector'),
    async prepare(place) {
      await create(server, place);
      const own = { 'incrementing.column.name': 'serial', 'poll.interval.ms': '20' };
      return { ...jdbcOf(relayed, 'source'), ...own, 'table.whitelist': place.name };
    },
    fieldsOf: withJson,
  });
  await scoreContract(score, `${kind} JDBC source`, polling);
  const { 'connection.url': url = '' } = jdbcOf(relayed, 'sink');
  const sinks = {
    'io.confluent.connect.jdbc': { ...jdbcOf(relayed, 'sink'), 'retry.backoff.ms': '50' },
    'io.debezium.connector.jdbc': {
      'connection.url': url,
      'connection.username': 'shop',
      'connection.password': 'secret',
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_value',
      'primary.key.fields': 'id',
      'schema.evolution': 'basic',
      'flush.retry.delay.ms': '50',
    },
  };
  for (const [family, properties] of Object.entries(sinks)) {
    const contract = sinkContract({
      ...shared,
      // A converter gives a sink the same records for any database, so one of them is enough.
      converters: kind === 'postgresql' ? registry.converters : {},
      connector: sinkNamed(`${family}.JdbcSinkConnector`),
      prepare: ({ name }) => ({ ...properties, topics: name }),
      read: (place) => select(server, place),
      leavesOut: ({ value }) =>
        kind !== 'postgresql' && Object.is(value, -0) ? 'negative zero is stored as 0' : undefined,
    });
    await scoreContract(score, `${kind} sink of ${family}`, contract);
  }
}

function create({ kind, sql }: SqlServer, { name, types }: Place): Promise<unknown> {
  const isPostgres = kind === 'postgresql';
  const columns = types.map((type) => `${type}_value ${columnTypes[type][isPostgres ? 0 : 1]}`);
  const table = `CREATE TABLE ${name} (id int PRIMARY KEY, serial serial, ${columns})`;
  return sql(isPostgres ? `${table}; ALTER TABLE ${name} OWNER TO shop` : table);
}

function describe({ kind, sql }: SqlServer): Promise<unknown> {
  return sql(
    kind === 'postgresql'
      ? `SELECT slot_name::text FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication
        UNION ALL SELECT pubname || tablename FROM pg_publication_tables
        UNION ALL SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1`
      : 'SHOW TABLES',
  );
}

function whyNotStored({ kind }: SqlServer, { value }: Row): string | undefined {
  if (kind === 'postgresql')
    return typeof value === 'string' && value.includes('\0') ? 'text cannot hold NUL' : undefined;
  const isSpecial = typeof value === 'number' && (!Number.isFinite(value) || Object.is(value, -0));
  return isSpecial ? 'SQL has no literal for NaN, infinity and negative zero' : undefined;
}

function insert({ kind, sql }: SqlServer, { name }: Place, rows: readonly Row[]): Promise<unknown> {
  const statements = rows.map(
    (row) => `INSERT INTO ${name} (id, ${row.field}) VALUES (${row.id}, ${literalOf(kind, row)});`,
  );
  return sql(`BEGIN; ${statements.join('')} COMMIT`);
}

function literalOf(kind: SqlServer['kind'], { type, value }: Row): string {
  const isPostgres = kind === 'postgresql';
  if (value === null || typeof value === 'boolean') return String(value);
  if (Buffer.isBuffer(value))
    return isPostgres ? `'\\x${value.toString('hex')}'` : `x'${value.toString('hex')}'`;
  let text = jsonTypes.includes(type) ? toJsonText(value) : String(value);
  if (Object.is(value, -0)) text = '-0';
  if (value instanceof Date)
    text = value.toISOString().slice(type === 'time' ? 11 : 0, type === 'date' ? 10 : -1);
  return `'${(isPostgres ? text : text.replaceAll('\\', '\\\\')).replaceAll("'", "''")}'`;
}

/** A source gives a JSON column as text, and the JDBC source gives `bit(1)` as a byte. */
function withJson(row: unknown): Struct | undefined {
  if (row === undefined || row === null) return undefined;
  const fields = { ...Object(row) };
  for (const name of jsonTypes.map((type) => `${type}_value`))
    if (typeof fields[name] === 'string') fields[name] = readJson(fields[name]);
  if (Buffer.isBuffer(fields.boolean_value)) fields.boolean_value = fields.boolean_value[0] === 1;
  return fields;
}

async function select({ kind, sql }: SqlServer, { name, types }: Place): Promise<Struct[]> {
  const expressions = types.map((type) => {
    const column = `${type}_value`;
    if (type === 'bytes')
      return kind === 'postgresql' ? `encode(${column}, 'hex')` : `HEX(${column})`;
    if (kind === 'postgresql' && jsonTypes.includes(type)) return `to_json(${column})`;
    // MySQL prints only six digits of a float.
    return kind !== 'postgresql' && type === 'float32' ? `${column} * 1e0` : column;
  });
  const rows = await sql(`SELECT id, ${expressions} FROM ${name}`);
  return rows.map(([id, ...cells]) => ({
    id,
    ...Object.fromEntries(types.map((type, at) => [`${type}_value`, parsed(type, cells[at])])),
  }));
}

function parsed(type: ValueType, text: string | null | undefined): unknown {
  if (text === null || text === undefined) return null;
  if (jsonTypes.includes(type)) return readJson(text);
  if (type === 'boolean') return ['t', '1', '\u0001'].includes(text);
  if (type === 'bytes') return Buffer.from(text, 'hex');
  if (type === 'date') return new Date(text);
  if (type === 'time') return new Date(`1970-01-01T${text}Z`);
  return type === 'timestamp' ? new Date(`${text.replace(' ', 'T')}Z`) : text;
}
