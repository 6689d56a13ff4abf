import assert from 'node:assert/strict';
import test, { suite } from 'node:test';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder } from '@odradek/wire/records';
import { Later } from '../../hosting/later.ts';
import { AppendLinger } from '../../net/append-linger.ts';
import { FetchSessions, NO_TOPIC_ID } from '../../replicas/fetch-sessions.ts';
import { TopicTrafficTable } from '../../replicas/topic-traffic.ts';
import { fetch } from './fetch.ts';
import { produce } from './produce.ts';

/** A node that holds nothing of `orders`, which node 2 leads in its fifth term. */
function setUp() {
  const partition = { leader: 2, leaderEpoch: 5, replicas: [2], isr: [2] };
  const topic = { name: 'orders', id: 'anId', partitions: [partition] };
  const endPoints = [{ name: 'PLAINTEXT', host: 'two', port: 9092, securityProtocol: 0 }];
  const state = {
    topics: new Map([['orders', topic]]),
    topicsById: new Map([['anId', topic]]),
    brokers: new Map([[2, { id: 2, endPoints, rack: 'r', fenced: false }]]),
  };
  const replicas = {
    lostLeaders: { isEmpty: true },
    refusedBatches: { add: () => undefined },
    refusedWrites: { note: () => undefined },
    turn: { linger: new AppendLinger(() => 0) },
    byName: () => undefined,
    byId: () => undefined,
    traffic: new TopicTrafficTable(),
    fetchSessions: new FetchSessions({} as never, 0, 30_000),
  };
  const broker = {
    health: { standing: 'member' },
    metadata: { state },
    replicas,
    world: { clock: { monotonicMs: () => 0 } },
    quotas: { fetchThrottleMs: () => 0, fetchBytesMax: () => 1000 },
    config: { get: () => 1000 },
  };
  const ask = (handler: typeof produce, apiVersion: number, request: object) => {
    const context = {
      apiVersion,
      listenerName: 'PLAINTEXT',
      clientId: 'test',
      connection: {},
      workMs: () => 0,
    };
    const result = handler.handle(request as never, context as never, broker as never);
    let answer: object | undefined;
    if (result instanceof Later) result.whenSettled((settled) => (answer = settled));
    else answer = result as object;
    return answer as {
      responses: { partitionResponses?: object[]; partitions?: object[] }[];
      nodeEndpoints?: object[];
    };
  };
  return { ask };
}

const leader = { leaderId: 2, leaderEpoch: 5 };
const nobody = { leaderId: -1, leaderEpoch: -1 };
const endpoint = { nodeId: 2, host: 'two', port: 9092, rack: 'r' };

suite('a client that asks the wrong node', () => {
  test('to produce is told the right one, if its version can be', () => {
    const { ask } = setUp();
    const batch = new BatchBuilder();
    batch.append({ timestamp: 0, key: null, value: Buffer.from('a'), headers: [] });
    const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
    const topicData = [{ name: 'orders', topicId: NO_TOPIC_ID, partitionData }];
    for (const [version, told, nodes] of [
      [9, nobody, undefined],
      [10, leader, [endpoint]],
    ] as const) {
      const answer = ask(produce, version, { acks: 1, topicData, transactionalId: null });
      const partition = answer.responses[0]?.partitionResponses?.[0] as Record<string, unknown>;
      assert.equal(partition['errorCode'], errorCode.NOT_LEADER_OR_FOLLOWER);
      assert.deepEqual(partition['currentLeader'], told);
      assert.deepEqual(answer.nodeEndpoints, nodes);
    }
  });

  test('to fetch is told the right one, if its version can be', () => {
    const { ask } = setUp();
    const wanted = {
      partition: 0,
      currentLeaderEpoch: -1,
      fetchOffset: 0,
      lastFetchedEpoch: -1,
      logStartOffset: -1,
      partitionMaxBytes: 100,
    };
    const request = {
      replicaId: -1,
      replicaState: { replicaId: -1 },
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 100,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic: '', topicId: 'anId', partitions: [wanted] }],
      forgottenTopicsData: [],
    };
    for (const [version, told, nodes] of [
      [15, nobody, undefined],
      [16, leader, [endpoint]],
    ] as const) {
      const answer = ask(fetch, version, request);
      const partition = answer.responses[0]?.partitions?.[0] as Record<string, unknown>;
      assert.equal(partition['errorCode'], errorCode.NOT_LEADER_OR_FOLLOWER);
      assert.deepEqual(partition['currentLeader'], told);
      assert.deepEqual(answer.nodeEndpoints, nodes);
    }
  });
});
