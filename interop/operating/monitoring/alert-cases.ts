/**
 * Prometheus evaluates the shipped alert rules on made-up series, with their real durations. This
 * covers the faults that the suite cannot cause in a running cluster.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { monitoringFiles } from '@odradek/monitoring';
import { temporaryFolder } from '../../harness/programs/cache.ts';
import { runOrThrow } from '../../harness/programs/command.ts';
import type { Score } from '../../harness/suite.ts';

/** By metric, with labels if need be: a constant, or values by the minute in promtool's notation. */
type Series = Readonly<Record<string, number | string>>;

const MINUTES = 20;
const SHORT_RUN_STEP = 5;
const DAY_SECONDS = 86_400;
const CONTROLLER = 'kafka_controller_kafkacontroller';
const REPLICAS = 'kafka_server_replicamanager';
const STREAMS_GROUPS = 'kafka_server_group_coordinator_metrics_streams_group_count';
const FAILED_LOGINS = 'kafka_server_socket_server_metrics_failed_authentication_total';
const connectorProblems = (severity: string) => `odradek_connect_problems{severity="${severity}"}`;
const stalledBy = (code: string) =>
  `odradek_connect_problems{severity="stalled",connector="c",code="${code}"}`;
const viewState = (state: string) => `odradek_sql_view_state{state="${state}"}`;
const refused = (reason: string) => `odradek_refused_batches_total{reason="${reason}"}`;
const rising = `0+1x${MINUTES}`;

/** Each value is close to its threshold. */
const healthy: Series = {
  [`${CONTROLLER}_activecontrollercount`]: 1,
  [`${CONTROLLER}_fencedbrokercount`]: 0,
  [`${CONTROLLER}_offlinepartitionscount`]: 0,
  [`${REPLICAS}_underminisrpartitioncount`]: 0,
  [`${REPLICAS}_underreplicatedpartitions`]: 0,
  [`${REPLICAS}_partitionswithlatetransactionscount`]: 0,
  up: 1,
  kafka_brokers: 3,
  kafka_connect_worker_connector_count: 1,
  kafka_connect_worker_connector_failed_task_count: 0,
  kafka_topic_partition_current_offset: `9+1x${MINUTES}`,
  kafka_topic_partition_oldest_offset: 7,
  kafka_topic_partition_replicas: 2,
  [STREAMS_GROUPS]: 0,
  odradek_backup_age_seconds: 2 * DAY_SECONDS - 1,
  odradek_backup_max_age_seconds: 2 * DAY_SECONDS,
  [connectorProblems('remark')]: 1,
  odradek_connect_kept_log_bytes: 99,
  odradek_connect_kept_log_warning_bytes: 100,
  odradek_consumer_missed_offsets: 0,
  odradek_sharegroup_progress: rising,
  odradek_consumergroup_epoch_left_without_commit: '0x12 2 0 4 0x6',
  odradek_consumergroup_offsets_without_commit: 1,
  kafka_consumergroup_current_offset: rising,
  kafka_consumergroup_group_lag_seconds: 590,
  kafka_consumergroup_lag: 2,
  kafka_consumergroup_members: 1,
  kafka_controller_controllerstats_uncleanleaderelections_total: 1,
  kafka_log_logmanager_offlinelogdirectorycount: 0,
  kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent: 0.11,
  odradek_committed_records_truncated_total: 1,
  odradek_iceberg_table_retention_near: 0,
  odradek_iceberg_table_stalled: 0,
  odradek_link_lag_seconds: 59,
  odradek_delayed_behind_seconds: 59,
  odradek_delayed_refused_records_total: 3,
  odradek_link_sync_problems: 0,
  odradek_log_damaged_replicas: 0,
  odradek_log_directory_set_aside_bytes: 0,
  odradek_log_directory_total_bytes: 100,
  odradek_log_directory_usable_bytes: 11,
  odradek_tls_certificate_expiry_seconds: 15 * DAY_SECONDS,
  odradek_quorum_absent_voters: 0,
  [FAILED_LOGINS]: `0+3x${MINUTES}`,
  odradek_tls_keys_refused: 0,
  [refused('not-leader')]: rising,
  // A broker has restarted.
  [refused('too-few-replicas')]: '0x17 50 90 90',
  odradek_sql_views_unknown: 0,
  [viewState('running')]: 1,
  // The load has risen once.
  odradek_sql_view_lag: '0x4 5000x15',
  odradek_sql_view_internal_lag: 0,
  odradek_sql_view_late_records_total: 3,
  // A rebuilt view has fewer.
  odradek_sql_view_bad_records_total: '9x14 5x5',
  process_max_fds: 100,
  process_open_fds: 89,
};

