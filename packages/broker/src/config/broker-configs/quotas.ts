/** Quotas, metrics and telemetry. */
import { className, int, list, long, string } from '@odradek/world/settings';
import { atLeast, listOf } from '@odradek/world/settings/validators';

export const quotasConfigs = {
  'quota.window.num': int(11, 'LOW', {
    valid: atLeast(1),
    documentation: 'How many samples the rates of clients are measured over.',
  }),
  'quota.window.size.seconds': int(1, 'LOW', {
    valid: atLeast(1),
    documentation: "How long one sample of a client's rate lasts.",
  }),
  'replication.quota.window.num': int(11, 'LOW', {
    valid: atLeast(1),
    documentation: 'How many samples the rate of throttled replication is measured over.',
  }),
  'replication.quota.window.size.seconds': int(1, 'LOW', {
    valid: atLeast(1),
    documentation: 'How long one sample of the rate of throttled replication lasts.',
  }),
  'alter.log.dirs.replication.quota.window.num': int(11, 'LOW', {
    valid: atLeast(1),
    documentation: 'How many samples the rate of moves between directories is measured over.',
    noEffect: 'moves between log directories are not throttled by it',
  }),
  'alter.log.dirs.replication.quota.window.size.seconds': int(1, 'LOW', {
    valid: atLeast(1),
    documentation: 'How long one sample of the rate of moves between directories lasts.',
    noEffect: 'moves between log directories are not throttled by it',
  }),
  'controller.quota.window.num': int(11, 'LOW', {
    valid: atLeast(1),
    documentation: 'How many samples the rate of metadata changes is measured over.',
  }),
  'controller.quota.window.size.seconds': int(1, 'LOW', {
    valid: atLeast(1),
    documentation: 'How long one sample of the rate of metadata changes lasts.',
  }),
  'client.quota.callback.class': className(null, 'LOW', {
    documentation: 'A class that decides the quotas of clients.',
  }),
  'metrics.num.samples': int(2, 'LOW', {
    valid: atLeast(1),
    documentation: 'How many samples a metric is computed from.',
    noEffect: 'the windows of metrics are fixed',
  }),
  'metrics.sample.window.ms': long(30000, 'LOW', {
    valid: atLeast(1),
    documentation: 'How long one sample of a metric lasts.',
    noEffect: 'the windows of metrics are fixed',
  }),
  'metrics.recording.level': string('INFO', 'LOW', {
    documentation: 'The level of detail of metrics: INFO, DEBUG or TRACE.',
    noEffect: 'all metrics are always recorded',
  }),
  'metric.reporters': list(['org.apache.kafka.common.metrics.JmxReporter'], 'LOW', {
    valid: listOf([], { mayBeEmpty: true }),
    update: 'cluster-wide',
    documentation:
      'Java classes that report metrics. All but the default are ignored with a warning.',
  }),
  'kafka.metrics.reporters': list([], 'LOW', {
    valid: listOf([], { mayBeEmpty: true }),
    documentation: 'Classes that report the older kind of metrics.',
  }),
  'kafka.metrics.polling.interval.secs': int(10, 'LOW', {
    valid: atLeast(1),
    documentation: 'How often reporters of the older kind of metrics are asked.',
    noEffect: 'there are no such reporters',
  }),
  'telemetry.max.bytes': int(1048576, 'LOW', {
    valid: atLeast(1),
    documentation: 'The largest push of metrics that is accepted from a client, after compression.',
  }),
} as const;
