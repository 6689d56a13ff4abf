/**
 * One member of a share group, for all workers of one user. It fetches only while a worker waits, and no more than
 * that one asks for, and gives back what reaches no worker, so that it uses up no attempt. It takes from all partitions, so no
 * task waits for another member. And it is assigned some only while workers come, since Kafka's clients leave those alone.
 */
import type {
  AcknowledgementResult,
  ShareBatch,
  ShareConsumer,
  ShareRecord,
} from '@odradek/client';
import { HttpError } from '@odradek/rest';
import type { Pooled } from '../access/pool.ts';
import type { Session } from '../access/session.ts';
import { describeReadable } from '../access/topics.ts';
import { codes, httpErrorOf } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import { Turns, type Wait } from '../base/waiting.ts';
import { type Format, membersOf } from '../records/decoders.ts';

export const outcomes = ['accept', 'release', 'reject', 'renew'] as const;
type Outcome = (typeof outcomes)[number];

interface Task {
  readonly receipt: string;
  readonly record: ShareRecord;
  lockedUntilMs: number;
  /** Set while an acknowledgement waits for the broker's answer. */
  answer: PromiseWithResolvers<void> | undefined;
}

/** Brokers are asked in turn, and acknowledgements wait for the fetch that is under way. */
const FETCH_WAIT_MS = 50;
const POLL_MS = 250;
/** Without a worker for so long, it gives up its partitions. Its tasks stay locked. */
const ABSENT_MS = 5000;
const JOIN_MS_MAX = 10_000;
const LOCK_MS_DEFAULT = 30_000;
let deliveryCount = 0;

export class Queue implements Pooled {
  /** Rejects if the topic cannot be read. */
  readonly ready: Promise<unknown>;
  readonly #session: Session;
  readonly #topic: string;
  readonly #gatewayId: string;
  readonly #consumer: ShareConsumer;
  readonly #turns = new Turns();
  /** By partition and offset. The brokers limit how many records are locked. */
  readonly #tasks = new Map<string, Task>();
  /** Taken from the consumer, and not yet in a response. */
  readonly #unanswered = new Set<ShareRecord>();
  readonly #absence = setTimeout(() => this.#giveUpPartitions(), ABSENT_MS);
  #isSubscribed = false;
  #isEnded = false;

