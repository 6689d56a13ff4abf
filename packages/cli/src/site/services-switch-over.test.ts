// Runs in a process of its own, since it mostly waits.
/** The services of two nodes, and a worker by itself, when their sites change roles. */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from '@odradek/client';
import { Queue } from '@odradek/client/jobs';
import { sinkConnector } from '@odradek/connect';
import { startWorker } from '@odradek/connect/worker';
import { SqlClient } from '@odradek/sql';
import { eventually } from '@odradek/world/testing';
import { description, silent } from '../../../connect/src/testing/stage.ts';
import { patience, type Site } from '../testing/site.ts';
import { SitePair } from '../testing/site-pair.ts';

const converters = { 'value.converter': 'StringConverter', 'key.converter': 'StringConverter' };
const sinkConfig = { 'connector.class': 'Sink', topics: 'orders', ...converters };

async function startSinkWorker(servers: string) {
  const written: unknown[] = [];
  const sink = sinkConnector({
    ...description,
    name: 'Sink',
    open: () => ({ write: (records) => void written.push(...records.map(({ value }) => value)) }),
  });
  const properties = { 'bootstrap.servers': servers, listeners: 'http://127.0.0.1:0' };
  return { written, worker: await startWorker({ properties, plugins: [sink], report: silent }) };
}

function untilRefusing({ server }: Site): Promise<void> {
  return eventually(async () => {
    for (const url of [server.registryUrl, server.connectUrl, server.sqlUrl, server.gatewayUrl]) {
      const response = await fetch(url);
      assert.equal(response.status, 503);
      assert.match(await response.text(), /this site is the standby/);
    }
    const headers = { accept: 'text/event-stream' };
    const events = await fetch(`${server.gatewayUrl}/topics/orders/events`, { headers });
    assert.equal(events.status, 200);
    assert.match(await events.text(), /^event: problem\ndata: .*this site is the standby/m);
  }, patience);
}

test('connectors and views move to the other site and back, and write nothing twice', async () => {
  await using pair = await SitePair.start();
  const { east, west } = pair;
  const [input, output] = [pair.path('in'), pair.path('out')];
  const connectors = [
    { name: 'in', config: { 'connector.class': 'FileStreamSource', topic: 'orders', file: input } },
    {
      name: 'out',
      config: { 'connector.class': 'FileStreamSink', topics: 'orders', file: output },
    },
  ].map(({ name, config }) => ({ name, config: { ...config, ...converters } }));
  const lines: string[] = [];
  const addLine = async ({ server }: Site): Promise<void> => {
    lines.push(`{"k":${lines.length}}\n`);
    appendFileSync(input, lines.at(-1) ?? '');
    await eventually(() => assert.equal(readFileSync(output, 'utf8'), lines.join('')), patience);
    const sql = new SqlClient({ url: server.sqlUrl });
    if (lines.length === 1)
      await sql.query('CREATE MATERIALIZED VIEW total AS SELECT count(*) AS n FROM orders');
    await eventually(
      async () => assert.equal(Number((await sql.query('FROM total'))[0]?.['n']), lines.length),
      patience,
    );
  };
  writeFileSync(input, '');
  writeFileSync(
    pair.path('all.yaml'),
    JSON.stringify({ topics: [{ name: 'orders', partitions: 1 }], connectors }),
  );
  await east.succeed(`apply ${pair.path('all.yaml')} --url ${east.server.connectUrl}`);
  await addLine(east);
  await untilRefusing(west);
  assert.equal((await fetch(west.server.consoleUrl)).status, 200);
  const plan = await west.succeed(`site switch-over --other ${east.address} --json`);
  assert.partialDeepStrictEqual(JSON.parse(plan), { isActive: false });

  for (const [to, from] of [
    [west, east],
    [east, west],
  ] as const) {
    await to.succeed(`site switch-over --other ${from.address} --execute`);
    await addLine(to);
    await untilRefusing(from);
  }
});

test('a worker with the addresses of both sites goes on at the other one, and no short job runs twice', async () => {
  await using pair = await SitePair.start();
  const { east, west } = pair;
  const { worker, written } = await startSinkWorker(pair.bootstrapServers);
  await using _ = worker;
  await east.write('orders', 'a');
  await worker.put('out', sinkConfig);
  await eventually(() => assert.deepEqual(written, ['a']), patience);
  await using client = new Client({ bootstrapServers: pair.bootstrapServers, logLevel: 'error' });
  const queue = new Queue<number>(client, 'q');
  const jobs = Array.from({ length: 2000 }, (_job, data) => ({ data }));
  await queue.addAll(jobs);
  const done: number[] = [];
  let jobMs = 100;
  await queue.work(({ data }) => sleep(jobMs).then(() => done.push(data)), { concurrency: 4 });
  await eventually(() => assert.ok(done.length > 0), patience);
  await west.succeed(`site switch-over --other ${east.address} --execute`);
  jobMs = 0;
  await eventually(() => assert.equal(new Set(done).size, jobs.length), patience);
  assert.equal(done.length, jobs.length);
  await west.write('orders', 'b');
  await eventually(() => assert.deepEqual(written, ['a', 'b']), patience);
});

test('a worker that starts at a standby waits, and says why', async () => {
  await using pair = await SitePair.start();
  const { east, west } = pair;
  await east.write('orders', 'a');
  const { worker, written } = await startSinkWorker(west.address);
  await using _ = worker;
  const response = await fetch(`${worker.url}/connectors`);
  assert.equal(response.status, 503);
  assert.match(await response.text(), /no broker of an active site responds/);

  const put = worker.put('out', sinkConfig);
  await west.succeed(`site switch-over --other ${east.address} --execute`);
  await put;
  await eventually(() => assert.deepEqual(written, ['a']), patience);
});

test('a standby that was dropped does not take over beside the site that goes on', async () => {
  await using pair = await SitePair.start();
  const { east, west } = pair;
  await east.write('orders', 'a');
  await eventually(async () => assert.match(await west.succeed('topics list'), /orders/), patience);
  await east.succeed('site unpair');
  assert.match(await west.fail('site fail-over --execute'), /goes on without this one/);
});
