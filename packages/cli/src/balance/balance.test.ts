/** Balances four nodes in this process, one of them empty, and then drains another. */

import assert from 'node:assert/strict';
import test, { after, before, suite } from 'node:test';
import { Client } from '@odradek/client';
import { freePorts } from '@odradek/world/testing/free-ports';
import { startDevelopmentCluster } from '../commands/development-cluster.ts';
import type { StartedNodes } from '../starting/until-stopped.ts';
import { run } from '../testing/stage.ts';

let nodes: StartedNodes;
let client: Client;

before(async () => {
  nodes = await startedSomewhere();
  client = new Client({ bootstrapServers: nodes.bootstrapServers, logLevel: 'error' });
  const assignments = Array.from({ length: 12 }, (_, index) =>
    [0, 1, 2].map((place) => ((index + place) % 3) + 1),
  );
  await client.admin().createTopics([{ name: 'orders', assignments }]);
});
after(async () => {
  await client.close();
  await nodes.stop();
});

async function startedSomewhere(): Promise<StartedNodes> {
  const [port = 0] = await freePorts(1);
  const options = { nodeCount: 4, port, controllerPort: port + 1, dataDirectory: '/data' };
  const report = { level: 'error', format: 'text' } as const;
  return startDevelopmentCluster(options, new Map(), { inMemory: true, report });
}

async function out(line: string): Promise<string> {
  const result = await run(`${line} --bootstrap-server ${nodes.bootstrapServers}`);
  assert.equal(result.status, 0, result.error);
  return result.out;
}

async function held(): Promise<number[]> {
  const [orders] = await client.admin().describeTopics(['orders']);
  const { partitions = [] } = orders ?? {};
  for (const { replicas, leader, inSyncReplicas } of partitions) {
    assert.equal(leader, replicas[0]);
    assert.deepEqual(inSyncReplicas.toSorted(), replicas.toSorted());
  }
  return [1, 2, 3, 4].map(
    (id) => partitions.filter(({ replicas }) => replicas.includes(id)).length,
  );
}

/** All throttle configs that are set. */
async function throttles(): Promise<string[]> {
  const resources = [1, 2, 3, 4].map((id) => ({ type: 'broker' as const, name: String(id) }));
  const topic = { type: 'topic' as const, name: 'orders' };
  const described = await client.admin().describeConfigs([...resources, topic]);
  return described.flatMap(({ entries }) =>
    entries
      .filter(({ name, value }) => name.includes('throttled') && value !== '' && value !== null)
      .map(({ name }) => name),
  );
}

suite('cluster balance', () => {
  test('explains its plan, prints it as JSON, and executes it', async () => {
    const explained = await out('cluster balance --explain');
    assert.match(explained, /^ +4 .* open +0 +0 +0 bytes +\d+ GiB$/m);
    assert.match(
      explained,
      /broker 1 holds 12 replicas, broker 4 holds 0 replicas; even would be 9/,
    );
    const { version, partitions } = JSON.parse(await out('cluster balance --dry-run')) as {
      version: number;
      partitions: { topic: string; replicas: number[] }[];
    };
    assert.equal(version, 1);
    assert.equal(partitions.length, 9);
    assert.ok(
      partitions.every(({ topic, replicas }) => topic === 'orders' && replicas.includes(4)),
    );
    assert.deepEqual(await held(), [12, 12, 12, 0], 'nothing was moved so far');
    await out('cluster balance --execute --throttle 10000000');
    assert.deepEqual(await held(), [9, 9, 9, 9]);
    assert.deepEqual(await throttles(), []);
    assert.match(await out('cluster balance'), /The cluster is balanced/);
  });

  test('leaves a drained broker empty until --undo', async () => {
    assert.match(await out('cluster drain --broker 2 --dry-run'), /broker 2 shall hold nothing/);
    assert.match(await out('cluster drain --broker 2'), /broker 2 is empty/);
    assert.deepEqual(await held(), [12, 0, 12, 12]);
    assert.match(await out('cluster balance'), /The cluster is balanced/);
    await out('cluster drain --broker 2 --undo');
    assert.match(await out('cluster balance'), /broker 2 holds 0 replicas/);
  });

  test('drains several brokers without moving replicas from one to the other', async () => {
    const assignments = [[2], [4], [2], [4]];
    await client.admin().createTopics([{ name: 'single', assignments }]);
    const planned = await out('cluster drain --broker 2,4 --dry-run');
    const targets = [...planned.matchAll(/^single-\d +[24] +(\d) /gm)].map(([, id]) => id);
    assert.equal(targets.length, 4);
    assert.ok(targets.every((id) => id === '1' || id === '3'));
    await client.admin().deleteTopics(['single']);
  });

  test('rejects invalid options', async () => {
    assert.equal((await run('cluster balance --explain --execute')).status, 2);
    assert.equal((await run('cluster balance --throttle fast')).status, 2);
    assert.equal((await run('cluster drain')).status, 2);
    const unknown = await run(
      `cluster drain --broker 99 --bootstrap-server ${nodes.bootstrapServers}`,
    );
    assert.equal(unknown.status, 1);
    assert.match(unknown.error, /broker 99/);
  });
});
