/** The settings of a worker. They have the names of Java's. */
import { type ConfigOf, setting } from '../plugin/settings.ts';

const JSON_CONVERTER = 'JsonConverter';
const replicas = setting.int('With fewer brokers, it is reached as they join.', 3);

export const workerSettings = {
  'bootstrap.servers': setting.string('The brokers to connect to first.', 'localhost:9092'),
  'group.id': setting.string('The group of a distributed worker.', null),
  listeners: setting.parsed(parseListener)('The address of the REST API.', null),
  'rest.advertised.host.name': setting.string('Where other workers reach this one.', null),
  'rest.advertised.port': setting.positive('Where other workers reach this one.', null),
  'rest.advertised.listener': setting.oneOf('http', 'https')('How they reach it.', null),
  'plugin.path': setting.list('Files and directories with plugins.', ''),
  'key.converter': setting.string('For connectors that name none.', JSON_CONVERTER),
  'value.converter': setting.string('For connectors that name none.', JSON_CONVERTER),
  'header.converter': setting.string('For connectors that name none.', 'SimpleHeaderConverter'),
  'config.providers': setting.list('The names of the providers of variables.', ''),
  'connector.client.config.override.policy': setting.oneOf(
    'All',
    'None',
    'Principal',
    'Allowlist',
  )('Which settings of clients a connector may override.', 'All'),
  'connector.client.config.override.allowlist': setting.list('For the policy Allowlist.', ''),
  'offset.flush.interval.ms': setting.positive('How often tasks commit.', 5000),
  'offset.storage.file.filename': setting.string('Where a standalone worker keeps offsets.', null),
  'config.storage.topic': setting.string('By default GROUP-configs.', null),
  'offset.storage.topic': setting.string('By default GROUP-offsets.', null),
  'status.storage.topic': setting.string('By default GROUP-status.', null),
  'config.storage.replication.factor': replicas,
  'offset.storage.replication.factor': replicas,
  'status.storage.replication.factor': replicas,
  'offset.storage.partitions': setting.int('For a new topic.', 5),
  'status.storage.partitions': setting.int('For a new topic.', 1),
  'internal.topics.automatic.creation.enable': setting.boolean(
    'Whether missing topics for configs, offsets and statuses are created. If not, they are an error.',
    true,
  ),
  'exactly.once.source.support': setting.oneOf(
    'disabled',
    'preparing',
    'enabled',
  )('Whether sources write records and offsets in transactions.', 'disabled'),
  'task.shutdown.graceful.timeout.ms': setting.positive('How long a task may take to stop.', 5000),
  'task.restart.enable': setting.boolean('Whether failed connectors and tasks restart.', true),
  'task.restart.backoff.ms': setting.positive('The first pause before a restart.', 1000),
  'task.restart.backoff.max.ms': setting.positive('The longest pause before a restart.', 60_000),
  'topic.creation.enable': setting.boolean('Whether topic.creation.* of sources applies.', true),
  'topic.tracking.enable': setting.boolean('Whether the topics of connectors are recorded.', true),
  'topic.tracking.allow.reset': setting.boolean('Whether that record may be reset.', true),
  'connect.protocol': setting.oneOf('sessioned')('The protocol of the group.', 'sessioned'),
  'session.timeout.ms': setting.positive('After this silence a worker counts as gone.', 10_000),
  'heartbeat.interval.ms': setting.positive('How often a worker asks for rebalances.', 500),
  'rebalance.timeout.ms': setting.positive('How long a rebalance waits for a worker.', 60_000),
  'scheduled.rebalance.max.delay.ms': setting.int(
    'How long the tasks of a worker that is gone wait for it.',
    300_000,
  ),
  'inter.worker.key.ttl.ms': setting.int('The lifetime of a session key; 0 is forever.', 3_600_000),
} as const;

export type WorkerConfig = ConfigOf<typeof workerSettings>;

function parseListener(text: string) {
  const [, scheme, host = '', port] =
    /^(https?):\/\/([\w.-]*|\[[\da-f:]+\]):(\d{1,5})\/?$/i.exec(text) ?? [];
  if (scheme === undefined) throw new Error('must be one address such as http://localhost:8083');
  return { scheme: scheme.toLowerCase(), host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
}
