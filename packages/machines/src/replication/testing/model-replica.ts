/** A follower's log and metadata for model tests. It checks what each task discards. */
import { assert } from '@odradek/world/assert';
import type { EpochEnd } from '../follower.ts';
import type { Discard } from '../reconciliation/events.ts';
import type { ReplicaView } from '../reconciliation/view.ts';
import type { ModelLeader, ModelRemote } from './model-leader.ts';
import { type Batch, ModelLog } from './model-log.ts';

export const NO_BASIS: ReplicaView['basis'] = { offset: 0, epoch: 0 };

export class ModelReplica implements ReplicaView {
  log: ModelLog = new ModelLog();
  /** The ids of batches that it knows to be committed, or has found at a start. */
  readonly mayBeAcknowledged: Set<number> = new Set();
  readonly isCompacted: boolean;
  readonly deleteRetentionMs = 100_000;
  nowMs = 0;
  inSyncMs = 0;
  leaderEpoch = 0;
  highWatermark = 0;
  basis: ReplicaView['basis'] = NO_BASIS;
  isElectable = false;
  isMetadataCurrent = true;
  mustSyncFirst = false;
  hasRoom = true;

  constructor(isCompacted: boolean) {
    this.isCompacted = isCompacted;
  }

  get logStartOffset(): number {
    return this.log.start;
  }

  get localStartOffset(): number {
    return this.log.localStart;
  }

  get endOffset(): number {
    return this.log.end;
  }

  get isEmpty(): boolean {
    return this.log.batches.length === 0;
  }

  get hasRemotePart(): boolean {
    return this.log.localStart > this.log.start;
  }

  get latestEpoch(): number {
    return this.log.start < this.log.end ? this.log.lastEpoch : -1;
  }

  get lastRecordEpoch(): ReplicaView['lastRecordEpoch'] {
    const { history, lastEpoch: epoch, start, end } = this.log;
    if (epoch < 0 || start === end) return undefined;
    const first = history.find((batch) => batch.epoch === epoch);
    return { epoch, startOffset: Math.max(start, first?.base ?? 0) };
  }

  get basisOffset(): number {
    return this.basis.offset;
  }

  get isOverdue(): boolean {
    return this.nowMs - this.inSyncMs >= this.deleteRetentionMs;
  }

  get electable(): ReplicaView['electable'] {
    if (!this.isMetadataCurrent) return 'unknown';
    return this.isElectable ? 'yes' : 'no';
  }

  get hasRoomAgain(): boolean {
    return this.hasRoom;
  }

  endOf(epoch: number): EpochEnd {
    return this.log.endOf(epoch);
  }

  batchStartOf(offset: number): number {
    return this.log.batchFrom(offset)?.base ?? offset;
  }

  extendBasis(offset: number, epoch: number): void {
    if (offset > this.basis.offset) this.basis = { offset, epoch };
  }

  discard(task: Discard<ModelRemote>, leader: ModelLeader): void {
    const { log } = this;
    switch (task.type) {
      case 'truncate':
        for (const { id } of log.truncate(task.offset))
          assert(!this.mayBeAcknowledged.has(id), 'what may be acknowledged is set aside');
        break;
      case 'setAside':
        this.#forget(log.truncate(task.offset));
        break;
      case 'refill':
        assert(!this.isElectable, 'an electable replica keeps its log');
        this.#forget(log.restart(log.start));
        break;
      case 'restart':
        if (log.localStart < log.end)
          assert(log.end <= leader.log.start, 'the leader has deleted all that a restart drops');
        this.#forget(log.restart(task.offset));
        break;
      case 'startAfterRemote': {
        const { startOffset, endOffset, history } = task.remote;
        assert(log.end <= endOffset, 'remote storage has all offsets that are dropped');
        this.#forget(log.restart(endOffset));
        log.start = startOffset;
        log.history = [...history];
      }
    }
    this.highWatermark = Math.max(Math.min(this.highWatermark, log.end), log.localStart);
  }

  #forget(batches: readonly Batch[]): void {
    for (const { id } of batches) this.mayBeAcknowledged.delete(id);
  }
}
