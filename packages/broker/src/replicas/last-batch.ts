/**
 * Compares the last batch of a follower with its leader's, by content. Epochs and offsets normally
 * identify a batch, but a cluster that goes on from restored metadata uses epochs a second time.
 */

import type { Comparison } from '@odradek/machines/replication';
import { errorCode } from '@odradek/wire/errors';
import {
  batchBaseOffset,
  batchCrc,
  batchLastOffset,
  batchProducerId,
  batchRecordCount,
  hasDeleteHorizon,
  type RemotePartState,
  readRecords,
  remotePartIn,
} from '@odradek/wire/records';
import { firstIntactBatch } from '../hosting/first-batch.ts';
import { type Asking, fetchFromLeader, leaderEpochEnd } from './leader-offsets.ts';
import type { Replica } from './replica.ts';

const UNANSWERED = { type: 'unanswered' } as const;

export async function compareLastBatch(
  replica: Replica,
  asking: Asking,
): Promise<Comparison<RemotePartState> | typeof UNANSWERED> {
  const { log, endOffset } = replica;
  const fetchOffset = endOffset - 1;
  const epoch = log.epochs.epochOf(fetchOffset);
  if (epoch < 0) return { type: 'same' };
  if (asking.brokerEpoch < 0) return UNANSWERED;
  const read = log.read(fetchOffset, { bytesMax: 1, upTo: endOffset, minOneBatch: true });
  const own = firstIntactBatch(read.records);
  const position = { fetchOffset, lastFetchedEpoch: epoch, partitionMaxBytes: 1 };
  const response = await fetchFromLeader(replica, position, asking);
  if (response?.errorCode === errorCode.OFFSET_OUT_OF_RANGE) return { type: 'outOfRange' };
  if (response?.errorCode === errorCode.OFFSET_MOVED_TO_TIERED_STORAGE) {
    const remote = remotePartIn(response.unknownTags);
    return remote === undefined ? UNANSWERED : { type: 'moved', remote };
  }
  if (response?.errorCode !== errorCode.NONE) return UNANSWERED;
  if (response.divergingEpoch.epoch >= 0) return { type: 'diverged', end: response.divergingEpoch };
  const { cleanupCompact } = log.config;
  if (own === undefined && cleanupCompact && log.integrity.damages.length === 0)
    return { type: 'compacted' };
  if (response.records === null || response.records.length === 0) {
    // A quota may have kept the records back, and a new leader's high watermark is too low to tell.
    const leadersEnd = await leaderEpochEnd(replica, epoch, asking);
    if (leadersEnd === undefined || leadersEnd > fetchOffset) return UNANSWERED;
    // No repair can come for a damaged last batch that the leader does not have.
    const agreedEnd = own === undefined ? fetchOffset : batchBaseOffset(own, 0);
    return { type: 'diverged', end: { epoch, endOffset: agreedEnd } };
  }
  // A damaged batch is compared after its repair.
  if (own === undefined) return UNANSWERED;
  const leaders = firstIntactBatch(response.records);
  if (leaders === undefined) return UNANSWERED;
  return { type: compareBatches(own, leaders, log.config) };
}

export function compareBatches(
  own: Buffer,
  leaders: Buffer,
  { cleanupCompact }: { readonly cleanupCompact: boolean },
): 'same' | 'different' | 'compacted' {
  if (batchCrc(own, 0) === batchCrc(leaders, 0)) return 'same';
  if (!cleanupCompact || !mayBeCompacted(own, leaders)) return 'different';
  return shareLastRecord(own, leaders) ? 'same' : 'compacted';
}

/** One record with the same offset, time and content shows that both are versions of one batch. */
function shareLastRecord(own: Buffer, leaders: Buffer): boolean {
  const last = [...readRecords(leaders)].at(-1);
  const twin = [...readRecords(own)].find(({ offset }) => offset === last?.offset);
  if (last === undefined || twin?.timestamp !== last.timestamp) return false;
  return isSameBytes(twin.key, last.key) && isSameBytes(twin.value, last.value);
}

export function isSameBytes(one: Uint8Array | null, other: Uint8Array | null): boolean {
  return one === null || other === null ? one === other : Buffer.compare(one, other) === 0;
}

/** Compaction removes a batch, or some of its records while offsets and producer stay. */
function mayBeCompacted(own: Buffer, leaders: Buffer): boolean {
  if (batchBaseOffset(leaders, 0) > batchLastOffset(own, 0)) return true;
  const agreeIn = (field: (buffer: Buffer, at: number) => unknown): boolean =>
    field(own, 0) === field(leaders, 0);
  const isRewritten = !agreeIn(batchRecordCount) || !agreeIn(hasDeleteHorizon);
  return isRewritten && [batchBaseOffset, batchLastOffset, batchProducerId].every(agreeIn);
}
