/** All suites. */

import { authorization } from './access/authorization/suite.ts';
import { kerberos } from './access/kerberos/suite.ts';
import { managedServices } from './access/managed-services/suite.ts';
import { security } from './access/security/suite.ts';
import { adminTools } from './apache/admin-tools/suite.ts';
import { apacheTests } from './apache/apache-tests/suite.ts';
import { apacheTools } from './apache/apache-tools/suite.ts';
import { clusterTools } from './apache/cluster-tools/suite.ts';
import { deadLetters } from './apache/dead-letters/suite.ts';
import { migrateCheck } from './apache/migrate-check/suite.ts';
import { mixedCluster } from './apache/mixed-cluster/suite.ts';
import { mixedRecovery } from './apache/mixed-recovery/suite.ts';
import { client } from './clients/client/suite.ts';
import { franzGo } from './clients/franz-go/suite.ts';
import { franzGoCluster } from './clients/franz-go-cluster/suite.ts';
import { gateway } from './clients/gateway/suite.ts';
import { kafkajsCompat } from './clients/kafkajs-compat/suite.ts';
import { lines } from './clients/lines/suite.ts';
import { olderKafka } from './clients/older-kafka/suite.ts';
import { schemaClients } from './clients/schema-clients/suite.ts';
import { smoke } from './clients/smoke/suite.ts';
import { sqlClients } from './clients/sql-clients/suite.ts';
import { transactions } from './clients/transactions/suite.ts';
import { connectDatabases } from './connect/connect-databases/suite.ts';
import { connectKills } from './connect/connect-kills/suite.ts';
import { connectMixed } from './connect/connect-mixed/suite.ts';
import { connectPlugins } from './connect/connect-plugins/suite.ts';
import { connectRest } from './connect/connect-rest/suite.ts';
import { connectSecure } from './connect/connect-secure/suite.ts';
import { connectSystems } from './connect/connect-systems/suite.ts';
import { iceberg } from './connect/iceberg/suite.ts';
import { mirror } from './connect/mirror/suite.ts';
import { image } from './distribution/image/suite.ts';
import { kubernetes } from './distribution/kubernetes/suite.ts';
import { packages } from './distribution/packages/suite.ts';
import { site } from './distribution/site/suite.ts';
import { churn } from './faults/churn/suite.ts';
import { clusterTransactions } from './faults/cluster-transactions/suite.ts';
import { crash } from './faults/crash/suite.ts';
import { daily } from './faults/daily/suite.ts';
import { failover } from './faults/failover/suite.ts';
import { largeReads } from './faults/large-reads/suite.ts';
import { operations } from './faults/operations/suite.ts';
import { rollingUpgrade } from './faults/rolling-upgrade/suite.ts';
import { soak } from './faults/soak/suite.ts';
import { compaction } from './formats/compaction/suite.ts';
import { configs } from './formats/configs/suite.ts';
import { dataDirectory } from './formats/data-directory/suite.ts';
import { javaMessages } from './formats/java-messages/suite.ts';
import { logFormat } from './formats/log-format/suite.ts';
import { metadataLog } from './formats/metadata-log/suite.ts';
import type { Suite } from './harness/suite.ts';
import { backup } from './operating/backup/suite.ts';
import { webConsole } from './operating/console/suite.ts';
import { links } from './operating/links/suite.ts';
import { metrics } from './operating/metrics/suite.ts';
import { monitoring } from './operating/monitoring/suite.ts';
import { tieredStorage } from './operating/tiered-storage/suite.ts';
import { flinkCep } from './processing/flink-cep/suite.ts';
import { sqlSources } from './processing/sql-sources/suite.ts';
import { sqlTpch } from './processing/sql-tpch/suite.ts';
import { streams } from './processing/streams/suite.ts';
import { streamsEquivalence } from './processing/streams-equivalence/suite.ts';
import { streamsKills } from './processing/streams-kills/suite.ts';

/** The folders of the suites, with their titles. */
export const subjects: Readonly<Record<string, string>> = {
  clients: 'Clients',
  apache: 'Apache Kafka’s tools, tests and nodes',
  formats: 'Formats and settings',
  faults: 'Faults and long runs',
  access: 'Security',
  operating: 'Operating a cluster',
  processing: 'Streams and SQL',
  connect: 'Connect',
  distribution: 'Packages, images and the site',
};

/** The longest first, because several run in parallel. */
export const suites: readonly Suite[] = [
  connectDatabases,
  packages,
  kubernetes,
  apacheTests,
  image,
  iceberg,
  webConsole,
  security,
  kerberos,
  adminTools,
  mixedCluster,
  streams,
  client,
  mixedRecovery,
  dataDirectory,
  compaction,
  links,
  tieredStorage,
  backup,
  crash,
  operations,
  lines,
  site,
  sqlSources,
  sqlTpch,
  sqlClients,
  schemaClients,
  gateway,
  daily,
  monitoring,
  mirror,
  apacheTools,
  franzGo,
  streamsKills,
  clusterTools,
  connectKills,
  connectMixed,
  connectSecure,
  connectSystems,
  connectRest,
  deadLetters,
  authorization,
  managedServices,
  migrateCheck,
  configs,
  transactions,
  logFormat,
  failover,
  largeReads,
  smoke,
  streamsEquivalence,
  metadataLog,
  clusterTransactions,
  flinkCep,
  metrics,
  javaMessages,
  connectPlugins,
  kafkajsCompat,
  soak,
  churn,
  rollingUpgrade,
  olderKafka,
  franzGoCluster,
];
