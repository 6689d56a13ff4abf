/** The store, the table and the operator of a windowed aggregation. */

import {
  aggregatedBySession,
  type SessionAggregation,
} from '../../operators/aggregations/session-aggregate.ts';
import { SessionTable } from '../../operators/aggregations/session-table.ts';
import { aggregatedBySliding } from '../../operators/aggregations/sliding-window-aggregate.ts';
import { aggregatedByTime } from '../../operators/aggregations/time-window-aggregate.ts';
import { type EmitStrategy, WindowedTable } from '../../operators/aggregations/windowed-table.ts';
import type { TableSource } from '../../operators/tables/table.ts';
import type { Serde } from '../../records/serde.ts';
import type { Store, StoreDefinition } from '../../stores/definition.ts';
import { sessionStore } from '../../stores/session-store.ts';
import type { StoreKind } from '../../stores/store-kind.ts';
import { windowStoreOfKind } from '../../stores/window-store.ts';
import { LocalDayWindows } from '../../time/local-day-windows.ts';
import { sessionWindowed, timeWindowed, type Windowed } from '../../time/windowed.ts';
import type { SessionWindows, SlidingWindows, TimeWindows } from '../../time/windows.ts';
import type { OperatorSupplier } from '../../topology/operator.ts';
import type { MaterializedWindows } from '../options.ts';
import { aggregateSerde } from './aggregate-serde.ts';

/** What one aggregation adds to the topology; those of a cogroup share a store. */
interface WindowAggregation<Key, Value, Aggregate> {
  readonly source: TableSource<Windowed<Key>, Aggregate>;
  readonly operator: () => OperatorSupplier<Key | null, Value, Windowed<Key>, Aggregate | null>;
}

export interface WindowTiming {
  /** How long after its end a window is final. */
  readonly graceMs: number;
  readonly openMs: number;
  readonly delayMs: number;
}

interface WindowAggregations<Key, Aggregate> {
  readonly store: StoreDefinition<Store>;
  readonly key: Serde<Windowed<Key>>;
  readonly timing: WindowTiming;
  with<Value>(
    aggregation: SessionAggregation<Key, Value, Aggregate>,
  ): WindowAggregation<Key, Value, Aggregate>;
}

interface StoreParts<Key, Aggregate> {
  readonly name: string;
  readonly key: Serde<Key>;
  readonly value: Serde<Aggregate>;
  readonly options: MaterializedWindows<unknown, unknown>;
  readonly emit: EmitStrategy;
}

export function aggregationsBy<Key, Aggregate>(
  windows: TimeWindows | SlidingWindows | SessionWindows,
  parts: StoreParts<Key, Aggregate>,
): WindowAggregations<Key, Aggregate> {
  return windows.type === 'session' ? bySession(windows, parts) : byTime(windows, parts);
}

function byTime<Key, Aggregate>(
  windows: TimeWindows | SlidingWindows,
  { name, key, value, options, emit }: StoreParts<Key, Aggregate>,
): WindowAggregations<Key, Aggregate> {
  const { graceMs } = windows;
  const sizeMs = windows.type === 'time' ? windows.sizeMs : windows.differenceMs;
  const neededMs = (windows.type === 'time' ? sizeMs : 2 * sizeMs) + graceMs;
  const retentionMs = retentionOf(name, options, neededMs);
  const { isLogged = true } = options;
  const showsLast = emit === 'on-window-close';
  const kind: StoreKind =
    windows instanceof LocalDayWindows
      ? { type: 'day-windows', timeZone: windows.timeZone }
      : { type: `${windows.type}-windows`, sizeMs };
  const store = windowStoreOfKind(kind, {
    name,
    key,
    value: aggregateSerde(value),
    retentionMs,
    isLogged,
    showsLast,
    emitsOnClose: showsLast,
  });
  return {
    store,
    key: timeWindowed(key, windows.type === 'time' ? windows : sizeMs),
    // A sliding window includes its end, and so closes a millisecond later.
    timing: timingOf(sizeMs, windows.type === 'time' ? graceMs : graceMs + 1, emit),
    with: (aggregation) => {
      const source = new WindowedTable(store, emit);
      const operator = (): ReturnType<typeof aggregatedByTime<Key, never, Aggregate>> =>
        windows.type === 'time'
          ? aggregatedByTime(source, windows, aggregation)
          : aggregatedBySliding(source, windows, aggregation);
      return { source, operator };
    },
  };
}

function bySession<Key, Aggregate>(
  windows: SessionWindows,
  { name, key, value, options, emit }: StoreParts<Key, Aggregate>,
): WindowAggregations<Key, Aggregate> {
  const graceMs = windows.graceMs + windows.gapMs;
  const retentionMs = retentionOf(name, options, graceMs);
  const { isLogged = true } = options;
  const store = sessionStore({
    name,
    key,
    value: aggregateSerde(value),
    retentionMs,
    isLogged,
    // A record at the end of the gap still extends the session.
    showsLast: true,
    emitsOnClose: emit === 'on-window-close',
  });
  return {
    store,
    key: sessionWindowed(key),
    timing: timingOf(0, graceMs + 1, emit),
    with: (aggregation) => {
      const source = new SessionTable(store, emit);
      return { source, operator: () => aggregatedBySession(source, windows, aggregation) };
    },
  };
}

function retentionOf(
  store: string,
  { retentionMs }: MaterializedWindows<unknown, unknown>,
  neededMs: number,
): number {
  if (retentionMs === undefined || retentionMs >= neededMs) return retentionMs ?? neededMs;
  throw new RangeError(`retentionMs of ${store} is ${retentionMs}; its windows need ${neededMs}`);
}

function timingOf(sizeMs: number, graceMs: number, emit: EmitStrategy): WindowTiming {
  const openMs = sizeMs + graceMs;
  return { graceMs, openMs, delayMs: emit === 'on-window-close' ? openMs : 0 };
}
