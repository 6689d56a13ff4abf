import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Client } from '@odradek/client';
import { startWorker } from '@odradek/connect/worker';
import { connectors } from '@odradek/connectors';
import { eventually } from '@odradek/world/testing';
import { run, Stage } from '../testing/stage.ts';

test('a worker that may not create its topics starts once the tool has created them', async (t) => {
  await using stage = await Stage.start();
  const { bootstrapServers } = stage.broker;
  await using client = new Client({ bootstrapServers });
  const admin = client.admin();
  const folder = mkdtempSync(join(tmpdir(), 'odradek-internal-topics-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'worker.properties');
  const create = (settings: Readonly<Record<string, string>>) => {
    const lines = Object.entries(settings).map((setting) => setting.join('='));
    writeFileSync(file, lines.join('\n'));
    return run(`kafka connect-internal-topics create --worker-config ${file}`);
  };
  const properties = {
    'bootstrap.servers': bootstrapServers,
    'group.id': 'strict',
    'internal.topics.automatic.creation.enable': 'false',
    'config.storage.replication.factor': '1',
    'offset.storage.replication.factor': '1',
    'status.storage.replication.factor': '1',
  };
  const names = async () =>
    (await admin.listTopics())
      .map(({ name }) => name)
      .filter((name) => !name.startsWith('__'))
      .sort();

  await assert.rejects(
    startWorker({ properties }),
    /the topic strict-\w+ is missing, and internal/,
  );
  assert.equal((await create({ ...properties, 'offset.storage.partitions': 'x' })).status, 2);
  assert.equal((await create({ 'bootstrap.servers': bootstrapServers })).status, 2);
  const wide = await create({ ...properties, 'offset.storage.replication.factor': '2' });
  assert.equal(wide.status, 3);
  assert.deepEqual(await names(), []);

  const further = { 'offset.storage.segment.ms': '7000', 'config.storage.partitions': '9' };
  const { out } = await create({ ...properties, ...further });
  assert.match(out, /^Ignoring 'config.storage.partitions=9'.*\nCreated .*: strict-configs$/m);
  const [offsets] = await admin.describeConfigs([{ type: 'topic', name: 'strict-offsets' }]);
  assert.equal(offsets?.entries.find(({ name }) => name === 'segment.ms')?.value, '7000');
  assert.match((await create(properties)).out, /^Internal topic already exists: strict-status$/m);

  await using worker = await startWorker({ properties, plugins: connectors, logLevel: 'error' });
  const source = { 'connector.class': 'FileStreamSource', file, topic: 'lines' };
  await worker.put('lines', { ...source, 'offsets.storage.topic': 'own' });
  await eventually(async () =>
    assert.match(JSON.stringify(worker.status('lines')), /the topic own is missing/),
  );
  assert.deepEqual(await names(), ['strict-configs', 'strict-offsets', 'strict-status']);
});
