/** How many groups there are of each kind, and in which states. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { StreamsHeartbeat } from '@odradek/machines/groups';
import { CoordinatorNode } from '../coordination/testing/coordinator-node.ts';
import type { MetricFamily } from '../metrics/registry.ts';
import { groupMetrics } from './group-metrics.ts';

const joining: StreamsHeartbeat = {
  groupId: 'application',
  memberId: 'm',
  memberEpoch: 0,
  endpointInformationEpoch: 0,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: 1_000,
  topology: {
    epoch: 0,
    subtopologies: [
      {
        subtopologyId: '0',
        sourceTopics: ['nowhere'],
        sourceTopicRegex: [],
        stateChangelogTopics: [],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      },
    ],
  },
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  processId: 'p',
  userEndpoint: null,
  clientTags: null,
  taskOffsets: null,
  taskEndOffsets: null,
  shutdownApplication: false,
  clientId: '',
  clientHost: '',
};

test('groups are counted by their protocol and state', async () => {
  const node = new CoordinatorNode();
  await node.groups.find('application');
  node.groups.streams.heartbeat(joining, () => undefined);
  node.clock.endTurn();
  const families = new Map(
    Array.from(groupMetrics(node.groups), (family) => [family.name, family]),
  );
  assert.deepEqual(shown(families, 'group_count'), {
    classic: 0,
    consumer: 0,
    share: 0,
    streams: 1,
  });
  assert.deepEqual(shown(families, 'streams_group_count'), {
    Empty: 0,
    NotReady: 1,
    Assigning: 0,
    Reconciling: 0,
    Stable: 0,
    Dead: 0,
  });
  assert.deepEqual(shown(families, 'share_group_count'), { Empty: 0, Stable: 0, Dead: 0 });
});

function shown(families: ReadonlyMap<string, MetricFamily>, name: string): Record<string, number> {
  const family = families.get(`kafka_server_group_coordinator_metrics_${name}`);
  const counts: Record<string, number> = {};
  for (const { value, labels = {} } of family?.samples() ?? []) {
    counts[String(labels['protocol'] ?? labels['state'])] = value;
  }
  return counts;
}
