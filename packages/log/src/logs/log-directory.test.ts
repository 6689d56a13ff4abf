import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { queryObjects } from 'node:v8';
import { DiskError, MemoryDisk } from '@odradek/world';
import { defaultLogConfig } from '../config.ts';
import { parseDirectoryName, suffixedDirectoryName } from '../directory-names.ts';
import { damagedCheckpoints } from '../offset-checkpoints.ts';
import { compact, compactConfig, keyed, left, put } from '../testing/compacted.ts';
import { batchOf, produce, readAll, type TestWorld, testWorld } from '../testing/fixture.ts';
import {
  LogDirectory,
  LogDirectoryError,
  NameTakenError,
  type OpenLogOptions,
} from './log-directory.ts';

const TOPIC_ID = 'dGhpcyBpcyBhIHRvcGljIQ';

function options(topic: string, partition: number): OpenLogOptions {
  return { topic, partition, topicId: TOPIC_ID, config: defaultLogConfig };
}

function text(world: TestWorld, name: string): string {
  return Buffer.from(world.disk.readFile(`data/${name}`) ?? []).toString('utf8');
}

/** Finds files by any spelling of their names. */
class CaseIgnoringDisk extends MemoryDisk {
  override status(path: string): ReturnType<MemoryDisk['status']> {
    return super.status(path.toLowerCase());
  }

  override readFile(path: string): Uint8Array | undefined {
    return super.readFile(path.toLowerCase());
  }
}

