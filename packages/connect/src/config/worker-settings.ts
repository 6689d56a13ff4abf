/** The settings of a worker. They have the names of Java's. */
import { type ConfigOf, setting } from '../plugin/settings.ts';

const JSON_CONVERTER = 'JsonConverter';
const replicas = setting.int(
  'The replication factor of this internal topic. If the cluster has fewer brokers, replicas are added as brokers join.',
  3,
);

export const workerSettings = {
  'bootstrap.servers': setting.string('The brokers to connect to first.', 'localhost:9092'),
  'group.id': setting.string('The group of a distributed worker.', null),
  listeners: setting.parsed(parseListener)('The address of the REST API.', null),
  'rest.advertised.host.name': setting.string(
    'The host name at which other workers reach this worker.',
    null,
  ),
  'rest.advertised.port': setting.positive(
    'The port at which other workers reach this worker.',
    null,
  ),
  'rest.advertised.listener': setting.oneOf('http', 'https')(
    'The protocol with which other workers reach this worker.',
    null,
  ),
  'plugin.path': setting.list('Files and directories with plugins.', ''),
  'key.converter': setting.string(
    'The key converter for connectors that do not set their own.',
    JSON_CONVERTER,
  ),
  'value.converter': setting.string(
    'The value converter for connectors that do not set their own.',
    JSON_CONVERTER,
  ),
  'header.converter': setting.string(
    'The header converter for connectors that do not set their own.',
    'SimpleHeaderConverter',
  ),
  'config.providers': setting.list(
    'The names of the config providers, which resolve variables in settings.',
    '',
  ),
  'connector.client.config.override.policy': setting.oneOf(
    'All',
    'None',
    'Principal',
    'Allowlist',
  )('Which settings of clients a connector may override.', 'All'),
  'connector.client.config.override.allowlist': setting.list(
    'The client settings that a connector may override under the policy Allowlist.',
    '',
  ),
  'offset.flush.interval.ms': setting.positive('How often tasks commit.', 5000),
  'offset.storage.file.filename': setting.string('Where a standalone worker keeps offsets.', null),
  'config.storage.topic': setting.string(
    'The topic that stores connector configs. The default is the group.id followed by -configs.',
    null,
  ),
  'offset.storage.topic': setting.string(
    'The topic that stores connector offsets. The default is the group.id followed by -offsets.',
    null,
  ),
  'status.storage.topic': setting.string(
    'The topic that stores statuses. The default is the group.id followed by -status.',
    null,
  ),
  'config.storage.replication.factor': replicas,
  'offset.storage.replication.factor': replicas,
  'status.storage.replication.factor': replicas,
  'offset.storage.partitions': setting.int(
    'The number of partitions with which the offset topic is created.',
    5,
  ),
  'status.storage.partitions': setting.int(
    'The number of partitions with which the status topic is created.',
    1,
  ),
  'internal.topics.automatic.creation.enable': setting.boolean(
    'Whether missing topics for configs, offsets and statuses are created. If false, a missing topic is an error.',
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
  'topic.creation.enable': setting.boolean(
    'Whether the topic.creation.* settings of source connectors take effect.',
    true,
  ),
  'topic.tracking.enable': setting.boolean(
    'Whether the worker records which topics each connector uses.',
    true,
  ),
  'topic.tracking.allow.reset': setting.boolean(
    'Whether the recorded list of the topics of a connector may be reset.',
    true,
  ),
  'connect.protocol': setting.oneOf('sessioned')('The protocol of the group.', 'sessioned'),
  'session.timeout.ms': setting.positive(
    'How long a worker may send no heartbeat before the group considers it gone.',
    10_000,
  ),
  'heartbeat.interval.ms': setting.positive(
    'How often a worker sends a heartbeat, by which it learns of rebalances.',
    500,
  ),
  'rebalance.timeout.ms': setting.positive('How long a rebalance waits for a worker.', 60_000),
  'scheduled.rebalance.max.delay.ms': setting.int(
    'How long the group waits for a departed worker to return before its tasks are reassigned.',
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
