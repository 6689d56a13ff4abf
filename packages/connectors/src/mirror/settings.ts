/** What the three mirror connectors have in common. The names are those of MirrorMaker 2 (KIP-382). */
import { type ConfigOf, setting } from '@odradek/connect';
import { RE2JS } from 're2js';
import { javaClass } from '../tasks/java-class.ts';

/** Regular expressions between commas. */
export const patterns = setting.parsed(
  (text) =>
    RE2JS.compile(
      text
        .split(',')
        .map((part) => part.trim())
        .join('|'),
    ),
  'LIST',
);

export const replicationFactor = setting.int(
  "The replication factor for new topics. -1 uses the cluster's default.",
  -1,
);

export const flowSettings = {
  'source.cluster.alias': setting.string('The name of the source cluster.', 'source'),
  'target.cluster.alias': setting.string('The name of the target cluster.', 'target'),
  'target.cluster.bootstrap.servers': setting.string(
    "The brokers of the target cluster, which is the worker's own cluster. Its security settings also have the prefix `target.cluster.`.",
  ),
};

export const mirrorSettings = {
  ...flowSettings,
  'source.cluster.bootstrap.servers': setting.string(
    'The brokers of the source cluster. Its security settings also have the prefix `source.cluster.`.',
  ),
  enabled: setting.boolean(
    'Whether the connector is enabled. A disabled connector does nothing.',
    true,
  ),
  topics: patterns('The topics to mirror, as regular expressions.', '.*'),
  'topics.exclude': patterns(
    'The topics to leave out.',
    String.raw`mm2.*\.internal, .*\.replica, __.*`,
  ),
  'replication.policy.class': javaClass({
    DefaultReplicationPolicy: 'prefix',
    IdentityReplicationPolicy: 'identity',
  })(
    "How mirrored topics are named. `DefaultReplicationPolicy` copies the topic `orders` to `SOURCE.orders`, and `IdentityReplicationPolicy` keeps the topic's name.",
    'DefaultReplicationPolicy',
  ),
  'replication.policy.separator': setting.string(
    'The separator between the name of the source cluster and the topic name.',
    '.',
  ),
  'replication.policy.internal.topic.separator.enabled': setting.boolean(
    'Whether the names of internal topics also use `replication.policy.separator`.',
    true,
  ),
  'offset-syncs.topic.location': setting.oneOf('source', 'target')(
    'The cluster that stores the offset syncs topic. With `target`, nothing is written to the source cluster.',
    'source',
  ),
  'offset-syncs.topic.replication.factor': replicationFactor,
};

export type MirrorConfig = ConfigOf<typeof mirrorSettings>;

const javaClassOf = (name: string) => ({
  reason: 'Java classes cannot be loaded',
  unless: [`org.apache.kafka.${name}`],
});

export const javaClasses = {
  'topic.filter.class': javaClassOf('connect.mirror.DefaultTopicFilter'),
  'group.filter.class': javaClassOf('connect.mirror.DefaultGroupFilter'),
  'config.property.filter.class': javaClassOf('connect.mirror.DefaultConfigPropertyFilter'),
  'forwarding.admin.class': javaClassOf('clients.admin.ForwardingAdmin'),
};

/** MirrorMaker gives each connector the settings of the other two, of its clients and of its worker. */
export const sharedSettings = [
  ...['source', 'target', 'consumer', 'producer', 'admin'].map((client) => `${client}.*`),
  ...['ssl.*', 'sasl.*', 'security.protocol', 'bootstrap.servers'],
  ...Object.keys(mirrorSettings),
  ...Object.keys(javaClasses),
  ...[
    'topics.append',
    'groups',
    'groups.exclude',
    'config.properties.exclude',
    'use.defaults.from',
    'offset.lag.max',
  ],
  ...['emit.*', 'sync.*', 'refresh.*', 'heartbeats.*', 'checkpoints.*', 'replication.factor'],
  ...[
    'clusters',
    'group.id',
    'config.providers*',
    'config.storage.*',
    'offset.storage.*',
    'status.storage.*',
  ],
  ...[
    'offset.flush.*',
    'exactly.once.source.*',
    'scheduled.rebalance.*',
    'dedicated.mode.*',
    'listeners*',
    'rest.*',
  ],
  ...['metric.*', 'metrics.*', 'add.source.alias.to.metrics', 'use.incremental.alter.configs'],
];

/** MirrorMaker switches a job off by its flag, or by a negative interval. */
export function intervalMs<Job extends string>(
  config: NoInfer<Record<`${Job}.enabled` | `${Job}.interval.seconds`, boolean | number>>,
  job: Job,
): number {
  const seconds = Number(config[`${job}.interval.seconds`]);
  return config[`${job}.enabled`] === true && seconds >= 0
    ? Math.max(100, seconds * 1000)
    : Infinity;
}
