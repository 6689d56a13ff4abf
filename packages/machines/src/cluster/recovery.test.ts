import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { LOST_DIRECTORY } from './directory-ids.ts';
import { type LogEnd, type ReplicaStanding, recoveryOf } from './recovery.ts';
import { NO_LEADER, type Partition, RECOVERING } from './state.ts';
import { ExampleCluster, exampleDirectory } from './testing/example-cluster.ts';

/** All three brokers have crashed and are back; broker 3 was the last leader. */
function afterOutage(): { cluster: ExampleCluster; partition: () => Partition } {
  const cluster = new ExampleCluster().activate().withBrokers(3);
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }];
  const topic = { name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  cluster.run({ type: 'createTopics', topics: [topic], validateOnly: false });
  for (const id of [1, 2, 3]) cluster.startBroker(id, 2);
  return { cluster, partition: () => cluster.state.topics.get('t')!.partitions[0]! };
}

function log(id: number, lastEpoch: number, endOffset: number, more?: Partial<LogEnd>): LogEnd {
  const directoryId = exampleDirectory(id);
  return { directoryId, lastEpoch, lastEpochStartOffset: 0, endOffset, highWatermark: 0, ...more };
}

const newDisk = log(9, -1, 0);
const replacedLeader = log(2, 2, 11, { lastEpochStartOffset: 10, highWatermark: 10 });

/** A leader, or the brokers to wait for. */
type Expected = number | number[];

const cases: Record<string, [ReplicaStanding[], durable: Expected, available: Expected]> = {
  'the longest log': [[log(1, 0, 5), log(2, 0, 9), log(3, 0, 7)], 2, 2],
  'a later epoch before a longer log': [[log(1, 0, 9), log(2, 1, 6), log(3, 0, 5)], 2, 2],
  'the preferred of equal logs': [[log(1, 0, 5), log(2, 0, 5), log(3, 0, 5)], 1, 1],
  'a log that retention has emptied': [[log(1, 4, 5), log(2, -1, 90), log(3, 4, 5)], 2, 2],
  'committed records before the later epoch of a replaced leader': [
    [log(1, 1, 11, { highWatermark: 11 }), replacedLeader, log(3, 1, 10)],
    1,
    1,
  ],
  'the longest log of an epoch that another replica knows to be committed': [
    [
      log(1, 2, 76, { lastEpochStartOffset: 32 }),
      log(2, 0, 35, { highWatermark: 35 }),
      log(3, 2, 73, { lastEpochStartOffset: 32, highWatermark: 44 }),
    ],
    1,
    1,
  ],
  'an offline replica': [[log(1, 0, 5), log(2, 0, 9), 'offline'], [3], 2],
  'a report on its way': [[log(1, 0, 5), 'pending', 'offline'], [2, 3], [2]],
  'the last leader on a new disk': [[log(1, 0, 5), log(2, 0, 9), newDisk], [3], 2],
  'all but the last leader on new disks': [[newDisk, newDisk, log(3, -1, 0)], [1, 2], 3],
  'a follower on a new disk': [[newDisk, log(2, 0, 5), log(3, 0, 5)], [1], 2],
  'a follower on a new disk, and a last leader without reports': [
    [newDisk, log(2, 0, 5), 'unknown'],
    [1],
    3,
  ],
  'a former disk': [[log(1, 0, 5), log(2, 0, 5), log(9, 0, 7)], [3], 3],
  'only new disks': [[newDisk, newDisk, newDisk], [1, 2, 3], 1],
  'a last leader that sends no reports': [[log(1, 0, 5), log(2, 0, 9), 'unknown'], 3, 3],
  'a follower that sends no reports': [['unknown', log(2, 0, 9), log(3, 0, 5)], 2, 2],
  'no reports, and a last leader on a new disk': [['unknown', 'unknown', newDisk], [1, 2], 1],
};

describe('the choice of a leader by logs', () => {
  for (const [name, [standings, ...expected]] of Object.entries(cases)) {
    it(name, () => {
      const results = (['durability', 'availability'] as const).map((priority) => {
        const found = recoveryOf(afterOutage().partition(), (id) => standings[id - 1]!, priority);
        return found.type === 'elect' ? found.leader : found.brokers;
      });
      assert.deepEqual(results, expected);
    });
  }
});

describe('a partition whose replicas have all crashed', () => {
  it('is not given to its last leader', () => {
    const { leader, isr, lastKnownElr } = afterOutage().partition();
    assert.deepEqual([leader, isr, lastKnownElr], [NO_LEADER, [], [3]]);
  });

  it('gets the designated leader, in an epoch above those of all logs', () => {
    const { cluster, partition } = afterOutage();
    const elect = (leader: number) => {
      const designated = [{ topic: 't', partition: 0, leader, lastEpoch: 40 }];
      cluster.run({ type: 'electLeaders', election: 'unclean', partitions: null, designated });
    };
    elect(2);
    elect(1);
    const { leader, isr, leaderEpoch, leaderRecoveryState } = partition();
    assert.deepEqual([leader, isr, leaderEpoch, leaderRecoveryState], [2, [2], 42, RECOVERING]);
  });
});

it('the only replica stops leading when it reports its directory as lost', () => {
  const cluster = new ExampleCluster().activate().withBrokers(1);
  const replicas = [
    { topicId: cluster.createTopic('t'), partition: 0, directoryId: LOST_DIRECTORY },
  ];
  const broker = { brokerId: 1, brokerEpoch: cluster.epochOf(1) };
  cluster.run({ type: 'assignReplicasToDirectories', ...broker, replicas });
  assert.equal(cluster.state.topics.get('t')!.partitions[0]!.leader, NO_LEADER);
});
