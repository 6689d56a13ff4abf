/** What each dashboard shows. `grafana.ts` explains the placeholders in the queries. */
import type { Dashboard } from './grafana.ts';

const CONTROLLER = 'kafka_controller_kafkacontroller';
const REPLICAS = 'kafka_server_replicamanager';
const TOPICS = 'kafka_server_brokertopicmetrics';
const REQUESTS = 'kafka_network_requestmetrics';
const SOCKETS = 'kafka_server_socket_server_metrics';

const sum = (by: string, metric: string): string => `sum by (${by}) (${metric}{CHOSEN})`;
const max = (by: string, metric: string): string => `max by (${by}) (${metric}{CHOSEN})`;
const rate = (by: string, metric: string, more = ''): string =>
  `sum by (${by}) (rate(${metric}{CHOSEN${more}}[RATE]))`;
/** A chart with a line for each of thousands of topics shows nothing. */
const top = (query: string): string => `topk(20, ${query})`;

const cluster: Dashboard = {
  name: 'cluster',
  source: 'kafka_brokers',
  filter: 'instance',
  stats: [
    ['Brokers', 'short', `min(${CONTROLLER}_activebrokercount{JOB})`],
    ['Brokers down', 'faults', `max(${CONTROLLER}_fencedbrokercount{JOB})`],
    ['Active controllers', 'short', `sum(${CONTROLLER}_activecontrollercount{JOB})`],
    ['Offline partitions', 'faults', `max(${CONTROLLER}_offlinepartitionscount{JOB})`],
    ['Partitions under min ISR', 'faults', `sum(${REPLICAS}_underminisrpartitioncount{JOB})`],
    ['Under-replicated', 'faults', `sum(${REPLICAS}_underreplicatedpartitions{JOB})`],
  ],
  charts: [
    ['Bytes in', 'Bps', rate('instance', `${TOPICS}_bytesin_total`, ', topic=""')],
    ['Bytes out', 'Bps', rate('instance', `${TOPICS}_bytesout_total`, ', topic=""')],
    [
      'Produce latency, p99',
      'ms',
      `max by (instance) (${REQUESTS}_totaltimems{CHOSEN, request="Produce", quantile="0.99"})`,
    ],
    [
      'Metadata commit latency',
      'ms',
      max('instance', 'kafka_server_raftmetrics_commit_latency_avg'),
    ],
    [
      'Request thread utilization',
      'percentunit',
      `1 - ${max('instance', 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent')}`,
    ],
    ['Longest delay of the event loop', 's', max('instance', 'nodejs_eventloop_lag_max_seconds')],
    [
      'Disk used',
      'percentunit',
      'max by (instance, directory) (1 - odradek_log_directory_usable_bytes{CHOSEN} / odradek_log_directory_total_bytes)',
    ],
    ['Memory', 'bytes', max('instance', 'process_resident_memory_bytes')],
    ['Leaders', 'short', sum('instance', `${REPLICAS}_leadercount`)],
    ['Replicas', 'short', sum('instance', `${REPLICAS}_partitioncount`)],
  ],
};

const topics: Dashboard = {
  name: 'topics',
  source: 'kafka_topic_partitions',
  filter: 'topic',
  stats: [
    ['Topics', 'short', `count(${max('topic', 'kafka_topic_partitions')})`],
    ['Partitions', 'short', `sum(${max('topic', 'kafka_topic_partitions')})`],
    ['On disk, with replicas', 'bytes', 'sum(kafka_log_log_size{CHOSEN})'],
    ['Under-replicated', 'faults', 'sum(kafka_cluster_partition_underreplicated{CHOSEN})'],
  ],
  charts: [
    ['Records in', 'cps', top(rate('topic', `${TOPICS}_messagesin_total`))],
    ['Size, with replicas', 'bytes', top(sum('topic', 'kafka_log_log_size'))],
    ['Bytes in', 'Bps', top(rate('topic', `${TOPICS}_bytesin_total`))],
    ['Bytes out', 'Bps', top(rate('topic', `${TOPICS}_bytesout_total`))],
    ['Refused batches', 'cps', top(rate('topic', `${TOPICS}_failedproducerequests_total`))],
    [
      'Busiest partitions',
      'cps',
      top('max by (topic, partition) (deriv(kafka_log_log_logendoffset{CHOSEN}[RATE]))'),
    ],
  ],
};

const groups: Dashboard = {
  name: 'groups',
  source: 'kafka_consumergroup_members',
  filter: 'consumergroup',
  stats: [
    ['Groups', 'short', 'count(kafka_consumergroup_members{CHOSEN})'],
    ['Members', 'short', 'sum(kafka_consumergroup_members{CHOSEN})'],
    ['Lag in records', 'short', 'sum(kafka_consumergroup_lag_sum{CHOSEN})'],
    ['Highest lag in seconds', 's', 'max(kafka_consumergroup_group_lag_seconds{CHOSEN})'],
  ],
  charts: [
    ['Lag in records', 'short', top(sum('consumergroup, topic', 'kafka_consumergroup_lag_sum'))],
    [
      'Lag in seconds',
      's',
      top(max('consumergroup, topic', 'kafka_consumergroup_group_lag_seconds')),
    ],
    [
      'Records committed',
      'cps',
      top('sum by (consumergroup) (deriv(kafka_consumergroup_current_offset{CHOSEN}[RATE]))'),
    ],
    ['Members', 'short', top(sum('consumergroup', 'kafka_consumergroup_members'))],
    [
      'Partitions furthest behind',
      'short',
      top(max('consumergroup, topic, partition', 'kafka_consumergroup_lag')),
    ],
    [
      'Groups by protocol',
      'short',
      'sum by (protocol) (kafka_server_group_coordinator_metrics_group_count{JOB})',
    ],
  ],
};

