/** Migrations of a primary key, as the readers of a compacted topic see them. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import type { Properties } from '@odradek/connect';
import { askWorker } from '@odradek/connect/remote';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Score } from './checks.ts';
import { captureOf, example } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';

interface Scene {
  readonly server: SqlServer;
  readonly client: Client;
  readonly sql: SqlClient;
  /** Of the worker. */
  readonly url: string;
}

interface TaskStatus {
  readonly problems?: readonly Readonly<Record<'code' | 'advice', string>>[];
}

const odradek = join(import.meta.dirname, '../../../packages/cli/src/main.mjs');

export async function checkKeyMigrations(score: Score): Promise<void> {
  await using server = await startSqlServer('postgresql');
  await server.sql('GRANT CREATE ON SCHEMA public TO shop');
  const freeUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;
  const [url, registry, sqlUrl] = [await freeUrl(), await freeUrl(), await freeUrl()];
  const properties = {
    'connect.listener': url,
    'schema.registry.listener': registry,
    'sql.listener': sqlUrl,
    'group.initial.rebalance.delay.ms': 0,
  };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap, logLevel: 'error' });
  const scene = { server, client, sql: new SqlClient({ url: sqlUrl }), url };
  await eventually(() => askWorker(url, 'GET /connectors'));
  const avro = {
    'key.converter': 'io.confluent.connect.avro.AvroConverter',
    'key.converter.schema.registry.url': registry,
  };
  for (const [format, converter] of Object.entries({ json: {}, avro }))
    await score.check(
      `postgresql: a widened key keeps its bytes in ${format}, and the JDBC sink follows it`,
      () => keepsBytes(scene, `wide_${format}`, converter),
    );
  await score.check('postgresql: a key that USING has computed is in the status', () =>
    reportsNewValues(scene),
  );
  await score.check('postgresql: the advice for a renamed key repairs latest() and a view', () =>
    followsAdvice(scene),
  );
}

async function keepsBytes(scene: Scene, table: string, converter: Properties): Promise<void> {
  const { server, client, url } = scene;
  const topic = await startCapture(scene, table, converter);
  const sink = { ...example('jdbc', 0, server.port), ...converter, 'topics.regex': topic };
  await askWorker(url, `PUT /connectors/copy_${table}/config`, { body: sink });
  const rowsOf = (name: string) => server.sql(`SELECT id, a FROM ${name} ORDER BY id`);
  const isCopied = () =>
    eventually(async () => assert.deepEqual(await rowsOf(`copy_${table}`), await rowsOf(table)));
  await isCopied();
  await server.sql(`ALTER TABLE ${table} ALTER id TYPE bigint; DELETE FROM ${table} WHERE id = 2;
    INSERT INTO ${table} VALUES (3000000000, 'wide')`);
  await isCopied();
  await server.sql(`DELETE FROM ${table} WHERE id = 3`);
  await isCopied();

  // What compaction leaves once the tombstones have expired.
  const kept = new Set<string>();
  let tombstones = 0;
  await using consumer = client.consumer({ topics: topic, autoOffsetReset: 'earliest' });
  for await (const { key, value } of consumer) {
    const bytes = key?.toString('hex') ?? '';
    if (value !== null) kept.add(bytes);
    else if (kept.delete(bytes) && ++tombstones === 2) break;
  }
  assert.equal(kept.size, 2);
  await acknowledgeRewrite(scene, table);
}

async function reportsNewValues(scene: Scene): Promise<void> {
  const topic = await startCapture(scene, 'computed_key', {});
  const hasRows = (count: number) =>
    eventually(async () => {
      const text = `SELECT a FROM latest("${topic}")`;
      assert.equal((await scene.sql.query(text, [], { onWarning: () => undefined })).length, count);
    });
  await hasRows(3);
  await scene.server.sql('ALTER TABLE computed_key ALTER id TYPE bigint USING id + 100');
  await hasRows(6);
  await acknowledgeRewrite(scene, 'computed_key');
}

