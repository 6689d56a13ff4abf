/** A migration that the schema registry refuses, with a real worker and a copy in the database. */
import assert from 'node:assert/strict';
import { RegistryClient } from '@odradek/client/schema-registry';
import { askWorker } from '@odradek/connect/remote';
import { eventually } from '@odradek/world/testing';
import { startNode } from '../../harness/brokers/nodes.ts';
import { freePort } from '../../harness/programs/ports.ts';
import type { Score } from './checks.ts';
import { captureOf, example } from './examples.ts';
import { type SqlServer, startSqlServer } from './sql-servers.ts';
import { type DatabaseWorker, startDatabaseWorker } from './workers.ts';

interface TaskStatus {
  readonly state: string;
  readonly problems?: readonly Readonly<Record<'code' | 'subject' | 'message', string>>[];
}

const SET_ASIDE = 'capture.table-set-aside public.offers';
const SURPLUS = 'capture.surplus-rows public.offers';

export async function checkRefusedSchemas(score: Score): Promise<void> {
  await using server = await startSqlServer('postgresql');
  await score.check(
    'postgresql: a table whose schema is refused stops no other, and catches up after a crash',
    () => setsTableAside(server),
  );
}

async function setsTableAside(server: SqlServer): Promise<void> {
  const { sql } = server;
  await sql(`GRANT CREATE ON SCHEMA public TO shop;
    CREATE TABLE offers (id int PRIMARY KEY, n int, ends date); CREATE TABLE baskets (id int PRIMARY KEY, n int);
    INSERT INTO offers SELECT id, 0, '2026-03-01' FROM generate_series(1, 5) id; INSERT INTO baskets VALUES (1, 0)`);
  const url = `http://127.0.0.1:${await freePort()}`;
  await using node = await startNode({
    kind: 'odradek',
    properties: {
      'schema.registry.listener': url,
      'group.initial.rebalance.delay.ms': 0,
      'group.consumer.min.session.timeout.ms': 6000,
      'group.consumer.session.timeout.ms': 6000,
      'group.consumer.min.heartbeat.interval.ms': 1000,
      'group.consumer.heartbeat.interval.ms': 1000,
    },
  });
  await using worker = await startDatabaseWorker('odradek', node.bootstrap, {
    'offset.flush.interval.ms': '200',
    'consumer.session.timeout.ms': '6000',
    'value.converter': 'io.confluent.connect.avro.AvroConverter',
    'value.converter.schema.registry.url': url,
  });
  await putConnectors(worker, server);
  const rowsOf = (table: string) => sql(`SELECT id, n FROM ${table} ORDER BY id`);
  const isCopied = (table: string) =>
    eventually(async () => assert.deepEqual(await rowsOf(`copy_${table}`), await rowsOf(table)));
  await Promise.all(['offers', 'baskets'].map(isCopied));
  const before = await rowsOf('offers');

  await sql(`ALTER TABLE offers ALTER ends TYPE timestamptz;
    UPDATE offers SET n = 1 WHERE id = 1; INSERT INTO baskets VALUES (2, 0)`);
  const [message] = await hasProblems(worker, [SET_ASIDE]);
  assert.match(
    message ?? '',
    /^the changes of public.offers .* shop.public.offers-value .{20,250}$/,
  );
  await sql('DELETE FROM offers WHERE id = 2; INSERT INTO offers VALUES (6, 6, now())');
  const [[lsn] = []] = await sql('SELECT pg_current_wal_lsn()');
  await sql('INSERT INTO baskets VALUES (3, 0)');
  await isCopied('baskets');
  const hasPassed = `SELECT confirmed_flush_lsn >= '${lsn}' FROM pg_replication_slots`;
  await eventually(async () => assert.deepEqual(await sql(hasPassed), [['t']]));

  await worker.crash();
  await putConnectors(worker, server);
  await sql('UPDATE offers SET n = 3 WHERE id = 3; INSERT INTO baskets VALUES (4, 0)');
  await hasProblems(worker, [SURPLUS, SET_ASIDE]);
  await isCopied('baskets');
  assert.deepEqual(await rowsOf('copy_offers'), before);

  await new RegistryClient({ url }).setConfig('shop.public.offers-value', {
    compatibility: 'NONE',
  });
  await hasProblems(worker, [SURPLUS]);
  assert.deepEqual(await sql('DELETE FROM copy_offers WHERE id = 2 RETURNING id'), [['2']]);
  await isCopied('offers');
  await sql('UPDATE offers SET n = 4 WHERE id = 4; DELETE FROM offers WHERE id = 5');
  await isCopied('offers');
}

/** A standalone worker keeps its offsets through a crash, but not its connectors. */
async function putConnectors(worker: DatabaseWorker, server: SqlServer): Promise<void> {
  await worker.put('capture', {
    ...captureOf(server, 'offers'),
    'table.include.list': 'public.offers,public.baskets',
    'incremental.snapshot.chunk.size': '2',
  });
  // The changed column is left out, so that the copy's own types play no part.
  await worker.put('copy', { ...example('jdbc', 0, server.port), 'field.include.list': 'id,n' });
}

/** Returns their messages. */
function hasProblems(worker: DatabaseWorker, expected: readonly string[]): Promise<string[]> {
  return eventually(async () => {
    const line = 'GET /connectors/capture/status';
    const [task] = (await askWorker<{ tasks: TaskStatus[] }>(worker.url, line)).tasks;
    const { state, problems = [] } = task ?? {};
    const names = problems.map(({ code, subject }) => `${code} ${subject}`).sort();
    assert.deepEqual([state, ...names], ['RUNNING', ...expected], JSON.stringify(task));
    return problems.map(({ message }) => message);
  });
}
