/**
 * One task of a source. An offset is stored only after all records before it are written; with
 * exactly-once support, in the same transaction as they are (KIP-618).
 */
import {
  type Admin,
  isBrokerError,
  NoSuchPartitionError,
  type Producer,
  UsageError,
} from '@odradek/client';
import { sourceSettings } from '../config/connector-settings.ts';
import { DataError, SchemaRefusedError } from '../data/errors.ts';
import type { Position, SourceRecord } from '../data/record.ts';
import type { SourceConnector, SourceTransaction } from '../plugin/connector.ts';
import { Positions, partitionKey } from '../plugin/positions.ts';
import { parseConfig } from '../plugin/settings.ts';
import type { SourceOffsets } from '../storage/source-offsets.ts';
import { Serial, untilAborted } from '../waiting.ts';
import { Confirmations } from './confirmations.ts';
import { KeyPartitions } from './key-partitions.ts';
import { Pipeline } from './pipeline.ts';
import { topicMissing } from './problem-kinds.ts';
import { withKeyAdvice, withSizeAdvice } from './refusal-advice.ts';
import { demandLease } from './site-lease.ts';
import { Outgoing, type Stage, type StageName, sourceStages } from './stages.ts';
import type { TaskParts } from './task.ts';
import { createTopic } from './topic-creation.ts';
import { UsedTopics } from './used-topics.ts';

interface SourceParts extends TaskParts {
  readonly offsets: SourceOffsets;
  /** With exactly-once support. `claim` makes the producer the only one that writes for this task. */
  readonly transactions:
    | { readonly id: string; claim(producer: Producer): Promise<void> }
    | undefined;
}

/** What becomes of the records whose offsets are committed. */
type Outcome = 'keep' | 'drop';

type SchemaListener = (records: readonly SourceRecord[], error: SchemaRefusedError) => boolean;

const rawConverters = Object.fromEntries(
  ['key', 'value', 'header'].map((part) => [`${part}.converter`, 'ByteArrayConverter']),
);
const TOPIC_NAME = /^(?!\.\.?$)[\w.-]{1,249}$/;
/** About what a record or an offset takes in memory, besides its value. */
const OVERHEAD_BYTES = 200;
const reading = { kind: 'TASK_POLL', className: 'Source', setting: 'the source' };
const producing = { kind: 'KAFKA_PRODUCE', className: 'Producer', setting: 'the producer' };

/** Resolves after the context's signal is aborted. */
export async function runSource(connector: SourceConnector, parts: SourceParts): Promise<void> {
  const { setup, context, taskId, transactions } = parts;
  const stages = await sourceStages(
    setup,
    {
      ...(connector.hasRawRecords && rawConverters),
      ...context.properties,
    },
    context,
  );
  using stack = new DisposableStack();
  const { signal: ended } = stack.adopt(new AbortController(), (each) => each.abort());
  await using client = setup.clients.open(
    `connector-producer-${context.name}-${taskId}`,
    'producer',
    context.properties,
  );
  const producer = client.producer({
    ...setup.clients.producerOptions(context.properties),
    ...(transactions && { transactionalId: transactions.id }),
    onTopicMissing: (topic, { isMissing }) => {
      const problem = `the topic ${topic} was deleted, and the broker does not create topics`;
      parts.problems.set(topicMissing(topic), isMissing ? problem : undefined);
    },
  });
  // A task that has been replaced must not go on writing when a broker comes back.
  void untilAborted(context.signal).then(async () => {
    if (await setup.time.pause(setup.config['task.shutdown.graceful.timeout.ms'], ended))
      await producer.close({ timeoutMs: 0 }).catch(() => undefined);
  });
  await transactions?.claim(producer);
  const keys = new KeyPartitions(
    parts.workerOffsets,
    client.admin(),
    context,
    parts.setup.time.clock,
  );
  await new SourceLoop(parts, { producer, admin: client.admin() }, stages, keys)
    .run(connector)
    .catch((error: unknown) => {
      throw withKeyAdvice(error);
    });
}

