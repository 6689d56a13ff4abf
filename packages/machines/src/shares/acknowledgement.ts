/**
 * Acknowledgements: what a member reports of acquired records, and what follows. Records are done,
 * released, or archived. A request is accepted as a whole or not at all.
 *
 * New states take effect at once, so that nobody else gets the records; they are taken back if they
 * cannot be stored. A renewed lock is not stored, and stays renewed.
 * Spec: KIP-932; KIP-1222 (renew); KIP-1191 (dead letters); Kafka's SharePartition.acknowledge.
 */
import { errorCode } from '@odradek/wire/errors';
import { type InFlight, type Span, StateChange } from './in-flight.ts';
import {
  acknowledgeType,
  isAcknowledgeType,
  type RecordState,
  recordState,
} from './record-states.ts';
import type { ShareSettings } from './settings.ts';

export interface AcknowledgementBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** One for all, or one for each offset. */
  readonly acknowledgeTypes: readonly number[];
}

interface Refusal {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export type Acknowledged =
  /** To be stored; there is nothing to store when it is empty. */
  | { readonly change: StateChange; readonly refusal: undefined }
  | { readonly change: undefined; readonly refusal: Refusal };

export function acknowledge(
  flight: InFlight,
  memberId: string,
  batches: readonly AcknowledgementBatch[],
  settings: ShareSettings,
  nowMs: number,
): Acknowledged {
  const change = new StateChange(memberId);
  for (const batch of batches) {
    const refusal = acknowledgeBatch({ flight, change, settings, nowMs }, batch);
    if (refusal === undefined) continue;
    rollBack(flight, change, settings, nowMs);
    return { change: undefined, refusal };
  }
  return { change, refusal: undefined };
}

/**
 * Undoes the acquisition of the records in a range that the member has, since its application never saw
 * them. Acquisitions are not stored, so neither is this, and it cannot fail.
 */
export function giveBack(
  flight: InFlight,
  memberId: string,
  { firstOffset, lastOffset }: Pick<AcknowledgementBatch, 'firstOffset' | 'lastOffset'>,
): void {
  for (let i = flight.indexAt(firstOffset); i < flight.spans.length; i++) {
    const span = flight.spans[i];
    if (span === undefined || span.firstOffset > lastOffset) break;
    if (span.state !== recordState.acquired || span.memberId !== memberId) continue;
    const part = flight.cut(i, firstOffset, lastOffset);
    if (part === undefined) break;
    if (part !== span) i++;
    end(flight, part, recordState.available);
    part.deliveryCount--;
  }
}

/** Releases all records that the member has acquired. */
export function release(flight: InFlight, memberId: string, settings: ShareSettings): StateChange {
  const change = new StateChange(memberId);
  for (const span of flight.spans) {
    if (span.state !== recordState.acquired || span.memberId !== memberId) continue;
    begin(flight, change, span, noteRelease(span, settings));
  }
  return change;
}

/** Releases records whose acquisition lock has expired; undefined when there are none. */
export function expire(
  flight: InFlight,
  settings: ShareSettings,
  nowMs: number,
): StateChange | undefined {
  let change: StateChange | undefined;
  for (const span of flight.spans) {
    if (span.state !== recordState.acquired || span.lockUntilMs > nowMs) continue;
    change ??= new StateChange('');
    // Not taken back if it cannot be stored: the lock has expired anyway.
    end(flight, span, noteRelease(span, settings));
    change.spans.push(span);
    change.note(span);
  }
  return change;
}

/**
 * Takes back changes that could not be stored, except for records whose lock has expired meanwhile:
 * these spans are answered.
 */
export function rollBack(
  flight: InFlight,
  change: StateChange,
  settings: ShareSettings,
  nowMs: number,
): Span[] {
  const over: Span[] = [];
  for (const span of change.spans) {
    if (span.change !== change) continue;
    span.change = undefined;
    span.isDropped = false;
    if (span.lockUntilMs <= nowMs) {
      end(flight, span, noteRelease(span, settings));
      over.push(span);
    } else {
      flight.set(span, recordState.acquired);
      span.memberId = change.memberId;
    }
  }
  return over;
}

interface Context {
  readonly flight: InFlight;
  readonly change: StateChange;
  readonly settings: ShareSettings;
  readonly nowMs: number;
}

function acknowledgeBatch(context: Context, batch: AcknowledgementBatch): Refusal | undefined {
  const { acknowledgeTypes: types } = batch;
  const { flight } = context;
  if (types.length === 0 || !types.every(isAcknowledgeType)) {
    return invalidRequest(`Invalid acknowledge type: [${types.join(', ')}]`);
  }
  if (batch.lastOffset < flight.startOffset) return undefined;
  const unknown = findUnknown(flight, batch);
  if (unknown !== undefined) return unknown;
  if (types.length === 1) {
    return acknowledgeRange(context, batch.firstOffset, batch.lastOffset, types[0] ?? 0);
  }
  // Neighbours of the same type go together.
  let from = 0;
  for (let i = 1; i <= types.length; i++) {
    if (types[i] === types[from]) continue;
    const first = batch.firstOffset + from;
    const last = Math.min(batch.firstOffset + i - 1, batch.lastOffset);
    const refusal = acknowledgeRange(context, first, last, types[from] ?? 0);
    if (refusal !== undefined) return refusal;
    from = i;
  }
  return undefined;
}

function findUnknown(flight: InFlight, batch: AcknowledgementBatch): Refusal | undefined {
  const { spans, startOffset } = flight;
  const first = spans[0];
  const hasStartMoved = batch.firstOffset < startOffset;
  if (first === undefined || (first.firstOffset > batch.firstOffset && !hasStartMoved)) {
    return invalidState(
      'Batch record not found. The request batch offsets are not found in the cache.',
    );
  }
  const next = spans[flight.indexAt(batch.lastOffset)];
  if (next !== undefined && next.firstOffset <= batch.lastOffset) return undefined;
  const before = spans[flight.indexAt(batch.lastOffset) - 1];
  const which = before === undefined || before.lastOffset < batch.firstOffset ? 'first' : 'last';
  return invalidRequest(
    `Batch record not found. The ${which} offset in request is past acquired records.`,
  );
}

function acknowledgeRange(
  context: Context,
  firstOffset: number,
  lastOffset: number,
  type: number,
): Refusal | undefined {
  const { flight, change, settings, nowMs } = context;
  for (let i = flight.indexAt(firstOffset); i < flight.spans.length; i++) {
    const span = flight.spans[i];
    if (span === undefined || span.firstOffset > lastOffset) break;
    const refusal = refuse(span, change.memberId, type, settings);
    if (refusal !== undefined) return refusal;
    const part = flight.cut(i, firstOffset, lastOffset);
    if (part === undefined) break;
    if (part !== span) i++;
    if (type === acknowledgeType.renew) part.lockUntilMs = nowMs + settings.lockDurationMs;
    else begin(flight, change, part, stateAfter(part, type, settings));
    part.isRejected = type === acknowledgeType.reject;
  }
  return undefined;
}

function refuse(
  span: Span,
  memberId: string,
  type: number,
  settings: ShareSettings,
): Refusal | undefined {
  if (span.change !== undefined) {
    return invalidState(
      'The record state is invalid. The acknowledgement of delivery could not be completed.',
    );
  }
  if (span.state !== recordState.acquired) {
    return invalidState(
      'The batch cannot be acknowledged. The batch is not in the acquired state.',
    );
  }
  if (span.memberId !== memberId) {
    return invalidState('Member is not the owner of batch record');
  }
  if (type === acknowledgeType.renew && !settings.renewEnabled) {
    return invalidState('Renewing acquisition locks is not enabled for the group.');
  }
  return undefined;
}

function stateAfter(span: Span, type: number, settings: ShareSettings): RecordState {
  switch (type) {
    case acknowledgeType.accept:
      return recordState.acknowledged;
    case acknowledgeType.release:
      return noteRelease(span, settings);
    case acknowledgeType.reject:
      return settings.deadLetters ? recordState.archiving : recordState.archived;
    default:
      // There is no record at this offset.
      return recordState.archived;
  }
}

/** Returns the state after a release. A record that was delivered too often is archived. */
function noteRelease(span: Span, settings: ShareSettings): RecordState {
  if (span.deliveryCount < settings.deliveryCountLimit) return recordState.available;
  span.isDropped = !settings.deadLetters;
  return settings.deadLetters ? recordState.archiving : recordState.archived;
}

function begin(flight: InFlight, change: StateChange, span: Span, state: RecordState): void {
  flight.set(span, state);
  span.memberId = '';
  span.change = change;
  change.spans.push(span);
  change.note(span);
}

function end(flight: InFlight, span: Span, state: RecordState): void {
  flight.set(span, state);
  span.memberId = '';
  span.lockUntilMs = 0;
}

function invalidState(message: string): Refusal {
  return { errorCode: errorCode.INVALID_RECORD_STATE, errorMessage: message };
}

function invalidRequest(message: string): Refusal {
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage: message };
}
