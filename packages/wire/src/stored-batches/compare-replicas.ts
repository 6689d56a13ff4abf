/** Reads the replicas of a partition side by side, and finds the first fault of each. */

import {
  batchBaseOffset,
  batchLeaderEpoch,
  batchRecordCount,
  hasDeleteHorizon,
  readRecords,
  wholeBatchSize,
} from '../records/index.ts';
import { endOffsetOf, isIntact, isLegacy } from './batches.ts';
import { LastValues, type Suspect } from './last-values.ts';
import type { ReplicaProblem } from './problem.ts';

export interface ReadFault {
  readonly type: 'not-checked' | 'out-of-range';
  readonly reason: string;
}

interface ComparedRange {
  readonly brokers: readonly number[];
  readonly fromOffset: number;
  readonly toOffset: number;
  /** Each replica is compacted at its own time, so it may lack what others still have. */
  readonly isCompacted: boolean;
  /** The most keys of a compacted log that may be in doubt at one time. */
  readonly keysMax?: number;
  readonly read: (broker: number, offset: number) => Promise<Buffer | ReadFault>;
  /** Where the log ends by now. */
  readonly endOffset: () => Promise<number>;
}

interface Cursor {
  readonly broker: number;
  /** The offset behind `batch`. */
  offset: number;
  batch: Buffer;
  /** Fetched bytes behind `batch`. */
  rest: Buffer;
}

const NO_BYTES: Buffer = Buffer.alloc(0);
const KEYS_MAX = 4_000_000;
/** Of one replica's lacking keys, so many are looked up again. */
const CONFIRMATIONS_MAX = 10;

export async function compareReplicas(range: ComparedRange): Promise<ReplicaProblem[]> {
  const comparison = new Comparison(range);
  await comparison.run();
  return comparison.problems;
}

class Comparison {
  readonly problems: ReplicaProblem[] = [];
  readonly #range: ComparedRange;
  /** Those without a fault so far. */
  readonly #cursors: Set<Cursor>;
  readonly #lastValues: LastValues | undefined;
  #offset: number;

  constructor(range: ComparedRange) {
    const { brokers, fromOffset, isCompacted, keysMax = KEYS_MAX } = range;
    this.#range = range;
    this.#offset = fromOffset;
    this.#cursors = new Set(brokers.map((broker) => cursorAt(broker, fromOffset)));
    this.#lastValues = isCompacted ? new LastValues(keysMax) : undefined;
  }

