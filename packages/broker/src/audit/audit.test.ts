/** A whole node: what its audit says of what is done, refused and tried, and that nobody waits for it. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { AUDIT_TOPIC } from '@odradek/machines/cluster';
import { auditTags, type UnknownTag, ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder, readRecords } from '@odradek/wire/records';
import type { TestClient } from '../testing/test-client.ts';
import {
  AUDIT_PATH,
  AuditedNode,
  FaultyDisk,
  linesIn,
  type ReadLine,
  withUsers,
} from './testing/audited-node.ts';

async function make(client: TestClient, name: string): Promise<number | undefined> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1 }];
  return (await client.ask(wire.createTopics, 7, { topics, timeoutMs: 5000 })).topics[0]?.errorCode;
}

async function produceTo(
  client: TestClient,
  name: string,
  unknownTags: readonly UnknownTag[] = [],
): Promise<number | undefined> {
  const builder = new BatchBuilder();
  builder.append({ timestamp: 1, key: null, value: Buffer.from('a') });
  const partitionData = [{ index: 0, records: Buffer.from(builder.build()) }];
  const asked = { acks: -1, timeoutMs: 5000, topicData: [{ name, partitionData }], unknownTags };
  const { responses } = await client.ask(wire.produce, 9, asked);
  return responses[0]?.partitionResponses[0]?.errorCode;
}

const rule = {
  resourceType: 2,
  resourceName: 'orders',
  resourcePatternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: 3,
  permissionType: 3,
};

function find(lines: readonly ReadLine[], wanted: Partial<ReadLine>): ReadLine[] {
  return lines.filter((line) =>
    Object.entries(wanted).every(([name, value]) => line[name as keyof ReadLine] === value),
  );
}

async function metricOf({ broker }: AuditedNode, name: string): Promise<number> {
  const response = await fetch(broker.metricsUrl ?? '');
  const line = (await response.text()).split('\n').find((each) => each.startsWith(name));
  return Number(line?.slice(line.lastIndexOf(' ') + 1));
}

suite('a node with an audit log', () => {
  test('records administrative operations with their outcome', async () => {
    await using node = await AuditedNode.start(withUsers);
    await using admin = await node.enter('admin', { clientId: 'tool' });
    await using ann = await node.enter('ann');
    assert.equal(await make(admin, 'orders'), 0);
    assert.equal(await make(admin, 'orders'), errorCode.TOPIC_ALREADY_EXISTS);
    assert.equal(await make(ann, 'mine'), errorCode.TOPIC_AUTHORIZATION_FAILED);
    await admin.ask(wire.createAcls, 3, { creations: [rule] });
    await ann.ask(wire.createAcls, 3, { creations: [{ ...rule, principal: 'User:*' }] });
    const lines = await node.until(({ api, allowed }) => api === 'CreateAcls' && allowed === false);
    const made = find(lines, { api: 'CreateTopics' });
    assert.deepEqual(
      made.map(({ principal, resourceName, allowed, error }) => [
        principal,
        resourceName,
        allowed,
        error,
      ]),
      [
        ['User:admin', 'orders', true, 'NONE'],
        ['User:admin', 'orders', true, 'TOPIC_ALREADY_EXISTS'],
        ['User:ann', 'mine', false, 'TOPIC_AUTHORIZATION_FAILED'],
      ],
    );
    const { time, connection, ...first } = made[0] as ReadLine & Record<string, unknown>;
    assert.match(String(time), /^20\d\d-\d\d-\d\dT[\d:.]+Z$/);
    assert.match(String(connection), /^127\.0\.0\.1:\d+-127\.0\.0\.1:\d+-\d+$/);
    assert.deepEqual(first, {
      node: 1,
      event: 'administration',
      principal: 'User:admin',
      clientAddress: '127.0.0.1',
      listener: 'SASL',
      clientId: 'tool',
      correlationId: 2,
      api: 'CreateTopics',
      apiVersion: 7,
      operation: 'Create',
      resourceType: 'Topic',
      resourceName: 'orders',
      allowed: true,
      error: 'NONE',
      detail: { partitions: 1, replicationFactor: 1, configs: [] },
    });
    const [added, refused] = find(lines, { api: 'CreateAcls' });
    assert.deepEqual(
      [added?.resourceName, added?.allowed, added?.detail?.['principal'], added?.detail?.['acl']],
      ['orders', true, 'User:ann', 'created'],
    );
    assert.deepEqual(
      [refused?.error, refused?.detail?.['principal']],
      ['CLUSTER_AUTHORIZATION_FAILED', 'User:*'],
    );
    assert.equal(find(lines, { event: 'refusal' }).length, 0, 'each refusal is told once');
  });

  test('records refusals and a sample of other requests', async () => {
    const sample = 'Produce:2,Metadata:1';
    await using node = await AuditedNode.start({ ...withUsers, 'audit.log.sample': sample });
    await using admin = await node.enter('admin');
    await using ann = await node.enter('ann');
    await make(admin, 'orders');
    assert.equal(await produceTo(ann, 'orders'), errorCode.TOPIC_AUTHORIZATION_FAILED);
    for (let count = 0; count < 4; count++) assert.equal(await produceTo(admin, 'orders'), 0);
    await admin.ask(wire.metadata, 12, { topics: [], allowAutoTopicCreation: false });
    const lines = await node.until(({ api }) => api === 'Metadata');
    const produced = find(lines, { api: 'Produce' });
    assert.deepEqual(
      produced.map(({ event, principal, operation, resourceName, allowed }) => [
        event,
        principal,
        operation,
        resourceName,
        allowed,
      ]),
      [
        ['refusal', 'User:ann', 'Write', 'orders', false],
        ['access', 'User:admin', 'Write', 'orders', true],
        ['access', 'User:admin', 'Write', 'orders', true],
      ],
    );
    assert.equal(await metricOf(node, 'odradek_audit_events_total{event="refusal"}'), 1);
  });

  test('records successful and failed authentications', async () => {
    await using node = await AuditedNode.start(withUsers);
    await using admin = await node.enter('admin');
    await using thief = await node.enter('admin', { password: 'guessed' });
    assert.deepEqual([admin.errorCode, thief.errorCode], [0, errorCode.SASL_AUTHENTICATION_FAILED]);
    const lines = await node.until(
      ({ event, allowed }) => event === 'authentication' && allowed === false,
    );
    const [entered, failed] = find(lines, { event: 'authentication' });
    assert.deepEqual([entered?.principal, entered?.allowed], ['User:admin', true]);
    assert.deepEqual(entered?.detail, { outcome: 'succeeded', mechanism: 'PLAIN' });
    assert.deepEqual([failed?.principal, failed?.allowed], ['User:ANONYMOUS', false]);
    assert.equal(failed?.detail?.['claimed'], 'admin');
    assert.ok(!node.text.includes('guessed') && !node.text.includes('secret'));
  });

  test('writes no secrets, and no values of unknown settings', async () => {
    await using node = await AuditedNode.start({ ...withUsers });
    await using admin = await node.enter('admin');
    const set = (name: string) => ({ name, configOperation: 0, value: 'hush' });
    const resources = [
      { resourceType: 4, resourceName: '1', configs: [set('ssl.key.password'), set('my.own')] },
      { resourceType: 2, resourceName: 'none', configs: [set('cleanup.policy')] },
    ];
    await admin.ask(wire.incrementalAlterConfigs, 1, { resources, validateOnly: false });
    const lines = await node.until(({ resourceName }) => resourceName === 'none');
    const [broker, topic] = find(lines, { api: 'IncrementalAlterConfigs' });
    assert.deepEqual(broker?.detail?.['configs'], [
      { name: 'ssl.key.password', change: 'set' },
      { name: 'my.own', change: 'set' },
    ]);
    assert.deepEqual(topic?.detail?.['configs'], [
      { name: 'cleanup.policy', change: 'set', value: 'hush' },
    ]);
  });

  test('works without an authorizer, and records automatically created topics', async () => {
    await using node = await AuditedNode.start({});
    await using client = await node.connect();
    const topics = [{ name: 'made', topicId: ZERO_UUID }];
    await client.ask(wire.metadata, 12, { topics, allowAutoTopicCreation: true });
    const [line] = find(await node.until(({ api }) => api === 'Metadata'), { api: 'Metadata' });
    assert.deepEqual(
      [line?.event, line?.principal, line?.operation, line?.resourceName, line?.detail],
      ['administration', 'User:ANONYMOUS', 'Create', 'made', { automatic: true }],
    );
  });

  test('omits successful requests of excluded principals', async () => {
    const excluded = { 'audit.log.excluded.principals': 'User:admin; User:other' };
    await using node = await AuditedNode.start({ ...withUsers, ...excluded });
    await using admin = await node.enter('admin');
    await make(admin, 'orders');
    await make(admin, 'orders');
    const lines = await node.until(({ api }) => api === 'CreateTopics');
    assert.deepEqual(
      find(lines, { principal: 'User:admin' }).map(({ error }) => error),
      ['TOPIC_ALREADY_EXISTS'],
    );
  });
});

suite('the audit topic', () => {
  test('has the same lines as the file, and clients can neither write to it nor delete it', async () => {
    const disk = new FaultyDisk();
    const settings = { ...withUsers, 'audit.log.topic.enable': 'true' };
    await using node = await AuditedNode.start(settings, disk);
    await using admin = await node.enter('admin', { clientId: '__admin_client' });
    await make(admin, 'orders');
    const read = await readUntil(admin, (line) => line.resourceName === 'orders');
    await node.until(({ resourceName }) => resourceName === 'orders');
    assert.deepEqual(read, node.lines.slice(0, read.length));
    assert.deepEqual(
      read.map(({ event }) => event),
      ['audit', 'authentication', 'administration'],
    );
    assert.equal(await produceTo(admin, AUDIT_TOPIC), errorCode.INVALID_TOPIC_EXCEPTION);
    const topics = [{ name: AUDIT_TOPIC, topicId: ZERO_UUID }];
    const { responses } = await admin.ask(wire.deleteTopics, 6, { topics, timeoutMs: 5000 });
    assert.equal(responses[0]?.errorCode, errorCode.POLICY_VIOLATION);
    const shown = await admin.ask(wire.metadata, 12, { topics, allowAutoTopicCreation: false });
    assert.equal(shown.topics[0]?.isInternal, true);
  });

  test('takes lines only from a principal with ClusterAction, on the listener for brokers', async () => {
    const settings = { ...withUsers, 'audit.log.topic.enable': 'true' };
    await using node = await AuditedNode.start(settings);
    await using admin = await node.enter('admin');
    await using ann = await node.enter('ann');
    await readUntil(admin, ({ event }) => event === 'audit');
    const creations = [
      {
        resourceType: 2,
        resourceName: AUDIT_TOPIC,
        resourcePatternType: 3,
        principal: 'User:ann',
        host: '*',
        operation: 2,
        permissionType: 3,
      },
    ];
    await admin.ask(wire.createAcls, 3, { creations });
    assert.equal(await produceTo(ann, AUDIT_TOPIC), errorCode.INVALID_TOPIC_EXCEPTION);
    assert.equal(
      await produceTo(ann, AUDIT_TOPIC, auditTags),
      errorCode.TOPIC_AUTHORIZATION_FAILED,
    );
    assert.equal(await produceTo(admin, AUDIT_TOPIC, auditTags), errorCode.NONE);

    await using open = await AuditedNode.start({
      'audit.log.topic.enable': 'true',
      listeners: 'PLAINTEXT://127.0.0.1:0,BROKERS://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'BROKERS',
    });
    await using client = await open.connect();
    await readUntil(client, ({ event }) => event === 'audit');
    assert.equal(
      await produceTo(client, AUDIT_TOPIC, auditTags),
      errorCode.INVALID_TOPIC_EXCEPTION,
    );
  });

  test('has all lines until the node gives up its partitions', async () => {
    const disk = new FaultyDisk();
    const settings = { 'audit.log.topic.enable': 'true', 'audit.log.topic.num.partitions': '1' };
    const first = await AuditedNode.start(settings, disk);
    await using client = await first.connect();
    await make(client, 'orders');
    await first.broker.stop();
    assert.equal(first.lines.at(-1)?.detail?.['state'], 'stopped');
    await using second = await AuditedNode.start(settings, disk);
    await using reader = await second.connect();
    const read = await readUntil(reader, ({ detail }) => detail?.['state'] === 'stopping');
    assert.deepEqual(read, first.lines.slice(0, read.length));
    assert.deepEqual(
      read.map(({ resourceName, detail }) => resourceName ?? detail?.['state']),
      ['started', 'orders', 'stopping'],
    );
  });
});

async function readUntil(
  client: TestClient,
  isLast: (line: ReadLine) => boolean,
): Promise<ReadLine[]> {
  const lines: ReadLine[] = [];
  while (!lines.some(isLast)) {
    const partitions = [{ partition: 0, fetchOffset: lines.length, partitionMaxBytes: 100_000 }];
    const asked = {
      maxWaitMs: 1000,
      minBytes: 1,
      maxBytes: 100_000,
      sessionId: 0,
      sessionEpoch: -1,
    };
    const topics = [{ topic: AUDIT_TOPIC, partitions }];
    const answer = await client.ask(wire.fetch, 11, { ...asked, topics });
    const bytes = answer.responses[0]?.partitions[0]?.records ?? Buffer.alloc(0);
    for (const { key, value } of readRecords(Buffer.from(bytes))) {
      assert.equal(Buffer.from(key ?? []).toString(), '1');
      lines.push(...linesIn(Buffer.from(value ?? []).toString()));
    }
  }
  return lines;
}

suite('a disk that cannot write the audit log', () => {
  test('delays no request; dropped lines are counted and reported', async () => {
    const disk = new FaultyDisk();
    const settings = { 'audit.log.queue.max.bytes': String(64 * 1024) };
    await using node = await AuditedNode.start(settings, disk);
    await node.until(({ event }) => event === 'audit');
    await using client = await node.connect();
    disk.mood = 'stalled';
    for (let count = 0; count < 300; count++) {
      assert.equal(await make(client, 'not a name'), errorCode.INVALID_TOPIC_EXCEPTION);
    }
    const dropped = await metricOf(node, 'odradek_audit_dropped_total{place="file"}');
    assert.ok(dropped > 0 && dropped < 300, String(dropped));
    disk.mood = 'well';
    const lines = await node.until(({ detail }) => detail?.['state'] === 'dropped');
    const [said] = lines.filter(({ detail }) => detail?.['state'] === 'dropped');
    assert.equal(said?.detail?.['lines'], dropped);
    assert.equal(find(lines, { api: 'CreateTopics' }).length, 300 - dropped);
  });

  test('is tried again after it was full: no line is missing or incomplete', async () => {
    const disk = new FaultyDisk();
    await using node = await AuditedNode.start({}, disk);
    await node.until(({ event }) => event === 'audit');
    await using client = await node.connect();
    disk.mood = 'full';
    const failure = disk.next('failure');
    for (let count = 0; count < 10; count++) await make(client, `topic-${count}`);
    await failure;
    disk.mood = 'well';
    const lines = await node.until(({ resourceName }) => resourceName === 'topic-9');
    assert.equal(find(lines, { api: 'CreateTopics' }).length, 10);
    assert.ok((await metricOf(node, 'odradek_audit_failures_total{place="file"}')) > 0);
  });

  test('prevents the start if the file cannot be opened, like invalid settings', async () => {
    const disk = new FaultyDisk();
    disk.makeDirectory(AUDIT_PATH);
    await assert.rejects(AuditedNode.start({}, disk), /audit\.log\.file cannot be written/);
    await assert.rejects(
      AuditedNode.start({ 'audit.log.sample': 'Produced:2' }),
      /no API Produced/,
    );
    await assert.rejects(AuditedNode.start({ 'audit.log.sample': 'Produce:0' }), /from 1 on/);
    const administering = { 'audit.log.sample': 'CreateTopics:2' };
    await assert.rejects(AuditedNode.start(administering), /CreateTopics is an administrative API/);
  });
});
