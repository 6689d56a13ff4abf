/** The suite "gateway". */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { startCluster } from '../../harness/brokers/cluster.ts';
import { scripts, startNode } from '../../harness/brokers/nodes.ts';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { missingChromium } from '../../harness/programs/chromium.ts';
import { killGroup, run, runOrThrow, startInBackground } from '../../harness/programs/command.ts';
import { freePort } from '../../harness/programs/ports.ts';
import { java, pythonWith } from '../../harness/programs/toolchains.ts';
import type { Score, Suite } from '../../harness/suite.ts';
import { startBalancer } from './balancer.ts';
import { checkBehindNginx, missingNginx } from './nginx.ts';
import { checkPage } from './page.ts';

const COUNT = 50;
const patience = { timeoutMs: 120_000, pauseMs: 200 };
const freeUrl = async (): Promise<string> => `http://127.0.0.1:${await freePort()}`;

export const gateway: Suite = {
  name: 'gateway',
  proves:
    "clients of Confluent's REST Proxy work through a load balancer and with Apache Kafka, Schemathesis finds no fault, idempotency keys hold behind nginx, and a page shows each record once through kills",
  inputs: ['packages/server'],
  ciParts: ['cluster'],
  hasLongRun: true,
  async run(score, { only, all, seed = 1 }) {
    if (only.has('nginx')) {
      if (missingNginx !== undefined) score.skip("the manual's block for nginx", missingNginx);
      else await checkBehindNginx(score, seed);
    }
    const parts = ['cluster', 'apache', 'schemathesis'];
    if (parts.filter((part) => only.has(part)).length === 0) return;
    const python = await pythonWith([join(import.meta.dirname, 'requirements.txt')]);
    if (!python.ok) return score.skip('gateway', python.missing);
    if (only.has('cluster')) await checkCluster(score, python.value);
    if (only.has('apache')) await checkApache(score, python.value);
    if (only.has('schemathesis'))
      await score.check('Schemathesis finds no fault', () =>
        checkGenerated(python.value, all ? 200 : 15),
      );
  },
};

async function checkCluster(score: Score, python: string): Promise<void> {
  const urls = [await freeUrl(), await freeUrl(), await freeUrl()];
  const pagePort = await freePort();
  await using cluster = await startCluster({
    kind: 'odradek',
    propertiesOf: (id) => ({
      'gateway.listener': urls[id - 1] ?? '',
      'gateway.allowed.origins': `http://127.0.0.1:${pagePort}`,
      'num.partitions': '1',
    }),
  });
  await using balancer = await startBalancer(urls);
  await score.check('two Python clients work behind a balancer without sticky sessions', () =>
    checkClients(python, balancer.url),
  );
  const name = 'a page shows every record once through the kill of a gateway and of a broker';
  if (missingChromium !== undefined) score.skip(name, missingChromium);
  else await score.check(name, () => checkPage(cluster, balancer, pagePort));
}

