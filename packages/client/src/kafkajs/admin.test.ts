import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { startBroker } from '@odradek/broker';
import { exampleCertificates } from '@odradek/world/contract';
import {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  type Admin,
  AssignerProtocol,
  ConfigResourceTypes,
  ConfigSource,
  Kafka,
  KafkaJSAggregateError,
  KafkaJSCreateTopicError,
  KafkaJSDeleteGroupsError,
  KafkaJSDeleteTopicRecordsError,
  KafkaJSSASLAuthenticationError,
  logLevel,
  ResourcePatternTypes,
} from './index.ts';

async function withAdmin(
  task: (admin: Admin, kafka: Kafka) => Promise<void>,
  settings: Record<string, string> = {},
): Promise<void> {
  await using broker = await startBroker({ settings });
  const brokers = [broker.bootstrapServers];
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 2 } });
  const admin = kafka.admin();
  await admin.connect();
  await task(admin, kafka);
  await admin.disconnect();
}

async function fill(kafka: Kafka, topic: string, count: number): Promise<void> {
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: count }, (_, at) => ({ value: `${at}`, partition: 0 }));
  await producer.send({
    topic,
    messages: messages.map((each, at) => ({ ...each, timestamp: `${1000 + at}` })),
  });
  await producer.disconnect();
}

suite('KafkaJS’s admin client', () => {
  test('creates topics, and reports which could not be created', () =>
    withAdmin(async (admin) => {
      assert.equal(await admin.createTopics({ topics: [{ topic: 'a', numPartitions: 2 }] }), true);
      assert.equal(await admin.createTopics({ topics: [{ topic: 'a' }] }), false);
      const topics = [{ topic: 'a' }, { topic: 'b', replicationFactor: 9 }];
      await assert.rejects(admin.createTopics({ topics }), (error: unknown) => {
        assert.ok(error instanceof KafkaJSAggregateError);
        const [first, second] = error.errors;
        assert.ok(first instanceof KafkaJSCreateTopicError);
        assert.ok(second instanceof KafkaJSCreateTopicError);
        assert.deepEqual([first.topic, first.type], ['a', 'TOPIC_ALREADY_EXISTS']);
        assert.deepEqual([second.topic, second.type], ['b', 'INVALID_REPLICATION_FACTOR']);
        return true;
      });
      const { topics: described } = await admin.fetchTopicMetadata({ topics: ['a'] });
      assert.deepEqual(
        described[0]?.partitions.map(({ partitionId }) => partitionId),
        [0, 1],
      );
    }));

  test('replaces all configs of a topic, and resets the others', () =>
    withAdmin(async (admin) => {
      const resource = { type: ConfigResourceTypes.TOPIC, name: 't' };
      await admin.createTopics({ topics: [{ topic: 't' }] });
      const set = (name: string, value: string) =>
        admin.alterConfigs({ resources: [{ ...resource, configEntries: [{ name, value }] }] });
      await set('retention.ms', '7200000');
      await set('cleanup.policy', 'compact');
      const configNames = ['retention.ms', 'cleanup.policy'];
      const described = await admin.describeConfigs({ resources: [{ ...resource, configNames }] });
      const entries = described.resources[0]?.configEntries ?? [];
      assert.deepEqual(
        entries
          .map(({ configName, configValue, configSource }) => [
            configName,
            configValue,
            configSource,
          ])
          .sort(),
        [
          ['cleanup.policy', 'compact', ConfigSource.TOPIC_CONFIG],
          ['retention.ms', '604800000', ConfigSource.DEFAULT_CONFIG],
        ],
      );
    }));

  test('changes the level of a logger together with the configs of a broker', () =>
    withAdmin(async (admin) => {
      const changes = [
        { type: ConfigResourceTypes.BROKER_LOGGER, name: 'root', value: 'ERROR' },
        { type: ConfigResourceTypes.BROKER, name: 'max.connections', value: '500' },
      ];
      await admin.alterConfigs({
        resources: changes.map(({ type, ...entry }) => ({
          type,
          name: '1',
          configEntries: [entry],
        })),
      });
      const { resources } = await admin.describeConfigs({
        resources: changes.map(({ type, name }) => ({ type, name: '1', configNames: [name] })),
      });
      assert.deepEqual(
        resources.map(({ configEntries }) => configEntries[0]?.configValue),
        ['ERROR', '500'],
      );
    }));

  test('finds offsets by time, and resets those of groups', () =>
    withAdmin(async (admin, kafka) => {
      await fill(kafka, 't', 5);
      assert.deepEqual(await admin.fetchTopicOffsets('t'), [
        { partition: 0, offset: '5', high: '5', low: '0' },
      ]);
      assert.deepEqual(await admin.fetchTopicOffsetsByTimestamp('t', 1003), [
        { partition: 0, offset: '3' },
      ]);
      assert.deepEqual(await admin.fetchTopicOffsetsByTimestamp('t', 2000), [
        { partition: 0, offset: '5' },
      ]);
      await admin.deleteTopicRecords({ topic: 't', partitions: [{ partition: 0, offset: '2' }] });
      const committed = async () =>
        (await admin.fetchOffsets({ groupId: 'g', topics: ['t'] }))[0]?.partitions[0]?.offset;
      assert.equal(await committed(), '-1');
      await admin.resetOffsets({ groupId: 'g', topic: 't', earliest: true });
      assert.equal(await committed(), '2');
      await admin.resetOffsets({ groupId: 'g', topic: 't', earliest: false });
      assert.equal(await committed(), '5');
      const tooFar = { topic: 't', partitions: [{ partition: 0, offset: '9' }] };
      await assert.rejects(admin.deleteTopicRecords(tooFar), KafkaJSDeleteTopicRecordsError);
    }));

  test('describes groups with the members’ messages, and deletes groups', () =>
    withAdmin(async (admin, kafka) => {
      await fill(kafka, 't', 1);
      const consumer = kafka.consumer({ groupId: 'g' });
      await consumer.connect();
      await consumer.subscribe({ topic: 't' });
      await consumer.run({ eachMessage: async () => undefined });
      const { groups } = await admin.describeGroups(['g', 'nobody']);
      const [member] = groups[0]?.members ?? [];
      assert.deepEqual(
        AssignerProtocol.MemberAssignment.decode(member?.memberAssignment ?? Buffer.alloc(0))
          ?.assignment,
        { t: [0] },
      );
      assert.deepEqual(
        AssignerProtocol.MemberMetadata.decode(member?.memberMetadata ?? Buffer.alloc(0))?.topics,
        ['t'],
      );
      assert.equal(groups[1]?.state, 'Dead');
      await assert.rejects(admin.deleteGroups(['g']), (error: unknown) => {
        assert.ok(error instanceof KafkaJSDeleteGroupsError);
        assert.equal(error.groups[0]?.errorCode, 68);
        return true;
      });
      await consumer.disconnect();
      assert.deepEqual(await admin.deleteGroups(['g']), [{ groupId: 'g', errorCode: 0 }]);
    }));

  test('manages ACLs by number', () =>
    withAdmin(
      async (admin) => {
        const resource = {
          resourceType: AclResourceTypes.TOPIC,
          resourceName: 't',
          resourcePatternType: ResourcePatternTypes.PREFIXED,
        };
        const acl = {
          principal: 'User:ann',
          host: '*',
          operation: AclOperationTypes.DESCRIBE_CONFIGS,
          permissionType: AclPermissionTypes.DENY,
        };
        assert.equal(await admin.createAcls({ acl: [{ ...resource, ...acl }] }), true);
        const filter = {
          resourceType: AclResourceTypes.ANY,
          resourcePatternType: ResourcePatternTypes.ANY,
          operation: AclOperationTypes.ANY,
          permissionType: AclPermissionTypes.ANY,
        };
        const described = await admin.describeAcls(filter);
        assert.deepEqual(described.resources, [{ ...resource, acls: [acl] }]);
        const deleted = await admin.deleteAcls({ filters: [{ ...filter, principal: 'User:ann' }] });
        assert.deepEqual(deleted.filterResponses, [
          { errorCode: 0, matchingAcls: [{ errorCode: 0, ...resource, ...acl }] },
        ]);
        assert.deepEqual((await admin.describeAcls(filter)).resources, []);
      },
      {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
      },
    ));

  test('moves partitions, and lists reassignments', () =>
    withAdmin(async (admin) => {
      await admin.createTopics({ topics: [{ topic: 't' }] });
      const moved = (topic: string, replicas: number[]) =>
        admin.alterPartitionReassignments({
          topics: [{ topic, partitionAssignment: [{ partition: 0, replicas }] }],
        });
      await moved('t', [1]);
      assert.deepEqual(await admin.listPartitionReassignments(), { topics: [] });
      await assert.rejects(moved('t', [7]), (error: unknown) => {
        assert.ok(error instanceof KafkaJSAggregateError);
        const [failure] = error.errors;
        assert.ok(failure instanceof Error);
        assert.deepEqual(
          [Reflect.get(failure, 'topic'), Reflect.get(failure, 'partition')],
          ['t', 0],
        );
        return true;
      });
    }));
});

