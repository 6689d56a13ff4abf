/**
 * A share partition on the partition's leader: which records the group may fetch next, which member
 * has which records, and what must be stored. `broker/shares` reads the log and stores the state,
 * and reports the outcome here.
 *
 * Spec: KIP-932; KIP-1191 (dead letters); Kafka's SharePartition.
 */
import {
  type Acknowledged,
  type AcknowledgementBatch,
  acknowledge,
  expire,
  giveBack,
  release,
  rollBack,
} from './acknowledgement.ts';
import { type AcquiredRecords, type AcquireRequest, acquire } from './acquisition.ts';
import { InFlight, Span, StateChange } from './in-flight.ts';
import { isRecordState, recordState } from './record-states.ts';
import { type ReadShareState, type ShareStateWrite, UNINITIALIZED } from './requests.ts';
import { backoffOf, type ShareSettings } from './settings.ts';

/** Archived records that must go to the dead-letter queue. */
export interface DeadLetter {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
  readonly cause: 'rejected' | 'delivered-too-often';
}

/** Records that were archived at the delivery limit, and get no dead letter. */
export interface DroppedRange {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

/** The stored state is invalid: the share partition cannot be served. */
export class UnusableShareState extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'UnusableShareState';
  }
}

export class SharePartition {
  readonly #flight = new InFlight();
  readonly #settings: ShareSettings;
  readonly #leaderEpoch: number;
  readonly #stateEpoch: number;
  #deadLetters: DeadLetter[] = [];
  #dropped: DroppedRange[] = [];
  /** No acquisition lock expires earlier than this. */
  #nextLockMs: number = Number.POSITIVE_INFINITY;
  /** No released record may be delivered again earlier than this. */
  #nextRestMs: number = Number.POSITIVE_INFINITY;

  /** `initialOffset`: where the group begins when nothing is stored. Throws `UnusableShareState`. */
  constructor(
    state: Pick<ReadShareState, 'startOffset' | 'stateEpoch' | 'stateBatches'>,
    options: {
      readonly leaderEpoch: number;
      readonly initialOffset: number;
      readonly settings: ShareSettings;
    },
  ) {
    this.#settings = options.settings;
    this.#leaderEpoch = options.leaderEpoch;
    this.#stateEpoch = state.stateEpoch;
    const isNew = state.startOffset === UNINITIALIZED;
    const startOffset = isNew ? options.initialOffset : state.startOffset;
    this.#flight.load(startOffset, state.stateBatches.map(loaded(startOffset)));
    for (const span of this.#flight.spans) {
      // The cause is not stored.
      span.isRejected = span.deliveryCount < options.settings.deliveryCountLimit;
      this.#noteDeadLetter(span);
    }
  }

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get stateEpoch(): number {
    return this.#stateEpoch;
  }

  /** Everything below is done with. */
  get startOffset(): number {
    return this.#flight.startOffset;
  }

  /** The last offset that was delivered; where the next delivery begins when none is in flight. */
  get endOffset(): number {
    return this.#flight.endOffset;
  }

  /** How many offsets count against the limit of locked records. */
  get inFlightCount(): number {
    return this.#flight.count;
  }

  get inFlight(): readonly Readonly<Span>[] {
    return this.#flight.spans;
  }

  /** Records from the start offset on that are done with. */
  get deliveryCompleteCount(): number {
    return this.#flight.completeCount;
  }

  /** Where to read on: what is available again goes before what is new. */
  nextFetchOffset(nowMs: number): number {
    const flight = this.#flight;
    if (flight.spans.length === 0) {
      flight.mayHaveAvailable = false;
      return flight.endOffset;
    }
    if (flight.mayHaveAvailable) {
      const offset = this.#firstAvailable(nowMs);
      if (offset !== undefined) return offset;
    }
    return flight.endOffset + 1;
  }

