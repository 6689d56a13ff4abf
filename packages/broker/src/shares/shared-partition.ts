/**
 * A partition shared by one group, on the node that leads it: loads the state, stores changes, and
 * notifies waiting fetches of records that may be acquired. It ends when the node loses the leadership
 * or another leader has taken over the state; the next one loads the state again.
 *
 * The rules are in `machines/shares/share-partition.ts`.
 * Spec: KIP-932.
 */

import {
  type AcknowledgementBatch,
  type AcquiredRecords,
  type AcquireRequest,
  type DeadLetter,
  type ReadShareState,
  SharePartition,
  type SharePartitionKey,
  type ShareStateOutcome,
  type ShareStateWrite,
  type StateChange,
  UnusableShareState,
} from '@odradek/machines/shares';
import { errorCode, errorMessage } from '@odradek/wire/errors';
import type { World } from '@odradek/world';
import { StoreError } from '@odradek/world';
import type { ShareStatePersister } from '../coordination/share-state-persister.ts';
import type { OvertakenReaders } from '../replicas/overtaken-readers.ts';
import type { Replica } from '../replicas/replica.ts';
import type { DroppedRecords } from './dropped-records.ts';
import type { GroupShareSettings } from './group-share-settings.ts';
import { initialOffset } from './initial-offset.ts';

/** A fetch that waits for records of several shared partitions. */
export interface ShareWaiter {
  /** Called when records may be available, or the partition has ended. */
  offered(partition: SharedPartition): void;
}

interface SharedPartitionParts {
  readonly world: World;
  readonly state: ShareStatePersister;
  readonly settings: GroupShareSettings;
  readonly overtaken: OvertakenReaders;
  readonly dropped: DroppedRecords;
  /** Called when changes are stored; the next deadline may be different. */
  readonly onChanged: (partition: SharedPartition) => void;
  /** Called once, if it ends by itself. */
  readonly onEnd: (partition: SharedPartition) => void;
  readonly onDeadLetters: (partition: SharedPartition, letters: readonly DeadLetter[]) => void;
}

type Done = (outcome: ShareStateOutcome) => void;

/** The assumed size of records before the first read. */
const BYTES_PER_RECORD_AT_FIRST = 1024;

const success: ShareStateOutcome = { errorCode: errorCode.NONE, errorMessage: null };

export class SharedPartition {
  readonly key: SharePartitionKey;
  readonly replica: Replica;
  readonly settings: GroupShareSettings;
  readonly #parts: SharedPartitionParts;
  readonly #leaderEpoch: number;
  #records: SharePartition | undefined;
  /** The reason why it has ended. */
  #failure: ShareStateOutcome | undefined;
  readonly #waiters: Set<ShareWaiter> = new Set();
  #isWaking = false;
  /** The number of changes that are being stored. */
  #writeCount = 0;
  /** The number of dead letters that are being written. */
  #letterCount = 0;
  /** The group has no sessions on this node any more. */
  #isUnused = false;
  /** A fetch is reading the log; a second one at the same time would read the same records. */
  isBeingRead = false;
  /** The average of the last read, used to read about as much as can be acquired. */
  bytesPerRecord: number = BYTES_PER_RECORD_AT_FIRST;

  constructor(key: SharePartitionKey, replica: Replica, parts: SharedPartitionParts) {
    this.key = key;
    this.replica = replica;
    this.settings = parts.settings;
    this.#parts = parts;
    this.#leaderEpoch = replica.leaderEpoch;
  }

  /** False once the partition has ended or has another leader or leader epoch. */
  get isCurrent(): boolean {
    const { closed, isLeader, leaderEpoch } = this.replica;
    const isLed = !closed && isLeader && leaderEpoch === this.#leaderEpoch;
    return this.#failure === undefined && isLed;
  }

  get failure(): ShareStateOutcome | undefined {
    return this.#failure;
  }

  /** The state for reading; undefined while it is being loaded. */
  get records(): SharePartition | undefined {
    return this.#records;
  }

  get nextDeadlineMs(): number | undefined {
    return this.#failure === undefined ? this.#records?.nextDeadlineMs : undefined;
  }

  /** The end of the records that the group may read. */
  get readableEnd(): number {
    const { replica } = this;
    return this.settings.readsCommittedOnly ? replica.lastStableOffset : replica.highWatermark;
  }

  load(): void {
    this.#parts.state.read(this.key, this.#leaderEpoch, (state) => this.#loaded(state));
  }

  /** The offset to read from; undefined if nothing can be acquired now. */
  acquirableFrom(): number | undefined {
    const records = this.#records;
    if (records === undefined || this.isBeingRead || !this.isCurrent) return undefined;
    const nowMs = this.#nowMs;
    const { logStartOffset } = this.replica;
    if (records.nextFetchOffset(nowMs) < logStartOffset) this.skipDeleted();
    return records.canAcquire(nowMs) ? records.nextFetchOffset(nowMs) : undefined;
  }

