/** Dates, times and durations in the text of ISO 8601, in the proleptic Gregorian calendar. */

export const DAY_SECONDS = 86_400;

/** What a count of time means: since 1970 in UTC or on a local clock, or since midnight. */
export type TimeKind = 'date' | 'time' | 'timestamp' | 'timestamptz';

/** The time that was scanned last. An offset is already subtracted. */
export const scanned = { seconds: 0.5, nanos: 0 };

/** Returns the kind of time that the whole text is, if it is one. */
export function scanTime(bytes: Buffer, start: number, end: number): TimeKind | undefined {
  scanned.seconds = 0;
  scanned.nanos = 0;
  if (end - start < 5) return undefined;
  if (bytes[start + 2] === 0x3a) return scanClock(bytes, start, end) === end ? 'time' : undefined;
  const dateEnd = scanDate(bytes, start, end);
  if (dateEnd < 0) return undefined;
  if (dateEnd === end) return 'date';
  const separator = bytes[dateEnd];
  if (separator !== 0x54 && separator !== 0x20 && separator !== 0x74) return undefined;
  const clockEnd = scanClock(bytes, dateEnd + 1, end);
  if (clockEnd < 0) return undefined;
  if (clockEnd === end) return 'timestamp';
  return scanOffset(bytes, clockEnd, end) ? 'timestamptz' : undefined;
}

/** The days since 1970, or `NaN` if there is no such day. */
export function daysOf(year: number, month: number, day: number): number {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const dayMax = month === 2 ? (isLeap ? 29 : 28) : 30 + ((month + (month >> 3)) & 1);
  if (!(month >= 1 && month <= 12 && day >= 1 && day <= dayMax)) return Number.NaN;
  // In years that start in March, the leap day comes last.
  const years = month > 2 ? year : year - 1;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  const inYear = Math.floor((153 * (month > 2 ? month - 3 : month + 9) + 2) / 5) + day - 1;
  return 365 * years + leapDays + inYear - 719_468;
}

/** `undefined` beyond the year 275,760, or outside of the day. */
export function timeText(kind: TimeKind, seconds: number, nanos: number): string | undefined {
  const [date, clock] = (new Date(1000 * seconds).toJSON() as string | null)?.split('T') ?? [];
  if (clock === undefined || kind === 'date') return date;
  const time = `${clock.slice(0, 8)}${fractionText(nanos)}`;
  if (kind === 'time') return seconds >= 0 && seconds < DAY_SECONDS ? time : undefined;
  return `${date}T${time}${kind === 'timestamptz' ? 'Z' : ''}`;
}

export interface Duration {
  readonly months: number;
  readonly days: number;
  readonly nanos: bigint;
}

const isoDuration =
  /^(-)?P(?=.)(?:(-?\d{1,10})Y)?(?:(-?\d{1,10})M)?(?:(-?\d{1,10})W)?(?:(-?\d{1,10})D)?(?:T(?=.)(?:(-?\d{1,16})H)?(?:(-?\d{1,16})M)?(?:(-?\d{1,16})(?:\.(\d{1,9}))?S)?)?$/;

/** Takes `P1DT2H`, and Protobuf's `1.5s`. */
export function parseDuration(text: string): Duration | undefined {
  const parts = isoDuration.exec(text.replace(/^(-?[\d.]+)s$/, 'PT$1S'));
  if (parts === null) return undefined;
  const part = (index: number): bigint => BigInt(parts[index] ?? 0) * (parts[1] ? -1n : 1n);
  const isNegative = (parts[1] === '-') !== (parts[8]?.startsWith('-') === true);
  const fraction = BigInt((parts[9] ?? '').padEnd(9, '0')) * (isNegative ? -1n : 1n);
  return {
    months: Number(12n * part(2) + part(3)),
    days: Number(7n * part(4) + part(5)),
    nanos: (3600n * part(6) + 60n * part(7) + part(8)) * 1_000_000_000n + fraction,
  };
}

