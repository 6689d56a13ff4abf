/**
 * The records of a share partition that were delivered and are not done yet: spans of
 * neighbouring offsets in the same state, in order. A batch is one span as long as all its
 * records are in the same state, so nothing is kept per record.
 *
 * This file has the spans and the window over them; `acquisition.ts` and `acknowledgement.ts`
 * change their states.
 * Spec: KIP-932; Kafka's SharePartition, InFlightBatch and InFlightState.
 */
import { assert } from '@odradek/world/assert';
import { isTerminal, type RecordState, recordState } from './record-states.ts';
import type { StateBatch } from './state-batches.ts';

/** The offsets that were first delivered together. */
export interface DeliveredBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
}

export class Span {
  firstOffset: number;
  lastOffset: number;
  state: RecordState;
  deliveryCount: number;
  /** The member that has acquired it; empty without one. */
  memberId = '';
  /** When its acquisition lock expires; 0 when it is not acquired. */
  lockUntilMs = 0;
  /** When it may be delivered again, after it was released. */
  availableAtMs = 0;
  readonly batch: DeliveredBatch;
  /** Whether a consumer has rejected it. */
  isRejected = false;
  /** Whether it was archived for its delivery count, without a dead letter. */
  isDropped = false;
  /** The change of its state that is being stored. Until that is done it cannot change again. */
  change: StateChange | undefined;

  constructor(batch: DeliveredBatch, state: RecordState, deliveryCount: number) {
    this.firstOffset = batch.firstOffset;
    this.lastOffset = batch.lastOffset;
    this.state = state;
    this.deliveryCount = deliveryCount;
    this.batch = batch;
  }

  get count(): number {
    return this.lastOffset - this.firstOffset + 1;
  }

  isAcquirable(nowMs: number): boolean {
    return (
      this.state === recordState.available &&
      this.change === undefined &&
      this.availableAtMs <= nowMs
    );
  }
}

/** Changes that are stored together, and taken back together if that fails. */
export class StateChange {
  /** The member that has sent the acknowledgement. */
  readonly memberId: string;
  readonly spans: Span[] = [];
  /** What is stored. */
  readonly batches: StateBatch[] = [];

  constructor(memberId: string) {
    this.memberId = memberId;
  }

  /** The state that `span` has now. */
  note({ firstOffset, lastOffset, state, deliveryCount }: Span): void {
    this.batches.push({ firstOffset, lastOffset, deliveryState: state, deliveryCount });
  }
}

/** Offsets that were missing when the state was loaded: they may hold records all the same. */
interface Gaps {
  /** The end of what was loaded; the gaps are forgotten once the window ends elsewhere. */
  readonly endOffset: number;
  startOffset: number;
}

export class InFlight {
  readonly spans: Span[] = [];
  /** Everything below is done with. */
  startOffset = 0;
  /** The last offset of the window; the next to be fetched when there is no window. */
  endOffset = 0;
  /** Records from `startOffset` on that are done with. */
  completeCount = 0;
  /** Some span in the middle may be available. */
  mayHaveAvailable = false;
  #gaps: Gaps | undefined;

  /** How many offsets the window spans: all of them count against the limit. */
  get count(): number {
    return this.spans.length === 0 ? 0 : this.endOffset - this.startOffset + 1;
  }

  /** Where the first gap begins that still matters; undefined when none does. */
  get gapStart(): number | undefined {
    const gaps = this.#gaps;
    return gaps !== undefined && gaps.endOffset === this.endOffset ? gaps.startOffset : undefined;
  }

  /** Takes over what was stored: spans in order, from `startOffset` on. */
  load(startOffset: number, spans: readonly Span[]): void {
    this.startOffset = startOffset;
    this.endOffset = spans.at(-1)?.lastOffset ?? startOffset;
    let next = startOffset;
    let gapStart: number | undefined;
    for (const span of spans) {
      if (span.firstOffset > next) gapStart ??= next;
      next = span.lastOffset + 1;
      this.spans.push(span);
      if (isTerminal(span.state)) this.completeCount += span.count;
    }
    if (gapStart !== undefined) this.#gaps = { endOffset: this.endOffset, startOffset: gapStart };
    this.mayHaveAvailable = spans.length > 0;
    this.moveStart();
  }

