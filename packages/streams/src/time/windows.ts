/**
 * Window definitions for aggregations and joins.
 *
 * A window closes when stream time, the highest timestamp seen, passes its end plus the grace
 * period. Records that arrive later are dropped.
 */

import { shown } from '../errors.ts';
import { refuseShortNames } from './duration.ts';

/** Stands for Java's `Long.MAX_VALUE`. */
export const FOREVER_MS: number = Number.MAX_SAFE_INTEGER;

/** Tumbling windows, or hopping ones if they advance by less than their size. */
export class TimeWindows {
  readonly type = 'time';
  readonly sizeMs: number;
  readonly advanceMs: number;
  readonly graceMs: number;

  constructor(options: TimeWindowsOptions) {
    const { sizeMs, advanceMs = sizeMs, graceMs = 0 } = checked(options);
    this.sizeMs = atLeast(1, 'sizeMs', sizeMs);
    this.advanceMs = atLeast(1, 'advanceMs', advanceMs);
    this.graceMs = atLeast(0, 'graceMs', graceMs);
    if (advanceMs > sizeMs) {
      throw new RangeError(`advanceMs is ${advanceMs}; beyond sizeMs (${sizeMs}) records are lost`);
    }
  }

  /** The start of the first window that contains a timestamp. */
  firstStartMs(timestamp: number): number {
    const { sizeMs, advanceMs } = this;
    return Math.floor(Math.max(0, timestamp - sizeMs + advanceMs) / advanceMs) * advanceMs;
  }
}

interface TimeWindowsOptions {
  readonly sizeMs: number;
  /** The distance between the starts of windows; `sizeMs` by default. */
  readonly advanceMs?: number;
  /** How long after its end a window still takes records. */
  readonly graceMs?: number;
}

/** One window for each key that never ends. Records from before its start are ignored. */
export class UnlimitedWindows implements TimeWindows {
  readonly type = 'time';
  readonly sizeMs: number = FOREVER_MS;
  readonly advanceMs: number = FOREVER_MS;
  readonly graceMs = 0;
  readonly startMs: number;

  constructor({ startMs = 0 }: { readonly startMs?: number } = {}) {
    this.startMs = atLeast(0, 'startMs', startMs);
  }

  firstStartMs(): number {
    return this.startMs;
  }
}

/**
 * A window for each distinct set of records within the time difference. Both ends are inclusive.
 */
export class SlidingWindows {
  readonly type = 'sliding';
  readonly differenceMs: number;
  readonly graceMs: number;

  constructor(options: { differenceMs: number; graceMs?: number }) {
    const { differenceMs, graceMs = 0 } = checked(options);
    this.differenceMs = atLeast(0, 'differenceMs', differenceMs);
    this.graceMs = atLeast(0, 'graceMs', graceMs);
  }
}

/** A session lasts as long as the records of a key follow each other within the gap. */
export class SessionWindows {
  readonly type = 'session';
  readonly gapMs: number;
  readonly graceMs: number;

  constructor(options: { gapMs: number; graceMs?: number }) {
    const { gapMs, graceMs = 0 } = checked(options);
    this.gapMs = atLeast(1, 'gapMs', gapMs);
    this.graceMs = atLeast(0, 'graceMs', graceMs);
  }
}

/** How far apart two records may be to be joined. */
export class JoinWindows {
  readonly beforeMs: number;
  readonly afterMs: number;
  readonly graceMs: number;

  constructor(options: JoinWindowsOptions) {
    const { beforeMs, afterMs = beforeMs, graceMs = 0 } = checked(options);
    this.beforeMs = whole('beforeMs', beforeMs);
    this.afterMs = whole('afterMs', afterMs);
    this.graceMs = atLeast(0, 'graceMs', graceMs);
    if (beforeMs + afterMs < 0) {
      throw new RangeError(
        `nothing lies from ${beforeMs} ms before to ${afterMs} ms after a record`,
      );
    }
  }

  get sizeMs(): number {
    return this.beforeMs + this.afterMs;
  }
}

interface JoinWindowsOptions {
  /** How much earlier than the record of this stream the other may be. */
  readonly beforeMs: number;
  /** How much later it may be; `beforeMs` by default. */
  readonly afterMs?: number;
  readonly graceMs?: number;
}

export function atLeast(least: number, name: string, value: number): number {
  if (whole(name, value) >= least) return value;
  throw new RangeError(`${name} is ${value}; at least ${least}`);
}

function checked<Options extends object>(options: Options): Options {
  refuseShortNames(options, ['advanceMs', 'afterMs', 'graceMs']);
  return options;
}

function whole(name: string, value: number): number {
  if (Number.isSafeInteger(value)) return value;
  throw new RangeError(`${name} is ${shown(value)}; it must be an integer`);
}
