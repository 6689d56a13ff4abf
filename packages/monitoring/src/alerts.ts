/**
 * Prometheus's alert rules. A cluster is a `job`. One cause should raise one alert: replicas that
 * are behind are not reported while a broker is down, nor a group as slow while it is stuck.
 */
import { tableProblemCodes } from '@odradek/operations/iceberg';
import { LINK_LAG_MS_MAX } from '@odradek/operations/links';
import { POINT_AGE_MS_MAX } from '@odradek/operations/sites';
import { VIEW_PREFIX } from '@odradek/operations/topics';
import { DELAYED_SECONDS_MAX, type Problem, REFUSED_BATCHES_MIN, runbooks } from './runbooks.ts';

interface Alert {
  readonly problem: Problem;
  readonly expr: string;
  readonly for: string;
  /** `$name` stands for a label. */
  readonly summary: string;
}

const CONTROLLER = 'kafka_controller_kafkacontroller';
const REPLICAS = 'kafka_server_replicamanager';
const ofActiveController = (name: string): string =>
  `max by (job) (${CONTROLLER}_${name} and on (job, instance) ${CONTROLLER}_activecontrollercount == 1)`;
const diskAlmostFull =
  'odradek_log_directory_usable_bytes / odradek_log_directory_total_bytes < 0.1';
const brokerDown = `${ofActiveController('fencedbrokercount')} > 0`;
const brokerSick = 'max by (job, broker, cause) (odradek_broker_sick) > 0';
const brokerCutOff = 'odradek_broker_sick{cause="no-controller"}';
const noController = `count by (job) (last_over_time(${CONTROLLER}_activecontrollercount[1d])) unless on (job) ${CONTROLLER}_activecontrollercount == 1`;
const offsetChanges = 'ignoring (group) changes(kafka_consumergroup_current_offset[5m])';
const LAG_SECONDS = 'kafka_consumergroup_group_lag_seconds';
/** One offset of lag may be the marker of a transaction, which some clients never commit. */
const standsStill = `max by (job, consumergroup, topic) (${LAG_SECONDS} > 300 and ${offsetChanges} == 0 and ignoring (group) kafka_consumergroup_lag > 1)`;
const restingOffset = `(kafka_consumergroup_current_offset and ${offsetChanges} == 0)`;
const ofPartition = (aggregate: string, offset: string): string =>
  `on (job, topic, partition) group_left () ${aggregate} by (job, topic, partition) (kafka_topic_partition_${offset}_offset)`;
const SHARE_PROGRESS = 'odradek_sharegroup_progress';
const connectorProblems = (severity: string, more = ''): string =>
  `sum by (job, connector, code) (odradek_connect_problems{severity="${severity}"${more}}) > 0`;
/** Tables have alerts of their own for the others. */
const connectorStalls = connectorProblems('stalled', `,code!~"${tableProblemCodes.join('|')}"`);
const TABLE = 'odradek_iceberg_table';
/** Workers may be another job than brokers, so the groups of tables are matched without it. */
const withGroup = (expr: string): string =>
  `label_replace(${expr}, "consumergroup", "connect-$1", "connector", "(.+)")`;
/** A paused task has no gauges, so its tables are known from earlier samples. */
const pausedTables = `last_over_time(${TABLE}_stalled[7d]) and on (job, connector) kafka_connect_worker_connector_paused_task_count > 0`;
const CONNECTORS = 'kafka_connect_worker_connector_count';
const lastTimeOf = (series: string): string =>
  `max by (job) (max_over_time(timestamp(${series})[1d:1m]))`;
const POINT_AGE = 'odradek_site_point_age_seconds';
const LINK_LAG = 'odradek_link_lag_seconds';
/** Views have alerts of their own, which know that one is paused. */
const exceptViews = (expr: string): string =>
  `(${expr}) unless on (job, consumergroup) kafka_consumergroup_members{consumergroup=~"${VIEW_PREFIX}.+"}`;
/** Every SQL service reports all views. */
const viewsThatAre = (states: string): string =>
  `max by (job, view) (odradek_sql_view_state{state=~"${states}"})`;
const viewLag = (aggregate: string, offset = ''): string =>
  `${aggregate} by (job, view) (${aggregate}_over_time(odradek_sql_view_lag[5m]${offset}) + ${aggregate}_over_time(odradek_sql_view_internal_lag[5m]${offset}))`;
