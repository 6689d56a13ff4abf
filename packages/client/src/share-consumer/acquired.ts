/**
 * The records that one fetch acquired from one partition: how far each is acknowledged, in a byte per
 * offset, and until when it is locked for this member.
 *
 * It sends nothing: `leader.ts` sends the acknowledgements, and reports back what the broker answered.
 * Spec: KIP-932 (acquisition locks, gaps), KIP-1222 (renewed locks).
 */
import {
  hasUnseenTag,
  type ShareFetchRequest,
  type ShareFetchResponse,
  unseenTags,
} from '@odradek/wire';
import { ProtocolError } from '../errors/errors.ts';

type AcquiredRange =
  ShareFetchResponse['responses'][number]['partitions'][number]['acquiredRecords'][number];
export type AcknowledgementBatch =
  ShareFetchRequest['topics'][number]['partitions'][number]['acknowledgementBatches'][number];

/** The state of one record. For the protocol's acknowledge types this is their number plus one. */
export const AcknowledgeState = {
  /** Not acknowledged yet. */
  none: 0,
  /** There is no record at this offset. */
  gap: 1,
  accept: 2,
  release: 3,
  reject: 4,
  renew: 5,
  /** The acknowledgement has been sent. */
  sent: 6,
  renewing: 7,
  /** A release of a record that the application never saw. */
  unseen: 8,
} as const;
export type FinalState =
  | typeof AcknowledgeState.gap
  | typeof AcknowledgeState.accept
  | typeof AcknowledgeState.release
  | typeof AcknowledgeState.reject
  | typeof AcknowledgeState.unseen;

/** The broker locks at most 10,000 records of a partition at a time, but never a part of a batch. */
const RECORDS_MAX = 1 << 24;

interface AcquiredOptions {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The broker that locked the records, and in which of our sessions with it. */
  readonly nodeId: number;
  readonly session: number;
  readonly lockedUntilMs: number;
}

export class Acquired {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly nodeId: number;
  readonly session: number;
  readonly #ranges: readonly AcquiredRange[];
  /** Of each range the place of its first offset. */
  readonly #places: readonly number[];
  readonly #states: Uint8Array;
  readonly #lockedUntilMs: number;
  /** Of each place, once some locks were renewed and others were not. */
  #lockEnds: Float64Array | undefined;
  /** The range that was looked at last: offsets are asked for in order. */
  #at = 0;
  #openCount: number;
  #unsentCount = 0;
  #renewalCount = 0;
  /** All places below this have been handed out; `#handedBefore` is its value at the last renewal. */
  #handedTo = 0;
  #handedBefore = 0;
  #settledTo = 0;
  #isHandedOut = false;
  /** The application has seen no place from here on. Looking for gaps moves only `#handedTo`. */
  #seenTo = 0;
  #givenBackFrom: number = Number.POSITIVE_INFINITY;
  #hasUnsentUnseen = false;

  constructor(ranges: readonly AcquiredRange[], options: AcquiredOptions) {
    this.topic = options.topic;
    this.topicId = options.topicId;
    this.partition = options.partition;
    this.nodeId = options.nodeId;
    this.session = options.session;
    const places: number[] = [];
    let count = 0;
    for (const { firstOffset, lastOffset } of ranges) {
      places.push(count);
      count += lastOffset - firstOffset + 1;
      if (lastOffset < firstOffset || count > RECORDS_MAX) {
        throw new ProtocolError(`invalid acquired records ${firstOffset}–${lastOffset}`);
      }
    }
    this.#ranges = ranges;
    this.#places = places;
    this.#states = new Uint8Array(count);
    this.#openCount = count;
    this.#lockedUntilMs = options.lockedUntilMs;
  }

  /** How many offsets, gaps included. */
  get count(): number {
    return this.#states.length;
  }

  get firstOffset(): number {
    return this.#ranges[0]?.firstOffset ?? 0;
  }

  /** Whether some records are not accepted, released or rejected yet. */
  get isOpen(): boolean {
    return this.#openCount > 0;
  }

  /** Whether there are acknowledgements or renewals to send. */
  get hasUnsent(): boolean {
    return this.#unsentCount > 0 || this.#renewalCount > 0;
  }

  /** Whether locks are to be renewed: a fetch cannot carry that. */
  get hasRenewals(): boolean {
    return this.#renewalCount > 0;
  }

  /** Whether records are to be given back as unseen. */
  get hasUnsentUnseen(): boolean {
    return this.#hasUnsentUnseen;
  }

  /** Whether some records may be neither seen by the application nor acknowledged. */
  get hasUnseen(): boolean {
    return this.isOpen && this.#seenTo < this.count;
  }

  /** Whether the reader has them as a batch. */
  get isHandedOut(): boolean {
    return this.#isHandedOut;
  }

  /** The highest of all records. */
  get deliveryCountMax(): number {
    return this.#ranges.reduce((most, { deliveryCount }) => Math.max(most, deliveryCount), 0);
  }

