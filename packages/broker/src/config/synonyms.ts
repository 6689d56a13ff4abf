/**
 * Settings with several names, and their precedence. There are three cases: a broker setting in several
 * units (`log.roll.ms`, `log.roll.hours`), the value of a broker setting for one listener
 * (`listener.name.x.…`), and the broker setting that is the default of a topic or group setting.
 *
 * Spec: KIP-226.
 */
import type { BrokerConfigName } from './broker-configs/all.ts';
import type { GroupConfigName } from './group-configs.ts';
import type { TopicConfigName } from './topic-configs.ts';

const units: readonly (readonly string[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
];
const flush: readonly string[] = ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms'];

const inUnits = new Map(units.flatMap((names) => names.map((name) => [name, names] as const)));
// In this direction only: the scheduler's interval is a setting of its own, which serves as the default.
inUnits.set('log.flush.interval.ms', flush);

const listenerForm = /^listener\.name\.[^.]*\.(.*)$/;

/** Settings that a listener can have for each mechanism: `….plain.sasl.jaas.config`. */
const perMechanism = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.server.callback.handler.class',
  'connections.max.reauth.ms',
] as const;

interface SynonymOptions {
  /** Whether the value for a listener also counts as a synonym. */
  readonly listeners: boolean;
}

/** All names of a broker setting, the one with the highest precedence first. */
export function brokerSynonyms(name: string, options: SynonymOptions): readonly string[] {
  const found = inUnits.get(name);
  if (found !== undefined) return found;
  if (!options.listeners) return [name];
  const base = listenerBaseName(name);
  if (base === undefined) return [name];
  return [name, perMechanism.find((suffix) => base.endsWith(suffix)) ?? base];
}

/** Returns `ssl.keystore.location` for `listener.name.external.ssl.keystore.location`. */
export function listenerBaseName(name: string): string | undefined {
  return listenerForm.exec(name)?.[1];
}

/** The broker setting with the default of each topic setting; other topic settings have none. */
export const topicToBroker: Readonly<Partial<Record<TopicConfigName, BrokerConfigName>>> = {
  'segment.bytes': 'log.segment.bytes',
  'segment.ms': 'log.roll.ms',
  'segment.jitter.ms': 'log.roll.jitter.ms',
  'segment.index.bytes': 'log.index.size.max.bytes',
  'flush.messages': 'log.flush.interval.messages',
  'flush.ms': 'log.flush.interval.ms',
  'retention.bytes': 'log.retention.bytes',
  'retention.ms': 'log.retention.ms',
  'max.message.bytes': 'message.max.bytes',
  'max.decompressed.message.bytes': 'max.decompressed.message.bytes',
  'index.interval.bytes': 'log.index.interval.bytes',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'max.compaction.lag.ms': 'log.cleaner.max.compaction.lag.ms',
  'file.delete.delay.ms': 'log.segment.delete.delay.ms',
  'min.cleanable.dirty.ratio': 'log.cleaner.min.cleanable.ratio',
  'cleanup.policy': 'log.cleanup.policy',
  'unclean.leader.election.enable': 'unclean.leader.election.enable',
  'min.insync.replicas': 'min.insync.replicas',
  'compression.type': 'compression.type',
  'compression.gzip.level': 'compression.gzip.level',
  'compression.lz4.level': 'compression.lz4.level',
  'compression.zstd.level': 'compression.zstd.level',
  preallocate: 'log.preallocate',
  'message.timestamp.type': 'log.message.timestamp.type',
  'message.timestamp.before.max.ms': 'log.message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms': 'log.message.timestamp.after.max.ms',
  'local.retention.ms': 'log.local.retention.ms',
  'local.retention.bytes': 'log.local.retention.bytes',
  'remote.copy.lag.ms': 'log.remote.copy.lag.ms',
  'remote.copy.lag.bytes': 'log.remote.copy.lag.bytes',
};

/** All broker settings that can change the defaults of topics, in all units. */
export const inheritedByTopics: ReadonlySet<string> = new Set(
  Object.values(topicToBroker).flatMap((name) => brokerSynonyms(name, { listeners: false })),
);

/** The broker setting with the default of each group setting. */
export const groupToBroker: Readonly<Partial<Record<GroupConfigName, BrokerConfigName>>> = {
  'consumer.session.timeout.ms': 'group.consumer.session.timeout.ms',
  'consumer.heartbeat.interval.ms': 'group.consumer.heartbeat.interval.ms',
  'consumer.assignment.interval.ms': 'group.consumer.assignment.interval.ms',
  'consumer.assignor.offload.enable': 'group.consumer.assignor.offload.enable',
  'share.session.timeout.ms': 'group.share.session.timeout.ms',
  'share.heartbeat.interval.ms': 'group.share.heartbeat.interval.ms',
  'share.record.lock.duration.ms': 'group.share.record.lock.duration.ms',
  'share.delivery.count.limit': 'group.share.delivery.count.limit',
  'share.partition.max.record.locks': 'group.share.partition.max.record.locks',
  'share.assignment.interval.ms': 'group.share.assignment.interval.ms',
  'share.assignor.offload.enable': 'group.share.assignor.offload.enable',
  'streams.session.timeout.ms': 'group.streams.session.timeout.ms',
  'streams.heartbeat.interval.ms': 'group.streams.heartbeat.interval.ms',
  'streams.num.standby.replicas': 'group.streams.num.standby.replicas',
  'streams.initial.rebalance.delay.ms': 'group.streams.initial.rebalance.delay.ms',
  'streams.assignment.interval.ms': 'group.streams.assignment.interval.ms',
  'streams.assignor.name': 'group.streams.assignors',
  'streams.assignor.offload.enable': 'group.streams.assignor.offload.enable',
  'streams.rack.aware.assignment.tags': 'group.streams.rack.aware.assignment.tags',
  'streams.task.offset.interval.ms': 'group.streams.task.offset.interval.ms',
  'streams.num.warmup.replicas': 'group.streams.num.warmup.replicas',
  'streams.acceptable.recovery.lag': 'group.streams.acceptable.recovery.lag',
};