  /** Everything in gaps below `offset` has been looked at. */
  gapsBegin(offset: number): void {
    if (this.#gaps === undefined) return;
    if (this.gapStart !== undefined && offset <= this.#gaps.endOffset) {
      this.#gaps.startOffset = offset;
    } else {
      this.#gaps = undefined;
    }
  }

  /** The index of the first span that ends at `offset` or later. */
  indexAt(offset: number): number {
    let low = 0;
    let high = this.spans.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.spans[middle]?.lastOffset ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Cuts the span at `index` so that one begins at `offset`, which lies within it. */
  split(index: number, offset: number): void {
    const span = this.spans[index];
    assert(span !== undefined, 'a span is there to be cut');
    assert(span.firstOffset < offset && offset <= span.lastOffset, 'it is cut within');
    const rest = new Span(span.batch, span.state, span.deliveryCount);
    rest.firstOffset = offset;
    rest.lastOffset = span.lastOffset;
    rest.memberId = span.memberId;
    rest.lockUntilMs = span.lockUntilMs;
    rest.availableAtMs = span.availableAtMs;
    rest.isRejected = span.isRejected;
    rest.isDropped = span.isDropped;
    rest.change = span.change;
    span.change?.spans.push(rest);
    span.lastOffset = offset - 1;
    this.spans.splice(index + 1, 0, rest);
  }

  /** The part of the span at `index` between two offsets, as a span of its own. */
  cut(index: number, firstOffset: number, lastOffset: number): Span | undefined {
    const span = this.spans[index];
    if (span === undefined) return undefined;
    let at = index;
    if (span.firstOffset < firstOffset) {
      this.split(at, firstOffset);
      at++;
    }
    const part = this.spans[at];
    if (part !== undefined && part.lastOffset > lastOffset) this.split(at, lastOffset + 1);
    return part;
  }

  insert(span: Span): void {
    this.spans.splice(this.indexAt(span.firstOffset), 0, span);
  }

  /** Gives a span another state, and counts what is done with. */
  set(span: Span, state: RecordState): void {
    const before = isTerminal(span.state);
    const after = isTerminal(state);
    if (after && !before) this.completeCount += span.count;
    else if (before && !after) this.completeCount -= span.count;
    span.state = state;
    if (state === recordState.available) this.mayHaveAvailable = true;
  }

  /** Marks records between the two offsets in `state` as done. True if there were any. */
  archive(firstOffset: number, lastOffset: number, state: RecordState): boolean {
    let any = false;
    for (let i = this.indexAt(firstOffset); i < this.spans.length; i++) {
      const span = this.spans[i];
      if (span === undefined || span.firstOffset > lastOffset) break;
      if (span.state !== state) continue;
      if (span.firstOffset < firstOffset) {
        this.split(i, firstOffset);
        continue;
      }
      if (span.lastOffset > lastOffset) this.split(i, lastOffset + 1);
      this.set(span, recordState.archived);
      span.memberId = '';
      span.lockUntilMs = 0;
      // If its release is still being stored, it is not released any more.
      span.change = undefined;
      any = true;
    }
    return any;
  }

  /** The log start offset has moved to `offset`: records below are gone, acquired or not. */
  startAt(offset: number): void {
    if (offset <= this.startOffset) return;
    const index = this.indexAt(offset);
    const isWithin = (this.spans[index]?.firstOffset ?? offset) < offset;
    if (isWithin) this.split(index, offset);
    this.#drop(isWithin ? index + 1 : index);
    this.startOffset = offset;
    if (this.spans.length === 0) this.endOffset = offset;
    this.mayHaveAvailable = true;
  }

  /** Moves the window past records that are done. True when it has moved. */
  moveStart(): boolean {
    const first = this.spans[0];
    if (first === undefined || first.firstOffset > this.startOffset) return false;
    const { gapStart } = this;
    let done = 0;
    for (const { state, change, lastOffset } of this.spans) {
      if (!isTerminal(state) || change !== undefined) break;
      if (gapStart !== undefined && lastOffset >= gapStart) break;
      done++;
    }
    if (done === 0) return false;
    const lastOffset = this.spans[done - 1]?.lastOffset ?? 0;
    this.#drop(done);
    const next = this.spans[0];
    if (next === undefined) {
      this.startOffset = lastOffset + 1;
      this.endOffset = lastOffset + 1;
    } else {
      this.startOffset = Math.min(next.firstOffset, gapStart ?? next.firstOffset);
    }
    return true;
  }

  #drop(count: number): void {
    for (const span of this.spans.splice(0, count)) {
      if (isTerminal(span.state)) this.completeCount -= span.count;
      span.change = undefined;
    }
  }
}
