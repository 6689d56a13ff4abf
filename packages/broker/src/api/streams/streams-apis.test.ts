/** The APIs of streams groups, through their bytes, on logs in memory. */
import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import type { Decoded, Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { deleteGroups } from '../groups/delete-groups.ts';
import { describeGroups } from '../groups/describe-groups.ts';
import { listGroups } from '../groups/list-groups.ts';
import { ApiNode } from '../groups/testing/api-node.ts';
import { streamsGroupDescribe } from './streams-group-describe.ts';
import { streamsGroupHeartbeat } from './streams-group-heartbeat.ts';

type Request = Encodable<typeof wire.streamsGroupHeartbeat.request>;
type Response = Decoded<typeof wire.streamsGroupHeartbeat.response>;

const LINES = 'AAAAAAAAAAAAAAAAAAAABQ';
const LOG = 'AAAAAAAAAAAAAAAAAAAABg';

async function ready(
  settings: Readonly<Record<string, string>> = {},
  features: Readonly<Record<string, number>> = { 'streams.version': 1 },
): Promise<ApiNode> {
  const api = new ApiNode({ 'group.streams.initial.rebalance.delay.ms': '0', ...settings });
  await api.node.groups.find('g');
  for (const [name, level] of Object.entries(features)) api.node.state.features.set(name, level);
  api.node.addTopic('lines', LINES, 2);
  return api;
}

function joining(
  more: Request = {},
  topics: { source?: string; changelog?: string } = {},
): Request {
  const { source = 'lines', changelog = 'log' } = topics;
  return {
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    topology: {
      epoch: 0,
      subtopologies: [
        {
          subtopologyId: '0',
          sourceTopics: [source],
          stateChangelogTopics: [
            { name: changelog, topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] },
          ],
        },
      ],
    },
    processId: 'p',
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    ...more,
  };
}

function ask(api: ApiNode, request: Request): Response {
  return api.answer(streamsGroupHeartbeat, wire.streamsGroupHeartbeat, 0, request);
}

