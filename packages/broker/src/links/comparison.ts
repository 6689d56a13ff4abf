/**
 * Finds out whether a local log is the beginning of the source's, by their batches, or else their records. That
 * needs no trust in epochs or topic ids, which a restored or an old source lacks.
 */
import { batchBaseOffset, batchLastOffset, batchRecordCount } from '@odradek/wire/records';
import { batchesIn } from '@odradek/wire/stored-batches';
import { compareBatches } from '../replicas/last-batch.ts';
import { compareRecords, recordsWithin } from './other-batches.ts';

/** A log, as far as it can be read. */
export interface BatchLog {
  readonly startOffset: number;
  readonly endOffset: number;
  /** At least one whole batch: the one with this offset, or the next. None if no batch follows. */
  read(offset: number): Promise<Buffer>;
}

export interface Comparison {
  readonly own: BatchLog;
  readonly source: BatchLog;
  readonly isCompacted: boolean;
  /** Whether equal records in other batches are a difference. */
  readonly keepsBatches?: boolean;
  /** Whether the link has written the last record, which then counts as the source's until the contrary is seen. */
  readonly isCopy: boolean;
}

interface Pair {
  readonly verdict: ReturnType<typeof compareBatches>;
  readonly endOffset: number;
}

/** The offset from which the local records must go; undefined if all can stay. */
export async function divergedOffsetOf(comparison: Comparison): Promise<number | undefined> {
  const { own, source, isCopy } = comparison;
  const logs = new LogPair(comparison);
  const isLonger = own.endOffset > source.endOffset;
  if (!isLonger) {
    const last = await logs.firstPair(own.endOffset - 1, own.endOffset);
    if (
      last === undefined
        ? isCopy
        : last.verdict === 'same' || (isCopy && last.verdict === 'compacted')
    )
      return undefined;
  }
  const commonEnd = await logs.commonEnd();
  return isLonger || (await logs.hasOwnRecordsFrom(commonEnd)) ? commonEnd : undefined;
}

/** Whether the first batches that both logs have from `offset` on are the same. */
export async function agreeFrom(comparison: Comparison, offset: number): Promise<boolean> {
  const pair = await new LogPair(comparison).firstPair(offset, comparison.own.endOffset);
  return pair?.verdict === 'same';
}

/** Whether compaction has removed any record from `offset` on. */
export async function hasGapsFrom(log: BatchLog, offset: number): Promise<boolean> {
  const cursor = new BatchCursor(log);
  for (let next = offset; next < log.endOffset;) {
    const batch = await cursor.from(next);
    if (batch === undefined) return true;
    const count =
      batchBaseOffset(batch, 0) < next
        ? recordsWithin(batch, next, Infinity).length
        : batchRecordCount(batch, 0);
    if (count <= batchLastOffset(batch, 0) - next) return true;
    next = batchLastOffset(batch, 0) + 1;
  }
  return false;
}

class LogPair {
  readonly #comparison: Comparison;
  readonly #own: BatchCursor;
  readonly #source: BatchCursor;

  constructor(comparison: Comparison) {
    this.#comparison = comparison;
    this.#own = new BatchCursor(comparison.own);
    this.#source = new BatchCursor(comparison.source);
  }

  /** The end of the last batch that is known to be the same; 0 if there is none. */
  async commonEnd(): Promise<number> {
    const { own, source } = this.#comparison;
    let low = Math.max(own.startOffset, source.startOffset);
    let high = Math.min(own.endOffset, source.endOffset);
    let end = 0;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      const pair = await this.firstPair(middle, high);
      if (pair?.verdict === 'same') end = low = pair.endOffset;
      else high = middle;
    }
    return end;
  }

  /** Passes over the batches that only one log has, since compaction may have removed them from the other. */
  async firstPair(fromOffset: number, toOffset: number): Promise<Pair | undefined> {
    const { isCompacted: cleanupCompact, source, keepsBatches = false } = this.#comparison;
    for (let offset = Math.max(fromOffset, source.startOffset); offset < toOffset;) {
      const own = await this.#own.from(offset);
      if (own === undefined || batchBaseOffset(own, 0) >= toOffset) return undefined;
      const theirs = await this.#source.from(Math.max(offset, batchBaseOffset(own, 0)));
      if (theirs === undefined) return undefined;
      const endOffset = batchLastOffset(own, 0) + 1;
      offset = batchBaseOffset(theirs, 0);
      if (offset >= endOffset) continue;
      const isAligned = offset === batchBaseOffset(own, 0);
      const verdict = isAligned ? compareBatches(own, theirs, { cleanupCompact }) : 'different';
      const isSettled = verdict !== 'different' || keepsBatches;
      return { endOffset, verdict: isSettled ? verdict : await this.#verdictOnRecords(own) };
    }
    return undefined;
  }

  /** On the whole batch, since the local log can only be cut between batches. */
  async #verdictOnRecords(own: Buffer): Promise<Pair['verdict']> {
    const { isCompacted, source } = this.#comparison;
    const endOffset = batchLastOffset(own, 0) + 1;
    if (endOffset > source.endOffset) return 'different';
    const fromOffset = Math.max(batchBaseOffset(own, 0), source.startOffset);
    const theirs: Buffer[] = [];
    for (let next = fromOffset; next < endOffset;) {
      const batch = await this.#source.from(next);
      if (batch === undefined || batchBaseOffset(batch, 0) >= endOffset) break;
      theirs.push(batch);
      next = batchLastOffset(batch, 0) + 1;
    }
    return compareRecords(own, theirs, { fromOffset, isCompacted });
  }

  async hasOwnRecordsFrom(offset: number): Promise<boolean> {
    return (await this.#own.from(offset)) !== undefined;
  }
}

/** Remembers its last read, since the next batch is usually in there. */
class BatchCursor {
  readonly #log: BatchLog;
  #fromOffset = 0;
  #batches: Buffer[] = [];

  constructor(log: BatchLog) {
    this.#log = log;
  }

  /** The first batch with records that ends at `offset` or later. */
  async from(offset: number): Promise<Buffer | undefined> {
    for (let next = Math.max(offset, this.#log.startOffset); next < this.#log.endOffset;) {
      if (next < this.#fromOffset || next >= this.#toOffset) {
        this.#batches = [...batchesIn(await this.#log.read(next))];
        this.#fromOffset = next;
        if (next >= this.#toOffset) return undefined;
      }
      const from = next;
      const found = this.#batches.find(
        (batch) => batchLastOffset(batch, 0) >= from && batchRecordCount(batch, 0) > 0,
      );
      if (found !== undefined) return found;
      next = this.#toOffset;
    }
    return undefined;
  }

  get #toOffset(): number {
    const last = this.#batches.at(-1);
    return last === undefined ? 0 : batchLastOffset(last, 0) + 1;
  }
}
