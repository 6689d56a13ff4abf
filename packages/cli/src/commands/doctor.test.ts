// Runs in a process of its own, since the profiler blocks one with much compiled code for seconds.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { monitoringFiles } from '@odradek/monitoring';
import { commands } from '../command-list.ts';
import { run, Stage } from '../testing/stage.ts';

function folderFor(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'odradek-doctor-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

test('the doctor finds a stuck group and missed records, but no fault in an open transaction', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  const partition = { topic: 'orders', partition: 0 };
  await client.producer().sendAll(['a', 'b', 'c', 'd'].map((value) => ({ ...partition, value })));
  const producer = client.producer({ transactionalId: 'replay' });
  await producer.transaction(async () => {
    await producer.send({ ...partition, value: 'old', timestamp: 1 });
    assert.match(
      (await stage.run('doctor')).out,
      /^Nothing is wrong with: brokers, quorum, replicas, disks, groups, transactions/,
    );
  });
  await client.admin().alterGroupOffsets('asleep', [{ ...partition, offset: 0 }]);
  await client.admin().alterGroupOffsets('billing', [{ ...partition, offset: 1 }]);
  await client.admin().deleteRecords([{ ...partition, beforeOffset: 1 }]);
  await client
    .consumer({ topics: 'orders', groupId: 'billing', autoCommit: false })
    .poll({ timeoutMs: 30_000 });
  const { status, out } = await stage.run('doctor --watch 0.01');
  assert.equal(status, 1);
  assert.match(out, /are not advancing\.\n +billing in orders-0 at offset 1, .*\n +- /);
  assert.match(out, /had read them\.\n +asleep in orders-0 at offset 0\n +- /);
});

test('runbooks name only commands that exist', () => {
  const named = [
    ...monitoringFiles()
      .get('runbooks.md')!
      .matchAll(/`odradek ([a-z][a-z -]*?)(?: -|(?: topic)? [A-Z]|`)/g),
  ];
  assert.ok(named.length > 10);
  assert.deepEqual(
    named.map(([, name]) => name!).filter((name) => !(name in commands)),
    [],
  );
});

test('an export does not replace what was edited', async (t) => {
  const folder = folderFor(t);
  assert.equal((await run(`monitoring export ${folder}`)).status, 0);
  writeFileSync(join(folder, 'alerts.yml'), 'mine');
  assert.match((await run(`monitoring export ${folder}`)).error, /alerts.yml exists and differs/);
  assert.equal((await run(`monitoring export ${folder} --force`)).status, 0);
});

test('a debug bundle has a profile, and no secrets', async (t) => {
  const folder = folderFor(t);
  const settings = {
    'metrics.http.listener': 'http://127.0.0.1:0',
    'delegation.token.secret.key': 'hush',
    'metrics.otlp.endpoint': 'http://ann:hush@localhost/v1/metrics?key=hush',
  };
  await using broker = await startBroker({ settings });
  const { error } = await run(
    `debug bundle ${folder} --seconds 0.1 --node ${broker.metricsUrl} --bootstrap-server ${broker.bootstrapServers}`,
  );
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  assert.equal(readdirSync(folder).length, 6, error);
  assert.ok(JSON.parse(read('node.cpuprofile')).samples.length > 0);
  assert.match(read('process.json'), /eventLoopDelayMs[^]*slowRequests/);
  assert.doesNotMatch(readdirSync(folder).map(read).join(), /hush/);
});

test('a dead consumer is named at once with its cure, and records that are young raise nothing', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  const send = (topic: string, ageMs: number) =>
    client
      .producer()
      .sendAll(['a', 'b'].map((value) => ({ topic, value, timestamp: Date.now() - ageMs })));
  for (const name of ['dead', 'resting']) {
    await send(name, 180_000);
    await using consumer = client.consumer({
      topics: name,
      groupId: name,
      autoOffsetReset: 'earliest',
    });
    await consumer.poll({ timeoutMs: 30_000 });
    await consumer.commit();
  }
  await send('resting', 60_000);
  assert.equal((await stage.run('doctor')).status, 0);
  await send('dead', 120_000);
  const { status, out } = await stage.run('doctor');
  assert.equal(status, 1);
  assert.match(out, /no members.*\n +dead in dead-0 at offset 2, with a lag of 2\n +- /);
  assert.match(out, /`odradek groups delete dead --bootstrap-server [\w.:]+`/);
  const summary = await stage.run('cluster status');
  assert.match(`${summary.status} ${summary.out}`, /^0 .*the nodes are well[^]*dead in dead-0/);
});

