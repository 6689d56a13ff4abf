/**
 * A sink that reads its topics itself, as bytes, and stores its offsets together with its data.
 * Converters and transforms do not apply to it, and its offsets cannot be changed through the worker.
 */
import type { Client, ConsumerOptions, TopicPartition } from '@odradek/client';
import type { RecordView } from '@odradek/wire/records';
import { ConfigError } from '../data/errors.ts';
import type { ConnectorContext, SinkConnector, SourceConnector } from './connector.ts';
import type { ConfigOf, Settings } from './settings.ts';

export interface BlockSinkConnector<Own extends Settings = Settings> extends SinkConnector<Own> {
  /** A worker calls it in place of `open`. Resolves after the task's signal is aborted. */
  readBlocks(task: BlockSinkTask<ConfigOf<Own>>): Promise<void>;
}

export interface Gauge {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export interface BadRecord {
  readonly record: RecordView;
  readonly error: unknown;
}

export interface BlockSinkTask<Config> extends ConnectorContext<Config> {
  readonly client: Client;
  /** The worker's, with the connector's overrides. Offsets in the group only serve to show the lag. */
  readonly consumerOptions: ConsumerOptions & { readonly groupId: string };
  /** The names in `topics`, or the topics that `topics.regex` matches now. */
  topics(): Promise<readonly string[]>;
  /** Rejects unless the worker is still in its group. Call it before fencing an earlier task. */
  confirmOwnership(): Promise<void>;
  /** Throws if the other site of a pair may have taken over. Call it just before a write becomes visible. */
  demandLease(): void;
  /** For records that were read. Skips the bad ones if errors are tolerated, and rejects otherwise. */
  onRead(partition: TopicPartition, count: number, bad: readonly BadRecord[]): Promise<void>;
  /** Call it before offsets are stored, so that no problem about their records can be forgotten. */
  saveProblems(): Promise<void>;
  onStored(recordCount: number): void;
  /** Replaces the task's own metrics. They get the label `connector`. */
  setGauges(gauges: readonly Gauge[]): void;
}

export function blockSinkConnector<Own extends Settings>(
  plugin: Omit<BlockSinkConnector<Own>, 'type' | 'open'>,
): BlockSinkConnector {
  const transforms = {
    reason: 'this sink reads the bytes of records directly, so it cannot apply transforms',
    unless: [''],
  };
  const open = (): never => {
    throw new ConfigError(`${plugin.name} reads its topics itself, so only a worker can run it`);
  };
  return { type: 'sink', open, ...plugin, unsupported: { transforms, ...plugin.unsupported } };
}

export function isBlockSink(
  connector: SinkConnector | SourceConnector | undefined,
): connector is BlockSinkConnector {
  return connector?.type === 'sink' && 'readBlocks' in connector;
}
