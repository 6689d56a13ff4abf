/** The forms of dates, times and intervals, to the microsecond. */
import type { Schema } from '@odradek/connect';
import { withoutTrailingZeros } from '../capture/types.ts';
import { debezium, timeOf } from '../jdbc/kinds.ts';
import type { TimeZone } from '../jdbc/time-zone.ts';
import { parseInterval } from '../postgresql/literals.ts';
import { DAY_MS, isoText, microsOf, microsOfTime } from '../sql/time.ts';
import type { Form } from './form.ts';

/** Events have times at or beyond the limit of `Date` for infinity. */
const INFINITE_MICROS = 8_640_000_000_000_000_000n;
const DAY_MICROS = DAY_MS * 1000;

/** Also for dates. `zone` is that of a column which holds instants as local times. */
export function timestampForm(zone: TimeZone | undefined): Form {
  const ofText = (text: string): string =>
    text.endsWith('infinity') ? text : timestampText(microsOf(text));
  const ofInstant = (micros: bigint): string =>
    timestampText(micros + BigInt(zone?.offsetMsAt(Number(micros / 1000n)) ?? 0) * 1000n);
  return {
    ofCell: ofText,
    ofValue(value, schema) {
      const isDate = timeOf(schema)?.kind === 'date';
      if (value instanceof Date)
        return (isDate ? timestampText : ofInstant)(BigInt(+value) * 1000n);
      if (typeof value === 'string')
        return schema?.name === debezium.zonedTimestamp && value.endsWith('Z')
          ? ofInstant(microsOf(value))
          : ofText(value);
      const micros = microsOfCount(value, schema);
      if (micros === undefined) return undefined;
      return timeOf(schema)?.isInstant === true ? ofInstant(micros) : timestampText(micros);
    },
  };
}

export const timeForm: Form = {
  ofCell: timeText,
  ofValue(value, schema) {
    if (value instanceof Date) return String(value.getTime() * 1000);
    return typeof value === 'string' ? timeText(value) : microsOfCount(value, schema)?.toString();
  },
};

export const durationForm: Form = {
  ofCell: durationText,
  ofValue(value, schema) {
    if (typeof value === 'string') return durationText(value);
    if (timeOf(schema)?.kind === 'time') return `0 0 ${timeForm.ofValue(value, schema)}`;
    return schema?.name === debezium.duration ? `0 0 ${value}` : undefined;
  },
};

function microsOfCount(value: unknown, schema: Schema | undefined): bigint | undefined {
  const unitNanos = timeOf(schema)?.unitNanos;
  if (unitNanos === undefined || (typeof value !== 'number' && typeof value !== 'bigint'))
    return undefined;
  return (BigInt(value) * unitNanos) / 1000n;
}

function timestampText(micros: bigint): string {
  if (micros >= INFINITE_MICROS) return 'infinity';
  if (micros <= -INFINITE_MICROS) return '-infinity';
  return withoutTrailingZeros(isoText(micros)).replace(/T00:00:00$/, '');
}

/** A time with an offset is taken in UTC. */
function timeText(text: string): string {
  const [time = 0, offset] = text
    .replace(/Z$/, '+00')
    .split(/(?=[+-])/)
    .map(microsOfTime);
  return String(offset === undefined ? time : (time - offset + DAY_MICROS) % DAY_MICROS);
}

/** Months, days and microseconds, which PostgreSQL keeps apart. */
function durationText(text: string): string {
  const [years = 0, months = 0, days = 0, hours = 0, minutes = 0, seconds = 0] =
    parseInterval(text);
  const micros = BigInt(hours * 60 + minutes) * 60_000_000n + BigInt(Math.round(seconds * 1e6));
  return `${years * 12 + months} ${days} ${micros}`;
}
