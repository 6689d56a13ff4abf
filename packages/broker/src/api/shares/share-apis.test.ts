/** Share fetches and acknowledgements on a whole broker, as members of a group send them. */

import assert from 'node:assert/strict';
import test, { after, before, suite } from 'node:test';
import * as wire from '@odradek/wire/definitions';
import { errorCode } from '@odradek/wire/errors';
import { BatchBuilder, readRecords } from '@odradek/wire/records';
import { until } from '@odradek/world/testing';
import { type RunningBroker, startBroker } from '../../main.ts';
import { TestClient } from '../../testing/test-client.ts';

const GROUP_RESOURCE = 32;
const [accept, release, reject] = [1, 2, 3];

let broker: RunningBroker;
let client: TestClient;
let names = 0;

/** A member, on a connection of its own. */
class Member implements AsyncDisposable {
  readonly client: TestClient;
  readonly memberId: string;
  readonly groupId: string;
  readonly topicId: string;
  epoch = 0;

  constructor(client: TestClient, memberId: string, groupId: string, topicId: string) {
    this.client = client;
    this.memberId = memberId;
    this.groupId = groupId;
    this.topicId = topicId;
  }

  async fetch(
    acks: readonly { first: number; last: number; types: readonly number[] }[] = [],
    options: { maxWaitMs?: number; maxRecords?: number; epoch?: number; mode?: number } = {},
  ) {
    const isFirst = this.epoch === 0;
    const acknowledgementBatches = acks.map(({ first, last, types }) => ({
      firstOffset: first,
      lastOffset: last,
      acknowledgeTypes: types,
    }));
    const partitions = [{ partitionIndex: 0, acknowledgementBatches }];
    const epoch = options.epoch ?? this.epoch;
    const answer = await this.client.ask(wire.shareFetch, 2, {
      groupId: this.groupId,
      memberId: this.memberId,
      shareSessionEpoch: epoch,
      maxWaitMs: options.maxWaitMs ?? 0,
      minBytes: 1,
      maxRecords: options.maxRecords ?? 500,
      batchSize: 500,
      shareAcquireMode: options.mode ?? 0,
      topics: isFirst || acks.length > 0 ? [{ topicId: this.topicId, partitions }] : [],
    });
    if (answer.errorCode === 0) this.epoch = epoch + 1;
    const partition = answer.responses[0]?.partitions[0];
    return {
      errorCode: answer.errorCode,
      lockMs: answer.acquisitionLockTimeoutMs,
      partition,
      acquired: (partition?.acquiredRecords ?? []).map(
        ({ firstOffset, lastOffset, deliveryCount }) =>
          `${firstOffset}-${lastOffset}×${deliveryCount}`,
      ),
      values: valuesOf(partition?.records ?? null),
    };
  }

  async acknowledge(first: number, last: number, types: readonly number[], epoch = this.epoch) {
    const batch = { firstOffset: first, lastOffset: last, acknowledgeTypes: types };
    const partitions = [{ partitionIndex: 0, acknowledgementBatches: [batch] }];
    const answer = await this.client.ask(wire.shareAcknowledge, 2, {
      groupId: this.groupId,
      memberId: this.memberId,
      shareSessionEpoch: epoch,
      topics: [{ topicId: this.topicId, partitions }],
    });
    if (answer.errorCode === 0) this.epoch = epoch + 1;
    return answer.errorCode || answer.responses[0]?.partitions[0]?.errorCode;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client[Symbol.asyncDispose]();
  }
}

function valuesOf(records: Uint8Array | null): string[] {
  if (records === null) return [];
  return Array.from(readRecords(Buffer.from(records)), ({ value }) => String(value));
}

async function makeTopic(): Promise<{ name: string; topicId: string }> {
  const name = `jobs-${names++}`;
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  const answer = await client.ask(wire.createTopics, 7, { topics: [topic], timeoutMs: 5000 });
  const topicId = answer.topics[0]?.topicId ?? '';
  return { name, topicId };
}

async function send(name: string, values: readonly string[]): Promise<void> {
  const batch = new BatchBuilder();
  for (const value of values) {
    batch.append({ timestamp: 0, key: null, value: Buffer.from(value), headers: [] });
  }
  const partitionData = [{ index: 0, records: Buffer.from(batch.build()) }];
  const topicData = [{ name, partitionData }];
  const answer = await client.ask(wire.produce, 9, { acks: -1, timeoutMs: 1000, topicData });
  assert.equal(answer.responses[0]?.partitionResponses[0]?.errorCode, 0);
}

