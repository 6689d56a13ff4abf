/** Connectors. A source is an async generator of batches; a sink gets batches, one at a time. */
import type { TopicPartition } from '@odradek/client';
import type { Report } from '@odradek/world';
import type { SchemaRefusedError } from '../data/errors.ts';
import type { Position, SinkRecord, SourceRecord } from '../data/record.ts';
import type { Description } from './description.ts';
import type { Problem, ProblemReporter } from './problem.ts';
import type { ConfigOf, Properties, Settings } from './settings.ts';

export interface ConnectorContext<Config> extends ProblemReporter {
  /** The name that the user gave the connector. */
  readonly name: string;
  readonly config: Config;
  /** All settings as text, also those that the plugin does not define. */
  readonly properties: Properties;
  readonly log: Report;
  /** Aborted when the work has to stop. Everything that waits must use it. */
  readonly signal: AbortSignal;
  /** True under `connect try` and `testSource`: no record reaches a topic, so `tasks` prepares none. */
  readonly discardsRecords?: boolean;
  /** The offset that a source has stored last. Its `tasks` has this only on a worker. */
  readonly offsetOf?: (partition: Position) => Promise<Position | undefined>;
}

export interface ValidationContext {
  readonly properties: Properties;
  /** The properties of the cluster's other connectors, with their variables unresolved. */
  readonly others: readonly Properties[];
  /** Aborted when the result is no longer awaited. */
  readonly signal: AbortSignal;
}

interface Connector<Own extends Settings> extends Description<Own> {
  /** Checks that concern several settings, or the other system. Returns messages by setting. */
  validate?(config: ConfigOf<Own>, context: ValidationContext): Properties | Promise<Properties>;
  /**
   * Divides the work: for each task, the settings that it gets besides the connector's. Yield again
   * when that changes. By default a source has one task, and a sink `tasksMax` equal ones.
   */
  tasks?(
    context: ConnectorContext<ConfigOf<Own>>,
    tasksMax: number,
  ): AsyncIterable<readonly Properties[]>;
}

export interface SourceConnector<Own extends Settings = Settings> extends Connector<Own> {
  readonly type: 'source';
  /** Whether it goes on exactly after the last record of any batch, given that one's offset. */
  readonly supportsExactlyOnce?: boolean;
  /** Whether it ends transactions itself when its task has `transaction`. */
  readonly definesTransactions?: boolean;
  /** Whether its keys, values and headers are bytes already. The worker's converters then do not apply. */
  readonly hasRawRecords?: boolean;
  /** The next batch is asked for when the producer has room. Clean up in `finally`. */
  read(task: SourceTask<ConfigOf<Own>>): AsyncIterable<readonly SourceRecord[]>;
  /** What the other system keeps until this source has read it. Asked regularly, also while it does not run. */
  keptLog?(context: LookContext): Promise<KeptLog | undefined>;
  /**
   * What stays in the other system when the connector is deleted, in the order of its removal. Nothing is
   * removed for the user, since a connector that is created again must go on where this one was.
   */
  leftovers?(context: LookContext): Promise<readonly Leftover[]>;
}

/** For a look at the other system, which changes nothing there. */
export interface LookContext {
  readonly properties: Properties;
  /** Aborted when the time is up. A result that follows at once still counts. */
  readonly signal: AbortSignal;
}

export interface KeptLog {
  /** The name of the replication slot, or of what stands for one. */
  readonly slot: string;
  readonly bytes: number;
  /** More than this is a problem. */
  readonly bytesMax: number;
}

export interface Leftover {
  /** What harm it does, in a sentence. */
  readonly reason: string;
  /** In SQL. */
  readonly statements: readonly string[];
  /** Something else may need it, so the statements are shown as comments. */
  readonly mayBeShared?: boolean;
}

export type UsedTopicListener = (topic: string, first: SourceRecord) => void;

