/**
 * The reads of one comparison: of this broker's replica, and of its peers. A peer gets the digest of
 * the local batches, and sends its own only if they differ.
 */
import { batchesDigestTags, comparisonResultIn, unreadableRangesIn } from '@odradek/wire';
import { errorCode, errorName } from '@odradek/wire/errors';
import { batchPositions } from '@odradek/wire/records';
import { endOffsetOf, type ReadFault } from '@odradek/wire/stored-batches';
import { BufferPool } from '../net/buffer-pool.ts';
import { digestOf, mayBeCompacted } from '../replicas/batch-digests.ts';
import { readRecords } from '../replicas/read-records.ts';
import type { Replica } from '../replicas/replica.ts';
import { fetchFromPeer, type Peer } from './peer-records.ts';

/** Called with the bytes that were read. The reader waits for it, and ends if it returns false. */
export type Pace = (bytes: number) => Promise<boolean>;

interface ReadsParts {
  readonly replica: Replica;
  readonly brokerEpoch: number;
  readonly peers: readonly Peer[];
  readonly pace: Pace;
  /** Whether the replicas are still in sync, under the same leader. */
  readonly isUnchanged: () => boolean;
}

/** Small enough for its digest to delay no request. */
const READ_BYTES = 256 * 1024;
/** Apache Kafka's followers serve only what they know to be committed, which they learn a moment later. */
const EMPTY_READS_MAX = 3;
const NO_BYTES: Buffer = Buffer.alloc(0);
/** It keeps nothing, since the comparison holds on to batches for as long as it likes. */
const unpooled = new BufferPool(0);

export class ReplicaReads {
  readonly #parts: ReadsParts;
  /** The last local read, which peers at the same offsets are compared with. */
  #local = { fromOffset: 0, batches: NO_BYTES };
  #startOffset = 0;
  /** Local reads end here. */
  #upTo = 0;
  /** Whether any of the replicas may have the gaps of compaction, as far as is known yet. */
  isCompacted: boolean;
  /** Why a read has failed. */
  failure: string | undefined;

  /** Throws a `DiskError`, as does `read`. */
  constructor(parts: ReadsParts) {
    this.#parts = parts;
    this.isCompacted = mayBeCompacted(parts.replica);
  }

  /**
   * The highest log start offset that is known: each replica deletes at its own time. Records that
   * this one has only in remote storage are left out.
   */
  get startOffset(): number {
    return Math.max(this.#startOffset, this.#parts.replica.log.logStartOffset);
  }

  /** Begins a pass over the records below this offset. */
  begin(toOffset: number): void {
    this.#upTo = toOffset;
    this.failure = undefined;
  }

  /** Lets the pass go on to the end of the local log, and returns that. */
  extendToEnd(): number {
    this.#upTo = this.#parts.replica.log.writtenEndOffset;
    return this.#upTo;
  }

  async read(broker: number, offset: number): Promise<Buffer | ReadFault> {
    const { peers, isUnchanged } = this.#parts;
    if (!isUnchanged()) this.failure ??= 'the leader or the in-sync replicas have changed';
    // One failure ends the pass, which is repeated with all replicas.
    if (this.failure !== undefined) return { type: 'not-checked', reason: this.failure };
    const peer = peers.find(({ id }) => id === broker);
    const result = await (peer === undefined ? this.#readLocal(offset) : this.#ask(peer, offset));
    if (typeof result !== 'string') return result;
    this.failure = `broker ${broker}: ${result}`;
    return { type: 'not-checked', reason: result };
  }

  /** A text says why there are no batches. */
  async #readLocal(offset: number): Promise<Buffer | string> {
    const { replica, pace } = this.#parts;
    if (offset < replica.log.logStartOffset) return errorName(errorCode.OFFSET_OUT_OF_RANGE);
    const options = { bytesMax: READ_BYTES, upTo: this.#upTo, minOneBatch: true, checksAll: true };
    const { errorCode: code, records } = await readRecords(replica, offset, options, unpooled);
    if (!(await pace(records.length))) return 'the check has ended';
    if (code !== errorCode.NONE) return errorName(code);
    this.#local = { fromOffset: offset, batches: records };
    return records.length > 0 ? records : 'no records';
  }

  async #ask(peer: Peer, offset: number): Promise<Buffer | string> {
    const { replica, brokerEpoch, pace } = this.#parts;
    for (let count = 0; count < EMPTY_READS_MAX; count++) {
      const own = this.#localFrom(offset);
      const tags = batchesDigestTags(digestOf(own));
      const bytesMax = own.length > 0 ? own.length : READ_BYTES;
      const fetched = await fetchFromPeer(peer, replica, { offset, bytesMax, brokerEpoch, tags });
      if (typeof fetched === 'string') return fetched;
      const [lacking] = unreadableRangesIn(fetched.unknownTags);
      if (fetched.errorCode === errorCode.OFFSET_OUT_OF_RANGE && lacking !== undefined)
        if (lacking.toOffset <= replica.endOffset) this.#startOffset = lacking.toOffset;
      if (fetched.errorCode !== errorCode.NONE) return errorName(fetched.errorCode);
      // The metadata may be outdated, and the peer compacted because of records that are not here.
      if (fetched.highWatermark > replica.log.writtenEndOffset) return 'this replica is behind';
      const result = comparisonResultIn(fetched.unknownTags);
      this.isCompacted ||= result?.isCompacted ?? true;
      if (result?.isSame === true) return own;
      const records = fetched.records ?? NO_BYTES;
      if (!(await pace(records.length))) return 'the check has ended';
      if (!batchPositions(records).next().done) return records;
    }
    return 'no records';
  }

  /** Empty if the last local read does not have this offset. */
  #localFrom(offset: number): Buffer {
    const { fromOffset, batches } = this.#local;
    if (offset < fromOffset) return NO_BYTES;
    for (const at of batchPositions(batches)) {
      const rest = batches.subarray(at);
      if (endOffsetOf(rest) > offset) return rest;
    }
    return NO_BYTES;
  }
}
