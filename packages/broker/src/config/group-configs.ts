/** The settings of a group. Most of them also define the broker setting that gives their default. */
import { boolean, int, list, long, string } from '@odradek/world/settings';
import { atLeast, listOf, oneOf } from '@odradek/world/settings/validators';
import { shareOffsetReset } from './validators.ts';

const assignorOffload = boolean(true, 'MEDIUM', {
  internal: true,
  update: 'cluster-wide',
  documentation: 'Whether assignments are computed on a background thread.',
  noEffect: 'one event loop serves all groups',
});

export const groupConfigs = {
  'consumer.session.timeout.ms': int(45000, 'MEDIUM', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation: 'A member of a consumer group that was silent for this long is removed.',
  }),
  'consumer.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation:
      'How often members of consumer groups send heartbeats; ten times as often during a rebalance.',
  }),
  'consumer.assignment.interval.ms': int(1000, 'MEDIUM', {
    valid: atLeast(0),
    update: 'cluster-wide',
    documentation: 'The shortest time between two assignments of a consumer group.',
  }),
  'consumer.assignor.offload.enable': assignorOffload,
  'share.session.timeout.ms': int(45000, 'MEDIUM', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation: 'A member of a share group that was silent for this long is removed.',
  }),
  'share.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation:
      'How often members of share groups send heartbeats; ten times as often during a rebalance.',
  }),
  'share.assignment.interval.ms': int(1000, 'MEDIUM', {
    valid: atLeast(0),
    update: 'cluster-wide',
    documentation: 'The shortest time between two assignments of a share group.',
  }),
  'share.assignor.offload.enable': assignorOffload,
  'share.record.lock.duration.ms': int(30000, 'MEDIUM', {
    valid: atLeast(1000),
    update: 'cluster-wide',
    documentation:
      'How long a delivered record belongs to its consumer before it is delivered again.',
  }),
  'share.delivery.count.limit': int(5, 'MEDIUM', {
    valid: atLeast(2),
    update: 'cluster-wide',
    documentation: 'How often a record is delivered at most before it is given up.',
  }),
  'share.partition.max.record.locks': int(2000, 'MEDIUM', {
    valid: atLeast(100),
    update: 'cluster-wide',
    documentation: 'The most records of a partition that may be locked at a time.',
  }),
  'share.auto.offset.reset': string('latest', 'MEDIUM', {
    valid: shareOffsetReset,
    update: 'cluster-wide',
    documentation:
      'Where a share group begins to read a partition: the latest, the earliest, or a ' +
      'duration back.',
  }),
  'share.isolation.level': string('read_uncommitted', 'MEDIUM', {
    valid: oneOf('read_committed', 'read_uncommitted'),
    update: 'cluster-wide',
    documentation: 'Whether a share group sees records of transactions that are not committed.',
  }),
  'share.renew.acknowledge.enable': boolean(true, 'MEDIUM', {
    update: 'cluster-wide',
    documentation: 'Whether members may renew the locks of their records.',
  }),
  'share.redelivery.backoff.ms': int(0, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    update: 'cluster-wide',
    documentation:
      'How long a record that came back rests before it is delivered again; twice as long after ' +
      'each further delivery. Our own, not of Kafka.',
  }),
  'share.redelivery.backoff.max.ms': int(60000, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    update: 'cluster-wide',
    documentation: 'The longest rest of a record that came back. Our own, not of Kafka.',
  }),
  'errors.deadletterqueue.topic.name': string('', 'MEDIUM', {
    update: 'cluster-wide',
    documentation:
      'Where records go that a share group has given up: rejected by its consumers, or delivered ' +
      'as often as is allowed. Empty: nowhere.',
  }),
  'errors.deadletterqueue.copy.record.enable': boolean(false, 'MEDIUM', {
    update: 'cluster-wide',
    documentation:
      'Whether dead letters have the key and the value of the record, and not only headers that ' +
      'say which it was.',
  }),
  'streams.session.timeout.ms': int(45000, 'MEDIUM', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation: 'A member of a streams group that was silent for this long is removed.',
  }),
  'streams.heartbeat.interval.ms': int(5000, 'MEDIUM', {
    valid: atLeast(1),
    update: 'cluster-wide',
    documentation:
      'How often members of streams groups send heartbeats; ten times as often during a rebalance.',
  }),
  'streams.assignment.interval.ms': int(1000, 'MEDIUM', {
    valid: atLeast(0),
    update: 'cluster-wide',
    documentation: 'The shortest time between two assignments of a streams group.',
  }),
  'streams.num.standby.replicas': int(0, 'MEDIUM', {
    valid: atLeast(0),
    update: 'cluster-wide',
    documentation: 'The number of standby copies of each stateful task.',
  }),
  'streams.initial.rebalance.delay.ms': int(3000, 'MEDIUM', {
    valid: atLeast(0),
    update: 'cluster-wide',
    documentation:
      'How long an empty streams group waits for more members before its first assignment.',
  }),
  'streams.assignor.name': string(null, 'MEDIUM', {
    update: 'cluster-wide',
    documentation: 'The assignor of a streams group, out of group.streams.assignors.',
    noEffect: 'sticky is the only assignor',
  }),
  'streams.assignor.offload.enable': assignorOffload,
  'streams.rack.aware.assignment.tags': list([], 'LOW', {
    valid: listOf([], { mayBeEmpty: true }),
    update: 'cluster-wide',
    documentation:
      'The client tags that members should have; a member without one is told so. The sticky ' +
      'assignor does not place tasks by them.',
  }),
  'streams.task.offset.interval.ms': int(60000, 'MEDIUM', {
    valid: atLeast(1),
    internal: true,
    update: 'cluster-wide',
    documentation: 'How often members report the changelog offsets of their tasks.',
  }),
  'streams.num.warmup.replicas': int(2, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    update: 'cluster-wide',
    documentation: 'The most warm-up tasks of a streams group at a time.',
    noEffect: 'the sticky assignor assigns no warm-up tasks',
  }),
  'streams.acceptable.recovery.lag': long(10000, 'MEDIUM', {
    valid: atLeast(0),
    internal: true,
    update: 'cluster-wide',
    documentation:
      'How many offsets a task may be behind its changelog and count as caught up. Members are told it.',
  }),
} as const;

export type GroupConfigName = keyof typeof groupConfigs;