suite('KafkaJS’s connections', () => {
  const { authority, server } = exampleCertificates;
  const settings = {
    listeners: 'PLAINTEXT://127.0.0.1:0,BOTH://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BOTH:SASL_SSL,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_ann="secret";',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': server.key,
    'ssl.keystore.certificate.chain': server.certificates,
    'connection.failed.authentication.delay.ms': '1',
  };

  test('support TLS options of Node, and passwords', async () => {
    await using broker = await startBroker({ settings });
    const [, secured = ''] = broker.bootstrapServers.split(',');
    const comeIn = async (ssl: object, password: string): Promise<void> => {
      const admin = new Kafka({
        brokers: [secured],
        ssl,
        sasl: { mechanism: 'plain', username: 'ann', password },
        connectionTimeout: 5000,
        retry: { retries: 0 },
        logLevel: logLevel.NOTHING,
      }).admin();
      await admin.connect();
      await admin.disconnect();
    };
    await comeIn({ ca: [Buffer.from(authority)] }, 'secret');
    await comeIn({ rejectUnauthorized: false }, 'secret');
    await assert.rejects(comeIn({}, 'secret'));
    await assert.rejects(comeIn({ ca: authority }, 'wrong'), (error: unknown) => {
      assert.ok(error instanceof KafkaJSSASLAuthenticationError);
      assert.match(error.message, /^SASL PLAIN authentication failed/);
      return true;
    });
  });
});
