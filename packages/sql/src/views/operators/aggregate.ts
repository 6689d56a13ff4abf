/** `GROUP BY` and `DISTINCT`. A group is read, emitted and stored once for each flush, however many rows it gets. */
import { assert } from '@odradek/world/assert';
import { isAppendOnly } from '../plan/properties.ts';
import { type Aggregate, typesOf } from '../plan/relation.ts';
import { KeyFormat } from '../state/key-format.ts';
import { KeyMap } from '../state/key-map.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Budget, Table } from '../state/tables.ts';
import { type Row, type Value, widened } from '../values/value.ts';
import { type Accumulator, accumulatorsOf, adderOf } from './accumulators.ts';
import type { Combined } from './combine.ts';
import { type Context, Deadlines, type Emit, type Operator, skip } from './operator.ts';

type Group = [rowCount: number, keys: Row, states: Value[], emitted: Row | null];

export type Takes = 'rows' | 'combined rows';

export class AggregateOperator implements Operator {
  readonly inputs: readonly Emit[];
  readonly #plan: Aggregate;
  readonly #context: Context;
  readonly #emit: Emit;
  readonly #format: KeyFormat;
  readonly #deadlines: Deadlines | undefined;
  readonly #groups: Table;
  readonly #entryTables: Table[] = [];
  readonly #accumulators: readonly Accumulator[];
  readonly #accumulate: ReturnType<typeof adderOf>;
  readonly #changed = new KeyMap<Group>();
  #expiredEnd = '';

  constructor(plan: Aggregate, context: Context, emit: Emit, takes: Takes) {
    const { input, keyCount, calls, expiry } = plan;
    const types = typesOf(input);
    this.inputs = [(takes === 'rows' ? this.#add : this.#merge).bind(this)];
    this.#plan = plan;
    this.#context = context;
    this.#emit = emit;
    this.#deadlines = expiry && new Deadlines(expiry, context);
    // With the time first, the groups are in the order in which they expire.
    const time = expiry?.time.op === 'column' ? [expiry.time.index] : [];
    this.#format = new KeyFormat(
      [...new Set([...time, ...types.slice(0, keyCount).keys()])],
      types,
    );
    this.#groups = context.openTable('groups');
    const openTable = (name: string): Table => {
      const table = context.openTable(name);
      this.#entryTables.push(table);
      return table;
    };
    const parts = { types, isAppendOnly: isAppendOnly(input), openTable };
    this.#accumulators = accumulatorsOf(calls, parts);
    this.#accumulate = adderOf(this.#accumulators);
    // Without keys there is a result even if no row ever comes.
    if (keyCount === 0 && context.ownsEmptyKey && this.#groups.get('') === undefined)
      this.#open('', []);
  }

  flush(): void {
    const { keyCount, isFinal } = this.#plan;
    this.#changed.drain((key, group) => {
      const exists = group[0] > 0 || keyCount === 0;
      if (!isFinal) this.#update(group, exists ? this.#resultOf(key, group) : null);
      this.#groups.put(key, exists ? encodeRow(group) : undefined);
    });
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    const end = this.#deadlines?.endAt(watermarkMs);
    if (end === undefined) return true;
    this.#expiredEnd = end;
    return (
      this.#groups.deleteRange('', end, budget, this.#plan.isFinal ? this.#close : undefined) &&
      this.#entryTables.every((table) => table.deleteRange('', end, budget))
    );
  }

  #add(row: Row, weight: number): void {
    const key = this.#format.keyOf(row);
    const group = this.#changed.get(key) ?? this.#open(key, row);
    group[0] += weight;
    this.#accumulate(group[2], row, weight, key);
  }

  #merge(row: Row): void {
    const key = this.#format.keyOf(row);
    const group = this.#changed.get(key) ?? this.#open(key, row);
    const { 0: rowCount, 1: others } = row[this.#plan.keyCount] as Combined;
    const states = group[2];
    group[0] += rowCount;
    for (let index = 0; index < states.length; index++)
      states[index] =
        this.#accumulators[index]?.merge?.(states[index] ?? null, others[index] ?? null) ?? null;
  }

  #open(key: string, row: Row): Group {
    assert(key >= this.#expiredEnd, 'no row comes for a window that has closed');
    const stored = this.#groups.get(key);
    const group: Group =
      stored === undefined
        ? [
            0,
            row.slice(0, this.#plan.keyCount),
            this.#accumulators.map((each) => each.initial()),
            null,
          ]
        : (decodeRow(stored) as Group);
    return this.#changed.add(key, group);
  }

  #update(group: Group, result: Row | null): void {
    const before = group[3];
    group[3] = result;
    if (before !== null && result?.every((value, index) => Object.is(value, before[index]))) return;
    if (before !== null) this.#emit(before, -1);
    if (result !== null) this.#emit(result, 1);
  }

  readonly #close = (key: string): boolean => {
    const result = this.#resultOf(key, decodeRow(this.#groups.get(key) ?? '') as Group);
    if (result !== null) this.#emit(result, 1);
    return true;
  };

  #resultOf(key: string, { 1: keys, 2: states }: Group): Row | null {
    const accumulators = this.#accumulators;
    const result = widened(keys, accumulators.length);
    try {
      for (let index = 0; index < accumulators.length; index++)
        result[keys.length + index] =
          accumulators[index]?.result(states[index] ?? null, key) ?? null;
      return result;
    } catch (error) {
      return skip(this.#context, error, 1) ?? null;
    }
  }
}
