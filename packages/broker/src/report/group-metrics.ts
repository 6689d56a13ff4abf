/**
 * Metrics of the groups that this node coordinates. `lag-metrics.ts` has their lag.
 *
 * Spec: Kafka's `kafka.coordinator.group:type=GroupMetadataManager` and
 * `kafka.server:type=group-coordinator-metrics` (KIP-1301).
 */
import type { ListedGroup } from '@odradek/machines/groups';
import type { GroupCoordinator } from '../coordination/group-coordinator.ts';
import type { MetricFamily, Sample } from '../metrics/registry.ts';

const COORDINATOR_PREFIX = 'kafka_server_group_coordinator_metrics_';

const states: readonly [name: string, state: string][] = [
  ['numgroupspreparingrebalance', 'PreparingRebalance'],
  ['numgroupscompletingrebalance', 'CompletingRebalance'],
  ['numgroupsstable', 'Stable'],
  ['numgroupsdead', 'Dead'],
  ['numgroupsempty', 'Empty'],
];

export function* groupMetrics(groups: GroupCoordinator): Generator<MetricFamily> {
  const prefix = 'kafka_coordinator_group_groupmetadatamanager_';
  const listed = () => {
    const all = groups.list({ states: [], types: [] });
    return typeof all === 'number' ? [] : all;
  };
  yield {
    name: `${prefix}numgroups`,
    type: 'gauge',
    help: 'Groups that this node coordinates.',
    samples: () => [{ value: listed().length }],
  };
  for (const [name, wanted] of states) {
    yield {
      name: `${prefix}${name}`,
      type: 'gauge',
      help: `Groups in the state ${wanted}.`,
      samples: () => [{ value: listed().filter(({ groupState }) => groupState === wanted).length }],
    };
  }
  for (const name of [`${prefix}numoffsets`, `${COORDINATOR_PREFIX}offset_count`]) {
    yield {
      name,
      type: 'gauge',
      help: 'Offsets that groups have committed.',
      samples: () => [{ value: Array.from(groups.committedOffsets()).length }],
    };
  }
  yield* kindMetrics(listed);
  yield {
    name: 'kafka_consumergroup_members',
    type: 'gauge',
    help: 'Members of a group.',
    samples: () =>
      groups.memberCounts().map(([consumergroup, value]) => ({ value, labels: { consumergroup } })),
  };
  yield {
    name: 'odradek_consumergroup_epoch_left_without_commit',
    type: 'gauge',
    help: 'The group epoch if all members have left a group that has never committed an offset, otherwise 0. The value rises while the members keep crashing.',
    samples: () =>
      groups
        .epochsLeftWithoutCommit()
        .map(([consumergroup, value]) => ({ value, labels: { consumergroup } })),
  };
}

/** The states of the groups of each protocol. */
const statesOfKinds: Readonly<Record<string, readonly string[]>> = {
  classic: states.map(([, state]) => state),
  consumer: ['Empty', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
  share: ['Empty', 'Stable', 'Dead'],
  streams: ['Empty', 'NotReady', 'Assigning', 'Reconciling', 'Stable', 'Dead'],
};

function* kindMetrics(listed: () => readonly ListedGroup[]): Generator<MetricFamily> {
  yield {
    name: `${COORDINATOR_PREFIX}group_count`,
    type: 'gauge',
    help: 'Groups of each protocol that this node coordinates.',
    *samples(): Generator<Sample> {
      const groups = listed();
      for (const protocol of Object.keys(statesOfKinds)) {
        const value = groups.filter(({ groupType }) => groupType === protocol).length;
        yield { value, labels: { protocol } };
      }
    },
  };
  for (const [kind, ofKind] of Object.entries(statesOfKinds)) {
    yield {
      name: `${COORDINATOR_PREFIX}${kind}_group_count`,
      type: 'gauge',
      help: `Groups of the ${kind} protocol in each state.`,
      *samples(): Generator<Sample> {
        const groups = listed().filter(({ groupType }) => groupType === kind);
        for (const state of ofKind) {
          const value = groups.filter(({ groupState }) => groupState === state).length;
          yield { value, labels: { state } };
        }
      },
    };
  }
}
