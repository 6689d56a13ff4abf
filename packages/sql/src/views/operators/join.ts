/** All joins but `ASOF`. Each side keeps its rows with the number of their matches, and a change meets the other side's. */
import { type Join, typesOf } from '../plan/relation.ts';
import { AFTER } from '../state/key-format.ts';
import type { Budget } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import { JoinSide } from './join-side.ts';
import { type Context, Deadlines, type Emit, type Operator, testOf } from './operator.ts';

/** Emits what a row adds to the result beside its pairs, which depends on whether it has any. */
type EmitAlone = (row: Row, weight: number, isMatched: boolean) => void;

interface Side {
  readonly state: JoinSide;
  readonly deadlines: Deadlines | undefined;
  readonly emitAlone: EmitAlone | undefined;
}

export class JoinOperator implements Operator {
  readonly inputs: readonly Emit[];
  readonly #left: Side;
  readonly #right: Side;
  readonly #holds: (pair: Row, weight: number) => boolean;
  readonly #emitPair: Emit | undefined;

  constructor(plan: Join, context: Context, emit: Emit) {
    const { kind, keys, leftExpiry, rightExpiry } = plan;
    const left = new JoinSide('left', keys, typesOf(plan.left), context);
    const right = new JoinSide('right', keys, typesOf(plan.right), context);
    const unmatched =
      (padded: (row: Row) => Row): EmitAlone =>
      (row, weight, isMatched) =>
        isMatched || emit(padded(row), weight);
    const leftAlone: Record<Join['kind'], EmitAlone | undefined> = {
      inner: undefined,
      left: unmatched((row) => [...row, ...right.nulls]),
      full: unmatched((row) => [...row, ...right.nulls]),
      anti: unmatched((row) => row),
      semi: (row, weight, isMatched) => isMatched && emit(row, weight),
      mark: (row, weight, isMatched) => emit([...row, isMatched], weight),
    };
    this.#left = {
      state: left,
      deadlines: leftExpiry && new Deadlines(leftExpiry, context),
      emitAlone: leftAlone[kind],
    };
    this.#right = {
      state: right,
      deadlines: rightExpiry && new Deadlines(rightExpiry, context),
      emitAlone: kind === 'full' ? unmatched((row) => [...left.nulls, ...row]) : undefined,
    };
    this.#holds = testOf(plan.conditions, context);
    this.#emitPair = ['inner', 'left', 'full'].includes(kind) ? emit : undefined;
    this.inputs = [
      (row, weight) => this.#add(this.#left, this.#right, row, weight),
      (row, weight) => this.#add(this.#right, this.#left, row, weight),
    ];
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    return [this.#left, this.#right].every(
      ({ state, deadlines }) =>
        deadlines === undefined ||
        state.expire(deadlines.endAt(watermarkMs), budget, (key, time) =>
          state.rows.table.deleteRange(key + time, key + time + AFTER, budget),
        ),
    );
  }

  #add(own: Side, other: Side, row: Row, weight: number): void {
    const key = own.state.keyOf(row);
    if (key === undefined) return own.emitAlone?.(row, weight, false);
    const { rows } = other.state;
    const end = key + AFTER;
    let matchCount = 0;
    for (let at = rows.table.first(key, end); at !== undefined; at = rows.table.next(at, end)) {
      const entry = rows.entryAt(at);
      const pair = own === this.#left ? row.concat(entry.row) : entry.row.concat(row);
      if (!this.#holds(pair, weight)) continue;
      matchCount += entry.weight;
      this.#emitPair?.(pair, weight * entry.weight);
      if (other.emitAlone === undefined) continue;
      const [wasMatched, isMatched] = [entry.note > 0, entry.note + weight > 0];
      rows.setNote(entry, entry.note + weight);
      if (wasMatched === isMatched) continue;
      other.emitAlone(entry.row, -entry.weight, wasMatched);
      other.emitAlone(entry.row, entry.weight, isMatched);
    }
    own.emitAlone?.(row, weight, matchCount > 0);
    const time = own.deadlines?.keyOf(row) ?? '';
    own.state.rows.add(key + time, row, weight, own.emitAlone === undefined ? 0 : matchCount);
    if (time !== '') own.state.setTimer(key, time);
  }
}
