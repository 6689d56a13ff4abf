/** Serves a replica's remote records from the cache, and reads further ahead the longer a reader goes on. */
import {
  findRecord,
  lastOffsetOf,
  leaderEpochOf,
  maxTimestampOf,
  type ReadOptions,
  type RetainedSegment,
  type TimestampOffset,
} from '@odradek/log';
import { errorCode } from '@odradek/wire/errors';
import { batchSize } from '@odradek/wire/records';
import { StoreError } from '@odradek/world';
import { type RemoteRead, type RemoteRecords, withoutRecords } from '../replicas/remote-records.ts';
import { type Catalog, Superseded, UNREADABLE } from './catalog.ts';
import type { TierContext } from './context.ts';
import type { Piece } from './coverage.ts';
import type { Downloads } from './downloads.ts';
import type { Cached } from './read-cache.ts';
import { BLOCK_BYTES, type SegmentIndex } from './segment-index.ts';

interface Found {
  readonly piece: Piece;
  readonly index: SegmentIndex;
  readonly entry: Cached<Buffer>;
  readonly bytes: Buffer;
  readonly endOffset: number;
}

const LOADING = errorCode.NONE;
const BLOCKS_AHEAD_MAX = 32;
/** About what a fast reader needs for a block. Reading ahead only has to bridge the time of a load. */
const BLOCK_MS = 5;
/** The least time between two listings for readers. */
const LIST_AGAIN_MS = 2000;

export class RemoteReader implements RemoteRecords {
  readonly #context: TierContext;
  readonly #catalog: Catalog;
  readonly #downloads: Downloads;
  /** The last listing that a reader has caused, and what readers get until the next one. */
  #listed: { readonly atMs: number; readonly code: number } = { atMs: -Infinity, code: LOADING };

  constructor(context: TierContext, catalog: Catalog, downloads: Downloads) {
    this.#context = context;
    this.#catalog = catalog;
    this.#downloads = downloads;
  }

  isAtHand(offset: number): boolean {
    return typeof this.#find(offset) !== 'number';
  }

  read(offset: number, { bytesMax, upTo, minOneBatch }: ReadOptions): RemoteRead {
    const found = this.#find(offset);
    if (typeof found === 'number') return withoutRecords(found);
    const { piece, index, entry, bytes } = found;
    const limit = Math.min(upTo, piece.toOffset);
    let start = 0;
    while (lastOffsetOf(bytes, start) < offset) start += batchSize(bytes, start);
    let end = start;
    let nextOffset = offset;
    while (end < bytes.length && lastOffsetOf(bytes, end) < limit) {
      const size = batchSize(bytes, end);
      if (end + size - start > bytesMax && !(minOneBatch && end === start)) break;
      nextOffset = lastOffsetOf(bytes, end) + 1;
      end += size;
    }
    if (end === start) return withoutRecords(errorCode.NONE);
    // A copy, because the block's memory may be used again before the response is sent.
    const buffer = this.#context.replicas.pool.take(end - start);
    bytes.copy(buffer, 0, start, end);
    this.#context.blocks.mark(entry, nextOffset >= found.endOffset ? 'finished' : 'used');
    this.#readAhead(found.endOffset, entry);
    const aborted = index.aborted.filter(
      ({ firstOffset, lastOffset }) => lastOffset >= offset && firstOffset < nextOffset,
    );
    return {
      errorCode: errorCode.NONE,
      records: buffer,
      buffer,
      aborted,
    };
  }

