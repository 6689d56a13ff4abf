/** The lives of SQL, the gateway, Iceberg tables, jobs, links, tiered storage and backups. See `lives.ts`. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SpecialTime } from '@odradek/client';
import { Queue } from '@odradek/client/jobs';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { scripts } from '../../harness/brokers/nodes.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import { clientOf, SHARED_TOPIC, type Site, STEADY_TOPIC } from './site.ts';
import { call, createTopic, deleteTopic, type Life, patience, readUntil } from './steps.ts';

/** Each starts processes, and so runs less often than the other lives. */
export const serviceLives: Readonly<Record<string, Life>> = {
  view: useView,
  gateway: useGateway,
  iceberg: keepTable,
  job: runJobs,
  link: copyByLink,
  tier: readFromTier,
  backup: backUp,
};

/** It keeps a view worker running on each node, between the views that come and go. */
export async function createLastingView({ urls }: Site): Promise<void> {
  const query = `SELECT _partition AS part, count(*) AS n FROM ${STEADY_TOPIC} GROUP BY _partition`;
  await new SqlClient({ url: urls.sql }).execute(
    `CREATE MATERIALIZED VIEW lasting AS ${query}`,
    [],
    quiet,
  );
}

/** A view without a window warns that its state has no bound. */
const quiet = { onWarning: (): void => undefined };

async function useView(site: Site, name: string): Promise<void> {
  await using client = clientOf(site, name);
  const sql = new SqlClient({ url: site.urls.sql });
  const view = name.replace('-', '_');
  await createTopic(client.admin(), { name });
  await client.producer().send({ topic: name, value: '{"item":"spool","amount":2}' });
  const query = `SELECT item, sum(amount)::int AS total FROM "${name}" GROUP BY item`;
  const expected = [{ item: 'spool', total: 2 }];
  assert.deepEqual(await sql.query(query), expected);
  await sql.execute(`CREATE MATERIALIZED VIEW ${view} AS ${query}`, [], quiet);
  const signal = AbortSignal.timeout(patience.timeoutMs);
  for await (const changes of sql.subscribe(view, [], { signal })) {
    if (changes.length === 0) continue;
    assert.deepEqual(
      changes.map(({ row }) => row),
      expected,
    );
    break;
  }
  await sql.execute(`DROP MATERIALIZED VIEW ${view}`);
  await deleteTopic(client.admin(), name);
}

async function useGateway(site: Site, name: string): Promise<void> {
  await using client = clientOf(site, name);
  const { gateway } = site.urls;
  await createTopic(client.admin(), { name });
  await call('POST', `${gateway}/topics/${name}`, { records: [{ value: name }] });
  const hasRecord = new RegExp(`"value":"${name}"`);
  await eventually(async () => {
    assert.match(await call('GET', `${gateway}/topics/${name}/records?from=earliest`), hasRecord);
  }, patience);
  // A page that is closed while it follows a topic.
  const page = await fetch(`${gateway}/events?topic=${STEADY_TOPIC}`);
  assert.equal(page.status, 200);
  await page.body?.cancel();
  await call('POST', `${gateway}/consumers/${name}`, {
    name,
    'auto.offset.reset': 'earliest',
    format: 'json',
  });
  const consumer = `${gateway}/consumers/${name}/instances/${name}`;
  await call('POST', `${consumer}/subscription`, { topics: [name] });
  await eventually(
    async () => assert.match(await call('GET', `${consumer}/records`), hasRecord),
    patience,
  );
  await call('DELETE', consumer);
  await deleteTopic(client.admin(), name);
}

async function keepTable(site: Site, name: string): Promise<void> {
  await using client = clientOf(site, name);
  const warehouse = join(site.folder, name);
  const connector = `${site.urls.connect}/connectors/${name}`;
  await createTopic(client.admin(), { name });
  await client.producer().send({ topic: name, value: '{"item":"spool"}' });
  await call('PUT', `${connector}/config`, {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: name,
    'iceberg.catalog.warehouse': warehouse,
    'iceberg.control.commit.interval-ms': '1000',
  });
  await eventually(() => assert.ok(hasCommittedRow(warehouse), 'the table has no row'), patience);
  await call('DELETE', connector);
  await deleteTopic(client.admin(), name);
  rmSync(warehouse, { recursive: true, maxRetries: 3 });
}

