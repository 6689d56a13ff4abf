/**
 * A compacted topic that every instance of a service reads from its beginning. State that changes only
 * through what is read here is the same in all instances. Writing is left to the service's producer.
 *
 * It reads within one term. After a takeover by another site, the service needs a new one, and new state.
 */

import type { RecordView } from '@odradek/wire/records';
import type { Clock, Report } from '@odradek/world';
import type { Admin } from '../admin/admin.ts';
import { prepareInternalTopic } from '../admin/internal-topics.ts';
import type { Client } from '../client.ts';
import type { Consumer } from '../consumer/consumer.ts';
import { ClientError, TimeoutError } from '../errors/errors.ts';
import { SpecialTime } from '../offsets/find-offsets.ts';
import { SharedTask } from '../waiting/shared-task.ts';
import { ensureCompactedTopic, type TopicLayout } from './create-topic.ts';

export interface CompactedTopicParts {
  readonly clock: Clock;
  readonly report: Report;
  /** Reading ends when it is aborted. */
  readonly signal: AbortSignal;
  /** For messages, such as `schemas`. */
  readonly contents: string;
  readonly isolation: 'read_uncommitted' | 'read_committed';
  /** The time limit of `catchUp`. */
  readonly timeoutMs: number;
}

/** A record for which it throws is skipped, with a warning. */
type Apply = (record: RecordView) => void;
type Place = { readonly partition: number; readonly offset: number };

const IDLE_POLL_MS = 500;
/** Transaction markers move the position without ending a poll. */
const BUSY_POLL_MS = 20;
const AFTER_LOSS = 'If the topic was deleted or restored, restart every process that reads it.';

export class CompactedTopic {
  /** Called when records have been applied. */
  onChange: (() => void) | undefined;
  /** Called when reading has ended because of a new term. */
  onOutdated: (() => void) | undefined;

  readonly #layout: TopicLayout;
  readonly #parts: CompactedTopicParts;
  readonly #admin: Admin;
  readonly #consumer: Consumer;
  readonly #catchUp = new SharedTask(() => this.readToEnd(this.#parts.timeoutMs));
  /** `offset` never goes back: the records before it are in the state, even if the topic lost them. */
  #partitions: readonly { topic: string; partition: number; offset: number }[] = [];
  /** Resolves after the current poll, with its error if waiting longer would not help. */
  #polled = Promise.withResolvers<unknown>();
  #isReplaying = false;
  #term: number | undefined;
  #isOutdated = false;

