/** Reads the replicas of a partition side by side, and finds the first fault of each. */

import { ClientError, isBrokerError } from '@odradek/client/any-world';
import {
  batchBaseOffset,
  batchLeaderEpoch,
  batchRecordCount,
  hasDeleteHorizon,
  wholeBatchSize,
} from '@odradek/wire/records';
import { endOffsetOf, isIntact, isLegacy } from '@odradek/wire/stored-batches';
import { LastValues } from './last-values.ts';
import type { ReplicaProblem } from './problem.ts';

interface ComparedRange {
  readonly brokers: readonly number[];
  readonly fromOffset: number;
  readonly toOffset: number;
  /** Each replica is compacted at its own time, so it may lack what others still have. */
  readonly isCompacted: boolean;
  /** Rejects with a `ClientError`. */
  readonly read: (broker: number, offset: number) => Promise<Buffer>;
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

export async function compareReplicas(range: ComparedRange): Promise<ReplicaProblem[]> {
  const problems: ReplicaProblem[] = [];
  const cursors = new Set(
    range.brokers.map(
      (broker): Cursor => ({ broker, offset: range.fromOffset, batch: NO_BYTES, rest: NO_BYTES }),
    ),
  );
  const lastValues = range.isCompacted ? new LastValues() : undefined;
  const drop = (cursor: Cursor, problem: ReplicaProblem): void => {
    if (cursors.delete(cursor)) problems.push(problem);
  };
  for (let offset = range.fromOffset; offset < range.toOffset; ) {
    for (const cursor of cursors) {
      const fault = cursor.offset <= offset ? await advance(cursor, range) : undefined;
      if (fault !== undefined) drop(cursor, { brokers: [cursor.broker], ...fault });
    }
    const [first, ...others] = [...cursors].sort((a, b) => a.offset - b.offset);
    if (first === undefined) break;
    for (const other of others) {
      const problem = differenceOf(first, other, range);
      if (problem !== undefined)
        drop(problem.brokers.includes(other.broker) ? other : first, problem);
    }
    offset = first.offset;
    if (lastValues === undefined) continue;
    const holders = [...cursors].filter(({ batch }) => batchBaseOffset(batch, 0) < first.offset);
    lastValues.add(new Map(holders.map(({ broker, batch }) => [broker, batch])), cursors.size);
  }
  const [any] = cursors;
  if (lastValues === undefined || any === undefined) return problems;
  if (lastValues.hasSuspects) await readLater(any, range, lastValues);
  return [...problems, ...lastValues.problems([...cursors].map(({ broker }) => broker))];
}

/** Records that were written during the comparison may have replaced those that a replica lacks. */
async function readLater(
  cursor: Cursor,
  range: ComparedRange,
  lastValues: LastValues,
): Promise<void> {
  const endOffset = await range.endOffset();
  while (cursor.offset < endOffset && (await advance(cursor, range)) === undefined) {
    lastValues.add(new Map([[cursor.broker, cursor.batch]]), 1);
  }
}

/** Goes to the next batch, or returns why there is none. */
async function advance(
  cursor: Cursor,
  { read }: ComparedRange,
): Promise<Omit<ReplicaProblem, 'brokers'> | undefined> {
  const { broker, offset } = cursor;
  try {
    if (wholeBatchSize(cursor.rest, 0, cursor.rest.length) <= 0)
      cursor.rest = await read(broker, offset);
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return {
      type: isBrokerError(error, 'OFFSET_OUT_OF_RANGE') ? 'out-of-range' : 'not-checked',
      text: `broker ${broker} cannot be read from offset ${offset} on: ${error.message}`,
    };
  }
  const { rest } = cursor;
  if (rest.length === 0)
    return {
      type: 'lacks-records',
      text: `broker ${broker} has no committed records from offset ${offset} on`,
    };
  const size = wholeBatchSize(rest, 0, rest.length);
  const batch = rest.subarray(0, Math.max(size, 0));
  if (size <= 0 || !isIntact(batch) || endOffsetOf(batch) <= offset)
    return { type: 'damaged', text: `broker ${broker} has a damaged batch at offset ${offset}` };
  cursor.batch = batch;
  cursor.rest = rest.subarray(size);
  cursor.offset = endOffsetOf(batch);
  return undefined;
}

function differenceOf(
  first: Cursor,
  other: Cursor,
  { isCompacted }: ComparedRange,
): ReplicaProblem | undefined {
  const [a, b] = [first.batch, other.batch];
  if (a.equals(b)) return undefined;
  const lacks = ({ broker }: Cursor, holder: Cursor): ReplicaProblem => ({
    brokers: [broker],
    type: 'lacks-records',
    text: `broker ${broker} lacks offset ${batchBaseOffset(holder.batch, 0)}, which broker ${holder.broker} has`,
  });
  if (batchBaseOffset(b, 0) >= first.offset)
    return isCompacted || isEmpty(a) ? undefined : lacks(other, first);
  // An empty batch stands for records that were compacted away or given up.
  if (isEmpty(a) !== isEmpty(b) && !isCompacted)
    return isEmpty(a) ? lacks(first, other) : lacks(other, first);
  const isSamePlace = first.offset === other.offset && leaderEpochOf(a) === leaderEpochOf(b);
  if (isCompacted && isSamePlace && (isRewritten(a) || isRewritten(b))) return undefined;
  return {
    brokers: [first.broker, other.broker],
    type: 'differs',
    text: `brokers ${first.broker} and ${other.broker} have different batches at offset ${batchBaseOffset(a, 0)}`,
  };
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
