/**
 * Removes records from a log: at its beginning, when they are too old or somebody deletes them, and
 * at its end, when a follower has what its leader has not.
 *
 * Segments are removed whole; their files go some time later (`deletions.ts`).
 * Spec: KIP-101 (truncation), KIP-107 (deletion).
 */

import type { RemotePartState } from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import type { Compactor } from '../compaction/compactor.ts';
import type { CleanupConfig, LogConfig } from '../config.ts';
import type { Deletions } from '../deletions.ts';
import type { Durability } from '../durability.ts';
import type { LeaderEpochs } from '../epochs.ts';
import type { LogBounds } from '../options.ts';
import type { ProducerSnapshots } from '../producer-snapshots.ts';
import type { Producers } from '../producers.ts';
import type { LogReader } from '../reader.ts';
import type { RemotePart } from '../remote-part.ts';
import { countToDelete, type RetainedSegment } from '../retention.ts';
import type { Segment } from '../segment.ts';
import type { Segments } from '../segments.ts';
import { restartParts, truncateParts } from '../truncation.ts';
import type { WriteQueue } from '../write-queue.ts';

interface RemovalParts {
  readonly directory: string;
  readonly bounds: LogBounds;
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: Producers;
  readonly snapshots: ProducerSnapshots;
  readonly queue: WriteQueue;
  readonly reader: LogReader;
  readonly durability: Durability;
  readonly deletions: Deletions;
  readonly compactor: Compactor;
  readonly remote: RemotePart;
  readonly config: () => LogConfig;
  /** Begins a new segment at the end of the log. */
  readonly roll: () => void;
  /** Called when records were removed. */
  readonly onRemoved: () => void;
  /** Called when the first segments were deleted. */
  readonly onStartDeleted: () => void;
}

export class Removal {
  readonly #world: World;
  readonly #parts: RemovalParts;
  emptiedCount = 0;

  constructor(world: World, parts: RemovalParts) {
    this.#world = world;
    this.#parts = parts;
  }

  deleteRecordsBefore(offset: number): void {
    this.#parts.remote.deleteBefore(offset);
    this.deleteLocalBefore(offset);
  }

  deleteLocalBefore(offset: number): void {
    const { bounds, epochs, producers, segments, onRemoved } = this.#parts;
    if (offset <= bounds.start) return;
    bounds.start = Math.min(offset, bounds.end);
    onRemoved();
    epochs.truncateFromStart(bounds.start);
    producers.transactions.forgetEndedBefore(bounds.start);
    const count = segments.indexOf(bounds.start);
    if (count <= 0) return;
    this.#remove(segments.take(0, count));
    this.#parts.onStartDeleted();
  }

  countExpired(
    highWatermark: number,
    config: CleanupConfig,
    remote: readonly RetainedSegment[],
  ): number {
    const { bounds, segments } = this.#parts;
    return countToDelete(remote.length === 0 ? segments.all : remote.concat(segments.all), config, {
      nowMs: this.#world.clock.nowMs(),
      highWatermark,
      logStartOffset: bounds.remoteStart ?? bounds.start,
      endOffset: bounds.end,
    });
  }

  /** Answers how many segments were deleted. */
  applyRetention(
    highWatermark: number,
    config: CleanupConfig,
    remote: readonly RetainedSegment[],
  ): number {
    const { segments, roll, bounds } = this.#parts;
    const expired = this.countExpired(highWatermark, config, remote);
    if (expired > 0) this.deleteRecordsBefore(remote[expired]?.baseOffset ?? bounds.start);
    const count = Math.max(0, expired - remote.length);
    // One segment always stays: its name says with which offset the log goes on.
    if (count === segments.count) roll();
    const next = segments.at(count)?.baseOffset;
    if (count === 0 || next === undefined) return 0;
    const kept = segments.count - count;
    this.deleteRecordsBefore(next);
    // The start may have been there already.
    if (segments.count > kept) this.#remove(segments.take(0, count));
    return count;
  }

  truncateTo(offset: number, beforeRemoval?: () => void): void | Promise<void> {
    const { bounds, epochs, compactor, segments } = this.#parts;
    if (offset >= bounds.end) {
      epochs.truncateFromEnd(bounds.end);
      return;
    }
    compactor.abort();
    return this.#whenWritten(() => {
      beforeRemoval?.();
      if (offset < segments.first.baseOffset) {
        this.#startAt(offset, offset);
        return;
      }
      const logStartOffset = Math.min(bounds.start, offset);
      truncateParts(this.#world, this.#truncated(), offset, logStartOffset);
      this.#setBounds(logStartOffset, offset);
    });
  }

  truncateFullyAndStartAt(
    offset: number,
    logStartOffset: number,
    beforeRemoval?: () => void,
  ): Promise<void> {
    return this.#whenWritten(() => {
      beforeRemoval?.();
      if (offset > this.#parts.bounds.start) this.#parts.remote.replace(undefined);
      this.#startAt(offset, logStartOffset);
    });
  }

  startAfterRemote(state: RemotePartState): Promise<void> {
    return this.#whenWritten(() => {
      // First: after a crash, a log that starts late without this file would have its beginning deleted.
      this.#parts.remote.replace(state);
      this.#startAt(state.endOffset, state.endOffset);
    });
  }

  #whenWritten(truncate: () => void): Promise<void> {
    const { queue } = this.#parts;
    queue.flush();
    if (!queue.isIdle) return queue.settled().then(() => this.#truncateDurably(truncate));
    return this.#truncateDurably(truncate);
  }

  async #truncateDurably(truncate: () => void): Promise<void> {
    truncate();
    try {
      await this.#parts.durability.syncTruncation();
    } catch (error) {
      this.#parts.queue.failed(error);
    }
  }

  #startAt(offset: number, logStartOffset: number): void {
    this.emptiedCount++;
    restartParts(this.#world, this.#truncated(), offset, this.#parts.config());
    this.#setBounds(logStartOffset, offset);
  }

  #truncated(): Parameters<typeof truncateParts>[1] {
    return { ...this.#parts, discard: (segments) => this.#remove(segments) };
  }

  #setBounds(logStartOffset: number, endOffset: number): void {
    assert(logStartOffset <= endOffset, 'start offset ≤ end offset', logStartOffset, endOffset);
    const { bounds, queue, durability, reader, compactor, onRemoved } = this.#parts;
    bounds.start = logStartOffset;
    bounds.end = endOffset;
    onRemoved();
    queue.truncateTo(endOffset);
    durability.truncateTo(endOffset);
    reader.forget();
    compactor.truncated();
    this.#parts.remote.truncated();
  }

  #remove(segments: readonly Segment[]): void {
    if (segments.length === 0) return;
    const { compactor, snapshots, reader, durability, deletions, config } = this.#parts;
    compactor.abort();
    const bases = new Set(segments.map((segment) => segment.baseOffset));
    snapshots.removeWhere((offset) => bases.has(offset));
    reader.forget();
    durability.namesDiffer = true;
    deletions.delete(segments, config().fileDeleteDelayMs);
  }
}
