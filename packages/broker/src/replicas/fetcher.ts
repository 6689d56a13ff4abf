/**
 * Copies many partitions from one leader: fetches what comes next, gives the records to the logs as
 * they came, and fetches again as soon as they are written. It fetches from where its logs are
 * written to, because the leader commits what its followers have fetched.
 *
 * One request is under way at a time, and one answer is held: its size bounds the memory. A large
 * answer is processed in parts, so that other work gets its turn in between. `fetchers.ts` decides
 * which partitions are copied from whom, `reconciler.ts` makes a log agree with its leader's.
 * Spec: KIP-227 (sessions), KIP-320, KIP-595 (divergence in answers), KIP-903 (the broker's epoch).
 */
import { narrowed } from '@odradek/client/connection';
import { applyChange, type FetchTime, fetchVerdict } from '@odradek/machines/replication';
import type { Encodable } from '@odradek/wire';
import * as wire from '@odradek/wire/definitions';
import { errorCode, errorName } from '@odradek/wire/errors';
import { batchBaseOffset, remotePartIn } from '@odradek/wire/records';
import { DiskError, isShortage, type World } from '@odradek/world';
import type { NodeConfig } from '../config/node-config.ts';
import { type BufferPool, isPooled } from '../net/buffer-pool.ts';
import type { PeerChannel } from '../peers/peer-channel.ts';
import type { PeerUnavailable } from '../peers/peer-unavailable.ts';
import { isSyncDue, syncAfterCatchUp } from './catch-up-sync.ts';
import { lacksRecords } from './compacted-gaps.ts';
import { FetchSchedule, RETRY_MS } from './fetch-schedule.ts';
import { FollowedPartition, FollowedPartitions } from './followed-partition.ts';
import { LongPoll } from './long-poll.ts';
import { type FollowerEvent, Reconciler } from './reconciler.ts';
import type { Replica } from './replica.ts';
import { type FollowerMetadata, isMetadataCurrent, mustSyncFirst } from './replica-view.ts';
import type { ReplicationQuota } from './replication-quota.ts';

export type LeaderChannel = Pick<PeerChannel, 'request' | 'ask' | 'close'>;

interface FetcherParts {
  readonly world: World;
  readonly config: NodeConfig;
  readonly channel: LeaderChannel;
  readonly repairChannel: () => LeaderChannel;
  readonly metadata: FollowerMetadata;
  readonly counts: { committedRecords: number };
  readonly quota: ReplicationQuota;
  /** The buffers of answers come from here, and go back when the records are written. */
  readonly pool: BufferPool;
  /** Told whether the leader can be reached, when that has changed. */
  readonly reached: (isReached: boolean) => void;
  /** The disk of a replica has failed. */
  readonly failed: (replica: Replica, error: DiskError) => void;
}

type PartitionAnswer = wire.FetchResponse['responses'][number]['partitions'][number];

const fetch = narrowed(wire.fetch, { lowest: 11 });
/** From here on, a follower says its id and its broker epoch in `replicaState`. */
const REPLICA_STATE_SINCE = 15;
const NO_REPLICA_STATE = { replicaId: -1, replicaEpoch: -1 };
/** Bytes of records that are appended before other work gets its turn. */
const BYTES_AT_ONCE = 2 * 1024 * 1024;

export class Fetcher {
  readonly #parts: FetcherParts;
  readonly #partitions = new FollowedPartitions();
  readonly #schedule: FetchSchedule;
  readonly #reconciler: Reconciler;
  readonly #poll: LongPoll;
  /** A request is under way, or its answer is not written yet. */
  #isBusy = false;
  /** Partitions whose records of the last answer are not written yet. */
  #unwrittenCount = 0;
  /** All partitions of the last answer have been processed. */
  #isProcessed = true;
  /** The last answer, whose records the logs may still write from. */
  #frame: Buffer | undefined;
  /** Requests in a row without a usable answer. */
  #failures = 0;
  /** Why the last fetch did not reach the leader, if it did not. */
  #whyUnreached: PeerUnavailable['why'] | undefined;
  #pausedUntilMs = 0;
  #stopped = false;

