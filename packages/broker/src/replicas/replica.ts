/**
 * One replica: a partition's log on this node, and its role. Appends from clients go through here,
 * and so do the requests that wait for them.
 *
 * A leader without followers commits what the log has handed to the operating system: that survives
 * the death of the process, which is what Kafka promises for an acknowledged record.
 * `roles.ts` decides which replica has which role.
 */

import type { AppendOptions, AppendResult, CleanupConfig, Log } from '@odradek/log';
import { isInternalTopic, type PartitionLink, type PointBounds } from '@odradek/machines/cluster';
import {
  confirmLog,
  type FollowerFetch,
  newReconciliation,
  type Reconciliation,
} from '@odradek/machines/replication';
import { targetTopicOf } from '@odradek/wire/delays';
import { errorCode } from '@odradek/wire/errors';
import type { RemotePartState } from '@odradek/wire/records';
import { DiskError, isShortage } from '@odradek/world';
import { assert } from '@odradek/world/assert';
import type { SchemaContract } from '../config/schema-contract.ts';
import { OffsetWaiters } from '../hosting/offset-waiters.ts';
import type { Flushable, Turn } from '../net/turn.ts';
import type { Leadership } from './leadership.ts';
import type { RemoteRecords } from './remote-records.ts';
import { alone, type Following, followingFrom, type ReplicaRole } from './replica-role.ts';
import type { Claim, SpaceReserve } from './space-reserve.ts';
import { TopicTraffic } from './topic-traffic.ts';

/** Told when there may be more to read: a fetch that waits for records. */
export interface ReadableListener {
  readable(replica: Replica): void;
}

export interface ReplicaIdentity {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
}

/** Consumers see what is committed, followers what is written. */
type ReadableUpTo = 'committed' | 'written';

export class Replica implements Flushable {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** One of Kafka's own topics: clients may read it, and only coordinators write. */
  readonly internal: boolean;
  /** Delayed records wait in it. */
  readonly isStaging: boolean;
  /** The options for a client's batch: the same object for each. */
  clientAppend: AppendOptions;
  /** The schemas that the topic's records must have. */
  contract: SchemaContract | undefined;
  /** Set if a cluster link copies the partition, or once did. It only changes with the leader epoch. */
  link: PartitionLink | undefined;
  /** On a standby site: the bounds to which a takeover would cut the log. */
  recoveryPoint: (() => PointBounds) | undefined;
  /** Nothing is served any more: the partition is not here, or the log's disk has failed. */
  closed = false;
  /** The error that requests get once it is closed. */
  closedCode: number = errorCode.NOT_LEADER_OR_FOLLOWER;
  /** Counts the bytes and records of the topic: its replicas share it. */
  traffic: TopicTraffic = new TopicTraffic();
  /** How far its log is known to agree with its leader's. */
  readonly reconciliation: Reconciliation = newReconciliation();
  /** Set for a tiered topic, if the broker has a store. */
  remote: RemoteRecords | undefined;
  /** Up to here it has deleted records as a leader, by retention or on request, since it was opened. */
  deletedOffset = 0;
  /** Of its log directory. */
  reserve: SpaceReserve | undefined;
  /** A reassignment adds it, and it is not in sync yet. */
  isArriving = false;
  /** Called when its log directory has no room for its records. */
  onFull: (() => void) | undefined;
  /** Called for each response of a leader. */
  onFetched: (() => void) | undefined;
  /** Called when the log's disk has failed. */
  onDiskFailed: ((error: DiskError) => void) | undefined;
  /**
   * Writes the checkpoints after a truncation has lowered the log start, the high watermark or the cleaned offset. After a
   * crash, the old ones would apply to new records.
   */
  onRewound: (() => Promise<void> | undefined) | undefined;

  readonly #turn: Turn;
  #log: Log;
  #role: ReplicaRole = alone;
  #committed: OffsetWaiters = new OffsetWaiters();
  #written: OffsetWaiters | undefined;
  readonly #listeners: Set<ReadableListener> = new Set();
  #followerListeners: Set<ReadableListener> | undefined;
  #truncating: Promise<void> | undefined;
  /** How it waits in the turn to be written. */
  #queuedAs: 'nothing' | 'produced' | 'log' = 'nothing';
  #notifiedOffset = -1;

