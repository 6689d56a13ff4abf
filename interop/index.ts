/** The exports for other packages of the workspace: brokers as processes, and other tools. */

export { eventually } from '@odradek/world/testing';
export { captureOf, jdbcOf } from './connect/connect-databases/examples.ts';
export { type SqlServer, startSqlServer } from './connect/connect-databases/sql-servers.ts';
export { type DatabaseWorker, startDatabaseWorker } from './connect/connect-databases/workers.ts';
export { startMirrorMaker } from './connect/mirror/mirror-maker.ts';
export {
  type ClusterOptions,
  formatCluster,
  NodeCluster,
  type Placed,
  startCluster,
} from './harness/brokers/cluster.ts';
export { ConnectWorker } from './harness/brokers/connect-worker.ts';
export {
  BrokerNode,
  type NodeKind,
  type NodeOptions,
  scripts,
  startNode,
} from './harness/brokers/nodes.ts';
export {
  assertWhole,
  checkRecords,
  type RecordsCheck,
  type SteadyClient,
  type SteadyOptions,
  type SteadyReport,
  type SteadySender,
  startSteady,
  steadyCommand,
} from './harness/brokers/steady.ts';
export { createTopics, type TopicOptions } from './harness/brokers/topics.ts';
export {
  APACHE_VERSION,
  cacheFolder,
  fillOnce,
  temporaryFolder,
} from './harness/programs/cache.ts';
export {
  type CommandOptions,
  type CommandResult,
  killGroup,
  run,
  runOrThrow,
  startInBackground,
} from './harness/programs/command.ts';
export { flinkProgram } from './harness/programs/flink.ts';
export { apacheClassPath } from './harness/programs/java.ts';
export { freePort } from './harness/programs/ports.ts';
export type { Properties } from './harness/programs/properties.ts';
export { NotInstalled } from './harness/programs/servers.ts';
export {
  type Found,
  goProgram,
  java,
  javaClasses,
  prepared,
} from './harness/programs/toolchains.ts';
export { directoryTier, quickTier, startMinio } from './operating/tiered-storage/stores.ts';
