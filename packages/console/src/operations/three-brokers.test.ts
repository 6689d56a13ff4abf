/** What needs several brokers: a lost one, and moves between them. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import test from 'node:test';
import { execute } from '@odradek/monitoring/moves';
import { eventually, until } from '@odradek/world/testing';
import type { Session } from '../sessions/session.ts';
import { threeBrokers } from '../testing/three-brokers.ts';
import { operations } from './operations.ts';

const topic = 'orders';

/** A partition with 1,000 messages on each broker, and groups that have read none. */
async function fill({ admin, client }: Session, groups: readonly string[] = []): Promise<void> {
  await admin.createTopics([{ name: topic, assignments: [[1], [2], [3]] }]);
  await using producer = client.producer();
  const send = (n: number) => producer.send({ topic, partition: n % 3, value: randomBytes(3000) });
  await Promise.all(Array.from({ length: 3000 }, (_, n) => send(n)));
  for (const id of groups)
    await admin.alterGroupOffsets(
      id,
      [0, 1, 2].map((partition) => ({ topic, partition, offset: 0 })),
    );
}

async function replicasOf({ admin }: Session): Promise<string[]> {
  const [described] = await admin.describeTopics([topic]);
  return described!.partitions.map(({ replicas }) => replicas.join());
}

test('a node gets the offsets of the whole cluster, and marks those that are offline', async () => {
  await using cluster = await threeBrokers();
  const groups = ['a', 'b', 'c', 'd', 'e', 'f'];
  await fill(cluster.session, groups);
  const described = await cluster.admin.describeGroups(groups);
  assert.ok(described.some(({ coordinator }) => coordinator.id !== 1));
  const measure = async () => {
    const { ends, committed } = await cluster.nodes[0]!.serviceHost().clusterOffsets();
    return [committed.length, ...ends.filter((each) => each.topic === topic).map(({ end }) => end)];
  };
  assert.deepEqual(await measure(), [18, 1000, 1000, 1000]);
  await cluster.nodes[2]!.stop();
  await eventually(async () => assert.deepEqual(await measure(), [18, 1000, 1000, undefined]));
});

test('totals that leave out an offline partition are marked', async () => {
  await using cluster = await threeBrokers();
  const { session } = cluster;
  await fill(session, ['billing']);
  const lagsOf = async () => {
    session.clearCaches();
    return [
      await operations.group.run({ id: 'billing' }, session),
      (await operations.groups.run({}, session)).rows[0],
      (await operations.consumers.run({ topic }, session)).rows[0],
      (await operations.lag.run({}, session)).worst[0],
      (await operations.flow.run({}, session)).readers[0],
    ].map((each) => `${each?.lag} ${each?.isLagPartial}`);
  };
  assert.deepEqual(await lagsOf(), Array(5).fill('3000 false'));
  await cluster.nodes[2]!.stop();
  await eventually(async () => assert.deepEqual(await lagsOf(), Array(5).fill('2000 true')));
  const brokers = await operations.brokers.run({}, session);
  assert.deepEqual(
    brokers.map(({ state }) => state),
    ['Online', 'Online', 'Fenced'],
  );
  await eventually(async () =>
    assert.equal((await operations.overview.run({}, session)).isSizePartial, true),
  );
  const { status, messageCount, isCountPartial, isSizePartial } = await operations.topic.run(
    { topic },
    session,
  );
  assert.deepEqual(
    [status, messageCount, isCountPartial, isSizePartial],
    ['Offline', 2000, true, true],
  );
});

test('a drain empties a broker, which then takes no replicas until they are allowed', async () => {
  await using cluster = await threeBrokers();
  const { session } = cluster;
  await fill(session);
  await operations.startMoves.run({ goal: { type: 'drain', broker: 3 } }, session);
  await until('the end of the drain', () => !session.mover.isRunning);
  const { state, movedCount, moveCount, notes } = (await operations.moves.run({}, session)).job!;
  assert.deepEqual([state, movedCount, moveCount, notes], ['Done', 1, 1, []]);
  assert.ok(!(await replicasOf(session)).includes('3'));
  const refusalsOf = async (...replicas: number[]) => {
    const goal = { type: 'partition', topic, partition: 0, replicas } as const;
    return (await operations.previewMoves.run({ goal }, session)).refusals.join();
  };
  assert.match(await refusalsOf(3), /Broker 3 is not running, or is drained.*: 1, 2/);
  assert.match(await refusalsOf(2, 2), /only once/);
  assert.match(await refusalsOf(), /name as many brokers/);
  await operations.allowReplicas.run({ broker: 3 }, session);
  assert.equal(await refusalsOf(3), '');
});

test('a drain removes the replicas of internal topics for which no broker is left', async () => {
  await using cluster = await threeBrokers();
  const { session, admin } = cluster;
  await admin.createTopics([{ name: '_schemas', assignments: [[1, 2, 3]] }]);
  await operations.startMoves.run({ goal: { type: 'drain', broker: 3 } }, session);
  await until('the end of the drain', () => !session.mover.isRunning);
  assert.deepEqual([session.mover.progress?.state, session.mover.progress?.notes], ['Done', []]);
  const [described] = await admin.describeTopics(['_schemas']);
  assert.deepEqual(described?.partitions[0]?.replicas, [1, 2]);
});

test('a slow move shows its progress, and a stop undoes it with its throttle', async () => {
  await using cluster = await threeBrokers();
  const { session, admin } = cluster;
  await fill(session);
  const goal = { type: 'partition' as const, topic, partition: 0, replicas: [2] };
  await operations.startMoves.run({ goal, bytesPerSecond: 1000 }, session);
  await eventually(async () => {
    const [row] = (await operations.moves.run({}, session)).rows;
    assert.deepEqual([row?.name, row?.before, row?.after], ['orders-0', [1], [2]]);
    assert.ok(row!.share! < 1);
  });
  await assert.rejects(operations.startMoves.run({ goal }, session), /being moved already/);
  await operations.stopMoves.run({}, session);
  assert.equal(session.mover.progress?.state, 'Stopped');
  await eventually(async () => {
    assert.deepEqual(await replicasOf(session), ['1', '2', '3']);
    const keys = ['leader.replication.throttled.replicas'];
    const [settings] = await admin.describeConfigs([{ type: 'topic', name: topic }], { keys });
    assert.equal(settings?.entries[0]?.value, '');
  });
});

test('a plan does not undo what was changed after it was made', async () => {
  await using cluster = await threeBrokers();
  const { session, admin } = cluster;
  await admin.createTopics([{ name: topic, assignments: [[1, 2]] }]);
  const options = {
    bytesPerSecond: undefined,
    signal: session.signal,
    moved: () => assert.fail('it has moved'),
    waits: assert.fail,
    warn: assert.fail,
  };
  const move = {
    type: 'replica',
    partition: 0,
    before: [1],
    after: [3],
    bytes: 0,
    reason: 'requested',
  } as const;
  await assert.rejects(execute(admin, [{ ...move, topic }], options), /is on 1,2 instead of 1/);
  await assert.rejects(execute(admin, [{ ...move, topic: 'gone' }], options), /gone-0 was deleted/);
  assert.deepEqual(await replicasOf(session), ['1,2']);
});