/** What the coordinator of the group does when a member first subscribes to the topic. */
async function share(groupId: string, topicId: string, startOffset = 0): Promise<void> {
  const coordinatorKeys = [`${groupId}:${topicId}:0`];
  const found = await client.ask(wire.findCoordinator, 6, { keyType: 2, coordinatorKeys });
  assert.equal(found.coordinators[0]?.errorCode, 0);
  const partitions = [{ partition: 0, stateEpoch: 0, startOffset }];
  const answer = await client.ask(wire.initializeShareGroupState, 0, {
    groupId,
    topics: [{ topicId, partitions }],
  });
  assert.equal(answer.results[0]?.partitions[0]?.errorCode, 0);
}

async function member(memberId: string, groupId: string, topicId: string): Promise<Member> {
  const own = await TestClient.connect(broker.bootstrapServers, memberId);
  return new Member(own, memberId, groupId, topicId);
}

async function configure(groupId: string, configs: Readonly<Record<string, string>>) {
  const resource = {
    resourceType: GROUP_RESOURCE,
    resourceName: groupId,
    configs: Object.entries(configs).map(([name, value]) => ({ name, value, configOperation: 0 })),
  };
  const answer = await client.ask(wire.incrementalAlterConfigs, 1, { resources: [resource] });
  assert.equal(answer.responses[0]?.errorCode, 0, answer.responses[0]?.errorMessage ?? '');
}

/** A topic with the given values that a group has begun to share. */
async function stage(groupId: string, values: readonly string[]) {
  const { name, topicId } = await makeTopic();
  if (values.length > 0) await send(name, values);
  await share(groupId, topicId);
  return { name, topicId };
}

/** How many records of the topic the group is done with. */
async function summaryOf(groupId: string, topicId: string): Promise<number> {
  const partitions = [{ partition: 0, leaderEpoch: -1 }];
  const topics = [{ topicId, partitions }];
  const summary = await client.ask(wire.readShareGroupStateSummary, 1, { groupId, topics });
  const [partition] = summary.results[0]?.partitions ?? [];
  return (partition?.startOffset ?? 0) + (partition?.deliveryCompleteCount ?? 0);
}

/** The first letters of a dead-letter queue, when they are there. */
async function read(topic: string, count: number): Promise<Record<string, string>[]> {
  const letters: Record<string, string>[] = [];
  await until('the letters are written', async () => {
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }];
    const answer = await client.ask(wire.fetch, 11, {
      maxWaitMs: 20,
      minBytes: 1,
      maxBytes: 1 << 20,
      topics: [{ topic, partitions }],
    });
    const records = answer.responses[0]?.partitions[0]?.records;
    letters.length = 0;
    for (const { value, headers } of readRecords(Buffer.from(records ?? []))) {
      const names = headers.map(({ key, value: text }) => [
        key.replace('__dlq.errors.', ''),
        String(text),
      ]);
      letters.push({ value: String(value), ...Object.fromEntries(names) });
    }
    return letters.length >= count;
  });
  return letters;
}

const logged: string[] = [];

