/** What a link follows, and what it says when it cannot. */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import type { AclEntry } from '@odradek/client';
import { RegistryClient } from '@odradek/client/schema-registry';
import { eventually } from '@odradek/world/testing';
import { freePorts } from '@odradek/world/testing/free-ports';
import { patience, Site } from '../testing/site.ts';

const authorized = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};
const aclOf = (resourceName: string, principal: string): AclEntry => ({
  resourceType: 'topic',
  resourceName,
  patternType: 'literal',
  principal,
  host: '*',
  operation: 'read',
  permission: 'allow',
});
const recordOf = (name: string, type = 'long') => ({
  schema: JSON.stringify({ type: 'record', name, fields: [{ name: 'f', type }] }),
});

async function ownConfigs({ admin }: Site, name: string): Promise<Record<string, string | null>> {
  const [described] = await admin.describeConfigs([{ type: 'topic', name }]);
  const own = described?.entries.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG') ?? [];
  return Object.fromEntries(own.map((entry) => [entry.name, entry.value]));
}

test('topics, partitions, settings and deletions follow, and the copy refuses writes', async () => {
  await using east = await Site.start({ 'log.retention.ms': '-1' });
  await using west = await Site.start();
  await east.admin.createTopics([
    { name: 'a', partitions: 1, configs: { 'segment.ms': '60000', 'min.insync.replicas': '1' } },
  ]);
  await east.write('a', 'x', 'y', 'z');
  await east.admin.deleteRecords([{ topic: 'a', partition: 0, beforeOffset: 1 }]);
  await west.admin.createTopics([{ name: 'early', partitions: 1 }]);
  await west.linkTo(east);
  await west.untilEqualTo(east, 'a');
  assert.deepEqual(await ownConfigs(west, 'a'), { 'retention.ms': '-1', 'segment.ms': '60000' });
  await assert.rejects(west.write('a', 'own'), /link l keeps.*POLICY_VIOLATION/);

  await east.admin.createTopics([{ name: 'early', partitions: 2 }]);
  await east.write('early', 'e');
  await east.admin.createPartitions([{ name: 'a', count: 3 }]);
  await east.succeed('configs alter topic a --delete segment.ms --set max.message.bytes=5000');
  await east.admin.deleteRecords([{ topic: 'a', partition: 0, beforeOffset: 2 }]);
  await eventually(async () => {
    assert.deepEqual(
      (await west.admin.describeTopics(['a', 'early'])).map(({ partitions }) => partitions.length),
      [3, 2],
    );
    assert.deepEqual(await ownConfigs(west, 'a'), {
      'max.message.bytes': '5000',
      'retention.ms': '-1',
    });
    assert.deepEqual([await west.read('a'), await west.read('early')], [['2:z'], ['0:e']]);
    assert.match(await west.succeed('links describe l'), /^a +3 +MIRRORING +0 +0$/m);
  }, patience);
  assert.match(await west.fail('links delete l'), /still copies/);
});

test('a transaction of this cluster that meets a linked topic can be aborted', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await east.write('a', 'x');
  await west.linkTo(east);
  await west.untilEqualTo(east, 'a');
  await using producer = west.client.producer({ transactionalId: 't' });
  await producer.initTransactions();
  producer.beginTransaction();
  await assert.rejects(
    producer.send({ topic: 'a', partition: 0, value: 'own' }),
    /POLICY_VIOLATION/,
  );
  await producer.abortTransaction();
  await eventually(
    async () => assert.equal((await west.admin.describeTransaction('t'))?.state, 'CompleteAbort'),
    patience,
  );
  await east.write('a', 'y');
  await west.untilEqualTo(east, 'a');
});

