/** Share groups, and the share coordinator. */
import { boolean, int, list, short, string } from '@odradek/world/settings';
import { atLeast, between, listOf } from '@odradek/world/settings/validators';
import { groupConfigs } from '../group-configs.ts';

export const shareGroupsConfigs = {
  'group.share.session.timeout.ms': {
    ...groupConfigs['share.session.timeout.ms'],
    update: 'read-only',
  },
  'group.share.min.session.timeout.ms': int(45000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The shortest session timeout that a share group may set.',
  }),
  'group.share.max.session.timeout.ms': int(60000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The longest session timeout that a share group may set.',
  }),
  'group.share.heartbeat.interval.ms': {
    ...groupConfigs['share.heartbeat.interval.ms'],
    update: 'read-only',
  },
  'group.share.min.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The shortest heartbeat interval that a share group may set.',
  }),
  'group.share.max.heartbeat.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The longest heartbeat interval that a share group may set.',
  }),
  'group.share.max.size': int(200, 'MEDIUM', {
    valid: between(1, 1000),
    documentation: 'The most members of a share group.',
  }),
  'group.share.assignors': list(['simple'], 'MEDIUM', {
    valid: listOf([]),
    documentation: 'The assignors of share groups; the first is used.',
  }),
  'group.share.assignment.interval.ms': groupConfigs['share.assignment.interval.ms'],
  'group.share.min.assignment.interval.ms': int(0, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The shortest assignment interval that a share group may set.',
  }),
  'group.share.max.assignment.interval.ms': int(15000, 'MEDIUM', {
    valid: atLeast(0),
    documentation: 'The longest assignment interval that a share group may set.',
  }),
  'group.share.assignor.offload.enable': groupConfigs['share.assignor.offload.enable'],
  'group.share.initialize.retry.interval.ms': int(30000, 'LOW', {
    valid: atLeast(1),
    internal: true,
    documentation:
      'How often the state of newly shared partitions is initialised again when it failed.',
  }),
  'group.share.delivery.count.limit': int(5, 'MEDIUM', {
    valid: between(2, 10),
    documentation: 'How often a record is delivered at most before it is given up.',
  }),
  'group.share.min.delivery.count.limit': int(2, 'MEDIUM', {
    valid: between(2, 5),
    documentation: 'The lowest limit of deliveries that a share group may set.',
  }),
  'group.share.max.delivery.count.limit': int(10, 'MEDIUM', {
    valid: between(5, 25),
    documentation: 'The highest limit of deliveries that a share group may set.',
  }),
  'group.share.record.lock.duration.ms': int(30000, 'MEDIUM', {
    valid: between(1000, 3600000),
    documentation:
      'How long a delivered record belongs to its consumer before it is delivered again.',
  }),
  'group.share.min.record.lock.duration.ms': int(15000, 'MEDIUM', {
    valid: between(1000, 30000),
    documentation: 'The shortest lock that a share group may set.',
  }),
  'group.share.max.record.lock.duration.ms': int(60000, 'MEDIUM', {
    valid: between(30000, 3600000),
    documentation: 'The longest lock that a share group may set.',
  }),
  'group.share.partition.max.record.locks': int(2000, 'MEDIUM', {
    valid: between(100, 10000),
    documentation: 'The most records of a partition that may be locked at a time.',
  }),
  'group.share.min.partition.max.record.locks': int(100, 'MEDIUM', {
    valid: between(100, 2000),
    documentation: 'The lowest limit of locked records that a share group may set.',
  }),
  'group.share.max.partition.max.record.locks': int(4000, 'MEDIUM', {
    valid: between(2000, 10000),
    documentation: 'The highest limit of locked records that a share group may set.',
  }),
  'group.share.max.share.sessions': int(2000, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'The most share sessions that a broker keeps.',
  }),
  'group.share.persister.class.name': string(
    'org.apache.kafka.server.share.persister.DefaultStatePersister',
    'MEDIUM',
    {
      internal: true,
      documentation: 'The class that stores the state of shared partitions.',
      noEffect: 'the state is always kept in __share_group_state',
    },
  ),
  'errors.deadletterqueue.topic.name.prefix': string('dlq.', 'MEDIUM', {
    update: 'cluster-wide',
    documentation: 'What the names of topics for dead letters must begin with; may be empty.',
  }),
  'errors.deadletterqueue.auto.create.topics.enable': boolean(false, 'MEDIUM', {
    update: 'cluster-wide',
    documentation: 'Whether a topic for dead letters is created when it is first needed.',
  }),
  'group.share.dlq.manager.class.name': string(
    'org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager',
    'MEDIUM',
    {
      internal: true,
      documentation: 'The class that writes dead letters.',
      noEffect: 'dead letters are always written to the topic that the group names',
    },
  ),
  'share.fetch.purgatory.purge.interval.requests': int(1000, 'MEDIUM', {
    documentation: 'Answered share fetches are swept from memory after this many.',
    noEffect: 'the state is always kept in __share_group_state',
  }),
  'share.coordinator.state.topic.num.partitions': int(50, 'HIGH', {
    valid: atLeast(1),
    documentation:
      'The number of partitions of the share state topic. It must not change after the topic ' +
      'exists.',
  }),
  'share.coordinator.state.topic.replication.factor': short(3, 'HIGH', {
    valid: atLeast(1),
    documentation:
      'The number of replicas of the share state topic. A cluster with fewer brokers uses as ' +
      'many as it has.',
  }),
  'share.coordinator.state.topic.min.isr': short(2, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How many replicas of the share state topic must be in sync for a write.',
  }),
  'share.coordinator.state.topic.segment.bytes': int(104857600, 'HIGH', {
    valid: atLeast(1),
    documentation: 'The segment size of the share state topic.',
  }),
  'share.coordinator.state.topic.compression.codec': int(0, 'HIGH', {
    documentation: 'The number of the codec of the share state topic; 0 means none.',
  }),
  'share.coordinator.state.topic.prune.interval.ms': int(300000, 'LOW', {
    valid: atLeast(1),
    internal: true,
    documentation:
      'How often records of the share state topic that nothing needs any more are deleted.',
  }),
  'share.coordinator.cold.partition.snapshot.interval.ms': int(300000, 'LOW', {
    valid: atLeast(1),
    internal: true,
    documentation:
      'How often a partition without changes writes its state again, so that older records ' +
      'can go.',
  }),
  'share.coordinator.threads': int(1, 'MEDIUM', {
    valid: atLeast(1),
    documentation: 'Threads of the share coordinator.',
    noEffect: 'one event loop serves all groups',
  }),
  'share.coordinator.snapshot.update.records.per.snapshot': int(500, 'MEDIUM', {
    valid: between(0, 500),
    documentation:
      "How many updates are written between two full snapshots of a partition's state.",
  }),
  'share.coordinator.load.buffer.size': int(5242880, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How many bytes are read at a time when share state is loaded.',
  }),
  'share.coordinator.append.linger.ms': int(-1, 'MEDIUM', {
    valid: atLeast(-1),
    documentation:
      'How long the share coordinator gathers records before it writes them; -1 adapts to the ' +
      'load.',
    noEffect: 'entries of one turn of the event loop are written together',
  }),
  'share.coordinator.write.timeout.ms': int(5000, 'HIGH', {
    valid: atLeast(1),
    documentation: 'How long a write of share state waits for all replicas.',
    noEffect: 'a write is answered when the replicas in sync have it',
  }),
  'share.coordinator.cached.buffer.max.bytes': int(1048588, 'MEDIUM', {
    valid: atLeast(524288),
    update: 'cluster-wide',
    documentation: 'The largest buffer that the share coordinator keeps for its next write.',
    noEffect: 'nothing is kept for later use',
  }),
} as const;
