/** All workloads. Each seed runs one of them. */
import { backupRestore } from './backup/backup-restore.ts';
import { compact } from './compact.ts';
import { compactCompared, transactionsTieredCompared } from './compared.ts';
import { connectWorkers } from './connect-workers.ts';
import { consumerGroups, consumerGroupsSynced } from './consumer-groups.ts';
import { groupChurn, groupChurnSynced } from './group-churn.ts';
import { icebergTables } from './iceberg/iceberg-tables.ts';
import { idempotence } from './idempotence.ts';
import { jobs } from './jobs/jobs.ts';
import { clusterLinks } from './links/cluster-links.ts';
import { metadataChanges } from './metadata-changes.ts';
import { lingeringProduce, plainProduce } from './plain-produce.ts';
import { produceConsumeOrder } from './produce-consume-order.ts';
import { schemaRegistries } from './schema-registries.ts';
import { shareQueue, shareQueueSynced } from './share-queue.ts';
import { sitePairs } from './sites/site-pairs.ts';
import { streamsApplication, streamsVersions } from './streams-application.ts';
import { streamsGroups, streamsGroupsSynced } from './streams-groups.ts';
import { topicLives } from './topic-lives.ts';
import { transactions, transactionsSynced, transactionsTiered } from './transactions.ts';
import { sqlViews, sqlViewsSick } from './views/sql-views.ts';
import type { Workload } from './workload.ts';

export const workloads: readonly Workload[] = [
  plainProduce,
  produceConsumeOrder,
  idempotence,
  groupChurn,
  groupChurnSynced,
  consumerGroups,
  consumerGroupsSynced,
  metadataChanges,
  compact,
  shareQueue,
  shareQueueSynced,
  streamsGroups,
  streamsGroupsSynced,
  transactions,
  transactionsSynced,
  topicLives,
  streamsApplication,
];

export const furtherWorkloads: readonly Workload[] = [
  connectWorkers,
  schemaRegistries,
  streamsVersions,
  transactionsTiered,
  backupRestore,
  lingeringProduce,
  clusterLinks,
  sitePairs,
  compactCompared,
  transactionsTieredCompared,
  sqlViews,
  sqlViewsSick,
  icebergTables,
  jobs,
];
