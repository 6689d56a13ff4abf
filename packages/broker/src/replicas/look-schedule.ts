/**
 * When a fetch session looks at its idle partitions: regularly, and after a change of the metadata.
 *
 * A look takes time for each partition, so a large session pauses longer between two. Otherwise an idle
 * broker would spend its time on them, and changing all partitions would cost the square of their number.
 */

const PAUSE_MS = 250;
/** A session up to this size has the shortest pause, and looks after each change of the metadata. */
const SMALL_SIZE = 250;
/** An idle follower counts as caught up at the last look, so the pause must be a small part of the lag that it may have. */
const LOOKS_WITHIN_LAG = 10;
/** Changes of the metadata are seen within this part of the added pause. */
const CHANGE_SHARE = 0.25;

export class LookSchedule {
  readonly #pauseMsMax: number;
  #lookedMs = Number.NEGATIVE_INFINITY;
  #lookedOffset = -1;
  #startsLookedMs = Number.NEGATIVE_INFINITY;

  /** `lagMsMax` is [replica.lag.time.max.ms]. */
  constructor(lagMsMax: number) {
    this.#pauseMsMax = lagMsMax / LOOKS_WITHIN_LAG;
  }

  /** Whether a request looks at all of the `size` partitions. If so, the next pause begins. */
  takeLookAtAll(size: number, nowMs: number, metadataOffset: number): boolean {
    const pauseMs = Math.max(PAUSE_MS, Math.min((PAUSE_MS * size) / SMALL_SIZE, this.#pauseMsMax));
    const hasChanged = metadataOffset !== this.#lookedOffset;
    if (nowMs - this.#lookedMs < (hasChanged ? (pauseMs - PAUSE_MS) * CHANGE_SHARE : pauseMs))
      return false;
    this.#lookedMs = this.#startsLookedMs = nowMs;
    this.#lookedOffset = metadataOffset;
    return true;
  }

  /** The same for comparing only their log start offsets, which costs little, and for which DeleteRecords waits. */
  takeLookAtStarts(nowMs: number): boolean {
    if (nowMs - this.#startsLookedMs < PAUSE_MS) return false;
    this.#startsLookedMs = nowMs;
    return true;
  }
}