  constructor(parts: FetcherParts) {
    this.#parts = parts;
    this.#poll = new LongPoll(parts.channel);
    this.#schedule = new FetchSchedule(parts.world, parts.config, () => this.#sendSoon());
    this.#reconciler = new Reconciler({
      ...parts,
      fetch: (followed, when) => this.#resume(followed, when),
      stopFetching: (followed) => this.#schedule.leave(followed, 'reconciling'),
      backOff: (followed) => this.#schedule.delayAfterError(followed),
      failed: (followed, error) => this.#diskFailed(followed, error),
    });
  }

  get count(): number {
    return this.#partitions.count;
  }

  /** Partitions that are not fetched before their metadata changes. */
  get failedCount(): number {
    let count = 0;
    for (const { state } of this.#partitions.all()) if (state === 'failed') count++;
    return count;
  }

  /** How many records each partition lacks that its leader has committed. */
  *lags(): Generator<{ readonly replica: Replica; readonly lag: number }> {
    for (const { replica, lag } of this.#partitions.all()) {
      if (lag !== undefined) yield { replica, lag };
    }
  }

  /**
   * Copies the partition in the replica's leader epoch; nothing changes when it does so already.
   */
  add(replica: Replica): void {
    const known = this.#partitions.of(replica);
    if (known?.replica === replica && known.leaderEpoch === replica.leaderEpoch) return;
    if (known !== undefined) this.#remove(known);
    const followed = new FollowedPartition(replica, replica.leaderEpoch);
    this.#partitions.set(followed);
    const continuesFill = known?.replica === replica && known.lag !== 0;
    this.#reconcile(followed, { type: 'follow', continuesFill });
  }

  remove(replica: Replica): void {
    const followed = this.#partitions.of(replica);
    if (followed !== undefined) this.#remove(followed);
  }

  stop(): void {
    this.#stopped = true;
    for (const { replica } of this.#partitions.all())
      applyChange(replica.reconciliation, { type: 'unfollowed' });
    this.#schedule.stop();
    this.#parts.channel.close();
  }

  #reconcile(followed: FollowedPartition, event: FollowerEvent): void {
    if (this.#isCurrent(followed)) void this.#reconciler.handle(followed, event);
  }

  #resume(followed: FollowedPartition, when: FetchTime): void {
    // A write may have failed meanwhile.
    if (followed.state !== 'reconciling') return;
    if (when === 'now') this.#schedule.fetch(followed);
    else this.#schedule.delayAfterError(followed);
    this.#sendSoon();
  }

  #sendSoon(): void {
    if (this.#schedule.session.hasChanges) this.#poll.interrupt();
    this.#sendNext();
  }

  #isCurrent(followed: FollowedPartition): boolean {
    return !this.#stopped && this.#partitions.of(followed.replica) === followed;
  }

  #remove(followed: FollowedPartition): void {
    this.#schedule.leave(followed, 'failed');
    this.#partitions.delete(followed);
    applyChange(followed.replica.reconciliation, { type: 'unfollowed' });
  }

  #nowMs(): number {
    return this.#parts.world.clock.monotonicMs();
  }

  /** Sends the next fetch, if there are partitions to fetch and nothing is under way. */
  #sendNext(): void {
    if (this.#isBusy || this.#stopped) return;
    if (this.#pausedUntilMs > this.#nowMs()) {
      this.#schedule.wakeAt(this.#pausedUntilMs);
      return;
    }
    // Without its epoch, this broker could be taken for its own earlier process (KIP-903).
    if (this.#parts.metadata.brokerEpoch < 0) {
      this.#schedule.wakeAt(this.#nowMs() + RETRY_MS);
      return;
    }
    if (this.#parts.quota.isExceeded) this.#delayThrottled();
    if (this.#schedule.isEmpty) return;
    this.#isBusy = true;
    this.#send();
  }

  /** Throttled replicas that are not in sync wait until the quota allows more. */
  #delayThrottled(): void {
    const { quota, config } = this.#parts;
    for (const followed of [...this.#partitions.all()]) {
      const { state, lag, replica } = followed;
      const isInSync = lag !== undefined && lag <= 0;
      if (state !== 'fetching' || isInSync) continue;
      if (!quota.isThrottled(replica.topic, replica.partition)) continue;
      this.#schedule.delay(followed, config.get('replica.fetch.backoff.ms'));
    }
  }

  #send(): void {
    const { config, metadata, channel } = this.#parts;
    const { sessionId, sessionEpoch, topics, forgottenTopicsData } = this.#schedule.session.build(
      () => this.#partitions.fetching(),
      config.get('replica.fetch.max.bytes'),
    );
    const { nodeId, brokerEpoch: replicaEpoch } = metadata;
    const timeoutMs = config.get('replica.socket.timeout.ms');
    this.#poll.began(timeoutMs);
    channel.request(
      fetch,
      (version): Encodable<typeof wire.fetch.request> => ({
        replicaId: version >= REPLICA_STATE_SINCE ? -1 : nodeId,
        replicaState:
          version >= REPLICA_STATE_SINCE ? { replicaId: nodeId, replicaEpoch } : NO_REPLICA_STATE,
        maxWaitMs: config.get('replica.fetch.wait.max.ms'),
        minBytes: config.get('replica.fetch.min.bytes'),
        maxBytes: config.get('replica.fetch.response.max.bytes'),
        isolationLevel: 0,
        sessionId,
        sessionEpoch,
        topics,
        forgottenTopicsData,
      }),
      { timeoutMs },
      {
        receive: (answer, _, frame) => this.#received(answer, frame),
        fail: (error) => this.#notReached(error),
      },
    );
  }

  #received(answer: wire.FetchResponse, frame: Buffer): void {
    this.#poll.ended();
    if (this.#stopped) return;
    this.#frame = frame;
    if (!this.#schedule.session.answered(answer)) {
      this.#noAnswer(`error ${errorName(answer.errorCode)}`);
      return;
    }
    if (this.#failures > 0) this.#parts.reached(true);
    this.#failures = 0;
    this.#whyUnreached = undefined;
    this.#process(answer, 0, 0);
  }

  #notReached({ why, message }: PeerUnavailable): void {
    this.#poll.ended();
    if (this.#stopped) return;
    if (why === 'closed' || why === 'not connected') this.#parts.reached(false);
    // Unlike an outage, this does not pass by itself, and nothing else on this node shows it.
    if (why === 'not trusted' && this.#whyUnreached !== why)
      this.#parts.world.report.warn('cannot log in to a leader', { reason: message });
    this.#whyUnreached = why;
    this.#noAnswer(message);
  }

  /** Everything is fetched again: at once after the first failure, then after a growing delay. */
  #noAnswer(reason: string): void {
    if (this.#stopped) return;
    this.#schedule.session.reset();
    if (this.#failures > 0)
      this.#pausedUntilMs = this.#nowMs() + this.#schedule.retryMs(this.#failures - 1);
    this.#failures++;
    this.#parts.world.report.debug('a leader could not be fetched from', { reason });
    this.#isBusy = false;
    this.#sendNext();
  }

  /** Processes the answer from this partition on, a part at a time. */
  #process(answer: wire.FetchResponse, fromTopic: number, fromPartition: number): void {
    if (this.#stopped) return;
    this.#isProcessed = false;
    let bytes = 0;
    let first = fromPartition;
    for (let t = fromTopic; t < answer.responses.length; t++) {
      const topic = answer.responses[t];
      if (topic === undefined) break;
      for (let p = first; p < topic.partitions.length; p++) {
        const partition = topic.partitions[p];
        if (partition === undefined) break;
        if (bytes >= BYTES_AT_ONCE) {
          this.#parts.world.clock.after(0, () => this.#process(answer, t, p));
          return;
        }
        bytes += partition.records?.length ?? 0;
        const { topic: name, topicId } = topic;
        const followed = this.#partitions.find(name, topicId, partition.partitionIndex);
        if (followed?.isAsRequested === true) this.#processPartition(followed, partition);
        else if (followed !== undefined) this.#ignore(followed);
      }
      first = 0;
    }
    this.#isProcessed = true;
    this.#sendNextWhenWritten();
  }

  #sendNextWhenWritten(): void {
    if (!this.#isProcessed || this.#unwrittenCount > 0) return;
    const frame = this.#frame;
    this.#frame = undefined;
    // Smaller frames do not come from the pool.
    if (frame !== undefined && isPooled(frame.length)) this.#parts.pool.give(frame);
    this.#isBusy = false;
    this.#sendNext();
  }

  /** The leader's session counts the answer as received: it would not repeat it by itself. */
  #ignore(followed: FollowedPartition): void {
    followed.mustRequestAgain = true;
    if (followed.state === 'fetching') this.#schedule.session.add(followed);
  }

  #processPartition(followed: FollowedPartition, answer: PartitionAnswer): void {
    const { errorCode: code, divergingEpoch } = answer;
    try {
      if (code !== errorCode.NONE) {
        this.#refused(followed, answer);
      } else if (divergingEpoch.epoch >= 0) {
        this.#reconcile(followed, { type: 'diverged', end: divergingEpoch });
      } else {
        this.#append(followed, answer);
      }
    } catch (error) {
      this.#diskFailed(followed, error);
    }
  }

  #append(followed: FollowedPartition, answer: PartitionAnswer): void {
    const { replica } = followed;
    const { records } = answer;
    const wasBehind = replica.endOffset < answer.highWatermark;
    if (records !== null && records.length > 0) {
      const baseOffset = batchBaseOffset(records, 0);
      const { endOffset, log } = replica;
      if (baseOffset < endOffset && (log.size === 0 || answer.logStartOffset >= endOffset)) {
        this.#startAtBatch(followed, answer, baseOffset);
        return;
      }
      if (!this.#mayContinue(followed, records, answer.highWatermark)) return;
      const result = replica.appendFromLeader(records, followed.leaderEpoch);
      // A write that fails at once has closed the replica, and removed it from this fetcher.
      if (!this.#isCurrent(followed)) return;
      if (result.errorCode !== errorCode.NONE) {
        this.#notAppended(followed, result.errorCode, result.errorMessage);
        return;
      }
      replica.traffic.replicationBytesIn += records.length;
      const { quota } = this.#parts;
      if (quota.isLimited && quota.isThrottled(replica.topic, replica.partition))
        quota.record(records.length);
      this.#awaitWrite(followed);
    }
    followed.errors = 0;
    followed.lag = Math.max(0, answer.highWatermark - replica.endOffset);
    replica.updateFromLeader(answer);
    this.#schedule.session.add(followed);
    if (wasBehind && followed.lag === 0) this.#caughtUp(followed);
  }

  #caughtUp(followed: FollowedPartition): void {
    const { replica } = followed;
    const { world, metadata } = this.#parts;
    if (!isSyncDue(followed, world.clock)) return;
    if (mustSyncFirst(replica, metadata)) return this.#reconcile(followed, { type: 'caughtUp' });
    syncAfterCatchUp(followed, world.clock).catch((error: unknown) => replica.diskFailed(error));
  }

  /** Records that simply continue the log make no event. */
  #mayContinue(followed: FollowedPartition, records: Buffer, highWatermark: number): boolean {
    const { log, reserve, claim, reconciliation } = followed.replica;
    if (reserve?.admits(records.length, claim) === false) {
      this.#reconcile(followed, { type: 'noRoom' });
    } else {
      const wasCaughtUp = followed.lag === 0;
      // Until the metadata is current, the topic may have become compacted unnoticed.
      if (!log.config.cleanupCompact && (wasCaughtUp || isMetadataCurrent(this.#parts.metadata)))
        return true;
      const hasGaps = lacksRecords(records, log.endOffset);
      if (!hasGaps && log.size > 0 && reconciliation.fill === undefined) return true;
      const facts = { hasGaps, highWatermark, wasCaughtUp, refusals: followed.errors };
      this.#reconcile(followed, { type: 'compactedRecords', ...facts });
    }
    if (followed.state === 'reconciling') followed.lag = undefined;
    return followed.state === 'fetching';
  }

  /** The log starts with the leader's first batch, and learns of the log start offset later. */
  #startAtBatch(followed: FollowedPartition, answer: PartitionAnswer, baseOffset: number): void {
    // The records are needed until they are appended.
    this.#frame = undefined;
    this.#unwrittenCount++;
    const event = {
      type: 'batchOverlaps',
      baseOffset,
      leaderStart: answer.logStartOffset,
    } as const;
    const restarted = this.#reconciler.handle(followed, event);
    void Promise.resolve(restarted).then(() => {
      if (this.#isCurrent(followed) && followed.state === 'fetching' && !followed.replica.closed)
        this.#processPartition(followed, answer);
      this.#unwrittenCount--;
      if (!this.#stopped) this.#sendNextWhenWritten();
    });
  }

  #awaitWrite(followed: FollowedPartition): void {
    const { replica } = followed;
    if (replica.log.writtenEndOffset >= replica.endOffset) return;
    this.#unwrittenCount++;
    replica.whenWritten(replica.endOffset, (code) => {
      this.#unwrittenCount--;
      // A write that was given up may still be under way: the buffer cannot go back to the pool.
      if (code !== errorCode.NONE) this.#frame = undefined;
      if (this.#stopped) return;
      if (code !== errorCode.NONE && this.#isCurrent(followed))
        this.#schedule.leave(followed, 'failed');
      this.#sendNextWhenWritten();
    });
  }

  #notAppended(followed: FollowedPartition, code: number, reason: string | undefined): void {
    this.#frame = undefined;
    const { topic, partition } = followed.replica;
    const fields = { topic, partition, error: errorName(code), reason: reason ?? '' };
    this.#parts.world.report.error('records of a leader could not be appended', fields);
    if (followed.replica.log.failure !== undefined) this.#schedule.leave(followed, 'failed');
    else this.#schedule.delayAfterError(followed);
  }

  #refused(followed: FollowedPartition, { errorCode: code, unknownTags }: PartitionAnswer): void {
    const remote = remotePartIn(unknownTags);
    if (remote !== undefined) return this.#reconcile(followed, { type: 'moved', remote });
    const { replica, requested } = followed;
    const asked = requested?.leaderEpoch ?? -1;
    switch (fetchVerdict(code, { asked, current: replica.leaderEpoch })) {
      case 'fenced':
        this.#schedule.leave(followed, 'failed');
        return;
      case 'realign':
        this.#reconcile(followed, { type: 'outOfRange' });
        return;
      case 'retry':
        this.#schedule.delayAfterError(followed);
        return;
    }
  }

  #diskFailed(followed: FollowedPartition, error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    if (this.#isCurrent(followed)) this.#schedule.leave(followed, 'failed');
    this.#parts.failed(followed.replica, error);
    this.#reconcile(followed, { type: 'diskFailed', isShortage: isShortage(error) });
  }
}
