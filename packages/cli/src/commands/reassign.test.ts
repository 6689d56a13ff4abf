import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { type Admin, Client } from '@odradek/client';
import { untilMetadataIsCurrent } from '@odradek/operations/moves';
import { nodeWorld } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { runCommand } from '../run-command.ts';
import { captured } from '../testing/stage.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';

/** Resolves when all brokers know the topics, since a command may ask any of them. */
async function createTopics(
  client: Client,
  topics: Parameters<Admin['createTopics']>[0],
): Promise<void> {
  const admin = client.admin();
  await admin.createTopics(topics);
  await untilMetadataIsCurrent({ admin, world: nodeWorld(), signal: new AbortController().signal });
}

test('a move says which stopped broker it waits for, and ends when that runs', async () => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  await createTopics(client, [
    { name: 'from', assignments: [[3]] },
    { name: 'to', assignments: [[1]] },
  ]);
  await nodes.stopNode(3);
  const moves = [
    { line: 'from --replicas 1', reason: /^waiting: from-0 has no leader to copy from/m },
    { line: 'to --replicas 3', reason: /^waiting: to-0 moves to broker 3, which is not running/m },
  ].map(({ line, reason }) => {
    const { context, outcome } = captured();
    const words = `reassign ${line} --partition 0 --bootstrap-server ${nodes.bootstrapServers}`;
    return { reason, outcome, status: runCommand(words.split(' '), context) };
  });
  for (const { reason, outcome } of moves)
    await eventually(() => assert.match(outcome(0).error, reason));
  await nodes.startNode(3);
  for (const { outcome, status } of moves) assert.equal(await status, 0, outcome(0).error);
});

test('a move that is cancelled fails, and says so', async () => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  await createTopics(client, [{ name: 't', assignments: [[1]] }]);
  const { context, outcome } = captured();
  await nodes.stopNode(3);
  const words = `reassign t --replicas 1,3 --partition 0 --bootstrap-server ${nodes.bootstrapServers}`;
  const status = runCommand(words.split(' '), context);
  await eventually(() => assert.match(outcome(0).error, /^waiting: t-0 moves to broker 3/m));
  assert.equal((await nodes.run('reassign --cancel')).status, 0);
  assert.equal(await status, 1);
  assert.match(outcome(0).error, /cancelled or replaced meanwhile: t-0 is on 1 instead of 1,3/);
});

test('a move succeeds although the metadata shows its end late', async (t) => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  const admin = client.admin();
  await createTopics(client, [{ name: 't', assignments: [[1]] }]);
  const { context, outcome } = captured();
  await nodes.stopNode(3);
  const words = `reassign t --replicas 3 --partition 0 --bootstrap-server ${nodes.bootstrapServers}`;
  const status = runCommand(words.split(' '), context);
  await eventually(() => assert.match(outcome(0).error, /^waiting: t-0 moves to broker 3/m));
  const moving = await admin.describeTopics(['t']);
  const prototype = Object.getPrototypeOf(admin) as Admin;
  const list = admin.listReassignments.bind(admin);
  const listing = t.mock.method(prototype, 'listReassignments', async () => {
    const all = await list();
    if (all.length > 0) return all;
    listing.mock.restore();
    t.mock.method(prototype, 'describeTopics', async () => moving, { times: 3 });
    return all;
  });
  await nodes.startNode(3);
  assert.equal(await status, 0, outcome(0).error);
});

test('a move names the earlier throttles that hold instead of its own', async () => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  const configs = { 'leader.replication.throttled.replicas': '*' };
  await createTopics(client, [{ name: 't', assignments: [[1]], configs }]);
  const line = 'reassign t --replicas 2 --partition 0 --throttle 1000000';
  const { status, error } = await nodes.run(line);
  assert.equal(status, 0, error);
  assert.match(error, /does not replace the throttles that are set on topic t\./);
});

test('a throttled move away from a stopped broker ends, and leaves no throttle', async () => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  await createTopics(client, [{ name: 't', assignments: [[1, 3]] }]);
  await nodes.stopNode(3);
  await eventually(async () => assert.match((await nodes.run('cluster status')).out, /2 of 3/));
  const line = 'reassign t --replicas 1,2 --partition 0 --throttle 1000000';
  const { status, error } = await nodes.run(line);
  assert.deepEqual([status, /warning/.test(error)], [0, false], error);
  await eventually(async () => {
    const [described] = await client.admin().describeConfigs([{ type: 'broker', name: '1' }]);
    assert.ok(described?.entries.every(({ source }) => source !== 'DYNAMIC_BROKER_CONFIG'));
  });
});

test('a move says that it waits for the repair of its leader', async () => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  await createTopics(client, [{ name: 't', assignments: [[3]] }]);
  await using producer = client.producer();
  for (const value of ['first', 'second', 'third']) await producer.send({ topic: 't', value });
  await nodes.stopNode(3);
  const file = `${nodes.directoryOf(3)}/t-0/00000000000000000000.log`;
  writeFileSync(file, readFileSync(file, 'latin1').replace('second', 'Second'), 'latin1');
  await nodes.startNode(3);
  const { context, outcome } = captured();
  const words = `reassign t --replicas 1 --partition 0 --bootstrap-server ${nodes.bootstrapServers}`;
  const status = runCommand(words.split(' '), context);
  await eventually(() => assert.match(outcome(0).error, /^waiting: t-0 is damaged on its leader/m));
  await nodes.run('reassign --cancel');
  assert.equal(await status, 1);
});

test('unregistering warns if the broker still runs', async () => {
  await using nodes = await ThreeNodes.start();
  assert.match((await nodes.run('cluster unregister 3')).error, /broker 3 is running/);
  await nodes.run('topics create kept --replication-factor 3');
  await eventually(async () =>
    assert.match((await nodes.run('cluster unregister 3')).error, /has replicas of kept/),
  );
  const { status, error } = await nodes.run('kafka cluster unregister --id 3');
  assert.equal(status, 0);
  assert.match(error, /Broker 3 was still listed as running/);
});
