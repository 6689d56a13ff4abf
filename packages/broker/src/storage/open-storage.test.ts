import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { type Disk, type DiskFile, MemoryDisk, type World } from '@odradek/world';
import { BrokerValues } from '../config/broker-values.ts';
import { standaloneSettings } from '../config/standalone.ts';
import { MetadataNode, testWorld } from '../testing/metadata-node.ts';
import { formatMetaProperties, parseMetaProperties } from './meta-properties.ts';
import { openStorage, type Storage } from './open-storage.ts';
import { StorageError } from './storage-error.ts';

function valuesOf(settings: Readonly<Record<string, string>> = {}): BrokerValues {
  const texts = standaloneSettings({ port: 9092, controllerPort: 9093, dataDirectory: '/a' });
  for (const [name, value] of Object.entries(settings)) texts.set(name, value);
  return new BrokerValues(texts);
}

async function close(storage: Storage, brokerEpoch = -1): Promise<void> {
  const all = new Set([...storage.directories, storage.metadataDirectory]);
  for (const { logs } of all) await logs.close({ clean: brokerEpoch >= 0, brokerEpoch });
}

function refuses(world: World, values: BrokerValues, message: RegExp): Promise<void> {
  return assert.rejects(openStorage(world, values), (error) => {
    assert(error instanceof StorageError);
    assert.match(error.message, message);
    return true;
  });
}

/** Ends, as the process would, after a number of operations that change something. */
class DyingDisk extends MemoryDisk {
  #operations: number;

  constructor(operations: number) {
    super();
    this.#operations = operations;
  }

  #count(): void {
    if (this.#operations === 0) throw new Error('the process has died');
    this.#operations -= 1;
  }

  override open(path: string, options: Parameters<Disk['open']>[1]): DiskFile {
    this.#count();
    const file = super.open(path, options);
    const write = file.writeNow.bind(file);
    file.writeNow = (chunks, position) => {
      this.#count();
      write(chunks, position);
    };
    return file;
  }

  override makeDirectory(path: string): void {
    this.#count();
    super.makeDirectory(path);
  }

  override rename(from: string, to: string): void {
    this.#count();
    super.rename(from, to);
  }

  override replaceFile(path: string, content: Uint8Array): void {
    this.#count();
    super.replaceFile(path, content);
  }
}

/** What is left of it for the next process. */
function copyOf(disk: Disk, path = '/', copy: MemoryDisk = new MemoryDisk()): MemoryDisk {
  for (const { name, type } of disk.list(path)) {
    const at = `${path === '/' ? '' : path}/${name}`;
    if (type === 'directory') {
      copy.makeDirectory(at);
      copyOf(disk, at, copy);
    } else if (name !== '.lock') {
      copy.replaceFile(at, disk.readFile(at) ?? Buffer.alloc(0));
    }
  }
  return copy;
}

