/** Top N and deduplication. If no row is ever taken back, it keeps only the rows that it has emitted. */
import { isAppendOnly } from '../plan/properties.ts';
import { type Rank, typesOf } from '../plan/relation.ts';
import { Bag } from '../state/bag.ts';
import { Changes } from '../state/changes.ts';
import { AFTER, KeyFormat } from '../state/key-format.ts';
import { encodeRow } from '../state/row-format.ts';
import type { Budget } from '../state/tables.ts';
import type { Row } from '../values/value.ts';
import { type Context, Deadlines, type Emit, type Operator } from './operator.ts';

interface Candidate {
  /** The keys of its partition and of its order. */
  readonly place: string;
  readonly row: Row;
  readonly weight: number;
}

interface Ranked extends Candidate {
  readonly rank: number;
}

interface Partition {
  /** As of the last flush. */
  readonly before: readonly Ranked[];
  /** Sorted. Only used if no row is taken back. */
  top: readonly Ranked[];
}

export class RankOperator implements Operator {
  readonly inputs = [this.#add.bind(this)];
  readonly #plan: Rank;
  readonly #emit: Emit;
  readonly #isAppendOnly: boolean;
  readonly #partition: KeyFormat;
  readonly #place: KeyFormat;
  readonly #deadlines: Deadlines | undefined;
  readonly #rows: Bag;
  readonly #changed = new Map<string, Partition>();
  readonly #changes = new Changes();

  constructor(plan: Rank, context: Context, emit: Emit) {
    const { input, order, expiry } = plan;
    const types = typesOf(input);
    // With the time first, the partitions are in the order in which they expire.
    const time = expiry?.time.op === 'column' ? [expiry.time.index] : [];
    const partition = [...new Set([...time, ...plan.partition])];
    this.#plan = plan;
    this.#emit = emit;
    this.#isAppendOnly = isAppendOnly(input);
    this.#partition = new KeyFormat(partition, types);
    this.#place = new KeyFormat([...partition, ...order], types);
    this.#deadlines = expiry && new Deadlines(expiry, context);
    this.#rows = new Bag(context.openTable());
  }

  flush(): void {
    for (const [key, { before, top }] of this.#changed) {
      if (this.#isAppendOnly && top === before) continue;
      const after = this.#isAppendOnly ? top : this.#storedTop(key);
      if (this.#isAppendOnly) this.#store(before, after);
      for (const each of before) this.#note(each, -1);
      for (const each of after) this.#note(each, 1);
      this.#changes.drain(this.#emit);
    }
    this.#changed.clear();
  }

  expire(watermarkMs: number, budget: Budget): boolean {
    return this.#rows.table.deleteRange('', this.#deadlines?.endAt(watermarkMs) ?? '', budget);
  }

  #add(row: Row, weight: number): void {
    const key = this.#partition.keyOf(row);
    const partition = this.#changed.get(key) ?? this.#open(key);
    const place = this.#place.keyOf(row);
    if (!this.#isAppendOnly) return this.#rows.add(place, row, weight);
    const { top } = partition;
    const last = top.at(-1);
    if (last !== undefined && place > last.place && this.#rankAfter(last) > this.#plan.limit)
      return;
    // Rows of one place are in the order of their bytes, as in the table.
    const index = top.findLastIndex(
      (each) =>
        each.place < place || (each.place === place && encodeRow(each.row) <= encodeRow(row)),
    );
    partition.top = this.#ranked(top.toSpliced(index + 1, 0, { place, row, weight, rank: 0 }));
  }

  #open(key: string): Partition {
    const before = this.#storedTop(key);
    const partition = { before, top: before };
    this.#changed.set(key, partition);
    return partition;
  }

  #storedTop(key: string): Ranked[] {
    return this.#ranked(
      this.#rows
        .entries(key, key + AFTER)
        .map(({ key, start, row, weight }) => ({ place: key.slice(0, start), row, weight })),
    );
  }

  /** The first of these, up to the limit. With `row_number`, `rank` is that of the first copy of a row. */
  #ranked(sorted: Iterable<Candidate>): Ranked[] {
    const { limit, function: name } = this.#plan;
    const top: Ranked[] = [];
    let count = 0;
    for (const { place, row, weight } of sorted) {
      const last = top.at(-1);
      let rank = count + 1;
      if (last !== undefined && name !== 'row_number' && last.place === place) rank = last.rank;
      else if (name === 'dense_rank') rank = (last?.rank ?? 0) + 1;
      if (rank > limit) break;
      const kept = name === 'row_number' ? Math.min(weight, limit - count) : weight;
      top.push({ place, row, weight: kept, rank });
      count += weight;
      if (name === 'row_number' && count >= limit) break;
    }
    return top;
  }

  /** At least this is the rank of a row that follows. */
  #rankAfter({ rank, weight }: Ranked): number {
    return rank + (this.#plan.function === 'dense_rank' ? 1 : weight);
  }

  #store(before: readonly Ranked[], after: readonly Ranked[]): void {
    // A row that has stayed is the same object.
    const weights = new Map<Row, { place: string; weight: number }>();
    for (const { row, place, weight } of before) weights.set(row, { place, weight: -weight });
    for (const { row, place, weight } of after)
      weights.set(row, { place, weight: weight + (weights.get(row)?.weight ?? 0) });
    for (const [row, { place, weight }] of weights)
      if (weight !== 0) this.#rows.add(place, row, weight);
  }

  #note({ row, weight, rank }: Ranked, sign: 1 | -1): void {
    const { isNumbered, function: name } = this.#plan;
    if (isNumbered && name === 'row_number')
      for (let copy = 0; copy < weight; copy++) this.#changes.add([...row, rank + copy], sign);
    else this.#changes.add([...row, isNumbered ? rank : null], sign * weight);
  }
}
