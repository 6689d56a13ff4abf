/**
 * The settings of one topic, which take precedence over those of the broker, and the numbers that a log
 * needs.
 */
import type { CompressionPolicy, LogConfig } from '@odradek/log';
import {
  type ConfigValue,
  type Definitions,
  required,
  type ValueOf,
} from '@odradek/world/settings';
import { type ReadValue, readValues, valueText } from '@odradek/world/settings/values';
import type { BrokerValues } from './broker-values.ts';
import { type SchemaContract, schemaContractOf } from './schema-contract.ts';
import { topicToBroker } from './synonyms.ts';
import { type TopicConfigName, topicConfigs } from './topic-configs.ts';

type TopicConfigs = typeof topicConfigs;
const definitions: Definitions = topicConfigs;

export class TopicValues {
  readonly contract: SchemaContract | undefined;
  readonly #broker: BrokerValues;
  readonly #own: ReadonlyMap<string, ReadValue>;
  #logConfig: LogConfig | undefined;

  /** Throws `ConfigError`. Ignores names that are not topic settings. */
  constructor(broker: BrokerValues, overrides: ReadonlyMap<string, string>) {
    this.#broker = broker;
    this.#own = readValues(definitions, overrides);
    this.contract = schemaContractOf(this);
  }

  get<Name extends TopicConfigName>(name: Name): ValueOf<TopicConfigs[Name]> {
    // All sources have the type of the definition; a test checks that of the broker settings.
    return this.#value(name) as ValueOf<TopicConfigs[Name]>;
  }

  /** Whether the topic has the setting itself, so that it is the same on all brokers. */
  isOwn(name: TopicConfigName): boolean {
    return this.#own.has(name);
  }

  /** The value in DescribeConfigs. */
  shownText(name: string): string | null {
    const own = this.#own.get(name);
    if (own !== undefined) return own.text;
    const type = definitions[name]?.type;
    if (type === undefined || !isTopicConfig(name)) return null;
    const brokerName = topicToBroker[name];
    const asSet = brokerName === undefined ? undefined : this.#broker.shownText(brokerName);
    const isDerived = derived(name) || (name === 'cleanup.policy' && this.ignoresDefaultCompaction);
    return isDerived || asSet === undefined ? valueText(type, this.#value(name)) : asSet;
  }

  #value(name: TopicConfigName): ConfigValue {
    const own = this.#own.get(name);
    if (own !== undefined) return own.value;
    if (name === 'cleanup.policy' && this.ignoresDefaultCompaction)
      return this.#broker.get('log.cleanup.policy').filter((policy) => policy !== 'compact');
    const brokerName = topicToBroker[name];
    if (brokerName !== undefined) return fromBroker(this.#broker, name) ?? null;
    const fallback = topicConfigs[name].default;
    return fallback === required ? null : fallback;
  }

  /** A tiered topic is never compacted, but a broker's default can change after the topic was checked. */
  get ignoresDefaultCompaction(): boolean {
    return (
      !this.isOwn('cleanup.policy') &&
      this.get('remote.storage.enable') &&
      this.#broker.get('log.cleanup.policy').includes('compact')
    );
  }

  get isUploaded(): boolean {
    return this.get('remote.storage.enable') && !this.get('remote.log.copy.disable');
  }

  /** How long, or for how many newer bytes, an upload is delayed. Infinity sets no limit. */
  get copyLag(): { readonly ms: number; readonly bytes: number } {
    const resolved = (unit: 'ms' | 'bytes'): number => {
      const lag = this.get(unit === 'ms' ? 'remote.copy.lag.ms' : 'remote.copy.lag.bytes');
      if (lag >= 0) return lag;
      const local = this.get(`local.retention.${unit}`);
      const retention = local === -2 ? this.get(`retention.${unit}`) : local;
      return retention < 0 ? Number.POSITIVE_INFINITY : retention;
    };
    return { ms: resolved('ms'), bytes: resolved('bytes') };
  }

  get isRemoteDeleted(): boolean {
    return !this.get('remote.storage.enable') && this.get('remote.log.delete.on.disable');
  }

  get logConfig(): LogConfig {
    this.#logConfig ??= this.#makeLogConfig();
    return this.#logConfig;
  }

  #makeLogConfig(): LogConfig {
    const policy = this.get('cleanup.policy');
    const timestampType = this.get('message.timestamp.type');
    const maxCompactionLagMs = this.get('max.compaction.lag.ms');
    const segmentMs = this.get('segment.ms');
    const mustRoll = policy.includes('compact') && maxCompactionLagMs > 0;
    return {
      // Apache Kafka's tests create small segments with the internal setting.
      segmentBytes: this.get('internal.segment.bytes') ?? this.get('segment.bytes'),
      // The active segment is never compacted, so it must be rolled in time.
      segmentMs: mustRoll ? Math.min(maxCompactionLagMs, segmentMs) : segmentMs,
      segmentJitterMs: this.get('segment.jitter.ms'),
      indexIntervalBytes: this.get('index.interval.bytes'),
      segmentIndexBytes: this.get('segment.index.bytes'),
      retentionMs: this.get('retention.ms'),
      retentionBytes: this.get('retention.bytes'),
      maxMessageBytes: this.get('max.message.bytes'),
      decompressedRecordBytesMax: this.get('max.decompressed.message.bytes'),
      timestampType: timestampType === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime',
      timestampBeforeMaxMs: this.get('message.timestamp.before.max.ms'),
      timestampAfterMaxMs: this.get('message.timestamp.after.max.ms'),
      compressionType: compressionPolicy(this.get('compression.type')),
      gzipLevel: this.get('compression.gzip.level'),
      lz4Level: this.get('compression.lz4.level'),
      zstdLevel: this.get('compression.zstd.level'),
      cleanupDelete: policy.includes('delete'),
      cleanupCompact: policy.includes('compact'),
      minCleanableDirtyRatio: this.get('min.cleanable.dirty.ratio'),
      minCompactionLagMs: this.get('min.compaction.lag.ms'),
      maxCompactionLagMs,
      deleteRetentionMs: this.get('delete.retention.ms'),
      flushMessages: this.get('flush.messages'),
      flushMs: this.get('flush.ms'),
      fileDeleteDelayMs: this.get('file.delete.delay.ms'),
      preallocate: this.get('preallocate'),
    };
  }
}

export function isTopicConfig(name: string): name is TopicConfigName {
  return Object.hasOwn(topicConfigs, name);
}

/** Whether the broker setting has several units, so that its text must be computed. */
function derived(name: TopicConfigName): boolean {
  return (
    name === 'segment.ms' ||
    name === 'segment.jitter.ms' ||
    name === 'retention.ms' ||
    name === 'flush.ms'
  );
}

function fromBroker(broker: BrokerValues, name: TopicConfigName): ConfigValue | undefined {
  if (name === 'segment.ms') return broker.logRollMs;
  if (name === 'segment.jitter.ms') return broker.logRollJitterMs;
  if (name === 'retention.ms') return broker.logRetentionMs;
  if (name === 'flush.ms') return broker.logFlushMs;
  const brokerName = topicToBroker[name];
  return brokerName === undefined ? undefined : broker.get(brokerName);
}

function compressionPolicy(text: string): CompressionPolicy {
  switch (text) {
    case 'uncompressed':
    case 'gzip':
    case 'snappy':
    case 'lz4':
    case 'zstd':
      return text;
    default:
      return 'producer';
  }
}