/** Replicas fall behind in two of these, which must not raise a second alert. */
const faults: Readonly<Record<string, Series>> = {
  BrokerDown: {
    [`${CONTROLLER}_fencedbrokercount`]: 1,
    odradek_quorum_absent_voters: 1,
    [`${REPLICAS}_underreplicatedpartitions`]: 1,
  },
  BrokerSick: {
    'odradek_broker_sick{broker="2",cause="no-controller"}': 1,
    [`${CONTROLLER}_fencedbrokercount`]: 1,
    [`${REPLICAS}_underreplicatedpartitions`]: 1,
  },
  BrokerUnreachable: { up: 0 },
  NoController: {
    [`${CONTROLLER}_activecontrollercount`]: 0,
    'odradek_broker_sick{broker="2",cause="no-controller"}': 1,
  },
  VoterAbsent: { odradek_quorum_absent_voters: 1 },
  PartitionsOffline: { [`${CONTROLLER}_offlinepartitionscount`]: 1 },
  TooFewReplicasInSync: {
    [`${REPLICAS}_underminisrpartitioncount`]: 1,
    [refused('too-few-replicas')]: rising,
  },
  ReplicasBehind: { [`${REPLICAS}_underreplicatedpartitions`]: 1 },
  InternalTopicBelowFactor: { kafka_topic_partition_replicas: 1 },
  UncleanElection: { kafka_controller_controllerstats_uncleanleaderelections_total: '0x15 1x5' },
  CommittedRecordsTruncated: { odradek_log_directory_set_aside_bytes: 1 },
  DiskAlmostFull: {
    odradek_log_directory_usable_bytes: 9,
    [`${REPLICAS}_underreplicatedpartitions`]: 1,
  },
  DiskFailed: {
    kafka_log_logmanager_offlinelogdirectorycount: 1,
    [`${REPLICAS}_underreplicatedpartitions`]: 1,
  },
  LogDamaged: { odradek_log_damaged_replicas: 1 },
  ReplicasDiffer: { odradek_log_first_differing_offset: 0 },
  WritesRefused: { odradek_recently_refused_batches: 10 },
  GroupStuck: { kafka_consumergroup_current_offset: 7, kafka_consumergroup_group_lag_seconds: 310 },
  GroupKeepsFailing: { odradek_consumergroup_epoch_left_without_commit: '0x12 2 0 4 0 6 0x4' },
  GroupHasNoOffset: { odradek_consumergroup_offsets_without_commit: 2 },
  GroupAbandoned: {
    kafka_consumergroup_current_offset: 7,
    kafka_consumergroup_group_lag_seconds: 310,
    kafka_consumergroup_members: 0,
  },
  GroupMissedRecords: { kafka_consumergroup_current_offset: 6, kafka_consumergroup_lag: 1 },
  ConsumerOvertaken: { odradek_consumer_missed_offsets: 2 },
  ShareGroupStuck: { odradek_sharegroup_progress: 7 },
  GroupAhead: { kafka_consumergroup_current_offset: 99, kafka_consumergroup_lag: 0 },
  StreamsNotReady: { [STREAMS_GROUPS]: 1 },
  ConnectWorkersDown: { kafka_connect_worker_connector_count: '1x9 stale' },
  ConnectorFailed: { kafka_connect_worker_connector_failed_task_count: 1 },
  ConnectorLostData: { [connectorProblems('data-lost')]: 1 },
  ConnectorDataInDoubt: { [connectorProblems('data-in-doubt')]: 1 },
  ConnectorHasProblems: { [connectorProblems('stalled')]: 1 },
  SlotKeepsLog: { odradek_connect_kept_log_bytes: 101 },
  TableStalled: { odradek_iceberg_table_stalled: 1, [stalledBy('iceberg.table-behind')]: 1 },
  TableRetentionNear: {
    odradek_iceberg_table_retention_near: 1,
    [stalledBy('iceberg.retention-near')]: 1,
  },
  ViewFailed: { [viewState('running')]: '_', [viewState('retrying')]: 1 },
  ViewStalled: { [viewState('running')]: '_', [viewState('stalled')]: 1 },
  ViewHasNoWorker: { [viewState('running')]: '_', [viewState('waiting')]: 1 },
  ViewsUnknown: { [viewState('running')]: '_', odradek_sql_views_unknown: 1 },
  ViewBehind: { odradek_sql_view_lag: `2000+100x${MINUTES}` },
  ViewLeavesOutRecords: { odradek_sql_view_late_records_total: rising },
  LinkFailed: { odradek_link_failed_partitions: 1, odradek_link_lag_seconds: 600 },
  LinkBehind: { odradek_link_lag_seconds: 61 },
  LinkMissedRecords: { odradek_link_missed_offsets: 1 },
  LinkCannotSync: { odradek_link_sync_problems: 1 },
  LinkLeftRecordsBehind: { odradek_link_left_behind_records: 1 },
  SiteWaits: { odradek_site_services_held: 1 },
  SiteNotProtected: { odradek_site_point_age_seconds: 61 },
  DelayedRecordsLate: { odradek_delayed_behind_seconds: 61 },
  DelayedRecordsRefused: { odradek_delayed_refused_records_total: rising },
  GroupBehind: { kafka_consumergroup_group_lag_seconds: 610 },
  TransactionHangs: { [`${REPLICAS}_partitionswithlatetransactionscount`]: 1 },
  NodeOverloaded: { kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent: 0.09 },
  TooManyOpenFiles: { process_open_fds: 91 },
  CertificateExpires: { odradek_tls_certificate_expiry_seconds: 13 * DAY_SECONDS },
  LoginsFail: { [FAILED_LOGINS]: `0+5x${MINUTES}` },
  KeysRefused: { odradek_tls_keys_refused: 1 },
  RemoteStorageFails: { odradek_remote_storage_failing: 1 },
  RemoteRecordsUnreadable: { odradek_remote_storage_unreadable: 1 },
  RemoteStoreNotShared: { odradek_remote_storage_unshared: 1 },
  BackupOverdue: { odradek_backup_age_seconds: 2 * DAY_SECONDS + 1 },
};