class SourceLoop {
  readonly #parts: SourceParts;
  readonly #producer: Producer;
  readonly #usedTopics: UsedTopics;
  readonly #pipeline: Pipeline<Outgoing>;
  readonly #keys: KeyPartitions;
  readonly #serial = new Serial();
  readonly #failed = new AbortController();
  readonly #topics = new Set<string>();
  readonly #onWritten: ((record: SourceRecord, offset: number | undefined) => void)[] = [];
  readonly #onCommitted: ((partition: Position, offset: Position) => void)[] = [];
  readonly #onRefused: ((record: SourceRecord, error: unknown) => boolean)[] = [];
  /** Unlike `#onRefused`, these need no result of each send. */
  readonly #onSchemaRefused: SchemaListener[] = [];
  /** The offsets of all that the producer has got. */
  readonly #sent = new Positions();
  /** Offsets without records. They count once the batch before them is sent. */
  readonly #advanced = new Positions();
  /** The keys of the source partitions for which the source has found no stored offset, until one is stored. */
  readonly #newPartitions = new Set<string>();
  /** Tell the source of its written records, when their transaction is committed. */
  readonly #announcements: ((outcome: Outcome) => void)[] = [];
  /** Apart, so that many records do not push out the offsets. */
  readonly #held: Readonly<Record<'records' | 'offsets', Confirmations>>;
  /** The batch that is in the pipeline. */
  #converting: readonly Outgoing[] = [];
  #acknowledged: Promise<void> | undefined;
  #hasUnsentBatch = false;
  #isInTransaction = false;

  constructor(
    parts: SourceParts,
    { producer, admin }: { readonly producer: Producer; readonly admin: Admin },
    stages: readonly Stage<Outgoing>[],
    keys: KeyPartitions,
  ) {
    this.#keys = keys;
    this.#parts = parts;
    this.#producer = producer;
    this.#usedTopics = new UsedTopics(parts, admin);
    this.#pipeline = new Pipeline(parts, stages, this.#skip);
    const held = () =>
      new Confirmations(parts.tenure, parts.setup.time.clock, (error) => this.#failed.abort(error));
    this.#held = { records: held(), offsets: held() };
  }

  async run(connector: SourceConnector): Promise<void> {
    const { context, setup, transactions } = this.#parts;
    const config = parseConfig(sourceSettings, context.properties);
    const boundary = transactions && config['transaction.boundary'];
    const intervalMs = boundary === 'interval' ? config['transaction.boundary.interval.ms'] : null;
    const signal = AbortSignal.any([context.signal, this.#failed.signal]);
    const transaction = boundary === 'connector' ? this.#transactionOfConnector() : undefined;
    // What a connector has not committed itself is incomplete.
    const commitBatches = () => (transaction === undefined ? this.#commit() : undefined);
    if (transaction === undefined)
      setup.time.every(
        intervalMs ?? setup.config['offset.flush.interval.ms'],
        signal,
        commitBatches,
      );
    using _records = this.#held.records;
    using _offsets = this.#held.offsets;
    this.#parts.onRunning();
    try {
      for await (const batch of this.#read(connector, signal, transaction)) {
        await this.#take(batch).catch(async (error: unknown) => {
          // The batches before are complete. The source gets its signal before it has to clean up.
          await commitBatches();
          this.#failed.abort(error);
        });
        // A source that never waits would keep all other tasks from running.
        await (boundary === 'poll' && batch.length > 0 ? this.#commit() : setup.time.nextTurn());
        if (signal.aborted) break;
      }
      await commitBatches();
      await untilAborted(signal);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      await commitBatches();
      if (this.#isInTransaction)
        await this.#producer.abortTransaction({ timeoutMs: 2000 }).catch(() => undefined);
    }
    this.#failed.signal.throwIfAborted();
  }

  #read(
    connector: SourceConnector,
    signal: AbortSignal,
    transaction: SourceTransaction | undefined,
  ) {
    const { context, offsets } = this.#parts;
    return connector.read({
      ...context,
      signal,
      transaction,
      isTrial: false,
      reject: (origin, error) => this.#pipeline.skipOrThrow(origin, reading, error),
      onRefused: (listener) => void this.#onRefused.push(listener),
      onSchemaRefused: (listener) => void this.#onSchemaRefused.push(listener),
      onUsedTopic: (listener) => this.#usedTopics.listen(listener),
      watchTopics: (step, listener) => this.#usedTopics.watch(step, listener),
      offsetOf: async (partition) => {
        const offset = await offsets.get(partition);
        if (offset === undefined) this.#newPartitions.add(partitionKey(partition));
        return offset;
      },
      storedOffsets: () => offsets.list(),
      advance: (partition, offset) => {
        this.#advanced.set(partition, offset);
        // A source that begins at the end of a log would begin later after a crash, and skip what is between.
        if (this.#takeNew(partition) && transaction === undefined) void this.#commit();
      },
      storeOffsets: this.#transactionOfConnector().commit,
      onWritten: (listener) => void this.#onWritten.push(listener),
      onCommitted: (listener) => void this.#onCommitted.push(listener),
    });
  }

  #takeNew(partition: Position): boolean {
    return this.#newPartitions.size > 0 && this.#newPartitions.delete(partitionKey(partition));
  }

  #transactionOfConnector(): SourceTransaction {
    const end = async (outcome: Outcome): Promise<void> => {
      await this.#commit(outcome);
      this.#failed.signal.throwIfAborted();
    };
    return { commit: () => end('keep'), abort: () => end('drop') };
  }

  async #take(batch: readonly SourceRecord[]): Promise<void> {
    this.#countAdvances();
    this.#hasUnsentBatch = true;
    const items = batch.map((record) => new Outgoing(record));
    this.#converting = items;
    await this.#pipeline.run(items);
    this.#converting = [];
    await this.#prepareTopics(items);
    const kept = items.filter((item) => !item.isDropped);
    await this.#keys.choose(kept);
    await this.#step(async () => {
      if (kept.length > 0) this.#begin();
      const needsResults =
        this.#onWritten.length + this.#onRefused.length > 0 || this.#pipeline.isTolerant;
      await (needsResults ? this.#sendEach(items) : this.#enqueue(kept));
      for (const record of batch) this.#sent.note(record);
      this.#parts.counters.written += kept.length;
      this.#hasUnsentBatch = false;
    });
  }

