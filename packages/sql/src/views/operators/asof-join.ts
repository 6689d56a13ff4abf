/** `ASOF JOIN`. A right row that comes out of order corrects the left rows that it is the nearest for. */
import { column } from '../plan/expression.ts';
import { type AsofJoin, at, typesOf } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import type { Budget } from '../state/tables.ts';
import { Timers } from '../state/timers.ts';
import type { Row } from '../values/value.ts';
import { joinKeyOf, nullsOf } from './join-keys.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

interface Side {
  readonly keyOf: (row: Row) => string | undefined;
  /** In the direction in which the right row comes first. */
  readonly order: KeyFormat;
  readonly rows: Bag;
  readonly timers: Timers;
}

export class AsofJoinOperator implements Operator {
  readonly inputs = [this.#addLeft.bind(this), this.#addRight.bind(this)];
  readonly #plan: AsofJoin;
  readonly #emit: Emit;
  readonly #left: Side;
  readonly #right: Side;
  readonly #nulls: Row;
  readonly #deadlines: Deadlines | undefined;

  constructor(plan: AsofJoin, context: Context, emit: Emit) {
    const { order, bound } = plan;
    const direction = { isDescending: order.comparison.startsWith('<'), hasNullsFirst: false };
    const sideOf = (side: 'left' | 'right'): Side => ({
      keyOf: joinKeyOf(plan, side),
      order: new KeyFormat([{ index: order[side], ...direction }], typesOf(plan[side])),
      rows: new Bag(context.openTable(`${side} rows`)),
      timers: new Timers(context.openTable(`${side} timers`), 'lazy'),
    });
    const time = column(order.left, at(typesOf(plan.left), order.left));
    this.#plan = plan;
    this.#emit = emit;
    this.#left = sideOf('left');
    this.#right = sideOf('right');
    this.#nulls = nullsOf(plan, 'right');
    this.#deadlines = bound && new Deadlines({ time, bound }, context);
  }

  flush(): void {
    this.#left.timers.flush();
    this.#right.timers.flush();
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    const end = this.#deadlines?.endAt(watermarkMs) ?? '';
    const [left, right] = [this.#left.rows.table, this.#right.rows.table];
    return (
      this.#left.timers.expire(end, budget, (key) => left.deleteRange(key, key + end, budget)) &&
      // The last right row of a key stays, however old it is.
      this.#right.timers.expire(end, budget, (key) =>
        right.deleteRange(key, right.last(key, key + end) ?? key, budget),
      )
    );
  }

  #addLeft(row: Row, weight: number): void {
    const key = this.#left.keyOf(row);
    if (key === undefined || row[this.#plan.order.left] === null)
      return this.#emitPair(row, undefined, weight);
    const time = this.#left.order.keyOf(row);
    this.#emitPair(row, this.#rowAt(this.#nearest(key, key + time)), weight);
    this.#store(this.#left, key, time, row, weight);
  }

  #addRight(row: Row, weight: number): void {
    const key = this.#right.keyOf(row);
    if (key === undefined || row[this.#plan.order.right] === null) return;
    const time = this.#right.order.keyOf(row);
    const { rows } = this.#right;
    const next = rows.table.first(key + time + AFTER, key + AFTER);
    const end = (next === undefined ? key : next.slice(0, rows.entryAt(next).start)) + AFTER;
    const affected = Array.from(this.#left.rows.entries(key + time, end), (entry) => {
      const place = entry.key.slice(0, entry.start);
      const before = this.#nearest(key, place);
      return { entry, place, before, rowBefore: this.#rowAt(before) };
    });
    this.#store(this.#right, key, time, row, weight);
    for (const { entry, place, before, rowBefore } of affected) {
      const after = this.#nearest(key, place);
      if (after === before) continue;
      this.#emitPair(entry.row, rowBefore, -entry.weight);
      this.#emitPair(entry.row, this.#rowAt(after), entry.weight);
    }
  }

  #store(side: Side, key: string, time: string, row: Row, weight: number): void {
    side.rows.add(key + time, row, weight);
    if (this.#deadlines !== undefined) side.timers.add(time, key);
  }

  /** `place` is the key and the time of a left row. */
  #nearest(key: string, place: string): string | undefined {
    const mayBeEqual = this.#plan.order.comparison.endsWith('=');
    return this.#right.rows.table.last(key, mayBeEqual ? place + AFTER : place);
  }

  #rowAt(key: string | undefined): Row | undefined {
    return key === undefined ? undefined : this.#right.rows.entryAt(key).row;
  }

  #emitPair(left: Row, right: Row | undefined, weight: number): void {
    if (right !== undefined || this.#plan.kind === 'left')
      this.#emit(left.concat(right ?? this.#nulls), weight);
  }
}
