import assert from 'node:assert/strict';
import test from 'node:test';
import { Client } from '@odradek/client';
import { eventually } from '@odradek/world/testing';
import { runCommand } from '../run-command.ts';
import { captured } from '../testing/stage.ts';
import { ThreeNodes } from '../testing/three-nodes.ts';

test('a move says which stopped broker it waits for, and ends when that runs', async () => {
  await using nodes = await ThreeNodes.start();
  await using client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  await client.admin().createTopics([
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

test('unregistering warns if the broker still runs', async () => {
  await using nodes = await ThreeNodes.start();
  const { status, error } = await nodes.run('kafka cluster unregister --id 3');
  assert.equal(status, 0);
  assert.match(error, /Broker 3 was still listed as running/);
});