async function checkApache(score: Score, python: string): Promise<void> {
  const found = await java();
  if (!found.ok) return score.skip('a gateway for Apache Kafka', found.missing);
  await using node = await startNode({ kind: 'apache', properties: { 'num.partitions': '1' } });
  const url = await freeUrl();
  const args = ['gateway', '--bootstrap-server', node.bootstrap, '--listener', url];
  const child = startInBackground(join(scripts, 'odradek'), args, {
    logFile: join(node.folder, 'gateway.log'),
  });
  using _child = { [Symbol.dispose]: () => killGroup(child, 'SIGKILL') };
  await eventually(() => fetch(`${url}/health`), patience);
  await score.check('the Python clients work with Apache Kafka', () => checkClients(python, url));
  await score.check('Apache Kafka stores concurrent repeats under a key once', async () => {
    const post = async (key: string): Promise<string> => {
      const asking = { method: 'POST', headers: { 'idempotency-key': key }, body: key };
      return (await fetch(`${url}/topics/once/record`, asking)).text();
    };
    for (const [offset, key] of ['a', 'b', 'c'].entries())
      for (const text of await Promise.all([key, key, key].map(post)))
        assert.match(text, new RegExp(`"offset":${offset},`));
  });
  await score.check('cursors and queues work with Apache Kafka', async () => {
    await using client = new Client({ bootstrapServers: node.bootstrap });
    const changes = [
      { name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' },
    ] as const;
    await client.admin().alterConfigs([{ type: 'group', name: 'workers', changes }]);
    const topic = `${url}/topics/python-response`;
    const read = await jsonAt(`${topic}/records?from=earliest&key=k7`);
    assert.partialDeepStrictEqual(read, { records: [{ offset: 7 }] });
    const tasks = await jsonAt(`${topic}/queues/workers/receive?limit=2&timeout=60000`, {});
    assert.deepEqual(
      tasks.records.map(({ offset }) => offset),
      [0, 1],
    );
    const acknowledgements = tasks.records.map(({ receipt }) => ({ receipt }));
    assert.deepEqual(await jsonAt(`${topic}/queues/workers/acknowledge`, { acknowledgements }), {
      failures: [],
    });
  });
}

async function checkClients(python: string, url: string): Promise<void> {
  const args = [join(import.meta.dirname, 'peer.py'), url, `${COUNT}`];
  const { stdout } = await runOrThrow(python, args, { timeoutMs: 180_000 });
  const expected = Array.from({ length: COUNT }, (_, n) => ({
    key: `k${n}`,
    value: { endpoint: 'test', payload: { n, text: 'žluťoučký' } },
  }));
  const { binary, from_position: rest } = JSON.parse(stdout);
  assert.deepEqual(binary, expected);
  const place = { topic: 'python-response', partition: 0 };
  assert.deepEqual(rest, expected.map((each, offset) => ({ ...place, offset, ...each })).slice(-2));
}

/** Names that exist are given to most requests, since random ones would only meet the status 404. */
async function checkGenerated(python: string, exampleCount: number): Promise<void> {
  const url = await freeUrl();
  const properties = {
    'gateway.listener': url,
    'schema.registry.listener': await freeUrl(),
    'group.initial.rebalance.delay.ms': '0',
  };
  await using node = await startNode({ kind: 'odradek', properties });
  await using client = new Client({ bootstrapServers: node.bootstrap });
  const { clusterId } = await client.admin().describeCluster();
  await client.producer().send({ topic: 'known', key: 'k', value: '1' });
  await eventually(() => jsonAt(`${url}/consumers/g`, { name: 'c' }), patience);
  const folder = temporaryFolder('schemathesis');
  const known = { cluster: clusterId, topic: 'known', partition: '0', group: 'g', instance: 'c' };
  const parameters = Object.entries(known).map(([name, value]) => `"path.${name}" = "${value}"`);
  writeFileSync(
    join(folder, 'schemathesis.toml'),
    ['[parameters]', ...parameters, '"query.timeout" = 500'].join('\n'),
  );
  // Not that invalid requests are refused: the v3 API tells a record's mistake under a status of success.
  const checks = [
    'not_a_server_error',
    'status_code_conformance',
    'content_type_conformance',
    'response_schema_conformance',
  ];
  const { status, stdout } = await run(
    join(python, '../schemathesis'),
    [
      ...['run', `${url}/openapi.json`, '--seed=1', '--phases=fuzzing', '--no-color'],
      ...[`--max-examples=${exampleCount}`, `--checks=${checks.join()}`, '--request-timeout=60'],
      // Streams never end, and the other routes need their topic and their consumer.
      ...['--exclude-path-regex=events$', '--exclude-method=DELETE'],
    ],
    { cwd: folder, timeoutMs: 1_500_000 },
  );
  assert.equal(status, 0, stdout.slice(-6000));
  assert.deepEqual(node.logLines(/ERROR|process ended/), []);
}

async function jsonAt(url: string, body?: object) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(
    url,
    body && { method: 'POST', headers, body: JSON.stringify(body) },
  );
  assert.ok(response.ok, await response.clone().text());
  return (await response.json()) as { records: { offset: number; receipt: string }[] };
}
