/**
 * Advice for those of Kafka's errors that users can do something about. Spec:
 * https://kafka.apache.org/protocol#protocol_error_codes
 */
import type { ErrorName } from '@odradek/wire';

const advices: Partial<Record<ErrorName, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'Check the name, or create the topic first.',
  INVALID_TOPIC_EXCEPTION: 'Names have 1 to 249 of the characters a-z A-Z 0-9 . _ - only.',
  TOPIC_ALREADY_EXISTS: 'Choose another name, or use the existing topic.',
  INVALID_PARTITIONS: 'A topic has at least one partition, and never loses one.',
  INVALID_REPLICATION_FACTOR: 'Use at most as many replicas as there are brokers.',
  INVALID_CONFIG: 'Check the name and the value of the setting.',
  MESSAGE_TOO_LARGE: 'Raise max.message.bytes of the topic, or send smaller records.',
  RECORD_LIST_TOO_LARGE: 'Make batches smaller than segment.bytes of the topic.',
  NOT_ENOUGH_REPLICAS: 'Restart brokers that are down, or lower min.insync.replicas of the topic.',
  OFFSET_OUT_OF_RANGE: 'Seek to an offset that exists, or set autoOffsetReset.',
  NON_EMPTY_GROUP: 'Stop all members of the group first.',
  GROUP_ID_NOT_FOUND: 'Check the name of the group.',
  GROUP_SUBSCRIBED_TO_TOPIC: 'Stop the members that read the topic first.',
  UNKNOWN_MEMBER_ID: 'The member did not poll in time, and must join again.',
  REBALANCE_IN_PROGRESS: 'Continue reading: the group is rebalancing.',
  FENCED_INSTANCE_ID: 'Two consumers run with the same groupInstanceId; stop one.',
  INCONSISTENT_GROUP_PROTOCOL: 'Configure an assignor that all members of the group have.',
  TOPIC_AUTHORIZATION_FAILED: 'Ask for access to the topic.',
  GROUP_AUTHORIZATION_FAILED: 'Ask for access to the group.',
  CLUSTER_AUTHORIZATION_FAILED: 'Ask for access to the cluster.',
  UNSUPPORTED_VERSION:
    'This needs a newer broker, or a higher feature level: see kafka-features.sh.',
  UNSUPPORTED_COMPRESSION_TYPE: 'Choose another compression.',
  COORDINATOR_NOT_AVAILABLE: 'Wait: the group coordinator is being started or moved.',
  LEADER_NOT_AVAILABLE: 'Wait for an election. If this lasts, `odradek cluster recover` shows why.',
  CORRUPT_MESSAGE:
    "The data was corrupted in transit or on the broker's disk: see the broker's log.",
  POLICY_VIOLATION: 'A policy of the broker forbids this.',
  THROTTLING_QUOTA_EXCEEDED: 'Slow down: a quota is exceeded.',
};

/** Empty if there is no advice. */
export function adviceFor(error: ErrorName): string {
  return advices[error] ?? '';
}
