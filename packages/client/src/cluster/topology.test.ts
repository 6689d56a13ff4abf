import assert from 'node:assert/strict';
import test from 'node:test';
import { errorCode } from '@odradek/wire';
import { Topology } from './topology.ts';

const partition = { topic: 't', partition: 0 };

/** Applies an answer, and returns the leader that the client then believes in. */
function tell(topology: Topology, leaderId: number, leaderEpoch: number): number | undefined {
  const partitions = [{ partitionIndex: 0, leaderId, leaderEpoch }];
  const topics = [{ name: 't', topicId: 'id', errorCode: 0, partitions }];
  topology.apply({ brokers: [], topics } as never);
  return topology.topic('t')?.partitions[0]?.leader;
}

for (const error of ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_LEADER_EPOCH'] as const) {
  test(`an older epoch is believed after 30 s of ${error}`, () => {
    const topology = new Topology();
    tell(topology, 2, 4);
    const leaders = [0, 29_999, 30_000].map((nowMs) => {
      topology.noteError(partition, errorCode[error], nowMs);
      return tell(topology, 1, 2);
    });
    assert.deepEqual(leaders, [2, 2, 1]);
  });
}

test('other errors do not make an older epoch credible', () => {
  const topology = new Topology();
  tell(topology, 2, 4);
  for (const nowMs of [0, 60_000])
    topology.noteError(partition, errorCode.NOT_ENOUGH_REPLICAS, nowMs);
  assert.equal(tell(topology, 1, 2), 2);
});

test('refusals before the leader was last confirmed do not count', () => {
  const topology = new Topology();
  tell(topology, 2, 4);
  topology.noteError(partition, errorCode.NOT_LEADER_OR_FOLLOWER, 0);
  tell(topology, 2, 4);
  topology.noteError(partition, errorCode.NOT_LEADER_OR_FOLLOWER, 60_000);
  assert.equal(tell(topology, 1, 2), 2);
});

test('a topic is unknown while the broker lists none of its partitions', () => {
  const topology = new Topology();
  const topic = { name: 't', topicId: 'id', errorCode: errorCode.LEADER_NOT_AVAILABLE };
  topology.apply({ brokers: [], topics: [{ ...topic, partitions: [] }] } as never);
  assert.equal(topology.topic('t'), undefined);
  assert.equal(tell(topology, 1, 0), 1);
});
