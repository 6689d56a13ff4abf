/**
 * The waiting records of a partition, in the order in which they are due. Only the next ones are in memory.
 * They are loaded together, since reading one record means reading its whole batch.
 */
import type { NewHeader, RecordView } from '@odradek/wire/records';
import { assert } from '@odradek/world/assert';
import { DueTimes } from './due-times.ts';
import {
  isAfter,
  type Position,
  plainHeadersOf,
  scheduleHeadersOf,
  stagedOf,
  type Waiting,
} from './staged.ts';
import type { StagedLog } from './staged-log.ts';

export interface Content {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly NewHeader[];
  /** What a copy of a schedule needs as well. */
  readonly scheduleHeaders: readonly NewHeader[];
  readonly size: number;
}

export interface Entry {
  readonly offset: number;
  readonly dueMs: number;
  readonly waiting: Waiting;
  readonly content: Content;
}

export interface Capacity {
  readonly recordsMax: number;
  readonly bytesMax: number;
}

const AHEAD_MS = 5000;
const NOWHERE: Position = { timeMs: -Infinity, offset: 0 };

export class WaitingRecords {
  readonly times = new DueTimes();
  readonly #log: StagedLog;
  readonly #capacity: Capacity;
  /** All records up to `#horizon`, with the next one last. */
  #loaded: Entry[] = [];
  #loadedBytes = 0;
  #horizon = NOWHERE;

  constructor(log: StagedLog, capacity: Capacity) {
    this.#log = log;
    this.#capacity = capacity;
  }

  /** No record is due earlier. */
  get nextMs(): number {
    const { timeMs, offset } = this.#horizon;
    const unloadedMs = offset === Infinity ? timeMs + 1 : timeMs;
    return this.#loaded.at(-1)?.dueMs ?? Math.max(this.times.dueMin, unloadedMs);
  }

  add(record: RecordView, waiting: Waiting, dueMs: number): void {
    const { offset } = record;
    this.times.add(offset, dueMs, waiting.since);
    if (!isAfter(dueMs, offset, this.#horizon))
      this.#insert({ offset, dueMs, waiting, content: contentOf(record) });
  }

  /** The next record, if it is due at this time. */
  peek(timeMs: number): Entry | undefined {
    if (this.#loaded.length === 0 && isAfter(timeMs, Infinity, this.#horizon)) this.#load(timeMs);
    const next = this.#loaded.at(-1);
    return next !== undefined && next.dueMs <= timeMs ? next : undefined;
  }

  /** The record that `peek` has returned waits until this time from now on, or with Infinity no longer. */
  pass(dueMs: number): void {
    const entry = this.#loaded.pop();
    assert(entry !== undefined, 'only a loaded record is passed');
    this.#loadedBytes -= entry.content.size;
    this.times.set(entry.offset, dueMs);
    if (!isAfter(dueMs, entry.offset, this.#horizon)) this.#insert({ ...entry, dueMs });
  }

  /** Removes some of the records that have the lowest offsets. */
  takeOldest(): Entry[] {
    const { times } = this;
    const page = times.first;
    if (page === undefined) return [];
    const entries: Entry[] = [];
    const to = page.firstOffset + page.dues.findLastIndex((due) => due < Infinity) + 1;
    const end = this.#log.read(times.firstOffset, to, (record) => {
      if (times.dueOf(record.offset) < Infinity) entries.push(this.#entryOf(record));
    });
    assert(entries.length > 0, 'the log has the first waiting record');
    for (const { offset } of entries) times.set(offset, Infinity);
    this.#keep(this.#loaded.filter(({ offset }) => offset >= end));
    return entries;
  }

  #load(timeMs: number): void {
    for (let count = this.#capacity.recordsMax; ; count = Math.ceil(count / 4)) {
      const horizon = this.times.horizonOf(timeMs + AHEAD_MS, count);
      const entries = this.#read(
        this.times.offsetsUpTo(horizon),
        count > 1 ? this.#capacity.bytesMax : Infinity,
      );
      if (entries === undefined) continue;
      this.#horizon = horizon;
      return this.#keep(entries.sort((a, b) => b.dueMs - a.dueMs || b.offset - a.offset));
    }
  }

  /** `undefined` if they are too large. */
  #read(offsets: readonly number[], bytesMax: number): Entry[] | undefined {
    const entries: Entry[] = [];
    const to = (offsets.at(-1) ?? 0) + 1;
    for (let bytes = 0; entries.length < offsets.length;) {
      const count = entries.length;
      this.#log.read(offsets[count] ?? 0, to, (record) => {
        if (record.offset !== offsets[entries.length]) return;
        entries.push(this.#entryOf(record));
        bytes += record.size;
      });
      assert(entries.length > count, 'the log has each waiting record');
      if (bytes > bytesMax) return undefined;
    }
    return entries;
  }

  #entryOf(record: RecordView): Entry {
    const { offset } = record;
    const staged = stagedOf(record);
    assert(staged.type === 'waiting', 'only such a record has a due time');
    return {
      offset,
      dueMs: this.times.dueOf(offset),
      waiting: staged.waiting,
      content: contentOf(record),
    };
  }

  #keep(entries: Entry[]): void {
    this.#loaded = entries;
    this.#loadedBytes = entries.reduce((sum, { content }) => sum + content.size, 0);
  }

  #insert(entry: Entry): void {
    const loaded = this.#loaded;
    let [low, high] = [0, loaded.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const { dueMs, offset } = loaded[middle] ?? entry;
      if (dueMs > entry.dueMs || (dueMs === entry.dueMs && offset > entry.offset)) low = middle + 1;
      else high = middle;
    }
    loaded.splice(low, 0, entry);
    this.#loadedBytes += entry.content.size;
    const { recordsMax, bytesMax } = this.#capacity;
    if (loaded.length <= recordsMax && this.#loadedBytes <= bytesMax) return;
    this.#keep(loaded.slice(loaded.length >> 1));
    const [last = entry] = this.#loaded;
    this.#horizon = { timeMs: last.dueMs, offset: last.offset };
  }
}

/** A copy, since a view would keep all that was read with it. */
export function contentOf(record: RecordView): Content {
  const { key, value, size } = record;
  const headers = record.headers.map((each) => ({
    key: each.key,
    value: each.value && Buffer.from(each.value),
  }));
  return {
    key: key && Buffer.from(key),
    value: value && Buffer.from(value),
    headers: plainHeadersOf(headers),
    scheduleHeaders: scheduleHeadersOf(headers),
    size,
  };
}
