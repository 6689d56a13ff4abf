/**
 * Feeds a restored task from the consumer, and knows which offsets it may commit.
 *
 * Spec: KIP-695 (a task waits for an empty input that has records on the broker).
 */

import type {
  CommittedOffset,
  OffsetToCommit,
  RecordBlock,
  TopicPartition,
} from '@odradek/client/any-world';
import { IdleTime } from '../task/idle-time.ts';
import type { Incoming } from '../task/incoming.ts';
import type { Task } from '../task/task.ts';
import { nameOf } from './log-bounds.ts';
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts';
import type { InstanceParts } from './parts.ts';
import type { Subtopology } from './subtopologies.ts';

interface RestoredTask {
  readonly task: Task;
  readonly subtopology: Subtopology;
  readonly inputs: readonly TopicPartition[];
}

/** A partition is paused while this many of its blocks are not processed. */
const BLOCKS_MAX = 2;
/** After this time or this many records, connections and other tasks get their turn. */
const TURN_MS = 10;
const TURN_RECORDS = 8192;
const IDLE = {
  cause: 'this one had been idle',
  todo: 'taskIdleMsMax waits once for an idle input, not for each record. If a join needs the order, give it graceMs and its table historyMs',
};
const BEHIND_TRANSACTION = {
  cause: 'these were behind an open transaction',
  todo: "if a join needs the order, set taskIdleMsMax above the longest transaction of the topic's producers",
};

export class RunningTask {
  readonly task: Task;
  readonly inputs: readonly Incoming[];
  readonly #parts: InstanceParts;
  readonly #idleTime: IdleTime | undefined;
  readonly #committed = new Map<string, number>();
  readonly #paused = new Set<Incoming>();
  /** Since when an empty input has had no records on the broker either. */
  readonly #idleSinceMs = new Map<Incoming, number>();
  /** The empty inputs whose records were found behind an open transaction. */
  readonly #held = new Set<Incoming>();
  /** The records that were processed while another input was empty. */
  enforcedCount = 0;
  #enforcedAtCheck = 0;
  #overtakenCount = 0;

  constructor(
    parts: InstanceParts,
    { task, subtopology, inputs }: RestoredTask,
    committed: ReadonlyMap<string, CommittedOffset>,
  ) {
    this.#parts = parts;
    this.task = task;
    const { state } = task;
    const metadataOf = (input: TopicPartition) =>
      decodeOffsetMetadata(committed.get(nameOf(input))?.metadata ?? '');
    for (const { partitionTimeMs, marks } of inputs.map(metadataOf)) {
      state.streamTimeMs = Math.max(state.streamTimeMs, partitionTimeMs);
      for (const [name, mark] of marks)
        state.marks.set(name, Math.max(mark, state.marks.get(name) ?? mark));
    }
    task.addNodes(subtopology.nodes);
    this.inputs = task.inputs.filter((input) => inputs.some(({ topic }) => topic === input.topic));
    for (const input of this.inputs) {
      const start = committed.get(nameOf(input));
      input.partitionTimeMs = metadataOf(input).partitionTimeMs;
      input.endOffset = start?.offset ?? 0;
      parts.consumer.seek(input, input.endOffset);
    }
    const { idleTimeoutMs } = parts.settings;
    if (idleTimeoutMs !== undefined)
      this.#idleTime = new IdleTime(parts.topology, task, this.inputs, idleTimeoutMs);
    parts.consumer.resume(this.inputs);
    this.holdOutput();
  }