  /** Goes on at the start of the log. */
  skipDeleted(): void {
    const records = this.#records;
    if (records === undefined) return;
    const reader = `share group ${this.key.groupId}`;
    this.#parts.overtaken.note(reader, this.replica, records.nextFetchOffset(this.#nowMs));
    records.startAt(this.replica.logStartOffset);
  }

  /** How many records to read for a fetch of `recordsMax`. */
  roomFor(recordsMax: number): number {
    const inFlight = this.#records?.inFlightCount ?? 0;
    return Math.max(1, Math.min(recordsMax, this.settings.recordLocksMax - inFlight));
  }

  acquire(request: AcquireRequest): readonly AcquiredRecords[] {
    const records = this.#records;
    if (records === undefined || !this.isCurrent) return [];
    const acquired = records.acquire(request, this.#nowMs);
    this.#parts.onChanged(this);
    return acquired;
  }

  acknowledge(memberId: string, batches: readonly AcknowledgementBatch[], done: Done): void {
    const records = this.#records;
    if (records === undefined || !this.isCurrent) {
      done(this.#failure ?? failed(errorCode.NOT_LEADER_OR_FOLLOWER));
      return;
    }
    const { change, refusal } = records.acknowledge(memberId, batches, this.#nowMs);
    if (refusal === undefined) {
      this.#store(change, done);
      return;
    }
    done(refusal);
    this.wake();
  }

  /** Takes back records that the member's application never saw. */
  giveBack(memberId: string, batches: readonly AcknowledgementBatch[]): void {
    const records = this.#records;
    if (records === undefined || !this.isCurrent) return;
    for (const batch of batches) records.giveBack(memberId, batch);
    this.wake();
  }

  /** Releases the records of a member that has gone. */
  release(memberId: string, done: Done): void {
    const records = this.#records;
    if (records === undefined || !this.isCurrent) done(success);
    else this.#store(records.release(memberId), done);
  }

  /** Releases the records whose locks have expired. */
  expire(): void {
    const change = this.#records?.expire(this.#nowMs);
    if (change !== undefined) this.#store(change, () => {});
    this.#passOnGivenUp();
    this.wake();
  }

  /** Called when a dead letter is written. */
  deadLettersStored(letter: DeadLetter): void {
    this.#letterCount -= 1;
    const change = this.#records?.deadLettersStored(letter);
    if (change !== undefined && this.isCurrent) this.#store(change, () => {});
    if (this.#isUnused) this.closeWhenStored();
  }

  addWaiter(waiter: ShareWaiter): void {
    if (this.#waiters.size === 0) this.replica.addListener(this);
    this.#waiters.add(waiter);
  }

  removeWaiter(waiter: ShareWaiter): void {
    this.#waiters.delete(waiter);
    if (this.#waiters.size === 0) this.replica.removeListener(this);
  }

  /** Called when the log has new records or the replica is closed. */
  readable(): void {
    const { closed, isLeader } = this.replica;
    if (closed || !isLeader) this.end(failed(errorCode.NOT_LEADER_OR_FOLLOWER));
    else this.wake();
  }

  /** Offers the available records to the waiting fetches, one after the other. */
  wake(): void {
    if (this.#isWaking || this.#waiters.size === 0) return;
    this.#isWaking = true;
    for (const waiter of [...this.#waiters]) {
      if (this.#failure === undefined && !this.#hasAny()) break;
      waiter.offered(this);
    }
    this.#isWaking = false;
  }

  /** The group has a session on this node again. */
  keepOpen(): void {
    this.#isUnused = false;
  }

  /**
   * Called when the group has no sessions left on this node. Ends only after pending changes are stored,
   * so that they cannot overtake the reads and writes of the next `SharedPartition`, and after its dead
   * letters are written, which would otherwise wait for the group to return.
   */
  closeWhenStored(): void {
    this.#isUnused = true;
    if (this.#writeCount + this.#letterCount === 0)
      this.end(failed(errorCode.NOT_LEADER_OR_FOLLOWER));
  }

  end(failure: ShareStateOutcome): void {
    if (this.#failure !== undefined) return;
    this.#failure = failure;
    this.#parts.onEnd(this);
    this.wake();
  }

  get #nowMs(): number {
    return this.#parts.world.clock.monotonicMs();
  }

  #hasAny(): boolean {
    const offset = this.acquirableFrom();
    return offset !== undefined && offset < this.readableEnd;
  }

  #loaded(state: ReadShareState): void {
    if (this.#failure !== undefined) return;
    if (state.errorCode !== errorCode.NONE) {
      this.end(fromCoordinator(state));
      return;
    }
    const isNew = state.startOffset < 0;
    const offset = isNew
      ? initialOffset(this.replica, this.settings.offsetReset, this.#parts.world)
      : state.startOffset;
    if (typeof offset === 'number') return this.#begin(state, offset);
    offset.then(
      (found) => this.#begin(state, found),
      (error: unknown) => {
        if (!(error instanceof StoreError)) this.replica.diskFailed(error);
        this.end(failed(errorCode.KAFKA_STORAGE_ERROR));
      },
    );
  }

  #begin(state: ReadShareState, offset: number): void {
    if (this.#failure !== undefined) return;
    try {
      this.#records = new SharePartition(state, {
        leaderEpoch: this.#leaderEpoch,
        initialOffset: offset,
        settings: this.settings,
      });
    } catch (error) {
      if (!(error instanceof UnusableShareState)) throw error;
      const { groupId, partition } = this.key;
      const { topic } = this.replica;
      const reason = error.message;
      const { report } = this.#parts.world;
      report.error('the state of a shared partition is unusable', {
        groupId,
        topic,
        partition,
        reason,
      });
      this.end(failed(errorCode.UNKNOWN_SERVER_ERROR));
      return;
    }
    if (state.startOffset < 0 && this.settings.offsetReset.type !== 'earliest')
      this.#storeStart(this.#records);
    this.#warnIfAhead(this.#records);
    this.#passOnGivenUp();
    this.wake();
  }

  /** Until the first acknowledgement, each load would choose a later start, and skip the records between. */
  #storeStart(records: SharePartition): void {
    this.#write(records, records.startChange(), ({ errorCode: code }) => {
      if (code === errorCode.NONE) return;
      const { topic, partition } = this.replica;
      this.#parts.world.report.warn(
        'the start offset of a share group was not stored, and may move on before its first acknowledgement',
        { groupId: this.key.groupId, topic, partition, reason: errorMessage(code) },
      );
    });
  }

  #warnIfAhead({ startOffset, inFlight }: SharePartition): void {
    const { topic, partition, endOffset } = this.replica;
    const offset = Math.max(startOffset, (inFlight.at(-1)?.lastOffset ?? -1) + 1);
    if (offset <= endOffset) return;
    this.#parts.world.report.warn(
      'a share group is beyond the end of the log, and skips new records until its offsets are reset',
      { groupId: this.key.groupId, topic, partition, offset, endOffset },
    );
  }

  #store(change: StateChange, done: Done): void {
    const records = this.#records;
    if (records === undefined || change.batches.length === 0) done(success);
    else this.#write(records, change, done);
  }

  #write(records: SharePartition, change: StateChange, done: Done): void {
    const write = (): ShareStateWrite => records.writeOf(change);
    this.#writeCount += 1;
    this.#parts.state.write(this.key, write, (outcome) => {
      this.#writeCount -= 1;
      const isStored = outcome.errorCode === errorCode.NONE;
      records.settled(change, isStored ? 'stored' : 'failed', this.#nowMs);
      this.#parts.onChanged(this);
      const result = isStored ? success : fromCoordinator(outcome);
      if (endsPartition(result.errorCode)) this.end(result);
      done(result);
      this.#passOnGivenUp();
      this.wake();
      if (this.#isUnused) this.closeWhenStored();
    });
  }

