/** The other replicas of a partition for model tests, as one leader whose history may go back. */
import type { EpochEnd } from '../follower.ts';
import { type Batch, ModelLog } from './model-log.ts';

export interface ModelRemote {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly history: readonly Batch[];
}

type ModelResponse =
  | { readonly type: 'records'; readonly batches: readonly Batch[] }
  | { readonly type: 'diverged'; readonly end: EpochEnd }
  | { readonly type: 'outOfRange' }
  | { readonly type: 'moved'; readonly remote: ModelRemote };

export class ModelLeader {
  log: ModelLog = new ModelLog();
  epoch = 0;
  highWatermark = 0;
  /** A new leader does not know yet how far the log is committed. */
  isWatermarkBehind = false;
  isDamaged = false;
  /** Earlier states, as a replica that was out of sync or a backup has them. */
  readonly #copies: { readonly log: ModelLog; readonly epoch: number }[] = [];

  constructor() {
    this.keepCopy();
  }

  get sentHighWatermark(): number {
    return this.isWatermarkBehind ? Math.max(0, this.highWatermark - 4) : this.highWatermark;
  }

  keepCopy(): void {
    this.#copies.push({ log: this.log.copy(), epoch: this.epoch });
  }

  /** Goes on from an earlier state, and returns the epoch of that. */
  goBack(pick: number): number {
    const index = Math.max(0, this.#copies.length - 1 - (pick % 4));
    this.#copies.length = index + 1;
    const copy = this.#copies[index];
    this.log = copy?.log.copy() ?? new ModelLog();
    this.highWatermark = this.log.end;
    return copy?.epoch ?? 0;
  }

  fetch(offset: number, lastEpoch: number): ModelResponse {
    const { log } = this;
    if (lastEpoch >= 0) {
      const end = log.endOf(lastEpoch, this.epoch);
      if (end.endOffset < 0 || offset < log.start) return { type: 'outOfRange' };
      if (end.epoch < lastEpoch || end.endOffset < offset) return { type: 'diverged', end };
    }
    if (offset < log.start || offset > log.end) return { type: 'outOfRange' };
    if (offset < log.localStart) {
      const history = log.history.filter(({ end }) => end <= log.localStart);
      const remote = { startOffset: log.start, endOffset: log.localStart, history };
      return { type: 'moved', remote };
    }
    return {
      type: 'records',
      batches: log.batches.filter(({ end }) => end > offset).slice(0, 1 + (offset % 2)),
    };
  }
}
