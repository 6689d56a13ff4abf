/** What a restore brings back, and what it refuses. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import test from 'node:test';
import { Client, SpecialTime } from '@odradek/client';
import { type BackupJob, checkRestore, planRestore, runRestore } from '@odradek/operations/backup';
import { BatchBuilder, ControlType, transactionMarkerBatch } from '@odradek/wire/records';
import { fillers } from '@odradek/wire/stored-batches';
import { eventually, until } from '@odradek/world/testing';
import * as fc from 'fast-check';
import { clientOptionsOf } from '../connecting/client.ts';
import { bulk, newFolder, Site } from '../testing/backup-scene.ts';
import { run } from '../testing/stage.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';

const t0 = { topic: 't', partition: 0 };
const secured = {
  listeners: 'PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

async function restoreAll(job: BackupJob, replicationFactor = 1): Promise<void> {
  await runRestore(job, await checkRestore(job, await planRestore(job, { replicationFactor })));
}

function loginFile(folder: string, name: string, password: string): string {
  const jaas = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${name}" password="${password}";`;
  writeFileSync(
    `${folder}/login`,
    `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${jaas}`,
  );
  return `${folder}/login`;
}

const offsetOf = async ({ admin }: Site, group: string) =>
  (await admin.listGroupOffsets(group))[0]?.offset;

test('any history of transactions, deletions and backups comes back as its committed records', async (t) => {
  const actions = fc.constantFrom(
    'send',
    'send',
    'send',
    'plain',
    'commit',
    'abort',
    'delete',
    'backup',
  );
  const history = fc.array(fc.tuple(actions, fc.nat(1), fc.nat(3)), {
    minLength: 30,
    maxLength: 50,
  });
  for (const [index, steps] of (await fc.sample(history, { seed: 35, numRuns: 8 })).entries()) {
    const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
    const configs = { 'message.timestamp.type': index % 2 === 0 ? 'CreateTime' : 'LogAppendTime' };
    await site.admin.createTopics([{ name: 't', configs }]);
    const producers = (['gzip', 'none'] as const).map((compression) =>
      site.client.producer({ transactionalId: compression, compression }),
    );
    for (const producer of producers) {
      await producer.initTransactions();
      producer.beginTransaction();
    }
    const end = async (which: number, isCommit: boolean): Promise<void> => {
      const producer = producers[which]!;
      await (isCommit ? producer.commitTransaction() : producer.abortTransaction());
      producer.beginTransaction();
    };
    for (const [action, which, count] of [...steps, ['backup', 0, 0] as const]) {
      const record = { ...t0, key: 'k', value: `v${count}`, headers: { h: 'ü' } };
      if (action === 'send')
        await Promise.all(Array.from({ length: count + 1 }, () => producers[which]!.send(record)));
      else if (action === 'plain') await site.write('t', 'tombstone');
      else if (action === 'delete') {
        const [start = 0, last = 0] = await site.bounds('t');
        await site.admin.deleteRecords([{ ...t0, beforeOffset: Math.min(start + count, last) }]);
      } else if (action === 'backup') {
        await Promise.all([end(which, true), end(1 - which, false)]);
        await site.run(`backup ${url} --keep 1`);
      } else await end(which, action === 'commit');
    }
    await restored.run(`restore ${url}`);
    const expected = await site.records('t', 'read_committed');
    assert.ok(expected.length > 0);
    assert.deepEqual(await restored.records('t'), expected);
    assert.equal((await restored.bounds('t'))[0], (await site.bounds('t'))[0]);
  }
});

test('settings, offsets, users, ACLs and quotas come back', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t, { ...secured, 'log.retention.ms': '-1' })];
  const { admin } = site;
  const group = { type: 'group', name: 'queue' } as const;
  const user = (name: string, password: string) =>
    ({ name, mechanism: 'SCRAM-SHA-512', password }) as const;
  await admin.createTopics([{ name: 't', configs: { 'compression.type': 'lz4' } }]);
  await site.write('t', 'a=1', 'b=2');
  await admin.alterGroupOffsets('g', [{ ...t0, offset: 1, metadata: 'note' }]);
  await admin.alterGroupOffsets('ahead', [{ ...t0, offset: 9 }]);
  await admin.alterShareGroupOffsets('queue', [{ ...t0, startOffset: 1 }]);
  await admin.alterConfigs([
    {
      ...group,
      changes: [{ name: 'share.auto.offset.reset', operation: 'set', value: 'earliest' }],
    },
    {
      type: 'broker',
      name: '',
      changes: [{ name: 'log.roll.ms', operation: 'set', value: '77777' }],
    },
  ]);
  await admin.alterScramUsers([user('reader', 'secret'), user('admin', 'old')]);
  await admin.alterScramUsers([{ ...user('reader', 'other'), mechanism: 'SCRAM-SHA-256' }]);
  await admin.alterClientQuotas([
    { entity: { user: null }, values: { producer_byte_rate: 1e9 } },
    { entity: { ip: '192.0.2.1' }, values: { connection_creation_rate: 5 } },
  ]);
  await site.run('acls add --allow-principal User:reader --operation Read --topic t');
  await site.run(`backup ${url}`);
  assert.match(await (await Site.start(t)).run(`restore ${url}`, 1), /has no authorizer/);

  const restored = await Site.start(t, secured);
  await restored.admin.alterScramUsers([user('admin', 'new')]);
  await restored.run(`restore ${url} --dry-run`);
  assert.deepEqual(await restored.admin.listTopics(), []);
  assert.match(
    await restored.run(`restore ${url}`),
    /t gets retention.ms=-1[^]*present passwords: admin\n/,
  );
  assert.match(await restored.run(`restore ${url} --exclude t`), /present passwords: admin\n/);
  const stateOf = (each: Site) =>
    Promise.all([
      each.admin.listGroupOffsets('g'),
      each.admin.listShareGroupOffsets('queue'),
      each.admin.describeConfigs([group]),
      each.admin.describeScramUsers(['reader']),
      each.admin.describeAcls(),
      each.admin.describeClientQuotas([{ type: 'ip' }]),
      each.admin.describeClientQuotas([{ type: 'user' }]),
      ...['retention.ms', 'segment.ms', 'compression.type'].map((key) => each.setting('t', key)),
    ]);
  assert.deepEqual(await stateOf(restored), await stateOf(site));
  assert.equal(await offsetOf(restored, 'ahead'), 2);
  const logIn = async (name: string, password: string) =>
    (
      await run(
        `topics list --bootstrap-server ${restored.addresses[1]} --command-config ${loginFile(url, name, password)}`,
      )
    ).status;
  assert.deepEqual(
    [await logIn('reader', 'secret'), await logIn('admin', 'new'), await logIn('admin', 'old')],
    [0, 0, 1],
  );
});

test('keys and restored batches need Alter on the cluster, and a hidden topic fails a backup', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t, secured)];
  const [created] = await site.admin.createTopics([{ name: 't' }, { name: 'hidden' }]);
  await site.write('hidden', 'a=1');
  await site.admin.alterScramUsers([{ name: 'job', mechanism: 'SCRAM-SHA-512', password: 'p' }]);
  await site.run('acls add --allow-principal User:job --operation All --topic t');
  await site.run(
    'acls add --allow-principal User:job --operation Describe --operation DescribeConfigs --cluster',
  );
  const login = {
    'bootstrap-server': site.addresses[1],
    'command-config': loginFile(url, 'job', 'p'),
  };
  const backup = (more: string) =>
    run(
      `backup ${url} --bootstrap-server ${site.addresses[1]} --command-config ${url}/login${more}`,
    );
  assert.match((await backup('')).error, /needs Alter on the cluster/);
  assert.match((await backup(' --without users')).error, /hidden.*TOPIC_AUTHORIZATION_FAILED/);
  assert.match((await backup(' --without users --exclude hidden')).out, /1 topic,/);
  await using client = new Client(clientOptionsOf(login));
  await assert.rejects(
    client
      .admin()
      .backup.appendBatches({ ...t0, topicId: created!.id }, Buffer.concat([...fillers(0, 5)]), {}),
    /CLUSTER_AUTHORIZATION_FAILED/,
  );
});

test('a broker takes restored batches only at the end of the log, and only plain ones', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  const [created] = await site.admin.createTopics([{ name: 't' }]);
  const append = (...batches: Buffer[]) =>
    site.admin.backup.appendBatches({ ...t0, topicId: created!.id }, Buffer.concat(batches), {});
  const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: false };
  const idempotent = new BatchBuilder({ producer });
  idempotent.append({ timestamp: 1, key: null, value: 'v' });
  const marker = transactionMarkerBatch(
    { timestampMs: 1, baseOffset: 1 },
    { ...producer, type: ControlType.commit, coordinatorEpoch: 0 },
  );
  for (const batches of [
    [idempotent.build()],
    [...fillers(0, 1), marker],
    [...fillers(0, 1), Buffer.alloc(70)],
    [],
  ])
    await assert.rejects(append(...batches), /INVALID_RECORD/);
  assert.equal(await append(...fillers(1, 2)), false);
  assert.equal(await append(...fillers(0, 9e9)), true);
  assert.equal(await append(...fillers(0, 1)), false);
  await site.write('t', 'a=1');
  await site.admin.deleteRecords([{ ...t0, beforeOffset: 9e9 }]);
  await site.run(`backup ${url}`);
  await site.run(`restore ${url} --topic t --as u`);
  assert.equal(await site.summary('u'), '9000000000:a=1');
});

test('a deleted topic comes back with its offsets, also if a producer has created it again', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t)];
  await site.write('t', 'a=1', 'b=2');
  await site.admin.alterGroupOffsets('g', [{ ...t0, offset: 1 }]);
  await site.run(`backup ${url}`);
  assert.match(await site.run(`restore ${url}`, 1), /the cluster that was backed up/);
  assert.match(await site.run(`restore ${url} --topic t`, 1), /t still exists/);
  await site.run('topics delete t');
  await site.run(`backup ${url}`);
  await run(`produce --topic t --bootstrap-server ${site.addresses[0]}`, { input: 'new\n' });
  assert.match(await site.run(`restore ${url} --topic t`, 1), /t-0 has records that are not from/);
  await site.run(`backup ${url}`);
  await site.run('topics delete t');
  const [, id] = /--id (\S+) for the earlier/.exec(await site.run(`restore ${url} --topic t`, 1))!;
  await site.run(`restore ${url} --topic t --id ${id}`);
  assert.equal(await site.summary('t'), '0:a=1 1:b=2');
  assert.equal(await offsetOf(site, 'g'), 1);
  await site.run(`backup ${url}`);
  const untilMs = Date.now();
  await until('the clock has moved', () => Date.now() > untilMs);
  await site.run(`backup ${url}`);
  await site.run(`restore ${url} --topic t --as v --until ${untilMs}`);
  assert.match(
    await site.run(`backup ${url} --keep 1 --without groups`),
    /deletes the last backup of .*: t/,
  );
  assert.match(await site.run(`restore ${url} --topic t --as u`), /the backup lacks the groups/);
});

test('an interrupted restore is continued, unless a producer has come between', async (t) => {
  const [url, site, first, second] = [
    newFolder(),
    await Site.start(t),
    await Site.start(t),
    await Site.start(t),
  ];
  await site.write('t', ...bulk());
  await site.run(`backup ${url}`);
  await assert.rejects(
    restoreAll(await first.job(url, async (count) => assert.equal(count, 0, 'store down'))),
    /store down/,
  );
  assert.match(
    await first.run(`restore ${url} --until 1`, 1),
    /unfinished restore with other options/,
  );
  assert.match(
    await first.run(`backup ${newFolder()} --without groups`, 1),
    /the restore of t is not finished/,
  );
  const diagnosis = await first.run('doctor', 1);
  assert.match(diagnosis, /^CRITICAL: A restore is running or was interrupted.*\n +t \(--id /);
  assert.doesNotMatch(diagnosis, /odradek groups/);
  await first.run(`restore ${url}`);
  assert.deepEqual(await first.admin.listGroups(), []);
  assert.match(await first.run(`restore ${url}`, 1), /t has records already/);
  assert.deepEqual(await first.records('t'), await site.records('t'));
  await assert.rejects(
    restoreAll(await second.job(url, async (count) => count === 1 && second.write('t', 'a=1'))),
    /not from this backup/,
  );
});

test('one node is restored into three while the leader changes, and those into one', async (t) => {
  const [url, site, last] = [newFolder(), await Site.start(t), await Site.start(t)];
  await site.admin.createTopics([{ name: 't', configs: { 'min.insync.replicas': '2' } }]);
  await site.write('t', ...bulk());
  await site.admin.deleteRecords([{ ...t0, beforeOffset: 2 }]);
  await site.run(`backup ${url}/one`);
  await using nodes = await ThreeNodes.start();
  const three = new Site(nodes.bootstrapServers);
  await using _client = three.client;
  const job = await three.job(`${url}/one`, async (count) => {
    if (count !== 1) return;
    const { leader } = (await three.admin.describeTopics(['t']))[0]!.partitions[0]!;
    await three.admin.alterReassignments([
      { ...t0, replicas: [1, 2, 3].filter((id) => id !== leader) },
    ]);
  });
  await restoreAll(job, 3);
  await three.run('cluster verify');
  await three.run(`backup ${url}/three`);
  assert.match(await last.run(`restore ${url}/three`), /fewer replicas than before: t/);
  assert.deepEqual(await last.records('t'), await site.records('t'));
});

test('followers take the gaps of a restored compacted topic without copying it again', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t, { 'log.cleaner.enable': 'false' })];
  const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': '0' };
  await site.admin.createTopics([{ name: 't', configs }]);
  const producer = site.client.producer();
  const untilMs = Date.now() - 1000;
  // Each request of the restore has a gap, since every other record is left out.
  for (const [index, value] of bulk().entries())
    await producer.send({ ...t0, key: `${index}`, value, timestamp: untilMs + (index % 2) });
  await site.run(`backup ${url}`);
  await using nodes = await ThreeNodes.start();
  const three = new Site(nodes.bootstrapServers);
  await using _client = three.client;
  await three.run(`restore ${url} --until ${untilMs} --replication-factor 3`);
  assert.equal((await three.records('t')).length, 12);
  await three.run('cluster verify');
});

test("remote records are restored, but not the former brokers' record of their uploads", async (t) => {
  const url = newFolder();
  const tier = {
    'remote.log.storage.url': `file://${url}/tier`,
    'remote.log.manager.task.interval.ms': '20',
  };
  const [site, tiered, plain] = [
    await Site.start(t, tier),
    await Site.start(t, tier),
    await Site.start(t),
  ];
  await site.admin.createTopics([
    { name: 't', configs: { 'remote.storage.enable': 'true', 'local.retention.ms': '1' } },
  ]);
  // A clock that is ahead does not keep a segment on the disk.
  await site.client
    .producer()
    .send({ ...t0, key: 'a', value: '1', timestamp: Date.now() + 3_000_000 });
  const untilUploaded = (each: Site) =>
    eventually(async () => {
      const [local] = await each.admin.listOffsets([
        { ...t0, timestamp: SpecialTime.earliestLocal },
      ]);
      assert.equal(local?.offset, 1);
      await each.admin.describeTopics(['__remote_log_metadata']);
    });
  await untilUploaded(site);
  assert.match(await site.run(`backup ${url}/backups`), / 1 topic,/);
  await tiered.run(`restore ${url}/backups`);
  await untilUploaded(tiered);
  assert.match(
    await plain.run(`restore ${url}/backups`, 1),
    /--config remote.storage.enable=false/,
  );
  await plain.run(`restore ${url}/backups --config remote.storage.enable=false`);
  for (const each of [tiered, plain]) assert.equal(await each.summary('t'), '0:a=1');
});

test('a share group that has acknowledged all records gets none of them again', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  await site.write('t', 'a=1');
  await site.admin.alterShareGroupOffsets('queue', [{ ...t0, startOffset: 0 }]);
  const consumer = site.client.shareConsumer({ groupId: 'queue', topics: 't' });
  const reading = Array.fromAsync(consumer.records());
  await eventually(async () =>
    assert.equal((await site.admin.listShareGroupOffsets('queue'))[0]?.lag, 0),
  );
  await Promise.all([consumer.close(), reading]);
  await site.run(`backup ${url}`);
  await restored.run(`restore ${url}`);
  assert.equal((await restored.admin.listShareGroupOffsets('queue'))[0]?.startOffset, 1);
});

test('a share group that has fetched but acknowledged nothing skips no record', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  await site.write('t', 'before=1');
  const startOf = async ({ admin }: Site) =>
    (await admin.listShareGroupOffsets('queue'))[0]?.startOffset;
  const consumer = site.client.shareConsumer({ groupId: 'queue', topics: 't' });
  const reading = Array.fromAsync(consumer.records());
  await eventually(async () => assert.equal(await startOf(site), 1));
  await Promise.all([consumer.close(), reading]);
  await site.write('t', 'waiting=1');
  await site.run(`backup ${url}`);
  await restored.run(`restore ${url}`);
  assert.equal(await startOf(restored), 1);
  for await (const { key } of site.client.shareConsumer({ groupId: 'queue', topics: 't' }))
    return assert.equal(String(key), 'waiting');
});

test('a restore does not wait for a broker that has just died', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  await site.write('t', 'a=1');
  await site.run(`backup ${url}`);
  const cluster = await restored.admin.describeCluster();
  const brokers = [...cluster.brokers, { ...cluster.brokers[0]!, id: 99 }];
  t.mock
    .method(restored.admin, 'describeCluster')
    .mock.mockImplementationOnce(() => Promise.resolve({ ...cluster, brokers }));
  await restoreAll(await restored.job(url, () => Promise.resolve()));
  assert.equal(await restored.summary('t'), '0:a=1');
});

test('the permissions of the manual are enough to mark a backup, and fewer still to take one', async (t) => {
  const [url, site] = [newFolder(), await Site.start(t, secured)];
  await site.write('t', 'a=1');
  await site.admin.alterScramUsers([
    { name: 'backup', mechanism: 'SCRAM-SHA-512', password: 'secret' },
  ]);
  const allow = 'acls add --allow-principal User:backup --operation DescribeConfigs';
  await site.run(`${allow} --operation Read --topic * --group *`);
  await site.run(`${allow} --operation Alter --cluster`);
  const login = `--command-config ${loginFile(newFolder(), 'backup', 'secret')}`;
  const backup = () => run(`backup ${url} --bootstrap-server ${site.addresses[1]} ${login}`);
  assert.partialDeepStrictEqual(await backup(), { status: 0, error: '' });
  await site.run(
    'acls add --deny-principal User:backup --operation Read --group odradek-last-backup',
  );
  const { status, error } = await backup();
  assert.equal(status, 0, error);
  assert.match(error, /the backup is complete, but .* needs Read on the group/);
});

test('delayed records go on waiting after a restore, and delivered ones do not come again', async (t) => {
  const [url, site, restored] = [newFolder(), await Site.start(t), await Site.start(t)];
  await site.admin.createTopics([{ name: 't' }]);
  const send = ({ client }: Site, key: string, headers: Record<string, string>) =>
    client.producer().send({ topic: '__delayed.t', key, value: 'x', headers });
  const arrives = (each: Site, keys: string) =>
    eventually(async () =>
      assert.equal((await each.summary('t')).replaceAll(/\d+:|=x/g, ''), keys),
    );
  await send(site, 'once', { 'deliver-id': '1' });
  await arrives(site, 'once');
  await site.admin.alterConfigs([
    {
      type: 'topic',
      name: '__delayed.t',
      changes: [{ name: 'delayed.delivery.enable', operation: 'set', value: 'false' }],
    },
  ]);
  await send(site, 'waiting', { 'deliver-after': '50' });
  await site.run(`backup ${url}`);
  await restored.run(`restore ${url}`);
  await restored.run('configs alter topic __delayed.t --delete delayed.delivery.enable');
  await send(restored, 'twice', { 'deliver-id': '1' });
  await send(restored, 'last', { 'deliver-after': '100' });
  await arrives(restored, 'once waiting last');
});
