/** Rows in memory, column by column. Records become such rows, and so do the files that are merged. */
import { assert } from '@odradek/world/assert';
import type { Layout } from './layout.ts';
import { Leaf } from './leaf.ts';

/** Pairs of a first row and the row after the last, ascending. */
export type Runs = number[];

export class Rows {
  readonly layout: Layout;
  readonly leaves: readonly Leaf[];
  count: number;

  constructor(layout: Layout, leaves?: readonly Leaf[], count = 0) {
    this.layout = layout;
    this.leaves = leaves ?? layout.columns.map((column) => new Leaf(column));
    this.count = count;
  }

  get byteSize(): number {
    return this.leaves.reduce((sum, leaf) => sum + leaf.size + 2 * leaf.count, 0);
  }

  leafOf(id: number): Leaf | undefined {
    return this.leaves.find(({ column }) => column.id === id);
  }

  append(source: Rows, runs: Readonly<Runs>): void {
    assert(source.layout.tag === this.layout.tag, 'joined rows have the same columns');
    const count = rowCountOf(runs);
    for (const [index, leaf] of this.leaves.entries()) {
      const from = source.leaves[index] as Leaf;
      if (count === source.count) leaf.appendAll(from);
      else leaf.appendRows(from, runs);
    }
    this.count += count;
  }
}

export function addRow(runs: Runs, row: number): void {
  if (runs[runs.length - 1] === row) runs[runs.length - 1] = row + 1;
  else runs.push(row, row + 1);
}

export function runsOf(count: number, isKept: (row: number) => boolean): Runs {
  const runs: Runs = [];
  for (let row = 0; row < count; row++) if (isKept(row)) addRow(runs, row);
  return runs;
}

function rowCountOf(runs: Readonly<Runs>): number {
  return runs.reduce((sum, row, index) => sum + (index % 2 === 0 ? -row : row), 0);
}
