/** Casts between dates, times and timestamps. */
import type { SqlType } from '../../../model/types.ts';
import type { Int } from '../../values/value.ts';
import { isOf } from '../definition.ts';
import { divideDown, divideRounding, multiply } from '../integers.ts';
import {
  clockOf,
  dayOf,
  INFINITE_DATE,
  INFINITE_TIME,
  isInfinite,
  isInfiniteDate,
  isTime,
  timeOf,
} from '../time/calendar.ts';
import { type Zone, zoneOf } from '../time/zone.ts';
import type { Conversion } from './conversion.ts';

type Step = (time: Int) => Int | undefined;

export function timeConversion(from: SqlType, to: SqlType, zone: Zone): Conversion | undefined {
  // Between two instants, the zone does not matter.
  const clock = [from, to].every(({ kind }) => kind.startsWith('timestamptz'))
    ? zoneOf('UTC')
    : zone;
  const read = toLocal(from, to, clock);
  const write = fromLocal(to, clock);
  if (read === undefined || write === undefined) return undefined;
  const isSourceInfinite = from.kind === 'date' ? isInfiniteDate : isInfinite;
  const infinity = to.kind === 'date' ? INFINITE_DATE : INFINITE_TIME;
  return (time: number) => {
    if (!isSourceInfinite(time)) return write(read(time));
    if (to.kind === 'time') return undefined;
    return time > 0 ? infinity : -infinity;
  };
}

export function nanosecondsWithin(nanos: Int): Int | undefined {
  return nanos > -INFINITE_TIME && nanos < INFINITE_TIME ? nanos : undefined;
}

function toLocal(from: SqlType, to: SqlType, zone: Zone): ((time: number) => Int) | undefined {
  switch (from.kind) {
    case 'date':
      return to.kind === 'time' ? undefined : (days) => timeOf(days);
    case 'timestamp':
      return (time) => time;
    case 'timestamptz':
      return isOf(to, 'date|timestamp|timestamptz_ns')
        ? (instant) => zone.toLocal(instant)
        : undefined;
    case 'timestamp_ns':
      if (to.kind === 'date') return (nanos) => divideDown(nanos, 1000);
      return to.kind === 'timestamp' ? (nanos) => divideRounding(nanos, 1000) : undefined;
    case 'timestamptz_ns':
      return to.kind === 'timestamptz' ? (nanos) => divideRounding(nanos, 1000) : undefined;
    default:
      return undefined;
  }
}

function fromLocal(to: SqlType, zone: Zone): Step | undefined {
  const within: Step = (time) => (isTime(time) ? time : undefined);
  switch (to.kind) {
    case 'date':
      return dayOf;
    case 'time':
      return clockOf;
    case 'timestamp':
      return within;
    case 'timestamptz':
      return (local) => (isTime(local) ? within(zone.toInstant(local)) : undefined);
    case 'timestamp_ns':
      return (local) => nanosecondsWithin(multiply(local, 1000));
    case 'timestamptz_ns':
      return (local) => nanosecondsWithin(multiply(zone.toInstant(local), 1000));
    default:
      return undefined;
  }
}
