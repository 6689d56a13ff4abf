/** Runs the examples that need only Node, as a user does. Each checks its own results. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { suite } from 'node:test';
import { promisify } from 'node:util';
import { startServer } from '@odradek/server';
import { isLongRun } from '@odradek/world/testing/run-length';
import { Connectors } from './runner/connectors.ts';

// The test on a given cluster runs `customer-sync`.
const further = [
  'payments',
  'clickstream',
  'market-risk',
  'orders',
  'customer-sync',
  'fleet',
  'patients',
  'logs',
];
const names = ['fraud', ...(isLongRun ? further : [])];

const example = (...args: string[]) =>
  promisify(execFile)(process.execPath, [join(import.meta.dirname, 'runner/main.ts'), ...args]);

suite('with --check', { concurrency: 2 }, () => {
  for (const name of names)
    test(name, async () => assert.match((await example(name, '--check')).stdout, /s {2}ok: /));
  if (isLongRun)
    test('clickstream in SQL', async () =>
      assert.match(
        (await example('clickstream', '--check', '--engine=sql')).stdout,
        /ok: .*also-viewed/,
      ));
});

test('on a given cluster, an example removes its connectors, and refuses to run twice', async () => {
  await using server = await startServer();
  const { bootstrapServers, registryUrl, connectUrl } = server;
  const args = [
    'customer-sync',
    '--check',
    `--bootstrap-server=${bootstrapServers}`,
    `--registry=${registryUrl}`,
    `--connect=${connectUrl}`,
  ];
  await example(...args);
  assert.deepEqual(await (await fetch(`${connectUrl}/connectors`)).json(), []);
  await assert.rejects(example(...args), /odradek topics delete .*customer-sync\.contacts/);
});

test('the runner removes an Iceberg sink, although its offsets cannot be deleted', async (context) => {
  const warehouse = mkdtempSync(join(tmpdir(), 'odradek-warehouse-'));
  context.after(() => rmSync(warehouse, { recursive: true }));
  await using server = await startServer();
  const connectors = new Connectors(server.connectUrl);
  await connectors.create('table', {
    'connector.class': 'IcebergSink',
    topics: 'orders',
    'iceberg.catalog.warehouse': warehouse,
  });
  await connectors.deleteAll();
  assert.deepEqual(await (await fetch(`${server.connectUrl}/connectors`)).json(), []);
});

test('an example imports nothing outside its folder but the packages that it declares', () => {
  for (const file of globSync('*/*.ts', { cwd: import.meta.dirname })) {
    const read = (path: string) => readFileSync(join(import.meta.dirname, path), 'utf8');
    const { dependencies, devDependencies } = JSON.parse(read(join(file, '../package.json')));
    const allowed = ['.', ...Object.keys({ ...dependencies, ...devDependencies })];
    for (const [, path = ''] of read(file).matchAll(/(?:from |import\()'(?!node:)([^']+)'/g))
      assert(
        allowed.some((name) => `${path}/`.startsWith(`${name}/`)),
        `${file} imports ${path}`,
      );
  }
});