  async offsetForTimestamp(timestamp: number): Promise<TimestampOffset | undefined> {
    const { limiters, config } = this.#context;
    if (limiters.fetch.waitingCount >= config.get('remote.log.reader.max.pending.tasks'))
      throw new StoreError('more reads wait than remote.log.reader.max.pending.tasks allows');
    for await (const { segment, fromOffset, toOffset } of this.#pieces()) {
      if (segment.maxTimestamp < timestamp) continue;
      const from = Math.max(fromOffset, this.#catalog.replica.logStartOffset);
      for (const block of (await this.#downloads.index(segment).run()).blocks) {
        if (block.endOffset <= from || block.maxTimestamp < timestamp) continue;
        const found = findByTime(
          await this.#downloads.block(segment, block).run(),
          timestamp,
          from,
        );
        if (found !== undefined && found.offset < toOffset) return found;
      }
    }
    return undefined;
  }

  async maxTimestamp(): Promise<number> {
    let largest = -1;
    for await (const { segment } of this.#pieces())
      largest = Math.max(largest, segment.maxTimestamp);
    return largest;
  }

  async tieredEndOffset(): Promise<number> {
    await (this.#catalog.replica.isLeader ? this.#catalog.contents() : this.#catalog.reload());
    return this.knownEndOffset;
  }

  get knownEndOffset(): number {
    const { known, replica } = this.#catalog;
    const end = known?.coverage.endFrom(replica.log.logStartOffset) ?? -1;
    return end > replica.logStartOffset ? end : -1;
  }

  retained(): RetainedSegment[] | undefined {
    const { known, replica } = this.#catalog;
    if (known === undefined) return undefined;
    const { log } = replica;
    const retained: RetainedSegment[] = [];
    let baseOffset = replica.logStartOffset;
    for (const { segment, fromOffset, toOffset } of known.coverage.from(baseOffset)) {
      if (baseOffset >= log.logStartOffset) break;
      // Bytes that were counted twice would let `retention.bytes` delete too much.
      const isWhole =
        fromOffset === segment.startOffset &&
        segment.endOffset <= Math.min(toOffset, log.logStartOffset);
      const { size, maxTimestamp } = segment;
      retained.push({
        baseOffset,
        size: isWhole ? size : 0,
        maxTimestamp,
        modifiedMs: () => maxTimestamp,
      });
      baseOffset = toOffset;
    }
    return retained.concat(log.remote.summaryFrom(baseOffset));
  }

  /** Those below the local log, whose start may move meanwhile. */
  async *#pieces(): AsyncGenerator<Piece> {
    const catalog = this.#catalog;
    const { replica } = catalog;
    for (let offset = replica.logStartOffset; offset < replica.log.logStartOffset;) {
      const piece =
        catalog.known?.coverage.at(offset) ?? (await catalog.reload()).coverage.at(offset);
      if (piece !== undefined) yield piece;
      else if (offset >= replica.logStartOffset)
        throw catalog.missing({ fromOffset: offset, toOffset: offset + 1 });
      offset = Math.max(piece?.toOffset ?? offset, replica.logStartOffset);
    }
  }

  /** Returns an error code, or `LOADING`, unless the block is in memory. */
  #find(offset: number): Found | number {
    const { indexes, blocks } = this.#context;
    const piece = this.#catalog.known?.coverage.at(offset);
    if (piece === undefined) return this.#listAgain();
    const cached = indexes.request(this.#downloads.index(piece.segment), 'wanted');
    if (cached?.value === undefined) return this.#codeOf(cached?.error);
    indexes.mark(cached, 'used');
    const block = cached.value.blocks.find(({ endOffset }) => endOffset > offset);
    if (block === undefined) return errorCode.CORRUPT_MESSAGE;
    const entry = blocks.request(this.#downloads.block(piece.segment, block), 'wanted');
    if (entry?.value === undefined) return this.#codeOf(entry?.error);
    return {
      piece,
      index: cached.value,
      entry,
      bytes: entry.value,
      endOffset: Math.min(block.endOffset, piece.toOffset),
    };
  }

  #codeOf(error: StoreError | undefined): number {
    if (error === undefined) return LOADING;
    return error.code === UNREADABLE ? this.#listAgain() : errorCode.KAFKA_STORAGE_ERROR;
  }

  /** Records only count as lost when a new listing of the leader has not helped. */
  #listAgain(): number {
    const { world, problems } = this.#context;
    const { clock } = world;
    const catalog = this.#catalog;
    const { replica } = catalog;
    const { atMs, code } = this.#listed;
    const isOutdated = code === errorCode.CORRUPT_MESSAGE && catalog.known === undefined;
    if (clock.monotonicMs() - atMs < LIST_AGAIN_MS && !isOutdated) return code;
    this.#listed = { atMs: Infinity, code: LOADING };
    const wasKnown = catalog.known !== undefined;
    const finish = (outcome: number): void => {
      this.#listed = { atMs: clock.monotonicMs(), code: outcome };
      replica.notifyListeners();
    };
    void catalog.reload().then(
      () =>
        finish(
          wasKnown && replica.isLeader ? errorCode.CORRUPT_MESSAGE : errorCode.KAFKA_STORAGE_ERROR,
        ),
      (error: unknown) => {
        if (!(error instanceof StoreError)) throw error;
        if (!(error instanceof Superseded) && !replica.closed)
          problems.set(catalog, 'tier.store-failed', `${catalog.name}: ${error.message}`);
        finish(errorCode.KAFKA_STORAGE_ERROR);
      },
    );
    return LOADING;
  }

  #readAhead(offset: number, last: Cached<Buffer>): void {
    const { indexes, blocks } = this.#context;
    const { known, replica } = this.#catalog;
    const localStart = replica.log.logStartOffset;
    const streak = last.streak + 1;
    let left = Math.min(4 ** last.streak, 1 + Math.floor(last.loadMs / BLOCK_MS), BLOCKS_AHEAD_MAX);
    for (const { segment, fromOffset, toOffset } of known?.coverage.from(offset) ?? []) {
      let next = Math.max(offset, fromOffset);
      if (left <= 0 || next >= localStart) return;
      const index = indexes.request(this.#downloads.index(segment), 'ahead')?.value;
      if (index === undefined) left -= Math.ceil(segment.size / BLOCK_BYTES);
      for (const block of index?.blocks ?? []) {
        if (block.endOffset <= next) continue;
        if (next >= Math.min(toOffset, localStart) || left-- <= 0) break;
        const entry = blocks.request(this.#downloads.block(segment, block), 'ahead');
        if (entry === undefined) return;
        entry.streak = Math.max(entry.streak, streak);
        next = block.endOffset;
      }
    }
  }
}

function findByTime(bytes: Buffer, timestamp: number, from: number): TimestampOffset | undefined {
  for (let at = 0; at < bytes.length; at += batchSize(bytes, at)) {
    if (maxTimestampOf(bytes, at) < timestamp || lastOffsetOf(bytes, at) < from) continue;
    const batch = bytes.subarray(at, at + batchSize(bytes, at));
    const found = findRecord(
      batch,
      (record) => record.timestamp >= timestamp && record.offset >= from,
    );
    if (found !== undefined) return { ...found, leaderEpoch: leaderEpochOf(batch, 0) };
  }
  return undefined;
}
