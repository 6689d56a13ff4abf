/**
 * Copies the records of one local segment to the store, a part at a time. After a failure it goes on with
 * the part that failed. Each batch is checked as it is read, so damage does not spread.
 */
import { lastOffsetOf, maxTimestampOf } from '@odradek/log';
import { errorName } from '@odradek/wire/errors';
import { batchSize, crc32c } from '@odradek/wire/records';
import { StoreError } from '@odradek/world';
import { readRecords, releaseRecords } from '../replicas/read-records.ts';
import { type Catalog, Superseded } from './catalog.ts';
import type { TierContext } from './context.ts';
import type { Pending, RemoteSegment } from './layout.ts';
import { BLOCK_BYTES, type Block, encodeIndex } from './segment-index.ts';

/** What consumers fetch by default, so that a block is used up by whole fetches. */
const READ_BYTES = 1024 * 1024;
const READS_PER_BLOCK = BLOCK_BYTES / READ_BYTES;
const BLOCKS_PER_PART = 4;
const NOTHING: Buffer = Buffer.alloc(0);

export interface UploadPlan
  extends Pick<RemoteSegment, 'startOffset' | 'endOffset' | 'epoch' | 'sequence'> {
  /** Stands in for the time of records without one. */
  readonly modifiedMs: number;
}

interface Part {
  readonly number: number;
  readonly blocks: Block[];
  bytes: Buffer;
  size: number;
  nextOffset: number;
  lastBatchCrc: number;
}

export class Upload {
  readonly plan: UploadPlan;
  readonly pending: Pending;
  readonly isCurrent: () => boolean;
  readonly #context: TierContext;
  readonly #catalog: Catalog;
  readonly #stored: Omit<Part, 'bytes'>[] = [];

  constructor(context: TierContext, catalog: Catalog, plan: UploadPlan) {
    this.#context = context;
    this.#catalog = catalog;
    this.plan = plan;
    this.isCurrent = catalog.watch();
    const uploaderEpoch = catalog.replica.leaderEpoch;
    this.pending = { endOffset: plan.endOffset, uploaderEpoch, id: context.world.random.uuid() };
  }

  async run(): Promise<RemoteSegment> {
    const { store, throttles, counts } = this.#context;
    const { layout } = this.#catalog;
    await store.put(layout.pending(this.pending), NOTHING);
    for (let memory = NOTHING; ;) {
      const { bytes, ...part } = await this.#readPart(memory);
      if (part.size === 0) break;
      await store.put(layout.part(this.pending.id, part.number), bytes.subarray(0, part.size));
      this.#stored.push(part);
      counts.copy.bytes += part.size;
      memory = bytes;
      await throttles.copy.did(part.size);
    }
    await this.#verifyParts();
    const segment = await this.#storeIndex();
    await store.delete(layout.pending(this.pending));
    return segment;
  }

  async #readPart(bytes: Buffer): Promise<Part> {
    const nextOffset = this.#stored.at(-1)?.nextOffset ?? this.plan.startOffset;
    const part: Part = {
      number: this.#stored.length,
      blocks: [],
      bytes,
      size: 0,
      nextOffset,
      lastBatchCrc: 0,
    };
    while (part.blocks.length < BLOCKS_PER_PART) {
      const position = part.size;
      let maxTimestamp = -1;
      for (let reads = 0; reads < READS_PER_BLOCK && part.nextOffset < this.plan.endOffset; reads++)
        maxTimestamp = Math.max(maxTimestamp, await this.#readInto(part));
      if (part.size === position) break;
      part.blocks.push({
        endOffset: part.nextOffset,
        maxTimestamp: Math.min(maxTimestamp, Number.MAX_SAFE_INTEGER),
        part: part.number,
        position,
        length: part.size - position,
        crc: crc32c(part.bytes.subarray(position, part.size)),
      });
    }
    return part;
  }

  /** Returns the largest timestamp of what it has added. */
  async #readInto(part: Part): Promise<number> {
    const { replicas, world } = this.#context;
    await new Promise<void>((resolve) => world.clock.atEndOfTurn(resolve));
    this.#assertWanted();
    const options = {
      bytesMax: READ_BYTES,
      upTo: this.plan.endOffset,
      minOneBatch: true,
      checksAll: true,
    };
    const read = await readRecords(this.#catalog.replica, part.nextOffset, options, replicas.pool);
    const { records, errorCode: code } = read;
    if (code !== 0) throw unreadableLog(part.nextOffset, code);
    let maxTimestamp = -1;
    let last = -1;
    for (let at = 0; at < records.length; at += batchSize(records, at)) {
      maxTimestamp = Math.max(maxTimestamp, maxTimestampOf(records, at));
      last = at;
    }
    if (last >= 0) {
      part.nextOffset = lastOffsetOf(records, last) + 1;
      part.lastBatchCrc = crc32c(records.subarray(last));
      if (part.size + records.length > part.bytes.length) {
        const roomBytes = part.nextOffset < this.plan.endOffset ? BLOCK_BYTES * BLOCKS_PER_PART : 0;
        const larger = Buffer.allocUnsafeSlow(part.size + records.length + roomBytes);
        part.bytes.copy(larger, 0, 0, part.size);
        part.bytes = larger;
      }
      part.size += records.copy(part.bytes, part.size);
    }
    releaseRecords(read, replicas.pool);
    return maxTimestamp;
  }

  async #verifyParts(): Promise<void> {
    const { layout } = this.#catalog;
    const { id } = this.pending;
    const listed = await Array.fromAsync(this.#context.store.list(layout.parts(id)));
    const sizes = new Map(listed.map(({ key, size }) => [key, size]));
    const lost = this.#stored.findIndex(
      ({ number, size }) => sizes.get(layout.part(id, number)) !== size,
    );
    if (lost < 0) return;
    this.#stored.length = lost;
    throw new StoreError(
      `the store has accepted ${layout.part(id, lost)}, but does not list it with its size`,
    );
  }

  async #storeIndex(): Promise<RemoteSegment> {
    const { store } = this.#context;
    const { layout, replica } = this.#catalog;
    const { modifiedMs, ...plan } = this.plan;
    this.#assertWanted();
    const last = this.#stored.at(-1);
    if (last === undefined || replica.log.integrity.hidesAborts(plan.startOffset))
      throw new StoreError(`the local log is damaged after offset ${plan.startOffset}`);
    const blocks = this.#stored.flatMap((part) => part.blocks);
    const index = encodeIndex({
      blocks,
      aborted: replica.log.abortedTransactions(plan.startOffset, last.nextOffset),
    });
    const maxTimestamp = Math.max(...blocks.map((block) => block.maxTimestamp));
    const segment: RemoteSegment = {
      ...plan,
      ...this.pending,
      endOffset: last.nextOffset,
      size: this.#stored.reduce((sum, { size }) => sum + size, 0),
      maxTimestamp: maxTimestamp >= 0 ? maxTimestamp : Math.ceil(modifiedMs),
      lastBatchCrc: last.lastBatchCrc,
      indexCrc: crc32c(index),
    };
    await store.put(layout.index(segment), index);
    return segment;
  }

  #assertWanted(): void {
    const { log, topic } = this.#catalog.replica;
    const isCopied = this.#context.config.topic(topic).isUploaded;
    if (!this.isCurrent() || !isCopied || log.logStartOffset > this.plan.startOffset)
      throw new Superseded();
  }
}

export function unreadableLog(offset: number, code: number): StoreError {
  return new StoreError(`the local log cannot be read at offset ${offset}: ${errorName(code)}`);
}
