/** Which remote segment serves each offset of a log. Segments can overlap after a leader election. */
import type { OffsetRange } from '@odradek/log';
import type { RemoteSegment } from './layout.ts';

export interface Piece extends OffsetRange {
  readonly segment: RemoteSegment;
}

export class Coverage {
  /** In order, and without overlaps. */
  pieces: Piece[] = [];

  /** The segment serves its offsets below `toOffset`, in place of those that were added before. */
  add(segment: RemoteSegment, toOffset: number = segment.endOffset): void {
    const fromOffset = segment.startOffset;
    if (toOffset <= fromOffset) return;
    const [first, last] = [this.#indexAfter(fromOffset), this.#indexAfter(toOffset)];
    const [before, after] = [this.pieces[first], this.pieces[last]];
    if (after !== undefined && after.fromOffset < toOffset)
      this.pieces[last] = { ...after, fromOffset: toOffset };
    const kept =
      before !== undefined && before.fromOffset < fromOffset
        ? [{ ...before, toOffset: fromOffset }]
        : [];
    this.pieces.splice(first, last - first, ...kept, { fromOffset, toOffset, segment });
  }

  at(offset: number): Piece | undefined {
    const piece = this.pieces[this.#indexAfter(offset)];
    return piece !== undefined && piece.fromOffset <= offset ? piece : undefined;
  }

  /** The pieces that follow each other without a gap, from the one with `offset` on. */
  *from(offset: number): Generator<Piece> {
    let next = offset;
    for (let index = this.#indexAfter(offset); ; index++) {
      const piece = this.pieces[index];
      if (piece === undefined || piece.fromOffset > next) return;
      next = piece.toOffset;
      yield piece;
    }
  }

  /** The first offset from `offset` on that no segment has. */
  endFrom(offset: number): number {
    return this.from(offset).reduce((_, piece) => piece.toOffset, offset);
  }

  firstGap(from: number, to: number): OffsetRange | undefined {
    const fromOffset = this.endFrom(from);
    if (fromOffset >= to) return undefined;
    const next = this.pieces[this.#indexAfter(fromOffset)];
    return { fromOffset, toOffset: Math.min(next?.fromOffset ?? to, to) };
  }

  remove(segment: RemoteSegment): void {
    this.pieces = this.pieces.filter((piece) => piece.segment !== segment);
  }

  /** Of the first piece that ends after `offset`. */
  #indexAfter(offset: number): number {
    let [low, high] = [0, this.pieces.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.pieces[middle]?.toOffset ?? 0) > offset) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
