/** What is wrong with a heartbeat in itself: a table of Kafka's refusals. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { checkStreamsHeartbeat } from './check-heartbeat.ts';
import type { StreamsHeartbeat } from './requests.ts';
import { internal, part, simple, topologyOf } from './testing/topologies.ts';

suite('a heartbeat in itself', () => {
  const joining: StreamsHeartbeat = {
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 0,
    endpointInformationEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 1,
    topology: simple,
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: null,
    userEndpoint: null,
    clientTags: null,
    taskOffsets: null,
    taskEndOffsets: null,
    shutdownApplication: false,
    clientId: '',
    clientHost: '',
  };
  const task = [{ subtopologyId: '0', partitions: [0] }];
  const changelog = topologyOf(
    part('0', { stateChangelogTopics: [internal('log', { partitions: 3 })] }),
  );
  const regex = topologyOf(part('0', { sourceTopicRegex: ['.*'] }));
  const later = { topology: null, rebalanceTimeoutMs: -1 } as const;
  const { INVALID_REQUEST, STREAMS_INVALID_TOPOLOGY, STREAMS_INVALID_TOPOLOGY_EPOCH } = errorCode;

  const faults: readonly [Partial<StreamsHeartbeat>, number, RegExp][] = [
    [{ memberId: ' ' }, INVALID_REQUEST, /^MemberId can't be empty/],
    [{ groupId: '' }, INVALID_REQUEST, /^GroupId can't be empty/],
    [{ rackId: '' }, INVALID_REQUEST, /^RackId can't be empty/],
    [{ instanceId: '' }, INVALID_REQUEST, /^InstanceId can't be empty/],
    [{ rebalanceTimeoutMs: -1 }, INVALID_REQUEST, /^RebalanceTimeoutMs must be provided/],
    [{ activeTasks: task }, INVALID_REQUEST, /^ActiveTasks must be empty/],
    [{ activeTasks: null }, INVALID_REQUEST, /^ActiveTasks must be empty/],
    [{ standbyTasks: task }, INVALID_REQUEST, /^StandbyTasks must be empty/],
    [{ warmupTasks: null }, INVALID_REQUEST, /^WarmupTasks must be empty/],
    [{ warmupTasks: task }, INVALID_REQUEST, /^WarmupTasks must be empty/],
    [{ topology: null }, INVALID_REQUEST, /^Topology must be non-null/],
    [{ topology: regex }, INVALID_REQUEST, /^Regular expressions for source topics/],
    [{ topology: changelog }, STREAMS_INVALID_TOPOLOGY, /^Changelog topic log must have/],
    [{ topology: { ...simple, epoch: -1 } }, STREAMS_INVALID_TOPOLOGY_EPOCH, /non-negative/],
    [{ memberEpoch: 5 }, INVALID_REQUEST, /^Topology can only be provided/],
    [{ ...later, memberEpoch: 5, activeTasks: null }, INVALID_REQUEST, /all must be non-null/],
    [{ ...later, memberEpoch: -2 }, INVALID_REQUEST, /^InstanceId can't be null/],
    [{ ...later, memberEpoch: -3 }, INVALID_REQUEST, /^MemberEpoch is -3/],
  ];
  for (const [said, code, message] of faults) {
    test(`${JSON.stringify(said).slice(0, 60)} is refused`, () => {
      const refused = checkStreamsHeartbeat({ ...joining, ...said });
      assert.equal(refused?.errorCode, code);
      assert.match(refused?.errorMessage ?? '', message);
    });
  }

  test('one that comes in, goes on or leaves in order is not', () => {
    for (const said of [{}, { ...later, memberEpoch: 5 }, { ...later, memberEpoch: -1 }]) {
      assert.equal(checkStreamsHeartbeat({ ...joining, ...said }), undefined);
    }
  });
});
