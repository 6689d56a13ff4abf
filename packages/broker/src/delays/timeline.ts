/**
 * Decides what a staging partition delivers, and when. It takes the records of the log and their due times in the
 * order of time, so a backlog has the same result as if each had been handled at once. See decision 0073.
 */
import type { NewRecord, RecordView } from '@odradek/wire/records';
import { assert } from '@odradek/world/assert';
import {
  type Checkpoint,
  InvalidRequest,
  isAfter,
  type Position,
  STATE_HEADER,
  type Staged,
  shortName,
  stagedOf,
  stateText,
  type Waiting,
} from './staged.ts';
import type { StagedLog } from './staged-log.ts';
import {
  type Capacity,
  type Content,
  contentOf,
  type Entry,
  WaitingRecords,
} from './waiting-records.ts';

export type Delivery = Omit<Entry, 'offset'>;

/** A record for the end of the staging partition. */
type Copy = Pick<Entry, 'waiting' | 'content'>;

/** To be written in one transaction, with the checkpoint. The timeline is of no use if that fails. */
export interface Step {
  readonly deliveries: Delivery[];
  readonly copies: Copy[];
  readonly nowMs: number;
  bytes: number;
}

export interface Limits {
  readonly loaded: Capacity;
  readonly step: Capacity;
  /** So many finished records may lie between the waiting ones in any case. */
  readonly finishedCountMin: number;
}

/** Copies that have been written, and not been read yet. */
interface Unread {
  dueMin: number;
  sinceMin: number;
  /** Infinity while they are being written. */
  endOffset: number;
}

/** It is forgotten at a time, or when its key is cancelled. */
interface KnownId {
  readonly untilMs: number;
  readonly key: string | undefined;
  readonly since: number;
}

const ID_MS = 3_600_000;
/** A clock that is further behind the cursor has been set back, and waiting for it would delay all records. */
export const BEHIND_MS_MAX = 10_000;
const STATE_NAME = Buffer.from(STATE_HEADER);

/** The checkpoint comes last, so a backup that has it has all that it refers to. */
export function ownRecordsOf(
  { copies }: Step,
  checkpoint: Checkpoint,
  leaderEpoch: number,
): Omit<NewRecord, 'timestamp'>[] {
  const stateOf = (state: Waiting | Checkpoint) => ({
    key: STATE_HEADER,
    value: stateText(leaderEpoch, state),
  });
  const records = copies.map(({ waiting, content: { key, value, headers, scheduleHeaders } }) => ({
    ...{ key, value },
    headers: [
      ...headers,
      ...(waiting.type === 'schedule' ? scheduleHeaders : []),
      stateOf(waiting),
    ],
  }));
  return [...records, { key: null, value: null, headers: [stateOf(checkpoint)] }];
}

export class Timeline {
  readonly #log: StagedLog;
  readonly #limits: Limits;
  readonly #waiting: WaitingRecords;
  readonly #onInvalid: (offset: number, reason: string) => void;
  /** By key, the offset of its last cancellation, and in that order. */
  readonly #cancelled = new Map<string, number>();
  readonly #ids = new Map<string, KnownId>();
  #unread: Unread[] = [];
  #cursor: Position = { timeMs: 0, offset: Infinity };
  #readOffset = 0;
  /** The records from `#readOffset` up to `#fetchedOffset`, with the next one last. */
  #fetched: RecordView[] = [];
  #fetchedOffset = 0;

  constructor(log: StagedLog, limits: Limits, onInvalid: (offset: number, reason: string) => void) {
    this.#log = log;
    this.#limits = limits;
    this.#waiting = new WaitingRecords(log, limits.loaded);
    this.#onInvalid = onInvalid;
  }

