/**
 * The watermark of one partition of an input: the promise that no earlier record follows. It is kept here, by
 * refusing such records as late. So no operator meets a late row, and a record counts everywhere or nowhere.
 */
import { compileExpression } from '../expressions/compile.ts';
import type { Expression } from '../plan/expression.ts';
import type { Plan } from '../plan/plan.ts';
import { waitsForTime } from '../plan/properties.ts';
import { EvaluationError, type Row } from '../values/value.ts';

/** A time that is further ahead of the wall clock is a mistake, and must not make all other records late. */
const AHEAD_MS_MAX = 60_000;
/** The earliest time that a `Date` can have. */
const TIME_MS_MIN = -8.64e15;

export class PartitionClock {
  /** The highest time of a record. */
  timeMs = -Infinity;
  watermarkMs = -Infinity;
  readonly #timeOf: (row: Row) => unknown;
  readonly #graceMs: number;
  readonly #needsTime: boolean;

  constructor(plan: Plan, time: Expression) {
    this.#timeOf = compileExpression(time, plan.timeZone);
    this.#graceMs = plan.graceMs ?? Infinity;
    this.#needsTime = waitsForTime(plan.relation);
  }

  /** Returns why the record is late, if it is. */
  take(row: Row, nowMs: number): string | undefined {
    const timeMs = this.#timeMsOf(row);
    if (timeMs === undefined) return this.#needsTime ? 'it has no time' : undefined;
    if (timeMs < this.watermarkMs)
      return `it is ${(this.watermarkMs - timeMs) / 1000} seconds later than the grace allows`;
    if (timeMs > this.timeMs && timeMs <= nowMs + AHEAD_MS_MAX && timeMs >= TIME_MS_MIN) {
      this.timeMs = Math.min(timeMs, nowMs);
      this.advanceTo(this.timeMs);
    }
    return undefined;
  }

  advanceTo(timeMs: number): void {
    this.watermarkMs = Math.max(this.watermarkMs, timeMs - this.#graceMs);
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
