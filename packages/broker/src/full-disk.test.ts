import assert from 'node:assert/strict';
import test from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { DiskError, MemoryDisk } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { until } from '@odradek/world/testing';
import { Broker } from './broker.ts';
import { standaloneSettings } from './config/standalone.ts';
import { TestClient } from './testing/test-client.ts';

class FillingDisk extends MemoryDisk {
  isFull = false;
  usableBytes = 1e6;

  override space(): ReturnType<MemoryDisk['space']> {
    return { totalBytes: 1e6, usableBytes: this.usableBytes };
  }

  override open(
    ...[path, options]: Parameters<MemoryDisk['open']>
  ): ReturnType<MemoryDisk['open']> {
    if (this.isFull && options.create === true) throw new DiskError('ENOSPC', path, 'open');
    return super.open(path, options);
  }
}

async function started(disk: FillingDisk): Promise<Broker> {
  const world = { ...nodeWorld({ report: { level: 'error' } }), disk };
  const ports = { port: 0, controllerPort: 0, metricsPort: 0 };
  const settings = standaloneSettings({ ...ports, dataDirectory: '/data' });
  const broker = await Broker.open(world, settings, { hostName: '127.0.0.1' });
  await broker.start();
  return broker;
}

test('producers do not get the last tenth of a small disk', async (t) => {
  const disk = new FillingDisk();
  const broker = await started(disk);
  t.after(() => broker.stop());
  await using client = await TestClient.connect(broker.bootstrapServers);
  const topics = [{ name: 't', numPartitions: 1, replicationFactor: 1 }];
  await client.ask(wire.createTopics, 7, { topics, timeoutMs: 5000, validateOnly: false });
  const produce = async (): Promise<number | undefined> => {
    const batch = new BatchBuilder();
    batch.append({ timestamp: Date.now(), key: null, value: Buffer.alloc(30_000) });
    const topicData = [{ name: 't', partitionData: [{ index: 0, records: batch.build() }] }];
    const response = await client.ask(wire.produce, 12, { acks: -1, timeoutMs: 5000, topicData });
    return response.responses[0]?.partitionResponses[0]?.errorCode;
  };
  assert.equal(await produce(), errorCode.NONE);
  disk.usableBytes = 99_000;
  assert.equal(await produce(), errorCode.KAFKA_STORAGE_ERROR);
  const { results } = await client.ask(wire.describeLogDirs, 4, { topics: null });
  assert.equal(results[0]?.usableBytes, 0);
  const isAccepted = async (): Promise<boolean> => (await produce()) === errorCode.NONE;
  disk.usableBytes = 500_000;
  await until('records are accepted again', isAccepted);
  disk.usableBytes = 0;
  assert.equal(await isAccepted(), false);
  const configs = [{ name: 'log.dir.reserved.bytes', configOperation: 0, value: '0' }];
  const resources = [{ resourceType: 4, resourceName: '', configs }];
  await client.ask(wire.incrementalAlterConfigs, 1, { resources, validateOnly: false });
  await until('nothing is reserved', isAccepted);
});

test('a node that cannot stop cleanly on a full disk still frees its directory', async () => {
  const disk = new FillingDisk();
  const first = await started(disk);
  disk.isFull = true;
  await assert.rejects(first.stop(), /ENOSPC/);
  disk.isFull = false;
  assert.equal(disk.readFile('/data/.kafka_cleanshutdown'), undefined);
  const second = await started(disk);
  assert.equal(second.clusterId, first.clusterId);
  await second.stop();
});
