/** Moving partitions and changing voters, asked of a node that is alone. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { ZERO_UUID } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { startBroker } from '../../main.ts';
import { TestClient } from '../../testing/test-client.ts';

async function createOrders(client: TestClient): Promise<void> {
  const topic = {
    name: 'orders',
    numPartitions: 2,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  };
  await client.ask(wire.createTopics, 7, { topics: [topic], timeoutMs: 5000, validateOnly: false });
}

suite('reassignments', () => {
  test('to the same replicas succeed, and to unknown brokers fail', async () => {
    await using broker = await startBroker();
    await using client = await TestClient.connect(broker.bootstrapServers);
    await createOrders(client);
    const partitions = [
      { partitionIndex: 0, replicas: [1] },
      { partitionIndex: 1, replicas: [7] },
      { partitionIndex: 2, replicas: null },
    ];
    const topics = [
      { name: 'orders', partitions },
      { name: 'nowhere', partitions: partitions.slice(0, 1) },
    ];
    const answer = await client.ask(wire.alterPartitionReassignments, 1, { topics });
    assert.deepEqual(
      answer.responses.map(({ name, partitions: answered }) => [
        name,
        answered.map(({ partitionIndex, errorCode: code }) => [partitionIndex, code]),
      ]),
      [
        [
          'orders',
          [
            [0, 0],
            [1, errorCode.INVALID_REPLICA_ASSIGNMENT],
            [2, errorCode.UNKNOWN_TOPIC_OR_PARTITION],
          ],
        ],
        ['nowhere', [[0, errorCode.UNKNOWN_TOPIC_OR_PARTITION]]],
      ],
    );
    assert.deepEqual((await client.ask(wire.listPartitionReassignments, 0, {})).topics, []);
    const named = [{ name: 'orders', partitionIndexes: [0, 1, 2] }];
    assert.deepEqual(
      (await client.ask(wire.listPartitionReassignments, 0, { topics: named })).topics,
      [],
    );
  });
});

suite('voters of a quorum with one node', () => {
  test('cannot be added twice or removed, and others must catch up first', async () => {
    await using broker = await startBroker();
    await using client = await TestClient.connect(broker.bootstrapServers);
    const asked = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    const quorum = await client.ask(wire.describeQuorum, 2, { topics: asked });
    const voter = quorum.topics[0]?.partitions[0]?.currentVoters[0];
    const self = {
      clusterId: null,
      voterId: voter?.replicaId ?? -1,
      voterDirectoryId: voter?.replicaDirectoryId ?? ZERO_UUID,
    };
    const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9093 }];
    const other = { ...self, voterId: 7 };
    const none = { ...self, voterDirectoryId: ZERO_UUID };
    const foreign = { ...self, clusterId: 'another' };
    const add = async (named: typeof self, at = listeners) =>
      (await client.ask(wire.addRaftVoter, 1, { ...named, timeoutMs: 1000, listeners: at }))
        .errorCode;
    assert.equal(await add(self), errorCode.DUPLICATE_VOTER);
    assert.equal(await add(other), errorCode.REQUEST_TIMED_OUT);
    assert.equal(await add(other, []), errorCode.INVALID_REQUEST);
    assert.equal(await add(none), errorCode.INVALID_REQUEST);
    assert.equal(await add(foreign as never), errorCode.INCONSISTENT_CLUSTER_ID);
    const remove = async (named: typeof self) =>
      (await client.ask(wire.removeRaftVoter, 0, named)).errorCode;
    // The last voter is none that could go, as in Kafka.
    assert.equal(await remove(self), errorCode.VOTER_NOT_FOUND);
    assert.equal(await remove(other), errorCode.VOTER_NOT_FOUND);
    assert.equal(await remove(none), errorCode.INVALID_REQUEST);
  });
});

suite('resources with configs', () => {
  test('are listed by type; version 0 only has client metrics', async () => {
    await using broker = await startBroker();
    await using client = await TestClient.connect(broker.bootstrapServers);
    await createOrders(client);
    const all = await client.ask(wire.listConfigResources, 1, { resourceTypes: [] });
    assert.deepEqual(
      all.configResources.map(
        ({ resourceType, resourceName }) => `${resourceType}:${resourceName}`,
      ),
      ['8:1', '4:1', '2:orders'],
    );
    const topics = await client.ask(wire.listConfigResources, 1, { resourceTypes: [2] });
    assert.deepEqual(topics.configResources, [{ resourceType: 2, resourceName: 'orders' }]);
    const unknown = await client.ask(wire.listConfigResources, 1, { resourceTypes: [2, 3] });
    assert.equal(unknown.errorCode, errorCode.UNSUPPORTED_VERSION);
    assert.deepEqual((await client.ask(wire.listConfigResources, 0, {})).configResources, []);
  });
});
