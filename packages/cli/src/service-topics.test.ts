/** The doctor, `apply --prune` and `restore --until` tell the topics of services from those of users. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { prepareInternalTopic, type ServiceRole } from '@odradek/client';
import { diagnose } from '@odradek/monitoring';
import { nodeWorld } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { newFolder, Site } from './testing/backup-scene.ts';

/** With a role, as a service does at its start. */
async function create({ admin }: Site, name: string, role?: ServiceRole): Promise<void> {
  const make = () => admin.createTopics([{ name, configs: { 'cleanup.policy': 'compact' } }]);
  if (role === undefined) return void (await make());
  const { report } = nodeWorld();
  const { signal } = new AbortController();
  await prepareInternalTopic(admin, { name, role, replicationFactor: -1 }, make, {
    report,
    signal,
  });
}

test("the doctor reads a declared status topic, and not a user's of a similar name", async (t) => {
  const site = await Site.start(t);
  const running = '{"state":"RUNNING","worker_id":"w","generation":1}';
  await create(site, 'device-connection-status');
  await site.write('device-connection-status', `status-connector-lamp=${running}`);
  await create(site, 'jobs', 'connect-status');
  await site.write('jobs', `status-connector-orders=${running}`);
  await eventually(async () => {
    const { findings } = await diagnose(site.admin, { watchMs: 0 });
    const down = findings.find(({ problem }) => problem === 'ConnectWorkersDown');
    assert.deepEqual(down?.affected, ['orders, last on w']);
  });
});

test('--prune keeps the topics of workers, declared or not, and deletes a look-alike', async (t) => {
  const site = await Site.start(t);
  for (const name of [
    'orders',
    'etl-configs',
    'etl-offsets',
    'etl-status',
    'lamp-connection-status',
  ])
    await create(site, name);
  await create(site, 'positions', 'connect-offsets');
  const file = join(newFolder(), 'topics.yaml');
  writeFileSync(file, 'topics:\n  - name: orders\n');
  const printed = await site.run(`apply ${file} --prune topics=* --dry-run`);
  assert.deepEqual(printed.match(/(?<=^delete topic ).*/gm), ['lamp-connection-status']);
});

test("--until cuts a user's topic with schemas in its name, and no registry's", async (t) => {
  const [site, restored] = [await Site.start(t), await Site.start(t)];
  await create(site, 'product-schemas');
  await create(site, 'types', 'schemas');
  await create(site, 'foreign-schemas');
  const topics = ['product-schemas', 'types', 'foreign-schemas'];
  const untilMs = Date.now() - 60_000;
  await using producer = site.client.producer();
  for (const topic of topics) {
    const key = topic === 'foreign-schemas' ? '{"keytype":"SCHEMA"}' : 'k';
    for (const timestamp of [untilMs, untilMs + 1])
      await producer.send({ topic, partition: 0, key, value: 'v', timestamp });
  }
  const url = newFolder();
  await site.run(`backup ${url}`);
  await restored.run(`restore ${url} --until ${untilMs}`);
  const counts = await Array.fromAsync(
    topics,
    async (name) => (await restored.records(name)).length,
  );
  assert.deepEqual(counts, [1, 2, 2]);
});
