/** What the source connector refuses or leaves out, on a worker that writes to the target. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { startBroker } from '@odradek/broker';
import { Client } from '@odradek/client';
import { type ConnectorContext, type Properties, parseConfig } from '@odradek/connect';
import { testSource } from '@odradek/connect/testing';
import { startWorker } from '@odradek/connect/worker';
import { eventually } from '@odradek/world/testing';
import { hasForeignRecords } from './admission.ts';
import { readToEnd } from './clusters.ts';
import { ReplicationPolicy } from './policy.ts';
import { mirrorSettings } from './settings.ts';
import { mirrorSource } from './source.ts';

const stack = new AsyncDisposableStack();
after(() => stack.disposeAsync());
const folder = stack.adopt(mkdtempSync(join(tmpdir(), 'mirror-')), (path) =>
  rmSync(path, { recursive: true }),
);
const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};
const eastBroker = stack.use(await startBroker({ settings }));
const westBroker = stack.use(await startBroker({ settings }));
const east = stack.use(new Client({ bootstrapServers: eastBroker.bootstrapServers }));
const west = stack.use(new Client({ bootstrapServers: westBroker.bootstrapServers }));
const flow = {
  'source.cluster.alias': 'east',
  'target.cluster.alias': 'west',
  'source.cluster.bootstrap.servers': eastBroker.bootstrapServers,
  'target.cluster.bootstrap.servers': westBroker.bootstrapServers,
  'replication.policy.class': 'IdentityReplicationPolicy',
  'refresh.topics.interval.seconds': '0',
  'sync.topic.configs.enabled': 'false',
  'sync.topic.acls.enabled': 'false',
};
const ignore = (): void => undefined;

/** Its offsets are committed only when it stops, or when the connector asks for that. */
async function startMirror(name: string, properties: Properties, ofWorker?: Properties) {
  const failures: string[] = [];
  const warnings: string[] = [];
  const warn = (message: string): void => void warnings.push(message);
  const worker = await startWorker({
    properties: {
      'bootstrap.servers': westBroker.bootstrapServers,
      ...(ofWorker ?? { 'offset.storage.file.filename': join(folder, name) }),
      'offset.flush.interval.ms': '3600000',
    },
    plugins: [mirrorSource],
    report: { error: ignore, warn, info: ignore, debug: ignore },
    onPermanentFailure: (_, error) => void failures.push(String(error)),
  });
  const put = (changes: Properties) =>
    worker.put(name, { 'connector.class': mirrorSource.name, ...flow, ...properties, ...changes });
  await put({});
  const traces = (): string => {
    const status = worker.status(name);
    return [status?.connector, ...(status?.tasks ?? [])].map((job) => job?.trace ?? '').join('');
  };
  return {
    put,
    failures,
    warnings,
    shows: (pattern: RegExp) => eventually(() => assert.match(traces(), pattern)),
    [Symbol.asyncDispose]: () => worker.stop(),
  };
}

async function send(client: Client, topic: string, values: Iterable<string>): Promise<void> {
  await using producer = client.producer();
  await producer.sendAll([...values].map((value) => ({ topic, key: value, value })));
}

function copyHas(topic: string, expected: Iterable<string>): Promise<void> {
  return eventually(async () => {
    await west.admin().describeTopics([topic]);
    await using consumer = west.consumer({ autoOffsetReset: 'earliest' });
    const values: string[] = [];
    await readToEnd(consumer, topic, AbortSignal.timeout(10_000), (_, value) =>
      values.push(String(value)),
    );
    assert.deepEqual(values, [...expected]);
  });
}

test("a worker's topics are mirrored only if `topics` has their names", () => {
  const mirrors = (topic: string, changes: Properties): boolean =>
    new ReplicationPolicy(parseConfig(mirrorSettings, { ...flow, ...changes })).isMirrored(topic);
  for (const topic of ['_connect', 'connect'].flatMap((id) => [
    `${id}-configs`,
    `${id}-offsets`,
    `${id}-status`,
  ])) {
    assert.equal(mirrors(topic, { 'topics.exclude': 'other' }), false);
    assert.equal(mirrors(topic, { topics: `orders, ${topic}` }), true);
    assert.equal(mirrors(topic, { 'replication.policy.class': 'DefaultReplicationPolicy' }), false);
  }
  assert.equal(mirrors('device-connect-status', {}), true);
});

test("the topics that a worker has declared are left out, and a user's with such names are not", async () => {
  const configs = { 'cleanup.policy': 'compact' };
  const ofUser = ['roles.lamp-configs', 'roles.lamp-offsets', 'roles.lamp-status'];
  await east.admin().createTopics(ofUser.map((name) => ({ name, configs })));
  await using mirror = await startMirror('roles', { topics: 'roles.*' });
  const copiesAre = (expected: readonly string[]) =>
    eventually(async () => {
      const names = (await west.admin().listTopics()).map(({ name }) => name);
      assert.deepEqual(names.filter((name) => name.startsWith('roles.')).sort(), expected);
    });
  await copiesAre(ofUser);
  await using _worker = await startWorker({
    properties: {
      'bootstrap.servers': eastBroker.bootstrapServers,
      'group.id': 'etl',
      'config.storage.topic': 'roles.a',
      'offset.storage.topic': 'roles.b',
      'status.storage.topic': 'roles.c',
    },
    plugins: [],
    report: { error: ignore, warn: ignore, info: ignore, debug: ignore },
  });
  // The mirror creates copies in the order of their names.
  await send(east, 'roles.z', 'x');
  await copiesAre([...ofUser, 'roles.z']);
  await mirror.put({ topics: 'roles.*, roles.b' });
  await copiesAre(['roles.b', ...ofUser, 'roles.z']);
});

