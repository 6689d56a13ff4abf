import assert from 'node:assert/strict';
import test from 'node:test';
import { DiskError, MemoryDisk } from '@odradek/world';
import { nodeWorld } from '@odradek/world/node';
import { Broker } from './broker.ts';
import { standaloneSettings } from './config/standalone.ts';

class FillingDisk extends MemoryDisk {
  isFull = false;

  override open(
    ...[path, options]: Parameters<MemoryDisk['open']>
  ): ReturnType<MemoryDisk['open']> {
    if (this.isFull && options.create === true) throw new DiskError('ENOSPC', path, 'open');
    return super.open(path, options);
  }
}

test('a node that cannot stop cleanly on a full disk still frees its directory', async () => {
  const disk = new FillingDisk();
  const world = { ...nodeWorld({ report: { level: 'error' } }), disk };
  const settings = standaloneSettings({
    port: 0,
    controllerPort: 0,
    metricsPort: 0,
    dataDirectory: '/data',
  });
  const started = async (): Promise<Broker> => {
    const broker = await Broker.open(world, settings, { hostName: '127.0.0.1' });
    await broker.start();
    return broker;
  };
  const first = await started();
  disk.isFull = true;
  await assert.rejects(first.stop(), /ENOSPC/);
  disk.isFull = false;
  assert.equal(disk.readFile('/data/.kafka_cleanshutdown'), undefined);
  const second = await started();
  assert.equal(second.clusterId, first.clusterId);
  await second.stop();
});
