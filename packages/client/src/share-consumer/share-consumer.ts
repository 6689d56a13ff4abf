/**
 * The share consumer as users see it: an endless sequence of records, or of batches of them, each locked
 * for this member of a share group until it is acknowledged.
 *
 * Fetches and acknowledgements are sent by `fetcher.ts`. Spec: KIP-932.
 */

import type { AbortSignalLike } from '@odradek/world';
import * as shapes from '../arguments/shapes.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { Coordinators } from '../cluster/coordinators.ts';
import type { TopicPartition } from '../cluster/topic-partition.ts';
import type { ReadOptions } from '../consumer/consumer.ts';
import { ConsumerLanes } from '../consumer/lanes.ts';
import { isCalledByStream } from '../consumer/read-ahead.ts';
import { Subscription } from '../consumer/subscription.ts';
import { topicsOrPattern } from '../consumer/topic-pattern.ts';
import { readerWait } from '../consumer/waits.ts';
import { ClientError, ClosedError, UsageError } from '../errors/errors.ts';
import { type ShareConsumerMetrics, ShareCounters } from '../metrics/share-counters.ts';
import { shareConsumerReadings } from '../telemetry/readings.ts';
import { orAborted, throwIfAborted, type WaitOptions, within } from '../waiting/abort.ts';
import { Wakeup } from '../waiting/wakeup.ts';
import { AcknowledgeState, type Acquired } from './acquired.ts';
import { ShareBatch } from './batch.ts';
import { type Delivery, ShareFetcher } from './fetcher.ts';
import { ShareMember } from './member.ts';
import {
  type ShareConsumerOptions,
  type ShareConsumerSettings,
  shareConsumerSettings,
} from './options.ts';
import type { ShareRecord, ShareRecordConverter } from './record.ts';

interface SharePollOptions extends ReadOptions {
  readonly timeoutMs: number;
  /** Replaces `fetchRecordsMax` for the fetches that this call sends. */
  readonly recordsMax?: number | undefined;
}

const pollOptions = shapes.fields({
  signal: shapes.signal,
  timeoutMs: shapes.number,
  recordsMax: shapes.optional(shapes.count),
});

/** The longest wait before the loop checks again what is due. */
const CHECK_MS_MAX = 1000;
/** The last acknowledgements and the leaving of the group must not take longer. */
const CLOSE_MS_MAX = 5000;

/**
 * Takes part in the work of a share group.
 *
 * ```ts
 * await using consumer = client.shareConsumer({ groupId: 'workers', topics: 'jobs' });
 * for await (const record of consumer) {
 *   await work(record.value);
 * }
 * ```
 *
 * A record is accepted when the next one is asked for, unless it was acknowledged otherwise. Leaving the
 * loop early, as an error does, leaves its last record unacknowledged: it is released when you read
 * again or close the consumer, unless `commit` accepts it before. Records that were fetched but never
 * yielded are given back, and their delivery does not count.
 */