  /** Whether it has moved on since the last commit. */
  get hasAdvanced(): boolean {
    if (this.task.state.hasEmitted) return true;
    return this.position.some(({ topic, offset }) => offset !== this.#committed.get(topic));
  }

  /** Whether records wait to be processed, here or on the broker. */
  get hasBacklog(): boolean {
    const { consumer } = this.#parts;
    // A timer may ask during a rebalance, when the consumer has lost a partition and the task has not ended yet.
    return this.inputs.some(
      (input) => !input.isEmpty || !consumer.isAssigned(input) || (consumer.lag(input) ?? 0) > 0,
    );
  }

  get isStarved(): boolean {
    return this.inputs.some(({ isEmpty }) => isEmpty);
  }

  /** The first record of each input that has not gone through the whole topology. */
  get position(): readonly OffsetToCommit[] {
    const { asyncCalls } = this.task.state;
    return this.inputs.map(({ topic, partition, position }) => {
      const held = asyncCalls.map((calls) => calls.firstOffsetOf(topic) ?? position);
      return { topic, partition, offset: Math.min(position, ...held) };
    });
  }

  /** Only valid after `Task.prepareCommit` has succeeded. */
  get offsets(): readonly OffsetToCommit[] {
    const { marks, keptMarks, asyncCalls } = this.task.state;
    // After a restart, time must not be ahead of the records whose calls are repeated.
    const heldMs = asyncCalls.flatMap(({ first }) => first?.streamTimeMs ?? []);
    keptMarks.update(Math.min(...heldMs));
    return this.position.map((position, index) => {
      const partitionTimeMs = Math.min(this.inputs[index]?.partitionTimeMs ?? -1, ...heldMs);
      return { ...position, metadata: encodeOffsetMetadata({ partitionTimeMs, marks }) };
    });
  }

  noteCommit(): void {
    this.task.state.hasEmitted = false;
    for (const { topic, offset } of this.position) this.#committed.set(topic, offset);
  }

  /** Without transactions, output can be written at any time. */
  holdOutput(): void {
    const { asyncCalls, output } = this.task.state;
    if (this.#parts.settings.isExactlyOnce && asyncCalls.length > 0) output.hold();
  }

  take(block: RecordBlock): void {
    const { topic, topicId } = block;
    const wantedId = this.inputs.find((input) => input.topic === topic)?.source.topicId;
    if (topicId !== undefined && (wantedId ?? topicId) !== topicId)
      throw new Error(`the topic ${topic} was deleted and created again`);
    this.task.add(topic, block.cursor());
    for (const input of this.inputs) {
      if (input.topic !== topic) continue;
      input.endOffset = block.nextOffset;
      if (this.#idleSinceMs.delete(input)) this.#checkOrder(input);
      this.#held.delete(input);
    }
  }

  /** Users rely on the order of records that are on the broker, and with `taskIdleMsMax` of later ones too. */
  #checkOrder(input: Incoming): void {
    const { topic, partition, offset, timeMs, isEmpty, source } = input;
    // With exactly once, an internal topic nearly always has an open transaction.
    const wasHeld = this.#held.has(input) && source.topics.includes(topic);
    const { settings, world } = this.#parts;
    const behindMs = this.task.state.streamTimeMs - timeMs;
    const isOvertaken = !isEmpty && behindMs > 0 && this.enforcedCount > this.#enforcedAtCheck;
    this.#enforcedAtCheck = this.enforcedCount;
    if (!isOvertaken || (settings.taskIdleMsMax <= 0 && !wasHeld)) return;
    if (!Number.isInteger(Math.log10(++this.#overtakenCount))) return;
    const { cause, todo } = wasHeld ? BEHIND_TRANSACTION : IDLE;
    world.report.warn(`later records of another input were processed first, since ${cause}`, {
      ...{ topic, partition, offset, behindMs, count: this.#overtakenCount },
      todo,
    });
  }

  /** Moves past transaction markers. Only allowed when all polled blocks have been taken. */
  followConsumer(): void {
    for (const input of this.inputs)
      input.endOffset = this.#parts.consumer.position(input) ?? input.endOffset;
  }

  /** Pauses the inputs whose records pile up, and resumes the others. Returns the paused ones. */
  limitInput(): readonly Incoming[] {
    const { consumer } = this.#parts;
    for (const input of this.inputs) {
      if (input.blockCount >= BLOCKS_MAX) {
        this.#paused.add(input);
        consumer.pause([input]);
      } else if (this.#paused.delete(input)) consumer.resume([input]);
    }
    return Array.from(this.#paused);
  }

  /** Processes records for one turn, and returns how many. */
  process(output: { readonly isFull: boolean }): number {
    const { task, inputs } = this;
    const { clock } = this.#parts.world;
    const untilMs = clock.monotonicMs() + TURN_MS;
    task.resumeInputs();
    this.#idleTime?.advance(clock.monotonicMs(), clock.nowMs(), this.#caughtUpAgoMs);
    let readyCount = inputs.length;
    let isIdling = false;
    let count = 0;
    // Reading the clock costs as much as a cheap record, so the gaps between checks grow.
    let checkAt = 1;
    while (count < TURN_RECORDS && !output.isFull) {
      if (task.readyCount !== readyCount) {
        readyCount = task.readyCount;
        isIdling = this.#mustWait();
      }
      if (!(isIdling ? task.processResult() : task.process())) break;
      if (!isIdling && readyCount > 0 && readyCount < inputs.length) this.enforcedCount++;
      task.punctuateByStreamTime();
      if (++count < checkAt) continue;
      if (clock.monotonicMs() >= untilMs) break;
      checkAt += Math.min(count, 64);
    }
    return count;
  }

  readonly #caughtUpAgoMs = (input: Incoming): number | undefined => {
    const { consumer } = this.#parts;
    const isCaughtUp = consumer.lag(input) === 0 && !consumer.waitsForTransaction(input);
    return isCaughtUp ? consumer.lagAgeMs(input) : undefined;
  };

  /** Whether an empty input may still get records that are earlier than those at hand. */
  #mustWait(): boolean {
    const { consumer, settings, world } = this.#parts;
    if (settings.taskIdleMsMax < 0 || this.task.readyCount === 0) return false;
    const nowMs = world.clock.monotonicMs();
    const awaited = this.inputs.filter((input) => {
      if (!input.isEmpty) return false;
      if (consumer.lag(input) !== 0) return true;
      if (!consumer.waitsForTransaction(input)) this.#held.delete(input);
      else if (!this.#held.has(input)) {
        // These records get a wait of their own, however long the input has been idle.
        this.#held.add(input);
        this.#idleSinceMs.delete(input);
      }
      const sinceMs = this.#idleSinceMs.get(input) ?? nowMs;
      this.#idleSinceMs.set(input, sinceMs);
      return nowMs - sinceMs < settings.taskIdleMsMax;
    });
    return awaited.length > 0;
  }
}