suite('a directory of logs', () => {
  test('never takes the directory of a topic whose name differs in case', async () => {
    const directory = LogDirectory.open(testWorld(new CaseIgnoringDisk()), 'data');
    directory.writeMetaProperties({ clusterId: 'c', nodeId: 1, directoryId: TOPIC_ID });
    directory.openLog(options('orders', 0));
    const other = { ...options('Orders', 0), topicId: 'YW5vdGhlciB0b3BpYyBpZA' };
    const future = directory.beginFuture(other);
    assert.throws(() => directory.makeStray('Orders', 0), NameTakenError);
    assert.throws(() => directory.openLog(other), NameTakenError);
    assert.throws(() => directory.promote(future), NameTakenError);
    await directory.deleteFuture(future);
    assert.deepEqual(
      directory.partitions().map(({ name }) => name),
      ['orders-0'],
    );
    await directory.close({ clean: true });
  });

  test('is held by one owner at a time', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    assert.throws(() => LogDirectory.open(world, 'data'), LogDirectoryError);
    await directory.close({ clean: true });
    await LogDirectory.open(world, 'data').close({ clean: true });
  });

  test('knows how it was left, and is told so in Kafka’s words', async () => {
    const world = testWorld();
    const first = LogDirectory.open(world, 'data');
    assert.equal(first.wasLeftClean, false);
    await first.close({ clean: true, brokerEpoch: 13 });
    assert.equal(text(world, '.kafka_cleanshutdown'), '{"version":0,"brokerEpoch":13}');
    const second = LogDirectory.open(world, 'data');
    assert.deepEqual([second.wasLeftClean, second.cleanBrokerEpoch], [true, 13]);
    await second.close({ clean: false });
    assert.equal(LogDirectory.open(world, 'data').wasLeftClean, false);
  });

  test('writes and reads meta.properties', () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    assert.equal(directory.metaProperties, undefined);
    const properties = { clusterId: 'a=b', nodeId: 4, directoryId: 'ZGlyZWN0b3J5IGlkISEhIQ' };
    directory.writeMetaProperties(properties);
    assert.deepEqual(directory.metaProperties, { version: 1, ...properties });
    assert.match(text(world, 'meta.properties'), /^#\n#\w{3} \w{3} \d\d [\d:]{8} UTC \d{4}\n/);
    const old = '# old\nversion=0\nbroker.id = 7\ncluster.id:abc\\u0041\n';
    world.disk.replaceFile('data/meta.properties', Buffer.from(old));
    assert.deepEqual(directory.metaProperties, {
      version: 0,
      clusterId: 'abcA',
      nodeId: 7,
      directoryId: undefined,
    });
    world.disk.replaceFile('data/meta.properties', Buffer.from('version=1\ncluster.id=x\n'));
    assert.throws(() => directory.metaProperties, /node\.id/);
  });

  test('finds its partitions, and what was made for which topic', () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    directory.openLog(options('orders', 0));
    directory.openLog(options('orders-old', 12));
    for (const name of ['x-1.0a1b-delete', 'x-2.0a1b-future', 'x-3.0a1b-stray', 'other', 'y-z']) {
      world.disk.makeDirectory(`data/${name}`);
    }
    const found = directory.partitions().map((each) => [each.topic, each.partition, each.role]);
    assert.deepEqual(found, [
      ['orders', 0, 'current'],
      ['orders-old', 12, 'current'],
      ['x', 2, 'future'],
      ['x', 3, 'stray'],
    ]);
    assert.equal(directory.topicIdOf('orders-0'), TOPIC_ID);
    assert.equal(directory.topicIdOf('other'), undefined);
    directory.removeLeftovers();
    assert.equal(world.disk.status('data/x-1.0a1b-delete'), undefined);
    assert.ok(world.disk.status('data/x-2.0a1b-future') !== undefined);
  });

  test('keeps the checkpoints that its logs need', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const orders = directory.openLog(options('orders', 0));
    const users = directory.openLog(options('users', 1));
    for (let count = 0; count < 5; count++) produce(orders, batchOf());
    produce(users, batchOf({ count: 3 }));
    orders.deleteRecordsBefore(2);
    await orders.sync();
    directory.checkpointLogs();
    assert.match(
      text(world, 'recovery-point-offset-checkpoint'),
      /^0\n3\norders 0 5\nusers 1 0\n#crc32c 0 \d+\n$/,
    );
    assert.match(text(world, 'log-start-offset-checkpoint'), /^0\n2\norders 0 2\n#crc32c 0 \d+\n$/);
    await directory.writeCheckpoint('highWatermark', [{ topic: 'users', partition: 1, offset: 3 }]);
    await directory.close({ clean: false });

    const again = LogDirectory.open(world, 'data');
    assert.deepEqual([...again.readCheckpoint('highWatermark')], [['users-1', 3]]);
    assert.equal(again.openLog(options('orders', 0)).logStartOffset, 2);
    // What is not open keeps what is known of it.
    again.checkpointLogs();
    assert.match(text(world, 'recovery-point-offset-checkpoint'), /users 1 0\n/);
    const log = again.openLog(options('users', 1));
    assert.deepEqual([log.endOffset, log.logStartOffset], [3, 0]);
  });

  test('does not replace a checkpoint by an older one from the background', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog(options('orders', 0));
    produce(log, batchOf({ count: 9 }));
    await log.sync();
    log.deleteRecordsBefore(5);
    await directory.checkpointLogsInBackground();
    assert.deepEqual([...directory.readCheckpoint('recoveryPoint')], [['orders-0', 9]]);
    assert.deepEqual([...directory.readCheckpoint('logStart')], [['orders-0', 5]]);
    produce(log, batchOf({ count: 1 }));
    await log.sync();
    const older = directory.checkpointLogsInBackground();
    const released = directory.release(log);
    directory.checkpointLogs();
    await Promise.all([older, released]);
    assert.equal(directory.readCheckpoint('recoveryPoint').size, 0);
  });

  test('keeps nothing of deleted logs', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const before = queryObjects(Promise, { format: 'count' });
    for (let partition = 0; partition < 200; partition++)
      await directory.release(directory.openLog(options('orders', partition)));
    assert.ok(queryObjects(Promise, { format: 'count' }) < before + 100);
    await directory.close({ clean: true });
  });

  test('puts a deleted log out of the way at once, and removes it later', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog(options('orders', 0));
    produce(log, batchOf({ count: 9 }));
    log.deleteRecordsBefore(5);
    directory.checkpointLogs();
    await directory.release(log);
    const names = (): string[] => world.disk.list('data').map((entry) => entry.name);
    assert.equal(names().filter((name) => /^orders-0\.[0-9a-f]{32}-delete$/.test(name)).length, 1);
    const anew = directory.openLog(options('orders', 0));
    assert.deepEqual([anew.endOffset, anew.logStartOffset], [0, 0]);
    world.clock.pass(log.config.fileDeleteDelayMs);
    assert.deepEqual(
      names().filter((name) => name.includes('delete')),
      [],
    );
  });

  test('gives the name of a deleted log to another, whatever the old one still does', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const config = { ...defaultLogConfig, ...compactConfig };
    const compacted = { ...options('orders', 0), config };
    const log = directory.openLog(compacted);
    for (let index = 0; index < 40; index++) put(log, keyed(`k${index % 5}=old`));
    const compaction = compact(log);
    log.append(keyed('unwritten=old'), { origin: 'client', leaderEpoch: 0 });
    const released = directory.release(log);
    const anew = directory.openLog(compacted);
    for (let index = 0; index < 40; index++) put(anew, keyed(`k${index % 5}=new`));
    const isDue = (): boolean => anew.compactor.isDue(anew.compactor.bounds(40));
    assert.equal(isDue(), false, 'files of both would have the same names in a thread');
    assert.deepEqual(await compaction, { type: 'aborted' });
    await released;
    assert.equal(isDue(), true);
    await directory.close({ clean: false });
    const again = LogDirectory.open(world, 'data').openLog(compacted);
    assert.deepEqual(left(again), left(anew));
    assert.equal(again.endOffset, 40);
  });

  test('closes sealed segments that nobody has read for a minute', () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog(options('orders', 0));
    produce(log, batchOf());
    log.roll();
    produce(log, batchOf());
    const all = readAll(log);
    directory.closeIdleFiles(60_000);
    assert.equal(log.segments.first.isOpen, true);
    world.clock.pass(60_000);
    directory.closeIdleFiles(60_000);
    assert.equal(log.segments.first.isOpen, false);
    assert.deepEqual(readAll(log), all);
  });

  test('closes a log whose directory somebody has removed', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog(options('orders', 0));
    produce(log, batchOf());
    assert.equal(log.segments.active.isOpen, true);
    world.disk.removeDirectory('data/orders-0');
    assert.throws(() => directory.release(log), DiskError);
    await directory.close({ clean: true });
    assert.equal(log.segments.active.isOpen, false);
  });

  test('does without the removal of what cannot be removed', async () => {
    const disk = new MemoryDisk();
    const world = testWorld(disk);
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog(options('orders', 0));
    await directory.release(log);
    disk.removeDirectory = (path) => {
      throw new DiskError('EACCES', path, 'remove');
    };
    world.clock.pass(log.config.fileDeleteDelayMs);
    directory.removeLeftovers();
    assert.equal(directory.partitions().length, 0);
  });

  test('takes no partition for an earlier one of its name, even after a crash', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    const log = directory.openLog(options('orders', 0));
    produce(log, batchOf({ count: 9 }));
    await log.sync();
    log.deleteRecordsBefore(5);
    directory.checkpointLogs();
    await directory.release(log);
    produce(directory.openLog(options('orders', 0)), batchOf({ count: 7 }));
    await directory.close({ clean: false });

    const again = LogDirectory.open(world, 'data');
    assert.deepEqual([...again.readCheckpoint('recoveryPoint')], []);
    const found = again.openLog(options('orders', 0));
    assert.deepEqual([found.logStartOffset, found.endOffset], [0, 7]);
    again.checkpointLogs();
    await again.close({ clean: false });

    // Somebody has removed the directory while no process was there.
    world.disk.removeDirectory('data/orders-0');
    const third = LogDirectory.open(world, 'data');
    third.openLog(options('orders', 0));
    assert.deepEqual([...third.readCheckpoint('recoveryPoint')], []);
    await third.close({ clean: false });
  });

  test('reads no other offset from a checkpoint with any one bit flipped', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    await directory.writeCheckpoint('cleaner', [{ topic: 'carts', partition: 1, offset: 250 }]);
    const path = 'data/cleaner-offset-checkpoint';
    const intact = Buffer.from(text(world, 'cleaner-offset-checkpoint'));
    for (let bit = 0; bit < intact.length * 8; bit++) {
      const bytes = Buffer.from(intact);
      bytes.writeUInt8(intact.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      world.disk.replaceFile(path, bytes);
      const expected = damagedCheckpoints(world.disk, 'data').length > 0 ? undefined : 250;
      assert.equal(directory.readCheckpoint('cleaner').get('carts-1'), expected, `bit ${bit}`);
    }
    // As Apache Kafka and older releases write it.
    world.disk.replaceFile(path, Buffer.from('0\n1\ncarts 1 7\n'));
    assert.deepEqual([...directory.readCheckpoint('cleaner')], [['carts-1', 7]]);
    await directory.close({ clean: false });
  });

  test('does without a damaged checkpoint', async () => {
    const world = testWorld();
    const directory = LogDirectory.open(world, 'data');
    produce(directory.openLog(options('orders', 0)), batchOf({ count: 4 }));
    await directory.close({ clean: false });
    for (const damage of ['0\n2\norders 0 1\n', 'x', '0\n1\norders zero 1\n', '1\n0\n']) {
      world.disk.replaceFile('data/recovery-point-offset-checkpoint', Buffer.from(damage));
      const again = LogDirectory.open(world, 'data');
      assert.equal(again.openLog(options('orders', 0)).endOffset, 4);
      await again.close({ clean: false });
    }
  });
});

suite('the name of a partition’s directory', () => {
  test('is read as it was written', () => {
    for (const topic of ['a', 'a-1', 'with.dots', 'x'.repeat(249)]) {
      for (const role of ['delete', 'stray'] as const) {
        const name = suffixedDirectoryName(topic, 3, role, 'f'.repeat(32));
        assert.ok(name.length <= 255);
        const parsed = parseDirectoryName(name);
        assert.equal(parsed?.partition, 3);
        assert.equal(parsed?.role, role);
        assert.ok(topic.startsWith(parsed?.topic ?? '-'));
      }
    }
    assert.deepEqual(parseDirectoryName('a-b-2'), { topic: 'a-b', partition: 2, role: 'current' });
    for (const name of ['a', 'a-', '-1', 'a-b', 'a-99999999999', 'a-1.x-gone', '.lock']) {
      assert.equal(parseDirectoryName(name), undefined, name);
    }
  });
});
