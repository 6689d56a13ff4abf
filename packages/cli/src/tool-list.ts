/** Kafka's own tools, with their options and their output. */
import type { Context } from './process/context.ts';

/** By the names of their scripts without `kafka-` and `.sh`. */
type Tool = (args: readonly string[], context: Context) => Promise<number>;

export const tools: Readonly<Record<string, () => Promise<Tool>>> = {
  acls: async () => (await import('./kafka/acls.ts')).acls,
  'broker-api-versions': async () =>
    (await import('./kafka/broker-api-versions.ts')).brokerApiVersions,
  'client-metrics': async () => (await import('./kafka/client-metrics.ts')).clientMetrics,
  cluster: async () => (await import('./kafka/cluster.ts')).cluster,
  configs: async () => (await import('./kafka/configs.ts')).configs,
  'connect-internal-topics': async () =>
    (await import('./kafka/connect-internal-topics.ts')).connectInternalTopics,
  'console-consumer': async () => (await import('./kafka/console-consumer.ts')).consoleConsumer,
  'console-producer': async () => (await import('./kafka/console-producer.ts')).consoleProducer,
  'console-share-consumer': async () =>
    (await import('./kafka/console-share-consumer.ts')).consoleShareConsumer,
  'consumer-groups': async () => (await import('./kafka/consumer-groups.ts')).consumerGroups,
  'consumer-perf-test': async () =>
    (await import('./kafka/consumer-perf-test.ts')).consumerPerfTest,
  'delegation-tokens': async () => (await import('./kafka/delegation-tokens.ts')).delegationTokens,
  'delete-records': async () => (await import('./kafka/delete-records.ts')).deleteRecords,
  'dump-log': async () => (await import('./kafka/dump-log.ts')).dumpLog,
  'e2e-latency': async () => (await import('./kafka/e2e-latency.ts')).e2eLatency,
  features: async () => (await import('./kafka/features.ts')).features,
  'get-offsets': async () => (await import('./kafka/get-offsets.ts')).getOffsets,
  groups: async () => (await import('./kafka/groups.ts')).groups,
  'leader-election': async () => (await import('./kafka/leader-election.ts')).leaderElection,
  'log-dirs': async () => (await import('./kafka/log-dirs.ts')).logDirs,
  'metadata-quorum': async () => (await import('./kafka/metadata-quorum.ts')).metadataQuorum,
  'producer-perf-test': async () =>
    (await import('./kafka/producer-perf-test.ts')).producerPerfTest,
  'reassign-partitions': async () =>
    (await import('./kafka/reassign-partitions.ts')).reassignPartitions,
  'replica-verification': async () =>
    (await import('./kafka/replica-verification.ts')).replicaVerification,
  'share-consumer-perf-test': async () =>
    (await import('./kafka/share-consumer-perf-test.ts')).shareConsumerPerfTest,
  'share-groups': async () => (await import('./kafka/share-groups.ts')).shareGroups,
  storage: async () => (await import('./kafka/storage.ts')).storage,
  'streams-application-reset': async () =>
    (await import('./kafka/streams-application-reset.ts')).streamsApplicationReset,
  'streams-groups': async () => (await import('./kafka/streams-groups.ts')).streamsGroups,
  topics: async () => (await import('./kafka/topics.ts')).topics,
  transactions: async () => (await import('./kafka/transactions.ts')).transactions,
  'verifiable-consumer': async () =>
    (await import('./kafka/verifiable-consumer.ts')).verifiableConsumer,
  'verifiable-producer': async () =>
    (await import('./kafka/verifiable-producer.ts')).verifiableProducer,
  'verifiable-share-consumer': async () =>
    (await import('./kafka/verifiable-share-consumer.ts')).verifiableShareConsumer,
};