  constructor(
    session: Session,
    { topic, group }: Record<'topic' | 'group', string>,
    gatewayId: string,
  ) {
    this.#session = session;
    this.#topic = topic;
    this.#gatewayId = gatewayId;
    this.#consumer = session.client.shareConsumer({
      groupId: group,
      acknowledgement: 'explicit',
      acquireMode: 'record_limit',
      partitions: 'all',
      fetchBytesMax: limits.responseBytes,
      fetchWaitMsMax: FETCH_WAIT_MS,
      acknowledgeWaitMsMax: 0,
      onAcknowledged: (result) => this.#answered(result),
    });
    this.ready = describeReadable(session, topic);
    this.ready.catch(() => {
      this.#isEnded = true;
    });
  }

  get state(): Pooled['state'] {
    if (this.#isEnded) return 'ended';
    this.#forgetExpired();
    return this.#turns.isBusy || this.#tasks.size > 0 ? 'busy' : 'idle';
  }

  get lockMs(): number {
    return this.#consumer.lockDurationMs ?? LOCK_MS_DEFAULT;
  }

  /** Resolves with the JSON of each task. */
  async receive(count: number, format: Format, wait: Wait): Promise<string[]> {
    const acquiring = this.#turns.run(() => this.#acquire(count, wait), wait);
    const batches = (await acquiring.finally(() => this.#absence.refresh())) ?? [];
    const records = batches.flatMap((batch) => [...batch]);
    for (const record of records) this.#unanswered.add(record);
    // A fetch for a worker that has left may have brought more than this one wants.
    this.#giveBack(records.splice(count));
    try {
      const texts = await Promise.all(records.map((record) => this.#membersOf(record, format)));
      if (wait.isCallerGone) throw new HttpError(400, 'The caller is gone.');
      if (this.#isEnded && records.length > 0)
        throw new HttpError(codes.unavailable, 'This gateway is stopping. Try again.');
      return records.map((record, index) => `{${texts[index]},"receipt":"${this.#hold(record)}"}`);
    } finally {
      this.#giveBack(records);
    }
  }

  /** Resolves when the broker has taken it. */
  async acknowledge(receipt: string, outcome: Outcome): Promise<void> {
    const place = receipt.split('.').slice(2).join('.');
    const task = this.#tasks.get(place);
    if (task?.receipt !== receipt || task.answer !== undefined) throw unknownReceipt();
    if (outcome === 'renew') {
      await task.record.renew().catch((error: unknown) => Promise.reject(refusalOf(error)));
      task.lockedUntilMs = performance.now() + this.lockMs;
      return;
    }
    task.answer = Promise.withResolvers();
    task.record[outcome]();
    await task.answer.promise;
  }

  async close(): Promise<void> {
    this.#isEnded = true;
    clearTimeout(this.#absence);
    this.#giveBack(this.#unanswered);
    await this.#consumer.close().catch(() => undefined);
    for (const { answer } of this.#tasks.values()) answer?.reject(unknownReceipt());
  }

  async #acquire(recordsMax: number, wait: Wait): Promise<readonly ShareBatch[]> {
    if (!this.#isSubscribed) this.#consumer.subscribe(this.#topic);
    this.#isSubscribed = true;
    const joinedByMs = performance.now() + JOIN_MS_MAX;
    let dueMs = performance.now() + wait.leftMs;
    for (;;) {
      const nowMs = performance.now();
      // Otherwise a worker that comes rarely, and waits briefly, would never get a task.
      if (this.#consumer.assignment.length === 0 && nowMs < joinedByMs)
        dueMs = Math.max(dueMs, nowMs + 3 * POLL_MS);
      if (nowMs >= dueMs || wait.isCallerGone) return [];
      const timeoutMs = Math.min(dueMs - nowMs, POLL_MS);
      const batches = await this.#consumer.poll({ timeoutMs, recordsMax });
      if (batches.length > 0) return batches;
    }
  }

  /** Those of them that no worker has got. */
  #giveBack(records: Iterable<ShareRecord>): void {
    for (const record of records) if (this.#unanswered.delete(record)) record.giveBack();
  }

  #giveUpPartitions(): void {
    if (this.#turns.isBusy || this.#isEnded || this.#session.signal.aborted) return;
    this.#isSubscribed = false;
    this.#consumer.subscribe([]);
  }

  async #membersOf(record: ShareRecord, format: Format): Promise<string> {
    const decoded = await this.#session.decoders.decode(record.topic, record, format);
    const { timestamp, deliveryCount: count } = record;
    return `${membersOf(record, record, decoded)},"timestamp":${timestamp},"delivery_count":${count}`;
  }

  /** Returns the receipt. That of an earlier delivery of the record is void then. */
  #hold(record: ShareRecord): string {
    const place = `${record.partition}.${record.offset}`;
    const receipt = `${this.#gatewayId}.${deliveryCount++}.${place}`;
    const lockedUntilMs = performance.now() + this.lockMs;
    this.#unanswered.delete(record);
    this.#forget(place);
    this.#tasks.set(place, { receipt, record, lockedUntilMs, answer: undefined });
    return receipt;
  }

  #answered({ partition, ranges, error }: AcknowledgementResult): void {
    for (const { firstOffset, lastOffset, deliveryCount: count } of ranges) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const place = `${partition}.${offset}`;
        const task = this.#tasks.get(place);
        // The result may be that of an earlier delivery, whose lock has expired.
        if (task?.answer === undefined || task.record.deliveryCount !== count) continue;
        this.#tasks.delete(place);
        if (error === undefined) task.answer.resolve();
        else task.answer.reject(refusalOf(error));
      }
    }
  }

  #forgetExpired(): void {
    const nowMs = performance.now();
    for (const [place, { lockedUntilMs, answer }] of this.#tasks)
      if (nowMs > lockedUntilMs && answer === undefined) this.#forget(place);
  }

  /** Its lock has expired, so releasing it only tells the client to forget it too. */
  #forget(place: string): void {
    const task = this.#tasks.get(place);
    this.#tasks.delete(place);
    task?.answer?.reject(unknownReceipt());
    if (task?.record.isAcknowledged === false) task.record.release();
  }
}

/** Whatever the broker's reason, the worker no longer has the task. */
function refusalOf(error: unknown): HttpError {
  return new HttpError(codes.wrongState, httpErrorOf(error).message);
}

export function gatewayOf(receipt: string): string {
  return receipt.split('.', 1)[0] ?? '';
}

export function unknownReceipt(): HttpError {
  return new HttpError(
    codes.wrongState,
    'The receipt is not valid: it was used, its lock has expired, or its gateway has stopped. Unless the task was acknowledged, it is delivered again.',
  );
}
