/** A log for model tests: batches with epochs, gaps from compaction, and a remote part. */
import type { EpochEnd } from '../follower.ts';

export interface Batch {
  /** Tells batches of different histories apart, as a checksum does. */
  readonly id: number;
  readonly key: number;
  readonly isTombstone: boolean;
  readonly epoch: number;
  readonly base: number;
  readonly end: number;
  /** Compaction has left only the header, as it does at the end of a compacted range. */
  readonly isEmptied: boolean;
  /** When compaction first met it: a tombstone expires from then on. */
  readonly compactedMs?: number;
}

type Times = Readonly<Record<'nowMs' | 'deleteRetentionMs', number>>;

export class ModelLog {
  /** All that was ever appended below `end`: the epochs outlive the records. */
  history: Batch[] = [];
  /** What is stored locally. */
  batches: Batch[] = [];
  start = 0;
  /** Above `start` if records are only in remote storage. */
  localStart = 0;
  end = 0;

  copy(): ModelLog {
    const { history, batches, start, localStart, end } = this;
    const parts = { history: [...history], batches: [...batches], start, localStart, end };
    return Object.assign(new ModelLog(), parts);
  }

  get lastEpoch(): number {
    return this.history.at(-1)?.epoch ?? -1;
  }

  append(batch: Batch): void {
    this.history.push(batch);
    this.batches.push(batch);
    this.end = batch.end;
  }

  batchFrom(offset: number): Batch | undefined {
    return this.batches.find(({ end }) => end > offset);
  }

  /** As Kafka answers it. A leader has begun `current`, perhaps without records. */
  endOf(epoch: number, current: number = this.lastEpoch): EpochEnd {
    if (epoch < 0 || epoch > current) return { epoch: -1, endOffset: -1 };
    if (epoch === current) return { epoch, endOffset: this.end };
    const before = this.history.findLast((batch) => batch.epoch <= epoch);
    const after = this.history.find((batch) => batch.epoch > epoch);
    const endOffset = after === undefined ? this.end : (before?.end ?? this.start);
    return { epoch: before?.epoch ?? epoch, endOffset: Math.max(endOffset, this.start) };
  }

  /** Returns the batches that are gone. */
  truncate(offset: number): Batch[] {
    const gone = this.batches.filter(({ end }) => end > offset);
    this.batches = this.batches.filter(({ end }) => end <= offset);
    this.history = this.history.filter(({ end }) => end <= offset);
    this.end = Math.min(this.end, offset);
    this.start = Math.min(this.start, offset);
    this.localStart = Math.min(this.localStart, offset);
    return gone;
  }

  restart(offset: number): Batch[] {
    const gone = this.truncate(0);
    this.start = this.localStart = this.end = offset;
    return gone;
  }

  deleteBefore(offset: number): void {
    this.start = Math.max(this.start, offset);
    this.deleteLocalBefore(offset);
  }

  deleteLocalBefore(offset: number): void {
    this.localStart = Math.max(this.localStart, offset);
    this.batches = this.batches.filter(({ end }) => end > offset);
  }

  /** Drops what later records below `offset` replace, and the tombstones that have expired. */
  compact(offset: number, { nowMs, deleteRetentionMs }: Times): void {
    const range = this.batches.filter(({ end }) => end <= offset);
    const isDropped = (batch: Batch): boolean =>
      batch.isEmptied ||
      (batch.isTombstone && nowMs - (batch.compactedMs ?? nowMs) >= deleteRetentionMs) ||
      range.some(
        ({ key, base, isEmptied }) => key === batch.key && base > batch.base && !isEmptied,
      );
    this.batches = this.batches.flatMap((batch) => {
      if (batch.end > offset) return [batch];
      if (!isDropped(batch)) return [{ compactedMs: nowMs, ...batch }];
      return batch === range.at(-1) ? [{ ...batch, isEmptied: true }] : [];
    });
  }

  /** The id of the last value of each key. */
  table(): Map<number, number> {
    const table = new Map<number, number>();
    for (const { key, id, isTombstone, isEmptied } of this.batches) {
      if (isEmptied) continue;
      if (isTombstone) table.delete(key);
      else table.set(key, id);
    }
    return table;
  }
}
