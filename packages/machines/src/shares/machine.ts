/**
 * The share coordinator's state machine: it keeps the state of share partitions and refuses writes
 * of leaders that are outdated, by leader epoch or state epoch.
 *
 * What the states mean is known to `share-partition.ts`, on the partition's leader.
 * Spec: KIP-932; the errors, and their order, are those of Kafka's ShareCoordinatorShard.
 */
import { errorCode, errorMessage } from '@odradek/wire/errors';
import type { Decision, Immutable, Machine } from '../machine.ts';
import type { ShareSnapshot, ShareStateEntry } from './entries.ts';
import {
  type ReadShareState,
  type SharePartitionKey,
  type ShareStateCommand,
  type ShareStateOutcome,
  type ShareStateReply,
  type ShareStateSummary,
  UNINITIALIZED,
} from './requests.ts';
import { applyShareEntry, type ShareStates, type StoredShare, shareKeyText } from './state.ts';
import { combineBatches, firstUnfinished } from './state-batches.ts';

interface ShareStateSettings {
  /** How many partitions a topic has; undefined when there is no such topic. */
  readonly partitionCount: (topicId: string) => number | undefined;
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: () => number;
  /** share.coordinator.cold.partition.snapshot.interval.ms */
  readonly coldSnapshotMs: () => number;
}

type Decided<Reply> = Decision<ShareStateEntry, Reply>;
type States = Immutable<ShareStates>;
type CommandOf<Type extends ShareStateCommand['type']> = Extract<ShareStateCommand, { type: Type }>;
type Known = Immutable<StoredShare> | undefined;

const done: ShareStateOutcome = { errorCode: errorCode.NONE, errorMessage: null };

