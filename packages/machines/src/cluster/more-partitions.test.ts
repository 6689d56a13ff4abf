/** More partitions for topics that exist. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { ExampleCluster, exampleRules } from './testing/example-cluster.ts';

suite('createPartitions', () => {
  function more(
    cluster: ExampleCluster,
    count: number,
    assignments: { brokerIds: number[] }[] | null = null,
    name = 'foo',
  ) {
    const topics = [{ name, count, assignments }];
    return cluster.run({ type: 'createPartitions', topics, validateOnly: false }).topics[0];
  }

  test('adds partitions behind those that are there', () => {
    const cluster = new ExampleCluster().activate().withBrokers(2);
    cluster.createTopic('foo', 2, 2);
    assert.equal(more(cluster, 5)?.errorCode, errorCode.NONE);
    const partitions = cluster.state.topics.get('foo')?.partitions ?? [];
    assert.equal(partitions.length, 5);
    for (const partition of partitions) {
      assert.deepEqual(partition.replicas.toSorted(), [1, 2]);
    }
  });

  test('refuses topics whose keys would be looked for in other partitions', () => {
    const cluster = new ExampleCluster().activate().withBrokers(2);
    for (const name of ['__consumer_offsets', '__transaction_state', '_schemas']) {
      cluster.createTopic(name, 1, 2);
      assert.equal(more(cluster, 5, null, name)?.errorCode, errorCode.INVALID_PARTITIONS);
      assert.equal(cluster.state.topics.get(name)?.partitions.length, 1);
    }
  });

  const refused: [
    string,
    number,
    { brokerIds: number[] }[] | null,
    string,
    number,
    string | null,
  ][] = [
    [
      'the same number',
      2,
      null,
      'foo',
      errorCode.INVALID_PARTITIONS,
      'Topic already has 2 partition(s).',
    ],
    [
      'a smaller number',
      1,
      null,
      'foo',
      errorCode.INVALID_PARTITIONS,
      'The topic foo currently has 2 partition(s); 1 would not be an increase.',
    ],
    ['an unknown topic', 3, null, 'bar', errorCode.UNKNOWN_TOPIC_OR_PARTITION, null],
    [
      'too few assignments',
      4,
      [{ brokerIds: [1] }],
      'foo',
      errorCode.INVALID_REPLICA_ASSIGNMENT,
      'Attempted to add 2 additional partition(s), but only 1 assignment(s) were specified.',
    ],
    [
      'an assignment of another size',
      3,
      [{ brokerIds: [1, 2] }],
      'foo',
      errorCode.INVALID_REPLICA_ASSIGNMENT,
      'The manual partition assignment includes a partition with 2 replica(s), but this is not ' +
        'consistent with previous partitions, which have 1 replica(s).',
    ],
    [
      'more than a batch can hold',
      2_147_483_647,
      null,
      'foo',
      errorCode.POLICY_VIOLATION,
      'Unable to perform excessively large batch operation.',
    ],
  ];
  for (const [what, count, assignments, name, code, message] of refused) {
    test(`refuses ${what}`, () => {
      const cluster = new ExampleCluster(exampleRules()).activate().withBrokers(2);
      cluster.createTopic('foo', 2);
      const answer = more(cluster, count, assignments, name);
      assert.equal(answer?.errorMessage, message);
      assert.equal(answer?.errorCode, code);
      assert.equal(cluster.state.topics.get('foo')?.partitions.length, 2);
    });
  }
});
