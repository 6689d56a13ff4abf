/** The directory of a record within that of its topic. */
import {
  type ConfigOf,
  DataError,
  DateFormat,
  isNull,
  type SinkRecord,
  setting,
  toDisplayText,
} from '@odradek/connect';
import { javaClass } from '../tasks/java-class.ts';
import { valueAt } from '../text/json-pointer.ts';

const DAILY = "'year'=YYYY/'month'=MM/'day'=dd";
const HOURLY = `${DAILY}/'hour'=HH`;
/** The year 10000. A later time is in another unit than milliseconds. */
const TIME_MS_MAX = 253_402_300_800_000;
const isoTime =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d(?::?\d\d)?)?)?$/i;
const mailTime = /^(\w{3}, )?\d\d? \w{3} \d{4} \d\d:\d\d:\d\d (GMT|UTC|[+-]\d{4})$/;

export const partitionerSettings = {
  'partitioner.class': javaClass({
    DefaultPartitioner: 'partition',
    FieldPartitioner: 'field',
    TimeBasedPartitioner: 'time',
    DailyPartitioner: 'day',
    HourlyPartitioner: 'hour',
  })('How directories are named.', 'DefaultPartitioner'),
  'partition.field.name': setting.list(
    'The record fields whose values `FieldPartitioner` uses in directory names.',
    '',
  ),
  'path.format': setting.parsed(jodaFormat)(
    'The pattern of the directory names for `TimeBasedPartitioner`.',
    HOURLY,
  ),
  'partition.duration.ms': setting.positive(
    '`TimeBasedPartitioner` rounds timestamps down to a multiple of this duration.',
    1,
  ),
  timezone: setting.parsed((timeZone) =>
    timeZone === 'UTC'
      ? null
      : new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }),
  )(
    'The time zone for directory names, and for timestamps that are given as text without a time zone.',
    'UTC',
  ),
  'timestamp.extractor': setting.oneOf(
    'Wallclock',
    'Record',
    'RecordField',
  )('Where the time of a record comes from.', 'Wallclock'),
  'timestamp.field': setting.string(
    'The field from which `RecordField` reads the time. The field may hold a timestamp, a number of milliseconds, or ISO 8601 text.',
    'timestamp',
  ),
};

type Config = ConfigOf<typeof partitionerSettings>;

export function partitioner(config: Config): (record: SinkRecord, timeMs: number) => string {
  const { 'partitioner.class': kind, 'partition.duration.ms': stepMs, timezone } = config;
  if (kind === 'partition') return ({ origin }) => `partition=${origin.partition}`;
  if (kind === 'field')
    return (record) =>
      config['partition.field.name']
        .map((name) => `${name}=${hiveText(fieldAt(record, name))}`)
        .join('/');
  const format =
    kind === 'time' ? config['path.format'] : jodaFormat(kind === 'day' ? DAILY : HOURLY);
  let last = { second: Number.NaN, directory: '' };
  return (_, timeMs) => {
    const second = Math.floor(timeMs / 1000);
    if (second !== last.second) {
      const localMs = timeMs + offsetMs(timezone, timeMs);
      last = { second, directory: format.format(new Date(Math.floor(localMs / stepMs) * stepMs)) };
    }
    return last.directory;
  };
}

/** Throws `DataError`. */
export function timeOf(
  record: SinkRecord,
  { 'timestamp.extractor': from, 'timestamp.field': name, timezone }: Config,
): number {
  if (from === 'Wallclock') return Date.now();
  const time = from === 'Record' ? record.timestamp : fieldAt(record, name);
  const isNumeric = typeof time === 'number' || time instanceof Date;
  const ms =
    typeof time === 'string' ? parseTime(time, timezone) : isNumeric ? Number(time) : Number.NaN;
  if (Math.abs(ms) < TIME_MS_MAX) return Math.trunc(ms);
  throw new DataError(
    from === 'Record'
      ? 'the record has no time'
      : `the field ${name} is not a timestamp, milliseconds or ISO text. The transform TimestampConverter can convert it`,
  );
}

/** `Date.parse` alone finds a date in almost any text, and takes the worker's zone. */
function parseTime(text: string, timezone: Config['timezone']): number {
  if (mailTime.test(text)) return Date.parse(text);
  const [, day, time = '00:00', zone] = isoTime.exec(text) ?? [];
  if (day === undefined || new Date(day).getUTCDate() !== Number(day.slice(8))) return Number.NaN;
  const ms = Date.parse(`${day}T${time}${zone?.replace(/^(.\d\d)$/, '$1:00') ?? 'Z'}`);
  if (zone !== undefined || Number.isNaN(ms)) return ms;
  return ms - offsetMs(timezone, ms - offsetMs(timezone, ms));
}

function offsetMs(timezone: Config['timezone'], timeMs: number): number {
  const [, sign, hours = 0, minutes = 0] =
    /GMT([+-])(\d+):(\d+)/.exec(timezone?.format(timeMs) ?? '') ?? [];
  return (sign === '-' ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
}

function fieldAt({ value }: SinkRecord, name: string): unknown {
  const found = valueAt(value, `/${name.replaceAll('.', '/')}`);
  if (found === undefined) throw new DataError(`the value has no field ${name}`);
  return found;
}

/** As Hive, Spark and Athena read it. */
function hiveText(value: unknown): string {
  const text = isNull(value)
    ? '__HIVE_DEFAULT_PARTITION__'
    : toDisplayText(value)
        .toWellFormed()
        .replaceAll(/[\p{Cc}"#%/:=?\\]/gu, encodeURIComponent);
  if (Buffer.byteLength(text) > 200)
    throw new DataError('a field is too long for the name of a directory');
  return text;
}

/** In Joda's patterns, `Y` is the year too. */
function jodaFormat(pattern: string): DateFormat {
  return new DateFormat(
    pattern.replaceAll(/'[^']*'|Y/g, (part) => (part === 'Y' ? 'y' : part)).replace(/\/$/, ''),
  );
}
