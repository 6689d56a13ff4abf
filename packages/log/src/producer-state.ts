/**
 * The state of one producer in a log: its epoch, its last five batches, by which repeated ones are
 * recognised, and its open transaction.
 *
 * `producers.ts` decides whether a batch may follow.
 * Spec: KIP-98 (idempotence, transactions).
 */

/** A producer may have five requests in flight, and repeat all of them. */
const BATCHES_KEPT = 5;
/** The numbers of a batch. */
const LAST_SEQUENCE = 0;
const LAST_OFFSET = 1;
const OFFSET_DELTA = 2;
const TIMESTAMP = 3;
const BATCH_NUMBERS = 4;

/** A batch that is in the log already. */
export interface KnownBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly timestamp: number;
}

export class ProducerState {
  readonly producerId: number;
  epoch = -1;
  coordinatorEpoch = -1;
  lastTimestamp = -1;
  /** −1 when no transaction is open. */
  transactionFirstOffset = -1;
  /** The newest batches, in a ring. One array, since each append touches all of its numbers. */
  #batches: number[] = [];
  /** Where the newest batch begins in the array; negative if there is none. */
  #newest: number = -BATCH_NUMBERS;
  /** The place that `findDuplicate` found. */
  #found: number = -BATCH_NUMBERS;

  constructor(producerId: number) {
    this.producerId = producerId;
  }

  get hasBatches(): boolean {
    return this.#batches.length > 0;
  }

  /** −1 when no batch is known. */
  get lastSequence(): number {
    return this.#batches[this.#newest + LAST_SEQUENCE] ?? -1;
  }

  /** −1 when no batch is known. */
  get lastOffset(): number {
    return this.#batches[this.#newest + LAST_OFFSET] ?? -1;
  }

  get lastOffsetDelta(): number {
    return this.#batches[this.#newest + OFFSET_DELTA] ?? 0;
  }

  /** Begins a new epoch, without batches. */
  useEpoch(epoch: number): void {
    if (this.epoch === epoch) return;
    this.epoch = epoch;
    this.#batches = [];
    this.#newest = -BATCH_NUMBERS;
  }

  addBatch(lastSequence: number, lastOffset: number, offsetDelta: number, timestamp: number): void {
    const place = (this.#newest + BATCH_NUMBERS) % (BATCHES_KEPT * BATCH_NUMBERS);
    this.#batches[place + LAST_SEQUENCE] = lastSequence;
    this.#batches[place + LAST_OFFSET] = lastOffset;
    this.#batches[place + OFFSET_DELTA] = offsetDelta;
    this.#batches[place + TIMESTAMP] = timestamp;
    this.#newest = place;
    this.lastTimestamp = timestamp;
  }

  /** Takes over the batches of `found`. Kept for released programs: a log looks up older ones itself. */
  recall(found: ProducerState): void {
    // The last batches differ: the found ones do not reach up to this state.
    if (found.epoch !== this.epoch || found.lastOffset !== this.lastOffset) return;
    if (found.lastSequence !== this.lastSequence) return;
    this.#batches = [...found.#batches];
    this.#newest = found.#newest;
  }

  /** Looks for a batch with these sequences; the getters below then describe it. */
  findDuplicate(epoch: number, firstSequence: number, lastSequence: number): boolean {
    if (epoch !== this.epoch) return false;
    for (let place = 0; place < this.#batches.length; place += BATCH_NUMBERS) {
      if (this.#batches[place + LAST_SEQUENCE] !== lastSequence) continue;
      if (this.#firstSequence(place) !== firstSequence) continue;
      this.#found = place;
      return true;
    }
    return false;
  }

  get duplicateFirstOffset(): number {
    return this.duplicateLastOffset - (this.#batches[this.#found + OFFSET_DELTA] ?? 0);
  }

  get duplicateLastOffset(): number {
    return this.#batches[this.#found + LAST_OFFSET] ?? -1;
  }

  get duplicateTimestamp(): number {
    return this.#batches[this.#found + TIMESTAMP] ?? -1;
  }

  #firstSequence(place: number): number {
    const last = this.#batches[place + LAST_SEQUENCE] ?? -1;
    const delta = this.#batches[place + OFFSET_DELTA] ?? 0;
    // After 2³¹ − 1, sequences begin with 0 again.
    return last >= delta ? last - delta : 0x7fff_ffff - (delta - last) + 1;
  }
}
