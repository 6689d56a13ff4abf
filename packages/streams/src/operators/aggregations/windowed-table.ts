/** The table of a windowed aggregation. Its store is keyed by key and window start. */
import type { StoreDefinition } from '../../stores/definition.ts';
import type { WindowStore } from '../../stores/window-store.ts';
import type { Windowed } from '../../time/windowed.ts';
import type { OperatorContext } from '../../topology/operator.ts';
import type { TableSource, ValueGetter } from '../tables/table.ts';

/** When the aggregate of a window is passed on: at each update, or once, after the window has closed. */
export type EmitStrategy = 'on-window-update' | 'on-window-close';

export class WindowedTable<Key, Value> implements TableSource<Windowed<Key>, Value> {
  readonly store: StoreDefinition<WindowStore<Key, Value>>;
  readonly emit: EmitStrategy;
  sendsOldValues = false;

  constructor(store: StoreDefinition<WindowStore<Key, Value>>, emit: EmitStrategy) {
    this.store = store;
    this.emit = emit;
  }

  stores(): readonly string[] {
    return [this.store.name];
  }

  getter(context: OperatorContext<never, never>): ValueGetter<Windowed<Key>, Value> {
    const store = context.store(this.store);
    return {
      get: ({ key, startMs }) => store.get(key, startMs),
      get foundTimestamp() {
        return store.foundTimestamp;
      },
    };
  }

  sendOldValues(): boolean {
    this.sendsOldValues = true;
    return true;
  }
}