  constructor(
    client: Pick<Client, 'admin' | 'consumer'>,
    layout: TopicLayout,
    parts: CompactedTopicParts,
  ) {
    this.#layout = layout;
    this.#parts = parts;
    this.#admin = client.admin();
    this.#consumer = client.consumer({
      autoOffsetReset: 'earliest',
      isolation: parts.isolation,
      createTopics: false,
      fetchWaitMsMax: 5000,
    });
  }

  /** In which it was started. */
  get term(): number {
    return this.#term ?? 0;
  }

  /** Whether another site has taken over since, so that the topic may lack records that were applied. */
  get isOutdated(): boolean {
    this.#isOutdated ||= this.#admin.terms.known(this.#layout.name) > (this.#term ?? Infinity);
    return this.#isOutdated;
  }

  /** Creates or checks the topic. From then on, `apply` gets the records of each partition in order. */
  async start(apply: Apply): Promise<void> {
    const { name: topic } = this.#layout;
    const create = (replicationFactor: number): Promise<number> =>
      ensureCompactedTopic(this.#admin, { ...this.#layout, replicationFactor }, this.#parts);
    const length = await prepareInternalTopic(this.#admin, this.#layout, create, this.#parts);
    const partitions = Array.from({ length }, (_, partition) => ({ topic, partition }));
    this.#partitions = partitions.map((each) => ({ ...each, offset: 0 }));
    await this.#consumer.assign(partitions, { signal: this.#parts.signal });
    this.#term = this.#admin.terms.known(topic);
    void this.#read(apply);
  }

  /** As `readToEnd`, but calls at the same time share their requests. */
  catchUp(): Promise<void> {
    return this.#catchUp.run();
  }

  /**
   * Resolves when all that was written before the call is applied. Rejects with `TimeoutError`, or
   * with `ClientError` if the topic is shorter than what was read from it, or `isOutdated`.
   */
  async readToEnd(timeoutMs: number): Promise<void> {
    const { clock, signal } = this.#parts;
    const dueMs = clock.monotonicMs() + timeoutMs;
    // Copied before asking: what is read meanwhile may lie beyond the response.
    const read = this.#partitions.map((each) => ({ ...each, timestamp: SpecialTime.latest }));
    // The end includes open transactions, since committed records may lie behind them.
    const ends = await this.#admin.listOffsets(read, { signal });
    this.#throwIfOutdated();
    for (const { topic, partition, offset } of ends) {
      const position = read[partition]?.offset ?? 0;
      if (offset < position)
        throw new ClientError(
          `${topic}-${partition} ends at ${offset}, but was read up to ${position}. ${AFTER_LOSS}`,
        );
    }
    await this.readTo(ends, dueMs - clock.monotonicMs());
  }

  /** Resolves when the records before these offsets are applied. Rejects with `TimeoutError`. */
  async readTo(ends: readonly Place[], timeoutMs: number): Promise<void> {
    const { clock, signal } = this.#parts;
    const dueMs = clock.monotonicMs() + timeoutMs;
    while (ends.some((end) => (this.#partitions[end.partition]?.offset ?? 0) < end.offset)) {
      signal.throwIfAborted();
      this.#throwIfOutdated();
      if (clock.monotonicMs() > dueMs)
        throw new TimeoutError(`cannot read ${this.#layout.name} to its end in time`);
      const failure = await this.#polled.promise;
      if (failure !== undefined) throw failure;
    }
  }

  async #read(apply: Apply): Promise<void> {
    const { clock, report, signal, contents } = this.#parts;
    while (!signal.aborted && !this.isOutdated) {
      try {
        await this.#poll(apply);
        this.#endPoll(undefined);
      } catch (error) {
        if (signal.aborted || this.isOutdated) break;
        report.warn(`cannot read ${contents}`, { topic: this.#layout.name, error: String(error) });
        this.#endPoll(error instanceof ClientError && error.isRetriable ? undefined : error);
        await clock.sleep(IDLE_POLL_MS, signal).catch(() => undefined);
      }
    }
    this.#endPoll(undefined);
    if (signal.aborted) return;
    this.onOutdated?.();
    await this.#consumer.close().catch(() => undefined);
  }

  #throwIfOutdated(): void {
    if (this.isOutdated)
      throw new ClientError(`another site has taken over, so ${this.#layout.name} is read again`, {
        isRetriable: true,
      });
  }

  async #poll(apply: Apply): Promise<void> {
    const { report, signal, contents } = this.#parts;
    const timeoutMs = this.#catchUp.isRunning ? BUSY_POLL_MS : IDLE_POLL_MS;
    const blocks = await this.#consumer.poll({ timeoutMs, signal });
    if (this.isOutdated) return;
    for (const block of blocks) {
      for (const record of block) {
        try {
          apply(record);
        } catch {
          // The error is left out, since it may quote a secret from the record.
          const where = { topic: block.topic, partition: block.partition, offset: record.offset };
          report.warn(`skipped a record that is not in the format of ${contents}`, where);
        }
      }
    }
    this.#advance();
    if (blocks.length > 0) this.onChange?.();
  }

  #advance(): void {
    let isReplaying = false;
    for (const each of this.#partitions) {
      const position = this.#consumer.position(each) ?? each.offset;
      isReplaying ||= position < each.offset;
      each.offset = Math.max(each.offset, position);
    }
    // `readToEnd` notices it only until the topic has grown again.
    if (isReplaying && !this.#isReplaying)
      this.#parts.report.error(`records that were read are gone from their topic. ${AFTER_LOSS}`, {
        topic: this.#layout.name,
      });
    this.#isReplaying = isReplaying;
  }

  #endPoll(failure: unknown): void {
    this.#polled.resolve(failure);
    this.#polled = Promise.withResolvers();
  }
}
