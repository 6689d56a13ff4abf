/** A command of one of Apache Kafka's tools, and the classes of these tools. */

export interface ToolCommand {
  readonly tool: Tool;
  readonly args: string;
  readonly stdin?: string;
}

export const toolClasses = {
  topics: 'org.apache.kafka.tools.TopicCommand',
  configs: 'org.apache.kafka.tools.ConfigCommand',
  'consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  groups: 'org.apache.kafka.tools.GroupsCommand',
  'get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  features: 'org.apache.kafka.tools.FeatureCommand',
  'metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  transactions: 'org.apache.kafka.tools.TransactionsCommand',
  cluster: 'org.apache.kafka.tools.ClusterTool',
  'leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  acls: 'org.apache.kafka.tools.AclCommand',
  'client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
  'streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  'streams-application-reset': 'org.apache.kafka.tools.StreamsResetter',
  'delegation-tokens': 'org.apache.kafka.tools.DelegationTokenCommand',
  'console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'share-consumer-perf-test': 'org.apache.kafka.tools.ShareConsumerPerformance',
  'verifiable-share-consumer': 'org.apache.kafka.tools.VerifiableShareConsumer',
  'verifiable-consumer': 'org.apache.kafka.tools.VerifiableConsumer',
  'producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'connect-internal-topics': 'org.apache.kafka.tools.ConnectInternalTopics',
} as const;

type Tool = keyof typeof toolClasses;

/** Several commands of one tool. */
export function commands(tool: Tool, lines: readonly string[]): readonly ToolCommand[] {
  return lines.map((args) => ({ tool, args }));
}