export interface SourceTask<Config> extends ConnectorContext<Config> {
  /** Under `connect try`: the source must change nothing in the other system. */
  readonly isTrial: boolean;
  /** For input that cannot become a record. Skips it if errors are tolerated, and throws otherwise. */
  reject(origin: Position, error: unknown): void;
  /** The offset that was stored last. */
  offsetOf(partition: Position): Promise<Position | undefined>;
  /** The stored offsets of all partitions, for a source that keeps state in partitions of its own. */
  storedOffsets(): Promise<readonly { readonly partition: Position; readonly offset: Position }[]>;
  /**
   * Moves an offset without a record. It is stored after the records that were yielded before. If `offsetOf`
   * has found none for the partition, a worker stores it at once, before it writes any later record,
   * unless the connector commits its own transactions.
   */
  advance(partition: Position, offset: Position): void;
  /** Stores the offsets so far, without waiting for the next commit. Under `connect try`, it stores nothing. */
  storeOffsets?(): Promise<void>;
  /**
   * Called when a record is in its topic, with its offset there; or without one, if it was dropped.
   * In a pair of sites, this and `onCommitted` wait until the standby has the record too.
   */
  onWritten(listener: (record: SourceRecord, offset: number | undefined) => void): void;
  /**
   * Called when a record cannot be converted or is too large. If the listener returns true, the source
   * tells the sender, and the task goes on without the record.
   */
  onRefused(listener: (record: SourceRecord, error: unknown) => boolean): void;
  /**
   * Called with a record whose schema a converter refuses, and the later ones of its batch and topic. If
   * the listener returns true, the source makes up for them, and the task goes on without them. What the
   * listener gives to `advance` is stored together with the batch's offsets. Only on a worker.
   */
  onSchemaRefused?(
    listener: (records: readonly SourceRecord[], error: SchemaRefusedError) => boolean,
  ): void;
  /** Called before this run's first record for a topic, if that has had records before. Only on a worker. */
  onUsedTopic?(listener: UsedTopicListener): void;
  /**
   * Like `onUsedTopic`, but each topic is checked once over all runs of a connector with one task. A run
   * without offsets begins the check, and later runs continue it, if it was begun. Only on a worker.
   */
  watchTopics?(step: 'begin' | 'continue', listener: UsedTopicListener): Promise<void>;
  /** Called when an offset is stored, so that the other system may forget what is before it. */
  onCommitted(listener: (partition: Position, offset: Position) => void): void;
  /** Only with `transaction.boundary=connector`, on a worker with exactly-once support. */
  readonly transaction?: SourceTransaction | undefined;
}

/** The batches that were yielded since the last call. Await the call before the next batch. */
export interface SourceTransaction {
  commit(): Promise<void>;
  /** Drops the records, and stores their offsets, so that they are not read again. */
  abort(): Promise<void>;
}

export interface SinkConnector<Own extends Settings = Settings> extends Connector<Own> {
  readonly type: 'sink';
  open(task: SinkTask<ConfigOf<Own>>): SinkWriter | Promise<SinkWriter>;
}

export interface SinkTask<Config> extends ConnectorContext<Config> {
  readonly taskId: number;
  /** For a record that cannot be written. Skips it if errors are tolerated, and throws otherwise. */
  reject(record: SinkRecord, error: unknown): void;
  /**
   * During `write`, for a record that has to wait for a repair. The sink must leave out this record and the
   * later ones of its partition, and write all others. It gets them again after a pause, and the status
   * has the problem until it takes them.
   */
  setAside(record: SinkRecord, problem: Problem, message: string): void;
}

export type PartitionOffset = TopicPartition & { readonly offset: number };

/** Its methods are never called at the same time. */
export interface SinkWriter {
  /**
   * The most records for one `write`. Offsets are committed and partitions handed over only between
   * calls, so a sink that sends several requests asks for the records of one.
   */
  readonly recordsMax?: number;
  /**
   * Whether a record replaces the one with the same topic, partition and offset. The task then fails
   * before it writes records of a recreated topic.
   */
  readonly isKeyedByOffset?: boolean;
  /** Whether a record replaces the one before with its key. The status then shows when keys have moved. */
  readonly replacesByKey?: boolean;
  /** Where it writes, without secrets. The status shows when a sink that `replacesByKey` goes on in another place. */
  readonly destination?: string;
  /**
   * Is told before the first records of a topic, and when the task meets a new partition. `wasRead` says
   * whether the connector had begun with the topic before this task did.
   */
  noteTopic?(
    topic: string,
    facts: { readonly partitionCount: number; readonly wasRead: boolean },
  ): void;
  /** After a `RetriableError`, it is called again with the same records. */
  write(records: readonly SinkRecord[]): void | Promise<void>;
  /**
   * Called before offsets are committed: makes what was written durable. A sink that keeps records
   * back returns the origin of the first such record of each partition; commits stop there.
   */
  flush?(): Promise<readonly PartitionOffset[] | void>;
  /** For a sink without `flush`: the origins of records that it has taken, but not written yet. Commits stop there. */
  keptBack?(): readonly PartitionOffset[];
  /** These partitions go to another task, which gets the records that were kept back again. */
  revoke?(partitions: readonly TopicPartition[]): void | Promise<void>;
  close?(): void | Promise<void>;
}

export function sourceConnector<Own extends Settings>(
  plugin: Omit<SourceConnector<Own>, 'type'>,
): SourceConnector {
  return { type: 'source', ...plugin };
}

export function sinkConnector<Own extends Settings>(
  plugin: Omit<SinkConnector<Own>, 'type'>,
): SinkConnector {
  return { type: 'sink', ...plugin };
}