async function acknowledgeRewrite(scene: Scene, table: string): Promise<void> {
  const code = 'capture.keys-rewritten';
  const hasCodes = (codes: readonly string[]) =>
    eventually(async () =>
      assert.deepEqual(
        (await problemsOf(scene, table)).map((each) => each.code),
        codes,
      ),
    );
  await hasCodes([code]);
  await askWorker(scene.url, `POST /connectors/${table}/problems/acknowledge`, { body: { code } });
  await hasCodes([]);
}

async function followsAdvice(scene: Scene): Promise<void> {
  const { server, client, sql, url } = scene;
  const topic = await startCapture(scene, 'renamed_key', {});
  const query = (text: string) => sql.query(text, [], { onWarning: () => undefined });
  const hasRows = (from: string, expected: string) =>
    eventually(async () => {
      const rows = await query(`SELECT a FROM ${from} ORDER BY a`);
      assert.equal(rows.map(({ a }) => a).join(), expected);
    });
  const latest = `latest("${topic}")`;
  const createView = `CREATE MATERIALIZED VIEW copied AS SELECT a, count(*) AS n FROM ${latest} GROUP BY a`;
  await hasRows(latest, 'a,b,c');
  await query(createView);
  await server.sql(`ALTER TABLE renamed_key RENAME id TO cid;
    UPDATE renamed_key SET a = 'new' WHERE cid = 1; DELETE FROM renamed_key WHERE cid = 2`);
  await hasRows(latest, 'a,b,c,c,new');
  const problem = await eventually(async () => {
    const [first] = await problemsOf(scene, 'renamed_key');
    assert.equal(first?.code, 'capture.surplus-rows');
    return first;
  });
  assert.match(
    problem.advice,
    /stop the connector and the topic's sinks, delete the table's topic and create it again/,
  );

  const connector = '/connectors/renamed_key';
  const hasTasks = (count: number) =>
    eventually(async () => assert.equal((await tasksOf(scene, 'renamed_key')).length, count));
  await askWorker(url, `PUT ${connector}/stop`);
  await hasTasks(0);
  await client.admin().deleteTopics([topic]);
  await eventually(() => createTopic(scene, topic));
  await askWorker(url, `PUT ${connector}/resume`);
  await hasTasks(1);
  const snapshot = ['connect', 'snapshot', 'renamed_key', 'public.renamed_key', '--url', url];
  await runOrThrow(process.execPath, [odradek, ...snapshot]);
  await hasRows(latest, 'c,new');
  await query('DROP MATERIALIZED VIEW copied');
  await eventually(() => query(createView));
  await hasRows('copied', 'c,new');
  await askWorker(url, `POST ${connector}/problems/acknowledge`, { body: { code: problem.code } });

  await server.sql('DELETE FROM renamed_key WHERE cid = 3');
  for (const from of [latest, 'copied']) await hasRows(from, 'new');
  await eventually(async () => assert.deepEqual(await problemsOf(scene, 'renamed_key'), []));
}

/** Returns the topic. */
async function startCapture(scene: Scene, table: string, more: Properties): Promise<string> {
  const { server, url } = scene;
  const topic = `shop.public.${table}`;
  await server.sql(`CREATE TABLE ${table} (id int PRIMARY KEY, a text);
    INSERT INTO ${table} VALUES (1, 'a'), (2, 'b'), (3, 'c')`);
  await createTopic(scene, topic);
  const body = { ...captureOf(server, table), ...more };
  await askWorker(url, `PUT /connectors/${table}/config`, { body });
  return topic;
}

async function createTopic({ client }: Scene, name: string): Promise<void> {
  await client
    .admin()
    .createTopics([{ name, partitions: 1, configs: { 'cleanup.policy': 'compact' } }]);
}

async function tasksOf({ url }: Scene, connector: string): Promise<readonly TaskStatus[]> {
  return (await askWorker<{ tasks: TaskStatus[] }>(url, `GET /connectors/${connector}/status`))
    .tasks;
}

async function problemsOf(
  scene: Scene,
  connector: string,
): Promise<NonNullable<TaskStatus['problems']>> {
  return (await tasksOf(scene, connector))[0]?.problems ?? [];
}
