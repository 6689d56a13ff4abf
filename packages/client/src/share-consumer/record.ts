/** A record that is locked for one member of a share group, until that acknowledges it. */
import type { RecordHeader, RecordView } from '@odradek/wire/records';
import { UsageError } from '../errors/errors.ts';
import { AcknowledgeState, type Acquired, type FinalState } from './acquired.ts';
import type { ShareFetcher } from './fetcher.ts';

/** Where a record is from, and what acknowledges it. */
interface Origin {
  readonly view: RecordView;
  readonly acquired: Acquired;
  readonly place: number;
  readonly deliveryCount: number;
  readonly hasLogAppendTime: boolean;
  readonly fetcher: ShareFetcher;
}

interface Content<Key, Value> {
  readonly key: Key | null;
  readonly value: Value | null;
}

/**
 * Each record is acknowledged once: accepted, released, given back or rejected. That leaves with the next fetch,
 * or soon after; `ShareConsumer.commit` waits for it.
 */
export class ShareRecord<Key = Buffer, Value = Buffer> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly #origin: Origin;
  readonly #content: Content<Key, Value>;

  constructor(origin: Origin, content: Content<Key, Value>) {
    this.topic = origin.acquired.topic;
    this.partition = origin.acquired.partition;
    this.offset = origin.view.offset;
    this.#origin = origin;
    this.#content = content;
  }

  /** The same record, with what serdes have made of its key and value. */
  static typed<Key, Value>(
    record: ShareRecord,
    content: Content<Key, Value>,
  ): ShareRecord<Key, Value> {
    return new ShareRecord(record.#origin, content);
  }

  /** How often the record has been delivered to any member, this time included. */
  get deliveryCount(): number {
    return this.#origin.deliveryCount;
  }

  /** Whether the broker set the time; else the producer did. */
  get hasLogAppendTime(): boolean {
    return this.#origin.hasLogAppendTime;
  }

  /** Milliseconds since 1970; -1 when there is none. */
  get timestamp(): number {
    return this.#origin.view.timestamp;
  }

  /** Without a serde, a view of the answer's memory: copy what you keep long. */
  get key(): Key | null {
    return this.#content.key;
  }

  get value(): Value | null {
    return this.#content.value;
  }

  get headers(): readonly RecordHeader[] {
    return this.#origin.view.headers;
  }

  /** Key, value and headers, in bytes. */
  get size(): number {
    return this.#origin.view.size;
  }

  /** Whether it has been accepted, released or rejected, which can be done once. */
  get isAcknowledged(): boolean {
    return !this.#origin.acquired.isOpenAt(this.#origin.place);
  }

  /** It has been processed. */
  accept(): void {
    this.#acknowledge(AcknowledgeState.accept);
  }

  /** It is delivered again, to any member, with a higher `deliveryCount`. */
  release(): void {
    this.#acknowledge(AcknowledgeState.release);
  }

  /**
   * No work on it has begun: it is delivered again at once, and this delivery does not count. Apache
   * Kafka takes this for `release`.
   */
  giveBack(): void {
    this.#acknowledge(AcknowledgeState.unseen);
  }

  /** It cannot be processed, and is not delivered again. */
  reject(): void {
    this.#acknowledge(AcknowledgeState.reject);
  }

  /**
   * Locks it for as long again, because the work takes longer. Resolves when that is so, and throws
   * when the lock is lost: then somebody else gets the record. Needs Kafka 4.2.
   */
  async renew(): Promise<void> {
    const { acquired, place, fetcher } = this.#origin;
    if (!acquired.renew(place)) throw this.#tooLate();
    await fetcher.renew(acquired);
  }

  /** False once its session has ended, so that the broker delivers it again. */
  get isHeld(): boolean {
    return this.#origin.fetcher.holds(this.#origin.acquired);
  }

  #acknowledge(state: FinalState): void {
    const { acquired, place, fetcher } = this.#origin;
    if (acquired.acknowledge(place, state)) fetcher.note(acquired);
    // A loop over a batch may go on while the consumer closes, which is not its mistake.
    else if (!acquired.isGivenBack(place)) throw this.#tooLate();
  }

  #tooLate(): UsageError {
    const where = `${this.topic}-${this.partition} at offset ${this.offset}`;
    return new UsageError(`the record of ${where} was acknowledged already`);
  }
}

/** What an iteration gives, made of the records as they come. */
export type ShareRecordConverter<Key, Value> = (
  records: AsyncGenerator<ShareRecord, void, undefined>,
  consumer: {
    /** Releases the record when the reader asks for the next one, unless it is acknowledged before. */
    releaseLater(record: ShareRecord): void;
  },
) => AsyncGenerator<ShareRecord<Key, Value>, void, undefined>;