test('a link whose first sync fails is not created, and says why', async () => {
  await using west = await Site.start();
  const [port] = await freePorts(1);
  assert.match(await west.fail(`links create l --from ${west.address}`), /is this cluster/);
  await west.write('a', 'x');
  assert.match(
    await west.fail(`links create l --from 127.0.0.1:${port}`),
    /the source cannot be asked[^]*not created/,
  );
  assert.match(
    await west.fail(`links create l --from ${west.address}`),
    /the source is this cluster/,
  );
  assert.match(
    await west.fail(`links create l --from ${west.address} --set topic.include=a`),
    /did you mean topics.include/,
  );
  assert.match(
    await west.fail(`links create l --from ${west.address} --topics *`),
    /topics.include/,
  );
  const store = '--set security.protocol=SSL --set ssl.truststore.location=/missing.jks';
  assert.match(
    await west.fail(`links create l --from ${west.address} ${store}`),
    /broker 1 cannot use.*missing.jks/,
  );
  assert.equal(await west.succeed('links list'), '');
});

test("a topic with this cluster's own records is named, and keeps a promotion from passing over it", async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await Promise.all([east.write('a', 'x'), east.write('b', 'theirs'), west.write('b', 'own')]);
  await west.linkTo(east);
  assert.match(
    await west.fail('links describe l'),
    /not copied, since this cluster has its own: b/,
  );
  assert.match(await west.fail('links promote l'), /b of the source is not copied/);
  await west.write('b', 'more');
  await west.succeed('links promote l --topics a');
  await west.admin.deleteTopics(['a']);
  await west.succeed('links alter l --set topics.exclude=b');
  assert.deepEqual(
    (await west.admin.listTopics()).map(({ name }) => name),
    ['b'],
  );
});

test('ACLs follow, and only copied ones are deleted', async () => {
  await using east = await Site.start(authorized);
  await using west = await Site.start(authorized);
  await using open = await Site.start();
  const [ann, bob, own] = [aclOf('a', 'User:ann'), aclOf('a', 'User:bob'), aclOf('a', 'User:own')];
  await east.write('a', 'x');
  await east.admin.createAcls([ann, bob, aclOf('other', 'User:ann')]);
  await west.admin.createAcls([own]);
  await west.linkTo(east);
  assert.deepEqual(new Set(await west.admin.describeAcls()), new Set([ann, bob, own]));
  await east.admin.deleteAcls([bob]);
  await eventually(
    async () => assert.deepEqual(new Set(await west.admin.describeAcls()), new Set([ann, own])),
    patience,
  );
  await west.succeed('links promote l');
  await east.admin.deleteAcls([ann]);
  await west.admin.links.sync('l');
  assert.deepEqual(new Set(await west.admin.describeAcls()), new Set([ann, own]));
  await east.admin.createAcls([ann]);
  assert.match(
    await open.fail(`links create l --from ${east.address}`),
    /this cluster has no authorizer/,
  );
  await open.succeed('links alter l --set acls.include=');
});

test('denials are copied, other ACLs are listed, and a promoted link takes nothing more', async () => {
  await using east = await Site.start(authorized);
  await using west = await Site.start(authorized);
  const all = aclOf('*', 'User:ann');
  const denial: AclEntry = {
    ...aclOf('hr.', 'User:ann'),
    patternType: 'prefixed',
    permission: 'deny',
  };
  await east.write('a', 'x');
  await east.admin.createAcls([all, denial, aclOf('later', 'User:bob')]);
  await west.linkTo(east);
  assert.deepEqual(new Set(await west.admin.describeAcls()), new Set([all, denial]));
  assert.match(
    await west.succeed('links describe l'),
    /cover no linked topic:\n {2}allow User:bob read on topic later/,
  );
  const { status, error } = await west.run('links promote l');
  assert.equal(status, 0, error);
  assert.match(error, /allow User:bob read on topic later/);

  await west.admin.deleteAcls([all]);
  await east.write('stray', 'x');
  await west.admin.links.sync('l');
  assert.match(await west.succeed('links describe l'), /were promoted.*\n {2}stray$/m);
  await west.admin.deleteTopics(['a']);
  await west.admin.links.sync('l');
  assert.deepEqual(
    [await west.admin.listTopics(), await west.admin.describeAcls()],
    [[], [denial]],
  );
});

