/**
 * Finds out whether the quorum's leader has the metadata that this node knows to be committed.
 *
 * Raft compares epochs and offsets. A quorum that went on from older copies or from empty disks uses
 * both a second time, so here the checksums of batches are compared, with ordinary fetches.
 */
import {
  type Address,
  type LeaderHint,
  NO_DIRECTORY,
  NO_NODE,
  type RaftOptions,
} from '@odradek/raft';
import {
  batchBaseOffset,
  batchCrc,
  batchLastOffset,
  batchLeaderEpoch,
} from '@odradek/wire/records';
import { firstIntactBatch } from '../../hosting/first-batch.ts';
import type { Peers } from '../../peers/peers.ts';
import type { MetadataLog } from '../metadata-log.ts';
import { RaftSender, type Received } from './sender.ts';

export interface LeaderAt extends Pick<LeaderHint, 'leaderId' | 'epoch'> {
  readonly address: Address;
}

/**
 * A number is the offset from which the committed records differ. `reused`: only later ones do, but
 * with the same epochs, so that raft would not notice.
 */
type Comparison = 'same' | 'unknown' | 'reused' | number;

interface BatchComparison {
  readonly isShared: boolean;
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly highWatermark: number;
}

/** Each start waits this long for a controller that neither responds nor refuses. */
const SEARCH_MS = 500;
const COMPARE_MS = 5000;

export class HistoryComparison {
  readonly #sender: RaftSender;
  readonly #peers: Peers;
  readonly #log: MetadataLog;

  constructor(options: RaftOptions, peers: Peers, log: MetadataLog) {
    this.#sender = new RaftSender(options);
    this.#peers = peers;
    this.#log = log;
  }

  /** The first leader that one of these controllers names. */
  findLeader(addresses: readonly Address[]): Promise<LeaderAt | undefined> {
    const { promise, resolve } = Promise.withResolvers<LeaderAt | undefined>();
    const searches = addresses.map(async (address) => {
      const { answer } = await this.#fetch({ address, epoch: 0 }, 0, 0, SEARCH_MS);
      if (answer.type === 'fetch' && answer.leaderId >= 0) resolve(leaderAt(answer, address));
    });
    void Promise.all(searches).then(() => resolve(undefined));
    return promise;
  }

  async compare(
    leader: LeaderAt,
    own: { readonly committedOffset: number; readonly epoch: number },
  ): Promise<Comparison> {
    const { truncationCount } = this.#log;
    const result = await this.#compareLogs(leader, own);
    // Raft goes on meanwhile. If it replaces the batches that differ, the leader's own would look reused.
    return result === 'same' || this.#log.truncationCount === truncationCount ? result : 'unknown';
  }

  async #compareLogs(
    leader: LeaderAt,
    own: { readonly committedOffset: number; readonly epoch: number },
  ): Promise<Comparison> {
    const { startOffset, writtenEndOffset } = this.#log;
    const committed = Math.max(own.committedOffset, startOffset);
    const later = await this.#firstLacking(leader, committed, writtenEndOffset);
    // A shared batch vouches for all before it.
    if (later === 'unknown' || (later === 'same' && committed < writtenEndOffset)) return later;
    const lacking = await this.#firstLacking(leader, startOffset, committed);
    if (lacking === 'same' && later !== 'same')
      return this.#compareEpochs(leader, later.baseOffset);
    if (typeof lacking === 'string') return lacking;
    const { baseOffset, highWatermark } = lacking;
    // A replaced leader lacks committed records too, but cannot have committed others instead.
    return leader.epoch < own.epoch && highWatermark <= baseOffset ? 'unknown' : baseOffset;
  }

  /** The first batch in the range that the leader does not have. */
  async #firstLacking(
    leader: LeaderAt,
    start: number,
    end: number,
  ): Promise<BatchComparison | 'same' | 'unknown'> {
    let shared = start;
    if (end <= shared) return 'same';
    let lacking = await this.#compareBatch(leader, end - 1);
    if (lacking === undefined) return 'unknown';
    if (lacking.isShared) return 'same';
    while (shared < lacking.baseOffset) {
      const middle = Math.floor((shared + lacking.baseOffset) / 2);
      const batch = await this.#compareBatch(leader, middle);
      if (batch === undefined) return 'unknown';
      if (batch.isShared) shared = batch.nextOffset;
      else lacking = batch;
    }
    return lacking;
  }

  /** The logs differ from `offset` on. Raft truncates there, unless the leader has the same epochs. */
  async #compareEpochs(leader: LeaderAt, offset: number): Promise<Comparison> {
    const log = this.#log;
    for (let from = offset; from < log.writtenEndOffset;) {
      const epoch = log.epochOf(from);
      if (epoch === leader.epoch) return 'reused';
      if (epoch < 0 || epoch > leader.epoch) break;
      const { answer } = await this.#fetch(leader, from + 1, epoch, COMPARE_MS);
      if (answer.type !== 'fetch' || answer.error !== 'none') return 'unknown';
      if (answer.divergingEpoch === undefined && answer.snapshotId === undefined) return 'reused';
      from = Math.max(from + 1, log.endOfEpoch(epoch).endOffset);
    }
    return 'same';
  }

  async #compareBatch(leader: LeaderAt, offset: number): Promise<BatchComparison | undefined> {
    if (offset < this.#log.startOffset || offset >= this.#log.endOffset) return undefined;
    const own = firstIntactBatch(this.#log.read(offset, 1));
    if (own === undefined) return undefined;
    const baseOffset = batchBaseOffset(own, 0);
    const nextOffset = batchLastOffset(own, 0) + 1;
    const epoch = Math.min(batchLeaderEpoch(own, 0), leader.epoch);
    const { answer, bytes } = await this.#fetch(leader, baseOffset, epoch, COMPARE_MS);
    if (answer.type !== 'fetch' || answer.error !== 'none') return undefined;
    const { snapshotId, highWatermark } = answer;
    const leaders = firstIntactBatch(bytes);
    if (bytes.length > 0 && leaders === undefined) return undefined;
    // No checksum covers the epoch, and with one from the future this node could never follow.
    const isPossible = batchLeaderEpoch(own, 0) <= leader.epoch;
    const isShared =
      snapshotId === undefined
        ? leaders !== undefined && batchCrc(leaders, 0) === batchCrc(own, 0) && isPossible
        : snapshotId.offset >= baseOffset && snapshotId.epoch >= this.#log.epochOf(baseOffset - 1);
    return { isShared, baseOffset, nextOffset, highWatermark };
  }

  /** Without a node id, so that the leader does not count it as this node's progress. */
  #fetch(
    { address, epoch }: Pick<LeaderAt, 'address' | 'epoch'>,
    fetchOffset: number,
    lastFetchedEpoch: number,
    timeoutMs: number,
  ): Promise<Received> {
    const channel = this.#peers.controller({ host: address.host, port: address.port }, 'raft');
    const request = {
      type: 'fetch' as const,
      replica: { id: NO_NODE, directoryId: NO_DIRECTORY },
      fetchOffset,
      lastFetchedEpoch,
      currentLeaderEpoch: epoch,
      highWatermark: -1,
      waitMsMax: 0,
      bytesMax: 1,
    };
    return new Promise((done) => this.#sender.send({ channel, request, timeoutMs, done }));
  }
}

/** Old versions do not name the leader's address; it may be the node that has responded. */
export function leaderAt(
  { leaderId, epoch, leaderEndpoints }: LeaderHint,
  responder: Address,
): LeaderAt {
  return { leaderId, epoch, address: leaderEndpoints[0] ?? responder };
}