  /** Its role is `alone` at first. */
  constructor(identity: ReplicaIdentity, leaderEpoch: number, log: Log, turn: Turn) {
    this.topic = identity.topic;
    this.topicId = identity.topicId;
    this.partition = identity.partition;
    this.internal = isInternalTopic(identity.topic);
    this.isStaging = targetTopicOf(identity.topic) !== undefined;
    this.clientAppend = { origin: 'client', leaderEpoch };
    this.#log = log;
    this.#turn = turn;
    this.#listenToLog();
  }

  get log(): Log {
    return this.#log;
  }

  /** The same records are in another log from now on: all that this one has is written. */
  replaceLog(log: Log): void {
    this.#log.onWritten = undefined;
    this.#log.onShortage = undefined;
    log.integrity.onDamage = this.#log.integrity.onDamage;
    log.producers.continueVerificationsOf(this.#log.producers);
    this.#log = log;
    this.#listenToLog();
    log.isReplicated = this.#role !== alone;
    if (this.isLeader) log.beginEpoch(this.leaderEpoch);
  }

  #listenToLog(): void {
    this.#log.onWritten = () => this.#onWritten();
    this.#log.onShortage = () => {
      // Clients do not wait until an operator has made room. Coordinators do: they cannot take back
      // what they have answered.
      if (!this.internal) this.#committed.fail(errorCode.REQUEST_TIMED_OUT);
    };
  }

  /** Clients write here, and followers fetch from here. */
  get isLeader(): boolean {
    return this.#role.type !== 'following';
  }

  /** What the leader knows of its followers; undefined when it has none, and for a follower. */
  get leadership(): Leadership | undefined {
    return this.#role.type === 'leading' ? this.#role.leadership : undefined;
  }

  get leaderEpoch(): number {
    return this.clientAppend.leaderEpoch;
  }

  /** Records below are committed: consumers may read them. */
  get highWatermark(): number {
    const role = this.#role;
    switch (role.type) {
      case 'alone':
        return this.#log.writtenEndOffset;
      case 'leading':
        return role.leadership.highWatermark;
      case 'following':
        return role.highWatermark;
    }
  }

  /** Records below belong to no open transaction. */
  get lastStableOffset(): number {
    return this.log.lastStableOffset(this.highWatermark);
  }

  /** Records below stay as they are, so they may be compacted and uploaded. */
  get settledOffset(): number {
    return Math.min(this.lastStableOffset, this.recoveryPoint?.().stableOffset ?? Infinity);
  }

  /** Whether a job may begin a new segment now. */
  get mayRoll(): boolean {
    const isSettled = !this.isUnverified && this.truncating === undefined;
    return !this.closed && isSettled && this.log.failure === undefined;
  }

  /** Of the whole log, with its remote records. */
  get logStartOffset(): number {
    return this.log.remote.state?.startOffset ?? this.log.logStartOffset;
  }

  /** Whether the record is only in remote storage. */
  isRemote(offset: number): boolean {
    return offset < this.log.logStartOffset && offset >= this.logStartOffset;
  }

  get endOffset(): number {
    return this.log.endOffset;
  }

  /** Its epochs do not prove that it agrees with a leader: the records must be compared. */
  get isUnverified(): boolean {
    return this.reconciliation.isUnverified;
  }

  /** Fewer replicas are in sync than a write with acks=all needs. */
  get lacksInSync(): boolean {
    return this.leadership?.leader.lacksInSync ?? false;
  }

  /**
   * Reading or writing the log has failed: nothing is served any more. A request that had to wait
   * reports its failed read here, since no caller is left to catch the error. Throws any other
   * error.
   */
  diskFailed(error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    // The files of a partition that is not here any more may be gone: that says nothing of the
    // disk.
    if (this.closed) return;
    // A full disk or a lack of file handles may pass: the client tries again.
    if (isShortage(error) && this.log.failure === undefined) return;
    this.close(errorCode.KAFKA_STORAGE_ERROR);
    this.onDiskFailed?.(error);
  }

  /**
   * A new leader does not know yet how far the log was committed before: its high watermark may
   * still be smaller than what clients have already been told (KIP-207).
   */
  get isWatermarkBehind(): boolean {
    const leader = this.leadership?.leader;
    return leader !== undefined && leader.epochStart > leader.highWatermark;
  }

  /** Leads in this epoch, with the followers of `leadership` or alone; also when it led before. */
  becomeLeader(leaderEpoch: number, leadership: Leadership | undefined): void {
    const isNewEpoch = !this.isLeader || leaderEpoch !== this.leaderEpoch;
    const before = this.leadership;
    if (leadership !== before) before?.end(errorCode.NONE);
    if (leadership === undefined) {
      this.#role = alone;
    } else {
      this.#role = { type: 'leading', leadership };
      leadership.onChanged = () => this.#advanceAsLeader();
    }
    if (isNewEpoch) {
      this.#setEpoch(leaderEpoch);
      this.log.beginEpoch(leaderEpoch);
    }
    this.log.isReplicated = leadership !== undefined;
    this.#advanceAsLeader();
    leadership?.checkDeletions(this.logStartOffset);
    if (isNewEpoch) this.notifyListeners();
  }

  /** Copies another node's replica from now on, or waits while the partition has no leader. */
  becomeFollower(leaderEpoch: number): void {
    const { isLeader: wasLeader, leadership } = this;
    const isNewEpoch = wasLeader || leaderEpoch !== this.leaderEpoch;
    this.#role = followingFrom(this.highWatermark);
    this.log.isReplicated = true;
    this.#setEpoch(leaderEpoch);
    if (wasLeader) {
      leadership?.end(errorCode.NOT_LEADER_OR_FOLLOWER);
      this.#failCommitsWhenWritten();
    }
    if (isNewEpoch) this.notifyListeners();
  }

  /** A replica that was just opened begins with the high watermark of its checkpoint. */
  restoreHighWatermark(checkpoint: number): void {
    const { logStartOffset, writtenEndOffset } = this.log;
    this.#role = followingFrom(Math.min(Math.max(checkpoint, logStartOffset), writtenEndOffset));
    this.log.isReplicated = true;
  }

  get claim(): Claim {
    if (this.isArriving) return 'move';
    return this.internal ? 'internal' : 'records';
  }

  /** To be asked before records are appended. If there is no room, the other replicas go on without it. */
  takesSpace(bytes: number): boolean {
    if (this.reserve === undefined || this.reserve.admits(bytes, this.claim)) return true;
    this.onFull?.();
    return false;
  }

  /** Only a cluster link appends to it. */
  get isReadOnly(): boolean {
    return this.link !== undefined && this.link.state !== 'stopped';
  }

  /** Gives a batch its offsets; it is written at the end of the turn, or a producer's a moment later. */
  append(records: Buffer, options: AppendOptions): AppendResult {
    if (this.isReadOnly) return readOnlyRefusal(this);
    const result = this.log.append(records, options);
    if (result.errorCode !== 0 || result.duplicate || this.#queuedAs === 'log') return result;
    if (options.origin !== 'client') {
      this.#queuedAs = 'log';
      this.#turn.addLog(this);
    } else if (this.#queuedAs === 'nothing') {
      this.#queuedAs = 'produced';
      this.#turn.addProducedLog(this);
    }
    return result;
  }

  /** For a cluster link: appends batches that have their offsets and this leader's epoch, and begins to write them. */
  appendCopies(records: Buffer): AppendResult {
    const result = this.log.append(records, {
      origin: 'replication',
      leaderEpoch: this.leaderEpoch,
    });
    if (result.errorCode === 0) this.log.flushWrites();
    return result;
  }

  /**
   * Appends what the leader has sent, and begins to write it. The buffer belongs to the log now.
   */
  appendFromLeader(records: Buffer, leaderEpoch: number): AppendResult {
    const { endOffset, integrity } = this.log;
    const result = this.log.append(records, { origin: 'replication', leaderEpoch });
    if (result.firstOffset > endOffset) integrity.leaderSkipped(endOffset, records);
    if (result.errorCode === 0) this.log.flushWrites();
    return result;
  }

  /**
   * A follower takes over the leader's high watermark and log start, as far as it has the records.
   */
  updateFromLeader(leader: {
    readonly highWatermark: number;
    readonly logStartOffset: number;
  }): void {
    const role = this.#role;
    if (role.type !== 'following' || this.closed) return;
    this.onFetched?.();
    confirmLog(this.reconciliation, leader.highWatermark);
    role.leaderHighWatermark = Math.max(role.leaderHighWatermark, leader.highWatermark);
    this.#advanceAsFollower(role);
    const start = Math.min(leader.logStartOffset, role.highWatermark);
    if (start > this.logStartOffset) this.log.deleteRecordsBefore(start);
  }

  /** Retention may delete records below. A standby site only deletes what the active one has deleted. */
  get expirableOffset(): number {
    return this.recoveryPoint === undefined ? this.highWatermark : this.logStartOffset;
  }

  /**
   * A follower only deletes what its leader has deleted. Its own settings may be outdated or wrong,
   * and once it leads, all replicas take over its log start offset.
   */
  applyRetention(config?: CleanupConfig): void {
    const start = this.logStartOffset;
    const upTo = this.isLeader ? this.expirableOffset : start;
    this.log.applyRetention(upTo, config, this.remote?.retained());
    if (this.logStartOffset > start) this.deletedOffset = this.logStartOffset;
  }

  /** Removes what the leader does not have. Nothing may be appended until it is done. */
  truncateTo(offset: number, onSetAside?: (path: string) => void): void | Promise<void> {
    return this.#truncated(offset, () => this.log.truncateTo(offset, onSetAside));
  }

  /** Empties the log; the next record gets `offset`. Nothing may be appended until it is done. */
  truncateFullyAndStartAt(offset: number): void | Promise<void> {
    return this.#truncated(offset, () => this.log.truncateFullyAndStartAt(offset));
  }

  /** Empties the local log, and takes over the leader's remote records. */
  startAfterRemote(state: RemotePartState): void | Promise<void> {
    return this.#truncated(state.endOffset, () => this.log.startAfterRemote(state));
  }

  /** Empties the log and keeps its files. Nothing may be appended until it is done. */
  setAllAside(onSetAside: (path: string) => void): void | Promise<void> {
    return this.#truncated(this.log.logStartOffset, () => this.log.setAllAside(onSetAside));
  }

  /** A truncation that is not durable yet. */
  get truncating(): Promise<void> | undefined {
    return this.#truncating;
  }

  /** A follower fetches, which says what it has. Answers an error code when it may not. */
  followerFetched(id: number, fetch: FollowerFetch): number {
    const { leadership } = this;
    if (leadership === undefined) return errorCode.UNKNOWN_LEADER_EPOCH;
    const code = leadership.fetched(id, fetch);
    if (code !== errorCode.NONE) return code;
    leadership.checkDeletions(this.logStartOffset);
    this.#advanceAsLeader();
    return errorCode.NONE;
  }

  /** Calls `task` with 0 once everything below `offset` is committed; else with the error. */
  whenCommitted(offset: number, task: (errorCode: number) => void): void {
    if (this.closed || !this.isLeader) task(errorCode.NOT_LEADER_OR_FOLLOWER);
    else if (offset <= this.highWatermark) task(0);
    else this.#committed.add(offset, task);
  }

  /** Calls `task` with 0 once everything below `offset` is handed to the operating system. */
  whenWritten(offset: number, task: (errorCode: number) => void): void {
    if (this.closed) task(errorCode.NOT_LEADER_OR_FOLLOWER);
    else if (offset <= this.log.writtenEndOffset) task(0);
    else if (this.#role === alone) this.#committed.add(offset, task);
    else (this.#written ??= new OffsetWaiters()).add(offset, task);
  }

  /** Writes what was appended in this turn. */
  flush(): void {
    this.#queuedAs = 'nothing';
    if (!this.closed) this.log.flushWrites();
  }

  addListener(listener: ReadableListener, upTo: ReadableUpTo = 'committed'): void {
    if (upTo === 'committed') this.#listeners.add(listener);
    else (this.#followerListeners ??= new Set()).add(listener);
  }

  get listeners(): readonly ReadableListener[] {
    return [...this.#listeners, ...(this.#followerListeners ?? [])];
  }

  removeListener(listener: ReadableListener): void {
    this.#listeners.delete(listener);
    this.#followerListeners?.delete(listener);
  }

  /** To be called when the last stable offset has moved without the high watermark. */
  notifyListeners(): void {
    for (const listener of [...this.#listeners]) listener.readable(this);
    this.#notifyFollowers();
  }

  /** Nothing is served any more; requests that wait get `code`. */
  close(code: number): void {
    if (this.closed) return;
    this.closed = true;
    this.closedCode = code;
    this.#committed.fail(code);
    this.#written?.fail(code);
    this.leadership?.end(code);
    this.notifyListeners();
    this.#listeners.clear();
    this.#followerListeners?.clear();
  }

  #setEpoch(leaderEpoch: number): void {
    const before = this.leaderEpoch;
    assert(leaderEpoch >= before, 'leader epoch ≥ the one before', leaderEpoch, before);
    this.clientAppend = { origin: 'client', leaderEpoch };
  }

  /** Their buffers are free when they are answered, so the log must have written them first. */
  #failCommitsWhenWritten(): void {
    const committed = this.#committed;
    this.#committed = new OffsetWaiters();
    this.flush();
    this.whenWritten(this.endOffset, () => committed.fail(errorCode.NOT_LEADER_OR_FOLLOWER));
  }

  #truncated(offset: number, truncate: () => void | Promise<void>): void | Promise<void> {
    const phase = this.reconciliation.phase.type;
    const isAllowed = phase === 'discarding' || (phase === 'idle' && this.link?.cut !== undefined);
    assert(isAllowed, 'only the reconciliation or a link truncates a log', phase, offset);
    const { logStartOffset, compactor } = this.log;
    const { cleanedOffset } = compactor;
    const cutsCommitted = offset < this.highWatermark;
    const durable = truncate()?.then(() => {
      const isLower =
        cutsCommitted ||
        this.log.logStartOffset < logStartOffset ||
        compactor.cleanedOffset < cleanedOffset;
      return isLower && !this.closed ? this.onRewound?.() : undefined;
    });
    const role = this.#role;
    assert(role.type === 'following', 'only followers truncate their logs', role.type, offset);
    const kept = Math.min(role.highWatermark, offset);
    role.highWatermark = Math.max(kept, this.log.logStartOffset);
    role.leaderHighWatermark = role.highWatermark;
    this.#notifiedOffset = -1;
    if (durable === undefined) return undefined;
    const truncating = durable.finally(() => {
      if (this.#truncating === truncating) this.#truncating = undefined;
    });
    this.#truncating = truncating;
    return truncating;
  }

  #advanceAsLeader(): void {
    const { writtenEndOffset } = this.log;
    const { leadership } = this;
    if (leadership !== undefined && !leadership.advance(writtenEndOffset)) return;
    const { highWatermark } = this;
    const isWritten = highWatermark <= writtenEndOffset;
    assert(isWritten, 'high watermark ≤ written end offset', highWatermark, writtenEndOffset);
    this.#committed.reached(highWatermark);
    this.#notifyConsumers();
  }

  /** What is committed and here may be read here. */
  #advanceAsFollower(role: Following): void {
    const highWatermark = Math.min(role.leaderHighWatermark, this.log.writtenEndOffset);
    if (highWatermark <= role.highWatermark) return;
    role.highWatermark = highWatermark;
    this.#notifyConsumers();
  }

  #notifyConsumers(): void {
    if (this.#listeners.size === 0) return;
    for (const listener of [...this.#listeners]) listener.readable(this);
  }

  #notifyFollowers(): void {
    const listeners = this.#followerListeners;
    if (listeners === undefined || listeners.size === 0) return;
    for (const listener of [...listeners]) listener.readable(this);
  }

  #onWritten(): void {
    const { failure } = this.log;
    if (failure !== undefined) {
      this.diskFailed(failure);
      return;
    }
    const endOffset = this.log.writtenEndOffset;
    if (endOffset === this.#notifiedOffset) return;
    this.#notifiedOffset = endOffset;
    this.#written?.reached(endOffset);
    if (this.#role.type === 'following') {
      this.#advanceAsFollower(this.#role);
    } else {
      this.#notifyFollowers();
      this.#advanceAsLeader();
    }
  }
}

function readOnlyRefusal({ topic, link, logStartOffset }: Replica): AppendResult {
  return {
    errorCode: errorCode.POLICY_VIOLATION,
    errorMessage: `The topic ${topic} is a copy that the link ${link?.link} keeps, and takes no writes until it is promoted.`,
    firstOffset: -1,
    lastOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset,
    duplicate: false,
  };
}