suite('streams group APIs', () => {
  test('a member gets its tasks after they are written', async () => {
    const api = await ready();
    api.node.addTopic('log', LOG, 2);
    const noted = api.ask(streamsGroupHeartbeat, wire.streamsGroupHeartbeat, 0, joining());
    assert.equal(noted.answer, undefined, 'nothing is answered before it is written');
    api.node.clock.endTurn();
    assert.deepEqual(noted.answer, {
      throttleTimeMs: 0,
      errorCode: 0,
      errorMessage: null,
      memberId: 'm',
      memberEpoch: 2,
      heartbeatIntervalMs: 5_000,
      acceptableRecoveryLagLegacy: 0,
      acceptableRecoveryLag: -1,
      topologyDescriptionRequired: false,
      taskOffsetIntervalMs: 60_000,
      status: [],
      activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }],
      standbyTasks: [],
      warmupTasks: [],
      endpointInformationEpoch: 0,
      partitionsByUserEndpoint: null,
    });
  });

  test('missing internal topics are created before tasks are assigned', async () => {
    const api = await ready();
    const { status, activeTasks } = ask(api, joining());
    assert.deepEqual(status, [{ statusCode: 3, statusDetail: 'Internal topics are missing: log' }]);
    assert.deepEqual(activeTasks, []);
    await new Promise(setImmediate);
    assert.equal(api.node.state.topics.get('log')?.partitions.length, 2);
    api.node.clock.pass(1_000);
    const next = ask(api, { groupId: 'g', memberId: 'm', memberEpoch: 2 });
    assert.deepEqual(next.status, []);
    assert.deepEqual(next.activeTasks, [{ subtopologyId: '0', partitions: [0, 1] }]);
  });

  test('invalid topic names are refused', async () => {
    const api = await ready();
    const own = ask(api, joining({}, { source: '__consumer_offsets' }));
    assert.equal(own.errorCode, errorCode.STREAMS_INVALID_TOPOLOGY);
    assert.equal(
      own.errorMessage,
      'Use of Kafka internal topics __consumer_offsets in a Kafka Streams topology is prohibited.',
    );
    const invalid = ask(api, joining({}, { changelog: 'a b' }));
    assert.equal(invalid.errorCode, errorCode.STREAMS_INVALID_TOPOLOGY);
    assert.equal(invalid.errorMessage, 'Topic names a b are not valid topic names.');
    assert.deepEqual(api.node.groups.list({ states: [], types: [] }), []);
  });

  test('the group is loaded after a restart', async () => {
    const api = await ready();
    api.node.addTopic('log', LOG, 2);
    ask(api, joining());
    const node = await api.node.restart();
    const described = node.groups.streams.describe('g');
    assert.equal(described.groupState, 'Stable');
    assert.deepEqual(described.members[0]?.assignment.activeTasks, [
      { subtopologyId: '0', partitions: [0, 1] },
    ]);
  });

  test('is described, listed and deleted like other groups, but is not a classic one', async () => {
    const api = await ready();
    api.node.addTopic('log', LOG, 2);
    ask(api, joining());
    const all = { groupIds: ['g', 'h'], includeAuthorizedOperations: true };
    const { groups } = api.answer(streamsGroupDescribe, wire.streamsGroupDescribe, 0, all);
    assert.deepEqual(
      groups.map(({ errorCode: code, groupState, members }) => [code, groupState, members.length]),
      [
        [0, 'Stable', 1],
        [errorCode.GROUP_ID_NOT_FOUND, '', 0],
      ],
    );
    assert.equal(groups[0]?.members[0]?.clientHost, '/127.0.0.1');
    assert.equal(groups[0]?.topology?.subtopologies?.[0]?.sourceTopics[0], 'lines');
    assert.ok((groups[0]?.authorizedOperations ?? 0) > 0);
    const { groups: listed } = api.answer(listGroups, wire.listGroups, 5, {
      typesFilter: ['streams'],
    });
    assert.deepEqual(listed, [
      { groupId: 'g', protocolType: 'streams', groupState: 'Stable', groupType: 'streams' },
    ]);
    const [old] = api.answer(describeGroups, wire.describeGroups, 6, { groups: ['g'] }).groups;
    assert.equal(old?.errorMessage, 'Group g is not a classic group.');
    const deleted = (): number =>
      api.answer(deleteGroups, wire.deleteGroups, 2, { groupsNames: ['g'] }).results[0]
        ?.errorCode ?? -1;
    assert.equal(deleted(), errorCode.NON_EMPTY_GROUP);
    ask(api, { groupId: 'g', memberId: 'm', memberEpoch: -1 });
    assert.equal(deleted(), errorCode.NONE);
    assert.equal(deleted(), errorCode.GROUP_ID_NOT_FOUND);
  });

  test('group configs are applied immediately', async () => {
    const api = await ready({ 'group.streams.heartbeat.interval.ms': '7000' });
    api.node.addTopic('log', LOG, 2);
    assert.equal(ask(api, joining()).heartbeatIntervalMs, 7_000);
  });

  for (const [name, settings, features] of [
    ['feature', {}, { 'streams.version': 0 }],
    [
      'setting',
      { 'group.coordinator.rebalance.protocols': 'classic,consumer' },
      { 'streams.version': 1 },
    ],
  ] as const) {
    test(`are refused if disabled by a ${name}`, async () => {
      const api = await ready(settings, features);
      const refused = api.ask(
        streamsGroupHeartbeat,
        wire.streamsGroupHeartbeat,
        0,
        joining(),
      ).answer;
      assert.equal(refused?.errorCode, errorCode.UNSUPPORTED_VERSION);
      const { groups } = api.answer(streamsGroupDescribe, wire.streamsGroupDescribe, 0, {
        groupIds: ['g'],
      });
      assert.equal(groups[0]?.errorCode, errorCode.UNSUPPORTED_VERSION);
    });
  }
});
