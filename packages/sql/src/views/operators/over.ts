/**
 * Window functions over frames. Each row is stored with its results and the states of its aggregates. A flush computes
 * the rows whose frames reach a change, and goes on from the state of the row before them.
 */
import { isDeepStrictEqual } from 'node:util';
import { column } from '../plan/expression.ts';
import { at, type Over, typesOf, type WindowCall } from '../plan/relation.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import { KeyMap } from '../state/key-map.ts';
import { encodeRow } from '../state/row-format.ts';
import type { Budget, Table } from '../state/tables.ts';
import { type Row, type Value, widened } from '../values/value.ts';
import { edgeOf, type OpenEdge } from './frame-edges.ts';
import { type FrameWalk, frameWalkOf, type OpenWalk, savesFrames } from './frame-values.ts';
import { type Context, Deadlines, type Emit, type Operator, skip } from './operator.ts';
import {
  type Computed,
  type Entry,
  entryIn,
  PartitionRows,
  storedEntryOf,
} from './partition-rows.ts';

interface Call {
  readonly start: OpenEdge;
  readonly end: OpenEdge;
  readonly walk: OpenWalk;
  /** Set if each frame has all of the one before, so that a row's state stands for all that it has. */
  readonly isCumulative: boolean;
  readonly plan: WindowCall;
}

