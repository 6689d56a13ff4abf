/** One node with all its services, a PostgreSQL, and a reader of Iceberg tables. */
import assert from 'node:assert/strict';
import { Client, type Producer } from '@odradek/client';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { type SqlServer, startSqlServer } from '../../connect/connect-databases/sql-servers.ts';
import { type Readers, startReaders } from '../../connect/iceberg/readers.ts';
import { type BrokerNode, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { serveBucket } from '../../released-data/bucket.ts';

const services = ['schema.registry', 'sql', 'gateway', 'connect', 'console'] as const;

export interface Platform {
  readonly node: BrokerNode;
  readonly urls: Readonly<Record<(typeof services)[number], string>>;
  readonly client: Client;
  readonly producer: Producer;
  readonly sql: SqlClient;
  readonly database: SqlServer;
  readonly warehouse: string;
  readonly readers: Readers;
  readonly bucket: { readonly url: string; readonly folder: string };
}

export async function startPlatform(stack: AsyncDisposableStack): Promise<Platform> {
  const warehouse = temporaryFolder('warehouse');
  const readers = stack.use(await startReaders(warehouse));
  const folder = temporaryFolder('bucket');
  const bucket = { url: stack.use(await serveBucket(folder)).url, folder };
  const database = stack.use(await startSqlServer('postgresql'));
  const urls = {} as Record<(typeof services)[number], string>;
  for (const service of services) urls[service] = `http://127.0.0.1:${await freePort()}`;
  const properties = {
    ...Object.fromEntries(services.map((service) => [`${service}.listener`, urls[service]])),
    'group.initial.rebalance.delay.ms': '0',
  };
  const node = stack.use(await startNode({ kind: 'odradek', properties }));
  const client = stack.use(new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' }));
  const sql = new SqlClient({ url: urls.sql });
  const platform = {
    node,
    urls,
    client,
    producer: client.producer(),
    sql,
    database,
    warehouse,
    readers,
    bucket,
  };
  await untilServing(platform);
  return platform;
}

export async function untilServing({ urls, sql }: Platform): Promise<void> {
  await eventually(() => ask(`${urls['schema.registry']}/subjects`));
  await eventually(() => ask(`${urls.connect}/connectors`));
  await eventually(() => sql.views());
}

/** With a body, it is a POST unless `method` says otherwise. */
export async function ask(
  url: string,
  body?: unknown,
  method = body === undefined ? 'GET' : 'POST',
): Promise<string> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, {
    method,
    headers,
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  assert.ok(response.ok, `${method} ${url}: ${text}`);
  return text;
}