test('a copy with foreign records is left as it is, while the other topics are mirrored', async () => {
  await east.admin().createTopics([{ name: 'back.used', partitions: 2 }]);
  await east.producer().send({ topic: 'back.used', partition: 0, value: 'c' });
  await send(west, 'back.used', 'ab');
  await send(east, 'back.new', 'x');
  await using mirror = await startMirror('back', { topics: 'back.*' });
  await mirror.shows(/back.used in the target has records that this mirror has not written/);
  await copyHas('back.new', 'x');
  await copyHas('back.used', 'ab');
  assert.equal((await west.admin().describeTopics(['back.used']))[0]?.partitions.length, 1);
  await mirror.put({ topics: 'back.used' });
  await eventually(() => assert.match(mirror.failures.join(), /nothing is mirrored.* back.used/));
  await mirror.put({ 'topics.append': 'back.used' });
  await copyHas('back.used', 'abc');
  await mirror.shows(/^$/);
});

test('offsets for a copy under another name do not admit a topic', async () => {
  await send(east, 'renamed', 'ab');
  await send(west, 'renamed', 'x');
  const prefixed = { 'replication.policy.class': 'DefaultReplicationPolicy' };
  await using mirror = await startMirror('renamed', { topics: 'renamed', ...prefixed });
  await copyHas('east.renamed', 'ab');
  await mirror.put({ 'replication.policy.class': 'IdentityReplicationPolicy' });
  await mirror.shows(/nothing is mirrored/);
  await copyHas('renamed', 'x');
});

test('its own records are not foreign, also before the first commit', async () => {
  await send(east, 'own', 'ab');
  await using first = await startMirror('own', { topics: 'own' });
  await copyHas('own', 'ab');
  // The first worker has committed nothing, as after a crash.
  await using second = await startMirror('own', { topics: 'own' });
  await copyHas('own', 'abab');
  assert.deepEqual([...first.failures, ...second.failures], []);
});

test('the offsets of the previous release and of Java go on', async () => {
  await send(east, 'older', 'abc');
  const topicId = (await east.admin().describeTopics(['older']))[0]!.id;
  await send(west, 'older', 'ab');
  const [copy] = await west.admin().describeTopics(['older']);
  const partition = { cluster: 'east', partition: 0, topic: 'older' };
  for (const offset of [{ offset: 1, topicId, copyId: copy!.id }, { offset: 1 }]) {
    const context = { offsetOf: async () => offset } as unknown as ConnectorContext<unknown>;
    assert.equal(await hasForeignRecords(context, west.admin(), partition, copy!), false);
    await using source = await testSource(
      mirrorSource,
      { ...flow, topics: 'older' },
      { offsets: [{ partition, offset }] },
    );
    assert.equal(String((await source.take(1))[0]?.value), 'c');
  }
});

test('records that the target refuses are reported, and the others arrive once and in order', async () => {
  const topic = 'strict';
  const configs = {
    'cleanup.policy': 'compact',
    'max.message.bytes': '2000',
    'message.timestamp.before.max.ms': '3600000',
  };
  await west.admin().createTopics([{ name: topic, configs }]);
  const changes = [{}, { key: null }, {}, { timestamp: 1 }, {}, { value: 'x'.repeat(5000) }, {}];
  await east
    .producer()
    .sendAll(changes.map((change, index) => ({ topic, key: 'k', value: `${index}`, ...change })));
  {
    await using strict = await startMirror('strict', { topics: topic, 'errors.tolerance': 'none' });
    await eventually(() => assert.match(strict.failures.join(), /has no key.*"offset":1/));
  }
  await using mirror = await startMirror('strict', { topics: topic });
  await copyHas(topic, '0246');
  await mirror.shows(/strict-0 were not copied: 3 .* offsets 1, 3, 5\. .*max.message.bytes/);
});

test('a record that the original takes after a change of its settings is not skipped', async () => {
  const topic = 'raised';
  await east.admin().createTopics([{ name: topic, configs: { 'max.message.bytes': '2000' } }]);
  await send(east, topic, 'a');
  await using mirror = await startMirror(topic, {
    topics: topic,
    'sync.topic.configs.enabled': 'true',
  });
  await copyHas(topic, 'a');
  const changes = [{ name: 'max.message.bytes', value: '20000', operation: 'set' as const }];
  await east.admin().alterConfigs([{ type: 'topic', name: topic, changes }]);
  await send(east, topic, ['x'.repeat(5000), 'b']);
  await copyHas(topic, ['a', 'x'.repeat(5000), 'b']);
  assert.doesNotMatch(mirror.warnings.join(), /were not copied/);
});