export class ShareConsumer<Key = Buffer, Value = Buffer>
  implements AsyncIterable<ShareRecord<Key, Value>>
{
  readonly #cluster: Cluster;
  readonly #settings: ShareConsumerSettings;
  readonly #convert: ShareRecordConverter<Key, Value>;
  readonly #lanes: ConsumerLanes;
  readonly #counters: ShareCounters;
  readonly #subscription: Subscription;
  readonly #wakeup: Wakeup;
  readonly #member: ShareMember;
  readonly #fetcher: ShareFetcher;
  /** What is read record by record, as far as it was read. */
  #reading: Reading | undefined;
  /** Acknowledges what was handed out last. */
  #settle: ((verdict: Verdict) => void) | undefined;
  /** A loop has ended. Whether by `break` or by an error cannot be known. */
  #isLeft = false;
  /** Ended the last iteration, since it could not be read. */
  #unread: ShareRecord | undefined;
  #failure: Error | undefined;
  #isReading = false;
  #closing: Promise<void> | undefined;

  /** `convert` converts records before they are returned. */
  constructor(
    cluster: Cluster,
    options: ShareConsumerOptions,
    convert: ShareRecordConverter<Key, Value>,
  ) {
    this.#cluster = cluster;
    this.#convert = convert;
    const settings = shareConsumerSettings(options, cluster.settings);
    this.#settings = settings;
    this.#lanes = new ConsumerLanes(cluster, (brokers) =>
      shareConsumerReadings(this.metrics(), brokers),
    );
    this.#counters = new ShareCounters(cluster.world.clock);
    this.#subscription = new Subscription(cluster);
    this.#wakeup = new Wakeup(cluster.world);
    const fail = (error: Error): void => this.#fail(error);
    this.#member = new ShareMember(
      cluster,
      new Coordinators(cluster),
      settings,
      this.#lanes.group,
      {
        topics: () => this.#subscription.topics,
        assign: (target) => this.#fetcher.assign(target),
        fail,
      },
      this.#counters.reading.membership,
    );
    const member = { id: this.#member.id, lane: this.#lanes.fetch };
    const events = { onChange: () => this.#wakeup.notify(), onFailure: fail };
    this.#fetcher = new ShareFetcher(cluster, settings, member, events, this.#counters);
    if (options.topics !== undefined) this.subscribe(options.topics);
    cluster.users.add(this);
  }

  /** Reads these topics from now on, instead of those before. */
  subscribe(topics: string | readonly string[] | RegExp): void {
    shapes.check(topics, topicsOrPattern, 'topics');
    this.#checkOpen();
    this.#subscription.setTopics(topics);
    this.#member.rejoin();
  }

  /** From which partitions records come at present. Others may have the same ones. */
  get assignment(): readonly TopicPartition[] {
    return this.#fetcher.assigned.map(({ topic, partition }) => ({ topic, partition }));
  }

  /** How long a record is ours before others get it; undefined until the first records have come. */
  get lockDurationMs(): number | undefined {
    return this.#fetcher.lockMs;
  }

  /** What the consumer knows of itself, as it is now: also what it waits for. Asking costs little. */
  metrics(): ShareConsumerMetrics {
    const { isWaiting: isAsking } = this.#counters.reading;
    const { isMember } = this.#member;
    return {
      ...this.#counters.metrics(),
      ...this.#lanes.metrics(),
      waitsFor: readerWait(this.#fetcher.waits, { isAsking, isMember }),
    };
  }

  [Symbol.asyncIterator](): AsyncGenerator<ShareRecord<Key, Value>, void, undefined> {
    return this.records();
  }

  /** The records, one after the other. Ends when the consumer is closed. */
  records(options: ReadOptions = {}): AsyncGenerator<ShareRecord<Key, Value>, void, undefined> {
    shapes.check(options, shapes.waitOptions, 'options');
    return this.#convert(this.#records(options), {
      releaseLater: (record) => {
        this.#unread = record;
      },
    });
  }

  async *#records(options: ReadOptions): AsyncGenerator<ShareRecord, void, undefined> {
    this.#beginLoop();
    try {
      for (;;) {
        this.#settleLast('accept');
        throwIfAborted(options.signal);
        this.#throwFailure();
        if (this.#closing !== undefined) return;
        const record = this.#nextRecord();
        if (record !== undefined) {
          yield record;
          continue;
        }
        const delivery = await this.#next(Number.POSITIVE_INFINITY, options.signal);
        if (delivery === undefined) return;
        const { acquired } = delivery;
        const records = new ShareBatch(delivery, this.#fetcher)[Symbol.iterator]();
        this.#reading = { acquired, records };
        this.#settle = (verdict) => {
          acquired.settleHandedOut(AcknowledgeState[verdict]);
          this.#fetcher.note(acquired);
        };
      }
    } finally {
      this.#endLoop();
    }
  }

  /**
   * Batches of records, each from one partition: the fastest way to read. A batch is accepted as a
   * whole when the next one is asked for, except for records that were acknowledged otherwise.
   *
   * ```ts
   * for await (const batch of consumer.batches()) {
   *   batch.forEach((record) => sum(record.value));
   * }
   * ```
   */
  async *batches(options: ReadOptions = {}): AsyncGenerator<ShareBatch, void, undefined> {
    shapes.check(options, shapes.waitOptions, 'options');
    this.#beginLoop();
    try {
      for (;;) {
        const [batch] = await this.#take(Number.POSITIVE_INFINITY, 1, options.signal);
        if (batch === undefined) return;
        yield batch;
      }
    } finally {
      this.#endLoop();
    }
  }

  /** What is there, of each partition; waits up to `timeoutMs` for the first. */
  async poll(options: SharePollOptions): Promise<readonly ShareBatch[]> {
    shapes.check(options, pollOptions, 'options');
    this.#begin();
    this.#fetcher.recordsMax = options.recordsMax ?? this.#settings.fetchRecordsMax;
    try {
      const untilMs = this.#nowMs() + options.timeoutMs;
      return await this.#take(untilMs, Number.POSITIVE_INFINITY, options.signal);
    } finally {
      this.#fetcher.recordsMax = this.#settings.fetchRecordsMax;
      this.#isReading = false;
    }
  }

  /**
   * Sends all acknowledgements at once, and waits for the answers. Unless acknowledgement is explicit,
   * this accepts what was handed out last. Throws when brokers refuse some: those records are delivered
   * again.
   */
  async commit(options: ReadOptions = {}): Promise<void> {
    shapes.check(options, shapes.waitOptions, 'options');
    this.#checkOpen();
    this.#settleLast('accept');
    await this.#counters.reading.commits.measure(this.#fetcher.commit(options.signal));
  }

  /**
   * Sends the acknowledgements, releases all other records, and leaves the group. An aborted signal ends
   * the wait for that, not the closing.
   */
  async close(options: WaitOptions = {}): Promise<void> {
    shapes.check(options, shapes.waitOptions, 'options');
    this.#closing ??= this.#close();
    return orAborted(this.#closing, options.signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#wakeup.notify();
    try {
      await this.#lanes.close(() => this.#leave());
    } finally {
      this.#cluster.users.delete(this);
    }
  }

  async #leave(): Promise<void> {
    try {
      const leaving = this.#fetcher.close().then(() => this.#member.leave());
      await within(this.#cluster.world, leaving, CLOSE_MS_MAX, 'leaving the group');
    } catch (error) {
      // Locks and membership run out by themselves.
      if (!(error instanceof ClientError)) throw error;
    }
  }

  /** The reader is done with what it had, or has given it up. */
  #settleLast(verdict: Verdict): void {
    const unread = this.#unread;
    this.#unread = undefined;
    if (unread?.isAcknowledged === false) unread.release();
    if (!this.#settings.isExplicit) this.#settle?.(verdict);
  }

  /** Of what is read at present. What others may have by now is left out. */
  #nextRecord(): ShareRecord | undefined {
    const reading = this.#reading;
    if (reading === undefined) return undefined;
    const { acquired, records } = reading;
    this.#member.polled();
    if (this.#fetcher.canHandOut(acquired)) {
      try {
        const next = records.next();
        if (next.done !== true) return next.value;
      } catch (error) {
        // Damaged bytes: they may be whole the next time, and are given up if they never are.
        this.#reading = undefined;
        acquired.releaseRest();
        this.#fetcher.note(acquired);
        throw error;
      }
      this.#fetcher.note(acquired);
    }
    this.#reading = undefined;
    return undefined;
  }

  /** Up to `count` batches; waits until `untilMs` for the first. */
  async #take(
    untilMs: number,
    count: number,
    signal: AbortSignalLike | undefined,
  ): Promise<readonly ShareBatch[]> {
    this.#settleLast('accept');
    this.#giveBackRest();
    const batches: ShareBatch[] = [];
    const taken: Acquired[] = [];
    let delivery = await this.#next(untilMs, signal);
    while (delivery !== undefined) {
      delivery.acquired.handOut();
      taken.push(delivery.acquired);
      batches.push(new ShareBatch(delivery, this.#fetcher));
      delivery = batches.length < count ? this.#fetcher.take() : undefined;
    }
    this.#settle = (verdict) => {
      // Only once, since releasing a corrupt batch throws.
      this.#settle = undefined;
      if (verdict === 'release') for (const acquired of taken) this.#fetcher.giveBack(acquired);
      for (const batch of batches) batch[verdict]();
    };
    return batches;
  }

  /** Whoever read records and goes on with batches gets whole ones. */
  #giveBackRest(): void {
    const reading = this.#reading;
    this.#reading = undefined;
    if (reading !== undefined) this.#fetcher.giveBack(reading.acquired);
  }

  /** What comes next; undefined when the consumer is closed, or when nothing has by `untilMs`. */
  async #next(untilMs: number, signal: AbortSignalLike | undefined): Promise<Delivery | undefined> {
    this.#counters.reading.ask();
    try {
      for (;;) {
        if (this.#closing === undefined && signal?.aborted !== true) await this.#updateTopics();
        throwIfAborted(signal);
        this.#throwFailure();
        if (this.#closing !== undefined) return undefined;
        this.#member.setReaderWaiting(true);
        const delivery = this.#fetcher.take();
        if (delivery !== undefined) return delivery;
        const leftMs = untilMs - this.#nowMs();
        if (leftMs <= 0) return undefined;
        this.#fetcher.want(true);
        await this.#wakeup.wait(Math.min(leftMs, CHECK_MS_MAX), signal);
      }
    } finally {
      this.#counters.reading.answer();
      this.#fetcher.want(false);
      this.#member.setReaderWaiting(false);
    }
  }

  async #updateTopics(): Promise<void> {
    const haveChanged = await this.#subscription.update();
    if (haveChanged) this.#member.rejoin();
    if (!this.#subscription.checkForChanges() && !haveChanged) return;
    for (const topic of this.#subscription.topics) this.#cluster.metadata.find(topic);
  }

  #begin(): void {
    this.#checkOpen();
    if (this.#isReading) throw new UsageError('a consumer has one reader at a time');
    if (this.#subscription.type === 'nothing') {
      throw new UsageError('nothing to read: subscribe first');
    }
    if (this.#isLeft) this.#settleLast('release');
    this.#isLeft = false;
    this.#isReading = true;
  }

  #beginLoop(): void {
    // Not to accept them would not help: their locks would expire, and they would come again and again.
    if (!this.#settings.isExplicit && isCalledByStream()) {
      throw new UsageError(
        `a stream reads ahead, so records of group ${this.#settings.groupId} would be accepted before they are handled: ` +
          "set acknowledgement: 'explicit', and accept each record in the last stream",
      );
    }
    this.#begin();
  }

  #endLoop(): void {
    this.#isReading = false;
    this.#isLeft = true;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new ClosedError('the consumer');
  }

  #throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure;
  }

  #fail(error: Error): void {
    this.#failure ??= error;
    this.#wakeup.notify();
  }

  #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs();
  }
}

type Verdict = 'accept' | 'release';

interface Reading {
  readonly acquired: Acquired;
  readonly records: Iterator<ShareRecord, void, undefined>;
}
