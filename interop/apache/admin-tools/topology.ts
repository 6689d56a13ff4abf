/**
 * Describes a streams group with `kafka-streams-groups.sh`, ours and Apache Kafka's, at the same
 * node. Apache Kafka stores the nodes of the topology in its plugin for tests; our broker has none.
 */
import assert from 'node:assert/strict';
import { type BrokerConnection, openConnection } from '@odradek/client/connection';
import * as wire from '@odradek/wire/definitions';
import { nodeWorld } from '@odradek/world/node';
import { eventually } from '@odradek/world/testing';
import { type NodeKind, startNode } from '../../harness/brokers/nodes.ts';
import { createTopics } from '../../harness/brokers/topics.ts';
import type { Score, SuiteOptions } from '../../harness/suite.ts';
import { commands } from '../../harness/tool-command.ts';
import { runTools } from '../../harness/tool-runner.ts';
import { runScripts, withoutErrors } from './our-scripts.ts';

const plugin = {
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
};
const who = { groupId: 'app', memberId: 'member' };
const how = { timeoutMs: 10_000 };

const node = (name: string, nodeType: number, rest: object) => ({
  ...{ name, nodeType, sourceTopics: [], sinkTopic: null, stores: [], successors: [] },
  ...rest,
});
const nodes = [
  node('read', 1, { sourceTopics: ['text', 'more'], successors: ['route', 'count'] }),
  node('count', 2, { stores: ['sums', 'counts'], successors: ['write', 'route'] }),
  node('write', 3, { sinkTopic: 'out' }),
  node('route', 3, {}),
];
const globalStore = {
  source: node('rates', 1, { sourceTopics: ['rates'], successors: ['keep'] }),
  processor: node('keep', 2, { stores: ['rates'] }),
};
const topologyDescription = {
  subtopologies: [{ subtopologyId: '0', nodes }],
  globalStores: [globalStore],
};

export async function checkTopology(score: Score, { target }: SuiteOptions): Promise<void> {
  for (const kind of new Set<NodeKind>(['apache', target])) {
    await score.check(`our script describes a streams group and its topology at ${kind}`, () =>
      compareAt(kind),
    );
  }
}

async function compareAt(kind: NodeKind): Promise<void> {
  await using broker = await startNode({ kind, properties: kind === 'apache' ? plugin : {} });
  await createTopics(broker.bootstrap, ['text']);
  const address = { host: '127.0.0.1', port: broker.port };
  const limits = { clientId: 'app', connectTimeoutMs: 5000, responseBytesMax: 1 << 20 };
  const world = nodeWorld({ report: { level: 'error' } });
  const connection = await openConnection(world, address, limits);
  try {
    await eventually(() => join(connection), { timeoutMs: 60_000 });
    if (kind === 'apache') {
      const body = { ...who, topologyEpoch: 1, topologyDescription };
      const answer = await connection.ask(wire.streamsGroupTopologyDescriptionUpdate, 0, body, how);
      assert.equal(answer.errorCode, 0, answer.errorMessage ?? '');
    }
    // Without members, the group does not change between the two tools.
    assert.equal(await heartbeat(connection, { memberEpoch: -1 }), 0);
  } finally {
    connection.end();
  }
  const views = ['--topology', '--state', '--state --verbose'];
  const lines = views.map((view) => `--describe --group app ${view}`);
  const task = { node: broker, commands: commands('streams-groups', lines) };
  const expected = (await runTools(task)).map(withoutErrors);
  assert.match(expected[0] ?? '', kind === 'apache' ? /<-- count, read/ : /No topology desc/);
  assert.deepEqual(await runScripts(task), expected);
}

async function join(connection: BrokerConnection): Promise<void> {
  // Looking up the coordinator creates it.
  const question = { keyType: 0, coordinatorKeys: [who.groupId] };
  await connection.ask(wire.findCoordinator, 4, question, how);
  const topology = { epoch: 1, subtopologies: [{ subtopologyId: '0', sourceTopics: ['text'] }] };
  const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const joining = { memberEpoch: 0, processId: 'process', topology, ...tasks };
  assert.equal(await heartbeat(connection, joining), 0);
}

/** Returns the error code. */
async function heartbeat(
  connection: BrokerConnection,
  said: { readonly memberEpoch: number },
): Promise<number> {
  const tasks = { activeTasks: null, standbyTasks: null, warmupTasks: null };
  const body = {
    ...who,
    endpointInformationEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    ...tasks,
    ...said,
  };
  return (await connection.ask(wire.streamsGroupHeartbeat, 1, body, how)).errorCode;
}
