/** The group coordinator: committed offsets, and consumer and streams groups. */
import { className, INT_MAX, int, list, long, short, string } from '@odradek/world/settings';
import { atLeast, listOf, oneOfIgnoringCase } from '@odradek/world/settings/validators';
import { groupConfigs } from '../group-configs.ts';

export const groupsConfigs = {
  'group.coordinator.rebalance.protocols': list(['classic', 'consumer', 'streams'], 'MEDIUM', {
    valid: listOf(['consumer', 'classic', 'share', 'streams']),
    documentation: 'The group protocols that are served. Deprecated: features decide instead.',
  }),
  'group.coordinator.threads': int(4, 'HIGH', {
    valid: atLeast(1),
    documentation: 'Threads of the group coordinator.',
    noEffect: 'one event loop serves all groups',
  }),
  'group.coordinator.background.threads': int(2, 'HIGH', {
    valid: atLeast(1),
    documentation:
      'Threads for slow work of the group coordinator, such as matching patterns. Accepted ' +
      'for compatibility.',
    noEffect: 'one event loop serves all groups',
  }),
  'group.coordinator.append.linger.ms': int(-1, 'MEDIUM', {
    valid: atLeast(-1),
    documentation:
      'How long the coordinator gathers records before it writes them; -1 adapts to the load.',
    noEffect: 'entries of one turn of the event loop are written together',
  }),
  'group.coordinator.cached.buffer.max.bytes': int(1048588, 'MEDIUM', {
    valid: atLeast(524288),
    update: 'cluster-wide',
    documentation: 'The largest buffer that the coordinator keeps for its next write.',
    noEffect: 'nothing is kept for later use',
  }),
  'offsets.commit.timeout.ms': int(5000, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How long a commit of offsets waits for all replicas of the offsets topic.',
    noEffect: 'a write is answered when the replicas in sync have it',
  }),
  'offsets.load.buffer.size': int(5242880, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How many bytes are read at a time when groups are loaded.',
  }),
  'offsets.topic.replication.factor': short(3, 'HIGH', {
    valid: atLeast(1),
    documentation:
      'The number of replicas of the offsets topic. A cluster with fewer brokers uses as many ' +
      'as it has.',
  }),
  'offsets.topic.num.partitions': int(50, 'HIGH', {
    valid: atLeast(1),
    documentation:
      'The number of partitions of the offsets topic. It must not change after the topic ' +
      'exists.',
  }),
  'offsets.topic.segment.bytes': int(104857600, 'HIGH', {
    valid: atLeast(1),
    documentation:
      'The segment size of the offsets topic, small so that compaction and loading are fast.',
  }),
  'offsets.topic.compression.codec': int(0, 'HIGH', {
    documentation: 'The number of the codec of the offsets topic; 0 means none.',
  }),
  'offset.metadata.max.bytes': int(4096, 'HIGH', {
    documentation: 'The longest text that a consumer may attach to a committed offset.',
  }),
  'offsets.retention.minutes': int(10080, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How long the offsets of a group are kept after it has become empty.',
  }),
  'offsets.retention.check.interval.ms': long(600000, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How often the coordinator looks for offsets that have expired.',
  }),
  'group.min.session.timeout.ms': int(6000, 'MEDIUM', {
    documentation: 'The shortest session timeout that a member of a classic group may ask for.',
  }),
  'group.max.session.timeout.ms': int(1800000, 'MEDIUM', {
    documentation: 'The longest session timeout that a member of a classic group may ask for.',
  }),
  'group.initial.rebalance.delay.ms': int(3000, 'MEDIUM', {
    documentation:
      'How long an empty classic group waits for more members before its first rebalance.',
  }),
  'group.max.size': int(INT_MAX, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The most members of a classic group.',
  }),
  'group.consumer.session.timeout.ms': {
    ...groupConfigs['consumer.session.timeout.ms'],
    update: 'read-only',
  },
  'group.consumer.min.session.timeout.ms': int(45000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The shortest session timeout that a consumer group may set.',
  }),
  'group.consumer.max.session.timeout.ms': int(60000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The longest session timeout that a consumer group may set.',
  }),
  'group.consumer.heartbeat.interval.ms': {
    ...groupConfigs['consumer.heartbeat.interval.ms'],
    update: 'read-only',
  },
  'group.consumer.min.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The shortest heartbeat interval that a consumer group may set.',
  }),
  'group.consumer.max.heartbeat.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The longest heartbeat interval that a consumer group may set.',
  }),
  'group.consumer.max.size': int(INT_MAX, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The most members of a consumer group.',
  }),
  'group.consumer.assignors': list(['uniform', 'range'], 'MEDIUM', {
    valid: listOf([]),
    documentation: 'The assignors of consumer groups; the first is used when members name none.',
  }),
  'group.consumer.migration.policy': string('bidirectional', 'MEDIUM', {
    valid: oneOfIgnoringCase('DISABLED', 'DOWNGRADE', 'UPGRADE', 'BIDIRECTIONAL'),
    documentation: 'Which ways groups may change between the classic and the consumer protocol.',
  }),
  'group.consumer.assignment.interval.ms': groupConfigs['consumer.assignment.interval.ms'],
  'group.consumer.min.assignment.interval.ms': int(0, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The shortest assignment interval that a consumer group may set.',
  }),
  'group.consumer.max.assignment.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The longest assignment interval that a consumer group may set.',
  }),
  'group.consumer.assignor.offload.enable': groupConfigs['consumer.assignor.offload.enable'],
  'group.consumer.regex.refresh.interval.ms': int(600000, 'MEDIUM', {
    valid: atLeast(10000),
    internal: true,
    documentation: "How often the topics that match a group's pattern are looked up again.",
  }),
  'group.streams.session.timeout.ms': {
    ...groupConfigs['streams.session.timeout.ms'],
    update: 'read-only',
  },
  'group.streams.min.session.timeout.ms': int(45000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The shortest session timeout that a streams group may set.',
  }),
  'group.streams.max.session.timeout.ms': int(60000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The longest session timeout that a streams group may set.',
  }),
  'group.streams.heartbeat.interval.ms': {
    ...groupConfigs['streams.heartbeat.interval.ms'],
    update: 'read-only',
  },
  'group.streams.min.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The shortest heartbeat interval that a streams group may set.',
  }),
  'group.streams.max.heartbeat.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The longest heartbeat interval that a streams group may set.',
  }),
  'group.streams.max.size': int(INT_MAX, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The most members of a streams group.',
  }),
  'group.streams.num.standby.replicas': {
    ...groupConfigs['streams.num.standby.replicas'],
    update: 'read-only',
  },
  'group.streams.max.standby.replicas': int(2, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The most standby copies that a streams group may set.',
  }),
  'group.streams.initial.rebalance.delay.ms': {
    ...groupConfigs['streams.initial.rebalance.delay.ms'],
    update: 'read-only',
  },
  'group.streams.assignment.interval.ms': groupConfigs['streams.assignment.interval.ms'],
  'group.streams.min.assignment.interval.ms': int(0, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The shortest assignment interval that a streams group may set.',
  }),
  'group.streams.max.assignment.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The longest assignment interval that a streams group may set.',
  }),
  'group.streams.assignors': list(['sticky'], 'MEDIUM', {
    valid: listOf([]),
    documentation: 'The assignors of streams groups; the first is used when a group names none.',
  }),
  'group.streams.assignor.offload.enable': groupConfigs['streams.assignor.offload.enable'],
  'group.streams.rack.aware.assignment.tags': {
    ...groupConfigs['streams.rack.aware.assignment.tags'],
    update: 'read-only',
  },
  'group.streams.task.offset.interval.ms': {
    ...groupConfigs['streams.task.offset.interval.ms'],
    update: 'read-only',
  },
  'group.streams.min.task.offset.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(1),
    internal: true,
    documentation: 'The shortest interval for task offsets that a streams group may set.',
  }),
  'group.streams.num.warmup.replicas': {
    ...groupConfigs['streams.num.warmup.replicas'],
    update: 'read-only',
  },
  'group.streams.max.warmup.replicas': int(20, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    documentation: 'The most warm-up tasks that a streams group may set.',
  }),
  'group.streams.acceptable.recovery.lag': {
    ...groupConfigs['streams.acceptable.recovery.lag'],
    update: 'read-only',
  },
  'group.streams.topology.description.plugin.class': className(null, 'MEDIUM', {
    documentation:
      'The class of a Java plugin that stores descriptions of topologies, which cannot be loaded.',
  }),
} as const;
