/**
 * The section "services": the memory and idle CPU of a node with one service in use. Each service gets a node of
 * its own, and one small task. The nodes are then measured at the same time, since all of them are idle.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { type BrokerNode, eventually, freePort, startNode } from '@odradek/interop';
import { SqlClient } from '@odradek/sql';
import type { BenchRun, Section } from './measuring/bench-run.ts';
import { cpuSeconds, familyOf, residentMb } from './measuring/process-cost.ts';

interface Service {
  readonly name: string;
  readonly listener?: string;
  /** Of the idle node, with the broker's own. A service that has crashed must not pass for a small one. */
  readonly processCount: number;
  readonly use?: (url: string, node: BrokerNode) => Promise<unknown>;
}

const TOPIC = 'orders';
const ORDER = '{"item":"spool"}';
const SCHEMA_COUNT = 100;
/** Before they are divided by the run's divisor. */
const SETTLE_MS = 120_000;
const IDLE_MS = 120_000;
const WAIT = { timeoutMs: 120_000, pauseMs: 200 };
const COUNT_QUERY = `SELECT item, count(*)::int AS n FROM ${TOPIC} GROUP BY item`;

const all: readonly Service[] = [
  { name: 'no service', processCount: 1 },
  {
    name: 'schema registry',
    processCount: 1,
    listener: 'schema.registry.listener',
    use: registerSchemas,
  },
  { name: 'Connect', processCount: 2, listener: 'connect.listener', use: copyToFile },
  { name: 'Iceberg sink', processCount: 2, listener: 'connect.listener', use: copyToTable },
  {
    name: 'SQL',
    processCount: 2,
    listener: 'sql.listener',
    use: (url) => new SqlClient({ url }).query(COUNT_QUERY),
  },
  { name: 'SQL with a view', processCount: 3, listener: 'sql.listener', use: createView },
  {
    name: 'HTTP gateway',
    processCount: 2,
    listener: 'gateway.listener',
    use: (url) => call('POST', `${url}/topics/${TOPIC}`, { records: [{ value: 1 }] }),
  },
  {
    name: 'web console',
    processCount: 2,
    listener: 'console.listener',
    use: (url) => call('POST', `${url}/api/overview`, {}),
  },
];

export const services: Section = {
  name: 'services',
  measures: 'the memory and idle CPU of a node with each of its services',
  run: runServices,
};

async function runServices(run: BenchRun): Promise<void> {
  if (!run.kinds.includes('odradek')) return run.skip('services', 'only Odradek has them');
  await using stack = new AsyncDisposableStack();
  const nodes = new Map<Service, BrokerNode>();
  for (const service of all) {
    nodes.set(service, await startWith(stack, service));
    run.say(`started a node with ${service.name}`);
  }
  await delay(SETTLE_MS / run.divisor);
  const started = Array.from(nodes, ([{ name, processCount }, { pid }]) => {
    const cpuBefore = new Map(familyOf(pid).map((each) => [each, cpuSeconds(each)]));
    return { name: `idle node with ${name}`, processCount, pid, cpuBefore };
  });
  const idleMs = IDLE_MS / run.divisor;
  await delay(idleMs);
  for (const { name, processCount, pid, cpuBefore } of started) {
    const add = (unit: string, value: number): void =>
      run.measured.add('odradek', { name, unit, better: 'lower' }, value);
    // An idle SQL engine ends meanwhile, so only the processes that remain are counted.
    const pids = familyOf(pid);
    assert.ok(pids.length >= processCount, `a process of the ${name} has ended`);
    const sumOf = (value: (each: number) => number): number =>
      pids.reduce((sum, each) => sum + value(each), 0);
    const usedSeconds = sumOf((each) => cpuSeconds(each) - (cpuBefore.get(each) ?? 0));
    add('processes', pids.length);
    add('MB', sumOf(residentMb));
    add('% of a core', (usedSeconds / (idleMs / 1000)) * 100);
  }
}

async function startWith(stack: AsyncDisposableStack, service: Service): Promise<BrokerNode> {
  const url = `http://127.0.0.1:${await freePort()}`;
  // Views need the registry. Like the other services, it is loaded by its first request.
  const properties = {
    'schema.registry.listener': `http://127.0.0.1:${await freePort()}`,
    ...(service.listener === undefined ? {} : { [service.listener]: url }),
  };
  const node = stack.use(await startNode({ kind: 'odradek', properties }));
  await using client = new Client({ bootstrapServers: node.bootstrap });
  await client.admin().createTopics([{ name: TOPIC }]);
  await client.producer().send({ topic: TOPIC, value: ORDER });
  if (service.use === undefined) return node;
  // A service listens a little later than its broker.
  await eventually(() => fetch(url), WAIT);
  await service.use(url, node);
  return node;
}

async function call(method: string, url: string, json: object): Promise<void> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, { method, headers, body: JSON.stringify(json) });
  assert.ok(response.ok, `${method} ${url}: ${await response.text()}`);
}

async function registerSchemas(url: string): Promise<void> {
  for (let index = 0; index < SCHEMA_COUNT; index++) {
    const fields = [{ name: 'item', type: 'string' }];
    const schema = JSON.stringify({ type: 'record', name: `Order${index}`, fields });
    await call('POST', `${url}/subjects/topic${index}-value/versions`, { schema });
  }
}

async function copyToFile(url: string, { folder }: BrokerNode): Promise<void> {
  const file = join(folder, 'orders.txt');
  writeFileSync(file, '');
  await call('PUT', `${url}/connectors/file/config`, {
    'connector.class': 'FileStreamSink',
    'value.converter': 'StringConverter',
    topics: TOPIC,
    file,
  });
  await eventually(() => assert.equal(readFileSync(file, 'utf8'), `${ORDER}\n`), WAIT);
}

async function copyToTable(url: string, { folder }: BrokerNode): Promise<void> {
  const warehouse = join(folder, 'warehouse');
  await call('PUT', `${url}/connectors/table/config`, {
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: TOPIC,
    'iceberg.catalog.warehouse': warehouse,
    'iceberg.control.commit.interval-ms': '10000',
  });
  await eventually(() => {
    const files = readdirSync(warehouse, { recursive: true, encoding: 'utf8' });
    assert.ok(files.some((name) => name.endsWith('.parquet')));
  }, WAIT);
}

async function createView(url: string): Promise<void> {
  const sql = new SqlClient({ url });
  // A view without a window warns that its state has no bound.
  const quiet = { onWarning: (): void => undefined };
  await sql.execute(`CREATE MATERIALIZED VIEW counts AS ${COUNT_QUERY}`, [], quiet);
  const expected = [{ item: 'spool', n: 1 }];
  await eventually(async () => assert.deepEqual(await sql.query('FROM counts'), expected), WAIT);
}
