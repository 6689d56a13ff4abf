/**
 * The state of one producer in a log: its epoch, its last five batches, by which repeated ones are
 * recognised, and its open transaction.
 *
 * `producers.ts` decides whether a batch may follow.
 * Spec: KIP-98 (idempotence, transactions).
 */

/** A producer may have five requests in flight, and repeat all of them. */
const BATCHES_KEPT = 5;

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
  /** The newest batches, in a ring; a batch has the same index in each array. */
  readonly #lastSequences: number[] = [];
  readonly #lastOffsets: number[] = [];
  readonly #offsetDeltas: number[] = [];
  readonly #timestamps: number[] = [];
  #newest = -1;
  /** The place that `findDuplicate` found. */
  #found = -1;

  constructor(producerId: number) {
    this.producerId = producerId;
  }

  get hasBatches(): boolean {
    return this.#lastSequences.length > 0;
  }

  /** −1 when no batch is known. */
  get lastSequence(): number {
    return this.#lastSequences[this.#newest] ?? -1;
  }

  /** −1 when no batch is known. */
  get lastOffset(): number {
    return this.#lastOffsets[this.#newest] ?? -1;
  }

  get lastOffsetDelta(): number {
    return this.#offsetDeltas[this.#newest] ?? 0;
  }

  /** Begins a new epoch, without batches. */
  useEpoch(epoch: number): void {
    if (this.epoch === epoch) return;
    this.epoch = epoch;
    this.#lastSequences.length = 0;
    this.#lastOffsets.length = 0;
    this.#offsetDeltas.length = 0;
    this.#timestamps.length = 0;
    this.#newest = -1;
  }

  addBatch(lastSequence: number, lastOffset: number, offsetDelta: number, timestamp: number): void {
    const place = (this.#newest + 1) % BATCHES_KEPT;
    this.#lastSequences[place] = lastSequence;
    this.#lastOffsets[place] = lastOffset;
    this.#offsetDeltas[place] = offsetDelta;
    this.#timestamps[place] = timestamp;
    this.#newest = place;
    this.lastTimestamp = timestamp;
  }

  /** Takes over the batches of `found`. Kept for released programs: a log looks up older ones itself. */
  recall(found: ProducerState): void {
    // The last batches differ: the found ones do not reach up to this state.
    if (found.epoch !== this.epoch || found.lastOffset !== this.lastOffset) return;
    if (found.lastSequence !== this.lastSequence) return;
    copyOver(this.#lastSequences, found.#lastSequences);
    copyOver(this.#lastOffsets, found.#lastOffsets);
    copyOver(this.#offsetDeltas, found.#offsetDeltas);
    copyOver(this.#timestamps, found.#timestamps);
    this.#newest = found.#newest;
  }

  /** Looks for a batch with these sequences; the getters below then describe it. */
  findDuplicate(epoch: number, firstSequence: number, lastSequence: number): boolean {
    if (epoch !== this.epoch) return false;
    for (let place = 0; place < this.#lastSequences.length; place++) {
      if (this.#lastSequences[place] !== lastSequence) continue;
      if (this.#firstSequence(place) !== firstSequence) continue;
      this.#found = place;
      return true;
    }
    return false;
  }

  get duplicateFirstOffset(): number {
    return this.duplicateLastOffset - (this.#offsetDeltas[this.#found] ?? 0);
  }

  get duplicateLastOffset(): number {
    return this.#lastOffsets[this.#found] ?? -1;
  }

  get duplicateTimestamp(): number {
    return this.#timestamps[this.#found] ?? -1;
  }

  #firstSequence(place: number): number {
    const last = this.#lastSequences[place] ?? -1;
    const delta = this.#offsetDeltas[place] ?? 0;
    // After 2³¹ − 1, sequences begin with 0 again.
    return last >= delta ? last - delta : 0x7fff_ffff - (delta - last) + 1;
  }
}

function copyOver(target: number[], source: readonly number[]): void {
  target.splice(0, target.length, ...source);
}