function hasCommittedRow(warehouse: string): boolean {
  return (
    existsSync(warehouse) &&
    readdirSync(warehouse, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.metadata.json'))
      .some((file) => /"total-records": ?"1"/.test(readFileSync(join(warehouse, file), 'utf8')))
  );
}

/** A delayed job with an id, which fails once. */
async function runJobs(site: Site, name: string, turn: number): Promise<void> {
  await using client = clientOf(site, name);
  const queue = new Queue<string>(client, 'lasting');
  let isDone = false;
  await queue.add(name, { id: name, delayMs: 200 });
  await queue.work(
    ({ data, attempt }) => {
      if (attempt === 1) throw new Error('the first attempt fails');
      if (data === name) isDone = true;
    },
    { backoffMs: 100, historyMs: 10_000, onFailure: () => undefined },
  );
  await eventually(() => assert.ok(isDone, 'the job has not run'), patience);
  if (turn % 4 !== 3) return;
  // Some workers stay until they have deleted the finished jobs, which takes half a minute.
  const earliest = { topic: queue.names.topic, partition: 0, timestamp: SpecialTime.earliest };
  const startOffset = async () => (await client.admin().listOffsets([earliest]))[0]?.offset ?? 0;
  const before = await startOffset();
  await eventually(
    async () => assert.ok((await startOffset()) > before, 'no finished job was deleted'),
    patience,
  );
}

async function copyByLink(site: Site, name: string): Promise<void> {
  await using source = clientOf({ bootstrap: site.linkSource }, name);
  await using client = clientOf(site, name);
  await createTopic(source.admin(), { name });
  await source.producer().send({ topic: name, value: name });
  await odradek(site, 'links', 'create', name, '--from', site.linkSource, '--topics', name);
  await odradek(site, 'links', 'promote', name);
  await odradek(site, 'links', 'delete', name);
  await readFromStart(site, name);
  for (const each of [client, source]) await deleteTopic(each.admin(), name);
}

async function readFromTier(site: Site, name: string): Promise<void> {
  await using client = clientOf(site, name);
  const configs = {
    'remote.storage.enable': 'true',
    'retention.ms': '-1',
    'local.retention.ms': '1',
    'segment.ms': '1000',
  };
  await createTopic(client.admin(), { name, configs });
  const producer = client.producer();
  await producer.send({ topic: name, value: name });
  await eventually(
    async () => {
      await producer.send({ topic: name, value: 'later' });
      const asked = { topic: name, partition: 0, timestamp: SpecialTime.earliestLocal };
      const [local] = await client.admin().listOffsets([asked]);
      assert.ok((local?.offset ?? 0) > 0, 'the first record is still on disk');
    },
    { ...patience, pauseMs: 1000 },
  );
  await readFromStart(site, name);
  await deleteTopic(client.admin(), name);
}

/** The topics of other lives may be deleted while they are copied. */
async function backUp(site: Site): Promise<void> {
  const others = `(?!_|${STEADY_TOPIC}$|${SHARED_TOPIC}$).*`;
  await odradek(site, 'backup', join(site.folder, 'backups'), '--keep', '2', '--exclude', others);
}

/** The first record of a life's topic is its name. */
async function readFromStart(site: Site, topic: string): Promise<void> {
  await using client = clientOf(site, topic);
  await using consumer = client.consumer({
    groupId: topic,
    topics: topic,
    autoOffsetReset: 'earliest',
  });
  await readUntil(consumer, topic);
}

async function odradek({ bootstrap }: Site, ...words: readonly string[]): Promise<void> {
  await runOrThrow(join(scripts, 'odradek'), [...words, '--bootstrap-server', bootstrap]);
}