const viewLagGrows = `${viewLag('min')} > 1000 and ${viewLag('min')} > ${viewLag('max', ' offset 8m')}`;
const viewStandsStill = `max by (job, view) (label_replace(${standsStill}, "view", "$1", "consumergroup", "${VIEW_PREFIX}(.+)-[0-9a-f]+"))`;
/** Not `increase`, which takes the lower count of a rebuilt view for new records. */
const viewLeavesOut = (what: string): string =>
  `max by (job, view) (odradek_sql_view_${what}_records_total - odradek_sql_view_${what}_records_total offset 15m) > 0`;

const alerts: readonly Alert[] = [
  {
    problem: 'BrokerDown',
    expr: `${brokerDown} unless on (job) ${brokerCutOff}`,
    for: '1m',
    summary: '$value brokers of the cluster $job are down',
  },
  {
    // A healthy broker loses its contact too if there is no controller.
    problem: 'BrokerSick',
    expr: `${brokerSick} unless on (job, broker, cause) (${brokerCutOff} and on (job) (${noController}))`,
    for: '1m',
    summary: 'Broker $broker of the cluster $job is running but unhealthy: $cause',
  },
  {
    // Without a quorum, only this names the nodes.
    problem: 'BrokerUnreachable',
    expr: `up == 0 and on (job, instance) (last_over_time(${CONTROLLER}_activecontrollercount[1d]) or last_over_time(kafka_brokers[1d])) unless on (job) ${brokerDown}`,
    for: '2m',
    summary: 'The node $instance of the cluster $job does not respond',
  },
  {
    problem: 'NoController',
    expr: noController,
    for: '1m',
    summary: 'The cluster $job has no active controller',
  },
  {
    problem: 'VoterAbsent',
    expr: `max by (job) (odradek_quorum_absent_voters) > 0 unless on (job) ${brokerDown}`,
    for: '5m',
    summary: '$value voters of the cluster $job are not taking part in the controller quorum',
  },
  {
    problem: 'PartitionsOffline',
    expr: `${ofActiveController('offlinepartitionscount')} > 0`,
    for: '1m',
    summary: '$value partitions of the cluster $job have no leader',
  },
  {
    problem: 'TooFewReplicasInSync',
    expr: `sum by (job) (${REPLICAS}_underminisrpartitioncount) > 0`,
    for: '1m',
    summary:
      '$value partitions of the cluster $job have too few in-sync replicas and refuse writes',
  },
  {
    problem: 'ReplicasBehind',
    expr: `sum by (job) (${REPLICAS}_underreplicatedpartitions) > 0 unless on (job) (${brokerDown} or ${brokerSick} or kafka_log_logmanager_offlinelogdirectorycount > 0 or ${diskAlmostFull})`,
    for: '10m',
    summary: '$value partitions of the cluster $job have replicas that are out of sync',
  },
  {
    problem: 'InternalTopicBelowFactor',
    expr: `min by (job, topic) (kafka_topic_partition_replicas{topic=~"__consumer_offsets|__transaction_state|_schemas|_sql-catalog|_connect-.+"}) == 1 and on (job) kafka_brokers >= 3`,
    for: '10m',
    summary: 'The internal topic $topic of the cluster $job has only one replica',
  },
  {
    problem: 'UncleanElection',
    expr: 'sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0',
    for: '0m',
    summary: 'The cluster $job may have lost records in an unclean leader election',
  },
  {
    problem: 'CommittedRecordsTruncated',
    // Not an increase: most truncations happen before the first scrape of a process.
    expr: 'odradek_committed_records_truncated_total > 0 and on (job, instance) odradek_log_directory_set_aside_bytes > 0',
    for: '0m',
    summary: 'The node $instance has truncated committed records and set them aside',
  },
  {
    problem: 'DiskAlmostFull',
    expr: diskAlmostFull,
    for: '2m',
    summary: 'The disk of the log directory $directory on $instance is almost full',
  },
  {
    problem: 'DiskFailed',
    expr: 'kafka_log_logmanager_offlinelogdirectorycount > 0',
    for: '0m',
    summary: 'A log directory on $instance has failed',
  },
  {
    problem: 'LogDamaged',
    expr: 'odradek_log_damaged_replicas > 0',
    for: '2m',
    summary: '$value replicas on $instance are damaged',
  },
  {
    problem: 'ReplicasDiffer',
    expr: 'min by (job, topic, partition, broker) (odradek_log_first_differing_offset)',
    for: '0m',
    summary:
      'The replica of partition $partition of $topic on broker $broker differs from other replicas, starting at offset $value',
  },
  {
    problem: 'WritesRefused',
    // Producers retry the second kind, so it counts only if it lasts, and has no alert of its own.
    expr:
      `sum by (job, instance, reason) (odradek_recently_refused_batches >= ${REFUSED_BATCHES_MIN}) or ` +
      '(increase(odradek_refused_batches_total{reason=~"too-few-replicas|storage|timeout"}[2m]) > 0 ' +
      `unless on (job) (${REPLICAS}_underminisrpartitioncount > 0 or kafka_log_logmanager_offlinelogdirectorycount > 0 or ${diskAlmostFull}))`,
    for: '5m',
    summary: 'The broker $instance is refusing records from producers: $reason',
  },
  {
    problem: 'GroupStuck',
    expr: exceptViews(`${standsStill} and on (job, consumergroup) kafka_consumergroup_members > 0`),
    for: '1m',
    summary: 'The consumer group $consumergroup is making no progress in the topic $topic',
  },
  {
    problem: 'GroupKeepsFailing',
    expr: exceptViews(
      'changes((odradek_consumergroup_epoch_left_without_commit > 0)[15m:15s]) >= 2',
    ),
    for: '0m',
    summary:
      'The members of the consumer group $consumergroup keep leaving before they commit any offset',
  },
  {
    problem: 'GroupHasNoOffset',
    expr: `max by (job, consumergroup, topic) (odradek_consumergroup_offsets_without_commit{consumergroup!~"console-consumer-[0-9]+|${VIEW_PREFIX}.+"} > 1)`,
    for: '5m',
    summary:
      'The consumer group $consumergroup has never committed an offset in a partition of the topic $topic',
  },
  {
    // A sink without members has an alert of its own, or was stopped. Members that keep crashing count as none.
    problem: 'GroupAbandoned',
    expr:
      `${standsStill} and on (job, consumergroup) min_over_time(kafka_consumergroup_members{consumergroup!~"connect-.+|${VIEW_PREFIX}.+"}[2m]) == 0 ` +
      'and on (job, topic) changes(kafka_topic_partition_current_offset[60m]) > 0',
    for: '5m',
    summary:
      'The consumer group $consumergroup has unread records in the topic $topic, but has no members or keeps losing them',
  },
  {
    problem: 'GroupMissedRecords',
    // A group that moves may seem to be behind the start, since the two values come from different scrapes.
    expr: exceptViews(
      `max by (job, consumergroup, topic) (${restingOffset} < ${ofPartition('min', 'oldest')})`,
    ),
    for: '5m',
    summary:
      'Records of the topic $topic were deleted before the consumer group $consumergroup had read them',
  },
  {
    problem: 'ConsumerOvertaken',
    expr: 'sum by (job, topic, reader) (odradek_consumer_missed_offsets) > 0',
    for: '0m',
    summary:
      'The $reader has missed $value offsets of the topic $topic, which were deleted before they were read',
  },
  {
    problem: 'ShareGroupStuck',
    expr: `max by (job, group, topic) ((${SHARE_PROGRESS} and changes(${SHARE_PROGRESS}[5m]) == 0) + 1 < on (job, topic, partition) group_left () max by (job, topic, partition) (min_over_time(kafka_topic_partition_current_offset[5m])))`,
    for: '1m',
    summary: 'The share group $group makes no progress in $topic',
  },
  {
    problem: 'GroupAhead',
    // Without a quorum a dead leader is not replaced, and its followers may know an earlier end.
    expr: `max by (job, consumergroup, topic) (${restingOffset} > ${ofPartition('max', 'current')}) unless on (job) (${noController})`,
    for: '2m',
    summary:
      'The committed offset of the consumer group $consumergroup is beyond the end of a partition of the topic $topic',
  },
  {
    problem: 'StreamsNotReady',
    expr: 'sum by (job) (kafka_server_group_coordinator_metrics_streams_group_count{state="NotReady"}) > 0',
    for: '5m',
    summary: '$value Streams applications of the cluster $job are not ready and run no tasks',
  },
  {
    problem: 'ConnectWorkersDown',
    // A worker that shuts down stops its connectors first, so its last samples may be 0.
    expr: `${lastTimeOf(`${CONNECTORS} > 0`)} > ${lastTimeOf(CONNECTORS)} - 180 unless on (job) ${CONNECTORS}`,
    for: '2m',
    summary: 'No Connect worker of the cluster $job responds',
  },
  {
    problem: 'ConnectorFailed',
    // A task that fails again and again runs for a moment in between.
    expr: 'max by (job, connector) (max_over_time(kafka_connect_worker_connector_failed_task_count[2m])) > 0',
    for: '3m',
    summary: 'The connector $connector has failed',
  },
  {
    problem: 'ConnectorLostData',
    expr: connectorProblems('data-lost'),
    for: '1m',
    summary: 'The connector $connector has lost data: $code',
  },
  {
    problem: 'ConnectorDataInDoubt',
    expr: connectorProblems('data-in-doubt'),
    for: '5m',
    summary:
      'The data that the connector $connector has copied may differ from the source data: $code',
  },
  {
    problem: 'ConnectorHasProblems',
    expr: `${connectorStalls} unless on (job) (${noController})`,
    for: '5m',
    summary: 'Some of the work of the connector $connector is stalled: $code',
  },
  {
    problem: 'SlotKeepsLog',
    expr: 'max by (job, connector, slot) (odradek_connect_kept_log_bytes > odradek_connect_kept_log_warning_bytes)',
    for: '5m',
    summary:
      "The replication slot $slot of the connector $connector retains $value bytes of the database's write-ahead log",
  },
  {
    problem: 'TableStalled',
    expr:
      `count by (job, connector, topic, table) ((${TABLE}_stalled > 0 unless on (job, connector) ${connectorStalls}) ` +
      `or (${withGroup(pausedTables)} and on (consumergroup, topic) ${standsStill}))`,
    for: '5m',
    summary: 'The Iceberg table $table is receiving no records from the topic $topic',
  },
  {
    problem: 'TableRetentionNear',
    expr: `max by (job, connector, topic, table) (${TABLE}_retention_near) > 0`,
    for: '1m',
    summary:
      'Retention will soon delete records of the topic $topic that have not been written to the Iceberg table $table',
  },
  {
    problem: 'ViewFailed',
    // A view that fails again and again starts in between.
    expr: 'max by (job, view) (max_over_time(odradek_sql_view_state{state=~"failed|retrying"}[2m]))',
    for: '3m',
    summary: 'The view $view has failed',
  },
  {
    problem: 'ViewStalled',
    expr: `${viewsThatAre('stalled')} unless on (job) (${noController})`,
    for: '5m',
    summary: 'The view $view is stalled',
  },
  {
    problem: 'ViewHasNoWorker',
    expr: viewsThatAre('waiting'),
    for: '5m',
    summary: 'No worker is running the view $view',
  },
  {
    problem: 'ViewsUnknown',
    expr: `((max by (job) (odradek_sql_views_unknown) == 1 unless on (job) odradek_sql_view_state) or max by (job) (${viewsThatAre('unknown')} unless ${viewsThatAre('running|paused')})) unless on (job) (${noController})`,
    for: '5m',
    summary: 'The state of the SQL views of the cluster $job is unknown',
  },
  {
    problem: 'ViewBehind',
    expr: `((${viewLagGrows}) or ${viewStandsStill}) and ${viewsThatAre('running|replacing|starting')}`,
    // A single rise of the load keeps the comparison true for less than that.
    for: '10m',
    summary: 'The view $view does not keep up with its inputs',
  },
  {
    problem: 'ViewLeavesOutRecords',
    expr: `${viewLeavesOut('late')} or ${viewLeavesOut('bad')}`,
    for: '0m',
    summary:
      'The view $view has skipped $value records that arrived too late or could not be processed',
  },
  {
    problem: 'LinkFailed',
    expr: 'sum by (job, link) (odradek_link_failed_partitions) > 0',
    for: '1m',
    summary: 'The link $link has stopped copying $value partitions',
  },
  {
    problem: 'LinkBehind',
    // Only NaN, which stands for unknown, differs from itself.
    expr: `count by (job, link) ((${LINK_LAG} > ${LINK_LAG_MS_MAX / 1000} or ${LINK_LAG} != ${LINK_LAG}) unless on (job, link, topic) odradek_link_failed_partitions)`,
    for: '2m',
    summary: 'The cluster link $link is lagging behind its source cluster',
  },
  {
    problem: 'LinkMissedRecords',
    expr: 'sum by (job, link) (odradek_link_missed_offsets) > 0',
    for: '0m',
    summary: 'The source cluster of the link $link deleted $value offsets before they were copied',
  },
  {
    problem: 'LinkCannotSync',
    expr: 'count by (job, link) (odradek_link_sync_problems != 0)',
    for: '5m',
    summary: 'The cluster link $link cannot sync some topics, groups, ACLs or schemas',
  },
  {
    problem: 'LinkLeftRecordsBehind',
    expr: 'sum by (job, link) (odradek_link_left_behind_records) > 0',
    for: '1m',
    summary:
      'The source cluster of the link $link has $value offsets that were not copied to the promoted topics',
  },
  {
    problem: 'SiteWaits',
    expr: 'count by (job) (odradek_site_services_held == 1)',
    for: '1m',
    summary: 'The connectors, views and Iceberg tables of this site are on hold',
  },
  {
    problem: 'SiteNotProtected',
    expr: `count by (job) (${POINT_AGE} > ${POINT_AGE_MS_MAX / 1000} or ${POINT_AGE} != ${POINT_AGE})`,
    for: '2m',
    summary: 'No standby site has a recent recovery point',
  },
  {
    problem: 'DelayedRecordsLate',
    expr: `max by (job, topic) (odradek_delayed_behind_seconds) > ${DELAYED_SECONDS_MAX}`,
    for: '1m',
    summary: 'The delayed records of the topic $topic are overdue for delivery',
  },
  {
    problem: 'DelayedRecordsRefused',
    expr: 'sum by (job, topic) (increase(odradek_delayed_refused_records_total[5m])) > 0',
    for: '1m',
    summary: 'The topic $topic refuses a delayed record',
  },
  {
    problem: 'GroupBehind',
    expr: exceptViews(
      `max by (job, consumergroup, topic) (${LAG_SECONDS} > 600 and ${offsetChanges} > 0) unless on (consumergroup, topic) ${withGroup(`${TABLE}_stalled`)}`,
    ),
    for: '10m',
    summary: 'The consumer group $consumergroup is $value seconds behind in the topic $topic',
  },
  {
    problem: 'TransactionHangs',
    expr: `${REPLICAS}_partitionswithlatetransactionscount > 0`,
    for: '5m',
    summary: 'A partition on $instance has a hanging transaction',
  },
  {
    problem: 'NodeOverloaded',
    expr: 'avg_over_time(kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent[5m]) < 0.1',
    for: '10m',
    summary: '$instance is overloaded',
  },
  {
    problem: 'TooManyOpenFiles',
    expr: 'process_open_fds / (process_max_fds - odradek_reserved_fds or process_max_fds) > 0.9 and on (job, instance) kafka_brokers',
    for: '5m',
    summary: 'The node $instance is close to its limit of open files',
  },
  {
    problem: 'CertificateExpires',
    expr: 'odradek_tls_certificate_expiry_seconds - time() < 14 * 86400',
    for: '0m',
    summary: 'The certificate of the listener $listener on $instance expires soon',
  },
  {
    problem: 'LoginsFail',
    expr: 'sum by (job, instance, listener) (increase(kafka_server_socket_server_metrics_failed_authentication_total[5m])) > 20',
    for: '5m',
    summary: 'Clients are failing to authenticate at the listener $listener on $instance',
  },
  {
    problem: 'KeysRefused',
    expr: 'odradek_tls_keys_refused > 0',
    for: '2m',
    summary: 'The listener $listener on $instance has refused its new TLS keys',
  },
  {
    problem: 'RemoteStorageFails',
    expr: 'odradek_remote_storage_failing > 0',
    for: '5m',
    summary: 'Tiered storage requests are failing on $instance',
  },
  {
    problem: 'RemoteRecordsUnreadable',
    expr: 'odradek_remote_storage_unreadable > 0',
    for: '2m',
    summary: '$instance cannot read records from remote storage',
  },
  {
    problem: 'RemoteStoreNotShared',
    expr: 'odradek_remote_storage_unshared > 0',
    for: '5m',
    summary: 'The broker $instance does not use the same remote store as all other brokers',
  },
  {
    problem: 'BackupOverdue',
    expr: 'max by (job) (odradek_backup_age_seconds > odradek_backup_max_age_seconds)',
    for: '5m',
    summary: 'The last backup of $job is $value seconds old',
  },
];

/** A rule file. Strings in JSON's form are valid YAML. */
export function alertRules(): string {
  const rules = alerts.flatMap(({ problem, expr, for: duration, summary }) => {
    const { severity, meaning, steps } = runbooks[problem];
    const template = summary.replaceAll(/\$(\w+)/g, (_, name) =>
      name === 'value' ? '{{ $value }}' : `{{ $labels.${name} }}`,
    );
    return [
      `- alert: Kafka${problem}`,
      `  expr: ${JSON.stringify(expr)}`,
      `  for: ${duration}`,
      '  labels:',
      `    severity: ${severity}`,
      '  annotations:',
      `    summary: ${JSON.stringify(template)}`,
      `    description: ${JSON.stringify(meaning)}`,
      `    runbook: ${JSON.stringify(steps.join(' '))}`,
    ];
  });
  return [
    'groups:',
    '  - name: odradek',
    '    rules:',
    ...rules.map((line) => `      ${line}`),
    '',
  ].join('\n');
}
