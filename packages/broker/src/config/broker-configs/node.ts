/** The node itself: its identity, roles, threads, requests and automatic creation of topics. */
import { boolean, className, int, list, required, string } from '@odradek/world/settings';
import { atLeast, listOf, nonNull } from '@odradek/world/settings/validators';
import { topicConfigs } from '../topic-configs.ts';

export const nodeConfigs = {
  'process.roles': list(required, 'HIGH', {
    valid: listOf(['broker', 'controller']),
    documentation: 'The roles that this process plays: broker, controller, or both.',
  }),
  'node.id': int(required, 'HIGH', {
    valid: atLeast(0),
    documentation: 'The number of this node, unique among all nodes of the cluster.',
  }),
  'broker.id': int(-1, 'HIGH', {
    documentation: 'A deprecated name for node.id; when both are set they must be equal.',
  }),
  'broker.rack': string(null, 'MEDIUM', {
    documentation: 'The rack or zone of this node. Replicas of a partition are spread over racks.',
  }),
  'num.io.threads': int(8, 'HIGH', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation: 'Threads that serve requests.',
    noEffect: 'one event loop serves all requests',
  }),
  'background.threads': int(10, 'HIGH', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation: 'Threads for background work.',
    noEffect: 'background work is asynchronous',
  }),
  'request.timeout.ms': int(30000, 'HIGH', {
    documentation:
      'How long a request of this node to another one waits for its answer before it is tried ' +
      'again or fails.',
  }),
  'delete.topic.enable': boolean(true, 'HIGH', {
    documentation: 'Whether topics may be deleted by clients.',
  }),
  'controlled.shutdown.enable': boolean(true, 'MEDIUM', {
    documentation: 'Whether a stopping broker first hands its leaderships to other brokers.',
    noEffect: 'a broker that stops always hands its leaderships over',
  }),
  'auto.create.topics.enable': boolean(true, 'HIGH', {
    documentation: 'Whether a topic that a client asks for and that does not exist is created.',
  }),
  'num.partitions': int(1, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The number of partitions of a new topic when its creator names none.',
  }),
  'create.topic.policy.class.name': className(null, 'LOW', {
    documentation:
      'A class that may refuse the creation of a topic. It belongs in the configuration of ' +
      'the controllers.',
  }),
  'alter.config.policy.class.name': className(null, 'LOW', {
    documentation:
      'A class that may refuse a change of configuration. It belongs in the configuration of ' +
      'the controllers.',
  }),
  'config.providers': list([], 'LOW', {
    valid: listOf([], { mayBeEmpty: true }),
    update: 'cluster-wide',
    documentation: 'Names of the providers that resolve variables in values, such as file and env.',
  }),
  'authorizer.class.name': string('', 'LOW', {
    valid: nonNull,
    documentation:
      'The authorizer that checks permissions. Empty means that every request is allowed.',
  }),
  'message.max.bytes': {
    ...topicConfigs['max.message.bytes'],
    importance: 'HIGH',
    documentation:
      'The largest record batch that is accepted, after compression. Topics override it with max.message.bytes.',
  },
  'max.decompressed.message.bytes': topicConfigs['max.decompressed.message.bytes'],
  'fetch.max.bytes': int(57671680, 'MEDIUM', {
    valid: atLeast(1024),
    documentation:
      'The most bytes that one fetch answers, except that a first batch is always given ' +
      'whole.',
  }),
  'max.incremental.fetch.session.cache.slots': int(1000, 'MEDIUM', {
    valid: atLeast(0),
    documentation:
      'The number of incremental fetch sessions that are kept; others must ask for all ' +
      'partitions each time.',
  }),
  'max.request.partition.size.limit': int(2000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The most partitions that one page of a topic description may hold.',
  }),
  'compression.type': { ...topicConfigs['compression.type'], importance: 'HIGH' },
  'compression.gzip.level': topicConfigs['compression.gzip.level'],
  'compression.lz4.level': topicConfigs['compression.lz4.level'],
  'compression.zstd.level': topicConfigs['compression.zstd.level'],
  'unstable.api.versions.enable': boolean(false, 'HIGH', {
    internal: true,
    documentation: 'Whether versions of APIs that are still in development are offered to clients.',
  }),
  'unstable.feature.versions.enable': boolean(false, 'HIGH', {
    internal: true,
    documentation: 'Whether versions of features that are still in development may be used.',
  }),
} as const;
