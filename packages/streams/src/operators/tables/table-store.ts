/** A materialized table. */
import type { TableStore } from '../../stores/table-values.ts';
import type { OperatorContext } from '../../topology/operator.ts';
import type { TableSource, ValueGetter } from './table.ts';

export class StoredTable<Key, Value> implements TableSource<Key, Value> {
  readonly store: TableStore<Key, Value>;
  sendsOldValues = false;

  constructor(store: TableStore<Key, Value>) {
    this.store = store;
  }

  get historyMs(): number | undefined {
    return this.store.changelog.historyMs;
  }

  stores(): readonly string[] {
    return [this.store.name];
  }

  getter(context: OperatorContext<never, never>): ValueGetter<Key, Value> {
    return context.store(this.store);
  }

  sendOldValues(): boolean {
    this.sendsOldValues = true;
    return true;
  }
}