  async run(): Promise<void> {
    const lastValues = this.#lastValues;
    while (this.#offset < this.#range.toOffset && this.#cursors.size > 0) await this.#step();
    if (lastValues === undefined) return;
    if (lastValues.hasSuspects) {
      // Records that were written during the comparison may have replaced those that a replica lacks.
      lastValues.close();
      const endOffset = await this.#range.endOffset();
      while (this.#offset < endOffset && this.#cursors.size > 1 && lastValues.hasSuspects)
        await this.#step();
    }
    const brokers = [...this.#cursors].map(({ broker }) => broker);
    for (const broker of brokers) await this.#confirm(broker, lastValues.lackedBy(broker), brokers);
    if (lastValues.fullAt === undefined) return;
    const text = `not all keys were compared from offset ${lastValues.fullAt} on: the replicas are compacted too differently`;
    this.problems.push({ brokers, type: 'not-checked', text });
  }

  /** Compares the next batch that any replica has. */
  async #step(): Promise<void> {
    const cursors = this.#cursors;
    for (const cursor of cursors) {
      const fault = cursor.offset <= this.#offset ? await advance(cursor, this.#range) : undefined;
      if (fault !== undefined) this.#drop(cursor, fault);
    }
    const [first, ...others] = [...cursors].sort((a, b) => a.offset - b.offset);
    if (first === undefined) return;
    // What lies behind the range may not be committed.
    if (batchBaseOffset(first.batch, 0) < this.#range.toOffset) this.#judge(first, others);
    this.#offset = first.offset;
    if (this.#lastValues === undefined) return;
    const holders = [...cursors].filter(({ batch }) => batchBaseOffset(batch, 0) < first.offset);
    const versions = new Map(holders.map(({ broker, batch }) => [broker, batch]));
    this.#lastValues.add(versions, cursors.size);
  }

  #judge(first: Cursor, others: readonly Cursor[]): void {
    const verdicts = others.map((other) => verdictOn(first, other, this.#range.isCompacted));
    if (verdicts.every((verdict) => verdict === undefined)) return;
    const sideOf = (wanted: Verdict): number[] =>
      others.filter((_, index) => verdicts[index] === wanted).map(({ broker }) => broker);
    const agreeing = [first.broker, ...sideOf(undefined)];
    const dissenting = sideOf('differs');
    const offset = batchBaseOffset(first.batch, 0);
    for (const [index, other] of others.entries()) {
      const verdict = verdicts[index];
      if (verdict === 'other lacks') this.#drop(other, lack(other.broker, offset, agreeing));
      if (verdict === 'first lacks')
        this.#drop(first, lack(first.broker, batchBaseOffset(other.batch, 0), sideOf(verdict)));
      if (verdict !== 'differs') continue;
      this.#drop(other, {
        brokers: [first.broker, other.broker],
        type: 'differs',
        text: `brokers ${first.broker} and ${other.broker} have different batches at offset ${offset}`,
        difference:
          dissenting.length > agreeing.length
            ? { offset, broker: first.broker, others: dissenting }
            : { offset, broker: other.broker, others: agreeing },
      });
    }
  }

  /**
   * A record and the tombstone that deletes it may both have been compacted away between the reads of
   * the two. Only one that is still there shows a difference.
   */
  async #confirm(
    broker: number,
    suspects: readonly Suspect[],
    compared: readonly number[],
  ): Promise<void> {
    const held = suspects.filter(
      ({ offset, holders }) =>
        offset >= this.#range.fromOffset && holders.some((each) => compared.includes(each)),
    );
    for (const { offset, holders } of held.slice(0, CONFIRMATIONS_MAX)) {
      const others: number[] = [];
      for (const holder of holders.filter((each) => compared.includes(each))) {
        const cursor = cursorAt(holder, offset);
        const fault = await advance(cursor, this.#range);
        if (fault !== undefined) return void this.problems.push(fault);
        if (readRecords(cursor.batch).some((each) => each.offset === offset)) others.push(holder);
      }
      if (others.length === 0) continue;
      const text =
        `broker ${broker} lacks offset ${offset}, which on broker ${others[0]} is the ` +
        `last value of its key (keys that differ: ${held.length})`;
      return void this.problems.push({ ...lack(broker, offset, others), text });
    }
  }

  #drop(cursor: Cursor, problem: ReplicaProblem): void {
    if (this.#cursors.delete(cursor)) this.problems.push(problem);
  }
}

function cursorAt(broker: number, offset: number): Cursor {
  return { broker, offset, batch: NO_BYTES, rest: NO_BYTES };
}

/** Goes to the next batch, or returns why there is none. */
async function advance(
  cursor: Cursor,
  { read, brokers: all }: ComparedRange,
): Promise<ReplicaProblem | undefined> {
  const { broker, offset } = cursor;
  if (wholeBatchSize(cursor.rest, 0, cursor.rest.length) <= 0) {
    const result = await read(broker, offset);
    if ('reason' in result) {
      const text = `broker ${broker} cannot be read from offset ${offset} on: ${result.reason}`;
      return { brokers: [broker], type: result.type, text };
    }
    cursor.rest = result;
  }
  const { rest } = cursor;
  if (rest.length === 0) {
    const text = `broker ${broker} has no committed records from offset ${offset} on`;
    return { brokers: [broker], type: 'lacks-records', text };
  }
  const size = wholeBatchSize(rest, 0, rest.length);
  const batch = rest.subarray(0, Math.max(size, 0));
  if (size <= 0 || !isIntact(batch) || endOffsetOf(batch) <= offset)
    return {
      brokers: [broker],
      type: 'damaged',
      text: `broker ${broker} has a damaged batch at offset ${offset}`,
      difference: { offset, broker, others: all.filter((each) => each !== broker) },
    };
  cursor.batch = batch;
  cursor.rest = rest.subarray(size);
  cursor.offset = endOffsetOf(batch);
  return undefined;
}

type Verdict = 'first lacks' | 'other lacks' | 'differs' | undefined;

/** The batch of `first` does not end later than the other. */
function verdictOn(first: Cursor, other: Cursor, isCompacted: boolean): Verdict {
  const [a, b] = [first.batch, other.batch];
  if (a.equals(b)) return undefined;
  if (batchBaseOffset(b, 0) >= first.offset)
    return isCompacted || isEmpty(a) ? undefined : 'other lacks';
  // An empty batch stands for records that were compacted away or given up.
  if (isEmpty(a) || isEmpty(b)) {
    if (isCompacted || isEmpty(a) === isEmpty(b)) return undefined;
    return isEmpty(a) ? 'first lacks' : 'other lacks';
  }
  const isSamePlace = first.offset === other.offset && leaderEpochOf(a) === leaderEpochOf(b);
  const mayBeSame = isCompacted && isSamePlace && (isRewritten(a) || isRewritten(b));
  return mayBeSame && agreeInCommonRecords(a, b) ? undefined : 'differs';
}

function lack(broker: number, offset: number, others: readonly number[]): ReplicaProblem {
  return {
    brokers: [broker],
    type: 'lacks-records',
    text: `broker ${broker} lacks offset ${offset}, which broker ${others[0]} has`,
    difference: { offset, broker, others },
  };
}

function agreeInCommonRecords(a: Buffer, b: Buffer): boolean {
  const byOffset = new Map(
    readRecords(a).map(({ offset, key, value }) => [offset, { key, value }]),
  );
  return readRecords(b).every(({ offset, key, value }) => {
    const same = byOffset.get(offset);
    return same === undefined || (areEqual(same.key, key) && areEqual(same.value, value));
  });
}

function areEqual(a: Buffer | null, b: Buffer | null): boolean {
  return a === null || b === null ? a === b : a.equals(b);
}

function leaderEpochOf(batch: Buffer): number {
  return isLegacy(batch) ? -1 : batchLeaderEpoch(batch, 0);
}

function isEmpty(batch: Buffer): boolean {
  return !isLegacy(batch) && batchRecordCount(batch, 0) === 0;
}

function isRewritten(batch: Buffer): boolean {
  if (isLegacy(batch) || hasDeleteHorizon(batch, 0)) return true;
  return batchRecordCount(batch, 0) < endOffsetOf(batch) - batchBaseOffset(batch, 0);
}
