/** The node: in a process of its own (`startNode`) or inside another one (`startBroker`). */
export {
  type BalanceMove,
  type BalancePlan,
  type BalanceView,
  brokerFigures,
  bytesInWords,
  planBalance,
  planReplicaCounts,
} from '@odradek/machines/balance';
export { metadataVersionOf, placeReplicas } from '@odradek/machines/cluster';
export { parseProperties } from '@odradek/world/text';
export { Broker, type BrokerInsides } from './broker.ts';
export { type ServiceListener, servicePorts } from './config/broker-configs/services.ts';
export { ConfigError } from './config/config-error.ts';
export {
  type DevelopmentClusterOptions,
  developmentClusterSettings,
} from './config/development-cluster.ts';
export { parseServiceAddress } from './config/http-listener.ts';
export { containerSettings, mountedSettingsFile } from './config/images/container.ts';
export type { Surroundings } from './config/images/environment.ts';
export { newClusterOf } from './config/images/new-cluster.ts';
export { variableWarnings } from './config/images/other-variables.ts';
export { settingsForMemory } from './config/memory-limit.ts';
export { PROCESSES_MAX, parseProcessCount } from './config/process-count.ts';
export { type NodeOfHost, NUM_PROCESSES, nodesOfHost } from './config/processes.ts';
export { gatherSettings, type SettingSources } from './config/sources.ts';
export {
  type StandaloneOptions,
  standaloneDefaults,
  standaloneSettings,
  standaloneWith,
} from './config/standalone.ts';
export { topicConfigs } from './config/topic-configs.ts';
export type { SchemaSource } from './contracts/schema-source.ts';
export {
  checkFoundsCluster,
  type RunningBroker,
  type StartBrokerOptions,
  type StartNodeOptions,
  startBroker,
  startNode,
} from './main.ts';
export { readCheckpoint, UnreadableCheckpoint } from './metadata/checkpoint-file.ts';
export { DamagedMetadata } from './metadata/damaged-metadata.ts';
export { NoQuorum } from './metadata/metadata-storage.ts';
export { MetadataConflict } from './metadata/quorum/metadata-conflict.ts';
export { RegistrationRefused } from './metadata/registration.ts';
export type { BrokerOptions } from './node-parts.ts';
export type { ServiceHost } from './service-host.ts';
export type { NewCluster } from './storage/founding.ts';
export { levelsOfRelease } from './storage/initial-features.ts';
export { checkClusterId } from './storage/open-storage.ts';
export { partitionsIn, processFolders } from './storage/process-folders.ts';
export { resetMetadata } from './storage/reset-metadata.ts';
export { StorageError } from './storage/storage-error.ts';
export { runStorageTool, type ToolOutput } from './storage/tool.ts';
