/** One partition that a store is restored from, and how far the store has come in it. */
import type { RecordBlock, TopicPartition } from '@odradek/client/any-world';
import type { InputRecords } from '../task/incoming.ts';
import type { LogBounds } from './log-bounds.ts';
import type { RestoreProgress } from './options.ts';

interface Goal {
  readonly role: RestoreProgress['role'];
  readonly endOffset: number;
  /** Whether it continues with the records that are written later. */
  readonly follows: boolean;
  readonly apply: (records: InputRecords) => void;
  readonly onRestore: ((progress: RestoreProgress) => void) | undefined;
}

export class Changelog implements TopicPartition {
  readonly store: string;
  readonly topic: string;
  readonly partition: number;
  /** In which the store has read it. */
  readonly term: number;
  /** The offset of the first record that is not in the store. */
  offset: number;
  endOffset = 0;
  restoredCount = 0;
  #goal: Goal | undefined;
  #hasEnded = false;

  constructor(store: string, { topic, partition, term }: LogBounds, offset: number) {
    this.store = store;
    this.topic = topic;
    this.partition = partition;
    this.term = term;
    this.offset = offset;
  }

  get isRestored(): boolean {
    return this.offset >= this.endOffset;
  }

  get wantsRecords(): boolean {
    return this.offset < this.#limit;
  }

  readTo(goal: Goal): void {
    const isNewRole = goal.role !== this.#goal?.role;
    this.#goal = goal;
    this.endOffset = goal.endOffset;
    if (!isNewRole) return;
    this.restoredCount = 0;
    this.#report('start');
    this.advanceTo(this.offset);
  }

  take(block: RecordBlock): void {
    const cursor = block.cursor();
    const limit = this.#limit;
    this.#goal?.apply({
      next: () => {
        const record = cursor.next();
        if (record === undefined || record.offset >= limit) return undefined;
        this.restoredCount++;
        return record;
      },
    });
    this.offset = Math.min(block.nextOffset, limit);
    if (this.#goal?.role === 'standby') this.endOffset = Math.min(block.highWatermark, limit);
    this.#report('batch');
  }

  /** Moves past transaction markers and aborted records. */
  advanceTo(position: number): void {
    this.offset = Math.max(this.offset, Math.min(position, this.#limit));
    if (!this.isRestored || this.#goal?.role === 'standby') return;
    this.#report('end');
    this.#hasEnded = true;
  }

  get #limit(): number {
    return this.#goal?.follows === true ? Number.POSITIVE_INFINITY : this.endOffset;
  }

  #report(phase: RestoreProgress['phase']): void {
    if (this.#goal === undefined || this.#hasEnded) return;
    const { role, onRestore } = this.#goal;
    const { store, topic, partition, offset, endOffset, restoredCount } = this;
    onRestore?.({ store, topic, partition, role, phase, offset, endOffset, restoredCount });
  }
}