  get checkpoint(): Checkpoint {
    const startOffset = Math.min(this.#waiting.times.firstOffset, this.#readOffset);
    return { startOffset, readOffset: this.#readOffset, cursor: this.#cursor };
  }

  /** Once the checkpoint is stored, the log may begin here. */
  get neededOffset(): number {
    const ofUnread = this.#unread.map(({ sinceMin }) => sinceMin);
    return Math.min(this.checkpoint.startOffset, this.#waiting.times.sinceMin, ...ofUnread);
  }

  /** Also those that are cancelled, until they are due. */
  get waitingCount(): number {
    return Math.max(0, this.#waiting.times.count - this.#ids.size);
  }

  get idCount(): number {
    return this.#ids.size;
  }

  /** All that was due up to this time has been handed out. */
  get reachedMs(): number {
    return this.#cursor.timeMs;
  }

  /** When the next step may find work, unless the log grows. */
  get nextMs(): number {
    const { stableOffset, endOffset } = this.#log;
    if (this.#readOffset < stableOffset) return this.#cursor.timeMs;
    return stableOffset < endOffset
      ? Infinity
      : Math.max(this.#cursor.timeMs, this.#waiting.nextMs);
  }

  /** Rebuilds the state from the log, which must be stable up to `end`. It yields between reads. */
  *restore(start: number, end: number): Generator<void> {
    let checkpoint: Checkpoint = { startOffset: start, readOffset: start, cursor: this.#cursor };
    for (let from = start; from < end; yield)
      from = this.#log.read(from, end, (record) => {
        const staged = record.hasHeader(STATE_NAME) ? stagedOf(record) : undefined;
        if (staged?.type === 'checkpoint') ({ checkpoint } = staged);
      });
    this.#cursor = checkpoint.cursor;
    this.#readOffset = this.#fetchedOffset = Math.max(start, checkpoint.readOffset);
    for (let from = start; from < end; yield)
      from = this.#log.read(from, end, (record) => this.#restoreRecord(record, checkpoint));
    this.written(end);
  }

  step(nowMs: number): Step {
    const step: Step = { deliveries: [], copies: [], nowMs, bytes: 0 };
    if (nowMs >= this.#cursor.timeMs) {
      if (this.#advance(nowMs, step) && this.#isSparse) this.#moveOldest(step);
    } else if (nowMs < this.#cursor.timeMs - BEHIND_MS_MAX) {
      // The cursor only says which records between the start offset and the read offset are finished.
      if (this.#waiting.times.count > 0) this.#moveOldest(step);
      if (this.#waiting.times.count === 0) this.#cursor = { timeMs: nowMs, offset: Infinity };
    }
    return step;
  }

  /** Takes back a delivery of the step, which the topic has refused. */
  postpone(step: Step, delivery: Delivery, untilMs: number): void {
    step.deliveries.splice(step.deliveries.indexOf(delivery), 1);
    this.#copy(
      step,
      { type: 'refused', dueMs: untilMs, since: this.#readOffset },
      delivery.content,
    );
  }

  /** The last step has been committed, and its copies are before this offset. */
  written(endOffset: number): void {
    const last = this.#unread.at(-1);
    if (last?.endOffset === Infinity) last.endOffset = endOffset;
  }

  forgetBefore(offset: number): void {
    for (const [key, cancelledAt] of this.#cancelled) {
      if (cancelledAt >= offset) break;
      this.#cancelled.delete(key);
    }
  }

  /** The cursor must not pass a copy that is on its way, or a schedule that replaces it would miss a time. */
  get #heldMs(): number {
    let heldMs = Infinity;
    for (const { dueMin } of this.#unread) heldMs = Math.min(heldMs, dueMin - 1);
    return heldMs;
  }

  /** Whether most of the log from the first waiting record on is finished. */
  get #isSparse(): boolean {
    const { count, firstOffset } = this.#waiting.times;
    const liveCount = Math.max(0, count - this.#cancelled.size);
    return (
      this.#readOffset - firstOffset - liveCount >
      Math.max(liveCount, this.#limits.finishedCountMin)
    );
  }

  /** Returns whether nothing is left to do at this time. */
  #advance(nowMs: number, step: Step): boolean {
    const { recordsMax, bytesMax } = this.#limits.step;
    for (let count = 0; count < recordsMax && step.bytes < bytesMax; count++) {
      const record = this.#nextRecord();
      // A cancellation or a schedule that is not committed yet must come before all that is due after it.
      if (record === undefined && this.#readOffset < this.#log.endOffset) return false;
      const timeMs = Math.max(
        this.#cursor.timeMs,
        Math.min(nowMs, record?.timestamp ?? nowMs, this.#heldMs),
      );
      const entry = this.#waiting.peek(timeMs);
      if (entry === undefined) {
        this.#cursor = { timeMs, offset: Infinity };
        if (record === undefined) return true;
        this.#fetched.pop();
        this.#readOffset = record.offset + 1;
        this.#take(record, step);
      } else if (entry.waiting.type === 'refused') {
        if (step.deliveries.length === 0) this.#pass(entry, step);
        return false;
      } else this.#pass(entry, step);
    }
    return false;
  }

  #nextRecord(): RecordView | undefined {
    const { stableOffset } = this.#log;
    while (this.#fetched.length === 0) {
      this.#readOffset = this.#fetchedOffset;
      if (this.#fetchedOffset >= stableOffset) break;
      this.#fetchedOffset = this.#log.read(this.#fetchedOffset, stableOffset, (record) =>
        this.#fetched.push(record),
      );
      this.#fetched.reverse();
    }
    if ((this.#unread[0]?.endOffset ?? Infinity) <= this.#readOffset)
      this.#unread = this.#unread.filter(({ endOffset }) => endOffset > this.#readOffset);
    return this.#fetched.at(-1);
  }

  #take(record: RecordView, step: Step): void {
    const staged = this.#stagedOf(record);
    if (staged === undefined || staged.type === 'checkpoint') return;
    this.#noteCancellation(record, staged);
    if (staged.type === 'with id') return this.#takeWithId(record, staged, step);
    if (staged.type !== 'waiting') return;
    const { waiting } = staged;
    const dueMs = this.#dueMsOf(waiting, record.offset);
    if (isAfter(dueMs, record.offset, this.#cursor)) this.#waiting.add(record, waiting, dueMs);
    else this.#deliver(step, { dueMs, waiting, content: contentOf(record) });
  }

  #takeWithId(
    record: RecordView,
    { id, dueMs }: Extract<Staged, { type: 'with id' }>,
    step: Step,
  ): void {
    const { timeMs } = this.#cursor;
    if (this.#isKnown(id)) return;
    const since = this.#readOffset;
    const [waiting, content] = [{ type: 'record', dueMs, since } as const, contentOf(record)];
    if (dueMs > timeMs) this.#copy(step, waiting, content);
    else this.#deliver(step, { dueMs, waiting, content });
    const untilMs = Math.max(dueMs, timeMs) + ID_MS;
    const { key } = content;
    const value = Buffer.from(id, 'latin1');
    const size = value.length + (key?.length ?? 0);
    this.#ids.set(id, { untilMs, key: nameOf(key), since });
    this.#copy(
      step,
      { type: 'id', dueMs: untilMs, since },
      { key, value, headers: [], scheduleHeaders: [], size },
    );
  }

  #isKnown(id: string): boolean {
    const known = this.#ids.get(id);
    return (
      known !== undefined &&
      known.untilMs > this.#cursor.timeMs &&
      !this.#isCancelledSince(known.key, known.since)
    );
  }

  /** A later record may have taken the id again. */
  #forgetId({ value }: Content): void {
    const id = value?.toString('latin1') ?? '';
    if (!this.#isKnown(id)) this.#ids.delete(id);
  }

  #pass(entry: Entry, step: Step): void {
    const { dueMs, offset, waiting } = entry;
    assert(isAfter(dueMs, offset, this.#cursor), 'the cursor passes each record once');
    this.#cursor = { timeMs: dueMs, offset };
    const goesOn = waiting.type === 'schedule' && !this.#isCancelled(entry);
    this.#waiting.pass(goesOn ? waiting.cron.after(dueMs) : Infinity);
    this.#deliver(step, entry);
  }

  #deliver(step: Step, delivery: Delivery): void {
    const { waiting, content } = delivery;
    if (waiting.type === 'id') this.#forgetId(content);
    else if (!this.#isCancelled(delivery)) {
      step.deliveries.push(delivery);
      step.bytes += content.size;
    }
  }

  /** Moves waiting records to the end of the log, so that the finished ones around them can be deleted. */
  #moveOldest(step: Step): void {
    for (const entry of this.#waiting.takeOldest()) {
      const { waiting, content, dueMs } = entry;
      if (!this.#isCancelled(entry))
        this.#copy(step, { ...waiting, since: this.#readOffset }, content, dueMs);
      else if (waiting.type === 'id') this.#forgetId(content);
    }
  }

  #copy(step: Step, waiting: Waiting, content: Content, dueMs = this.#dueMsOf(waiting, 0)): void {
    step.copies.push({ waiting, content });
    step.bytes += content.size;
    this.#noteUnread(dueMs, waiting.since);
  }

  #noteUnread(dueMs: number, since: number): void {
    const last = this.#unread.at(-1);
    if (last?.endOffset !== Infinity)
      return void this.#unread.push({ dueMin: dueMs, sinceMin: since, endOffset: Infinity });
    last.dueMin = Math.min(last.dueMin, dueMs);
    last.sinceMin = Math.min(last.sinceMin, since);
  }

  #restoreRecord(record: RecordView, { startOffset, readOffset }: Checkpoint): void {
    const { offset } = record;
    const isRead = offset < readOffset;
    const staged = isRead || record.hasHeader(STATE_NAME) ? this.#stagedOf(record) : undefined;
    if (staged !== undefined && isRead) this.#noteCancellation(record, staged);
    if (staged?.type !== 'waiting' || offset < startOffset) return;
    const { waiting } = staged;
    const dueMs = this.#dueMsOf(waiting, offset);
    if (isRead && !isAfter(dueMs, offset, this.#cursor)) return;
    if (waiting.type === 'id')
      this.#ids.set(record.value?.toString('latin1') ?? '', {
        untilMs: dueMs,
        key: nameOf(record.key),
        since: waiting.since,
      });
    if (isRead) this.#waiting.add(record, waiting, dueMs);
    else this.#noteUnread(dueMs, waiting.since);
  }

  /** A new schedule replaces all that waits under its key. */
  #noteCancellation(record: RecordView, staged: Staged): void {
    const isNewSchedule =
      staged.type === 'waiting' && staged.waiting.type === 'schedule' && !staged.isCopy;
    const key = staged.type === 'cancellation' || isNewSchedule ? record.key : null;
    if (key === null) return;
    const name = shortName(key);
    this.#cancelled.delete(name);
    this.#cancelled.set(name, record.offset);
  }

  #isCancelled({ waiting, content }: Copy): boolean {
    return this.#cancelled.size > 0 && this.#isCancelledSince(nameOf(content.key), waiting.since);
  }

  #isCancelledSince(key: string | undefined, since: number): boolean {
    return key !== undefined && (this.#cancelled.get(key) ?? -1) >= since;
  }

  #dueMsOf(waiting: Waiting, offset: number): number {
    if (waiting.type !== 'schedule') return waiting.dueMs;
    const { timeMs } = this.#cursor;
    return waiting.cron.after(offset > this.#cursor.offset ? timeMs - 1 : timeMs);
  }

  /** A broker that does not know delayed delivery accepts any record. */
  #stagedOf(record: RecordView): Staged | undefined {
    try {
      return stagedOf(record);
    } catch (error) {
      if (!(error instanceof InvalidRequest)) throw error;
      this.#onInvalid(record.offset, error.message);
      return undefined;
    }
  }
}

function nameOf(key: Buffer | null): string | undefined {
  return key === null ? undefined : shortName(key);
}