  #passOnGivenUp(): void {
    const dropped = this.#records?.takeDropped() ?? [];
    if (dropped.length > 0) this.#parts.dropped.note(this, dropped);
    const letters = this.#records?.takeDeadLetters() ?? [];
    this.#letterCount += letters.length;
    if (letters.length > 0) this.#parts.onDeadLetters(this, letters);
  }
}

export function failed(error: number): ShareStateOutcome {
  return { errorCode: error, errorMessage: errorMessage(error) };
}

/** Converts errors of the share coordinator to those that consumers expect. */
function fromCoordinator(outcome: ShareStateOutcome): ShareStateOutcome {
  const { errorCode: error, errorMessage: message } = outcome;
  switch (error) {
    case errorCode.NOT_COORDINATOR:
    case errorCode.COORDINATOR_NOT_AVAILABLE:
    case errorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return { errorCode: errorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: message };
    case errorCode.GROUP_ID_NOT_FOUND:
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return outcome;
    case errorCode.FENCED_LEADER_EPOCH:
    case errorCode.FENCED_STATE_EPOCH:
      return { errorCode: errorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: message };
    default:
      return { errorCode: errorCode.UNKNOWN_SERVER_ERROR, errorMessage: message };
  }
}

function endsPartition(error: number): boolean {
  return (
    error === errorCode.NOT_LEADER_OR_FOLLOWER ||
    error === errorCode.GROUP_ID_NOT_FOUND ||
    error === errorCode.UNKNOWN_TOPIC_OR_PARTITION
  );
}
