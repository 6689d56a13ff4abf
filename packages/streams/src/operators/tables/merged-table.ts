/** The table of a cogroup, whose aggregations update one store. */
import type { OperatorContext } from '../../topology/operator.ts';
import type { TableSource, ValueGetter } from './table.ts';

export class MergedTable<Key, Value> implements TableSource<Key, Value> {
  readonly #parents: readonly TableSource<Key, Value>[];

  /** They all have the same store. */
  constructor(parents: readonly TableSource<Key, Value>[]) {
    this.#parents = parents;
  }

  get historyMs(): number | undefined {
    return this.#parents[0]?.historyMs;
  }

  stores(): readonly string[] {
    return Array.from(new Set(this.#parents.flatMap((parent) => parent.stores())));
  }

  getter(context: OperatorContext<never, never>): ValueGetter<Key, Value> {
    const [first] = this.#parents.map((parent) => parent.getter(context));
    if (first === undefined) throw new RangeError('a cogroup has no streams');
    return first;
  }

  sendOldValues(options: { readonly needsStore: boolean }): boolean {
    for (const parent of this.#parents) parent.sendOldValues(options);
    return true;
  }
}
