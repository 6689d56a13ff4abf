/** `ASOF JOIN`. A right row that comes out of order corrects the left rows that it is the nearest for. */
import { column } from '../plan/expression.ts';
import { type AsofJoin, at, typesOf } from '../plan/relation.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import type { Budget } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import { JoinSide } from './join-side.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

export class AsofJoinOperator implements Operator {
  readonly inputs = [this.#addLeft.bind(this), this.#addRight.bind(this)];
  readonly #plan: AsofJoin;
  readonly #emit: Emit;
  readonly #left: JoinSide;
  readonly #right: JoinSide;
  /** In the direction in which the right row comes first. */
  readonly #leftOrder: KeyFormat;
  readonly #rightOrder: KeyFormat;
  readonly #deadlines: Deadlines | undefined;

  constructor(plan: AsofJoin, context: Context, emit: Emit) {
    const { keys, order, bound } = plan;
    const [leftTypes, rightTypes] = [typesOf(plan.left), typesOf(plan.right)];
    const direction = { isDescending: order.comparison.startsWith('<'), hasNullsFirst: false };
    const time = column(order.left, at(leftTypes, order.left));
    this.#plan = plan;
    this.#emit = emit;
    this.#left = new JoinSide('left', keys, leftTypes, context);
    this.#right = new JoinSide('right', keys, rightTypes, context);
    this.#leftOrder = new KeyFormat([{ index: order.left, ...direction }], leftTypes);
    this.#rightOrder = new KeyFormat([{ index: order.right, ...direction }], rightTypes);
    this.#deadlines = bound && new Deadlines({ time, bound }, context);
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    const end = this.#deadlines?.endAt(watermarkMs);
    if (end === undefined) return true;
    const [left, right] = [this.#left, this.#right];
    return (
      left.expire(end, budget, (key, time) =>
        left.rows.table.deleteRange(key + time, key + time + AFTER, budget),
      ) &&
      // The last right row of a key stays, however old it is.
      right.expire(end, budget, (key, time) =>
        right.rows.table.deleteRange(key, key + time, budget),
      )
    );
  }

  #addLeft(row: Row, weight: number): void {
    const key = this.#left.keyOf(row);
    if (key === undefined || row[this.#plan.order.left] === null)
      return this.#emitPair(row, undefined, weight);
    const time = this.#leftOrder.keyOf(row);
    this.#emitPair(row, this.#rowAt(this.#nearest(key, key + time)), weight);
    this.#store(this.#left, key, time, row, weight);
  }

  #addRight(row: Row, weight: number): void {
    const key = this.#right.keyOf(row);
    if (key === undefined || row[this.#plan.order.right] === null) return;
    const time = this.#rightOrder.keyOf(row);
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

  #store(side: JoinSide, key: string, time: string, row: Row, weight: number): void {
    side.rows.add(key + time, row, weight);
    if (this.#deadlines !== undefined) side.setTimer(key, time);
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
      this.#emit(left.concat(right ?? this.#right.nulls), weight);
  }
}