test('schemas keep their ids, with references and deleted versions, and a clash is named', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  const [theirs, own] = [east, west].map(
    ({ server }) => new RegistryClient({ url: server.registryUrl }),
  );
  assert.ok(theirs !== undefined && own !== undefined);
  await east.write('a', 'x');
  await theirs.setConfig('a-value', { compatibility: 'NONE' });
  await theirs.register('a-value', recordOf('Old'));
  await theirs.register('z', recordOf('Part'));
  const whole = await theirs.register('a-value', {
    ...recordOf('Whole', 'Part'),
    references: [{ name: 'Part', subject: 'z', version: 1 }],
  });
  await theirs.delete('a-value', { version: 1 });
  await theirs.register(':.other:c', recordOf('InContext'));
  assert.match(
    await west.fail(`links create l --from ${east.address}`),
    /the source has a registry/,
  );
  await west.succeed(`links alter l --set schema.registry.url=${east.server.registryUrl}`);
  assert.partialDeepStrictEqual(await own.version('a-value'), whole);
  assert.deepEqual(
    [await own.versions('a-value'), await own.versions('a-value', { deleted: true })],
    [[2], [1, 2]],
  );
  assert.equal((await own.config('a-value')).compatibility, 'NONE');
  assert.equal((await own.version(':.other:c')).id, 1);

  // The subject of a topic that is not copied may differ.
  assert.equal((await own.register('view-value', recordOf('Own'))).id, 2001);
  assert.equal((await own.register(':.other:own', recordOf('Own'))).id, 2001);
  await theirs.register('view-value', recordOf('View'));
  await west.admin.links.sync('l');
  assert.match(await west.succeed('links describe l'), /not copied either:\n {2}view-value$/m);
  assert.doesNotMatch(String(await own.subjects({ prefix: ':*:', deleted: true })), /reserved/);

  await own.register('new', recordOf('Own'));
  await theirs.register('new', recordOf('New'));
  await west.admin.links.sync('l');
  assert.match(
    await west.fail('links describe l'),
    /new cannot be copied.*Version 1 of 'new' has another schema/,
  );
  assert.match(await west.fail('links promote l --timeout 1s'), /cannot sync: schemas/);
  assert.equal((await own.register('a-value', recordOf('Next'))).version, 3);
});

test('groups get their offsets, but none beyond the copy, and one that has moved keeps its own', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  const at = { topic: 'a', partition: 0 };
  const untilAt = (group: string, offset: number) =>
    eventually(
      async () => assert.equal((await west.admin.listGroupOffsets(group))[0]?.offset, offset),
      patience,
    );
  await east.write('a', 'x', 'y', 'z');
  await east.admin.alterGroupOffsets('g', [{ ...at, offset: 2, metadata: 'note' }]);
  await east.admin.alterGroupOffsets('ahead', [{ ...at, offset: 9 }]);
  await east.admin.alterShareGroupOffsets('queue', [{ ...at, startOffset: 1 }]);
  await west.linkTo(east);
  await Promise.all([untilAt('g', 2), untilAt('ahead', 3)]);
  assert.equal((await west.admin.listGroupOffsets('g'))[0]?.metadata, 'note');
  await eventually(
    async () => assert.equal((await west.admin.listShareGroupOffsets('queue'))[0]?.startOffset, 1),
    patience,
  );
  await east.admin.alterGroupOffsets('g', [{ ...at, offset: 1 }]);
  await untilAt('g', 1);
  await west.admin.alterGroupOffsets('g', [{ ...at, offset: 3 }]);
  await west.admin.links.sync('l');
  assert.equal((await west.admin.listGroupOffsets('g'))[0]?.offset, 3);
});

