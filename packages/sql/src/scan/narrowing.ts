/** The offsets that a query reads: those between a topic's ends, narrowed by the query's conditions. */
import type { Admin } from '@odradek/client';
import { type Extent, offsetsAt, type Range } from '@odradek/records';
import type { Bounds } from './bounds.ts';

/** The clock of a new leader may be behind that of the last one by this much. */
const CLOCK_SKEW_MS = 60_000;

/**
 * A record may follow one with a later time, if producers set the times. So an upper bound on the
 * time only ends a range if the broker sets them.
 */
export async function narrowed(
  admin: Admin,
  table: { readonly topic: string; readonly extent: Extent; readonly hasAppendTimes: boolean },
  { partitions, offsets, times }: Bounds,
): Promise<Range[]> {
  const chosen = table.extent.ranges.filter(({ partition }) => partitions(partition));
  const at = (timestamp: number) => offsetsAt(admin, table.topic, chosen, timestamp);
  const hasEnd = table.hasAppendTimes && times.max >= 0 && times.max < Number.MAX_SAFE_INTEGER;
  const [starts, ends] = await Promise.all([
    times.min > 0 ? at(Math.min(times.min, Number.MAX_SAFE_INTEGER)) : undefined,
    hasEnd ? at(times.max + CLOCK_SKEW_MS) : undefined,
  ]);
  return chosen
    .map(({ partition, start, end }) => ({
      partition,
      start: Math.max(start, offsets.min, starts ? (starts.get(partition) ?? end) : start),
      end: Math.min(end, offsets.max + 1, ends?.get(partition) ?? end),
    }))
    .filter(({ start, end }) => start < end);
}
