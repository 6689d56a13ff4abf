/**
 * Copies many partitions from one broker of the source. One request is under way at a time, and its response
 * is written before the next, which bounds the memory.
 *
 * A partition begins by fetching its last batch again, and repeats that after any error, since the source
 * may have lost records meanwhile.
 */
import {
  type BatchSession,
  BrokerError,
  type FetchedBatches,
  type LedPartition,
} from '@odradek/client/any-world';
import { errorCode } from '@odradek/wire/errors';
import { batchBaseOffset, batchCrc, batchLastOffset, batchSize } from '@odradek/wire/records';
import type { Replica } from '../replicas/replica.ts';
import { keepsBatches, lastBatchOf } from './alignment.ts';
import type { CopyContext } from './context.ts';
import { continuing, inPlaceOfDeleted, wholeBatches } from './copied-batches.ts';
import { AppendRefused } from './copy-problem.ts';
import { batchesFrom } from './other-batches.ts';
import type { Fetching, PartitionCopy } from './partition-copy.ts';
import type { Throttle } from './throttle.ts';

export interface FetcherOwner {
  readonly throttle: Throttle;
  /** The partition has left the fetcher, and must be compared with the source. */
  realign(copy: PartitionCopy, place: LedPartition): void;
  /** The partition has left the fetcher. */
  retry(copy: PartitionCopy, error: unknown): void;
  /** The fetcher takes no more partitions. */
  ended(): void;
}

const WAIT_MS = 500;
/** While partitions wait for their followers, so that they can soon join again. */
const WAIT_MS_WITH_HELD = 5;
const HELD_MS_MAX = 1000;

export class SourceFetcher {
  answeredMs = 0;
  readonly #context: CopyContext;
  readonly #owner: FetcherOwner;
  readonly #session: BatchSession<Fetching>;
  readonly #members = new Set<Fetching>();
  /** Out of the session until the followers have their last records, and since when. */
  readonly #held = new Map<Fetching, number>();
  #isRunning = false;

  constructor(context: CopyContext, leader: number, owner: FetcherOwner) {
    this.#context = context;
    this.#owner = owner;
    this.#session = context.source.session(leader);
  }

  add(copy: PartitionCopy, from: Pick<Fetching, 'place' | 'offset' | 'awaitedCrc'>): void {
    const member: Fetching = { type: 'fetching', copy, ...from, isAnswered: false, session: this };
    copy.phase = member;
    this.#members.add(member);
    this.#session.add(member);
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }

  /** Drops the partitions that have gone on to another phase or leader. */
  prune(): void {
    for (const member of this.#members) if (!isCurrent(member)) this.#remove(member);
  }

  async #run(): Promise<void> {
    const { world, setup, signal } = this.#context;
    const { throttle } = this.#owner;
    try {
      while (this.#members.size > 0 && !signal.aborted) {
        const isHolding = this.#releaseHeld();
        const maxWaitMs = isHolding ? WAIT_MS_WITH_HELD : WAIT_MS;
        if (this.#session.size === 0) {
          await world.clock.sleep(isHolding ? 1 : WAIT_MS, signal);
          continue;
        }
        await throttle.admitted(signal);
        const maxBytes = Math.min(setup.fetchBytesMax, throttle.bytesAtOnce);
        const fetched = await this.#session.fetch({
          maxWaitMs,
          maxBytes,
          partitionMaxBytes: setup.partitionBytesMax,
        });
        if (signal.aborted) break;
        this.answeredMs = world.clock.monotonicMs();
        const writes = fetched.flatMap(([member, batches]) => this.#receive(member, batches) ?? []);
        if (writes.length > 0) await Promise.all(writes);
      }
    } catch (error) {
      for (const { copy } of [...this.#members].filter(isCurrent)) this.#owner.retry(copy, error);
    } finally {
      this.#session.close();
      this.#owner.ended();
    }
  }

  /** Returns the write, if it is not done at once. */
  #receive(member: Fetching, fetched: FetchedBatches): Promise<unknown> | undefined {
    const { copy, place } = member;
    if (!isCurrent(member)) {
      this.#remove(member);
      return undefined;
    }
    try {
      if (this.#take(member, fetched) === 'realign') {
        this.#remove(member);
        this.#owner.realign(copy, place);
      }
    } catch (error) {
      this.#remove(member);
      this.#owner.retry(copy, error);
    }
    const { replica } = copy;
    if (replica.log.writtenEndOffset >= replica.endOffset) return undefined;
    return new Promise((resolve) => replica.whenWritten(replica.endOffset, resolve));
  }