test('a group without a commit, behind a transaction, or behind a fast clock is not called well', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  const recordsOf = (topic: string, ageMs: number) =>
    ['a', 'b'].map((value) => ({ topic, value, timestamp: Date.now() - ageMs }));
  const join = async (name: string, ageMs: number) => {
    await client.producer().sendAll(recordsOf(name, ageMs));
    const options = { autoOffsetReset: 'earliest', autoCommit: false } as const;
    const consumer = client.consumer({ ...options, topics: name, groupId: name });
    await consumer.poll({ timeoutMs: 30_000 });
    return consumer;
  };
  const first = await join('first', 120_000);
  const { status, out } = await stage.run('doctor');
  assert.match(
    `${status} ${out}`,
    /^0 In first-0, the group first has no committed offset.*\nChecked/,
  );
  assert.match(
    (await stage.run('groups describe first')).out,
    /lag 0 or more \(unknown in 1 of 1 /,
  );
  const reset = await stage.run('groups reset-offsets first --topic first --to-latest --execute');
  assert.match(reset.error, /first has members, on .*Stop them first/);
  await first.commit();

  const producer = client.producer({ transactionalId: 'slow' });
  await producer.transaction(async () => {
    await producer.sendAll(recordsOf('first', 100_000));
    assert.match((await stage.run('doctor')).out, /^In first-0, .* behind an open transaction/);
    assert.match((await stage.run('cluster status')).out, /the nodes are well[^]*open transaction/);
  });
  await first.close();
  await client.admin().deleteGroups(['first']);

  const early = await join('early', -3_000_000);
  await early.commit();
  await early.close();
  await client.producer().sendAll(recordsOf('early', -3_000_000));
  assert.match((await stage.run('doctor')).out, /no members.*\n +early in early-0 at offset 2/);
});

test('members that leave before their first commit are remarked on, and counted for the alert', async () => {
  await using broker = await startBroker({
    settings: { 'metrics.http.listener': 'http://127.0.0.1:0' },
  });
  await using client = new Client({ bootstrapServers: broker.bootstrapServers });
  await client.producer().send({ topic: 'returns', value: 'bad' });
  const epochs = new Set<string | undefined>();
  for (const groupProtocol of ['classic', 'classic', 'consumer'] as const) {
    const options = { groupProtocol, autoOffsetReset: 'earliest', autoCommit: false } as const;
    const consumer = client.consumer({ ...options, topics: 'returns', groupId: 'refunds' });
    await consumer.poll({ timeoutMs: 30_000 });
    await consumer.close();
    const metrics = await (await fetch(`${broker.metricsUrl}`)).text();
    epochs.add(/left_without_commit\{consumergroup="refunds"\} ([1-9]\d*)/.exec(metrics)?.[1]);
  }
  assert.ok(epochs.size > 1 && !epochs.has(undefined), [...epochs].join());
  const { out } = await run(`doctor --bootstrap-server ${broker.bootstrapServers}`);
  assert.match(out, /^The members .* left without ever committing.*: refunds\.\nChecked/);
});

test('a share group whose workers have ended is named', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  const timestamp = Date.now() - 180_000;
  await client.producer().sendAll(['a', 'b'].map((value) => ({ topic: 'jobs', value, timestamp })));
  const start = (startOffset: number) =>
    client
      .admin()
      .alterShareGroupOffsets('workers', [{ topic: 'jobs', partition: 0, startOffset }]);
  await start(0);
  assert.match(
    (await stage.run('doctor')).out,
    /members are gone.*\n +workers in jobs-0 at offset 0/,
  );
  await start(2);
  assert.match((await stage.run('doctor')).out, /^Nothing is wrong/);
});

test('a partition that a group does not read, beside others that it does, is remarked on', async () => {
  await using stage = await Stage.start();
  await using client = new Client({ bootstrapServers: stage.broker.bootstrapServers });
  await client.admin().createTopics([{ name: 'meters', partitions: 2 }]);
  const commit = (partition: number, offset: number) =>
    client.admin().alterGroupOffsets('fixed', [{ topic: 'meters', partition, offset }]);
  await commit(0, 0);
  const place = { topic: 'meters', partition: 1, timestamp: Date.now() - 180_000 };
  await client.producer().sendAll(['a', 'b'].map((value) => ({ ...place, value })));
  assert.match((await stage.run('doctor')).out, /^In meters-1, the group fixed has neither/);
  await commit(1, 2);
  assert.match((await stage.run('doctor')).out, /^Nothing is wrong/);
});
