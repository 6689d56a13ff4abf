/**
 * One fetch of a share group member: waits until its partitions have enough records, reads their logs,
 * and acquires the records. Each partition is read for one fetch at a time.
 *
 * Sessions and responses are in `api/shares/share-fetch.ts`.
 * Spec: KIP-932; Kafka's DelayedShareFetch.
 */
import type { AcquiredRecords } from '@odradek/machines/shares';
import { errorCode } from '@odradek/wire/errors';
import type { Timer, World } from '@odradek/world';
import type { BufferPool } from '../net/buffer-pool.ts';
import { readableBytes } from '../replicas/fetch-wait.ts';
import { type RecordsRead, readRecords } from '../replicas/read-records.ts';
import { abortedBatches, boundsOf, sliceFor } from './read-batches.ts';
import type { SharedPartition, ShareWaiter } from './shared-partition.ts';

interface ShareFetchOptions {
  readonly memberId: string;
  readonly mode: 'batch-optimized' | 'record-limit';
  readonly batchSize: number;
  readonly recordsMax: number;
  readonly bytesMin: number;
  readonly bytesMax: number;
  readonly waitMsMax: number;
}

export interface FetchedShare {
  readonly partition: SharedPartition;
  readonly errorCode: number;
  readonly records: Buffer;
  readonly acquired: readonly AcquiredRecords[];
}

export interface ShareFetchResult {
  /** The partitions that were read for this fetch, perhaps not all that it requested. */
  readonly partitions: readonly FetchedShare[];
  /** Return these to the pool after the answer is sent. */
  readonly buffers: readonly Buffer[];
}

/** It does not read fewer bytes than this at once. */
const READ_BYTES_MIN = 64 * 1024;
const noRecords: Buffer = Buffer.alloc(0);

interface Item {
  readonly partition: SharedPartition;
  readonly fetchOffset: number;
}

export class ShareFetch implements ShareWaiter {
  readonly #world: World;
  readonly #pool: BufferPool;
  readonly #options: ShareFetchOptions;
  readonly #partitions: readonly SharedPartition[];
  readonly #done: (result: ShareFetchResult) => void;
  #timer: Timer | undefined;
  #phase: 'new' | 'waiting' | 'reading' | 'over' = 'new';
  #isAbandoned = false;
  #recordsLeft: number;
  readonly #fetched: FetchedShare[] = [];
  readonly #buffers: Buffer[] = [];

  constructor(
    parts: { readonly world: World; readonly pool: BufferPool },
    partitions: readonly SharedPartition[],
    options: ShareFetchOptions,
    done: (result: ShareFetchResult) => void,
  ) {
    this.#world = parts.world;
    this.#pool = parts.pool;
    this.#partitions = partitions;
    this.#options = options;
    this.#recordsLeft = options.recordsMax;
    this.#done = done;
  }

  start(): void {
    if (this.#begin({ isLate: this.#options.waitMsMax <= 0 })) return;
    this.#phase = 'waiting';
    for (const partition of this.#partitions) partition.addWaiter(this);
    this.#timer = this.#world.clock.after(this.#options.waitMsMax, () => {
      this.#begin({ isLate: true });
    });
  }

