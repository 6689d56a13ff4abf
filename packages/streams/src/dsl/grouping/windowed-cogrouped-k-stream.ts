/** Several grouped streams that are aggregated by windows into one table. */
import type { Windowed } from '../../time/windowed.ts';
import type { SessionWindows, SlidingWindows, TimeWindows } from '../../time/windows.ts';
import type { KTable } from '../k-table.ts';
import type { MaterializedWindows } from '../options.ts';
import { type DslFactory, requiredSerde } from '../parts.ts';
import type { Member, Merger } from './cogrouped-k-stream.ts';
import { cogroupedTable } from './cogrouped-table.ts';
import { aggregationsBy } from './window-aggregations.ts';

export class TimeWindowedCogroupedKStream<Key, Aggregate> {
  readonly #aggregate: Aggregating<Key, Aggregate>;

  constructor(
    factory: DslFactory,
    members: readonly Member<Key, Aggregate>[],
    windows: TimeWindows | SlidingWindows,
  ) {
    this.#aggregate = (...given) => aggregateBy(factory, members, windows, ...given);
  }

  aggregate(
    initializer: () => Aggregate,
    options: MaterializedWindows<Key, Aggregate> = {},
  ): KTable<Windowed<Key>, Aggregate> {
    return this.#aggregate(options, initializer);
  }
}

export class SessionWindowedCogroupedKStream<Key, Aggregate> {
  readonly #aggregate: Aggregating<Key, Aggregate>;

  constructor(
    factory: DslFactory,
    members: readonly Member<Key, Aggregate>[],
    windows: SessionWindows,
  ) {
    this.#aggregate = (...given) => aggregateBy(factory, members, windows, ...given);
  }

  /** `merger` combines the aggregates of two sessions when a record connects them. */
  aggregate(
    initializer: () => Aggregate,
    merger: Merger<Key, Aggregate>,
    options: MaterializedWindows<Key, Aggregate> = {},
  ): KTable<Windowed<Key>, Aggregate> {
    return this.#aggregate(options, initializer, merger);
  }
}

type Aggregating<Key, Aggregate> = (
  options: MaterializedWindows<Key, Aggregate>,
  initializer: () => Aggregate,
  merger?: Merger<Key, Aggregate>,
) => KTable<Windowed<Key>, Aggregate>;

function aggregateBy<Key, Aggregate>(
  factory: DslFactory,
  members: readonly Member<Key, Aggregate>[],
  windows: TimeWindows | SlidingWindows | SessionWindows,
  ...[options, initializer, merger]: Parameters<Aggregating<Key, Aggregate>>
): KTable<Windowed<Key>, Aggregate> {
  const storeName = options.store ?? factory.graph.storeName('COGROUPKSTREAM-AGGREGATE-');
  const name = options.name ?? storeName;
  const key = requiredSerde<Key>(options.key, 'key', name);
  const value = requiredSerde<Aggregate>(options.value, 'value', name);
  const parts = { name: storeName, key, value, options, emit: 'on-window-update' } as const;
  const aggregations = aggregationsBy(windows, parts);
  const { store, timing } = aggregations;
  return cogroupedTable(factory, members, {
    ...{ name: options.name, store, key: aggregations.key, value, timing },
    add: (member) => aggregations.with(member.aggregation(initializer, merger)),
  });
}
