import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { run } from '../testing/stage.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';

test('the commands find a flipped bit, and nothing once its loss is accepted', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-verify-'));
  t.after(() => rmSync(directory, { recursive: true }));
  assert.match((await run(`storage verify ${directory}`)).error, /neither a log directory nor/);
  {
    await using first = await startBroker({ dataDirectory: directory });
    await run(`topics create orders --bootstrap-server ${first.bootstrapServers}`);
    for (const input of ['alpha\n', 'bravo\n', 'delta\n'])
      await run(`produce --topic orders --bootstrap-server ${first.bootstrapServers}`, { input });
  }
  assert.match(
    (await run(`storage verify ${directory}`)).out,
    /^checked 2 of 2 partitions.*no damage/,
  );

  const segment = join(directory, 'orders-0', '00000000000000000000.log');
  writeFileSync(segment, readFileSync(segment, 'latin1').replace('bravo', 'cravo'), 'latin1');
  const times = () =>
    readdirSync(directory, { recursive: true }).map(
      (name) => statSync(join(directory, String(name))).mtimeMs,
    );
  const before = times();
  const stored = await run(`storage verify ${directory}/orders-0`);
  assert.equal(stored.status, 1);
  assert.match(
    stored.out,
    /^orders-0: offset 1: a batch has a wrong checksum \(.*0\.log, byte 73\)/,
  );
  assert.deepEqual(times(), before);

  await using broker = await startBroker({ dataDirectory: directory });
  const online = (line: string) => run(`${line} --bootstrap-server ${broker.bootstrapServers}`);
  const compared = await online('cluster verify');
  assert.equal(compared.status, 1);
  assert.match(compared.out, /^orders-0: broker 1 cannot be read from offset 1 on/);
  for (const line of ['doctor', 'cluster status']) {
    const { status, out } = await online(line);
    assert.equal(status, 1);
    assert.match(out, /orders-0 on broker 1, offsets 1 to 1/);
  }
  assert.equal(
    (await online('configs alter broker --set log.repair.accept.loss=orders')).status,
    1,
  );
  const metadata = readFileSync(join(directory, 'orders-0', 'partition.metadata'), 'utf8');
  const accept = `configs alter broker --append log.repair.accept.loss=orders:0:1-1:${metadata.slice(-22)}`;
  assert.equal((await online(accept)).status, 0);
  while ((await online('cluster verify orders')).status !== 0) t.signal.throwIfAborted();
  assert.equal((await run(`storage verify ${directory}`)).status, 0);
  for (const name of ['meta.properties', 'bootstrap.checkpoint'])
    writeFileSync(join(directory, name), Buffer.alloc(100));
  const { out } = await run(`storage verify ${directory}`);
  assert.match(out, /meta.properties has no cluster.id\n.*cannot read .*bootstrap.checkpoint/);
});

test('storage verify names damaged files beside the logs, and a start does without them', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-verify-'));
  t.after(() => rmSync(directory, { recursive: true }));
  {
    await using first = await startBroker({ dataDirectory: directory });
    await run(`topics create orders --bootstrap-server ${first.bootstrapServers}`);
    await run(`produce --topic orders --bootstrap-server ${first.bootstrapServers}`, {
      input: 'alpha\n',
    });
  }
  const names = [
    'cleaner-offset-checkpoint',
    'orders-0/leader-epoch-checkpoint',
    'orders-0/damaged-offsets',
    'orders-0/segment-list',
  ];
  for (const name of [...names, 'generation-99']) writeFileSync(join(directory, name), '0\n7\n');
  const { status, out } = await run(`storage verify ${directory}`);
  assert.equal(status, 1);
  assert.match(out, /mixes files from different times \(it has generation-2 and generation-99\)/);
  assert.deepEqual(
    out.match(/\S+(?= is damaged; a start ignores it)/g),
    names.map((name) => basename(name)),
  );

  rmSync(join(directory, 'generation-99'));
  {
    await using second = await startBroker({ dataDirectory: directory });
    const read = await run(
      `consume orders --from-beginning --until-end --bootstrap-server ${second.bootstrapServers}`,
    );
    assert.equal(read.out.trim(), 'alpha');
  }
  assert.match((await run(`storage verify ${directory}/orders-0`)).out, /no damage/);
});

test('groups beyond the end of a log are named until they are reset', async () => {
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  const server = `--bootstrap-server ${broker.bootstrapServers}`;
  await run(`topics create trips ${server}`);
  await run(`produce --topic trips ${server}`, { input: 'a\nb\n' });
  const trips = { topic: 'trips', partition: 0 };
  await client.admin().alterGroupOffsets('billing', [{ ...trips, offset: 3 }]);
  await client.admin().alterShareGroupOffsets('jobs', [{ ...trips, startOffset: 4 }]);
  for (const line of ['doctor', 'cluster verify']) {
    const { status, out } = await run(`${line} ${server}`);
    assert.equal(status, 1);
    assert.match(out, /billing in trips-0 at offset 3, but the log ends at 2/);
    assert.match(out, /jobs in trips-0 at offset 4, but the log ends at 2/);
  }
  await run(`groups reset-offsets billing --topic trips:0 --to-offset 2 --execute ${server}`);
  await run(
    `kafka share-groups --reset-offsets --group jobs --topic trips --to-latest --execute ${server}`,
  );
  assert.equal((await run(`cluster verify ${server}`)).status, 0);
});

test('a replica may lack expired records, but no others', async (t) => {
  await using broker = await startBroker();
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  const producer = client.producer();
  for (const timestamp of [1, Date.now(), Date.now()])
    await producer.send({ topic: 'trips', partition: 0, value: 'a', timestamp });
  const admin = client.admin();
  const read = admin.readReplica.bind(admin);
  let startOffset = 1;
  t.mock.method(Object.getPrototypeOf(admin), 'readReplica', (at: Parameters<typeof read>[0]) =>
    read(at.offset < startOffset ? { ...at, offset: 99 } : at),
  );
  const verify = () => run(`cluster verify trips --bootstrap-server ${broker.bootstrapServers}`);
  assert.equal((await verify()).status, 0);
  startOffset = 2;
  assert.match((await verify()).out, /cannot be read from offset 1 on/);
});

test('a replica that lacks keys does not become the only one', async () => {
  await using nodes = await ThreeNodes.start();
  const settings = [
    'cleanup.policy=compact',
    'min.insync.replicas=1',
    'internal.segment.bytes=1000',
  ];
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  const configs = Object.fromEntries(settings.map((setting) => setting.split('=')));
  await client.admin().createTopics([{ name: 't', assignments: [[1, 2, 3]], configs }]);
  const producer = client.producer();
  for (const key of 'abc') await producer.send({ topic: 't', key, value: 'x'.repeat(600) });
  await nodes.stopNode(1);
  const folder = join(nodes.directoryOf(1), 't-0');
  // Without the list, nothing tells the gap from one that compaction has left.
  for (const name of readdirSync(folder).filter((each) => /1\.|segment-list/.test(each)))
    rmSync(join(folder, name));
  await nodes.startNode(1);
  await nodes.untilWell();
  await eventually(async () => {
    const { error } = await nodes.run('topics alter t --replication-factor 1');
    assert.match(error, /no replica was removed.*broker 1 lacks offset 1/);
  });
});
