/**
 * Appending to a log: checks a batch, gives it its offset, adds it to its segment, its epoch and
 * its producer, and queues it for writing. When a segment is full, a new one follows.
 *
 * Spec: KIP-98 (batches, producers), KIP-101 (epochs).
 */
import {
  batchBaseOffset,
  batchLeaderEpoch,
  batchMagic,
  batchProducerId,
  batchSize,
  CURRENT_MAGIC,
  setBatchBaseOffset,
  setBatchLeaderEpoch,
} from '@odradek/wire/records';
import type { World } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import { lastOffsetOf, maxTimestampOf, RELATIVE_OFFSET_MAX } from './batches/batch-walk.ts';
import type { LogConfig } from './config.ts';
import type { Durability } from './durability.ts';
import type { LeaderEpochs } from './epochs.ts';
import { ErrorCode, type LogError } from './errors.ts';
import type { AppendOptions, AppendResult, LogBounds } from './options.ts';
import type { ProducerSnapshots } from './producer-snapshots.ts';
import type { KnownBatch } from './producer-state.ts';
import { NO_GUARD, type Producers } from './producers.ts';
import { segmentOptions } from './recovery.ts';
import { appended, appendedBefore, refused } from './results.ts';
import { findRetriedBatch } from './retried-batch.ts';
import { type Appended, Segment } from './segment.ts';
import type { Segments } from './segments.ts';
import {
  type ValidRecords,
  validateClientBatch,
  validateOwnBatch,
  validateReplicatedBatches,
} from './validation.ts';
import type { WriteQueue } from './write-queue.ts';

interface AppenderParts {
  readonly directory: string;
  readonly bounds: LogBounds;
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: Producers;
  readonly snapshots: ProducerSnapshots;
  readonly queue: WriteQueue;
  readonly durability: Pick<Durability, 'beforeRoll'>;
  /** Called when a segment has been followed by a new one. */
  readonly onRoll: () => void;
}

export class Appender {
  readonly #world: World;
  readonly #parts: AppenderParts;
  readonly #valid: ValidRecords = { records: Buffer.alloc(0) };
  config: LogConfig;

  constructor(world: World, parts: AppenderParts, config: LogConfig) {
    this.#world = world;
    this.#parts = parts;
    this.config = config;
  }

  append(records: Buffer, options: AppendOptions): AppendResult {
    const { queue } = this.#parts;
    // Only clients can be refused for a lack of space: coordinators have applied what they append,
    // and leaders on other nodes have it in their logs.
    const failure = queue.failure ?? (options.origin === 'client' ? queue.shortage : undefined);
    if (failure !== undefined) {
      const errorCode = ErrorCode.KAFKA_STORAGE_ERROR;
      return this.#refused({ errorCode, errorMessage: failure.message });
    }
    return options.origin === 'replication'
      ? this.#appendReplicated(records, options)
      : this.#appendAsLeader(records, options);
  }

