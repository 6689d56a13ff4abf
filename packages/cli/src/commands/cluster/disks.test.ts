/** Commands that move replicas, on real nodes whose disks seem to be small. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { type Outcome, run } from '../../testing/stage.ts';
import { ThreeNodes } from '../../testing/three-nodes.ts';

const TOTAL_BYTES = 100_000_000;
const LINES = `${'x'.repeat(100_000)}\n`.repeat(8);

/** Returns the free share of each directory, to be set by the test. Other directories are as they are. */
function smallDisks(t: TestContext): Map<string, number> {
  const free = new Map<string, number>();
  const { statfsSync } = fs;
  const mocked = t.mock.method(fs, 'statfsSync', (path: string) => {
    const share = free.get(path);
    if (share === undefined) return statfsSync(path);
    return { frsize: 1, bsize: 1, blocks: TOTAL_BYTES, bavail: Math.round(share * TOTAL_BYTES) };
  });
  syncBuiltinESMExports();
  t.after(() => {
    mocked.mock.restore();
    syncBuiltinESMExports();
  });
  return free;
}

function succeeded({ status, out, error }: Outcome): string {
  assert.equal(status, 0, error);
  return out;
}

test('a second disk is filled, and emptied again before it is removed', async (t) => {
  const free = smallDisks(t);
  const folder = fs.mkdtempSync(join(tmpdir(), 'odradek-disks-'));
  const [first, second] = [join(folder, 'first'), join(folder, 'second')];
  const start = (...paths: string[]) =>
    startBroker({ dataDirectory: first, settings: { 'log.dirs': paths.join() } });
  let broker = await start(first, second);
  t.after(async () => {
    await broker.stop();
    fs.rmSync(folder, { recursive: true });
  });
  const command = (line: string, input = '') =>
    run(`${line} --bootstrap-server ${broker.bootstrapServers}`, { input });
  const countIn = (path: string): number =>
    fs.readdirSync(path).filter((name) => /^orders-\d+$/.test(name)).length;
  const drain = `cluster drain --broker 1 --directory ${second}`;

  const drainFirst = drain.replace(second, first);
  assert.match(succeeded(await command(drainFirst)), /but it has the metadata log/);
  succeeded(await command(`${drainFirst} --undo`));
  succeeded(await command(drain));
  succeeded(await command('topics create orders --partitions 8'));
  succeeded(await command('produce --topic orders', LINES));
  assert.deepEqual([countIn(first), countIn(second)], [8, 0]);
  assert.match(succeeded(await command('cluster balance')), /The cluster is balanced/);

  succeeded(await command(`${drain} --undo`));
  succeeded(await command('cluster balance --execute --throttle 50000000'));
  assert.deepEqual([countIn(first), countIn(second)], [4, 4]);
  assert.doesNotMatch(succeeded(await command(`configs describe broker 1`)), /io\.max\.bytes/);

  free.set(first, 0.14);
  const refused = await command(drain);
  assert.equal(refused.status, 1);
  assert.match(refused.error, /still has orders-[^]*there is no room for 4 replicas/);
  free.clear();
  assert.match(succeeded(await command(drain)), /is empty/);

  await broker.stop();
  broker = await start(first);
  assert.equal(succeeded(await command('consume orders --from-beginning --until-end')), LINES);
  succeeded(await command(`configs alter broker 1 --set log.cleaner.threads=2`));
});

test('nothing goes to a broker without room, and the doctor says what is missing', async (t) => {
  const free = smallDisks(t);
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers });
  const admin = client.admin();
  await admin.createTopics([{ name: 'orders', assignments: [[1, 2]] }]);
  const at = `--bootstrap-server ${nodes.bootstrapServers}`;
  succeeded(await run(`produce --topic orders ${at}`, { input: LINES }));
  free.set(nodes.directoryOf(3), 0.155);

  for (const line of [
    'reassign orders --partition 0 --replicas 1,3',
    'topics alter orders --replication-factor 3',
    'cluster drain --broker 2',
  ]) {
    const { status, error } = await nodes.run(line);
    assert.equal(status, 1, line);
    assert.match(error, /broker 3 has no room for orders-0 \(78\d KiB\): it needs \d+ KiB more/);
  }
  succeeded(await nodes.run('cluster drain --broker 2 --undo'));
  await assert.rejects(
    admin.alterReassignments([{ topic: 'orders', partition: 0, replicas: [1, 3] }]),
    /broker 3 has no room/,
  );
  assert.match((await nodes.run('doctor --watch 0')).out, /If broker [12] were lost, the others/);

  const backups = `${nodes.directoryOf(1)}-backups`;
  succeeded(await nodes.run(`backup ${backups}`));
  const restore = `restore ${backups} --topic orders --as copy --dry-run --replication-factor`;
  free.set(nodes.directoryOf(3), 0.105);
  succeeded(await nodes.run(`${restore} 2`));
  assert.match((await nodes.run(`${restore} 3`)).error, /have no room for 78\d KiB of that/);

  free.set(nodes.directoryOf(3), 0.14);
  // A reassignment makes the controller look at the disks.
  await assert.rejects(
    admin.alterReassignments([{ topic: 'orders', partition: 0, replicas: [1, 3] }]),
  );
  await eventually(async () => {
    const name = `new-${(await admin.listTopics()).length}`;
    await admin.createTopics([{ name, partitions: 6, replicationFactor: 2 }]);
    const [topic] = await admin.describeTopics([name]);
    const brokers = new Set(topic?.partitions.flatMap(({ replicas }) => replicas));
    assert.deepEqual(brokers, new Set([1, 2]));
  });

  await nodes.stopNode(2);
  await eventually(async () =>
    assert.match((await nodes.run('doctor --watch 0')).out, /have no room for its replicas/),
  );
});