  /** Whether an acquisition could succeed, given that the log has the records. */
  canAcquire(nowMs: number): boolean {
    const flight = this.#flight;
    if (this.nextFetchOffset(nowMs) !== flight.endOffset + 1) return true;
    return flight.count < this.#settings.recordLocksMax;
  }

  /** Gives records to a member; empty when nothing is left of what was read. */
  acquire(request: AcquireRequest, nowMs: number): readonly AcquiredRecords[] {
    const acquired = acquire(this.#flight, request, this.#settings, nowMs);
    if (acquired.length > 0) this.#lockUntil(nowMs + this.#settings.lockDurationMs);
    return acquired;
  }

  /** The change is to be stored, and then `settled`, unless it is empty. */
  acknowledge(
    memberId: string,
    batches: readonly AcknowledgementBatch[],
    nowMs: number,
  ): Acknowledged {
    return acknowledge(this.#flight, memberId, batches, this.#settings, nowMs);
  }

  /** The member's application never saw these: they are available at once, and the delivery does not count. */
  giveBack(
    memberId: string,
    range: Pick<AcknowledgementBatch, 'firstOffset' | 'lastOffset'>,
  ): void {
    giveBack(this.#flight, memberId, range);
  }

  /** A member has left: releases its records. */
  release(memberId: string): StateChange {
    return release(this.#flight, memberId, this.#settings);
  }

  /** When `expire` may have something to do; undefined when there is nothing to wait for. */
  get nextDeadlineMs(): number | undefined {
    const atMs = Math.min(this.#nextLockMs, this.#nextRestMs);
    return Number.isFinite(atMs) ? atMs : undefined;
  }

  /** Releases expired acquisitions, to be stored and `settled`; undefined when there are none. */
  expire(nowMs: number): StateChange | undefined {
    const change = nowMs < this.#nextLockMs ? undefined : this.#expireLocks(nowMs);
    if (nowMs >= this.#nextRestMs) this.#endRests(nowMs);
    return change;
  }

  /** A change without records: storing it stores the start offset. */
  startChange(): StateChange {
    return new StateChange('');
  }

  /** What is to be stored of a change. */
  writeOf({ batches }: StateChange): ShareStateWrite {
    return {
      stateEpoch: this.#stateEpoch,
      leaderEpoch: this.#leaderEpoch,
      startOffset: this.#flight.startOffset,
      deliveryCompleteCount: this.#flight.completeCount,
      stateBatches: batches,
    };
  }

  /** A change has been stored, or could not be. */
  settled(change: StateChange, outcome: 'stored' | 'failed', nowMs: number): void {
    if (outcome === 'failed') {
      const over = rollBack(this.#flight, change, this.#settings, nowMs);
      for (const span of over) this.#released(span, nowMs);
      this.#nextLockMs = Math.min(this.#nextLockMs, this.#earliestLockMs());
    } else {
      for (const span of change.spans) {
        if (span.change === change) this.#stored(span, nowMs);
      }
    }
    this.#flight.moveStart();
  }

  /** Dead letters that have come up since the last call. */
  takeDeadLetters(): readonly DeadLetter[] {
    if (this.#deadLetters.length === 0) return this.#deadLetters;
    const taken = this.#deadLetters;
    this.#deadLetters = [];
    return taken;
  }

  /** Records that were dropped since the last call. */
  takeDropped(): readonly DroppedRange[] {
    if (this.#dropped.length === 0) return this.#dropped;
    const taken = this.#dropped;
    this.#dropped = [];
    return taken;
  }

  /** Dead letters are where they belong: to be stored and `settled`. */
  deadLettersStored({ firstOffset, lastOffset }: DeadLetter): StateChange {
    const change = new StateChange('');
    const flight = this.#flight;
    for (let i = flight.indexAt(firstOffset); i < flight.spans.length; i++) {
      const span = flight.spans[i];
      if (span === undefined || span.firstOffset > lastOffset) break;
      if (span.state !== recordState.archiving || span.change !== undefined) continue;
      flight.set(span, recordState.archived);
      change.note(span);
    }
    return change;
  }

  /** The log begins at `offset`: what lies below cannot be delivered any more. */
  startAt(offset: number): void {
    this.#flight.startAt(offset);
    this.#flight.moveStart();
  }

  #firstAvailable(nowMs: number): number | undefined {
    const flight = this.#flight;
    let gapStart = flight.gapStart;
    let anyRests = false;
    for (const span of flight.spans) {
      if (gapStart !== undefined) {
        if (span.firstOffset > gapStart) return gapStart;
        gapStart = Math.max(span.lastOffset + 1, gapStart);
      }
      if (span.state !== recordState.available || span.change !== undefined) continue;
      if (span.availableAtMs <= nowMs) return span.firstOffset;
      anyRests = true;
    }
    flight.mayHaveAvailable = anyRests;
    return undefined;
  }

  #lockUntil(atMs: number): void {
    if (atMs < this.#nextLockMs) this.#nextLockMs = atMs;
  }

  #expireLocks(nowMs: number): StateChange | undefined {
    const change = expire(this.#flight, this.#settings, nowMs);
    for (const span of change?.spans ?? []) this.#released(span, nowMs);
    this.#nextLockMs = this.#earliestLockMs();
    return change;
  }

  #earliestLockMs(): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (const { state, lockUntilMs } of this.#flight.spans) {
      if (state === recordState.acquired && lockUntilMs < earliest) earliest = lockUntilMs;
    }
    return earliest;
  }

  #stored(span: Span, nowMs: number): void {
    span.change = undefined;
    span.lockUntilMs = 0;
    this.#released(span, nowMs);
  }

  /** It is available again, perhaps after a rest, or given up. */
  #released(span: Span, nowMs: number): void {
    this.#noteDeadLetter(span);
    const { firstOffset, lastOffset } = span;
    if (span.isDropped) this.#dropped.push({ firstOffset, lastOffset });
    if (span.state !== recordState.available) return;
    this.#flight.mayHaveAvailable = true;
    const restMs = backoffOf(this.#settings, span.deliveryCount);
    if (restMs === 0) return;
    span.availableAtMs = nowMs + restMs;
    if (span.availableAtMs < this.#nextRestMs) this.#nextRestMs = span.availableAtMs;
  }

  #endRests(nowMs: number): void {
    let earliest = Number.POSITIVE_INFINITY;
    for (const { state, availableAtMs } of this.#flight.spans) {
      if (state !== recordState.available || availableAtMs <= nowMs) continue;
      if (availableAtMs < earliest) earliest = availableAtMs;
    }
    this.#nextRestMs = earliest;
    this.#flight.mayHaveAvailable = true;
  }

  #noteDeadLetter(span: Span): void {
    const { state, firstOffset, lastOffset, deliveryCount, isRejected } = span;
    if (state !== recordState.archiving) return;
    const cause = isRejected ? 'rejected' : 'delivered-too-often';
    this.#deadLetters.push({ firstOffset, lastOffset, deliveryCount, cause });
  }
}

function loaded(startOffset: number): (batch: ReadShareState['stateBatches'][number]) => Span {
  let next = startOffset;
  return ({ firstOffset, lastOffset, deliveryState, deliveryCount }) => {
    if (firstOffset < next || lastOffset < firstOffset || !isRecordState(deliveryState)) {
      throw new UnusableShareState(
        `stored state ${deliveryState} of offsets ${firstOffset} to ${lastOffset}, ` +
          `where ${next} is expected`,
      );
    }
    next = lastOffset + 1;
    // Acquisitions are lost when the leader changes.
    const isAcquired = deliveryState === recordState.acquired;
    const state = isAcquired ? recordState.available : deliveryState;
    return new Span({ firstOffset, lastOffset }, state, deliveryCount);
  };
}