export async function checkAlertRules(
  score: Score,
  { isLong }: { isLong: boolean },
): Promise<void> {
  const cwd = temporaryFolder('alerts');
  const rules = monitoringFiles().get('alerts.yml') ?? '';
  writeFileSync(join(cwd, 'alerts.yml'), rules);
  const expect = async (
    series: Series,
    problems: readonly string[],
    group = 'g',
  ): Promise<void> => {
    // JSON is valid YAML.
    writeFileSync(join(cwd, 'test.yml'), JSON.stringify(ruleTest(series, problems, group)));
    await runOrThrow('promtool', ['test', 'rules', 'test.yml'], { cwd });
  };
  await score.check('each alert has a case', async () =>
    assert.deepEqual(rules.match(/(?<=alert: Kafka)\w+/g), Object.keys(faults)),
  );
  await score.check('healthy series raise no alert', () => expect(healthy, []));
  await score.check('a consumer that keeps crashing raises an alert', () => {
    const members = '0 1 '.repeat(MINUTES).trim();
    const series = { ...healthy, ...faults['GroupStuck'], kafka_consumergroup_members: members };
    return expect(series, ['GroupAbandoned']);
  });
  await score.check('workers are down if they had connectors until their shutdown', async () => {
    const ending = (values: string) => ({
      ...healthy,
      kafka_connect_worker_connector_count: values,
    });
    await expect(ending('1x8 0 stale'), ['ConnectWorkersDown']);
    await expect(ending('1x2 0x6 stale'), []);
  });
  await score.check('the group of a view raises only the alerts of views', async () => {
    const group = '_sql-view-v-0a1b';
    const stuck = { ...healthy, ...faults['GroupStuck'] };
    await expect(stuck, ['ViewBehind'], group);
    const paused = { [viewState('running')]: '_', [viewState('paused')]: 1 };
    await expect({ ...stuck, ...paused, kafka_consumergroup_members: 0 }, [], group);
  });
  await score.check('the group of an Iceberg table raises only the alerts of tables', async () => {
    const table = { ...healthy, kafka_consumergroup_members: 0 };
    await expect({ ...table, ...faults['GroupBehind'] }, [], 'connect-c');
    const waiting = { ...table, ...faults['GroupAbandoned'] };
    await expect(waiting, [], 'connect-c');
    const paused = {
      odradek_iceberg_table_stalled: '0 stale',
      'kafka_connect_worker_connector_paused_task_count{connector="c"}': 1,
    };
    await expect({ ...waiting, ...paused }, ['TableStalled'], 'connect-c');
    const failing = { ...faults['TableStalled'], [stalledBy('iceberg.table-not-written')]: 1 };
    await expect({ ...waiting, ...failing }, ['ConnectorHasProblems'], 'connect-c');
  });
  await score.check('refusals that producers retry raise an alert if they last', () =>
    expect({ ...healthy, [refused('storage')]: rising }, ['WritesRefused']),
  );
  await score.check('an unknown lag of a link raises an alert', () =>
    expect({ ...healthy, odradek_link_lag_seconds: 'NaN '.repeat(MINUTES + 1).trim() }, [
      'LinkBehind',
    ]),
  );
  // Each case evaluates all rules for twenty minutes, which takes most of a second.
  const cases = Object.entries(faults).filter((_, index) => isLong || index % SHORT_RUN_STEP === 0);
  for (const [problem, fault] of cases) {
    await score.check(`its series raise ${problem} and no other alert`, () =>
      expect({ ...healthy, ...fault }, [problem]),
    );
  }
}