suite('log directories', () => {
  for (const when of ['stopped', 'running']) {
    test(`are refused if they mix a copy of the ${when} node with later files`, async () => {
      const world = testWorld();
      let storage = await openStorage(world, valuesOf());
      if (when === 'stopped') await close(storage, 5);
      const copy = copyOf(world.disk);
      if (when === 'stopped') storage = await openStorage(world, valuesOf());
      await close(storage, 6);
      await close(await openStorage({ ...world, disk: copyOf(copy) }, valuesOf()));

      const mixed = { ...world, disk: copyOf(copy, '/', copyOf(world.disk)) };
      const before = mixed.disk.list('/a');
      await refuses(
        mixed,
        valuesOf(),
        /^\/a mixes files from different times .* generation-\d and/,
      );
      assert.deepEqual(mixed.disk.list('/a'), before);
      mixed.disk.remove(`/a/${before.find(({ name }) => name.startsWith('generation'))?.name}`);
      await close(await openStorage(mixed, valuesOf()));
    });
  }

  test('are refused if one is the disk that a data directory was copied from', async () => {
    const world = testWorld();
    const on = (paths: string) => valuesOf({ 'log.dirs': paths });
    await close(await openStorage(world, on('/a,/old')));
    world.disk.makeDirectory('/new');
    for (const { name } of world.disk.list('/old'))
      world.disk.replaceFile(`/new/${name}`, world.disk.readFile(`/old/${name}`)!);
    await close(await openStorage(world, on('/a,/new')));
    // A directory that is left out for a time is remembered, and is not older for it.
    await close(await openStorage(world, on('/a')));
    await refuses(world, on('/a,/old'), /^\/old is an older copy of .* last had at \/new /);
    await close(await openStorage(world, on('/a,/new')));
    world.disk.remove('/a/directory-generations');
    await close(await openStorage(world, on('/a,/old')));
  });

  test('are formatted once if they are new', async () => {
    const world = testWorld();
    const values = valuesOf({ 'log.dirs': '/a,/b', 'metadata.log.dir': '/m' });
    const first = await openStorage(world, values);
    assert.deepEqual(
      first.directories.map(({ logs }) => logs.path),
      ['/a', '/b'],
    );
    assert.equal(first.metadataDirectory.logs.path, '/m');
    assert.equal(first.previousBrokerEpoch, -1);
    assert.equal(first.bootstrap.length, 6);
    await close(first);
    const second = await openStorage(world, values);
    assert.equal(second.clusterId, first.clusterId);
    assert.deepEqual(
      second.directories.map(({ id }) => id),
      first.directories.map(({ id }) => id),
    );
    await close(second);
  });

  test('are not formatted if other controllers are configured', async () => {
    const quorum = { 'controller.quorum.bootstrap.servers': 'a:9093,b:9093,c:9093' };
    await assert.rejects(openStorage(testWorld(), valuesOf(quorum)), (error) => {
      assert.ok(error instanceof StorageError);
      assert.match(error.message, /several controllers.*--initial-controllers/);
      return true;
    });
    const broker = valuesOf({
      ...quorum,
      'process.roles': 'broker',
      listeners: 'PLAINTEXT://:9092',
    });
    await assert.rejects(openStorage(testWorld(), broker), /set CLUSTER_ID/);
    const clusterId = '0LnMJhHsQiyvASBPoz81Mw';
    const storage = await openStorage(testWorld(), broker, { clusterId });
    assert.equal(storage.clusterId, clusterId);
    await close(storage);
  });

  test('are formatted completely after an interruption at any point', async () => {
    const values = valuesOf({ 'log.dirs': '/a,/b', 'metadata.log.dir': '/m' });
    for (let operations = 1; operations < 200; operations += 1) {
      const dying = testWorld();
      const disk = new DyingDisk(operations);
      const done = await openStorage({ ...dying, disk }, values).then(
        () => true,
        () => false,
      );
      if (done) {
        assert(operations > 20);
        return;
      }
      const world = { ...testWorld(), disk: copyOf(disk) };
      const storage = await openStorage(world, values);
      assert.equal(storage.directories.length, 2);
      assert.equal(storage.bootstrap.length, 6);
      const first = `/m/__cluster_metadata-0/${'0'.repeat(20)}-${'0'.repeat(10)}.checkpoint`;
      assert.notEqual(world.disk.status(first), undefined);
      await close(storage);
    }
    assert.fail('it never came to its end');
  });

  test('are refused if another process uses them', async () => {
    const world = testWorld();
    const first = await openStorage(world, valuesOf());
    await refuses(world, valuesOf(), /^Failed to acquire lock on file \.lock in \/a\. /);
    await close(first);
    await close(await openStorage(world, valuesOf()));
  });

  test('are refused if they contain other files, or if only some are formatted', async () => {
    const world = testWorld();
    world.disk.makeDirectory('/a');
    world.disk.replaceFile('/a/letter.txt', Buffer.from('dear'));
    await refuses(world, valuesOf(), /^No readable meta\.properties files found\. Put back/);
    world.disk.remove('/a/letter.txt');
    await close(await openStorage(world, valuesOf()));
    const both = valuesOf({ 'log.dirs': '/a,/b' });
    await refuses(world, both, /^No `meta\.properties` found in \/b \(have you run/);
  });

  test('are refused with the right folder if log.dirs is one level too high', async () => {
    const world = testWorld();
    await close(await openStorage(world, valuesOf({ 'log.dirs': '/a/data' })));
    await refuses(world, valuesOf(), /found\. \/a\/data has one: name that folder in log\.dirs/);
  });

  test('are refused if they are from a ZooKeeper cluster', async () => {
    const world = testWorld();
    world.disk.makeDirectory('/a/orders-0');
    const old = 'version=0\nbroker.id=1\ncluster.id=M2Ax3lWqSQe0tpGLlOdXtA\n';
    world.disk.replaceFile('/a/meta.properties', Buffer.from(old));
    await refuses(world, valuesOf(), /^\/a has the data of a ZooKeeper cluster/);
  });

  test('are refused if they belong to another node', async () => {
    const world = testWorld();
    await close(await openStorage(world, valuesOf()));
    await refuses(world, valuesOf({ 'node.id': '7' }), /^Stored node id 1 doesn't match/);
  });

  test('may contain only one metadata log', async () => {
    const world = testWorld();
    await close(await openStorage(world, valuesOf({ 'log.dirs': '/a,/b' })));
    const moved = valuesOf({ 'log.dirs': '/a,/b', 'metadata.log.dir': '/b' });
    await refuses(world, moved, /^Found unexpected metadata location in data directory `\/a/);
  });

  test('without ids get one', async () => {
    const world = testWorld();
    await close(await openStorage(world, valuesOf()));
    const old = 'version=1\nnode.id=1\ncluster.id=M2Ax3lWqSQe0tpGLlOdXtA\n';
    world.disk.replaceFile('/a/meta.properties', Buffer.from(old));
    const storage = await openStorage(world, valuesOf());
    await close(storage);
    const again = await openStorage(world, valuesOf());
    assert.equal(again.metadataDirectory.id, storage.metadataDirectory.id);
    await close(again);
  });

  test('have a clean shutdown only if all of them do', async () => {
    const world = testWorld();
    const both = valuesOf({ 'log.dirs': '/a,/b' });
    await close(await openStorage(world, both), 42);
    const clean = await openStorage(world, both);
    assert.equal(clean.previousBrokerEpoch, 42);
    await close(clean, 43);
    world.disk.remove('/b/.kafka_cleanshutdown');
    const half = await openStorage(world, both);
    assert.equal(half.previousBrokerEpoch, -1);
    await close(half);
  });

  test('may include one for the metadata only', async () => {
    const world = testWorld();
    const settings = { 'log.dirs': '/a,/b', 'metadata.log.dir': '/m' };
    const node = await MetadataNode.start(world, settings);
    assert.equal(node.metadata.state.brokers.get(1)?.logDirs.length, 2);
    await node.createTopic('foo');
    // With several directories, the broker says where its replicas are.
    const [directory] = node.metadata.state.topics.get('foo')?.partitions[0]?.directories ?? [];
    assert.equal(directory, 'AAAAAAAAAAAAAAAAAAAAAQ');
    await node.stop();
    assert.notEqual(world.disk.status('/m/__cluster_metadata-0'), undefined);
  });
});

suite('meta.properties', () => {
  test('supports any cluster id', () => {
    for (const clusterId of ['a', 'a:b=c#d!e', ' padded ', 'ünïcode', '\\', 'a b']) {
      const properties = {
        version: 1,
        clusterId,
        nodeId: 3,
        directoryId: 'JEXY6aqzQY-32P5TStzaFg',
      } as const;
      const written = Buffer.from(formatMetaProperties(properties, 0), 'latin1');
      assert.deepEqual(parseMetaProperties(written.toString('latin1')), properties);
    }
  });

  test('is refused if it is invalid', () => {
    const bad = [
      'version=2',
      'version=1\nnode.id=1',
      'version=1\ncluster.id=x',
      'version=1\ncluster.id=x\nnode.id=y',
      'version=1\ncluster.id=x\nnode.id=1\ndirectory.id=short',
    ];
    for (const text of bad) assert.throws(() => parseMetaProperties(text), StorageError);
    assert.deepEqual(parseMetaProperties('broker.id=4\n'), {
      version: 0,
      clusterId: undefined,
      nodeId: 4,
      directoryId: undefined,
    });
  });
});

suite('the directories of other processes', () => {
  test('prevent a start without the processes that have partitions', async () => {
    const world = testWorld();
    const { disk } = world;
    const several = valuesOf({ 'num.processes': '3' });
    // They can exist before the first process has formatted its own.
    disk.makeDirectory('/a/processes/2');
    await close(await openStorage(world, several));
    const directoryId = world.random.uuid();
    const second = { version: 1, clusterId: 'c', nodeId: 1001, directoryId } as const;
    const properties = Buffer.from(formatMetaProperties(second, 0));
    disk.replaceFile('/a/processes/2/meta.properties', properties);
    for (const name of ['__cluster_metadata-0', 'orders-0.0a-delete', 'lost+found']) {
      disk.makeDirectory(`/a/processes/2/${name}`);
    }
    const empty = await openStorage(world, valuesOf());
    assert.deepEqual(
      empty.leftProcesses.map(({ process, brokerId }) => [process, brokerId]),
      [[2, 1001]],
    );
    await close(empty);

    disk.makeDirectory('/a/processes/2/orders-1');
    await refuses(world, valuesOf(), /1 partition is .*--processes 2.* drain --broker 1001/);
    await close(await openStorage(world, several));
  });
});

suite('a new cluster', () => {
  const clusterId = '0LnMJhHsQiyvASBPoz81Mw';
  const servers = 'controller.quorum.bootstrap.servers';
  const voters = { 'controller.quorum.voters': '1@localhost:9093,2@b:9093' };

  test('is only founded by a node whose bootstrap server is itself', async () => {
    const addresses: Record<string, string[]> = { me: ['a'], alias: ['a'], all: ['a', 'b'] };
    const options = {
      clusterId,
      hostName: 'me',
      lookUp: async (host: string) => addresses[host] ?? [host],
    };
    const own = ['127.0.0.1:9093', 'me:9093', 'alias:9093'];
    for (const server of [...own, 'localhost:9095', 'other:9093', 'all:9093']) {
      const values = valuesOf({
        listeners: 'PLAINTEXT://:9092,CONTROLLER://:9093',
        [servers]: server,
      });
      const storage = await openStorage(testWorld(), values, options);
      assert.equal(storage.hasFounded, own.includes(server), server);
      await close(storage);
    }
  });

  test('gets no invented id if there are other controllers', async () => {
    await refuses(testWorld(), valuesOf({ [servers]: 'b:9093' }), /b:9093 is not this node/);
    await refuses(testWorld(), valuesOf(voters), /need one cluster id: set CLUSTER_ID/);
    await close(await openStorage(testWorld(), valuesOf(voters), { clusterId }));
  });

  test('warns of a CLUSTER_ID that is not that of its directories', async () => {
    const world = testWorld();
    await close(await openStorage(world, valuesOf()));
    const warnings: string[] = [];
    const report = { ...world.report, warn: (message: string) => void warnings.push(message) };
    const storage = await openStorage({ ...world, report }, valuesOf(), { clusterId });
    await close(storage);
    assert.notEqual(storage.clusterId, clusterId);
    assert.match(warnings.join(), /CLUSTER_ID is ignored/);
  });

  test('is not founded beside partitions', async () => {
    const world = testWorld();
    const both = { 'log.dirs': '/a,/b' };
    await close(await openStorage(world, valuesOf(both)));
    world.disk.makeDirectory('/b/orders-0');
    world.disk.removeDirectory('/a/__cluster_metadata-0');
    await refuses(world, valuesOf(both), /metadata log \S+ is missing/);
    await close(await openStorage(world, valuesOf({ ...both, ...voters })));
    world.disk.removeDirectory('/a');
    await refuses(world, valuesOf(both), /found in \/a .* is mounted/);
  });
});

test('a copy of the directory inside it is named', async () => {
  const nested: unknown[] = [];
  const plain = testWorld();
  const warn: World['report']['warn'] = (_, fields) => nested.push(fields?.['directory']);
  const world = { ...plain, report: { ...plain.report, warn, info: () => undefined } };
  await close(await openStorage(world, valuesOf()));
  world.disk.makeDirectory('/a/odradek');
  world.disk.replaceFile('/a/odradek/meta.properties', world.disk.readFile('/a/meta.properties')!);
  await close(await openStorage(world, valuesOf()));
  assert.deepEqual(nested, ['/a/odradek']);
});