suite('share groups with a complete broker', () => {
  before(async () => {
    broker = await startBroker({
      settings: {
        'share.coordinator.state.topic.num.partitions': '3',
        'group.share.min.record.lock.duration.ms': '1000',
        'errors.deadletterqueue.auto.create.topics.enable': 'true',
        'metrics.http.listener': 'http://127.0.0.1:0',
      },
      report: { level: 'warn', write: (line) => void logged.push(line) },
    });
    client = await TestClient.connect(broker.bootstrapServers);
  });

  after(async () => {
    await client[Symbol.asyncDispose]();
    await broker.stop();
  });

  test('each record goes to one member, and is not delivered again after its acceptance', async () => {
    const { name, topicId } = await stage('g1', ['a', 'b', 'c']);
    await using one = await member('one', 'g1', topicId);
    await using two = await member('two', 'g1', topicId);
    const first = await one.fetch();
    assert.deepEqual(first.acquired, ['0-2×1']);
    assert.deepEqual(first.values, ['a', 'b', 'c']);
    assert.equal(first.lockMs, 30_000);
    assert.deepEqual((await two.fetch()).acquired, []);
    await send(name, ['d']);
    assert.deepEqual((await two.fetch()).acquired, ['3-3×1']);
    const next = await one.fetch([{ first: 0, last: 2, types: [accept, release, accept] }]);
    assert.equal(next.partition?.acknowledgeErrorCode, 0);
    assert.deepEqual(next.acquired, []);
    assert.deepEqual((await one.fetch()).acquired, ['1-1×2']);
    assert.equal(await one.acknowledge(1, 1, [accept]), 0);
    assert.equal(await two.acknowledge(3, 3, [accept]), 0);
    assert.equal(await summaryOf('g1', topicId), 4);
  });

  test('a fetch waits for new or released records', async () => {
    const { name, topicId } = await stage('g2', []);
    await using one = await member('one', 'g2', topicId);
    await using two = await member('two', 'g2', topicId);
    const waiting = one.fetch([], { maxWaitMs: 20_000 });
    await send(name, ['a']);
    assert.deepEqual((await waiting).acquired, ['0-0×1']);
    const other = two.fetch([], { maxWaitMs: 20_000 });
    assert.equal(await one.acknowledge(0, 0, [release]), 0);
    assert.deepEqual((await other).acquired, ['0-0×2']);
  });

  test('a fetch is empty after its timeout', async () => {
    const { topicId } = await stage('g3', []);
    await using one = await member('one', 'g3', topicId);
    const answer = await one.fetch([], { maxWaitMs: 20 });
    assert.equal(answer.errorCode, 0);
    assert.deepEqual(answer.acquired, []);
  });

  test('records are delivered to others after their lock has expired', async () => {
    await configure('g4', { 'share.record.lock.duration.ms': '1000' });
    const { topicId } = await stage('g4', ['a', 'b']);
    await using one = await member('one', 'g4', topicId);
    await using two = await member('two', 'g4', topicId);
    const first = await one.fetch();
    assert.equal(first.lockMs, 1000);
    assert.deepEqual((await two.fetch([], { maxWaitMs: 20_000 })).acquired, ['0-1×2']);
    assert.equal(await one.acknowledge(0, 1, [accept]), errorCode.INVALID_RECORD_STATE);
    assert.equal(await two.acknowledge(0, 1, [accept]), 0);
  });

  test('records are released when the session or connection is closed', async () => {
    const { topicId } = await stage('g5', ['a']);
    await using one = await member('one', 'g5', topicId);
    const two = await member('two', 'g5', topicId);
    await using three = await member('three', 'g5', topicId);
    assert.deepEqual((await one.fetch()).acquired, ['0-0×1']);
    await two.fetch();
    const waiting = two.fetch([], { maxWaitMs: 20_000 });
    await one.fetch([], { epoch: -1 });
    assert.deepEqual((await waiting).acquired, ['0-0×2']);
    const last = three.fetch([], { maxWaitMs: 20_000 });
    await two[Symbol.asyncDispose]();
    assert.deepEqual((await last).acquired, ['0-0×3']);
    assert.equal(await one.acknowledge(0, 0, [accept], 2), errorCode.SHARE_SESSION_NOT_FOUND);
  });

  test('session epochs must be consecutive', async () => {
    const { topicId } = await stage('g6', ['a']);
    await using one = await member('one', 'g6', topicId);
    assert.equal((await one.fetch([], { epoch: 5 })).errorCode, errorCode.SHARE_SESSION_NOT_FOUND);
    await one.fetch();
    assert.equal(
      (await one.fetch([], { epoch: 7 })).errorCode,
      errorCode.INVALID_SHARE_SESSION_EPOCH,
    );
    assert.equal(await one.acknowledge(0, 0, [accept], 0), errorCode.INVALID_SHARE_SESSION_EPOCH);
    assert.equal(await one.acknowledge(0, 0, [accept]), 0);
  });

  test('invalid acknowledgements are refused', async () => {
    const { topicId } = await stage('g7', ['a', 'b', 'c']);
    await using one = await member('one', 'g7', topicId);
    await one.fetch();
    assert.equal(await one.acknowledge(2, 1, [accept]), errorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge(0, 2, [accept, accept]), errorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge(0, 2, []), errorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge(0, 2, [5]), errorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge(0, 2, [4]), errorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge(0, 9, [accept]), errorCode.INVALID_REQUEST);
    assert.equal(await one.acknowledge(0, 2, [reject]), 0);
  });

  test('with a record limit, members can share a batch', async () => {
    const { topicId } = await stage('g8', ['a', 'b', 'c']);
    await using one = await member('one', 'g8', topicId);
    await using two = await member('two', 'g8', topicId);
    const limit = { maxRecords: 2, mode: 1 };
    assert.deepEqual((await one.fetch([], limit)).acquired, ['0-1×1']);
    assert.deepEqual((await two.fetch([], limit)).acquired, ['2-2×1']);
  });

  test('deleted records are skipped', async () => {
    const { name, topicId } = await stage('g9', ['a', 'b', 'c']);
    await send(name, ['d', 'e']);
    const topics = [{ name, partitions: [{ partitionIndex: 0, offset: 4 }] }];
    await client.ask(wire.deleteRecords, 2, { topics, timeoutMs: 1000 });
    await using one = await member('one', 'g9', topicId);
    assert.deepEqual((await one.fetch()).acquired, ['4-4×1']);
  });

  test('a new group starts where its config says', async () => {
    await configure('g10', { 'share.auto.offset.reset': 'earliest' });
    const { name, topicId } = await makeTopic();
    await send(name, ['a']);
    await share('g10', topicId, -1);
    await share('g11', topicId, -1);
    await using one = await member('one', 'g10', topicId);
    await using two = await member('two', 'g11', topicId);
    assert.deepEqual((await one.fetch()).values, ['a']);
    assert.deepEqual((await two.fetch()).values, []);
    await send(name, ['b']);
    assert.deepEqual((await two.fetch()).values, ['b']);
  });

  test('a leader that has loaded the state fences its predecessor', async () => {
    const { topicId } = await stage('g12', ['a']);
    await using one = await member('one', 'g12', topicId);
    await one.fetch();
    const partitions = [{ partition: 0, leaderEpoch: 7 }];
    const read = { groupId: 'g12', topics: [{ topicId, partitions }] };
    await client.ask(wire.readShareGroupState, 0, read);
    assert.equal(await one.acknowledge(0, 0, [accept]), errorCode.NOT_LEADER_OR_FOLLOWER);
  });

  test('rejected records are written to the dead letter queue, with the reason', async () => {
    await configure('g13', {
      'errors.deadletterqueue.topic.name': 'dlq.jobs',
      'errors.deadletterqueue.copy.record.enable': 'true',
      'share.delivery.count.limit': '2',
    });
    const { name, topicId } = await stage('g13', ['a', 'b', 'c']);
    await using one = await member('one', 'g13', topicId);
    await one.fetch();
    assert.equal(await one.acknowledge(0, 2, [accept, reject, release]), 0);
    assert.deepEqual((await one.fetch()).acquired, ['2-2×2']);
    assert.equal(await one.acknowledge(2, 2, [release]), 0);
    const letters = await read('dlq.jobs', 2);
    assert.deepEqual(letters, [
      {
        value: 'b',
        topic: name,
        partition: '0',
        offset: '1',
        group: 'g13',
        'delivery.count': '1',
        message: 'Offset rejected by client.',
      },
      {
        value: 'c',
        topic: name,
        partition: '0',
        offset: '2',
        group: 'g13',
        'delivery.count': '2',
        message: 'Offset delivery count exceeded the threshold.',
      },
    ]);
    await until('the state is stored', async () => (await summaryOf('g13', topicId)) === 3);
  });

  test('records that are dropped at the delivery limit are logged and counted', async () => {
    await configure('g15', { 'share.delivery.count.limit': '2' });
    const { name, topicId } = await stage('g15', ['a', 'b', 'c']);
    await using one = await member('one', 'g15', topicId);
    await one.fetch();
    assert.equal(await one.acknowledge(0, 2, [reject, release, release]), 0);
    assert.deepEqual((await one.fetch()).acquired, ['1-2×2']);
    for (const offset of [1, 2]) {
      assert.equal(await one.acknowledge(offset, offset, [release]), 0);
    }
    const lines = logged.filter((line) => line.includes('g15'));
    assert.equal(lines.length, 1);
    assert.match(lines.join(), new RegExp(`dropped records.*${name}.*partition=0 offsets=1 `));
    const metrics = await (await fetch(broker.metricsUrl ?? '')).text();
    assert.match(metrics, /^odradek_sharegroup_records_dropped_total\{group="g15"\} 2$/m);
  });

  test('a group continues if its dead letter queue is unavailable', async () => {
    await configure('g14', { 'errors.deadletterqueue.topic.name': 'letters' });
    const { topicId } = await stage('g14', ['a']);
    await using one = await member('one', 'g14', topicId);
    await one.fetch();
    assert.equal(await one.acknowledge(0, 0, [reject]), 0);
    await until('the state is stored', async () => (await summaryOf('g14', topicId)) === 1);
  });
});
