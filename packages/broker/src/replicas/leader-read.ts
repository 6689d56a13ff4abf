/** Reads a part of the leader's log to see whether it is intact, and keeps nothing. */
import { isIntact, lastOffsetOf } from '@odradek/log';
import type { TaskResult } from '@odradek/machines/replication';
import { errorCode, errorName } from '@odradek/wire/errors';
import { batchPositions, batchSize } from '@odradek/wire/records';
import { type Asking, fetchFromLeader, leaderOffset } from './leader-offsets.ts';
import type { Replica } from './replica.ts';

const READ_BYTES = 1024 * 1024;
const DAMAGE_CODES: ReadonlySet<number> = new Set([
  errorCode.KAFKA_STORAGE_ERROR,
  errorCode.CORRUPT_MESSAGE,
]);

/** The offset to go on from, or the error that shows damage at `offset`. */
export async function readLeader(
  replica: Replica,
  offset: number,
  asking: Asking,
): Promise<TaskResult<never>> {
  const goOnFrom = (next: number): TaskResult<never> =>
    next > offset ? { type: 'offset', offset: next } : { type: 'unanswered' };
  const position = { fetchOffset: offset, lastFetchedEpoch: -1, partitionMaxBytes: READ_BYTES };
  const response = await fetchFromLeader(replica, position, asking);
  if (response === undefined) return { type: 'unanswered' };
  if (DAMAGE_CODES.has(response.errorCode))
    return { type: 'damaged', error: errorName(response.errorCode) };
  if (response.records !== null && response.records.length > 0) {
    const end = endOfIntact(response.records);
    if (end !== undefined) return goOnFrom(end);
    return { type: 'damaged', error: errorName(errorCode.CORRUPT_MESSAGE) };
  }
  // Unless a quota has kept the records back, the leader's log starts later or ends earlier.
  const end = await leaderOffset(replica, 'latest', asking);
  if (end >= 0 && end <= offset) return goOnFrom(Number.POSITIVE_INFINITY);
  return goOnFrom(await leaderOffset(replica, 'earliest', asking));
}

/** The offset after the intact batches at the start; undefined if there are none. */
function endOfIntact(records: Buffer): number | undefined {
  let end: number | undefined;
  for (const at of batchPositions(records)) {
    if (!isIntact(records, at, batchSize(records, at))) break;
    end = lastOffsetOf(records, at) + 1;
  }
  return end;
}
