/**
 * Checks a share group: each record has one owner at a time, is not delivered more often than
 * allowed, is not delivered after a confirmed acceptance, and is not given up unexpectedly.
 *
 * It sends no requests: members report their requests and answers.
 */
import { Violation } from './violation.ts';

export interface SharePromise {
  readonly deliveryCountLimit: number;
  readonly lockMs: number;
}

/** Whether a replaced leader may still deliver records. */
type ReplacedLeaders = 'none' | 'perhaps';

interface SharedRecord {
  deliveries: number;
  /** A member accepted or rejected it, but the request may have been lost. */
  isEndAsked: boolean;
  /** When the acknowledgement was confirmed; infinite before that. */
  endConfirmedMs: number;
  owner: Ownership | undefined;
}

/** The owner of a record, and the period for which ownership is certain. */
interface Ownership {
  readonly memberId: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly stopCount: number;
}

/** The clocks of nodes run at slightly different speeds. */
const LOCK_MARGIN = 0.99;

export class ShareHistory {
  readonly name: string;
  readonly #promise: SharePromise;
  readonly #records = new Map<number, SharedRecord>();
  replacedLeaders: ReplacedLeaders = 'none';
  /** Incremented when a node stops, because ownership may be lost then. */
  #stopCount = 0;
  /**
   * Records that seem to have two owners. It is an error only if the first owner's session still
   * existed.
   */
  #possibleConflicts: {
    readonly memberId: string;
    readonly sinceMs: number;
    readonly detail: string;
  }[] = [];
  /** The number of fetches without an answer, which may have acquired records. */
  #unseenFetches = 0;

  constructor(name: string, promise: SharePromise) {
    this.name = name;
    this.#promise = promise;
  }

  /** A node stopped, so its acquired records are released. */
  nodeLost(): void {
    this.#stopCount += 1;
  }

  /** A fetch got no answer. It is unknown which records it acquired. */
  fetchUnanswered(): void {
    this.#unseenFetches += 1;
  }

  /** A member received a record. It sent the fetch at `askedMs`. */
  delivered(
    offset: number,
    {
      memberId,
      deliveryCount,
      askedMs,
      nowMs,
    }: {
      readonly memberId: string;
      readonly deliveryCount: number;
      readonly askedMs: number;
      readonly nowMs: number;
    },
  ): void {
    const record = this.#record(offset);
    const what = `${this.name} @${offset}`;
    const { deliveryCountLimit, lockMs } = this.#promise;
    if (deliveryCount < 1 || deliveryCount > deliveryCountLimit) {
      throw new Violation('delivery counts are correct', `${what}: the ${deliveryCount}th`);
    }
    // The answer may have been delayed, so the time of the request counts.
    if (askedMs > record.endConfirmedMs && this.replacedLeaders === 'none') {
      throw new Violation('accepted records are not delivered again', `${what}, to ${memberId}`);
    }
    const { owner } = record;
    const isOwned = owner !== undefined && owner.stopCount === this.#stopCount;
    const isTwice = isOwned && askedMs > owner.fromMs && nowMs < owner.untilMs;
    if (isTwice && this.replacedLeaders === 'none') {
      const detail = `${what}: ${memberId} received it while ${owner.memberId} owned it`;
      this.#possibleConflicts.push({ memberId: owner.memberId, sinceMs: nowMs, detail });
    }
    record.deliveries += 1;
    const untilMs = askedMs + lockMs * LOCK_MARGIN;
    record.owner = { memberId, fromMs: nowMs, untilMs, stopCount: this.#stopCount };
  }

  /** A request from `askedMs` was answered, which proves that the session existed at the time. */
  sessionLives(memberId: string, askedMs: number): void {
    for (const suspicion of this.#possibleConflicts) {
      if (suspicion.memberId !== memberId || suspicion.sinceMs >= askedMs) continue;
      throw new Violation('a record has one owner at a time', suspicion.detail);
    }
  }

  /** A member is about to release records, explicitly or by leaving. */
  releasing(memberId: string, offset?: number): void {
    if (offset === undefined) {
      this.#possibleConflicts = this.#possibleConflicts.filter(
        (suspicion) => suspicion.memberId !== memberId,
      );
    }
    const records = offset === undefined ? this.#records.values() : [this.#record(offset)];
    for (const record of records) {
      if (record.owner?.memberId === memberId) record.owner = undefined;
    }
  }

  /** The node has answered that it took back an unseen record, whose fetch was sent at `askedMs`. */
  givenBack(
    offset: number,
    { askedMs, nowMs }: Readonly<Record<'askedMs' | 'nowMs', number>>,
  ): void {
    // A lock that had expired has counted.
    if (nowMs < askedMs + this.#promise.lockMs * LOCK_MARGIN) this.#record(offset).deliveries -= 1;
  }

  endAsked(memberId: string, offset: number): void {
    this.#record(offset).isEndAsked = true;
    this.releasing(memberId, offset);
  }

  endConfirmed(offset: number, nowMs: number): void {
    const record = this.#record(offset);
    record.endConfirmedMs = Math.min(record.endConfirmedMs, nowMs);
  }

  /** The group has processed all records below `endOffset`. */
  finished(endOffset: number): void {
    for (let offset = 0; offset < endOffset; offset += 1) {
      const record = this.#record(offset);
      if (record.isEndAsked) continue;
      const possible = record.deliveries + this.#unseenFetches;
      if (possible >= this.#promise.deliveryCountLimit) continue;
      const detail = `${this.name} @${offset} was delivered ${record.deliveries} times`;
      throw new Violation('records are not given up unexpectedly', detail);
    }
  }

  #record(offset: number): SharedRecord {
    let record = this.#records.get(offset);
    if (record === undefined) {
      const endConfirmedMs = Number.POSITIVE_INFINITY;
      record = { deliveries: 0, isEndAsked: false, endConfirmedMs, owner: undefined };
      this.#records.set(offset, record);
    }
    return record;
  }
}
