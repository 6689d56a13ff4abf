/** Top N and deduplication. If no row is ever taken back, only the rows that were emitted are kept. */
import { isAppendOnly } from '../plan/properties.ts';
import { type Rank, typesOf } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { Changes } from '../state/changes.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import { decodeRow, encodeRow } from '../state/row-format.ts';
import type { Table } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

/** `order` is the key by which it sorts within its partition. */
type Candidate = readonly [order: string, row: Row, weight: number];

/** With `row_number`, the rank is that of the first copy of the row. */
type Ranked = readonly [...Candidate, rank: number];

interface Parts {
  readonly plan: Rank;
  readonly table: Table;
  readonly partition: KeyFormat;
  readonly order: KeyFormat;
  readonly emit: Emit;
}

/** Up to this limit, the rows of a partition are one value. */
const LISTED_MAX = 100;

export function rankOperator(plan: Rank, context: Context, emit: Emit): Operator {
  const { input, expiry } = plan;
  const types = typesOf(input);
  // With the time first, the partitions are in the order in which they expire.
  const time = expiry?.time.op === 'column' ? [expiry.time.index] : [];
  const partition = new KeyFormat([...new Set([...time, ...plan.partition])], types);
  const table = context.openTable();
  const parts = { plan, table, partition, order: new KeyFormat(plan.order, types), emit };
  const deadlines = expiry && new Deadlines(expiry, context);
  return {
    ...(isAppendOnly(input) && plan.limit <= LISTED_MAX ? listedTop(parts) : sortedRows(parts)),
    expire: (watermarkMs, budget) =>
      deadlines === undefined || table.deleteRange('', deadlines.endAt(watermarkMs), budget),
  };
}

function listedTop({ plan, table, partition, order, emit }: Parts): Operator {
  const changed = new Map<string, { readonly before: readonly Ranked[]; top: readonly Ranked[] }>();
  const add: Emit = (row, weight) => {
    const key = partition.keyOf(row);
    let entry = changed.get(key);
    if (entry === undefined) {
      const stored = table.get(key);
      const before = stored === undefined ? [] : (decodeRow(stored) as readonly Ranked[]);
      changed.set(key, (entry = { before, top: before }));
    }
    const own = order.keyOf(row);
    const last = entry.top.at(-1);
    if (last !== undefined && own > last[0] && rankAfter(plan, last) > plan.limit) return;
    // Ties are in the order of their bytes, so that the result does not depend on which came first.
    const index = entry.top.findLastIndex(
      (each) => each[0] < own || (each[0] === own && encodeRow(each[1]) <= encodeRow(row)),
    );
    entry.top = ranked(plan, entry.top.toSpliced(index + 1, 0, [own, row, weight, 0]));
  };
  return {
    inputs: [add],
    flush() {
      for (const [key, { before, top }] of changed) {
        if (top === before) continue;
        table.put(key, encodeRow(top));
        // A row that has stayed is the same object.
        const isIn = (others: readonly Ranked[], [, row, weight, rank]: Ranked) =>
          others.some(
            (each) =>
              each[1] === row && each[2] === weight && (!plan.isNumbered || each[3] === rank),
          );
        for (const each of before) if (!isIn(top, each)) emitRanked(plan, each, -1, emit);
        for (const each of top) if (!isIn(before, each)) emitRanked(plan, each, 1, emit);
      }
      changed.clear();
    },
  };
}

function sortedRows({ plan, table, partition, order, emit }: Parts): Operator {
  const bag = new Bag(table);
  const keepsAll = !isAppendOnly(plan.input);
  /** The top of each as of the last flush. */
  const changed = new Map<string, readonly Ranked[]>();
  const changes = new Changes();
  const note: Emit = (row, weight) => changes.add(row, weight);
  const topOf = (key: string) =>
    ranked(
      plan,
      bag
        .entries(key, key + AFTER)
        .map(
          (entry) => [entry.key.slice(key.length, entry.start), entry.row, entry.weight] as const,
        ),
    );
  const add: Emit = (row, weight) => {
    const key = partition.keyOf(row);
    if (!changed.has(key)) changed.set(key, topOf(key));
    bag.add(key + order.keyOf(row), row, weight);
  };
  return {
    inputs: [add],
    flush() {
      for (const [key, before] of changed) {
        const top = topOf(key);
        for (const each of before) emitRanked(plan, each, -1, note);
        for (const each of top) emitRanked(plan, each, 1, note);
        changes.drain(emit);
        if (!keepsAll)
          table.deleteRange(key + (top.at(-1)?.[0] ?? '') + AFTER, key + AFTER, { left: Infinity });
      }
      changed.clear();
    },
  };
}

/** The first of these, up to the limit. */
function ranked({ limit, function: name }: Rank, sorted: Iterable<Candidate | Ranked>): Ranked[] {
  const top: Ranked[] = [];
  let count = 0;
  for (const [order, row, weight] of sorted) {
    const last = top.at(-1);
    let rank = count + 1;
    if (last !== undefined && name !== 'row_number' && last[0] === order) rank = last[3];
    else if (name === 'dense_rank') rank = (last?.[3] ?? 0) + 1;
    if (rank > limit) break;
    top.push([order, row, name === 'row_number' ? Math.min(weight, limit - count) : weight, rank]);
    count += weight;
    if (name === 'row_number' && count >= limit) break;
  }
  return top;
}

/** At least this is the rank of a row that sorts after it. */
function rankAfter(plan: Rank, [, , weight, rank]: Ranked): number {
  return rank + (plan.function === 'dense_rank' ? 1 : weight);
}

function emitRanked(plan: Rank, [, row, weight, rank]: Ranked, sign: 1 | -1, emit: Emit): void {
  if (plan.isNumbered && plan.function === 'row_number')
    for (let copy = 0; copy < weight; copy++) emit([...row, rank + copy], sign);
  else emit([...row, plan.isNumbered ? rank : null], sign * weight);
}
