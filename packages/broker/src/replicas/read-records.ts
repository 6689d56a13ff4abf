/**
 * Reads records of one partition from its log into a pooled buffer: whole batches only, as many as
 * fit. The first batch may be larger than the limit when the answer would otherwise be empty
 * (KIP-74), so that a consumer can always go on. A disk that cannot be read is an error code.
 *
 * Where the connection takes files, many records are not read at all: it sends them from the file.
 */

import type { AbortedTransaction, LocatedRecords, ReadOptions } from '@odradek/log';
import { errorCode } from '@odradek/wire/errors';
import type { LentRange } from '@odradek/world';
import { type BufferPool, isPooled } from '../net/buffer-pool.ts';
import { unreachable } from './remote-records.ts';
import type { Replica } from './replica.ts';

/** Records as views into `buffer`, which goes back to the pool when they have been sent. */
export interface RecordsRead {
  readonly errorCode: number;
  readonly records: Buffer;
  readonly buffer: Buffer | undefined;
  /** Only for remote records: the local log knows those of its own. */
  readonly aborted?: readonly AbortedTransaction[];
}

interface RecordsLent {
  readonly errorCode: 0;
  readonly records: LentRange;
}

/** To be released when they have been sent. */
export type RecordsToSend = RecordsRead | RecordsLent;

export function needsRelease(sent: RecordsToSend): boolean {
  return !('buffer' in sent) || sent.buffer !== undefined;
}

export function releaseRecords(sent: RecordsToSend, pool: BufferPool): void {
  if (!('buffer' in sent)) sent.records.release();
  else if (sent.buffer !== undefined) pool.give(sent.buffer);
}

interface RecordsWanted extends ReadOptions {
  /** A follower reads. */
  readonly isFollower?: boolean;
}

/** Larger reads go through the thread pool. */
const inMemoryBytesMax = 1024 * 1024;

const nothing: Buffer = Buffer.alloc(0);
const empty: RecordsRead = { errorCode: 0, records: nothing, buffer: undefined };

export function readRecords(
  replica: Replica,
  fetchOffset: number,
  options: RecordsWanted,
  pool: BufferPool,
): RecordsRead | Promise<RecordsRead> {
  if (replica.isRemote(fetchOffset)) return readRemote(replica, fetchOffset, options);
  return orUnreadable(replica, () =>
    readLocated(replica, replica.log.locate(fetchOffset, options), options, pool),
  );
}

/** Like `readRecords`, for a connection that takes files: many records are sent from theirs. */
export function lendRecords(
  replica: Replica,
  fetchOffset: number,
  options: RecordsWanted,
  pool: BufferPool,
): RecordsToSend | Promise<RecordsToSend> {
  if (replica.isRemote(fetchOffset)) return readRemote(replica, fetchOffset, options);
  return orUnreadable<RecordsToSend>(replica, () => {
    const located = replica.log.locate(fetchOffset, options);
    const records = lendLocated(replica, located);
    if (records !== undefined) return { errorCode: 0, records };
    return readLocated(replica, located, options, pool);
  });
}

function readRemote({ remote }: Replica, offset: number, options: RecordsWanted): RecordsRead {
  // A follower's next fetch tells it that the records have moved.
  return options.isFollower === true ? empty : (remote?.read(offset, options) ?? unreachable);
}

function orUnreadable<Read>(
  replica: Replica,
  read: () => Read | Promise<Read>,
): Read | RecordsRead | Promise<Read | RecordsRead> {
  try {
    const result = read();
    return result instanceof Promise ? result.catch((error) => unreadable(replica, error)) : result;
  } catch (error) {
    return unreadable(replica, error);
  }
}

/** Clients retry a storage error, and pass CORRUPT_MESSAGE on to the application. */
export function damageCode({ log }: Replica): number {
  return log.integrity.expectsRepair ? errorCode.KAFKA_STORAGE_ERROR : errorCode.CORRUPT_MESSAGE;
}

function damaged(replica: Replica): RecordsRead {
  return { errorCode: damageCode(replica), records: nothing, buffer: undefined };
}

function unreadable(replica: Replica, error: unknown): RecordsRead {
  replica.diskFailed(error);
  const code = replica.closed ? replica.closedCode : errorCode.KAFKA_STORAGE_ERROR;
  return { errorCode: code, records: nothing, buffer: undefined };
}

function readLocated(
  replica: Replica,
  located: LocatedRecords,
  options: RecordsWanted,
  pool: BufferPool,
): RecordsRead | Promise<RecordsRead> {
  if (located.errorCode === errorCode.CORRUPT_MESSAGE) return damaged(replica);
  if (located.errorCode !== 0) {
    return { errorCode: located.errorCode, records: nothing, buffer: undefined };
  }
  if (located.size === 0) return empty;
  const recent = readRecent(replica, located, pool);
  if (recent !== undefined) return recent;
  // A follower that keeps up reads what was written a moment ago, which the operating system still
  // has in memory: to read that takes less time than the thread pool needs to begin.
  const keepsUp = options.isFollower === true && located.size < located.bytesMax;
  const isInMemory = keepsUp && located.size <= inMemoryBytesMax;
  return readAt(replica, located, { size: located.size, isInMemory }, pool);
}

/** Memory outside V8's heap causes full collections if it is not reused, so it comes from the pool. */
function readRecent(
  { log }: Replica,
  located: LocatedRecords,
  pool: BufferPool,
): RecordsRead | undefined {
  const bytes = log.recentBytes(located, pool.memory);
  if (bytes === undefined) return undefined;
  const buffer = isPooled(bytes.length) ? bytes : undefined;
  const whole = log.trim(located, bytes, bytes.length);
  if (whole === bytes.length) return { errorCode: 0, records: bytes, buffer };
  if (whole > 0) return { errorCode: 0, records: bytes.subarray(0, whole), buffer };
  if (buffer !== undefined) pool.give(buffer);
  return undefined;
}

function lendLocated({ log }: Replica, located: LocatedRecords): LentRange | undefined {
  if (!located.isTrusted) return undefined;
  const { file, position, size } = located;
  const range = file?.lend(position, size);
  if (range === undefined) return undefined;
  const whole = log.measure(located);
  if (whole > 0 && whole <= size) {
    range.cutTo(whole);
    return range;
  }
  range.release();
  return whole > size ? file?.lend(position, whole) : undefined;
}

/** Reads `size` bytes, and reads again with a larger buffer if the first batch is larger. */
function readAt(
  replica: Replica,
  located: LocatedRecords,
  { size, isInMemory }: { readonly size: number; readonly isInMemory: boolean },
  pool: BufferPool,
): RecordsRead | Promise<RecordsRead> {
  const { file, position } = located;
  if (file === undefined) return empty;
  const buffer = pool.take(size);
  const take = (bytesRead: number): RecordsRead | Promise<RecordsRead> => {
    const whole = replica.log.trim(located, buffer, bytesRead);
    if (whole > 0) return { errorCode: 0, records: buffer.subarray(0, whole), buffer };
    pool.give(buffer);
    if (located.isDamaged) return damaged(replica);
    const needed = located.firstBatchSize;
    return needed > size
      ? readAt(replica, located, { size: needed, isInMemory: false }, pool)
      : empty;
  };
  const bytesRead = isInMemory ? file.readNow(buffer, position) : file.read(buffer, position);
  return typeof bytesRead === 'number' ? take(bytesRead) : bytesRead.then(take);
}
