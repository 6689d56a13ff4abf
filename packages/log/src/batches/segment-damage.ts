/** The known damage of one segment, and the checks that add to it. */
import type { DiskFile } from '@odradek/world';
import type { Damage } from './damage.ts';
import { FileWindow } from './file-window.ts';
import { type CheckStart, type Expectation, SegmentCheck } from './segment-check.ts';

export interface CheckedSegment {
  readonly baseOffset: number;
  readonly file: DiskFile;
  readonly writtenSize: number;
}

/** The log that a segment belongs to. */
export interface DamageOwner {
  expectationOf(segment: CheckedSegment): Expectation;
  found(damage: Damage): void;
  /** Damage has gone with a truncation or with its segment. */
  changed(): void;
}

const NONE: readonly Damage[] = [];

export class SegmentDamage {
  readonly #segment: CheckedSegment;
  owner: DamageOwner | undefined;
  /** In the order of positions. It is replaced, never changed. */
  list: readonly Damage[] = NONE;
  /** The state of producers was built without the damaged batches. */
  hidesProducers = false;
  /** What was read before a truncation says nothing about the file after it. */
  truncations = 0;
  /** Where it was last truncated. A legal gap before that offset is at its end now. */
  truncatedOffset = -1;

  constructor(segment: CheckedSegment) {
    this.#segment = segment;
  }

  /** A check of what is written now. The caller adds what it finds. */
  check(start?: CheckStart, file: DiskFile = this.#segment.file): SegmentCheck {
    const segment = this.#segment;
    const expected = this.owner?.expectationOf(segment) ?? withoutLog(segment);
    return new SegmentCheck(new FileWindow(file, segment.writtenSize), expected, start, this.list);
  }

  /** Goes on to the next intact batch, and adds the damage before it. False at the end. */
  nextIntact(check: SegmentCheck): boolean {
    while (check.next()) {
      if (check.damage === undefined) return true;
      this.add(check.damage);
    }
    return false;
  }

  /** Checks from `start` to the end. */
  checkRest(start?: CheckStart): void {
    const check = this.check(start);
    while (check.next()) if (check.damage !== undefined) this.add(check.damage);
  }

  add(damage: Damage): void {
    // A damaged end of a log that is being opened is left to recovery.
    if (!Number.isFinite(damage.toOffset)) return;
    const isKnown = this.list.some(
      ({ position, fromOffset }) =>
        position === damage.position && fromOffset === damage.fromOffset,
    );
    if (isKnown) return;
    this.list = [...this.list, damage].sort(
      (a, b) => a.position - b.position || a.fromOffset - b.fromOffset,
    );
    this.owner?.found(damage);
  }

  /** The first damage that holds `offset` or lies behind it. */
  from(offset: number): Damage | undefined {
    for (const damage of this.list) if (damage.toOffset > offset) return damage;
    return undefined;
  }

  /** Forgets damage from `offset` on. Returns where to cut the file, at most `position`. */
  truncate(position: number, offset: number): number {
    this.truncations++;
    this.truncatedOffset = offset;
    if (this.list.length === 0) return position;
    const removed = this.list.find(({ fromOffset }) => fromOffset >= offset);
    this.list = this.list
      .filter(({ fromOffset }) => fromOffset < offset)
      .map((damage) => ({ ...damage, toOffset: Math.min(damage.toOffset, offset) }));
    this.owner?.changed();
    return Math.min(position, removed?.position ?? position);
  }
}

/** For the segments that a compaction opens by itself. */
function withoutLog({ baseOffset }: CheckedSegment): Expectation {
  return {
    baseOffset,
    endOffset: Number.POSITIVE_INFINITY,
    confirmedOffset: Number.POSITIVE_INFINITY,
    isCompacted: true,
    knowsEpochs: false,
    epochMax: Number.POSITIVE_INFINITY,
    nextSegment: () => undefined,
    epochOf: () => -1,
    isMissing: () => false,
  };
}
