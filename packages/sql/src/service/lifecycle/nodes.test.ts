/** Nodes run views without a request: after another has created one, has stopped, or after their own restart. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Client } from '@odradek/client';
import { NodeWithServices, startServer } from '@odradek/server';
import { startStandaloneSql } from '@odradek/server/standalone/sql';
import { NodeReport } from '@odradek/world/node';
import { sendHttp } from '@odradek/world/node/http';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { isLongRun } from '@odradek/world/testing/run-length';
import { SqlClient } from '../../client/sql-client.ts';
import type { ViewStatus } from '../../model/view-status.ts';
import { resultOf, testLimits } from '../../testing/test-cluster.ts';
import { queryPause, quickGroups, untilRows, untilState } from '../../testing/views.ts';
import { SqlService } from '../service.ts';

const folder = mkdtempSync(join(tmpdir(), 'odradek-views-test-'));
after(() => rmSync(folder, { recursive: true }));
const CREATE = 'CREATE MATERIALIZED VIEW counts AS SELECT k, count(*) AS n FROM events GROUP BY k';
const KEYS = [0, 1, 2, 3, 4, 5];
const countsOf = (n: number) => KEYS.map((k) => [String(k), String(n)]);

async function sendEachKey(client: Client): Promise<void> {
  await using producer = client.producer();
  await Promise.all(
    KEYS.map((k) => producer.send({ topic: 'events', value: JSON.stringify({ k }) })),
  );
}

/** It has no worker, and sends no request to the SQL service of a node, except for a lookup. */
async function observerOf(stack: AsyncDisposableStack, bootstrapServers: string, url: string) {
  const service = new SqlService(
    {
      client: { bootstrapServers },
      registry: { url },
      limits: testLimits,
      views: { hasWorker: false },
    },
    { report: new NodeReport({ level: 'error' }), audit: () => undefined },
  );
  stack.defer(() => service.stop());
  return service.open({ login: undefined, address: '127.0.0.1' });
}

/** The descendants of this process that run a script. */
function processesOf(script: string): number[] {
  const all = execFileSync('ps', ['-eo', 'pid=,ppid=,args='], { encoding: 'utf8' })
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  const own = new Set([String(process.pid)]);
  for (const parent of own) for (const [pid = '', ppid] of all) if (ppid === parent) own.add(pid);
  return all
    .filter((words) => own.has(words[0] ?? '') && words.join().includes(script))
    .map(([pid]) => Number(pid));
}

// `kills.test.ts` kills workers for each change.
if (isLongRun)
  test('a node runs its views after a crash of their processes, and after its restart', async () => {
    const [port = 0, registryPort] = await freePorts(2);
    const settings = {
      ...quickGroups,
      'schema.registry.listener': `http://127.0.0.1:${registryPort}`,
    };
    const start = () => startServer({ port, settings, dataDirectory: join(folder, 'single') });
    await using stack = new AsyncDisposableStack();
    let node = await start();
    stack.defer(() => node.stop());
    const client = stack.use(
      new Client({ bootstrapServers: node.bootstrapServers, logLevel: 'error' }),
    );
    await client.admin().createTopics([{ name: 'events', partitions: 2 }]);
    await sendEachKey(client);
    await new SqlClient({ url: node.sqlUrl })
      .run(CREATE)
      .then(({ batches }) => Array.fromAsync(batches));
    const observer = await observerOf(stack, node.bootstrapServers, node.registryUrl);
    await untilRows(observer, 'FROM counts ORDER BY k', countsOf(1));
    assert.ok(existsSync(join(folder, 'single-sql-views')));

    for (const [index, script] of ['view-process', 'sql-process'].entries()) {
      const [pid, ...others] = processesOf(script);
      assert.ok(pid !== undefined && others.length === 0);
      process.kill(pid, 'SIGKILL');
      await sendEachKey(client);
      await eventually(() => assert.ok(processesOf(script).some((each) => each !== pid)));
      await sendEachKey(client);
      await untilRows(observer, 'FROM counts ORDER BY k', countsOf(3 + 2 * index));
    }

    await node.stop();
    node = await start();
    await sendEachKey(client);
    await untilRows(observer, 'FROM counts ORDER BY k', countsOf(6));
    await resultOf(observer, 'DROP MATERIALIZED VIEW counts');
    await eventually(async () => {
      assert.deepEqual(processesOf('view-process'), []);
      const [cluster] = await client.admin().describeConfigs([{ type: 'broker', name: '' }]);
      assert.ok(!cluster?.entries.some(({ name }) => name === 'sql.has.views'));
    });
  });

