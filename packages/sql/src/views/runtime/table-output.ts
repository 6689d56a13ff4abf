/** The rows of a materialized view by key, and the records that keep its topic equal to them. */
import type { Buffer } from 'node:buffer';
import { type Context, type Operator, skip, testOf, valuesOf } from '../operators/operator.ts';
import type { Plan } from '../plan/plan.ts';
import { at } from '../plan/relation.ts';
import type { OutputEncoder } from '../records/output-encoder.ts';
import { KeyMap } from '../state/key-map.ts';
import { encodeRow } from '../state/row-format.ts';
import type { Budget } from '../state/tables.ts';
import { picker } from '../values/unrolled.ts';
import { isSameRow, type Row } from '../values/value.ts';
import type { OutputRows, Run } from './output-rows.ts';
import { tableKeyOf } from './stages.ts';

export type Encoder = Pick<OutputEncoder, 'key' | 'value'>;
export type Write = (key: Buffer | null, value: Buffer | null) => void;

interface Entry {
  readonly key: Row;
  readonly before: readonly Run[];
  readonly now: Run[];
}

export class TableOutput implements Operator {
  readonly inputs = [this.#add.bind(this)];
  readonly #plan: Plan;
  readonly #context: Context;
  readonly #encoder: Encoder;
  /** `undefined` while another version of the view has the topic. */
  readonly #write: Write | undefined;
  readonly #keyOf: (row: Row) => Row;
  readonly #holds: (row: Row, weight: number) => boolean;
  readonly #values: (row: Row, weight: number) => Row | undefined;
  readonly #rows: OutputRows;
  readonly #changed = new KeyMap<Entry>();

  constructor(
    plan: Plan,
    context: Context,
    rows: OutputRows,
    encoder: Encoder,
    write: Write | undefined,
  ) {
    this.#plan = plan;
    this.#context = context;
    this.#encoder = encoder;
    this.#write = write;
    this.#keyOf = picker(tableKeyOf(plan));
    this.#holds = testOf(plan.output.conditions, context);
    this.#values = valuesOf(plan.output.values, context);
    this.#rows = rows;
  }

  flush(): void {
    this.#changed.drain((bytes, { key, before, now }) =>
      this.#rows.close(bytes, key, before, now, this.#tell),
    );
  }

  /** As of the last flush. */
  rowsOf(key: Row): Row[] {
    return this.#shown(this.#rows.runsOf(key), -1).flatMap(([row, count]) =>
      Array.from({ length: count }, () => row),
    );
  }

  /** Writes the rows after a place again. Returns the place to go on after, or `undefined` at the end. */
  rewrite(after: string, budget: Budget): string | undefined {
    let last: string | undefined = after;
    while (last !== undefined && budget.left-- > 0) last = this.#rows.tellAfter(last, this.#tell);
    return last;
  }

  #add(row: Row, weight: number): void {
    const key = this.#keyOf(row);
    const bytes = encodeRow(key);
    let entry = this.#changed.get(bytes);
    if (entry === undefined) {
      const before = this.#rows.open(bytes);
      entry = this.#changed.add(bytes, { key, before, now: before.slice() });
    }
    let index = entry.now.length - 1;
    while (index >= 0 && !isSameRow(at(entry.now, index)[0], row)) index--;
    const count = index < 0 ? weight : weight + at(entry.now, index)[1];
    if (index < 0) entry.now.push([row, count]);
    else if (count === 0) entry.now.splice(index, 1);
    else entry.now[index] = [row, count];
  }

  readonly #tell = (key: Row, before: readonly Run[], now: readonly Run[]): void =>
    this.#writeChanges(key, this.#shown(before, -1), this.#shown(now, 1));

  /** With the view's own columns. A negative `weight` keeps a bad row from being reported again. */
  #shown(runs: readonly Run[], weight: number): Run[] {
    const { numbersCopies } = this.#plan.output;
    const shown: Run[] = [];
    for (const [row, count] of numbersCopies || runs.length < 2 ? runs : runs.slice(-1)) {
      const values = this.#holds(row, weight) ? this.#values(row, weight) : undefined;
      if (values !== undefined) shown.push([values, numbersCopies ? count : 1]);
    }
    return shown;
  }

  /** Walks both lists by the numbers of the copies, and writes those whose row differs. */
  #writeChanges(key: Row, before: readonly Run[], now: readonly Run[]): void {
    let oldIndex = 0;
    let newIndex = 0;
    let oldEnd = before[0]?.[1] ?? Infinity;
    let newEnd = now[0]?.[1] ?? Infinity;
    for (let copy = 0; oldIndex < before.length || newIndex < now.length;) {
      const oldRow = before[oldIndex]?.[0];
      const newRow = now[newIndex]?.[0];
      const end = Math.min(oldEnd, newEnd);
      if (oldRow === undefined || newRow === undefined || !isSameRow(oldRow, newRow))
        for (; copy < end; copy++) this.#writeRow(key, copy, newRow);
      copy = end;
      if (oldEnd === end) oldEnd += before[++oldIndex]?.[1] ?? Infinity;
      if (newEnd === end) newEnd += now[++newIndex]?.[1] ?? Infinity;
    }
  }

  #writeRow(key: Row, copy: number, row: Row | undefined): void {
    if (this.#write === undefined) return;
    let keyBytes: Buffer | null | undefined;
    let value: Buffer | null = null;
    try {
      keyBytes = this.#encoder.key(key, copy);
      if (row !== undefined) value = this.#encoder.value(row);
    } catch (error) {
      skip(this.#context, error, row === undefined ? -1 : 1);
    }
    if (keyBytes !== undefined) this.#write(keyBytes, value);
  }
}
