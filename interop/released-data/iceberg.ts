/** An Iceberg table of each kind, and a problem that their connector has stored. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { DirectoryStore } from '@odradek/object-store/directory';
import { eventually } from '@odradek/world/testing';
import { DirectoryCatalog } from '../../packages/iceberg/src/catalog/directory-catalog.ts';
import { Table } from '../../packages/iceberg/src/table/table.ts';
import { rowsOf } from '../../packages/iceberg/src/testing/table-rows.ts';
import { BUCKET } from './bucket.ts';
import type { Site } from './site.ts';

interface Problem {
  readonly code: string;
  readonly subject: string;
  readonly severity: string;
  readonly message: string;
}

type Entry = readonly [key: string | null, value: object | null];

/** A table with a row for each record, one with the latest row of each key, and one of change events. */
const TOPICS = ['readings', 'prices', 'stock'] as const;
const DAY_MS = 86_400_000;
const FIRST_MS = Date.parse('2026-03-01T12:00:00Z');
const patience = { pauseMs: 250 };

export async function recordIceberg(site: Site): Promise<void> {
  const admin = site.client.admin();
  // A table that is behind for longer than tombstones are kept would rightly be in doubt.
  const compacted = {
    'cleanup.policy': 'compact',
    'delete.retention.ms': `${1000 * 365 * DAY_MS}`,
  };
  await admin.createTopics([
    { name: 'readings' },
    { name: 'prices', configs: compacted },
    { name: 'stock' },
  ]);
  await send(site, 0, {
    readings: [row('a', 1), row('b', 2)],
    prices: [row('a', 1), row('b', 2), row('c', 3), row('d', 4), row('e', 5), row('f', 6)],
    stock: [change('c', 'gone', 1)],
  });
  const config = {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: TOPICS.join(),
    'iceberg.catalog.warehouse': BUCKET,
    'iceberg.catalog.s3.endpoint': '${file:bucket.properties:endpoint}',
    'iceberg.catalog.s3.access-key-id': 'any',
    'iceberg.catalog.s3.secret-access-key': 'any',
    'iceberg.control.commit.interval-ms': '200',
  };
  await site.request(`${site.connect}/connectors`, { name: 'lake', config });
  await untilRows(site, ['a=1 b=2', 'a=1 b=2 c=3 d=4 e=5 f=6', 'gone=1']);

  await setState(site, 'stop', 'STOPPED');
  await send(site, 1, {
    readings: [row('lost', 0), row('c', 3)],
    // So few rows of the first file are replaced that a delete file stays beside it.
    prices: [row('a', 10)],
    stock: [[null, { op: 't', before: null, after: null }]],
  });
  await admin.deleteRecords([{ topic: 'readings', partition: 0, beforeOffset: 3 }]);
  await send(site, 2, { stock: [change('c', 'a', 1), change('c', 'b', 2), change('c', 'c', 3)] });
  await setState(site, 'resume', 'RUNNING');
  await untilRows(site, ['a=1 b=2 c=3', 'a=10 b=2 c=3 d=4 e=5 f=6', 'a=1 b=2 c=3']);
  await eventually(async () => assert.equal((await problemsOf(site)).length, 1));
}

/** The topic `readings` no longer has its first rows, so a table that began again would lack them. */
export async function checkTables(site: Site): Promise<void> {
  await send(site, 3, {
    readings: [['d', { name: 'd', n: 2 ** 40, added: true }]],
    prices: [row('a', 100), ['b', null], row('g', 7)],
    stock: [change('u', 'a', 10), change('d', 'b', 2), change('c', 'd', 4)],
  });
  await untilRows(site, [
    'a=1 b=2 c=3 d=1099511627776',
    'a=100 c=3 d=4 e=5 f=6 g=7',
    'a=10 c=3 d=4',
  ]);
}

export async function checkProblem(site: Site): Promise<void> {
  const problems = await problemsOf(site);
  assert.deepEqual(
    problems.map(({ code, subject, severity }) => [code, subject, severity]),
    [['iceberg.records-deleted', 'readings', 'data-lost']],
  );
  assert.match(problems[0]?.message ?? '', /readings/);
  const named = { code: 'iceberg.records-deleted', subject: 'readings' };
  await site.request(`${site.connect}/connectors/lake/problems/acknowledge`, named);
  await eventually(async () => assert.deepEqual(await problemsOf(site), []));
}

function row(name: string, n: number): Entry {
  return [name, { name, n }];
}

function change(op: 'c' | 'u' | 'd', name: string, n: number): Entry {
  const values = { name, n };
  return [name, { op, before: op === 'c' ? null : values, after: op === 'd' ? null : values }];
}

async function send(
  site: Site,
  day: number,
  entries: Partial<Record<(typeof TOPICS)[number], readonly Entry[]>>,
): Promise<void> {
  const timestamp = FIRST_MS + day * DAY_MS;
  await using producer = site.client.producer();
  await producer.sendAll(
    Object.entries(entries).flatMap(([topic, own]) =>
      own.map(([key, value]) => ({ topic, key, value: value && JSON.stringify(value), timestamp })),
    ),
  );
}

/** In the order of `TOPICS`. */
function untilRows(site: Site, expected: readonly string[]): Promise<void> {
  return eventually(async () => {
    assert.deepEqual(await Promise.all(TOPICS.map((name) => tableText(site, name))), expected);
  }, patience);
}

async function tableText({ folder }: Site, name: string): Promise<string> {
  const openStore = (location: string): DirectoryStore =>
    new DirectoryStore(location, join(folder, 'lake', location.slice(BUCKET.length)));
  const catalog = new DirectoryCatalog(BUCKET, { namespace: ['topics'], name }, openStore);
  const loaded = (await catalog.load()) ?? assert.fail(`there is no table ${name}`);
  const rows = await rowsOf(new Table(catalog, loaded, openStore));
  return rows
    .map((each) => `${each['name']}=${each['n']}`)
    .sort()
    .join(' ');
}

interface Status {
  readonly connector: { readonly state: string; readonly problems?: readonly Problem[] };
  readonly tasks: readonly { readonly problems?: readonly Problem[] }[];
}

async function statusOf(site: Site): Promise<Status> {
  return (await site.request(`${site.connect}/connectors/lake/status`)) as Status;
}

/** Only problems about data are stored. The others come and go with their causes. */
async function problemsOf(site: Site): Promise<Problem[]> {
  const { connector, tasks } = await statusOf(site);
  return [connector, ...tasks]
    .flatMap(({ problems = [] }) => problems)
    .filter(({ severity }) => severity.startsWith('data-'));
}

async function setState(site: Site, verb: string, state: string): Promise<void> {
  await fetch(`${site.connect}/connectors/lake/${verb}`, { method: 'PUT' });
  await eventually(async () => {
    const { connector, tasks } = await statusOf(site);
    assert.deepEqual([connector.state, tasks.length], [state, state === 'RUNNING' ? 1 : 0]);
  });
}