if (isLongRun)
  test('three nodes share a view, answer lookups for each other, and take over', async () => {
    const ports = await freePorts(6);
    const voters = [1, 2, 3].map((id) => `${id}@127.0.0.1:${ports[id + 2]}`).join();
    const start = async (id: number) => {
      const settings = {
        ...quickGroups,
        'process.roles': 'broker,controller',
        'node.id': String(id),
        'controller.quorum.voters': voters,
        'controller.listener.names': 'CONTROLLER',
        listeners: `PLAINTEXT://127.0.0.1:${ports[id - 1]},CONTROLLER://127.0.0.1:${ports[id + 2]}`,
        'default.replication.factor': '3',
        'schema.registry.listener': 'http://127.0.0.1:0',
        'sql.listener': 'http://127.0.0.1:0',
      };
      const node = await NodeWithServices.start({
        settings: new Map(Object.entries(settings)),
        clusterId: 'MkU3OEVBNTcwNTJENDM2Qg',
        inMemory: true,
        report: { level: 'error' },
      });
      let stopped: Promise<void> | undefined;
      return {
        bootstrapServers: node.bootstrapServers,
        registryUrl: node.urls.get('schema.registry.listener') ?? '',
        sqlUrl: node.urls.get('sql.listener') ?? '',
        stop: () => (stopped ??= node.stop()),
      };
    };
    await using stack = new AsyncDisposableStack();
    const nodes = await Promise.all([start(1), start(2), start(3)]);
    stack.defer(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
    const [first, second] = nodes;
    const client = stack.use(
      new Client({ bootstrapServers: second.bootstrapServers, logLevel: 'error' }),
    );
    await eventually(() => client.admin().createTopics([{ name: 'events', partitions: 3 }]));
    await sendEachKey(client);
    const sql = new SqlClient({ url: first.sqlUrl });
    await sql.run(CREATE).then(({ batches }) => Array.fromAsync(batches));
    const observer = await observerOf(stack, second.bootstrapServers, second.registryUrl);
    await eventually(async () =>
      assert.equal((await untilState(observer, 'counts', 'running')).workers.length, 3),
    );

    const byKeys = `FROM counts WHERE k IN (${KEYS.join()}) ORDER BY k`;
    const untilLookedUp = (n: number) =>
      eventually(async () => {
        const { rows, recordCount } = await resultOf(observer, byKeys);
        assert.deepEqual([rows, recordCount], [countsOf(n), 0]);
      }, queryPause);
    await untilLookedUp(1);
    await eventually(
      async () =>
        assert.match(JSON.stringify(await sql.query(`EXPLAIN ${byKeys}`)), /looks up 6 keys/),
      queryPause,
    );

    await first.stop();
    await sendEachKey(client);
    await untilRows(observer, 'FROM counts ORDER BY k', countsOf(2));
    await untilLookedUp(2);
    const { body } = await sendHttp(`${second.sqlUrl}/views`, { timeoutMs: 30_000 });
    const [status] = JSON.parse(body.toString()) as ViewStatus[];
    assert.deepEqual([status?.name, status?.workers.length], ['counts', 2]);
  });

// For each change, `rights.test.ts` runs a separate service.
if (isLongRun)
  test('a node without a worker leaves its views to a separate service', async () => {
    // Other test files share this process.
    const earlier = new Set(processesOf('view-process'));
    await using node = await startServer({
      settings: { ...quickGroups, 'sql.views.worker.enable': 'false' },
    });
    const { bootstrapServers, registryUrl: url } = node;
    await using client = new Client({ bootstrapServers, logLevel: 'error' });
    await client.admin().createTopics([{ name: 'events' }]);
    await sendEachKey(client);
    const sql = new SqlClient({ url: node.sqlUrl });
    await sql.query(CREATE);
    const states = async () =>
      (await sql.query('SHOW VIEWS')).map(({ state, lag }) => [state, lag]);
    await eventually(async () => assert.deepEqual(await states(), [['waiting', 6n]]), queryPause);
    await using _separate = await startStandaloneSql(
      { listeners: 'http://127.0.0.1:0' },
      { client: { bootstrapServers }, registry: { url } },
    );
    await eventually(async () => {
      assert.deepEqual(await sql.query('SELECT n FROM counts WHERE k = 2'), [{ n: 1n }]);
      assert.match(
        JSON.stringify(await sql.query('EXPLAIN FROM counts WHERE k = 2')),
        /looks up 1 key/,
      );
    }, queryPause);
    assert.equal(new Set(processesOf('view-process')).difference(earlier).size, 1);
  });
