/**
 * The batches of one partition: the one being filled, those that wait, and those in flight. It
 * keeps them in order, assigns sequence numbers, and decides which may be sent next.
 *
 * `sender.ts` sends them and handles errors. Spec: KIP-98 (sequence numbers), KIP-360 (a new epoch
 * after a gap).
 *
 * A retried batch waits until nothing is in flight. The batches after it were refused because of
 * the gap in the sequence, and come back too; then all are sent again in order. The first batch of
 * a producer is sent alone: a broker that does not know the producer accepts any sequence number,
 * so the second batch could be written before the first.
 */
import { addToSequence } from '@odradek/wire/records';
import type { ProducerBatch, ProducerIdentity } from './batch.ts';

const EPOCH_MAX = 32_767;
/** A broker recognizes a retry among so many of the last batches of a producer. */
const REMEMBERED_BATCHES = 5;

export class PartitionQueue {
  readonly topic: string;
  readonly index: number;
  #open: ProducerBatch | undefined;
  /** In order; batches that were sent before come first. */
  readonly #waiting: ProducerBatch[] = [];
  readonly #inFlight: ProducerBatch[] = [];
  #identity: ProducerIdentity | undefined;
  #nextSequence = 0;
  #order = 0;
  #mustRenumber = false;
  /** Whether the broker has acknowledged a batch with the current identity. */
  #isKnown = false;
  /** Nothing is sent before this time, after a failure. */
  notBeforeMs = 0;
  /** The broker that the last batch was sent to. A pause ends when another one leads. */
  sentTo: number | undefined;

  constructor(topic: string, index: number) {
    this.topic = topic;
    this.index = index;
  }

  get open(): ProducerBatch | undefined {
    return this.#open;
  }

  get inFlightCount(): number {
    return this.#inFlight.length;
  }

  get isEmpty(): boolean {
    return this.#open === undefined && this.#waiting.length === 0 && this.#inFlight.length === 0;
  }

  get hasUnsent(): boolean {
    return this.#open !== undefined || this.#waiting.length > 0;
  }

  /** The oldest batch that is not in flight. */
  get first(): ProducerBatch | undefined {
    return this.#waiting[0] ?? this.#open;
  }

  startBatch(batch: ProducerBatch): void {
    this.closeOpen();
    this.#open = batch;
  }

