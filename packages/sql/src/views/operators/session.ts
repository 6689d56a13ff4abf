/** Sessions. A change takes apart the sessions that it touches, and merges their rows again. */
import { column } from '../plan/expression.ts';
import { isAppendOnly } from '../plan/properties.ts';
import { at, type Session, typesOf } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { Changes } from '../state/changes.ts';
import { AFTER, KeyFormat, valueKey } from '../state/key-format.ts';
import { KeyMap } from '../state/key-map.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Budget, Table } from '../state/tables.ts';
import { Timers } from '../state/timers.ts';
import { extended, type Int, type Row } from '../values/value.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

/** The end is not part of it. */
type Span = [start: Int, end: Int];
type Change = readonly [row: Row, weight: number];

const BUNDLE_ROWS_MAX = 64;

export class SessionOperator implements Operator {
  readonly inputs = [this.#add.bind(this)];
  readonly #plan: Session;
  readonly #emit: Emit;
  readonly #partition: KeyFormat;
  readonly #timeKey: (time: Int) => string;
  /** Rows that are never taken back stay in one session once they are, and then share an entry. */
  readonly #isBundled: boolean;
  /** By partition and start. */
  readonly #rows: Bag;
  /** By partition and end. */
  readonly #spans: Table;
  readonly #timers: Timers;
  readonly #deadlines: Deadlines | undefined;
  readonly #pending = new KeyMap<Change[]>();
  readonly #changes = new Changes();

  constructor(plan: Session, context: Context, emit: Emit) {
    const { input, partition, start, bound } = plan;
    const types = typesOf(input);
    const time = column(start, at(types, start));
    this.#plan = plan;
    this.#emit = emit;
    this.#partition = new KeyFormat(partition, types);
    this.#timeKey = (value) => valueKey(value, time.type);
    this.#isBundled = isAppendOnly(input);
    this.#rows = new Bag(context.openTable('rows of sessions'));
    this.#spans = context.openTable('sessions');
    this.#timers = new Timers(
      context.openTable('timers of sessions'),
      plan.isFinal ? 'exact' : 'lazy',
    );
    this.#deadlines = bound && new Deadlines({ time, bound }, context);
  }

  flush(): void {
    this.#pending.drain((key, changes) => {
      const spans = merged(changes.map(([row]) => this.#spanOf(row)));
      const touched = spans.flatMap((span) => this.#takeOverlapping(key, span));
      if (!this.#plan.isFinal) for (const span of touched) this.#note(key, span, -1);
      this.#store(key, changes, spans);
      let sessions = merged([...touched, ...spans]);
      // A row that is taken back may have held two sessions together.
      if (changes.some(([, weight]) => weight < 0))
        sessions = sessions.flatMap((span) =>
          merged(Array.from(this.#rowsIn(key, span), ([row]) => this.#spanOf(row))),
        );
      for (const span of sessions) this.#keep(key, span);
      this.#changes.drain(this.#emit);
    });
    this.#timers.flush();
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    const end = this.#deadlines?.endAt(watermarkMs) ?? '';
    return this.#timers.expire(end, budget, (key) =>
      this.#spans.deleteRange(key, key + end, budget, (place) => {
        const span = decodeRow(this.#spans.get(place) ?? '') as Span;
        return this.#rows.table.deleteRange(key, place, budget, (entry) => {
          if (this.#plan.isFinal)
            for (const [row, weight] of this.#rowsAt(entry))
              this.#emit(extended(row, span), weight);
          return true;
        });
      }),
    );
  }

  #add(row: Row, weight: number): void {
    const key = this.#partition.keyOf(row);
    const changes = this.#pending.get(key);
    if (changes === undefined) this.#pending.add(key, [[row, weight]]);
    else changes.push([row, weight]);
  }

  #spanOf(row: Row): Span {
    return [row[this.#plan.start] as Int, row[this.#plan.end] as Int];
  }

  /** `spans` are those of the changes, merged. */
  #store(key: string, changes: readonly Change[], spans: readonly Span[]): void {
    const startOf = ([row]: Change) => row[this.#plan.start] as Int;
    if (!this.#isBundled) {
      for (const change of changes) this.#rows.add(key + this.#timeKey(startOf(change)), ...change);
      return;
    }
    const sorted = changes.toSorted((a, b) => compare(startOf(a), startOf(b)));
    let next = 0;
    for (const [start, end] of spans) {
      const first = next;
      while (next < sorted.length && startOf(at(sorted, next)) < end) next++;
      for (let from = first; from < next; from += BUNDLE_ROWS_MAX) {
        const bundle = sorted.slice(from, Math.min(next, from + BUNDLE_ROWS_MAX));
        this.#rows.table.append(key + this.#timeKey(start), encodeRow(bundle));
      }
    }
  }

  #rowsAt(entry: string): readonly Change[] {
    if (this.#isBundled) return decodeRow(this.#rows.table.get(entry) ?? '') as readonly Change[];
    const { row, weight } = this.#rows.entryAt(entry);
    return [[row, weight]];
  }

  *#rowsIn(key: string, span: Span): Generator<Change, void> {
    const { table } = this.#rows;
    const [start, end] = [key + this.#timeKey(span[0]), key + this.#timeKey(span[1])];
    for (let entry = table.first(start, end); entry !== undefined; entry = table.next(entry, end))
      yield* this.#rowsAt(entry);
  }

  #takeOverlapping(key: string, [start, end]: Span): Span[] {
    const found: Span[] = [];
    for (;;) {
      const next = this.#spans.first(key + this.#timeKey(start) + AFTER, key + AFTER);
      if (next === undefined) return found;
      const span = decodeRow(this.#spans.get(next) ?? '') as Span;
      if (span[0] >= end) return found;
      this.#spans.put(next, undefined);
      found.push(span);
    }
  }

  #keep(key: string, span: Span): void {
    const end = this.#timeKey(span[1]);
    this.#spans.put(key + end, encodeRow(span));
    if (this.#deadlines !== undefined) this.#timers.add(end, key);
    if (!this.#plan.isFinal) this.#note(key, span, 1);
  }

  #note(key: string, span: Span, sign: 1 | -1): void {
    for (const [row, weight] of this.#rowsIn(key, span))
      this.#changes.add(extended(row, span), sign * weight);
  }
}

function merged(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const [start, end] of spans.toSorted(([a], [b]) => compare(a, b))) {
    const last = result.at(-1);
    if (last === undefined || start >= last[1]) result.push([start, end]);
    else if (end > last[1]) last[1] = end;
  }
  return result;
}

function compare(a: Int, b: Int): number {
  return a < b ? -1 : Number(a > b);
}
