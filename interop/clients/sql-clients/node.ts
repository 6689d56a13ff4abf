/** A node whose SQL service has TLS, a SCRAM user, and a topic that this user may not read. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@odradek/broker/security';
import { Client } from '@odradek/client';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';

/** What libpq and pgx read by themselves, and two statements that all clients run. */
export type Environment = ReturnType<typeof environmentOf>;

const user = { name: 'ann', password: 'pass word=1' } as const;
const ORDER_COUNT = 5000;
const FIRST_ORDER_MS = Date.UTC(2026, 2, 1);

/** The same tables as `fill` makes. */
export const ORDERS_IN_POSTGRES = `CREATE TABLE "shop.page-views" AS SELECT 1::bigint AS n;
  CREATE TABLE orders AS SELECT id, CASE WHEN id % 4 = 0 THEN 'CZ' ELSE 'DE' END AS country,
    (id + 0.5)::float8 AS total, to_timestamp(${FIRST_ORDER_MS / 1000} + id) AS _timestamp
  FROM generate_series(0::bigint, ${ORDER_COUNT - 1}) id`;

const EVERY_TYPE = `SELECT true AS boolean, (-128)::TINYINT AS tinyint, 2147483647 AS integer,
  9223372036854775807 AS bigint, 18446744073709551615::UBIGINT AS ubigint,
  -12345678901234567890.0123456789 AS decimal, 0.1::REAL AS float, 1e300::DOUBLE AS double,
  'Žofie "😀"' AS varchar, '{"a":1}'::JSON AS json, '\\x00\\xFF'::BLOB AS blob,
  'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'::UUID AS uuid, DATE '1969-12-31' AS date,
  TIME '23:59:59.000001' AS time, TIMESTAMP '2026-03-01 09:30:00.25' AS timestamp,
  TIMESTAMPTZ '2026-03-01 09:30:00.25+01' AS timestamptz, INTERVAL '3 days 4.5 seconds' AS interval,
  ['a,"b', NULL, 'NULL'] AS list, {id: 9007199254740993, tags: [[1]]} AS struct,
  MAP {'k': 1.50} AS map, NULL::BIGINT AS nothing`;

export async function startSqlNode(): Promise<{ node: BrokerNode; env: Environment }> {
  const time = { notBefore: new Date(Date.now() - 3_600_000), days: 2 };
  const authority = await createAuthority({ ...time, commonName: 'interop' });
  const hosts = ['localhost', '127.0.0.1'];
  const own = await issueCertificate(authority, { ...time, commonName: 'node', hosts });
  const folder = temporaryFolder('sql-clients');
  const [store, trust] = [join(folder, 'node.pem'), join(folder, 'ca.pem')];
  writeFileSync(store, own.key + own.certificates, { mode: 0o600 });
  writeFileSync(trust, authority.certificates);
  const ports = { port: await freePort(), controllerPort: await freePort() };
  const [saslPort, sqlPort] = [await freePort(), await freePort()];
  const clients = `PLAINTEXT://127.0.0.1:${ports.port},SASL_SSL://127.0.0.1:${saslPort}`;
  const properties = {
    listeners: `${clients},CONTROLLER://127.0.0.1:${ports.controllerPort}`,
    'advertised.listeners': clients,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': store,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': trust,
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'http.security.listener.name': 'SASL_SSL',
    'sql.listener': `https://127.0.0.1:${sqlPort}`,
  };
  const node = await startNode({ kind: 'odradek', ports, properties });
  return { node, env: environmentOf(sqlPort, trust) };
}

/** An order for each second. Every fourth is from `CZ`. */
export async function fill({ bootstrap }: BrokerNode): Promise<void> {
  await using client = new Client({ bootstrapServers: bootstrap });
  const admin = client.admin();
  const readable = ['orders', 'shop.page-views'];
  const configs = { 'retention.ms': '-1' };
  await admin.createTopics([...readable, 'salaries'].map((name) => ({ name, configs })));
  await admin.alterScramUsers([{ ...user, mechanism: 'SCRAM-SHA-256' }]);
  await admin.createAcls(
    readable.map((resourceName) => ({
      ...({ resourceType: 'topic', patternType: 'literal', resourceName } as const),
      ...({
        principal: `User:${user.name}`,
        host: '*',
        operation: 'read',
        permission: 'allow',
      } as const),
    })),
  );
  const producer = client.producer();
  const orders = Array.from({ length: ORDER_COUNT }, (_, id) => ({
    topic: 'orders',
    value: JSON.stringify({ id, country: id % 4 === 0 ? 'CZ' : 'DE', total: id + 0.5 }),
    timestamp: FIRST_ORDER_MS + id * 1000,
  }));
  const others = ['shop.page-views', 'salaries'].map((topic) => ({ topic, value: '{"n":1}' }));
  await Promise.all([...orders, ...others].map((record) => producer.send(record)));
}

function environmentOf(port: number, trust: string) {
  return {
    PGHOST: '127.0.0.1',
    PGPORT: String(port),
    PGDATABASE: 'odradek',
    PGUSER: user.name,
    PGPASSWORD: user.password,
    PGSSLMODE: 'verify-full',
    PGSSLROOTCERT: trust,
    EVERY_TYPE,
    ENDLESS: 'SELECT max(hash(n)) FROM range(1000000000000000) numbers(n)',
  };
}