  offered(): void {
    if (this.#phase === 'waiting') this.#begin({ isLate: false });
  }

  /** Called when the client has gone: nothing is acquired for it. */
  cancel(): void {
    this.#isAbandoned = true;
    if (this.#phase !== 'waiting') return;
    this.#stopWaiting();
    this.#phase = 'over';
  }

  /** Begins to read if there are enough records or the maximum wait time is over. */
  #begin({ isLate }: { readonly isLate: boolean }): boolean {
    const items: Item[] = [];
    for (const partition of this.#partitions) {
      const fetchOffset = partition.acquirableFrom();
      if (fetchOffset === undefined) continue;
      items.push({ partition, fetchOffset });
    }
    // Also answers if a partition is lost, so that the member looks for the new leader.
    const isLost = this.#partitions.some(({ failure }) => failure !== undefined);
    if (!isLate && !isLost && !this.#isEnough(items)) return false;
    this.#stopWaiting();
    this.#phase = 'reading';
    for (const { partition } of items) partition.isBeingRead = true;
    this.#read(items, 0);
    return true;
  }

  #isEnough(items: readonly Item[]): boolean {
    if (this.#options.bytesMin <= 0) return items.length > 0;
    let bytes = 0;
    const bytesMax = this.#share(items);
    for (const { partition, fetchOffset } of items) {
      const { replica, settings } = partition;
      const upTo = settings.readsCommittedOnly ? 'stable' : 'committed';
      bytes += readableBytes({ replica, fetchOffset, bytesMax, upTo });
      if (bytes >= this.#options.bytesMin) return true;
    }
    return false;
  }

  /** The share of each partition in the allowed bytes. */
  #share(items: readonly Item[]): number {
    return Math.max(1, Math.floor(this.#options.bytesMax / Math.max(1, items.length)));
  }

  #stopWaiting(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    if (this.#phase !== 'waiting') return;
    for (const partition of this.#partitions) partition.removeWaiter(this);
  }

  /**
   * Reads the partitions one after the other, from `index` on, and acquires the records of each before
   * the next read, so that it reads no more than can be acquired.
   */
  #read(items: readonly Item[], index: number): void {
    for (let i = index; i < items.length; i++) {
      const item = items[i];
      if (item === undefined || this.#recordsLeft <= 0) break;
      const read = this.#readItem(item, this.#share(items));
      if (read instanceof Promise) {
        void read.then((result) => {
          this.#acquire(item, result);
          this.#read(items, i + 1);
        });
        return;
      }
      this.#acquire(item, read);
    }
    this.#finish(items);
  }

  #readItem({ partition, fetchOffset }: Item, share: number): RecordsRead | Promise<RecordsRead> {
    const wanted = partition.roomFor(this.#recordsLeft) * partition.bytesPerRecord * 1.25;
    const bytesMax = Math.min(share, Math.max(READ_BYTES_MIN, Math.ceil(wanted)));
    const options = { bytesMax, upTo: partition.readableEnd, minOneBatch: true };
    return readRecords(partition.replica, fetchOffset, options, this.#pool);
  }

  #acquire(item: Item, read: RecordsRead): void {
    if (read.buffer !== undefined) this.#buffers.push(read.buffer);
    // The session may have ended during the read; then its records were already released.
    if (this.#isAbandoned) return;
    const fetched = this.#acquireFrom(item, read);
    this.#fetched.push(fetched);
    for (const { firstOffset, lastOffset } of fetched.acquired) {
      this.#recordsLeft -= lastOffset - firstOffset + 1;
    }
  }

  #finish(items: readonly Item[]): void {
    this.#phase = 'over';
    for (const { partition } of items) partition.isBeingRead = false;
    if (this.#isAbandoned) for (const buffer of this.#buffers) this.#pool.give(buffer);
    else this.#done({ partitions: this.#fetched, buffers: this.#buffers });
    for (const { partition } of items) partition.wake();
  }

  #acquireFrom({ partition, fetchOffset }: Item, read: RecordsRead): FetchedShare {
    const { records, errorCode: code } = read;
    const nothing = { partition, errorCode: code, records: noRecords, acquired: [] };
    if (code === errorCode.OFFSET_OUT_OF_RANGE) {
      partition.skipDeleted();
      return { ...nothing, errorCode: 0 };
    }
    if (code !== 0 || records.length === 0) return nothing;
    // Their segment was deleted during the read, and with it the list of its aborted transactions.
    if (read.aborted === undefined && fetchOffset < partition.replica.log.logStartOffset)
      return nothing;
    const { memberId, mode, batchSize } = this.#options;
    const batches = boundsOf(records);
    const first = batches.baseOffsets[0] ?? 0;
    const last = batches.lastOffsets.at(-1) ?? 0;
    partition.bytesPerRecord = records.length / (last - first + 1);
    const acquired = partition.acquire({
      memberId,
      mode,
      batchSize,
      recordsMax: this.#recordsLeft,
      fetchOffset,
      batches,
      aborted: this.#aborted(partition, read, fetchOffset),
    });
    if (acquired.length === 0) return nothing;
    return { partition, errorCode: 0, records: sliceFor(records, acquired), acquired };
  }

  #aborted(
    { replica, settings, readableEnd }: SharedPartition,
    { records, aborted }: RecordsRead,
    fetchOffset: number,
  ): ReturnType<typeof abortedBatches> {
    if (!settings.readsCommittedOnly) return [];
    return abortedBatches(
      records,
      aborted ?? replica.log.abortedTransactions(fetchOffset, readableEnd),
    );
  }
}
