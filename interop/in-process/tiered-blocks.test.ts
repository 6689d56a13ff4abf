import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client, SpecialTime } from '@odradek/client';
import { eventually } from '@odradek/world/testing';

const where = { topic: 'large', partition: 0 };
const COUNT = 100;
const valueAt = (offset: number): Buffer => Buffer.alloc(300_000, `${offset},`);

test('a segment of several objects is read whole by consumers that share a small cache', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-tier-'));
  const settings = {
    'remote.log.storage.url': folder.path,
    'remote.log.manager.task.interval.ms': '100',
    'remote.log.read.cache.bytes': '20000000',
  };
  await using broker = await startBroker({ settings });
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  const admin = client.admin();
  await admin.createTopics([
    {
      name: where.topic,
      partitions: 1,
      configs: { 'remote.storage.enable': 'true', 'retention.ms': '-1' },
    },
  ]);
  const producer = client.producer();
  for (let offset = 0; offset < COUNT; offset++)
    await producer.send({ ...where, value: valueAt(offset), timestamp: 1000 + offset });
  const changes = [{ name: 'local.retention.ms', operation: 'set', value: '1' }] as const;
  await admin.alterConfigs([{ type: 'topic', name: where.topic, changes }]);
  const offsetAt = async (timestamp: number) =>
    (await admin.listOffsets([{ ...where, timestamp }]))[0]?.offset;
  await eventually(async () => assert.equal(await offsetAt(SpecialTime.earliestLocal), COUNT));
  assert.equal(await offsetAt(1070), 70);

  const readFrom = async (first: number): Promise<void> => {
    await using consumer = client.consumer();
    await consumer.assign([where]);
    consumer.seek(where, first);
    let next = first;
    for await (const { offset, value } of consumer) {
      assert.ok(offset === next && value?.equals(valueAt(next)), `offset ${next}`);
      if (++next === COUNT) break;
    }
  };
  await Promise.all([0, 7, 40].map(readFrom));
});