test('with exactly once, a record above the limit of the copy fails the task, and is not called lost', async () => {
  const topic = 'atomic';
  await west.admin().createTopics([{ name: topic, configs: { 'max.message.bytes': '2000' } }]);
  await send(east, topic, ['x'.repeat(5000), 'a']);
  await using mirror = await startMirror(
    topic,
    { topics: topic },
    {
      'group.id': topic,
      'config.storage.topic': `${topic}.configs`,
      'offset.storage.topic': `${topic}.offsets`,
      'status.storage.topic': `${topic}.status`,
      'exactly.once.source.support': 'enabled',
    },
  );
  await mirror.shows(/MESSAGE_TOO_LARGE/);
  assert.doesNotMatch(mirror.warnings.join(), /were not copied/);
});

test('a topic that may not be read or written waits, and catches up', async () => {
  const denial = (resourceName: string, operation: 'read' | 'write') =>
    (['allow', 'deny'] as const).map(
      (permission) =>
        ({
          principal: 'User:ANONYMOUS',
          host: '*',
          permission,
          resourceName,
          resourceType: 'topic',
          patternType: 'literal',
          operation: permission === 'allow' ? 'all' : operation,
        }) as const,
    );
  const topics = ['acl.open', 'acl.unread', 'acl.unwritten'];
  for (const topic of topics) await send(east, topic, 'ab');
  await west.admin().createTopics(topics.map((name) => ({ name })));
  await east.admin().createAcls(denial('acl.unread', 'read'));
  await west.admin().createAcls(denial('acl.unwritten', 'write'));
  await using mirror = await startMirror('acl', { topics: 'acl.*' });
  await mirror.shows(/acl.unread: it needs Read.*acl.unwritten: its copy needs Write/s);
  await copyHas('acl.open', 'ab');
  for (const client of [east, west]) await client.admin().deleteAcls([{ permission: 'deny' }]);
  for (const topic of topics) await copyHas(topic, 'ab');
  await mirror.shows(/^$/);
});

test('schemas are mirrored until an id means another schema in the target', async () => {
  const entry = (id: number, subject: string, schema: string): string =>
    JSON.stringify({ subject, version: 1, id, schema });
  const [shared, own] = [entry(1, 'a', '"int"'), entry(2, 'clicks', '"long"')];
  const inContext = entry(2, ':.other:orders', '"string"');
  await send(west, '_schemas', [shared, own]);
  await send(east, '_schemas', [shared, inContext]);
  await using mirror = await startMirror('schemas', { topics: '_schemas,typed' });
  await copyHas('_schemas', [shared, own, shared, inContext]);
  await send(east, '_schemas', [entry(2, 'orders', '"string"')]);
  await send(east, 'typed', 'a');
  await copyHas('typed', 'a');
  await mirror.shows(/the id 2 is a schema of orders in the source, and a different one of clicks/);
  await copyHas('_schemas', [shared, own, shared, inContext]);
  await send(east, 'other', 'b');
  await mirror.put({ topics: 'other' });
  await copyHas('other', 'b');
  await mirror.shows(/the id 2 is a schema of orders/);
});

for (const isRunning of [false, true]) {
  test(`a topic that a failback has replaced is not appended to its copy, ${isRunning ? 'running' : 'stopped'}`, async () => {
    const [replaced, fresh] = [`twice.${isRunning}.replaced`, `twice.${isRunning}.new`];
    const start = () =>
      startMirror(`twice-${isRunning}`, {
        topics: `twice.${isRunning}.*`,
        'refresh.topics.enabled': 'false',
      });
    const fill = async (topic: string, values: string): Promise<void> => {
      await using client = new Client({ bootstrapServers: eastBroker.bootstrapServers });
      await client.admin().createTopics([{ name: topic }]);
      await client.producer().sendAll([...values].map((value) => ({ topic, value, timestamp: 9 })));
    };
    for (const topic of [replaced, fresh]) await fill(topic, 'ab');
    await using mirrors = new AsyncDisposableStack();
    let mirror = mirrors.use(await start());
    for (const topic of [replaced, fresh]) await copyHas(topic, 'ab');
    if (!isRunning) await mirror[Symbol.asyncDispose]();
    await east.admin().deleteTopics([replaced, fresh]);
    await fill(replaced, 'abc');
    await fill(fresh, 'xyz');
    if (!isRunning) mirror = mirrors.use(await start());
    await mirror.shows(/^[^\n]*replaced-0 is not mirrored.* has its first records already[^\n]*$/);
    await copyHas(fresh, 'abxyz');
    await copyHas(replaced, 'ab');
    // The first worker has not committed the new records, as after a crash.
    mirror = mirrors.use(await start());
    await mirror.shows(/replaced-0 is not mirrored/);
    await copyHas(fresh, 'abxyzxyz');
    await mirror.put({ 'topics.append': replaced });
    await copyHas(replaced, 'ababc');
  });
}
