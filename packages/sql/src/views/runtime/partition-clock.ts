/**
 * The watermark of one partition of an input: the promise that no earlier record follows. It is kept here, by
 * refusing such records as late. So no operator meets a late row, and a record counts everywhere or nowhere.
 */
import { compileExpression } from '../expressions/compile.ts';
import type { Expression } from '../plan/expression.ts';
import type { Plan } from '../plan/plan.ts';
import { waitsForTime } from '../plan/properties.ts';
import { EvaluationError, type Row } from '../values/value.ts';

/** A time that is further ahead of the others may be a mistake, so it counts only when so many in a row are. */
const JUMP_MS = 60_000;
const JUMP_RECORDS = 16;
/** The earliest time that a `Date` can have. */
const TIME_MS_MIN = -8.64e15;

export class PartitionClock {
  /** The highest time of a record that is trusted. */
  timeMs = -Infinity;
  watermarkMs = -Infinity;
  readonly #timeOf: (row: Row) => unknown;
  readonly #graceMs: number;
  readonly #needsTime: boolean;
  /** The lowest time among the last records that have all jumped, and their number. */
  #jumpMs = Infinity;
  #jumpCount = 0;
  #notedMs = -Infinity;

  constructor(plan: Plan, time: Expression) {
    this.#timeOf = compileExpression(time, plan.timeZone);
    this.#graceMs = plan.graceMs ?? Infinity;
    this.#needsTime = waitsForTime(plan.relation);
  }

  /** With a jump that nothing has followed yet, which is all that there is to go by if nothing more comes. */
  get lastTimeMs(): number {
    return Math.max(this.timeMs, this.#notedMs);
  }

  /** Returns why the record is late, if it is. */
  take(row: Row, nowMs: number): string | undefined {
    const timeMs = this.#timeMsOf(row);
    if (timeMs === undefined) return this.#needsTime ? 'it has no time' : undefined;
    if (timeMs < this.watermarkMs)
      return `it is ${(this.watermarkMs - timeMs) / 1000} seconds later than the grace allows`;
    if (timeMs >= TIME_MS_MIN && timeMs <= nowMs + JUMP_MS) this.#note(Math.min(timeMs, nowMs));
    return undefined;
  }

  advanceTo(timeMs: number): void {
    this.watermarkMs = Math.max(this.watermarkMs, timeMs - this.#graceMs);
  }

  #note(timeMs: number): void {
    this.#notedMs = timeMs;
    const isJump = timeMs > this.watermarkMs + this.#graceMs + JUMP_MS;
    const lowestMs = Math.min(this.#jumpMs, timeMs);
    const isOpen = isJump && ++this.#jumpCount < JUMP_RECORDS;
    this.#jumpMs = isOpen ? lowestMs : Infinity;
    if (isOpen) return;
    this.#jumpCount = 0;
    this.timeMs = Math.max(this.timeMs, lowestMs);
    this.advanceTo(this.timeMs);
  }

  /** If the time cannot be computed, the operator that needs it reports the row. */
  #timeMsOf(row: Row): number | undefined {
    try {
      const micros = this.#timeOf(row);
      return micros === null ? undefined : Math.floor(Number(micros) / 1000);
    } catch (error) {
      if (error instanceof EvaluationError) return Number.NaN;
      throw error;
    }
  }
}
