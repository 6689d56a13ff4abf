/** A whole node with an authorizer: what users may do, and how each is told what they may not. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import {
  aclOperation,
  aclPatternType,
  aclPermission,
  aclResourceType,
} from '@odradek/machines/cluster';
import { ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { type RunningBroker, startBroker } from '../../main.ts';
import { TestClient } from '../../testing/test-client.ts';

const acls = {
  create: wire.createAcls,
  remove: wire.deleteAcls,
  list: wire.describeAcls,
};

const { TOPIC, GROUP, CLUSTER } = aclResourceType;
const { LITERAL, PREFIXED } = aclPatternType;
const { ALLOW, DENY } = aclPermission;
const { READ, WRITE, DESCRIBE, ALTER, ALL, IDEMPOTENT_WRITE } = aclOperation;
const topicCode = errorCode.TOPIC_AUTHORIZATION_FAILED;

function start(settings: Record<string, string> = {}): Promise<RunningBroker> {
  return startBroker({
    settings: {
      listeners: 'SASL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'inter.broker.listener.name': 'SASL',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'listener.name.sasl.plain.sasl.jaas.config':
        'PlainLoginModule required user_admin="secret" user_ann="secret";',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:ANONYMOUS',
      ...settings,
    },
  });
}

async function enter(broker: RunningBroker, name: string): Promise<TestClient> {
  const client = await TestClient.connect(broker.bootstrapServers);
  await client.ask(wire.saslHandshake, 1, { mechanism: 'PLAIN' });
  const authBytes = Buffer.from(`\0${name}\0secret`);
  assert.equal((await client.ask(wire.saslAuthenticate, 2, { authBytes })).errorCode, 0);
  return client;
}

const rule = {
  resourceType: TOPIC as number,
  resourceName: 'orders',
  resourcePatternType: LITERAL as number,
  principal: 'User:ann',
  host: '*',
  operation: READ as number,
  permissionType: ALLOW as number,
};

async function allow(admin: TestClient, ...rules: Partial<typeof rule>[]): Promise<void> {
  const creations = rules.map((each) => ({ ...rule, ...each }));
  const { results } = await admin.ask(acls.create, 3, { creations });
  assert.deepEqual(
    results.map(({ errorCode: code }) => code),
    creations.map(() => 0),
  );
}

async function makeTopics(client: TestClient, ...names: string[]) {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }));
  const answer = await client.ask(wire.createTopics, 7, { topics, timeoutMs: 5000 });
  return answer.topics.map(({ errorCode: code }) => code);
}

function batch(): Buffer {
  const builder = new BatchBuilder();
  builder.append({ timestamp: 1, key: null, value: Buffer.from('a'), headers: [] });
  return Buffer.from(builder.build());
}

async function produceTo(client: TestClient, ...names: string[]) {
  const topicData = names.map((name) => ({
    name,
    partitionData: [{ index: 0, records: batch() }],
  }));
  const { responses } = await client.ask(wire.produce, 9, { acks: -1, timeoutMs: 5000, topicData });
  return Object.fromEntries(
    responses.map(({ name, partitionResponses }) => [name, partitionResponses[0]?.errorCode]),
  );
}

async function shownTopics(client: TestClient, names: string[] | null) {
  const topics = names?.map((name) => ({ name, topicId: ZERO_UUID })) ?? null;
  const answer = await client.ask(wire.metadata, 12, { topics, allowAutoTopicCreation: false });
  return Object.fromEntries(answer.topics.map((topic) => [topic.name, topic.errorCode]));
}

suite('a node with an authorizer', () => {
  test('refuses unauthorized parts of a request, and answers the rest', async () => {
    await using broker = await start();
    await using admin = await enter(broker, 'admin');
    await using ann = await enter(broker, 'ann');
    assert.deepEqual(await makeTopics(admin, 'orders', 'secrets'), [0, 0]);
    assert.deepEqual(await makeTopics(ann, 'mine'), [topicCode]);
    assert.deepEqual(await produceTo(ann, 'orders', 'secrets'), {
      orders: topicCode,
      secrets: topicCode,
    });
    await allow(admin, { operation: WRITE });
    assert.deepEqual(await produceTo(ann, 'secrets', 'orders'), { orders: 0, secrets: topicCode });
    // Writing implies to see, and nothing else.
    assert.deepEqual(await shownTopics(ann, null), { orders: 0 });
    assert.deepEqual(await shownTopics(ann, ['orders', 'secrets', 'none']), {
      orders: 0,
      secrets: topicCode,
      none: topicCode,
    });
    const { responses } = await ann.ask(wire.deleteTopics, 6, {
      topics: ['orders', 'secrets'].map((name) => ({ name, topicId: ZERO_UUID })),
      timeoutMs: 5000,
    });
    assert.deepEqual(
      responses.map(({ name, errorCode: code }) => [name, code]),
      [
        ['orders', topicCode],
        ['secrets', topicCode],
      ],
    );
  });

  test('checks the partitions of a fetch session again', async () => {
    await using broker = await start();
    await using admin = await enter(broker, 'admin');
    await using ann = await enter(broker, 'ann');
    await makeTopics(admin, 'orders');
    await produceTo(admin, 'orders');
    await allow(admin, {});
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }];
    const asked = { maxWaitMs: 0, minBytes: 0, maxBytes: 1000, sessionId: 0, sessionEpoch: 0 };
    const topics = [{ topic: 'orders', partitions }];
    const first = await ann.ask(wire.fetch, 11, { ...asked, topics });
    assert.equal(first.responses[0]?.partitions[0]?.errorCode, 0);
    assert.notEqual(first.sessionId, 0);
    await allow(admin, { permissionType: DENY });
    const next = { ...asked, sessionId: first.sessionId, sessionEpoch: 1, topics: [] };
    const second = await ann.ask(wire.fetch, 11, next);
    assert.equal(second.responses[0]?.partitions[0]?.errorCode, topicCode);
    assert.equal(second.responses[0]?.partitions[0]?.records?.length, 0);
  });

  test('authorizes groups, coordinators and the cluster with their own errors', async () => {
    await using broker = await start();
    await using admin = await enter(broker, 'admin');
    await using ann = await enter(broker, 'ann');
    await allow(admin, { resourceType: GROUP, resourceName: 'my', resourcePatternType: PREFIXED });
    const groups = ['my-group', 'other'];
    const coordinatorKeys = ['my-group'];
    const mine = await ann.ask(wire.findCoordinator, 4, { keyType: 0, coordinatorKeys });
    assert.equal(mine.coordinators[0]?.errorCode, 0);
    const described = await ann.ask(wire.describeGroups, 5, {
      groups,
      includeAuthorizedOperations: true,
    });
    assert.deepEqual(
      described.groups.map(({ groupId, errorCode: code }) => [groupId, code]),
      [
        ['other', errorCode.GROUP_AUTHORIZATION_FAILED],
        ['my-group', 0],
      ],
    );
    assert.equal(described.groups[1]?.authorizedOperations, (1 << READ) | (1 << DESCRIBE));
    const found = await ann.ask(wire.findCoordinator, 4, {
      keyType: 0,
      coordinatorKeys: ['other'],
    });
    assert.deepEqual(
      found.coordinators.map(({ errorCode: code }) => code),
      [errorCode.GROUP_AUTHORIZATION_FAILED],
    );
    const cluster = await ann.ask(wire.describeCluster, 1, {
      includeClusterAuthorizedOperations: true,
      endpointType: 1,
    });
    assert.equal(cluster.clusterAuthorizedOperations, 0);
    const features = { timeoutMs: 5000, featureUpdates: [], validateOnly: true };
    const updated = await ann.ask(wire.updateFeatures, 1, features);
    assert.equal(updated.errorCode, errorCode.CLUSTER_AUTHORIZATION_FAILED);
    await allow(admin, {
      resourceType: CLUSTER,
      resourceName: 'kafka-cluster',
      operation: ALTER,
    });
    assert.equal((await ann.ask(wire.updateFeatures, 1, features)).errorCode, 0);
  });

  test('gives producer ids to users who may write to any topic', async () => {
    await using broker = await start();
    await using admin = await enter(broker, 'admin');
    await using ann = await enter(broker, 'ann');
    const asked = { transactionalId: null, transactionTimeoutMs: 1000 };
    const code = async (): Promise<number> =>
      (await ann.ask(wire.initProducerId, 4, asked)).errorCode;
    assert.equal(await code(), errorCode.CLUSTER_AUTHORIZATION_FAILED);
    await allow(admin, { operation: WRITE, resourcePatternType: PREFIXED, resourceName: 'or' });
    assert.equal(await code(), 0);
    await allow(admin, { operation: ALL, resourceName: '*', permissionType: DENY });
    assert.equal(await code(), errorCode.CLUSTER_AUTHORIZATION_FAILED);
    await allow(admin, {
      resourceType: CLUSTER,
      resourceName: 'kafka-cluster',
      operation: IDEMPOTENT_WRITE,
    });
    assert.equal(await code(), 0);
    const transactional = { ...asked, transactionalId: 'tx' };
    const refused = await ann.ask(wire.initProducerId, 4, transactional);
    assert.equal(refused.errorCode, errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  });

  test('shows and deletes ACLs only for authorized users', async () => {
    await using broker = await start();
    await using admin = await enter(broker, 'admin');
    await using ann = await enter(broker, 'ann');
    const all = {
      resourceTypeFilter: 1,
      resourceNameFilter: null,
      patternTypeFilter: 1,
      principalFilter: null,
      hostFilter: null,
      operation: 1,
      permissionType: 1,
    };
    const clusterCode = errorCode.CLUSTER_AUTHORIZATION_FAILED;
    assert.equal((await ann.ask(acls.list, 3, all)).errorCode, clusterCode);
    const made = await ann.ask(acls.create, 3, { creations: [rule] });
    assert.equal(made.results[0]?.errorCode, clusterCode);
    await allow(admin, {}, { operation: WRITE }, { resourceName: 'b' });
    const { resources } = await admin.ask(acls.list, 3, all);
    assert.deepEqual(
      resources.map(({ resourceName, acls: entries }) => [resourceName, entries.length]),
      [
        ['orders', 2],
        ['b', 1],
      ],
    );
    const removed = await admin.ask(acls.remove, 3, {
      filters: [{ ...all, resourceNameFilter: 'orders' }],
    });
    assert.equal(removed.filterResults[0]?.matchingAcls.length, 2);
    assert.equal((await admin.ask(acls.list, 3, all)).resources.length, 1);
    const { topics } = await ann.ask(wire.listOffsets, 7, {
      replicaId: -1,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
    });
    assert.equal(topics[0]?.partitions[0]?.errorCode, topicCode);
  });

  test('can allow everything without an ACL', async () => {
    await using broker = await start({ 'allow.everyone.if.no.acl.found': 'true' });
    await using admin = await enter(broker, 'admin');
    await using ann = await enter(broker, 'ann');
    assert.deepEqual(await makeTopics(ann, 'orders', 'open'), [0, 0]);
    await allow(admin, { principal: 'User:bob' });
    assert.deepEqual(await produceTo(ann, 'orders', 'open'), { orders: topicCode, open: 0 });
  });

  test('must be configured; otherwise ACL requests are refused', async () => {
    await using broker = await start({ 'authorizer.class.name': '' });
    await using ann = await enter(broker, 'ann');
    assert.deepEqual(await makeTopics(ann, 'orders'), [0]);
    const { results } = await ann.ask(acls.create, 3, { creations: [rule] });
    assert.equal(results[0]?.errorCode, errorCode.SECURITY_DISABLED);
  });

  test('does not start with an invalid super user', async () => {
    await assert.rejects(start({ 'super.users': 'admin' }), /principalType:principalName/);
  });
});
