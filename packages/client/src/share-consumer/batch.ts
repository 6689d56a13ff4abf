/**
 * The records that one fetch acquired from one partition. The batches that hold them may have others as
 * well, which are left out.
 */
import type { RecordView } from '@odradek/wire/records';
import type { RecordBlock } from '../consumer/block.ts';
import { UsageError } from '../errors/errors.ts';
import { AcknowledgeState, type Acquired, type FinalState } from './acquired.ts';
import type { Delivery, ShareFetcher } from './fetcher.ts';
import { ShareRecord } from './record.ts';

/**
 * Records of one partition, in order. Its memory is that of the answer: copy what you keep long.
 * Acknowledging the batch acknowledges all its records that are not acknowledged yet.
 */
export class ShareBatch implements Iterable<ShareRecord> {
  readonly topic: string;
  readonly partition: number;
  /** As the batches say; a little too high where other members acquired a part of a batch. */
  readonly recordCount: number;
  readonly #acquired: Acquired;
  readonly #block: RecordBlock;
  readonly #fetcher: ShareFetcher;

  constructor({ acquired, block, recordCount }: Delivery, fetcher: ShareFetcher) {
    this.topic = acquired.topic;
    this.partition = acquired.partition;
    this.recordCount = recordCount;
    this.#acquired = acquired;
    this.#block = block;
    this.#fetcher = fetcher;
  }

  *[Symbol.iterator](): Generator<ShareRecord, void, undefined> {
    const acquired = this.#acquired;
    const fetcher = this.#fetcher;
    try {
      for (const view of this.#block) {
        const place = acquired.placeOf(view.offset);
        if (place < 0) continue;
        acquired.markHandedOut(place);
        const { deliveryCount } = acquired;
        const { hasLogAppendTime } = this.#block;
        const origin = { view, acquired, place, deliveryCount, hasLogAppendTime, fetcher };
        yield new ShareRecord(origin, view);
      }
    } catch (error) {
      acquired.markDamaged();
      throw error;
    }
    acquired.markHandedOut(acquired.count);
  }

  /** Like iterating, with less for each record: for those who acknowledge the batch as a whole. */
  forEach(task: (record: RecordView, deliveryCount: number) => void): void {
    const acquired = this.#acquired;
    let isInTask = false;
    try {
      this.#block.forEach((view) => {
        const place = acquired.placeOf(view.offset);
        if (place < 0) return;
        acquired.markHandedOut(place);
        isInTask = true;
        task(view, acquired.deliveryCount);
        isInTask = false;
      });
    } catch (error) {
      if (!isInTask) acquired.markDamaged();
      throw error;
    }
    acquired.markHandedOut(acquired.count);
  }

  /** They have been processed. */
  accept(): void {
    this.#acknowledge(AcknowledgeState.accept);
  }

  /** They are delivered again, to any member, with a higher `deliveryCount`. */
  release(): void {
    this.#findGaps();
    this.#acknowledge(AcknowledgeState.release);
  }

  /** They are not delivered again. */
  reject(): void {
    this.#findGaps();
    this.#acknowledge(AcknowledgeState.reject);
  }

  /** Locks them for as long again. Throws when the locks are lost. */
  async renew(): Promise<void> {
    const acquired = this.#acquired;
    this.#findGaps();
    let count = 0;
    for (let place = 0; place < acquired.count; place++) if (acquired.renew(place)) count += 1;
    if (count === 0) throw new UsageError(`all of ${this.topic}-${this.partition} is acknowledged`);
    await this.#fetcher.renew(acquired);
  }

  #acknowledge(state: FinalState): void {
    this.#acquired.acknowledgeAll(0, this.#acquired.count, state);
    this.#fetcher.note(this.#acquired);
  }

  /** Gaps are acknowledged as such: a gap that was released would be delivered again and again. */
  #findGaps(): void {
    const acquired = this.#acquired;
    if (acquired.areGapsKnown) return;
    try {
      this.#block.forEach(({ offset }) => {
        const place = acquired.placeOf(offset);
        if (place >= 0) acquired.markFound(place);
      });
    } catch (error) {
      acquired.markDamaged();
      throw error;
    }
    acquired.markFound(acquired.count);
  }
}
