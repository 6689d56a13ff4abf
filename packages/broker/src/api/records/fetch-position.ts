/**
 * Checks whether a replica can serve a fetch: whether the reader may read from it, whether both have the
 * same leader epoch, and whether the reader's log has diverged.
 *
 * Spec: KIP-320 (epochs), KIP-392 (consumers on followers), KIP-595 (diverging epochs).
 */
import { errorCode } from '@odradek/wire/errors';
import type { FetchPartition } from '../../replicas/fetch-session.ts';
import type { Replica } from '../../replicas/replica.ts';
import { endOfTerm } from '../../replicas/site-replicas.ts';
import { checkLeaderEpoch } from './find-replica.ts';

export interface Reader {
  /** The broker id of a follower; −1 for consumers. */
  readonly followerId: number;
  /** Whether the client supports reading from followers (KIP-392). */
  readonly mayReadFollowers: boolean;
}

export interface DivergingEpoch {
  readonly epoch: number;
  readonly endOffset: number;
}

/** The error code if the replica cannot serve this reader at all, otherwise 0. */
export function roleRefusal(replica: Replica, wanted: FetchPartition, reader: Reader): number {
  if (replica.closed) return replica.closedCode;
  const code = checkLeaderEpoch(replica, wanted.currentLeaderEpoch);
  if (code !== errorCode.NONE) return code;
  if (!replica.isLeader && !reader.mayReadFollowers) return errorCode.NOT_LEADER_OR_FOLLOWER;
  if (reader.followerId < 0) return errorCode.NONE;
  if (replica.leadership?.leader.follower(reader.followerId) !== undefined) return errorCode.NONE;
  // The client may have learned of the new epoch before this node.
  return wanted.currentLeaderEpoch >= 0
    ? errorCode.UNKNOWN_LEADER_EPOCH
    : errorCode.NOT_LEADER_OR_FOLLOWER;
}

/**
 * Returns an error code, the epoch where the reader's log diverges, or nothing if it may read. An
 * uncommitted offset is valid; there are just no records to read yet.
 */
export function divergence(
  replica: Replica,
  { fetchOffset, lastFetchedEpoch }: FetchPartition,
  reader: Reader,
): number | DivergingEpoch | undefined {
  const { log, logStartOffset } = replica;
  const termEnd = reader.followerId < 0 ? endOfTerm(replica, lastFetchedEpoch) : undefined;
  if (termEnd !== undefined) {
    if (termEnd < fetchOffset) return { epoch: lastFetchedEpoch, endOffset: termEnd };
  } else if (lastFetchedEpoch >= 0) {
    const { epoch, endOffset } = log.offsetForLeaderEpoch(lastFetchedEpoch);
    if (endOffset < 0 || epoch < 0) return errorCode.OFFSET_OUT_OF_RANGE;
    if (fetchOffset < logStartOffset) return errorCode.OFFSET_OUT_OF_RANGE;
    if (epoch < lastFetchedEpoch || endOffset < fetchOffset) return { epoch, endOffset };
  }
  const isInRange = fetchOffset >= logStartOffset && fetchOffset <= log.endOffset;
  return isInRange ? undefined : errorCode.OFFSET_OUT_OF_RANGE;
}
