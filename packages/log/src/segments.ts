/**
 * The segments of a log, in the order of their offsets; the last one is the active one. Limits how
 * many files of the others are open.
 */

import { assert } from '@odradek/world/assert';
import type { DamageOwner } from './batches/segment-damage.ts';
import type { Segment } from './segment.ts';

/** Files of other segments that are kept open for the next read. */
const OPEN_SEALED_MAX = 4;
/** A file that was used within this time may still be read from, and is not closed. */
const IN_USE_MS = 60_000;

export class Segments {
  readonly #list: Segment[];
  readonly #owner: DamageOwner | undefined;

  /** `owner` learns of the damage in all segments that are added. */
  constructor(list: readonly Segment[], owner?: DamageOwner) {
    this.#owner = owner;
    this.#list = [...list];
  }

  get count(): number {
    return this.#list.length;
  }

  get all(): readonly Segment[] {
    return this.#list;
  }

  get active(): Segment {
    const last = this.#list[this.#list.length - 1];
    assert(last !== undefined, 'a log has at least one segment');
    return last;
  }

  get first(): Segment {
    return this.#list[0] ?? this.active;
  }

  at(index: number): Segment | undefined {
    return this.#list[index];
  }

  /** The index of the segment with the largest base offset that is at most `offset`; −1 if none. */
  indexOf(offset: number): number {
    let high = this.#list.length - 1;
    if ((this.#list[high]?.baseOffset ?? 0) <= offset) return high;
    let low = 0;
    while (low <= high) {
      const middle = (low + high) >>> 1;
      if ((this.#list[middle]?.baseOffset ?? 0) <= offset) low = middle + 1;
      else high = middle - 1;
    }
    return high;
  }

  get size(): number {
    let size = 0;
    for (const segment of this.#list) size += segment.size;
    return size;
  }

  add(segment: Segment): void {
    const { baseOffset } = segment;
    const last = this.#list.at(-1)?.baseOffset ?? -1;
    assert(baseOffset > last, 'base offset > that of the last segment', baseOffset, last);
    segment.damage.owner = this.#owner;
    this.#list.push(segment);
  }

  /** Removes `count` segments from `index` on, and answers them. */
  take(index: number, count: number): Segment[] {
    const taken = this.#list.splice(index, count);
    this.#changed(taken);
    return taken;
  }

  /** Replaces `count` segments from `index` on with `segment`. */
  replace(index: number, count: number, segment: Segment): void {
    segment.damage.owner = this.#owner;
    this.#changed([segment, ...this.#list.splice(index, count, segment)]);
  }

  #changed(segments: readonly Segment[]): void {
    if (segments.some(({ damage }) => damage.list.length > 0)) this.#owner?.changed();
  }

  /** To be called when `segment` is read from. May close the file that was unused for longest. */
  use(segment: Segment, nowMs: number): void {
    segment.usedMs = nowMs;
    if (segment === this.active || segment.isOpen) return;
    let open = 0;
    let oldest: Segment | undefined;
    for (const other of this.#list) {
      if (!other.isOpen || other === this.active) continue;
      open++;
      if (oldest === undefined || other.usedMs < oldest.usedMs) oldest = other;
    }
    if (open < OPEN_SEALED_MAX || oldest === undefined) return;
    if (nowMs - oldest.usedMs < IN_USE_MS || oldest.writtenSize < oldest.size) return;
    oldest.release();
  }

  /** A reader of the whole log would otherwise leave sealed segments open permanently. */
  releaseIdle(nowMs: number): void {
    for (const segment of this.#list) {
      if (!segment.isOpen || segment === this.active || segment.writtenSize < segment.size)
        continue;
      if (nowMs - segment.usedMs >= IN_USE_MS) segment.release();
    }
  }
}