  /** The place of an offset; -1 when it was not acquired. */
  placeOf(offset: number): number {
    const ranges = this.#ranges;
    if (offset < (ranges[this.#at]?.firstOffset ?? Number.POSITIVE_INFINITY)) this.#at = 0;
    for (; this.#at < ranges.length; this.#at++) {
      const range = ranges[this.#at];
      if (range === undefined || offset > range.lastOffset) continue;
      if (offset < range.firstOffset) return -1;
      return (this.#places[this.#at] ?? 0) + offset - range.firstOffset;
    }
    return -1;
  }

  /** How often the record at the offset that was looked for last has been delivered, this time included. */
  get deliveryCount(): number {
    return this.#ranges[this.#at]?.deliveryCount ?? 0;
  }

  deliveryCountOf(offset: number): number {
    return this.#ranges.find(({ lastOffset }) => offset <= lastOffset)?.deliveryCount ?? 0;
  }

  /** Whether the locks of records not handed out yet have expired: other members may have them. */
  isLate(nowMs: number): boolean {
    return this.#isLate(this.#handedTo, nowMs);
  }

  /** Whether the locks of all records have expired. */
  hasExpired(nowMs: number): boolean {
    return this.#lockEnds?.every((endMs) => endMs <= nowMs) ?? this.#lockedUntilMs <= nowMs;
  }

  /** Ends the locks of the records that a later fetch has acquired again. */
  loseTo(later: Acquired): void {
    if (later.topicId !== this.topicId || later.partition !== this.partition) return;
    for (const [at, own] of this.#ranges.entries()) {
      const shift = own.firstOffset - (this.#places[at] ?? 0);
      for (const { firstOffset, lastOffset } of later.#ranges) {
        const from = Math.max(firstOffset, own.firstOffset) - shift;
        const to = Math.min(lastOffset, own.lastOffset) + 1 - shift;
        if (from >= to) continue;
        this.#lockEnds ??= new Float64Array(this.count).fill(this.#lockedUntilMs);
        this.#lockEnds.fill(Number.NEGATIVE_INFINITY, from, to);
      }
    }
  }

  /** Whether this record can still be acknowledged; also while its lock is being renewed. */
  isOpenAt(place: number): boolean {
    const state = this.#states[place];
    return (
      state === AcknowledgeState.none ||
      state === AcknowledgeState.renew ||
      state === AcknowledgeState.renewing
    );
  }

  /** False when the record was acknowledged before: only the first acknowledgement counts. */
  acknowledge(place: number, state: FinalState): boolean {
    if (!this.isOpenAt(place)) return false;
    if (this.#states[place] === AcknowledgeState.renew) this.#renewalCount -= 1;
    if (state === AcknowledgeState.unseen) this.#hasUnsentUnseen = true;
    this.#states[place] = state;
    this.#unsentCount += 1;
    this.#openCount -= 1;
    return true;
  }

  /** Acknowledges all records in `[from, to)` that are not acknowledged yet. */
  acknowledgeAll(from: number, to: number, state: FinalState): void {
    for (let place = from; place < to; place++) this.acknowledge(place, state);
  }

  /** The record at this place is handed out. Places that were skipped before it are gaps. */
  markHandedOut(place: number): void {
    this.markFound(place);
    this.#seenTo = Math.max(this.#seenTo, place + 1);
  }

  /** They cannot be read. That counts as a delivery, or they would never be given up. */
  markDamaged(): void {
    this.#seenTo = this.count;
  }

  /** There is a record at this place. Places that were skipped before it are gaps. */
  markFound(place: number): void {
    if (place > this.#handedTo) this.acknowledgeAll(this.#handedTo, place, AcknowledgeState.gap);
    this.#handedTo = Math.max(this.#handedTo, place + 1);
  }

  /** The reader has the whole batch, though it may not have iterated over it. */
  handOut(): void {
    this.#isHandedOut = true;
  }

  /** Whether all gaps are known. */
  get areGapsKnown(): boolean {
    return this.#handedTo >= this.count;
  }

  /** Acknowledges what was handed out and is not acknowledged. */
  settleHandedOut(state: FinalState): void {
    this.acknowledgeAll(this.#settledTo, this.#handedTo, state);
    this.#settledTo = this.#handedTo;
  }

  /** Releases what was not handed out. */
  releaseRest(): void {
    this.acknowledgeAll(this.#handedTo, this.count, AcknowledgeState.release);
  }

  /** Releases what the application has not seen, so that its delivery does not count. */
  giveBackUnseen(): void {
    this.#givenBackFrom = this.#seenTo;
    this.acknowledgeAll(this.#seenTo, this.count, AcknowledgeState.unseen);
    this.#seenTo = this.count;
  }

  /** Whether `giveBackUnseen` has taken the record at this place; without a place, any. */
  isGivenBack(place: number = this.count): boolean {
    return place >= this.#givenBackFrom;
  }

  /** False when the record is acknowledged, so that there is no lock to renew. */
  renew(place: number): boolean {
    if (this.#states[place] === AcknowledgeState.none) {
      this.#states[place] = AcknowledgeState.renew;
      this.#renewalCount += 1;
    }
    return this.isOpenAt(place);
  }

  /**
   * Renews the locks of records that wait, and of those handed out since the last renewal: the reader
   * has each record for the full lock time. False when there are none.
   */
  renewLocks(): boolean {
    for (let place = this.#handedBefore; place < this.count; place++) this.renew(place);
    this.#handedBefore = this.#isHandedOut ? this.count : this.#handedTo;
    return this.hasRenewals;
  }

  /**
   * The acknowledgements to send, in runs of the same type; `late` are those whose lock has expired.
   * Renewals are never sent together with others: the broker accepts or refuses all that one request
   * says about a partition.
   */
  take(nowMs: number): {
    readonly batches: readonly AcknowledgementBatch[];
    readonly late: readonly AcknowledgementBatch[];
  } {
    const batches: AcknowledgementBatch[] = [];
    const late: AcknowledgementBatch[] = [];
    const isRenewing = this.#unsentCount === 0;
    if (isRenewing) this.#renewalCount = 0;
    else this.#unsentCount = 0;
    this.#hasUnsentUnseen = false;
    for (const [at, { firstOffset, lastOffset }] of this.#ranges.entries()) {
      const shift = firstOffset - (this.#places[at] ?? 0);
      const end = lastOffset + 1 - shift;
      for (let place = firstOffset - shift; place < end;) {
        const from = place;
        const state = this.#states[from] ?? AcknowledgeState.none;
        const isLate = this.#isLate(from, nowMs);
        while (
          place < end &&
          this.#states[place] === state &&
          this.#isLate(place, nowMs) === isLate
        ) {
          place++;
        }
        if (isRenewing ? state !== AcknowledgeState.renew : !isFinal(state)) continue;
        this.#states.fill(
          isRenewing ? AcknowledgeState.renewing : AcknowledgeState.sent,
          from,
          place,
        );
        (isLate ? late : batches).push(batchOf(from + shift, place - 1 + shift, state));
      }
    }
    return { batches, late };
  }

  /** These were not answered, and are sent again. */
  putBack(batches: readonly AcknowledgementBatch[]): void {
    for (const batch of batches) {
      const isRenewing = isRenewal(batch);
      const isUnseen = hasUnseenTag(batch.unknownTags);
      const state = isUnseen ? AcknowledgeState.unseen : (batch.acknowledgeTypes[0] ?? 0) + 1;
      this.#hasUnsentUnseen ||= isUnseen;
      this.#eachOf(batch, (place) => {
        // A record may have been acknowledged while its lock was being renewed.
        if (
          this.#states[place] !== (isRenewing ? AcknowledgeState.renewing : AcknowledgeState.sent)
        )
          return;
        this.#states[place] = state;
        if (isRenewing) this.#renewalCount += 1;
        else this.#unsentCount += 1;
      });
    }
  }

  /** The renewals among these were answered; without `untilMs` they failed, and the locks end as before. */
  renewed(batches: readonly AcknowledgementBatch[], untilMs: number | undefined): void {
    for (const batch of batches) {
      if (!isRenewal(batch)) continue;
      if (untilMs !== undefined) {
        this.#lockEnds ??= new Float64Array(this.count).fill(this.#lockedUntilMs);
      }
      this.#eachOf(batch, (place) => {
        if (this.#states[place] === AcknowledgeState.renewing)
          this.#states[place] = AcknowledgeState.none;
        if (this.#lockEnds !== undefined && untilMs !== undefined) this.#lockEnds[place] = untilMs;
      });
    }
  }

  #eachOf({ firstOffset, lastOffset }: AcknowledgementBatch, task: (place: number) => void): void {
    const from = this.placeOf(firstOffset);
    for (let place = from; place <= from + lastOffset - firstOffset; place++) task(place);
  }

  #isLate(place: number, nowMs: number): boolean {
    return (this.#lockEnds?.[place] ?? this.#lockedUntilMs) <= nowMs;
  }
}

export function isRenewal({ acknowledgeTypes }: AcknowledgementBatch): boolean {
  return acknowledgeTypes[0] === AcknowledgeState.renew - 1;
}

function isFinal(state: number): boolean {
  if (state === AcknowledgeState.unseen) return true;
  return state >= AcknowledgeState.gap && state <= AcknowledgeState.reject;
}

function batchOf(firstOffset: number, lastOffset: number, state: number): AcknowledgementBatch {
  if (state !== AcknowledgeState.unseen) {
    return { firstOffset, lastOffset, acknowledgeTypes: [state - 1] };
  }
  const acknowledgeTypes = [AcknowledgeState.release - 1];
  return { firstOffset, lastOffset, acknowledgeTypes, unknownTags: unseenTags };
}