  async #prepareTopics(items: readonly Outgoing[]): Promise<void> {
    let last: string | undefined;
    // By index, here and in `#enqueue`, since for-of is slow in a loop that has an `await`.
    for (let index = 0; index < items.length; index++) {
      const item = items[index] as Outgoing;
      const { topic } = item;
      if (item.isDropped || topic === last) continue;
      if (!TOPIC_NAME.test(topic)) {
        item.isDropped = true;
        const rule = 'it must have 1 to 249 ASCII letters, digits, dots, hyphens or underscores';
        this.#skip(
          item,
          producing,
          new DataError(`${JSON.stringify(topic)} cannot be a topic: ${rule}`),
        );
        continue;
      }
      last = topic;
      if (!this.#topics.has(topic)) await this.#beginTopic(item);
      this.#parts.onTopic(topic);
    }
  }

  async #beginTopic({ topic, source }: Outgoing): Promise<void> {
    await this.#usedTopics.check(topic, source);
    await createTopic(this.#parts, topic);
    this.#topics.add(topic);
  }

  /** The fast way, without a promise for each record. The next commit finds the failures. */
  async #enqueue(items: readonly Outgoing[]): Promise<void> {
    for (let index = 0; index < items.length; index++) {
      const item = items[index] as Outgoing;
      try {
        const full = this.#producer.enqueue(item);
        if (full !== undefined) await full;
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        this.#refuse(item, error);
      }
    }
  }

  /** Waits for the batch before, so that at most two are in flight. */
  async #sendEach(items: readonly Outgoing[]): Promise<void> {
    const before = this.#acknowledged;
    const results = Promise.all(items.map((item) => this.#send(item)));
    this.#acknowledged = Promise.all([results, before])
      .then(([offsets]) => {
        if (this.#onWritten.length === 0 || this.#failed.signal.aborted) return;
        const tell = (outcome: Outcome): void => {
          for (const listener of this.#onWritten)
            items.forEach(({ source }, index) =>
              listener(source, outcome === 'keep' ? offsets[index] : undefined),
            );
        };
        const announce = (outcome: Outcome): void =>
          this.#held.records.add(
            () => tell(outcome),
            () => bytesOf(items),
          );
        if (this.#isInTransaction) this.#announcements.push(announce);
        else announce('keep');
      })
      .catch((error: unknown) => this.#failed.abort(error));
    await before;
  }

  async #send(item: Outgoing): Promise<number | undefined> {
    try {
      return item.isDropped ? undefined : (await this.#producer.send(item)).offset;
    } catch (error) {
      // A batch that a broker has refused fails its transaction, so its records cannot be skipped.
      const isSkippable = !this.#isInTransaction && isBrokerError(error, 'MESSAGE_TOO_LARGE');
      if (!(error instanceof UsageError) && !isSkippable) throw error;
      this.#refuse(item, error);
      return undefined;
    }
  }

  #refuse(item: Outgoing, error: unknown): void {
    // Not the record's fault: a restart counts the partitions again.
    if (item.isPinned && error instanceof NoSuchPartitionError)
      throw new Error(`the topic ${item.topic} was recreated with fewer partitions`, {
        cause: error,
      });
    this.#skip(item, producing, withSizeAdvice(error, item.topic));
  }

  /** Returns whether the source makes up for the item. The later ones of its topic must not overtake it. */
  #handBack(item: Outgoing, error: SchemaRefusedError): boolean {
    if (this.#onSchemaRefused.length === 0) return false;
    const items = this.#converting
      .slice(this.#converting.indexOf(item))
      .filter(({ firstTopic }) => firstTopic === item.firstTopic);
    const records = items.map(({ source }) => source);
    if (!this.#onSchemaRefused.some((listener) => listener(records, error))) return false;
    for (const each of items) each.isDropped = true;
    this.#parts.counters.errors++;
    return true;
  }

  readonly #skip = (item: Outgoing, stage: StageName, error: unknown): void => {
    if (error instanceof SchemaRefusedError && this.#handBack(item, error)) return;
    const { source, topic } = item;
    const place = { ...source.sourcePartition, ...source.sourceOffset };
    const origin = Object.keys(place).length > 0 ? place : { topic: source.topic };
    if (this.#onRefused.some((listener) => listener(source, error))) {
      this.#parts.counters.errors++;
      return;
    }
    this.#pipeline.skipOrThrow(origin, stage, error);
    if (stage.kind !== 'TRANSFORMATION') this.#pipeline.topics.onLost(topic, stage, error);
  };

  #commit(outcome: Outcome = 'keep'): Promise<void> {
    const { offsets, transactions, counters, problems } = this.#parts;
    return this.#step(async () => {
      this.#countAdvances();
      const reached = this.#sent.take();
      await this.#producer.flush();
      await this.#acknowledged;
      this.#failed.signal.throwIfAborted();
      if (outcome === 'drop' && this.#isInTransaction) {
        await this.#producer.abortTransaction();
        this.#isInTransaction = false;
      }
      if (reached.length > 0) {
        await problems.save();
        demandLease(this.#parts.tenure);
        this.#begin();
        await offsets.write(reached, transactions && this.#producer);
        counters.commits++;
      }
      if (this.#isInTransaction) await this.#producer.commitTransaction();
      this.#isInTransaction = false;
      await offsets.committed(reached);
      for (const { partition } of reached) this.#takeNew(partition);
      for (const announce of this.#announcements.splice(0)) announce(outcome);
      if (reached.length === 0 || this.#onCommitted.length === 0) return;
      const tell = (): void => {
        for (const listener of this.#onCommitted)
          for (const { partition, offset } of reached) listener(partition, offset);
      };
      this.#held.offsets.add(tell, () => OVERHEAD_BYTES * reached.length);
    });
  }

  #countAdvances(): void {
    if (this.#hasUnsentBatch) return;
    for (const { partition, offset } of this.#advanced.take()) this.#sent.set(partition, offset);
  }

  #begin(): void {
    if (this.#parts.transactions === undefined || this.#isInTransaction) return;
    this.#producer.beginTransaction();
    this.#isInTransaction = true;
  }

  /** Commits happen between batches. After a failure, a record may be missing: nothing more is stored. */
  #step(step: () => Promise<void>): Promise<void> {
    return this.#serial.run(async () => {
      if (!this.#failed.signal.aborted)
        await this.#parts.problems
          .during('a write to the topics', step)
          .catch((error: unknown) => this.#failed.abort(error));
    });
  }
}

/** The value is there twice: as the source has made it, and converted. */
function bytesOf(items: readonly Outgoing[]): number {
  return items.reduce((sum, { value }) => sum + OVERHEAD_BYTES + 2 * (value?.length ?? 0), 0);
}