export function durationText({ months, days, nanos }: Duration): string {
  const size = nanos < 0n ? -nanos : nanos;
  const seconds = `${size / 1_000_000_000n}${fractionText(Number(size % 1_000_000_000n))}`;
  const date = `${months === 0 ? '' : `${months}M`}${days === 0 ? '' : `${days}D`}`;
  return `P${date}T${nanos < 0n ? '-' : ''}${seconds}S`;
}

function fractionText(nanos: number): string {
  return nanos === 0 ? '' : `.${String(nanos).padStart(9, '0')}`.replace(/(000)+$/, '');
}

/** Far below zero unless both are digits, so that any sum with it is negative too. */
function twoDigits(bytes: Buffer, at: number): number {
  const tens = (bytes[at] ?? 0) - 0x30;
  const ones = (bytes[at + 1] ?? 0) - 0x30;
  return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? 10 * tens + ones : -1_000_000;
}

/** A year has four digits, or a sign and six. */
function scanDate(bytes: Buffer, start: number, end: number): number {
  const sign = bytes[start];
  const isLong = sign === 0x2b || sign === 0x2d;
  const at = isLong ? start + 3 : start;
  if (at + 10 > end || bytes[at + 4] !== 0x2d || bytes[at + 7] !== 0x2d) return -1;
  const high = isLong ? 10_000 * twoDigits(bytes, start + 1) : 0;
  const year = high + 100 * twoDigits(bytes, at) + twoDigits(bytes, at + 2);
  const month = twoDigits(bytes, at + 5);
  const days = daysOf(sign === 0x2d ? -year : year, month, twoDigits(bytes, at + 8));
  if (year < 0 || Number.isNaN(days)) return -1;
  scanned.seconds = days * DAY_SECONDS;
  return at + 10;
}

function scanClock(bytes: Buffer, start: number, end: number): number {
  if (start + 5 > end || bytes[start + 2] !== 0x3a) return -1;
  const hasSeconds = start + 8 <= end && bytes[start + 5] === 0x3a;
  const hour = twoDigits(bytes, start);
  const minute = twoDigits(bytes, start + 3);
  const second = hasSeconds ? twoDigits(bytes, start + 6) : 0;
  if (hour + minute + second < 0 || hour > 23 || minute > 59 || second > 59) return -1;
  scanned.seconds += 3600 * hour + 60 * minute + second;
  if (!hasSeconds) return start + 5;
  return start + 8 < end && bytes[start + 8] === 0x2e
    ? scanFraction(bytes, start + 9, end)
    : start + 8;
}

function scanFraction(bytes: Buffer, start: number, end: number): number {
  let at = start;
  let nanos = 0;
  for (let unit = 100_000_000; at < end; at++, unit = (unit / 10) | 0) {
    const digit = (bytes[at] ?? 0) - 0x30;
    if (digit < 0 || digit > 9) break;
    if (unit === 0 && digit > 0) return -1;
    nanos += digit * unit;
  }
  scanned.nanos = nanos;
  return at === start ? -1 : at;
}

/** Takes `Z`, `+01`, `+0100` and `+01:00`. */
function scanOffset(bytes: Buffer, start: number, end: number): boolean {
  const sign = bytes[start];
  const size = end - start;
  if (size === 1) return sign === 0x5a || sign === 0x7a;
  if (sign !== 0x2b && sign !== 0x2d) return false;
  if (size !== 3 && size !== 5 && !(size === 6 && bytes[start + 3] === 0x3a)) return false;
  const hour = twoDigits(bytes, start + 1);
  const minute = size === 3 ? 0 : twoDigits(bytes, end - 2);
  scanned.seconds -= (sign === 0x2d ? -60 : 60) * (60 * hour + minute);
  return hour + minute >= 0 && hour <= 23 && minute <= 59;
}