const labelsByPrefix = [
  ['kafka_consumergroup', ',consumergroup="g",topic="_schemas",partition="0"'],
  ['odradek_sharegroup', ',group="g",topic="_schemas",partition="0"'],
  ['kafka_topic', ',topic="_schemas",partition="0"'],
  ['odradek_sql_view_', ',view="v"'],
  ['odradek_iceberg_', ',connector="c",topic="_schemas",table="t"'],
  ['odradek_link_', ',link="l",topic="t"'],
  [STREAMS_GROUPS, ',state="NotReady"'],
] as const;

function ruleTest(series: Series, problems: readonly string[], group: string): object {
  const input = Object.entries(series).map(([metric, values]) => {
    const [, labels = ''] = labelsByPrefix.find(([prefix]) => metric.startsWith(prefix)) ?? [];
    const [name, own = ''] = metric.split(/[{}]/);
    return {
      series: `${name}{job="odradek",instance="one"${labels.replace('"g"', `"${group}"`)}${own && `,${own}`}}`,
      values: typeof values === 'number' ? `${values}+0x${MINUTES}` : values,
    };
  });
  const firing = {
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: `${MINUTES}m`,
    exp_samples: problems.map((problem) => ({ labels: `{alertname="Kafka${problem}"}`, value: 1 })),
  };
  return {
    rule_files: ['alerts.yml'],
    tests: [{ interval: '1m', input_series: input, promql_expr_test: [firing] }],
  };
}
