/**
 * Keeps the result of a comparison with the present time current. Rows are sorted by their side of it, so when the
 * other side moves, only those between its two values are read. The time of an operator never goes back.
 */
import { sqlStates } from '../../model/sql-error.ts';
import { ViewFailure } from '../../model/view-problems.ts';
import { compileExpression } from '../expressions/compile.ts';
import type { Evaluate } from '../expressions/definition.ts';
import type { Clock } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { AFTER, valueKey } from '../state/key-format.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Budget, Table } from '../state/tables.ts';
import { EvaluationError, extended, type Row } from '../values/value.ts';
import { type Context, type Emit, NO_TIME, type Operator } from './operator.ts';

/** A time, and the keys of `moving` and `floor` at that time. */
type Reading = readonly [timeMs: number, moving: string, floor: string];

/** While it moves on to `next`, the rows up to the key `done` are there already. */
type Position = readonly [present: Reading, next: Reading | null, done: string];

const KEY = 'position';
/** For the differences between the clocks of workers, and small corrections of one. */
const AHEAD_MS_MAX = 60_000;
const tests: Record<Clock['comparison'], (value: string, moving: string) => boolean> = {
  '<': (value, moving) => value < moving,
  '<=': (value, moving) => value <= moving,
  '=': (value, moving) => value === moving,
  '>=': (value, moving) => value >= moving,
  '>': (value, moving) => value > moving,
};

export class ClockOperator implements Operator {
  readonly inputs: readonly Emit[] = [this.#add.bind(this)];
  readonly #plan: Clock;
  readonly #context: Context;
  readonly #emit: Emit;
  readonly #moving: Evaluate;
  readonly #floor: Evaluate | undefined;
  readonly #rows: Bag;
  readonly #positions: Table;
  #position: Position | undefined;
  /** A move that meets no row is not stored, so an idle view writes nothing. After a crash it meets none again. */
  #mustStore = false;

  constructor(plan: Clock, context: Context, emit: Emit) {
    this.#plan = plan;
    this.#context = context;
    this.#emit = emit;
    this.#moving = compileExpression(plan.moving, context.timeZone);
    this.#floor = plan.floor && compileExpression(plan.floor, context.timeZone);
    this.#rows = new Bag(context.openTable('rows by time'));
    this.#positions = context.openTable('clock');
    const stored = this.#positions.get(KEY);
    this.#position = stored === undefined ? undefined : (decodeRow(stored) as Position);
  }

  tick(budget: Budget): void {
    this.#checkTime();
    // An unfinished move comes first, and a new one follows it.
    if (this.#position?.[1]) this.#move(this.#position, budget);
    if (this.#position === undefined) return;
    const [present, next] = this.#position;
    const nowMs = this.#context.nowMs();
    if (next === null && nowMs > present[0])
      this.#move([present, this.#readingAt(nowMs, present), ''], budget);
    this.#rows.table.deleteRange('', this.#position[0][2], budget, () => (this.#mustStore = true));
    if (this.#mustStore) this.#positions.put(KEY, encodeRow(this.#position));
    this.#mustStore = false;
  }

  /** Waiting for the clock would hold the result at a wrong time, and nobody would know. */
  #checkTime(): void {
    const reachedMs = (this.#position?.[1] ?? this.#position?.[0])?.[0] ?? -Infinity;
    if (reachedMs <= this.#context.nowMs() + AHEAD_MS_MAX) return;
    throw new ViewFailure(
      { code: 'view.clock-ahead', details: { reachedMs } },
      `Its now() has reached ${new Date(reachedMs).toISOString()}, which is ahead of the clock, and it cannot go back. Check the clocks. If one was ahead, run its statement again, for a view with OR REPLACE.`,
      sqlStates.wrongState,
    );
  }

  #add(row: Row, weight: number): void {
    const { value, moving } = this.#plan;
    const place = valueKey(row[value] ?? null, moving.type);
    this.#position ??= [this.#readingAt(this.#context.nowMs()), null, ''];
    const { 0: present, 1: next, 2: done } = this.#position;
    const isMoved = next !== null && place + encodeRow(row) <= done;
    this.#emit(extended(row, this.#resultOf(place, isMoved ? next : present)), weight);
    // Below the floor, the result is final.
    if (place !== NO_TIME && place >= present[2]) this.#rows.add(place, row, weight);
    this.#mustStore = true;
  }

  #move([present, next, done]: Position, budget: Budget): void {
    if (next === null) return;
    const [start, end] = this.#rangeBetween(present[1], next[1]);
    const { table } = this.#rows;
    let last = done;
    for (
      let key = done === '' ? table.first(start, end) : table.next(done, end);
      key !== undefined;
      key = table.next(key, end)
    ) {
      this.#mustStore = true;
      if (budget.left-- <= 0) {
        this.#position = [present, next, last];
        return;
      }
      const { start: size, row, weight } = this.#rows.entryAt(key);
      const place = key.slice(0, size);
      const [before, after] = [this.#resultOf(place, present), this.#resultOf(place, next)];
      last = key;
      if (before === after) continue;
      this.#emit(extended(row, before), -weight);
      this.#emit(extended(row, after), weight);
    }
    this.#mustStore ||= done !== '';
    this.#position = [next, null, ''];
  }

  /** The keys of the rows whose result may differ. */
  #rangeBetween(a: string, b: string): readonly [start: string, end: string] {
    if (a === b) return ['', ''];
    if (a === NO_TIME || b === NO_TIME) return ['', AFTER];
    return a < b ? [a, b + AFTER] : [b, a + AFTER];
  }

  #resultOf(place: string, { 1: moving, 2: floor }: Reading): boolean | null {
    // Such a row may be forgotten, so it keeps its result even if `moving` has no value any more.
    if (place < floor) return tests[this.#plan.comparison](place, floor);
    return place === NO_TIME || moving === NO_TIME
      ? null
      : tests[this.#plan.comparison](place, moving);
  }

  #readingAt(timeMs: number, before?: Reading): Reading {
    const { type } = this.#plan.moving;
    const now = [timeMs * 1000];
    const floorBefore = before?.[2] ?? '';
    try {
      const moving = this.#moving(now);
      // A null result is not final, so the floor must not pass its row.
      const floor = moving === null ? null : (this.#floor?.(now) ?? null);
      const floorKey = floor === null ? '' : valueKey(floor, type);
      return [timeMs, valueKey(moving, type), floorKey > floorBefore ? floorKey : floorBefore];
    } catch (error) {
      if (!(error instanceof EvaluationError)) throw error;
      if (before?.[1] !== NO_TIME) this.#context.reject(error.message);
      return [timeMs, NO_TIME, floorBefore];
    }
  }
}