test('a log goes on from a source that has its records in other batches', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  const write = async ({ client }: Site, values: string): Promise<void> => {
    await using producer = client.producer({ idempotent: false, lingerMs: 200 });
    const at = { topic: 'a', partition: 0, timestamp: 1_700_000_000_000 };
    await Promise.all(Array.from(values, (value) => producer.send({ ...at, value })));
  };
  // As a link translates Redpanda's defaults.
  const configs = { 'cleanup.policy': '', 'delete.retention.ms': '3153600000000' };
  await east.admin.createTopics([{ name: 'a', partitions: 1, configs }]);
  await Promise.all([write(east, 'wxyz'), write(west, 'w').then(() => write(west, 'x'))]);
  await west.succeed(`links fail-back l --from ${east.address} --topics a`);
  await west.untilEqualTo(east, 'a');
  await west.succeed('links pause l');
  await write(east, '!');
  await west.succeed('links resume l');
  await west.untilEqualTo(east, 'a');
  assert.deepEqual(await ownConfigs(west, 'a'), configs);
});

test('a throttled link is behind, and says so', async () => {
  await using east = await Site.start();
  await using west = await Site.start();
  await east.write('a', ...Array.from({ length: 50 }, () => 'x'.repeat(1000)));
  await west.linkTo(east, 'mirror.replication.throttled.rate=100');
  await west.untilLinkHas('a', { copiedOffset: 1, lag: 49 });
  await west.succeed('links alter l --delete mirror.replication.throttled.rate');
  await west.untilLinkHas('a', { copiedOffset: 50, lag: 0, lagMs: 0 });
});

test('a link logs in, and nothing shows its password', async () => {
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  const [port] = await freePorts(1);
  await using east = await Site.start({
    listeners: `PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:${port},CONTROLLER://127.0.0.1:0`,
    'listener.security.protocol.map':
      'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.login.plain.sasl.jaas.config': `${login} user_link="sesame";`,
    ...authorized,
  });
  await using west = await Site.start(authorized);
  const reading = (['read', 'describe_configs'] as const).map((operation) => ({
    ...aclOf('a', 'User:link'),
    operation,
  }));
  await east.admin.createAcls([
    ...reading,
    { ...aclOf('*', 'User:link'), resourceType: 'group', operation: 'describe' },
    { ...aclOf('kafka-cluster', 'User:link'), resourceType: 'cluster', operation: 'describe' },
  ]);
  await east.write('a', 'x');
  using folder = mkdtempDisposableSync(join(tmpdir(), 'odradek-link-'));
  const file = join(folder.path, 'links.yaml');
  const apply = (password: string, ...words: string[]) => {
    writeFileSync(join(folder.path, 'password'), password);
    writeFileSync(
      file,
      `topics: [{name: a, partitions: 1, configs: {retention.ms: 5}}]
links:
  - name: l
    settings:
      bootstrap.servers: 127.0.0.1:${port}
      security.protocol: SASL_PLAINTEXT
      sasl.mechanism: PLAIN
      sasl.jaas.config: ${login} username="link" password="\${directory:${folder.path}:password}";\n`,
    );
    return west.run(`apply ${file}`, ...words);
  };
  assert.match(
    (await apply('wrong')).error,
    /the source cannot be asked.*(authentication|password)/i,
  );
  const created = await apply('sesame');
  assert.match(created.out, /create link l[^]*sasl.jaas.config=\[hidden\]/, created.error);
  await west.untilLinkHas('a', { copiedOffset: 1 });
  assert.deepEqual(await ownConfigs(west, 'a'), {});
  assert.match(
    (await apply('sesame')).out,
    /keep a as the source of a link has it[^]*Nothing to change/,
  );
  assert.match((await apply('other', '--dry-run')).out, /change link l/);
  assert.doesNotMatch(
    created.out + (await west.succeed('links describe l --json')),
    /sesame|link.token/,
  );
});