  #appendAsLeader(records: Buffer, options: AppendOptions): AppendResult {
    const { bounds, producers } = this.#parts;
    const nowMs = this.#world.clock.nowMs();
    const isClients = options.origin === 'client';
    const error = isClients
      ? validateClientBatch(records, this.config, nowMs, this.#valid, options.inspector)
      : validateOwnBatch(records, this.config, nowMs, this.#valid);
    if (error !== undefined) return this.#refused(error);
    const batch = this.#valid.records;
    if (batch.length > this.config.segmentBytes) return this.#refused(tooLargeForSegment(batch));
    const firstOffset = bounds.end;
    setBatchBaseOffset(batch, 0, firstOffset);
    setBatchLeaderEpoch(batch, 0, options.leaderEpoch);
    const segment = this.#segmentFor(batch, 0, batch.length, nowMs);
    if (batchProducerId(batch, 0) >= 0) {
      const verdict = producers.check(batch, 0, options.origin, {
        guard: options.guard ?? NO_GUARD,
        transactionVersion: options.transactionVersion ?? 0,
      });
      if (verdict !== 'fresh') return this.#notAppended(batch, verdict, nowMs);
    }
    this.#take(segment, batch, 0, batch.length, nowMs);
    const setsTime = this.config.timestampType === 'LogAppendTime';
    return this.#appended(firstOffset, setsTime ? nowMs : -1);
  }

  #notAppended(batch: Buffer, verdict: KnownBatch | LogError, nowMs: number): AppendResult {
    const { producers, segments } = this.#parts;
    if (!('errorCode' in verdict)) {
      this.#world.mark?.('log: retried batch recognized');
      return appendedBefore(verdict, this.#startOffset());
    }
    if (verdict.errorCode !== ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) return this.#refused(verdict);
    const state = producers.get(batchProducerId(batch, 0));
    const retried = findRetriedBatch(batch, state, { segments, nowMs });
    if (retried === undefined) return this.#refused(verdict);
    this.#world.mark?.('log: retried batch found on disk');
    return appendedBefore(retried, this.#startOffset());
  }

  #appendReplicated(records: Buffer, options: AppendOptions): AppendResult {
    const next = this.#parts.bounds.end;
    const error = validateReplicatedBatches(records, next, options.leaderEpoch, this.#valid);
    if (error !== undefined) return this.#refused(error);
    const batches = this.#valid.records;
    if (batches.length === 0) return appended(-1, -1, -1, this.#startOffset());
    const nowMs = this.#world.clock.nowMs();
    const isCurrent = batchMagic(batches, 0) === CURRENT_MAGIC;
    const first = isCurrent ? batchBaseOffset(batches, 0) : next;
    // Batches that came together go into one segment where they fit, as in the leader's log.
    let segment = this.#segmentForAll(batches, nowMs);
    for (let at = 0; at < batches.length;) {
      const size = batchSize(batches, at);
      if (!segment.hasRoomFor(this.config, lastOffsetOf(batches, at), size)) {
        segment = this.#segmentFor(batches, at, size, nowMs);
      }
      this.#take(segment, batches, at, size, nowMs);
      at += size;
    }
    return this.#appended(first, -1);
  }

  #segmentForAll(batches: Buffer, nowMs: number): Segment {
    // A new segment would have no more room for them than an empty one.
    if (this.#parts.segments.active.size === 0)
      return this.#segmentFor(batches, 0, batchSize(batches, 0), nowMs);
    let lastOffset = 0;
    let maxTimestamp = -1;
    for (let at = 0; at < batches.length; at += batchSize(batches, at)) {
      lastOffset = lastOffsetOf(batches, at);
      maxTimestamp = Math.max(maxTimestamp, maxTimestampOf(batches, at));
    }
    return this.#activeOrNext(
      batches,
      0,
      { lastOffset, maxTimestamp, size: batches.length },
      nowMs,
    );
  }

  #segmentFor(records: Buffer, at: number, size: number, nowMs: number): Segment {
    const lastOffset = lastOffsetOf(records, at);
    const maxTimestamp = maxTimestampOf(records, at);
    return this.#activeOrNext(records, at, { lastOffset, maxTimestamp, size }, nowMs);
  }

  /** The active segment, or a new one if the batches do not fit there. */
  #activeOrNext(records: Buffer, at: number, appended: Appended, nowMs: number): Segment {
    const { active } = this.#parts.segments;
    if (!active.shouldRoll(this.config, appended, nowMs)) return active;
    const { end } = this.#parts.bounds;
    // In a log that is not compacted, a gap between segments would look like a lost one.
    const isNear = appended.lastOffset - end <= RELATIVE_OFFSET_MAX;
    const mayLeaveGap = this.config.cleanupCompact || end === active.baseOffset || !isNear;
    const isCurrent = batchMagic(records, at) === CURRENT_MAGIC;
    try {
      return this.roll(isCurrent && mayLeaveGap ? batchBaseOffset(records, at) : end);
    } catch (error) {
      // Without space for a new segment, the active one becomes a little too large.
      if (!this.#parts.queue.waitsOut(error)) throw error;
      return active;
    }
  }

  /** Appends one batch that has its offsets. */
  #take(segment: Segment, records: Buffer, at: number, size: number, nowMs: number): void {
    const { bounds, epochs, producers, queue, segments } = this.#parts;
    const lastOffset = lastOffsetOf(records, at);
    const isCurrent = batchMagic(records, at) === CURRENT_MAGIC;
    const firstOffset = isCurrent ? batchBaseOffset(records, at) : lastOffset;
    assert(firstOffset >= bounds.end, 'first offset ≥ end offset', firstOffset, bounds.end);
    assert(lastOffset >= firstOffset, 'last offset ≥ first offset', lastOffset, firstOffset);
    assert(segment === segments.active, 'appended to the active segment', segment.baseOffset);
    const position = segment.size;
    segment.append(lastOffset, maxTimestampOf(records, at), size);
    if (isCurrent) {
      const epoch = batchLeaderEpoch(records, at);
      if (epoch !== epochs.latestEpoch && epoch >= 0) {
        epochs.assign(epoch, firstOffset);
      }
      const ended = producers.apply(records, at);
      if (ended !== undefined) segment.recordEnd(ended, producers.transactions);
    }
    bounds.end = lastOffset + 1;
    producers.endOffset = bounds.end;
    const chunk = size === records.length ? records : records.subarray(at, at + size);
    segment.usedMs = nowMs;
    queue.add(segment, position, chunk, bounds.end);
  }

  /** Begins a new segment at `baseOffset`, which is the end of the log or lies behind it. */
  roll(baseOffset: number): Segment {
    const { segments, producers, snapshots, directory, queue, onRoll } = this.#parts;
    this.#parts.durability.beforeRoll(this.#parts.bounds.end);
    const sealed = segments.active;
    sealed.seal();
    sealed.writeIndexes({ create: true });
    producers.endOffset = baseOffset;
    snapshots.take(producers);
    const options = segmentOptions(this.#world, { directory, config: this.config }, baseOffset);
    // The name of the file says where the log goes on. It must not exist before everything below is
    // written: a process that dies in between would leave a gap.
    const segment = Segment.create(this.#world.disk, options, !queue.isIdle);
    segments.add(segment);
    onRoll();
    return segment;
  }

  #appended(firstOffset: number, logAppendTimeMs: number): AppendResult {
    return appended(firstOffset, this.#parts.bounds.end - 1, logAppendTimeMs, this.#startOffset());
  }

  #startOffset(): number {
    const { remoteStart, start } = this.#parts.bounds;
    return remoteStart ?? start;
  }

  #refused(error: LogError): AppendResult {
    return refused(error, this.#startOffset());
  }
}

function tooLargeForSegment(batch: Buffer): LogError {
  return {
    errorCode: ErrorCode.RECORD_LIST_TOO_LARGE,
    errorMessage: `a batch of ${batch.length} bytes does not fit into a segment`,
  };
}