const clients: Dashboard = {
  name: 'clients',
  source: 'kafka_brokers',
  filter: 'instance',
  stats: [
    ['Connections', 'short', `sum(${SOCKETS}_connection_count{CHOSEN})`],
    ['New connections', 'cps', `sum(rate(${SOCKETS}_connection_creation_total{CHOSEN}[RATE]))`],
    ['Requests', 'reqps', `sum(rate(${REQUESTS}_requests_total{CHOSEN}[RATE]))`],
    ['Producer ids', 'short', `sum(${REPLICAS}_produceridcount{CHOSEN})`],
  ],
  charts: [
    ['Requests', 'reqps', rate('request', `${REQUESTS}_requests_total`)],
    ['Responses by error', 'cps', rate('error', `${REQUESTS}_errors_total`)],
    ['Connections', 'short', sum('instance, listener', `${SOCKETS}_connection_count`)],
    ['Throttle time per second', 'ms', rate('instance', `${REQUESTS}_throttletimems_sum`)],
    [
      'Records sent, as reported by producers',
      'cps',
      top(rate('client_id', 'kafka_client_producer_record_send_total')),
    ],
    [
      'Records read, as reported by consumers',
      'cps',
      top(rate('client_id', 'kafka_client_consumer_fetch_manager_records_consumed_total')),
    ],
  ],
};

const streams: Dashboard = {
  name: 'streams',
  source: 'kafka_stream_client_state',
  filter: 'instance',
  stats: [
    ['Instances running', 'short', 'sum(kafka_stream_alive_stream_threads{CHOSEN})'],
    ['Instances failed', 'faults', 'sum(kafka_stream_failed_stream_threads{CHOSEN})'],
    ['Active tasks', 'short', 'count(kafka_stream_task_process_total{CHOSEN})'],
    [
      'Records to restore',
      'short',
      'sum(kafka_stream_task_restore_remaining_records_total{CHOSEN})',
    ],
  ],
  charts: [
    ['Records processed', 'cps', rate('instance', 'kafka_stream_task_process_total')],
    ['Lag', 'short', sum('topic', 'kafka_stream_topic_records_lag')],
    ['Time spent processing', 'percentunit', max('instance', 'kafka_stream_thread_process_ratio')],
    ['Longest commit', 'ms', max('instance', 'kafka_stream_thread_commit_latency_max')],
    ['Records dropped', 'cps', rate('task_id', 'kafka_stream_task_dropped_records_total')],
    ['Record cache', 'bytes', sum('instance', 'kafka_stream_task_cache_size_bytes_total')],
  ],
};

const connect: Dashboard = {
  name: 'connect',
  source: 'kafka_connect_worker_task_count',
  filter: 'instance',
  stats: [
    ['Workers', 'short', 'count(kafka_connect_worker_task_count{CHOSEN})'],
    ['Connectors', 'short', 'sum(kafka_connect_worker_connector_count{CHOSEN})'],
    ['Tasks running', 'short', 'sum(kafka_connect_worker_connector_running_task_count{CHOSEN})'],
    ['Tasks failed', 'faults', 'sum(kafka_connect_worker_connector_failed_task_count{CHOSEN})'],
  ],
  charts: [
    [
      'Records from sources',
      'cps',
      rate('connector', 'kafka_connect_source_task_source_record_write_total'),
    ],
    [
      'Records to sinks',
      'cps',
      rate('connector', 'kafka_connect_sink_task_sink_record_send_total'),
    ],
    ['Records skipped', 'cps', rate('connector', 'kafka_connect_task_error_total_records_skipped')],
    ['Retries', 'cps', rate('connector', 'kafka_connect_task_error_total_retries')],
    ['Problems of running tasks', 'short', sum('connector', 'odradek_connect_task_problems')],
    ['Restarts after failures', 'short', sum('connector', 'odradek_connect_task_restarts_total')],
    ['Tasks by worker', 'short', sum('instance', 'kafka_connect_worker_task_count')],
  ],
};

const viewsThatAre = (states: string): string =>
  `count(max by (view) (odradek_sql_view_state{CHOSEN, state=~"${states}"})) or 0 * count(odradek_sql_view_state{CHOSEN})`;
const viewRate = (metric: string): string => `max by (view) (rate(${metric}{CHOSEN}[RATE]))`;

const views: Dashboard = {
  name: 'views',
  source: 'odradek_sql_view_state',
  filter: 'view',
  stats: [
    ['Running', 'short', viewsThatAre('running|replacing')],
    ['Paused', 'short', viewsThatAre('paused')],
    ['Failed or stalled', 'faults', viewsThatAre('failed|retrying|stalled')],
    ['Without a worker, or unknown', 'faults', viewsThatAre('waiting|unknown')],
  ],
  charts: [
    ['Lag', 'short', top(max('view', 'odradek_sql_view_lag'))],
    ['Lag between stages', 'short', top(max('view', 'odradek_sql_view_internal_lag'))],
    ['State size', 'bytes', top(max('view', 'odradek_sql_view_state_bytes'))],
    [
      'Age of the watermark',
      's',
      top(`time() - ${max('view', 'odradek_sql_view_watermark_seconds')}`),
    ],
    ['Late records', 'cps', top(viewRate('odradek_sql_view_late_records_total'))],
    ['Bad records', 'cps', top(viewRate('odradek_sql_view_bad_records_total'))],
  ],
};

export const dashboards: readonly Dashboard[] = [
  cluster,
  topics,
  groups,
  clients,
  streams,
  connect,
  views,
];