  #take(member: Fetching, fetched: FetchedBatches): 'taken' | 'realign' {
    const { copy, offset, awaitedCrc } = member;
    const { replica } = copy;
    const { errorCode: code, highWatermark } = fetched;
    if (code === errorCode.OFFSET_OUT_OF_RANGE) return 'realign';
    if (code !== errorCode.NONE) throw new BrokerError(code, 'fetching from the source');
    let batches = wholeBatches(fetched.records ?? Buffer.alloc(0));
    this.#owner.throttle.count(batches.length);
    if (awaitedCrc !== undefined) {
      // Other partitions may have filled the response.
      if (batches.length === 0) return highWatermark > offset ? 'taken' : 'realign';
      if (batchLastOffset(batches, 0) !== offset || batchCrc(batches, 0) !== awaitedCrc)
        return 'realign';
      batches = batches.subarray(batchSize(batches, 0));
    }
    if (batches.length > 0 && batchBaseOffset(batches, 0) < replica.endOffset) {
      const rest = keepsBatches(this.#context) ? undefined : beyondEndOf(replica, batches);
      if (rest === undefined) return 'realign';
      batches = rest;
    }
    const endBefore = replica.endOffset;
    this.#append(member, batches, highWatermark);
    member.awaitedCrc = undefined;
    member.isAnswered = true;
    member.offset = Math.max(replica.endOffset, offset);
    copy.succeeded();
    copy.sourceStartOffset = fetched.logStartOffset;
    // A new leader's high watermark may be behind what the last one has shown.
    copy.sawSourceEnd(Math.max(highWatermark, replica.endOffset), this.answeredMs);
    if (replica.highWatermark < endBefore) this.#hold(member);
    else if (member.offset !== offset) this.#session.add(member);
    return 'taken';
  }

  #append({ offset, copy }: Fetching, batches: Buffer, sourceEnd: number): void {
    const { replica, leaderEpoch } = copy;
    const isSkipping = offset > replica.endOffset && (batches.length > 0 || sourceEnd === offset);
    if (batches.length === 0 && !isSkipping) return;
    checkWritable(replica, batches.length);
    if (isSkipping) {
      const toOffset = batches.length > 0 ? batchBaseOffset(batches, 0) : offset;
      append(
        replica,
        inPlaceOfDeleted(replica.log, toOffset, leaderEpoch, this.#context.world.clock.nowMs()),
      );
    }
    const { endOffset, traffic } = replica;
    append(replica, continuing(batches, endOffset, leaderEpoch));
    traffic.bytesIn += batches.length;
    traffic.messagesIn += replica.endOffset - endOffset;
  }

  /** A leader that ran ahead without a bound would drop its followers from the in-sync set. */
  #hold(member: Fetching): void {
    this.#session.remove(member);
    this.#held.set(member, this.answeredMs);
  }

  /** Returns whether any partition is likely to be released soon. */
  #releaseHeld(): boolean {
    const nowMs = this.#context.world.clock.monotonicMs();
    let isAnySoon = false;
    for (const [member, sinceMs] of this.#held) {
      const { copy } = member;
      if (!isCurrent(member)) this.#remove(member);
      else if (copy.replica.highWatermark >= copy.replica.endOffset) {
        copy.succeeded();
        this.#held.delete(member);
        this.#session.add(member);
      } else if (nowMs - sinceMs < HELD_MS_MAX) isAnySoon = true;
      else
        copy.problem = {
          code: 'link.cannot-append',
          message: 'its replicas in this cluster have not taken the last records',
        };
    }
    return isAnySoon;
  }

  #remove(member: Fetching): void {
    this.#members.delete(member);
    this.#held.delete(member);
    this.#session.remove(member);
  }
}

function isCurrent(member: Fetching): boolean {
  return member.copy.phase === member && member.copy.isCurrent;
}

function beyondEndOf(replica: Replica, batches: Buffer): Buffer | undefined {
  const { endOffset, log } = replica;
  const isCompacted = log.config.cleanupCompact;
  return batchesFrom(batches, { endOffset, isCompacted, last: lastBatchOf(replica) });
}

function checkWritable(replica: Replica, bytes: number): void {
  const about = 'appending in this cluster';
  if (replica.lacksInSync) throw new AppendRefused(errorCode.NOT_ENOUGH_REPLICAS, about);
  if (!replica.takesSpace(bytes))
    throw new AppendRefused(errorCode.KAFKA_STORAGE_ERROR, about, 'The disk is full.');
}

function append(replica: Replica, batches: Buffer): void {
  if (batches.length === 0) return;
  const { errorCode: code, errorMessage } = replica.appendCopies(batches);
  if (code !== errorCode.NONE)
    throw new AppendRefused(code, "appending the source's records", errorMessage);
}
