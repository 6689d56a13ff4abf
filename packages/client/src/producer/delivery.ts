/**
 * The results of a batch's records. If the batch was too large and had to be split, the parts share
 * one delivery.
 *
 * Its promise never rejects. Instead, each record's error is thrown when its result is requested.
 */
import { assert } from '@odradek/world/assert';
import type { Refusal } from './refusal.ts';
import type { Run } from './runs.ts';

/** The record was written. */
export interface Acknowledgement {
  readonly topic: string;
  readonly partition: number;
  /**
   * -1 with acks 0, and after a retry whose first attempt the broker no longer remembers exactly.
   */
  readonly offset: number;
  /** The record's timestamp, or the broker's if the topic has `LogAppendTime`. */
  readonly timestamp: number;
}

/** Consecutive records of one call. */
export interface RangeAcknowledgement {
  readonly topic: string;
  readonly partition: number;
  /** The offset of the first record; -1 if unknown. */
  readonly baseOffset: number;
  readonly recordCount: number;
  /** The broker's timestamp if the topic has `LogAppendTime`, else -1. */
  readonly appendTimeMs: number;
  /** The partition's start offset at the time; -1 if unknown. */
  readonly logStartOffset: number;
}

interface Piece {
  readonly firstIndex: number;
  readonly recordCount: number;
  readonly baseOffset: number;
  readonly appendTimeMs: number;
  readonly logStartOffset: number;
  /** Set if the batch failed. */
  readonly refusal: Refusal | undefined;
}

/** A record that was not written. */
export interface RecordFailure {
  /** The index in the batch. */
  readonly index: number;
  readonly error: Error;
}

export class Delivery {
  readonly topic: string;
  readonly partition: number;
  readonly promise: Promise<Delivery>;
  /** The last records that were added by one call with several records. */
  latestRun: Run | undefined;
  readonly #resolve: (delivery: Delivery) => void;
  readonly #pieces: Piece[] = [];
  #unsettled = 1;

  constructor(topic: string, partition: number) {
    const { promise, resolve } = Promise.withResolvers<Delivery>();
    this.topic = topic;
    this.partition = partition;
    this.promise = promise;
    this.#resolve = resolve;
  }

  get isSettled(): boolean {
    return this.#unsettled === 0;
  }

  /** Splits one part into `count` parts. */
  split(count: number): void {
    this.#unsettled += count - 1;
  }

  settle(piece: Piece): void {
    assert(this.#unsettled > 0, 'each part of a batch gets one result');
    this.#pieces.push(piece);
    this.#unsettled -= 1;
    if (this.#unsettled === 0) this.#resolve(this);
  }

  /** Resolves when this record is written; `timestamp` is the record's own. */
  acknowledged(index: number, timestamp: number): Promise<Acknowledgement> {
    return this.promise.then(() => this.acknowledgement(index, timestamp));
  }

  /** The result of this record; throws its error if it failed. */
  acknowledgement(index: number, timestamp: number): Acknowledgement {
    const piece = this.#pieceOf(index);
    if (piece.refusal !== undefined) throw piece.refusal.errorOf(index - piece.firstIndex);
    return {
      topic: this.topic,
      partition: this.partition,
      offset: piece.baseOffset < 0 ? -1 : piece.baseOffset + index - piece.firstIndex,
      timestamp: piece.appendTimeMs < 0 ? timestamp : piece.appendTimeMs,
    };
  }

  /**
   * The results of these records, one entry for each consecutive range. If the batch was split,
   * other records may lie between the parts. Check for a `failure` first.
   */
  ranges(firstIndex: number, recordCount: number): readonly RangeAcknowledgement[] {
    const { topic, partition } = this;
    const ranges: RangeAcknowledgement[] = [];
    const end = firstIndex + recordCount;
    for (let index = firstIndex; index < end;) {
      const piece = this.#pieceOf(index);
      const { appendTimeMs, logStartOffset } = piece;
      const count = Math.min(end, piece.firstIndex + piece.recordCount) - index;
      const baseOffset = piece.baseOffset < 0 ? -1 : piece.baseOffset + index - piece.firstIndex;
      const last = ranges.at(-1);
      const { baseOffset: lastOffset = 0, recordCount: lastCount = 0 } = last ?? {};
      const follows = baseOffset < 0 ? lastOffset < 0 : baseOffset === lastOffset + lastCount;
      if (last?.appendTimeMs === appendTimeMs && follows) {
        ranges[ranges.length - 1] = { ...last, recordCount: lastCount + count };
      } else {
        const places = { topic, partition, baseOffset, recordCount: count };
        ranges.push({ ...places, appendTimeMs, logStartOffset });
      }
      index += count;
    }
    return ranges;
  }

  /**
   * The first of these records that failed. A record that was itself invalid is preferred to those
   * that only shared its batch.
   */
  failure(firstIndex: number, recordCount: number): RecordFailure | undefined {
    const end = firstIndex + recordCount;
    for (let index = firstIndex; index < end;) {
      const { firstIndex: pieceIndex, recordCount: count, refusal } = this.#pieceOf(index);
      const pieceEnd = Math.min(end, pieceIndex + count);
      if (refusal !== undefined) {
        const at = refusal.firstRefused(index - pieceIndex, pieceEnd - pieceIndex);
        return { index: pieceIndex + at, error: refusal.errorOf(at) };
      }
      index = pieceEnd;
    }
    return undefined;
  }

  #pieceOf(index: number): Piece {
    for (const piece of this.#pieces) {
      if (index >= piece.firstIndex && index < piece.firstIndex + piece.recordCount) return piece;
    }
    throw new RangeError(`record ${index} is in no piece of its batch`);
  }
}
