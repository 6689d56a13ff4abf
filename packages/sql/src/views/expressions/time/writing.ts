/** Times and intervals as DuckDB writes them. */
import type { Int } from '../../values/value.ts';
import { divide, divideDown, modulo, negate, remainder } from '../integers.ts';
import {
  civilOf,
  clockOf,
  dayOf,
  HOUR_US,
  isInfinite,
  isInfiniteDate,
  MINUTE_US,
  SECOND_US,
} from './calendar.ts';
import type { Interval } from './intervals.ts';
import type { Zone } from './zone.ts';

export function padded(value: Int, width = 2): string {
  return width === 2 ? `${value < 10 ? '0' : ''}${value}` : String(value).padStart(width, '0');
}

export function infinityText(value: Int): string {
  return value > 0 ? 'infinity' : '-infinity';
}

export function dateText(days: number): string {
  if (isInfiniteDate(days)) return infinityText(days);
  const { year, month, day } = civilOf(days);
  const text = `${padded(year > 0 ? year : 1 - year, 4)}-${padded(month)}-${padded(day)}`;
  return year > 0 ? text : `${text} (BC)`;
}

export function clockText(micros: Int, nanos = 0): string {
  const rest = Number(remainder(micros, HOUR_US));
  const seconds = Math.floor(rest / SECOND_US) % 60;
  const text = `${padded(divide(micros, HOUR_US))}:${padded(Math.floor(rest / MINUTE_US))}:${padded(seconds)}`;
  const fraction = (rest % SECOND_US) * 1000 + nanos;
  return fraction === 0 ? text : `${text}.${padded(fraction, 9).replace(/0+$/, '')}`;
}

/** With a zone, `time` is an instant, and the text has the offset. */
export function timestampText(time: Int, zone?: Zone, nanos = 0): string {
  if (isInfinite(time)) return infinityText(time);
  const local = zone?.toLocal(time) ?? time;
  const offset =
    zone === undefined ? '' : offsetText(Math.trunc(zone.offsetAt(time) / MINUTE_US) * MINUTE_US);
  return `${dateText(dayOf(local))} ${clockText(clockOf(local), nanos)}${offset}`;
}

export function nanosecondText(time: Int, zone?: Zone): string {
  if (isInfinite(time)) return infinityText(time);
  return timestampText(divideDown(time, 1000), zone, Number(modulo(time, 1000)));
}

export function offsetText(micros: number): string {
  return `${micros < 0 ? '-' : '+'}${clockText(Math.abs(micros)).replace(/(:00)+$/, '')}`;
}

export function intervalText([months, days, micros]: Interval): string {
  const part = (count: number, unit: string) =>
    count === 0 ? [] : [`${count} ${unit}${Math.abs(count) === 1 ? '' : 's'}`];
  const parts = [
    ...part(Math.trunc(months / 12), 'year'),
    ...part(months % 12, 'month'),
    ...part(days, 'day'),
  ];
  if (micros !== 0 || parts.length === 0)
    parts.push(micros < 0 ? `-${clockText(negate(micros))}` : clockText(micros));
  return parts.join(' ');
}