  /** Adds no more records to the current batch. */
  closeOpen(): void {
    if (this.#open === undefined) return;
    this.#waiting.push(this.#open);
    this.#open = undefined;
  }

  /** When the first batch may be sent: 0 means now, infinity means after another event. */
  dueMs(lingerMs: number, inFlightMax: number): number {
    const first = this.first;
    if (first === undefined || this.#inFlight.length >= inFlightMax || this.#isTooFarAhead) {
      return Number.POSITIVE_INFINITY;
    }
    const mustBeAlone = first.order > 0 || (this.#identity !== undefined && !this.#isKnown);
    if (mustBeAlone && this.#inFlight.length > 0) return Number.POSITIVE_INFINITY;
    if (this.#waiting.length > 0) return this.notBeforeMs;
    return Math.max(first.createdMs + lingerMs, this.notBeforeMs);
  }

  /**
   * Removes the first batch, to send it. `identity` is undefined if the producer is not idempotent.
   */
  take(identity: ProducerIdentity | undefined): ProducerBatch | undefined {
    if (this.#waiting.length === 0) this.closeOpen();
    const batch = this.#waiting.shift();
    if (batch === undefined) return undefined;
    if (identity !== undefined) this.#number(batch, identity);
    if (batch.order === 0) batch.order = ++this.#order;
    batch.attempts += 1;
    this.#inFlight.push(batch);
    return batch;
  }

  /** The producer id and epoch currently used for this partition. */
  get identity(): ProducerIdentity | undefined {
    return this.#identity;
  }

  /** The batch is no longer in flight. */
  remove(batch: ProducerBatch): void {
    const at = this.#inFlight.indexOf(batch);
    if (at >= 0) this.#inFlight.splice(at, 1);
  }

  /** The batch is written. */
  settle(batch: ProducerBatch): void {
    this.remove(batch);
    this.#isKnown = true;
  }

  /** Puts a batch back in its place. */
  putBack(batch: ProducerBatch): void {
    this.remove(batch);
    const at = this.#waiting.findIndex((other) => isBefore(batch, other));
    this.#waiting.splice(at < 0 ? this.#waiting.length : at, 0, batch);
  }

  /**
   * Replaces a batch by its parts. They use the same sequence numbers, so that later batches keep
   * theirs. That matters in a transaction, which cannot change its epoch.
   */
  putBackPieces(batch: ProducerBatch, pieces: readonly ProducerBatch[]): void {
    this.putBack(batch);
    let { sequence } = batch;
    for (const piece of pieces) {
      piece.order = batch.order;
      if (sequence < 0) continue;
      piece.sequence = sequence;
      sequence = addToSequence(sequence, piece.recordCount);
    }
    this.#waiting.splice(this.#waiting.indexOf(batch), 1, ...pieces);
  }

  /** Whether an earlier batch is unacknowledged, which explains a gap before this one. */
  hasEarlier(batch: ProducerBatch): boolean {
    const isEarlier = (other: ProducerBatch): boolean => isBefore(other, batch);
    return this.#inFlight.some(isEarlier) || this.#waiting.some(isEarlier);
  }

  /**
   * Renumbers all batches in a new epoch, because the broker expects sequence numbers that will
   * never come.
   */
  renumber(): void {
    this.#mustRenumber = true;
  }

  /** Removes the waiting batches for which `isOver` returns true. */
  takeExpired(isOver: (batch: ProducerBatch) => boolean): readonly ProducerBatch[] {
    if (!this.#waiting.some(isOver) && !(this.#open !== undefined && isOver(this.#open))) return [];
    this.closeOpen();
    const expired = this.#waiting.filter(isOver);
    const kept = this.#waiting.filter((batch) => !isOver(batch));
    this.#waiting.splice(0, this.#waiting.length, ...kept);
    return expired;
  }

  /**
   * A new leader may acknowledge later batches while an old one still waits for the former leader. If
   * the broker forgot that one, its retry would be written a second time.
   */
  get #isTooFarAhead(): boolean {
    const oldest = this.#inFlight[0];
    if (oldest === undefined || this.#identity === undefined) return false;
    return this.#order - oldest.order + 1 >= REMEMBERED_BATCHES;
  }

  #number(batch: ProducerBatch, identity: ProducerIdentity): void {
    if (this.#identity === undefined) this.restart(identity);
    // Batches in flight still have the old numbers, and must be answered first.
    if (this.#mustRenumber && this.#inFlight.length === 0) {
      this.#mustRenumber = false;
      const current = this.#identity ?? identity;
      const epoch = current.producerEpoch + 1;
      // Another partition may have requested a new producer id in the meantime.
      const isSame = current.producerId === identity.producerId;
      this.restart(isSame ? { ...current, producerEpoch: epoch } : identity);
      batch.sequence = -1;
      for (const other of this.#waiting) other.sequence = -1;
    }
    if (batch.sequence >= 0) return;
    batch.sequence = this.#nextSequence;
    this.#nextSequence = addToSequence(this.#nextSequence, batch.recordCount);
  }

  /** Whether this producer id has no further epoch. */
  get isOutOfEpochs(): boolean {
    return this.#mustRenumber && (this.#identity?.producerEpoch ?? 0) >= EPOCH_MAX;
  }

  /** Starts again at sequence number 0 with this identity. Nothing may be in flight. */
  restart(identity: ProducerIdentity): void {
    this.#identity = identity;
    this.#nextSequence = 0;
    this.#isKnown = false;
  }
}

/** Whether the first was sent before the second. Parts of one batch have the same order. */
function isBefore(batch: ProducerBatch, other: ProducerBatch): boolean {
  if (batch.order !== other.order)
    return other.order === 0 || (batch.order > 0 && batch.order < other.order);
  return batch.firstIndex < other.firstIndex;
}
