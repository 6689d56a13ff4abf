/** A worker's metrics for Prometheus, named as the JMX exporter's rules name those of Java's. */

import type { Sampler } from '@odradek/world';
import { familyText } from '@odradek/world/text/prometheus';
import { NO_TASK, parseJobId } from '../storage/job-id.ts';
import type { Counters } from '../tasks/task.ts';
import type { Job } from './job.ts';
import type { Jobs } from './jobs.ts';
import type { WorkerParts } from './parts.ts';

const ofTasks: readonly (readonly [
  name: string,
  counter: Exclude<keyof Counters, 'gauges'>,
  type?: 'source' | 'sink',
])[] = [
  ['kafka_connect_source_task_source_record_poll_total', 'read', 'source'],
  ['kafka_connect_source_task_source_record_write_total', 'written', 'source'],
  ['kafka_connect_sink_task_sink_record_read_total', 'read', 'sink'],
  ['kafka_connect_sink_task_sink_record_send_total', 'written', 'sink'],
  ['kafka_connect_sink_task_offset_commit_completion_total', 'commits', 'sink'],
  ['kafka_connect_task_error_total_record_errors', 'errors'],
  ['kafka_connect_task_error_total_records_skipped', 'skipped'],
  ['kafka_connect_task_error_total_retries', 'retries'],
  ['kafka_connect_task_error_deadletterqueue_produce_requests', 'deadLetters'],
  ['odradek_connect_source_task_offset_commits_total', 'commits', 'source'],
  ['odradek_connect_task_restarts_total', 'restarts'],
];

type Sample = readonly [value: number, labels?: object];

export function metricsText({ membership, plugins }: WorkerParts, jobs: Jobs): string {
  const labelsOf = ({ order }: Job) => parseJobId(order.id);
  const tasks = [...jobs.all.values()].filter((job) => labelsOf(job).task !== NO_TASK);
  const byConnector = [...Map.groupBy(tasks, (job) => labelsOf(job).connector)];
  const byType = Map.groupBy(
    tasks,
    ({ order }) => plugins.connectorOf(order.stored.properties)?.type,
  );
  const countsOf = (state: string) =>
    byConnector.map(
      ([connector, own]): Sample => [
        own.filter((job) => state === 'total' || job.state.toLowerCase() === state).length,
        { connector },
      ],
    );
  return [
    family('kafka_connect_worker_connector_count', 'gauge', [[jobs.all.size - tasks.length]]),
    family('kafka_connect_worker_task_count', 'gauge', [[tasks.length]]),
    family('kafka_connect_worker_rebalance_epoch', 'gauge', [[membership.generation]]),
    family('kafka_connect_worker_rebalance_completed_rebalances_total', 'counter', [
      [membership.rebalanceCount],
    ]),
    family(
      'kafka_connect_connector_status',
      'gauge',
      tasks.map((job) => [1, { ...labelsOf(job), status: job.state.toLowerCase() }]),
    ),
    family(
      'odradek_connect_task_problems',
      'gauge',
      tasks.map((job) => [job.state === 'RUNNING' ? job.problems.length : 0, labelsOf(job)]),
    ),
    family('odradek_connect_problems', 'gauge', problemCounts([...jobs.all.values()])),
    ...['total', 'running', 'paused', 'failed', 'unassigned', 'restarting'].map((state) =>
      family(`kafka_connect_worker_connector_${state}_task_count`, 'gauge', countsOf(state)),
    ),
    ...ofTasks.map(([name, counter, type]) => {
      const own = type === undefined ? tasks : (byType.get(type) ?? []);
      return family(
        name,
        'counter',
        own.map((job) => [job.counters[counter], labelsOf(job)]),
      );
    }),
    ...keptLogFamilies([...jobs.all.values()]),
    ...pluginFamilies(tasks, jobs.sampler),
  ].join('');
}

function keptLogFamilies(jobs: readonly Job[]): string[] {
  const samplesOf = (field: 'bytes' | 'bytesMax'): Sample[] =>
    jobs.flatMap(({ order, keptLog: { last } = {} }) =>
      last ? [[last[field], { connector: parseJobId(order.id).connector, slot: last.slot }]] : [],
    );
  return [
    family('odradek_connect_kept_log_bytes', 'gauge', samplesOf('bytes')),
    family('odradek_connect_kept_log_warning_bytes', 'gauge', samplesOf('bytesMax')),
  ];
}

function pluginFamilies(tasks: readonly Job[], sampler: Sampler): string[] {
  const gaugesOf = ({ order, counters }: Job) =>
    counters.gauges.map(({ name, value, labels }) => {
      const sample: Sample = [value, { connector: parseJobId(order.id).connector, ...labels }];
      return { name, sample };
    });
  const all = tasks.flatMap((job) => sampler.take("a plugin's gauges", () => gaugesOf(job)) ?? []);
  return Array.from(
    Map.groupBy(all, ({ name }) => name),
    ([name, own]) =>
      family(
        name,
        'gauge',
        own.map(({ sample }) => sample),
      ),
  );
}

/** Subjects are no labels, since there may be thousands. */
function problemCounts(jobs: readonly Job[]): Sample[] {
  const all = jobs.flatMap(({ order, problems }) =>
    problems.map(({ code, severity }) => ({
      connector: parseJobId(order.id).connector,
      code,
      severity,
    })),
  );
  const groups = Map.groupBy(all, ({ connector, code }) => `${code} ${connector}`);
  return Array.from(groups.values(), (equal) => [equal.length, { ...equal[0] }]);
}

function family(name: string, type: 'gauge' | 'counter', samples: readonly Sample[]): string {
  const own = samples.map(([value, labels]) => ({ value, labels: { ...labels } }));
  return familyText(name, type, own);
}
