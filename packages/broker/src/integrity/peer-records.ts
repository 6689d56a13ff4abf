/**
 * Asks one other replica for damaged offsets, and keeps only batches that provably belong there.
 *
 * The request is a Fetch of the debugging replica (−2), which followers serve too. Its broker epoch
 * marks it as a repair: Odradek then reads up to the log end and names what it lacks. Apache Kafka
 * serves it like a consumer's.
 */
import { narrowed } from '@odradek/client/connection';
import { isIntact, lastOffsetOf, leaderEpochOf, type OffsetRange } from '@odradek/log';
import { type UnknownTag, unreadableRangesIn } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorName } from '@odradek/wire/errors';
import {
  batchBaseOffset,
  batchMagic,
  batchPositions,
  batchSize,
  CURRENT_MAGIC,
} from '@odradek/wire/records';
import type { PeerChannel } from '../peers/peer-channel.ts';
import { PeerUnavailable } from '../peers/peer-unavailable.ts';
import type { Replica } from '../replicas/replica.ts';

export interface Peer {
  readonly id: number;
  readonly isInSync: boolean;
  readonly channel: Pick<PeerChannel, 'ask'>;
}

/** The peer has a gap up to `fromOffset`, and then these batches, if any. */
export interface HeldRecords extends OffsetRange {
  readonly type: 'held';
  readonly batches: Buffer;
}

export type PeerRecords =
  | HeldRecords
  /** It has nothing below `toOffset`: it is damaged as well, or its log lies elsewhere. */
  | { readonly type: 'lacking'; readonly toOffset: number }
  /** It may have the records. */
  | { readonly type: 'unknown'; readonly reason: string };

interface Wanted {
  readonly offset: number;
  readonly bytesMax: number;
  readonly brokerEpoch: number;
  readonly tags?: readonly UnknownTag[];
}

type Fetched = wire.FetchResponse['responses'][number]['partitions'][number];

const fetch = narrowed(wire.fetch, { lowest: 11 });
const DEBUGGING_REPLICA = -2;
const REPLICA_STATE_SINCE = 15;
const FETCH_BYTES = 1024 * 1024;
const TIMEOUT_MS = 5000;

export async function recordsOf(
  peer: Peer,
  replica: Replica,
  range: OffsetRange,
  brokerEpoch: number,
): Promise<PeerRecords> {
  const wanted = { offset: range.fromOffset, bytesMax: FETCH_BYTES, brokerEpoch };
  const fetched = await fetchFromPeer(peer, replica, wanted);
  if (typeof fetched === 'string') return { type: 'unknown', reason: fetched };
  const [lacking] = unreadableRangesIn(fetched.unknownTags);
  if (lacking !== undefined) return { type: 'lacking', toOffset: lacking.toOffset };
  if (fetched.errorCode === errorCode.NONE) return verified(fetched, peer, replica, range);
  return { type: 'unknown', reason: errorName(fetched.errorCode) };
}

/** The response for the partition, or why there is none. */
export async function fetchFromPeer(
  { channel }: Pick<Peer, 'channel'>,
  { topic, topicId, partition, leaderEpoch: currentLeaderEpoch }: Replica,
  { offset, bytesMax, brokerEpoch, tags = [] }: Wanted,
): Promise<Fetched | string> {
  const partitions = [
    { partition, currentLeaderEpoch, fetchOffset: offset, partitionMaxBytes: bytesMax },
  ];
  const body = {
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: bytesMax,
    topics: [{ topic, topicId, partitions }],
  };
  const replicaState = { replicaId: DEBUGGING_REPLICA, replicaEpoch: brokerEpoch };
  try {
    const response = await channel.ask(
      fetch,
      (version) =>
        version >= REPLICA_STATE_SINCE
          ? { ...body, replicaState, unknownTags: tags }
          : { ...body, replicaId: DEBUGGING_REPLICA },
      { timeoutMs: TIMEOUT_MS },
    );
    return response.responses[0]?.partitions[0] ?? errorName(response.errorCode);
  } catch (error) {
    if (error instanceof PeerUnavailable) return error.message;
    throw error;
  }
}

function verified(fetched: Fetched, peer: Peer, replica: Replica, range: OffsetRange): PeerRecords {
  const { log } = replica;
  const records = fetched.records ?? Buffer.alloc(0);
  let fromOffset: number | undefined;
  let toOffset = range.fromOffset;
  let end = 0;
  for (const at of batchPositions(records)) {
    const size = batchSize(records, at);
    const last = lastOffsetOf(records, at);
    const first =
      batchMagic(records, at) === CURRENT_MAGIC ? batchBaseOffset(records, at) : toOffset;
    // The same offset in the same leader epoch is the same record, and so is a committed one.
    const isSameEpoch = leaderEpochOf(records, at) === log.epochs.epochOf(last);
    const isCommitted = peer.isInSync && last < fetched.highWatermark;
    if (!isIntact(records, at, size) || !(isSameEpoch || isCommitted)) break;
    // The log start offset may lie within a batch.
    if (last < toOffset || (first < toOffset && toOffset > log.logStartOffset)) break;
    if (at > 0 && first > toOffset && !log.config.cleanupCompact) break;
    if (first < range.toOffset && last >= range.toOffset) break;
    fromOffset ??= Math.min(first, range.toOffset);
    if (first >= range.toOffset) break;
    toOffset = last + 1;
    end = at + size;
  }
  if (fromOffset === undefined) return { type: 'unknown', reason: 'it has sent no matching batch' };
  return {
    type: 'held',
    fromOffset,
    toOffset: Math.max(fromOffset, toOffset),
    batches: records.subarray(0, end),
  };
}