export class ShareStateMachine
  implements Machine<ShareStates, ShareStateCommand, ShareStateEntry, ShareStateReply>
{
  readonly #settings: ShareStateSettings;

  constructor(settings: ShareStateSettings) {
    this.#settings = settings;
  }

  decide(state: States, command: ShareStateCommand, nowMs: number): Decided<ShareStateReply> {
    if (command.type === 'forget-topics') return this.#forget(state, command);
    if (command.type === 'snapshot-cold') return this.#snapshotCold(state, nowMs);
    switch (command.type) {
      case 'initialize':
        return this.initialize(state, command, nowMs);
      case 'read':
        return this.read(state, command, nowMs);
      case 'read-summary':
        return this.readSummary(state, command);
      case 'write':
        return this.write(state, command, nowMs);
      case 'delete':
        return this.delete(state, command);
    }
  }

  apply(state: ShareStates, entry: ShareStateEntry, offset: number): void {
    applyShareEntry(state, entry, offset);
  }

  /**
   * Snapshots of cold partitions are written by a command: which ones are cold depends on all of
   * them.
   */
  nextDeadlineMs(): undefined {
    return undefined;
  }

  expire(): readonly ShareStateEntry[] {
    return [];
  }

  initialize(
    state: States,
    command: CommandOf<'initialize'>,
    nowMs: number,
  ): Decided<ShareStateOutcome> {
    const share = state.shares.get(shareKeyText(command));
    if (command.partition < 0) return refused(errorCode.INVALID_REQUEST, NEGATIVE_PARTITION);
    if (share !== undefined && isFencedEpoch(command.stateEpoch, share.stateEpochMax)) {
      return refused(errorCode.FENCED_STATE_EPOCH);
    }
    if (!this.#exists(command)) return refused(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    const { startOffset, stateEpoch } = command;
    const value: ShareSnapshot = {
      snapshotEpoch: share === undefined ? 0 : share.current.snapshotEpoch + 1,
      stateEpoch,
      leaderEpoch: 0,
      startOffset,
      deliveryCompleteCount: startOffset === UNINITIALIZED ? UNINITIALIZED : 0,
      createTimestampMs: nowMs,
      writeTimestampMs: nowMs,
      stateBatches: [],
    };
    return { entries: [{ type: 'snapshot', key: keyOf(command), value }], reply: done };
  }

  read(state: States, command: CommandOf<'read'>, nowMs: number): Decided<ReadShareState> {
    const share = state.shares.get(shareKeyText(command));
    const { leaderEpoch } = command;
    const refusal = this.#refusal(share, command, READ_UNINITIALIZED);
    if (refusal !== undefined) return unread(refusal);
    if (share === undefined) return unread(done);
    const { stateEpoch, startOffset, stateBatches, deliveryCompleteCount } = share.current;
    const reply = { ...done, stateEpoch, startOffset, stateBatches };
    if (leaderEpoch === -1 || leaderEpoch === share.leaderEpochMax) return { entries: [], reply };
    const entry = this.#changed(
      share,
      { startOffset, deliveryCompleteCount, stateBatches: [], leaderEpoch },
      nowMs,
    );
    return { entries: [entry], reply };
  }

  readSummary(state: States, command: CommandOf<'read-summary'>): Decided<ShareStateSummary> {
    const share = state.shares.get(shareKeyText(command));
    const unknown = {
      ...done,
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: UNINITIALIZED,
      deliveryCompleteCount: UNINITIALIZED,
    };
    if (command.partition < 0) {
      const refusal = outcome(errorCode.INVALID_REQUEST, NEGATIVE_PARTITION);
      return { entries: [], reply: { ...unknown, ...refusal } };
    }
    if (!this.#exists(command)) {
      const refusal = outcome(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
      return { entries: [], reply: { ...unknown, ...refusal } };
    }
    if (share === undefined) return { entries: [], reply: unknown };
    const { stateEpoch, leaderEpoch, stateBatches } = share.current;
    // A write has the start offset from before its change, and may be the last for a long time.
    const startOffset = firstUnfinished(stateBatches, share.current.startOffset);
    const passedCount = startOffset - share.current.startOffset;
    const storedCount = share.current.deliveryCompleteCount;
    const deliveryCompleteCount = Math.max(Math.min(storedCount, 0), storedCount - passedCount);
    return {
      entries: [],
      reply: { ...done, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount },
    };
  }

  write(state: States, command: CommandOf<'write'>, nowMs: number): Decided<ShareStateOutcome> {
    const share = state.shares.get(shareKeyText(command));
    const refusal = this.#refusal(share, command, WRITE_UNINITIALIZED);
    if (refusal !== undefined) return { entries: [], reply: refusal };
    if (share === undefined) return { entries: [], reply: done };
    const { current } = share;
    // Writes can overtake each other, so the one that has got further counts.
    const ahead =
      command.startOffset - current.startOffset ||
      command.deliveryCompleteCount - current.deliveryCompleteCount;
    const { startOffset, deliveryCompleteCount } = ahead >= 0 ? command : current;
    const { stateBatches } = command;
    const { leaderEpoch } = current;
    const change = { startOffset, deliveryCompleteCount, stateBatches, leaderEpoch };
    return { entries: [this.#changed(share, change, nowMs)], reply: done };
  }

  delete(state: States, command: CommandOf<'delete'>): Decided<ShareStateOutcome> {
    const share = state.shares.get(shareKeyText(command));
    if (command.partition < 0) return refused(errorCode.INVALID_REQUEST, NEGATIVE_PARTITION);
    if (!this.#exists(command)) return refused(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
    if (share === undefined) return { entries: [], reply: done };
    return { entries: [{ type: 'snapshot', key: share.key, value: null }], reply: done };
  }

  #forget(state: States, { topicIds }: CommandOf<'forget-topics'>): Decided<ShareStateOutcome> {
    const entries: ShareStateEntry[] = [];
    for (const { key } of state.shares.values()) {
      if (topicIds.has(key.topicId)) entries.push({ type: 'snapshot', key, value: null });
    }
    return { entries, reply: done };
  }

  #snapshotCold(state: States, nowMs: number): Decided<ShareStateOutcome> {
    const entries: ShareStateEntry[] = [];
    let anyWarm = false;
    for (const { key, current } of state.shares.values()) {
      if (current.createTimestampMs === current.writeTimestampMs) anyWarm = true;
      if (nowMs - current.writeTimestampMs < this.#settings.coldSnapshotMs()) continue;
      const snapshotEpoch = current.snapshotEpoch + 1;
      const value = { ...current, snapshotEpoch, writeTimestampMs: nowMs };
      entries.push({ type: 'snapshot', key, value });
    }
    // A log in which all are cold has been pruned already: writing them again would gain nothing.
    return { entries: anyWarm ? entries : [], reply: done };
  }

  #exists({ topicId, partition }: SharePartitionKey): boolean {
    const count = this.#settings.partitionCount(topicId);
    return count !== undefined && partition < count;
  }

  #refusal(
    share: Known,
    command: CommandOf<'read'> | CommandOf<'write'>,
    uninitialized: string,
  ): ShareStateOutcome | undefined {
    if (command.partition < 0) return outcome(errorCode.INVALID_REQUEST, NEGATIVE_PARTITION);
    if (share === undefined) return outcome(errorCode.INVALID_REQUEST, uninitialized);
    if (isFencedEpoch(command.leaderEpoch, share.leaderEpochMax)) {
      return outcome(errorCode.FENCED_LEADER_EPOCH);
    }
    if (command.type === 'write' && isFencedEpoch(command.stateEpoch, share.stateEpochMax)) {
      return outcome(errorCode.FENCED_STATE_EPOCH);
    }
    return this.#exists(command) ? undefined : outcome(errorCode.UNKNOWN_TOPIC_OR_PARTITION);
  }

  /** An update; now and then a snapshot, so that not everything has to be read to load. */
  #changed(
    { key, current, updatesSinceSnapshot }: Immutable<StoredShare>,
    change: Omit<Extract<ShareStateEntry, { type: 'update' }>['value'], 'snapshotEpoch'>,
    nowMs: number,
  ): ShareStateEntry {
    const { snapshotEpoch } = current;
    const added = combineBatches([], change.stateBatches, change.startOffset);
    if (updatesSinceSnapshot < this.#settings.updatesPerSnapshot()) {
      return { type: 'update', key, value: { ...change, snapshotEpoch, stateBatches: added } };
    }
    const { startOffset } = change;
    const value: ShareSnapshot = {
      snapshotEpoch: snapshotEpoch + 1,
      stateEpoch: current.stateEpoch,
      leaderEpoch: change.leaderEpoch,
      startOffset,
      deliveryCompleteCount: change.deliveryCompleteCount,
      createTimestampMs: nowMs,
      writeTimestampMs: nowMs,
      stateBatches: combineBatches(current.stateBatches, added, startOffset),
    };
    return { type: 'snapshot', key, value };
  }
}

const NEGATIVE_PARTITION = 'The partition id cannot be a negative number.';
const WRITE_UNINITIALIZED = 'Write operation on uninitialized share partition not allowed.';
const READ_UNINITIALIZED = 'Read operation on uninitialized share partition not allowed.';

function isFencedEpoch(epoch: number, highest: number): boolean {
  return epoch !== -1 && highest > epoch;
}

function keyOf({ groupId, topicId, partition }: SharePartitionKey): SharePartitionKey {
  return { groupId, topicId, partition };
}

function outcome(code: number, message: string = errorMessage(code)): ShareStateOutcome {
  return { errorCode: code, errorMessage: message };
}

function refused(code: number, message?: string): Decided<ShareStateOutcome> {
  return { entries: [], reply: outcome(code, message) };
}

function unread(refusal: ShareStateOutcome): Decided<ReadShareState> {
  const nothing = { stateEpoch: 0, startOffset: 0, stateBatches: [] };
  return { entries: [], reply: { ...refusal, ...nothing } };
}
