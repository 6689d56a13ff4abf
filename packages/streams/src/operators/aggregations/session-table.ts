/** The table of the aggregates of sessions. The time of a session is its end. */
import type { StoreDefinition } from '../../stores/definition.ts';
import type { SessionStore } from '../../stores/session-store.ts';
import type { Windowed } from '../../time/windowed.ts';
import type { OperatorContext } from '../../topology/operator.ts';
import type { TableSource, ValueGetter } from '../tables/table.ts';
import type { EmitStrategy } from './windowed-table.ts';

export class SessionTable<Key, Value> implements TableSource<Windowed<Key>, Value> {
  readonly store: StoreDefinition<SessionStore<Key, Value>>;
  readonly emit: EmitStrategy;
  sendsOldValues = false;

  constructor(store: StoreDefinition<SessionStore<Key, Value>>, emit: EmitStrategy) {
    this.store = store;
    this.emit = emit;
  }

  stores(): readonly string[] {
    return [this.store.name];
  }

  getter(context: OperatorContext<never, never>): ValueGetter<Windowed<Key>, Value> {
    const store = context.store(this.store);
    const getter = {
      foundTimestamp: -1,
      get(window: Windowed<Key>): Value | null {
        getter.foundTimestamp = window.endMs;
        return store.get(window);
      },
    };
    return getter;
  }

  sendOldValues(): boolean {
    this.sendsOldValues = true;
    return true;
  }
}