export class OverOperator implements Operator {
  readonly inputs: readonly Emit[] = [this.#add.bind(this)];
  readonly #context: Context;
  readonly #emit: Emit;
  readonly #table: Table;
  readonly #partition: KeyFormat;
  readonly #order: KeyFormat;
  readonly #calls: readonly Call[];
  readonly #partitionDeadlines: Deadlines | undefined;
  readonly #rowDeadlines: Deadlines | undefined;
  /** By partition, the keys that were added or removed. */
  readonly #changed = new KeyMap<string[]>();
  /** Those of the last flush. */
  #flushed: string[] = [];

  constructor(
    { input, partition, order, calls, expiry, bound }: Over,
    context: Context,
    emit: Emit,
  ) {
    const types = typesOf(input);
    // With the time first, the partitions are in the order in which they expire.
    const time = expiry?.time.op === 'column' ? [expiry.time.index] : [];
    const { index } = at(order, 0);
    this.#context = context;
    this.#emit = emit;
    this.#table = context.openTable('rows of windows');
    this.#partition = new KeyFormat([...new Set([...time, ...partition])], types);
    this.#order = new KeyFormat(order, types);
    this.#partitionDeadlines = expiry && new Deadlines(expiry, context);
    this.#rowDeadlines =
      bound && new Deadlines({ time: column(index, at(types, index)), bound }, context);
    this.#calls = calls.map((plan) => {
      const { start, end } = plan;
      const isSteady = end.type !== 'range' || end.value === end.reach;
      return {
        plan,
        start: edgeOf(start, 'start', order, types),
        end: edgeOf(end, 'end', order, types),
        walk: frameWalkOf(plan, types),
        isCumulative: start.type === 'unbounded' && isSteady && savesFrames(plan, types),
      };
    });
  }

  flush(): void {
    this.#flushed = [];
    this.#changed.drain((partition, changes) => {
      const rows = new PartitionRows(this.#table, partition);
      changes.sort();
      for (const index of this.#calls.keys())
        for (let done = 0; done < changes.length;) done = this.#sweep(rows, index, changes, done);
      for (const entry of rows.entries) this.#store(entry);
      this.#flushed.push(partition);
    });
  }

  /** A partition that gets no rows keeps its last ones anyway, so only those that have changed are cut. */
  expire(watermarkMs: number, budget: Budget): boolean {
    const finalEnd = this.#rowDeadlines?.endAt(watermarkMs);
    if (finalEnd !== undefined)
      for (const partition of this.#flushed)
        this.#table.deleteRange(partition, this.#firstNeeded(partition, finalEnd), budget);
    const end = this.#partitionDeadlines?.endAt(watermarkMs);
    return end === undefined || this.#table.deleteRange('', end, budget);
  }

  #add(row: Row, weight: number): void {
    const table = this.#table;
    const partition = this.#partition.keyOf(row);
    const start = partition + this.#order.keyOf(row);
    const place = start + encodeRow(row);
    const changes = this.#changed.get(partition) ?? this.#changed.add(partition, []);
    for (let copy = 0; copy < weight; copy++)
      changes.push(table.append(place, storedEntryOf(start.length, null)));
    for (let copy = 0; copy > weight; copy--) {
      const key = table.last(place, place + AFTER);
      if (key === undefined) return;
      const before = resultRowOf(row, entryIn(table, key).stored);
      if (before !== undefined) this.#emit(before, -1);
      table.put(key, undefined);
      changes.push(key);
    }
  }

  /** Computes one call for the rows around the change at `first`. Returns the index of the next one that is apart from them. */
  #sweep(rows: PartitionRows, index: number, changes: readonly string[], first: number): number {
    const call = at(this.#calls, index);
    const [startOf, endOf, walk] = [call.start(rows), call.end(rows), call.walk(rows)];
    const previous = lastUnchanged(rows, call, at(changes, first));
    if (previous !== undefined) {
      const entry = rows.entryAt(previous);
      const saved = (entry.computed?.[index] ?? entry.stored?.[index])?.[0] ?? null;
      walk.resume(frameOf(startOf(entry).place, endOf(entry).place), saved);
    }
    let next = first;
    for (
      let key = previous === undefined ? rows.from(rows.start) : rows.after(previous);
      key !== undefined;
      key = rows.after(key)
    ) {
      const entry = rows.entryAt(key);
      const [start, end] = [startOf(entry), endOf(entry)];
      next = indexFrom(changes, next, lower(key, start.reach));
      const change = changes[next];
      if (change === undefined || (change > key && change >= end.reach)) return next;
      const state = walk.moveTo(frameOf(start.place, end.place));
      (entry.computed ??= [...(entry.stored ?? [])])[index] = this.#computed(walk, state, entry);
      if (call.isCumulative && isDeepStrictEqual(state, entry.stored?.[index]?.[0]))
        next = indexFrom(changes, next, lower(key, end.place));
    }
    return changes.length;
  }

  #computed(walk: FrameWalk, state: Value, entry: Entry): Computed {
    try {
      return [state, walk.result(entry)];
    } catch (error) {
      return skip(this.#context, error, 1) ?? [state];
    }
  }

  #store({ key, start, row, stored, computed }: Entry): void {
    if (computed === undefined) return;
    this.#table.put(key, storedEntryOf(start, computed));
    const [before, after] = [resultRowOf(row, stored), resultRowOf(row, computed)];
    if (before !== undefined && isDeepStrictEqual(before, after)) return;
    if (before !== undefined) this.#emit(before, -1);
    if (after !== undefined) this.#emit(after, 1);
  }

  /** All changes will come after the last final row, and a sweep begins with the frames of that. */
  #firstNeeded(partition: string, finalEnd: string): string {
    const rows = new PartitionRows(this.#table, partition);
    let last = rows.before(partition + finalEnd);
    for (const call of this.#calls) last &&= lastUnchanged(rows, call, last + AFTER);
    if (last === undefined) return partition;
    const entry = rows.entryAt(last);
    return this.#calls.reduce((first, { plan, start, end, isCumulative }) => {
      // The end of a frame that is counted in rows is found by its last row.
      const lastRow = plan.end.type === 'rows' ? rows.before(end(rows)(entry).place) : undefined;
      const ownEnd = lastRow ?? end(rows)(entry).place;
      return lower(first, isCumulative ? ownEnd : lower(ownEnd, start(rows)(entry).reach));
    }, last);
  }
}

/** The last row before a change whose frame does not reach it. */
function lastUnchanged(
  rows: PartitionRows,
  { plan, end }: Call,
  change: string,
): string | undefined {
  if (plan.end.type === 'unbounded') return undefined;
  let key = rows.before(change);
  if (plan.end.type === 'rows') return key && rows.moved(key, -Math.max(0, plan.end.offset));
  const endOf = end(rows);
  while (key !== undefined && endOf(rows.entryAt(key)).reach > change) key = rows.before(key);
  return key;
}

function frameOf(start: string, end: string) {
  return { start, end: end < start ? start : end };
}

/** Of the first change from `first` on that is not below a key. */
function indexFrom(changes: readonly string[], first: number, key: string): number {
  let index = first;
  while (index < changes.length && at(changes, index) < key) index++;
  return index;
}

function lower(a: string, b: string): string {
  return a < b ? a : b;
}

/** `undefined` for a row that is new, or for which a function has failed. */
function resultRowOf(row: Row, computed: readonly Computed[] | null): Row | undefined {
  if (computed === null || computed.some((each) => each.length < 2)) return undefined;
  const result = widened(row, computed.length);
  for (const [index, each] of computed.entries()) result[row.length + index] = each[1] ?? null;
  return result;
}
