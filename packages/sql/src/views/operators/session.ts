/** Sessions. A change takes apart the sessions that it touches, and merges their rows again. */
import { column } from '../plan/expression.ts';
import { at, type Session, typesOf } from '../plan/relation.ts';
import { Changes } from '../state/changes.ts';
import { AFTER, valueKey } from '../state/key-format.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Budget, Table } from '../state/tables.ts';
import type { Int, Row } from '../values/value.ts';
import { JoinSide } from './join-side.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

/** The end is not part of it. */
type Span = [start: Int, end: Int];

interface Change {
  readonly row: Row;
  readonly weight: number;
}

export class SessionOperator implements Operator {
  readonly inputs = [this.#add.bind(this)];
  readonly #plan: Session;
  readonly #emit: Emit;
  readonly #timeKey: (time: Int) => string;
  /** The rows by partition and start, and a timer for the end of each session. */
  readonly #state: JoinSide;
  /** By partition and end. */
  readonly #spans: Table;
  readonly #deadlines: Deadlines | undefined;
  readonly #pending = new Map<string, Change[]>();
  readonly #changes = new Changes();

  constructor(plan: Session, context: Context, emit: Emit) {
    const { input, partition, start, bound } = plan;
    const types = typesOf(input);
    const keys = partition.map((index) => ({ left: index, right: index, matchesNull: true }));
    const time = column(start, at(types, start));
    this.#plan = plan;
    this.#emit = emit;
    this.#timeKey = (value) => valueKey(value, time.type);
    this.#state = new JoinSide('left', keys, types, context);
    this.#spans = context.openTable();
    this.#deadlines = bound && new Deadlines({ time, bound }, context);
  }

  flush(): void {
    for (const [key, changes] of this.#pending) {
      const spans = changes.map(({ row }) => this.#spanOf(row));
      const touched = merged(spans).flatMap((span) => this.#takeOverlapping(key, span));
      if (!this.#plan.isFinal) for (const span of touched) this.#note(key, span, -1);
      for (const { row, weight } of changes)
        this.#state.rows.add(key + this.#timeKey(this.#spanOf(row)[0]), row, weight);
      let sessions = merged([...touched, ...spans]);
      // A row that is taken back may have held two sessions together.
      if (changes.some(({ weight }) => weight < 0))
        sessions = sessions.flatMap((span) =>
          merged(Array.from(this.#rowsIn(key, span), ({ row }) => this.#spanOf(row))),
        );
      for (const span of sessions) this.#keep(key, span);
      this.#changes.drain(this.#emit);
    }
    this.#pending.clear();
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    const end = this.#deadlines?.endAt(watermarkMs);
    if (end === undefined) return true;
    return this.#state.expire(end, budget, (key, time) => {
      // The session may have grown since.
      const stored = this.#spans.get(key + time);
      if (stored === undefined) return true;
      const span = decodeRow(stored) as Span;
      const { rows } = this.#state;
      const isDone = rows.table.deleteRange(key, key + time, budget, (rowKey) => {
        const { row, weight } = rows.entryAt(rowKey);
        if (this.#plan.isFinal) this.#emit([...row, span], weight);
        return true;
      });
      if (isDone) this.#spans.put(key + time, undefined);
      return isDone;
    });
  }

  #add(row: Row, weight: number): void {
    const key = this.#state.keyOf(row) ?? '';
    const changes = this.#pending.get(key);
    if (changes === undefined) this.#pending.set(key, [{ row, weight }]);
    else changes.push({ row, weight });
  }

  #spanOf(row: Row): Span {
    return [row[this.#plan.start] as Int, row[this.#plan.end] as Int];
  }

  #takeOverlapping(key: string, [start, end]: Span): Span[] {
    const found: Span[] = [];
    for (;;) {
      const next = this.#spans.first(key + this.#timeKey(start) + AFTER, key + AFTER);
      const span =
        next === undefined ? undefined : (decodeRow(this.#spans.get(next) ?? '') as Span);
      if (next === undefined || span === undefined || span[0] >= end) return found;
      this.#spans.put(next, undefined);
      found.push(span);
    }
  }

  #keep(key: string, span: Span): void {
    const end = this.#timeKey(span[1]);
    this.#spans.put(key + end, encodeRow(span));
    if (this.#deadlines !== undefined) this.#state.setTimer(key, end);
    if (!this.#plan.isFinal) this.#note(key, span, 1);
  }

  #rowsIn(key: string, [start, end]: Span): Iterable<Change> {
    return this.#state.rows.entries(key + this.#timeKey(start), key + this.#timeKey(end));
  }

  #note(key: string, span: Span, sign: 1 | -1): void {
    for (const { row, weight } of this.#rowsIn(key, span))
      this.#changes.add([...row, span], sign * weight);
  }
}

function merged(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const [start, end] of spans.toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)))) {
    const last = result.at(-1);
    if (last === undefined || start >= last[1]) result.push([start, end]);
    else if (end > last[1]) last[1] = end;
  }
  return result;
}
