/**
 * The number of partitions and the configuration of internal topics: those of Kafka's coordinators, and
 * that of our audit.
 *
 * Spec: Kafka's offsets.topic.*, transaction.state.log.*, share.coordinator.state.topic.*.
 */

import type { NewTopic } from '@odradek/machines/cluster';
import { AUDIT_TOPIC, REMOTE_METADATA_TOPIC } from '@odradek/machines/cluster';
import type { NodeConfig } from '../config/node-config.ts';

export const OFFSETS_TOPIC = '__consumer_offsets';
export const TRANSACTIONS_TOPIC = '__transaction_state';
export const SHARE_STATE_TOPIC = '__share_group_state';

export type InternalTopicName =
  | typeof OFFSETS_TOPIC
  | typeof TRANSACTIONS_TOPIC
  | typeof SHARE_STATE_TOPIC
  | typeof REMOTE_METADATA_TOPIC
  | typeof AUDIT_TOPIC;

/** A week, and one GiB for each partition, so that the audit does not fill the disk. */
const auditRetention = { ms: 7 * 24 * 60 * 60 * 1000, bytes: 1024 ** 3 } as const;

/** The settings for the number of partitions and the replication factor. */
const settingsOf = {
  [OFFSETS_TOPIC]: ['offsets.topic.num.partitions', 'offsets.topic.replication.factor'],
  [TRANSACTIONS_TOPIC]: [
    'transaction.state.log.num.partitions',
    'transaction.state.log.replication.factor',
  ],
  [SHARE_STATE_TOPIC]: [
    'share.coordinator.state.topic.num.partitions',
    'share.coordinator.state.topic.replication.factor',
  ],
  [REMOTE_METADATA_TOPIC]: [
    'rlmm.config.remote.log.metadata.topic.num.partitions',
    'rlmm.config.remote.log.metadata.topic.replication.factor',
  ],
  [AUDIT_TOPIC]: ['audit.log.topic.num.partitions', 'audit.log.topic.replication.factor'],
} as const;

export function isCoordinatorsTopic(name: string): name is InternalTopicName {
  return Object.hasOwn(settingsOf, name);
}

export function partitionCountOf(config: NodeConfig, name: InternalTopicName): number {
  return config.get(settingsOf[name][0]);
}

/** The topic as it is created when it is first needed. */
export function internalTopicShape(config: NodeConfig, name: InternalTopicName): NewTopic {
  return {
    name,
    numPartitions: partitionCountOf(config, name),
    replicationFactor: config.get(settingsOf[name][1]),
    assignments: [],
    configs: configsOf(config, name).map(([key, value]) => ({ name: key, value: String(value) })),
    // These topics must also exist in a cluster with fewer brokers than the replication factor.
    fewerReplicasAllowed: true,
  };
}

function configsOf(
  config: NodeConfig,
  name: InternalTopicName,
): readonly (readonly [name: string, value: string | number])[] {
  switch (name) {
    case OFFSETS_TOPIC:
      return [
        ['cleanup.policy', 'compact'],
        ['segment.bytes', config.get('offsets.topic.segment.bytes')],
        ['compression.type', 'producer'],
      ];
    case TRANSACTIONS_TOPIC:
      return [
        ['cleanup.policy', 'compact'],
        ['segment.bytes', config.get('transaction.state.log.segment.bytes')],
        ['compression.type', 'uncompressed'],
        ['min.insync.replicas', config.get('transaction.state.log.min.isr')],
        ['unclean.leader.election.enable', 'false'],
      ];
    case SHARE_STATE_TOPIC:
      return [
        ['cleanup.policy', 'delete'],
        ['compression.type', 'producer'],
        ['segment.bytes', config.get('share.coordinator.state.topic.segment.bytes')],
        ['retention.ms', '-1'],
        ['min.insync.replicas', config.get('share.coordinator.state.topic.min.isr')],
      ];
    case REMOTE_METADATA_TOPIC:
      return [
        ['cleanup.policy', 'delete'],
        ['retention.ms', '-1'],
      ];
    case AUDIT_TOPIC:
      return [
        ['cleanup.policy', 'delete'],
        ['compression.type', 'producer'],
        ['retention.ms', auditRetention.ms],
        ['retention.bytes', auditRetention.bytes],
      ];
    default:
      return name satisfies never;
  }
}
